#!/usr/bin/env python3
# SPDX-License-Identifier: Apache-2.0
"""A site with a hundred partitions, racks and licenses: the last of each counts as the first does."""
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


c = new_cluster(start=False, part_lines=slcluster.PART_LINES + PARTS, conf={
    **sldbd.ACCT, "MpiDefault": "none", "PriorityType": "priority/multifactor", "PriorityWeightTRES": "license/l99=1000",
    "Licenses": ",".join(f"l{i}:2" for i in MANY), "AccountingStorageTRES": ",".join(f"license/l{i}" for i in MANY)})
sldbd.accounted(c, "ours" if OURS else REL)
main(partitions, racks, licenses)
