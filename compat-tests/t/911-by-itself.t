#!/usr/bin/env python3
# SPDX-License-Identifier: Apache-2.0
"""What goes on by itself after a change elsewhere: jobs that were held or waited, triggers, a node's events."""
# own
# once
import os
import sys
import time

sys.path.insert(0, os.path.join(os.path.dirname(os.path.realpath(__file__)), "..", "lib"))
import sldbd  # noqa: E402
from sltest import (DAEMONS, OURS, REL, VER, job, main, new_cluster, ok, run, same, sbatch, shared, site_program, slurp, wait_end,  # noqa: E402
                    wait_for, wait_state)

c = new_cluster(start=False, conf={**sldbd.ACCT, "InactiveLimit": "15"})      # which has ours look around more often
dbd = sldbd.accounted(c, DAEMONS)
PROGRAM = site_program("trigger", "echo $2 >>$1", c)


def orders(*lines):
    for line in lines:
        run(line, c=c)


def trigger(name, args, rel=REL):
    run(f"strigger --set {args} --program='{PROGRAM} {name}'", c=c, user="slurm", rel=rel)


def features_return():
    has = "scontrol update nodename=c1 availablefeatures={0} activefeatures={0}"
    orders(has.format("ib"))
    own = sbatch("-H -p normal -C ib -o none", wrap="true", c=c, user="alice")
    j = sbatch("-H -p normal -C ib -o none", wrap="true", c=c)
    orders(has.format("eth"), f"scontrol release {own} {j}")
    reason = "no_node_has_the_feature_'ib'" if OURS else "BadConstraints"
    ok(wait_for(lambda: job(j, c)["Reason"] == reason, 70), "a job is held when no node has its feature any more", job(j, c))
    run(f"scontrol hold {own}", c=c, user="alice")
    orders(has.format("ib"))
    same(wait_end(j, 100, c), "COMPLETED", "and runs when one has it again")
    if OURS:
        same(job(own, c)["Reason"], "JobHeldUser", "unless its owner has held it meanwhile")


def task_cancelled():
    array = sbatch("-H -a 1-3", wrap="true", c=c)
    jobs = [sbatch(f"-p normal -w c1 -o none -d {kind}:{array}_2", wrap="true", c=c) for kind in ("afterany", "afternotok")]
    never = sbatch(f"-p normal -w c1 -o none -d afterok:{array}_2", wrap="true", c=c)
    orders(f"scancel {array}_2")
    same([wait_end(j, 70, c) for j in jobs], ["COMPLETED"] * 2, "jobs after a task that was cancelled before it had a record")
    if OURS:        # stock has forgotten the task, and lets both run
        same(job(never, c)["Reason"], "DependencyNeverSatisfied", "but not one that needs its success")


def released_with_error():
    j = sbatch("-H -J alone -p normal -w c1 -o none -d singleton", wrap="true", c=c)
    orders("scontrol update partition=normal state=inactive", f"scontrol release {j}", "scontrol update partition=normal state=up")
    same(wait_end(j, 70, c), "COMPLETED", "a job that was released while its partition was inactive")


def over_time():
    orders("scontrol update partition=normal overtimelimit=unlimited")
    j = sbatch("-p normal -w c1 -o none -t5", wrap="sleep 300", c=c)
    wait_state(j, "RUNNING", c=c)
    time.sleep(1)
    orders(f"scontrol update jobid={j} endtime=now+3", "scontrol update partition=normal overtimelimit=0")
    same(wait_end(j, 70, c), "TIMEOUT", "a partition's new OverTimeLimit counts for a job that runs")


def idle():
    trigger("idle", "--node=c3 --idle --flags=perm")
    slurp(shared("idle", c), 40)
    began = time.monotonic()
    for _ in range(20):
        sbatch("-H", wrap="true", c=c)
    ok(len(slurp(shared("idle", c)).split()) <= 2 + (time.monotonic() - began) / 15, "an idle node does not pull its trigger at every request")


def down_and_back():
    if not OURS and VER < (23, 2):
        return
    trigger("resumed", "--node=c3 --resume", "26.05" if OURS else REL)
    for reason in ("disk", "board"):
        orders(f"scontrol update nodename=c3 state=down reason={reason}")
        ok(wait_for(lambda: reason in run("sacctmgr -nP show event format=reason", c=c).out, 30), f"the accounts have the reason {reason}")
    orders("scontrol update nodename=c3 state=resume")
    same(slurp(shared("resumed", c), 40), "c3\n", "strigger --resume for a node that was only down")


def service_away():
    for name in ("failure", "resumed_operation"):
        trigger(name, "--primary_slurmdbd_" + name)
    c.kill("slurmdbd")
    sbatch("-H", wrap="true", c=c)
    same(slurp(shared("failure", c), 60), "primary_slurmdbd_failure\n", "a trigger when slurmdbd is away")
    dbd.start_dbd()
    same(slurp(shared("resumed_operation", c), 90), "primary_slurmdbd_resumed_operation\n", "and when it is back")


main(features_return, task_cancelled, released_with_error, over_time, idle, down_and_back, service_away)
