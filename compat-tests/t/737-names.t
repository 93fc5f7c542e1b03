#!/usr/bin/env python3
# SPDX-License-Identifier: Apache-2.0
"""Hosts that are known by names: with a domain, and while the name service is away."""
# own
# once
import glob
import os
import signal
import sys

sys.path.insert(0, os.path.join(os.path.dirname(os.path.realpath(__file__)),
                                "..", "lib"))
from sltest import ADDR, OURS, job, main, new_cluster, run, same, sbatch, skip, slurp, wait_end, wait_nodes  # noqa: E402

NODES = "NodeName=c1 Port=6818 CPUs=1\nNodeName=c3 Port=6818 CPUs=1\n"
PARTS = "PartitionName=all Default=YES Nodes=ALL\nPartitionName=front Nodes=ALL AllocNodes=front\n"


def hosts(change, release="*"):
    """In place: these files are mounted."""
    for path in glob.glob(c.path("etc", "sys", release, "hosts")):
        text = change(slurp(path))
        with open(path, "w") as f:
            f.write(text)


def domain():
    j = sbatch("-H", wrap="true", c=c)
    same(job(j, c=c)["AllocNode:Sid"].split(":")[0], "front", "the host of a submission is told without its domain")
    r = run("srun -I5 -p front echo good", c=c)
    same(r.out, "good\n", "and AllocNodes= knows it", r)


def away():
    if not OURS:
        return skip("without a name service", "for our daemons, which have files of their own")
    hosts(lambda text: "127.0.0.1 localhost\n", "ours")     # all else is asked of a DNS that is not there
    os.kill(c.pid("slurmctld"), signal.SIGHUP)
    same(wait_nodes({"c1": "idle", "c3": "idle"}, 20, c), True, "without a name service the nodes stay")
    same(wait_end(sbatch("-N2 -o none", wrap="true", c=c), 20, c), "COMPLETED", "and jobs run")


c = new_cluster(start=False, node_lines=NODES, part_lines=PARTS, gres="\n", conf={"MpiDefault": "none"})
hosts(lambda text: f"{ADDR['a']} front.cluster.example\n" + text)
c.start(nodes=["c1", "c3"])
main(domain, away)
