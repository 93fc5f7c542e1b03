#!/usr/bin/env python3
# SPDX-License-Identifier: Apache-2.0
"""A site with many partitions, racks, licenses, ports and sockets: the last of each counts as the first does."""
# own
# once
import os
import sys

sys.path.insert(0, os.path.join(os.path.dirname(os.path.realpath(__file__)),
                                "..", "lib"))
import slcluster  # noqa: E402
import sldbd  # noqa: E402
from sltest import OURS, REL, check, job, like, main, new_cluster, run, same, sbatch, skip, wait_for  # noqa: E402

MANY = range(100)
NAMES = [f"{a}{b}" for a in "abcdefghijklmnopqrstuvwxyz" for b in range(10)]
OPEN = NAMES[99]
PARTS = "".join(f"PartitionName={name} Nodes=ALL DefMemPerCPU=10 State={'UP' if name == OPEN else 'DOWN'}\n" for name in NAMES)


def partitions():
    r = run(["srun", "-I10", "-p", ",".join(NAMES[:100]), "printenv", "SLURM_JOB_PARTITION"], c=c)
    same(r.out, f"{OPEN}\n", "a job runs in the last of its partitions", r)
    if OURS:
        like(run(["sbatch", "-p", ",".join(NAMES), "--wrap", "true"], c=c).err, "at most 256 partitions", "more than a job can have are refused")


def racks():
    if not OURS:
        return skip("a hundred racks", "the controller of 26.05 dies of this request")
    run(["scontrol", "update", "nodename=q1", "availablefeatures=" + ",".join(f"r{i}" for i in MANY[:-1])], c=c)
    run("scontrol update nodename=c1,c3 availablefeatures=r99 activefeatures=r99", c=c)
    check(["srun", "-I5", "-p", OPEN, "-N2", "-C", "[" + "|".join(f"r{i}" for i in MANY) + "]", "printenv", "SLURM_JOB_NODELIST"],
          "the last of the racks that a job can have", c=c, out="c[1,3]\n" * 2)


def licenses():
    same(set(run("sacctmgr -nP show tres format=name type=license", c=c).out.split()), {f"l{i}" for i in MANY}, "the accounts know all licenses")
    plain, dear = (sbatch(f"-p a0 -L {name}", wrap="true", c=c) for name in ("l98", "l99"))
    wait_for(lambda: int(job(dear, c=c)["Priority"]) > 1, 5)
    same([job(j, c=c)["Priority"] for j in (plain, dear)], ["1", "500"], "the last of them weighs in a job's priority")
    like(run(f"sprio -h -j {dear} -o %T", c=c).out, "license/l99=500", "as sprio says")


def limits():
    run(["sacctmgr", "-i", "modify", "qos", "normal", "set", "MaxTRESPerJob=" + ",".join(f"license/l{i}=1" for i in MANY)], c=c)
    wait_for(lambda: "license/l99=1" in run("scontrol show assoc flags=qos", c=c).out, 20, .3)
    j = sbatch(f"-p {OPEN} -L l99:2", wrap="true", c=c)
    wait_for(lambda: job(j, c=c)["Reason"] != "None", 20, .3)
    same(job(j, c=c)["Reason"], "QOSMaxLicensePerJob", "a limit on the last of them holds")


def ports():
    r = run(["bash", "-c", "for p in 6900 6939; do : < /dev/tcp/slurmctld/$p && echo $p; done"], c=c)
    same(r.out, "6900\n6939\n", "the controller listens at the last of its ports", r)


def sockets():
    """A line of slurm.conf that names CPUs alone makes a socket of each."""
    def cpus(args):
        r = run(f"salloc -Q -I5 -p wide {args} printenv SLURM_JOB_CPUS_PER_NODE", c=c)
        return r.out.strip() or r.err
    same(cpus("-c300 -m block:block"), "300", "300 CPUs of 384, block by block")
    same(cpus("-c100 --gres=qpu:1"), "100", "100 CPUs beside a device")
    run("salloc -I5 -p wide -c200 --no-shell", c=c)
    same(cpus("-c8 --gres=qpu:1"), "8", "a device when the first CPUs are taken")


NODES = slcluster.NODE_LINES.replace("Port=6838 CPUs=1 ", "Port=6838 CPUs=384 ", 1)
PARTS += "PartitionName=wide Nodes=q1 DefMemPerCPU=1\n"
c = new_cluster(start=False, node_lines=NODES, part_lines=slcluster.PART_LINES + PARTS, conf={
    **sldbd.ACCT, "MpiDefault": "none", "SlurmdParameters": "config_overrides", "SelectTypeParameters": "CR_Core_Memory",
    "SlurmctldPort": "6900-6939", "AccountingStorageEnforce": "limits",
    "PriorityType": "priority/multifactor", "PriorityWeightTRES": "license/l99=1000",
    "Licenses": ",".join(f"l{i}:2" for i in MANY), "AccountingStorageTRES": ",".join(f"license/l{i}" for i in MANY)})
sldbd.accounted(c, "ours" if OURS else REL, nodes=("c1", "c3", "q1"))
main(partitions, racks, licenses, limits, ports, sockets)
