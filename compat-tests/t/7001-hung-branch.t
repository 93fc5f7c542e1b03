#!/usr/bin/env python3
# SPDX-License-Identifier: Apache-2.0
"""Messages that go along the tree of nodes, when a daemon in it hangs or is dead."""
import os
import signal
import sys
import time

sys.path.insert(0, os.path.join(os.path.dirname(os.path.realpath(__file__)), "..", "lib"))
from sltest import (DAEMONS, job, main, new_cluster, ok, popen, processes, run, same, sbatch, shared,  # noqa: E402
                    site_program, skip, slurp, soon, wait_for, wait_state)

# own
# once
c = None


def start():
    global c
    c = new_cluster(conf={"TreeWidth": "2", "MessageTimeout": "3"}, start=False)
    c.write_conf(RebootProgram=site_program("reboot", "echo $SLURM_NODE_NAME >>reboots", c=c))
    c.start()


def silent(node):
    return "NOT_RESPONDING" in run(f"scontrol show node {node}", c=c).out


def head_hangs():
    task = site_program("task", f"#!/bin/bash\ncd {shared('', c)}\ntrap 'echo once >>got.$SLURMD_NODENAME' USR1\ntouch up.$SLURMD_NODENAME\n"
                        "for i in $(seq 600); do sleep .2; done\n", c=c)
    jid = sbatch("-p normal -N4 --mem=10 -o /dev/null", wrap=f"srun {task}", c=c)
    wait_for(lambda: all(os.path.exists(shared(f"up.c{i}", c)) for i in range(1, 5)), 60)
    pid = c.pid("c3")
    os.kill(pid, signal.SIGSTOP)
    try:
        run(f"scancel --ctld -s USR1 {jid}", c=c)
        ok(wait_for(lambda: os.path.exists(shared("got.c4", c)), 60), "the node behind one that hangs gets its signal")
    finally:
        os.kill(pid, signal.SIGCONT)
    if DAEMONS == "ours":       # stock's slurmd hands the old message on
        wait_for(lambda: slurp(shared("got.c3", c)), 30)
        time.sleep(2)
        same(slurp(shared("got.c4", c)), "once\n", "and no second one when that node goes on")
    run(f"scancel {jid}", c=c)
    wait_for(lambda: not run("squeue -h", c=c).out and not silent("c3"), 90)


def head_pauses():
    if DAEMONS != "ours":
        return skip("a pause of the node that hands a message on", "Slurm's slurmd has a thread for each branch")
    jid = sbatch("-p normal -N4 --mem=10 -o /dev/null", wrap="sleep 120", c=c)
    wait_state(jid, "RUNNING", c=c)
    head, behind = c.pid("c3"), c.pid("c4")
    os.kill(behind, signal.SIGSTOP)
    try:
        run(f"scancel --ctld -f -s CONT {jid}", c=c)
        time.sleep(.7)
        os.kill(head, signal.SIGSTOP)
        os.kill(behind, signal.SIGCONT)
        time.sleep(3)
    finally:
        os.kill(behind, signal.SIGCONT)
        os.kill(head, signal.SIGCONT)
    ok(not wait_for(lambda: silent("c4"), 2), "a node that has answered in time is not blamed for a pause of the node before it")
    run(f"scancel {jid}", c=c)
    wait_for(lambda: not run("squeue -h", c=c).out, 90)


def reboot_behind():
    pid = c.pid("c3")
    os.kill(pid, signal.SIGSTOP)
    try:
        run("scontrol reboot c[1-4]", c=c)
        wait_for(lambda: "c4" in slurp(shared("reboots", c)), 60)
    finally:
        os.kill(pid, signal.SIGCONT)
    wait_for(lambda: "c3" in slurp(shared("reboots", c)), 30)
    time.sleep(2)
    same(sorted(slurp(shared("reboots", c)).split()), ["c1", "c2", "c3", "c4"], "each node reboots once, though one hangs")
    run("scontrol update nodename=c[1-4] state=resume", c=c)
    wait_for(lambda: run("sinfo -h -p normal -o %T", c=c).out == "idle\n", 60)


def controller_hangs():
    k = new_cluster(conf={"SlurmdTimeout": "18", "MessageTimeout": "3"}, nodes=["c1"])
    jid = sbatch("-p normal -w c1 -o /dev/null", wrap="sleep 300", c=k)
    wait_state(jid, "RUNNING", c=k)
    node, controller = k.pid("c1"), k.pid("slurmctld")
    os.kill(node, signal.SIGSTOP)
    try:
        run(f"scancel --ctld -b -s CONT {jid}", c=k)
        wait_for(lambda: "NOT_RESPONDING" in run("scontrol show node c1", c=k).out, 20)
        os.kill(controller, signal.SIGSTOP)
    finally:
        os.kill(node, signal.SIGCONT)
    time.sleep(20)
    os.kill(controller, signal.SIGCONT)
    wait_for(lambda: "NOT_RESPONDING" not in run("scontrol show node c1", c=k).out, 30)
    same(job(jid, k)["Restarts"], "0", "a node is not given up for the time in which the controller stood still")


def srun_hangs():
    if DAEMONS != "ours":
        return
    task = site_program("waiter", "echo $$ >waiter.up; exec sleep 300", c=c)
    srun = popen(f"srun -p normal -w c1 -J hung {task}", c=c)
    slurp(shared("waiter.up", c), 30)
    time.sleep(1)
    pid = processes(r"(\S*/)?srun .*-J hung", c)
    for p in pid:
        os.kill(p, signal.SIGSTOP)
    try:
        run("scancel -n hung", c=c)
        since = time.monotonic()
        wait_for(lambda: not run("squeue -h -n hung", c=c).out, 60)
        ok(pid and soon(since, 10), "an srun that stands still does not keep the node of a cancelled job", time.monotonic() - since)
    finally:
        for p in pid:
            os.kill(p, signal.SIGCONT)
    srun.communicate(timeout=60)


def dead_in_branch():
    c.kill("c3", signal.SIGKILL)
    sbatch("-p normal -w c3 -o /dev/null", wrap="true", c=c)
    ok(wait_for(lambda: silent("c3"), 60), "a dead node does not respond")
    run("scontrol reconfigure", c=c)
    ok(not wait_for(lambda: not silent("c3"), 6), "nor after a reconfigure")


def head_refuses(nodes=("c1", "c2", "c3"), head="c1"):
    """With TreeWidth=1 a message goes along one chain, so the head is the controller's or that of a slurmd."""
    k = new_cluster(nodes=list(nodes), conf={"TreeWidth": "1", "SlurmdTimeout": "300"})
    sock, own, etc = k.path("munge", "sock"), k.path("munge", head), k.path("etc", k.meta["nodes"][head])
    os.symlink(sock, own)
    with open(f"{etc}/other.conf", "w") as f:
        f.write(slurp(f"{etc}/slurm.conf").replace(sock, own))
    k.kill(head)
    k.start_node(head, "-f", "/etc/slurm/other.conf")
    time.sleep(3)
    task = site_program("task", f"#!/bin/bash\ncd {shared('', k)}\ntrap 'echo once >>got.$SLURMD_NODENAME' USR1\ntouch up.$SLURMD_NODENAME\n"
                        "for i in $(seq 600); do sleep .2; done\n", c=k)
    jid = sbatch(f"-p normal -w {','.join(nodes)} --mem=10 -o /dev/null", wrap=f"srun {task}", c=k)
    wait_for(lambda: all(os.path.exists(shared(f"up.{n}", k)) for n in nodes), 60)
    os.unlink(own)
    run(f"scancel --ctld -s USR1 {jid}", c=k)
    same(slurp(shared("got.c3", k), 30), "once\n", f"the node behind {head}, which has no munged, gets its signal")
    ok("NOT_RESPONDING" not in run("scontrol show node c3", c=k).out, "and is not taken for silent")
    os.symlink(sock, own)
    k.stop()


def forwarder_refuses():
    head_refuses(head="c2")


main(start, head_hangs, head_pauses, srun_hangs, reboot_behind, dead_in_branch, controller_hangs, head_refuses, forwarder_refuses)
