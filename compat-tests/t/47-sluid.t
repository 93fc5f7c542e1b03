#!/usr/bin/env python3
# SPDX-License-Identifier: Apache-2.0
"""Every command of 26.05 that takes a job's id takes its SLUID, also where the job manages its own steps."""
import os
import sys

sys.path.insert(0, os.path.join(os.path.dirname(os.path.realpath(__file__)), "..", "lib"))
import sldbd  # noqa: E402
from sltest import OURS, REL, check, job, main, new_cluster, ok, popen, run, rx, same, sbatch, skip, wait_for, wait_state  # noqa: E402

# own
c = None


def start():
    global c
    c = new_cluster(start=False, part_lines="PartitionName=all Default=YES Nodes=c[1,3] DefMemPerCPU=10\n",
                    conf={**sldbd.ACCT, **({"PrologFlags": "Contain"} if OURS else {})})
    sldbd.accounted(c, "ours" if OURS else REL)


def sluid(jid):
    return run(f"squeue -h -j {jid} -o %s", c=c).out.strip()


def asked(options=""):
    jid = sbatch(f"-o /dev/null {options}", wrap="sleep 100", c=c)
    wait_state(jid, "RUNNING", c=c)
    step = popen(f"srun --jobid={jid} sh -c 'echo here; sleep 100'", c=c)
    ok(wait_for(lambda: "RUNNING" in run(f"scontrol show step {jid}.0", c=c).out), "a step runs")
    name = sluid(jid)
    if OURS:                    # the next slurmd has to learn the SLUID from the steps
        wait_for(lambda: "here" in run(f"timeout 2 sattach {name}.0", c=c).out)
        for node in ("c1", "c3"):
            c.kill(node)
            c.start_node(node)
        wait_for(lambda: run(f"sstat -nP -j {jid}.0 -o JobID", c=c).out)
    check(f"squeue -h -j {name} -o %i", c=c, out=jid + "\n")
    check(f"scontrol --json show step {jid}.0", c=c, out=rx(name))
    check(f"sstat -nP -j {name}.0 -o SLUID", c=c, out=name + "\n")
    check(f"sbcast -f -j {name} /etc/hosts {c.path('shared', name)}", c=c)
    ok(os.path.exists(c.path("shared", name)), "sbcast has copied")
    ok(wait_for(lambda: "here" in run(f"timeout 2 sattach {name}.0", c=c).out), "sattach shows what the step wrote")
    check(f"strigger --set --jobid={name} --fini --program=/bin/true", c=c, user="slurm")
    check(f"strigger --clear --jobid={name}", c=c, user="slurm")
    check(f"scancel {name}", c=c)
    step.communicate(timeout=30)


def managed():
    if OURS:
        asked("--stepmgr")


def unknown():
    check("squeue -h -j s0000000000100", c=c, rc=1, err=rx("Invalid job id"))


def last_task():
    jid = sbatch("-o /dev/null -a 1-2", wrap="sleep 100", c=c)
    wait_for(lambda: run(f"squeue -h -j {jid} -t R", c=c).out.count("\n") == 2)
    name = sluid(f"{jid}_2")
    check(f"squeue -h -j {name} -o %i", "the task that has the id of its array is one job", c=c, out=f"{jid}_2\n")
    check(f"scancel {jid}", c=c)


def smaller():
    jid = sbatch("-o /dev/null -N2", wrap="sleep 100", c=c)
    wait_state(jid, "RUNNING", c=c)
    wait_for(lambda: job(jid, c)["RunTime"] > "00:00:01")       # records are told apart by their seconds
    name, ask = sluid(jid), f"sacct -nPXD -j {jid} -o OriginalSLUID"
    check(f"scontrol update jobid={jid} numnodes=1", c=c)
    wait_for(lambda: len(run(ask, c=c).out.split()) == 2)
    same(run(ask, c=c).out.split(), [name, name], "both records of a job that became smaller tell its first SLUID")


main(*([start, asked, managed, unknown, last_task, smaller] if REL >= "26.05" else [lambda: skip("SLUIDs", "since 26.05")]))
