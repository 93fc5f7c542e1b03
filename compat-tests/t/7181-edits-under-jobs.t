#!/usr/bin/env python3
# SPDX-License-Identifier: Apache-2.0
"""PrologFlags and Gres= are edited while jobs run or wait.  Stock fails the steps of such jobs, or requeues them."""
# own
import os
import sys

sys.path.insert(0, os.path.join(os.path.dirname(os.path.realpath(__file__)), "..", "lib"))
from sltest import (DAEMONS, REL, VER, check, done, main, new_cluster, ok, run, same, sbatch, shared, skip, slurp,  # noqa: E402
                    wait_end, wait_for)

NODE = "NodeName=c1 NodeAddr=192.168.4.160 Port=6818 CPUs=4 RealMemory=1000 State=UNKNOWN Gres=%s\n"
PART = "PartitionName=normal Default=YES Nodes=c1 DefMemPerCPU=10 State=UP\n"


def waits(then):
    return f"echo >began; until [ -e go ]; do sleep .1; done; {then}"


def reconfigure(c, node, **conf):
    def times():
        return slurp(c.path("log", f"slurmd-{node}.log")).count("Reconfiguring")
    before = times()
    c.write_conf(**conf)
    run("scontrol reconfigure", c=c)
    wait_for(lambda: times() > before)


def prolog_flags():
    c = new_cluster(start=False, conf={"Prolog": "{dir}/shared/note.sh"})
    with open(shared("note.sh", c), "w") as f:
        f.write(f"#!/bin/sh\necho $SLURM_JOB_ID $SLURMD_NODENAME >> {shared('prologs', c)}\n")
    os.chmod(shared("note.sh", c), 0o755)
    c.start(nodes=["c1", "c2"], clients=[REL])
    j = sbatch("-p normal -N2 -o none", wrap=waits("srun true && srun true"), c=c)
    slurp(shared("began", c), 20)
    reconfigure(c, "c2", PrologFlags="Contain")
    open(shared("go", c), "w").close()
    same(wait_end(j, 40, c), "COMPLETED", "a job from before PrologFlags=Contain has steps on a node that it has not used yet")
    same(sorted(slurp(shared("prologs", c)).splitlines()), [f"{j} c1", f"{j} c2"], "where its Prolog runs once")
    if VER < (24, 5):
        return
    j = sbatch("-p normal -w c1 -H --stepmgr -o none", wrap="srun true", c=c)
    reconfigure(c, "c1", PrologFlags=None)
    run(f"scontrol release {j}", c=c)
    same(wait_end(j, 40, c), "COMPLETED", "a job that has waited with --stepmgr has steps when Contain is gone")


def gres():
    c = new_cluster(start=False, conf={"GresTypes": "gpu"}, node_lines=NODE % "gpu:a:3", part_lines=PART,
                    gres="Name=gpu Type=a File={dir}/x[0-2]\n")
    for n in range(3):
        os.symlink("/dev/null", c.path(f"x{n}"))
    c.start(nodes=["c1"], clients=[REL])
    old = sbatch("--gres=gpu:a:2 -o old.out", wrap=waits("srun printenv CUDA_VISIBLE_DEVICES"), c=c)
    slurp(shared("began", c), 20)
    c.meta.update(node_lines=NODE % "gpu:b:2", gres="Name=gpu Type=b File={dir}/x[1-2]\n")
    reconfigure(c, "c1")
    ok(wait_for(lambda: "other devices now" in slurp(c.path("log", "slurmctld.log"))), "the log says that the node has other GPUs")
    new = sbatch("--gres=gpu:b:1 -o new.out", wrap="printenv CUDA_VISIBLE_DEVICES", c=c)
    ok(wait_for(lambda: "unconfirmed on c1" in run(f"squeue -h -j {new} -o %r", c=c).out), "a job for GPUs is told why it waits")
    check("srun echo ran", "one without runs", out="ran\n", c=c)
    open(shared("go", c), "w").close()
    same((wait_end(old, 40, c), slurp(shared("old.out", c))), ("COMPLETED", "0,1\n"), "the old job has steps, though its type is gone")
    same((wait_end(new, 40, c), slurp(shared("new.out", c))), ("COMPLETED", "0\n"), "the new one starts after it, by itself")


if DAEMONS != "ours":
    skip("all", "stock does otherwise")
    done()
main(prolog_flags, gres)
