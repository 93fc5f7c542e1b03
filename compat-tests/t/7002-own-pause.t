#!/usr/bin/env python3
# SPDX-License-Identifier: Apache-2.0
"""A daemon stands still beyond a time limit: what was done in time meanwhile is not late."""
import contextlib
import ctypes
import os
import signal
import sys
import time

sys.path.insert(0, os.path.join(os.path.dirname(os.path.realpath(__file__)), "..", "lib"))
from sltest import (job, main, new_cluster, popen, run, same, sbatch, shared, site_program, slurp, state,  # noqa: E402
                    wait_for)

# own
# once
# takes 130
# limit 400


@contextlib.contextmanager
def standing(c, *daemons):
    pids = [c.pid(name) for name in daemons]
    for pid in pids:
        os.kill(pid, signal.SIGSTOP)
    try:
        yield
    finally:
        for pid in pids:
            os.kill(pid, signal.SIGCONT)


def script_ends(key, daemon):
    c = new_cluster(conf={"PrologEpilogTimeout": "5"}, start=False)
    c.write_conf(**{key: site_program("script", f"#!/bin/bash\necho up >{shared('up', c)}; /bin/sleep 2", c=c)})
    c.start(nodes=["c1"])
    jid = sbatch("-p normal -w c1 -o /dev/null", wrap="true", c=c)
    slurp(shared("up", c), 30)
    time.sleep(.5)
    with standing(c, daemon):
        time.sleep(6)
    wait_for(lambda: state(jid, c) == "COMPLETED", 10)
    same((state(jid, c), job(jid, c)["Restarts"], run("sinfo -h -n c1 -p normal -o %E", c=c).out), ("COMPLETED", "0", "none\n"),
         f"{key} has ended in time while {daemon} stood still")
    c.stop()


def scripts():
    script_ends("PrologSlurmctld", "slurmctld")
    script_ends("Prolog", "c1")
    script_ends("Epilog", "c1")


def node_boots():
    c = new_cluster(conf={"ResumeTimeout": "8", "SuspendTimeout": "1", "SuspendTime": "600", "MessageTimeout": "3"}, start=False)
    c.write_conf(ResumeProgram=site_program("resume", "echo up >up", c=c), SuspendProgram="/bin/true")
    c.start(nodes=["c1"])
    run("scontrol update nodename=c1 state=power_down", c=c)
    wait_for(lambda: "POWERED_DOWN" in run("scontrol show node c1", c=c).out, 60)
    c.kill("c1")
    jid = sbatch("-p normal -w c1 -o /dev/null", wrap="true", c=c)
    slurp(shared("up", c), 60)
    with standing(c, "slurmctld"):
        c.start_node("c1", "-b")
        time.sleep(14)
    wait_for(lambda: state(jid, c) == "COMPLETED" or job(jid, c)["Restarts"] != "0", 45)
    same((state(jid, c), job(jid, c)["Restarts"], run("sinfo -h -n c1 -p normal -o %E", c=c).out), ("COMPLETED", "0", "none\n"),
         "a node has booted within ResumeTimeout while slurmctld stood still")
    c.stop()


def task_dies():
    c = new_cluster(conf={"UnkillableStepTimeout": "10", "MessageTimeout": "2", "KillWait": "1"}, nodes=["c1"])
    jid = sbatch("-p normal -w c1 -o /dev/null", wrap=f"echo $$ $PPID >{shared('up', c)}; exec sleep 100", c=c)
    task, stepd = map(int, slurp(shared("up", c), 30).split())
    same(ctypes.CDLL(None).ptrace(0x4206, task, None, None), 0, "PTRACE_SEIZE makes a task slow to end")
    run(f"scancel {jid}", c=c)
    time.sleep(8)
    os.kill(stepd, signal.SIGSTOP)
    try:
        os.kill(task, signal.SIGKILL)
        while os.WIFSTOPPED(os.waitpid(task, 0)[1]):
            pass
        time.sleep(11)
    finally:
        os.kill(stepd, signal.SIGCONT)
    time.sleep(3)
    same(run("sinfo -h -n c1 -p normal -o %E", c=c).out, "none\n", "a task has ended within UnkillableStepTimeout while slurmstepd stood still")
    c.stop()


def client_answers():
    c = new_cluster(conf={"InactiveLimit": "4", "MessageTimeout": "10"}, nodes=["c1"])
    salloc = popen(["salloc", "-p", "normal", "-w", "c1", site_program("shell", "echo $SLURM_JOB_ID $PPID >up; exec sleep 60", c=c)], c=c)
    jid, pid = slurp(shared("up", c), 30).split()
    os.kill(int(pid), signal.SIGSTOP)           # so that a ping is on its way
    time.sleep(8)
    with standing(c, "slurmctld"):
        os.kill(int(pid), signal.SIGCONT)
        time.sleep(13)
    time.sleep(3)
    same(state(jid, c), "RUNNING", "salloc has answered for InactiveLimit while slurmctld stood still")
    run(f"scancel -s KILL {jid}", c=c)
    salloc.kill()
    c.stop()


main(scripts, node_boots, task_dies, client_answers)
