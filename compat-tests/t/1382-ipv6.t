#!/usr/bin/env python3
# SPDX-License-Identifier: Apache-2.0
"""EnableIPv6 with DisableIPv4: a cluster whose hosts have no IPv4, though their names do."""
# own
import os
import sys

sys.path.insert(0, os.path.join(os.path.dirname(os.path.realpath(__file__)), "..", "lib"))
os.environ["SLUICE_IPV6"] = "1"
import sldbd  # noqa: E402
from sltest import ADDR, OURS, REL, check, job, main, new_cluster, ok, run, rx, same, sbatch, skip, wait_for  # noqa: E402

NODES = """NodeName=c1 Port=6818 CPUs=4 RealMemory=1000
NodeName=c3 Port=6828 CPUs=4 RealMemory=1000
NodeName=spare State=FUTURE
"""
PARTS = "PartitionName=all Default=YES Nodes=c1,c3\nPartitionName=near Nodes=c1 AllocNodes=slurmctld\n"


def cluster_by_names():
    if not os.path.exists("/proc/net/if_inet6"):
        return skip("DisableIPv4", "this kernel has no IPv6")
    c = new_cluster(start=False, node_lines=NODES, part_lines=PARTS, gres="\n",
                    conf={**sldbd.ACCT, "AccountingStorageHost": "slurmctld", "ControlAddr": None, "GresTypes": None, "TreeWidth": "1"})
    sldbd.accounted(c, "ours" if OURS else REL)
    r = run("srun -N2 --mpi=pmi2 -J both hostname", c=c, user="alice")
    same(sorted(r.out.split()), ["c1", "c3"], "a step runs on both hosts", r)
    ok(wait_for(lambda: run("sacct -anP --name=both -o state", c=c).out == "COMPLETED\n" * 2), "and is in the accounts")
    if not OURS:        # the one munged of the tests notes the same address on both hosts, which stock believes
        return
    far = sbatch("-H", wrap="true", c=c, host="b", user="alice")
    same(job(far, c)["AllocNode:Sid"].split(":")[0], "slurmctld2", "a job shows the host that it came from")
    check("sbatch -H -p near --wrap true", "AllocNodes keeps another host out", rc=1, err=rx("denied"), c=c, host="b", user="alice")
    check("sbatch -H -p near --wrap true", "and lets the named one in", c=c, user="alice")
    c.spawn("spare", "ours", "b", "nameless", [c.program("ours", "slurmd"), "-D", "-F"])
    ok(wait_for(lambda: f"NodeAddr={ADDR['b']} " in run("scontrol show node spare", c=c).out), "slurmd -F: the node has the address that it came from",
       c.said("spare"))


main(cluster_by_names)
