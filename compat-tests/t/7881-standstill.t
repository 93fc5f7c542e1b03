#!/usr/bin/env python3
# SPDX-License-Identifier: Apache-2.0
"""A leader stands still until another leads: the clients that came to it meanwhile are served."""
# own
# once
# takes 90
import os
import re
import signal
import sys
import time

sys.path.insert(0, os.path.join(os.path.dirname(os.path.realpath(__file__)), "..", "lib"))
from slgroup import Group  # noqa: E402
from sltest import STOCK, main, ok, popen, run, same, sbatch, shared, skip, slurp, wait_for, wait_state  # noqa: E402


def two_controllers(timeout, **conf):
    g = Group(2, members=3, MessageTimeout=timeout, words="replicate_silence=4000", **conf)
    g.start_engine()
    g.found("slurmctld")
    g.start("slurmctld")
    g.wait_leader()
    g.start("slurmctld2")
    ok(g.wait_answer() and g.wait_copies(), "both controllers have the state")
    return g


def standstill():
    if STOCK:
        return skip("a leader that stands still", "stock has no replicated controllers")
    g = two_controllers("60")
    pid = g.c.pid("slurmctld")
    os.kill(pid, signal.SIGSTOP)
    try:
        clients = [popen("sbatch --parsable -H -p normal --wrap true", c=g.c) for _ in range(5)]
        same(g.wait_leader(but="slurmctld"), "slurmctld2", "the second takes the lead")
    finally:
        os.kill(pid, signal.SIGCONT)
    said = [client.communicate(timeout=60) for client in clients]
    same([client.returncode for client in clients], [0] * 5, "no client fails", said)
    same(sorted(run("squeue -h -o %i", c=g.c).out.split()), sorted(out.strip() for out, _ in said), "each job is there once")


def nodes_go_on():
    if STOCK:
        return skip("nodes leave a leader that stands still", "stock has no replicated controllers")
    g = two_controllers("3")
    g.c.start_node("c1")
    g.c.wait_idle(60, ("c1",))
    first = sbatch("-p normal -w c1 --mem=600 -o none", wrap="sleep 8", c=g.c)
    sbatch("-p normal -w c1 --mem=600 -o none", wrap="touch second", c=g.c)
    wait_state(first, "RUNNING", c=g.c)
    pid = g.c.pid("slurmctld")
    os.kill(pid, signal.SIGSTOP)
    try:
        ok(wait_for(lambda: os.path.exists(shared("second", g.c)), 40), "the next leader hears of a job's end, and starts the next")
    finally:
        os.kill(pid, signal.SIGCONT)


def late_order():
    """A leader stands still between an entry and its answer, with an order for SuspendProgram in hand."""
    if STOCK:
        return skip("an order of a leader that was replaced", "stock has no replicated controllers")
    g = two_controllers("3", SuspendProgram="{dir}/sbin/suspend", ResumeProgram="{dir}/sbin/resume", SuspendTime="13",
                        SuspendTimeout="1", SuspendExcNodes="c[2-4],q[1-2]")
    c, log = g.c, shared("power.log", g.c)
    for what in ("suspend", "resume"):
        with open(c.path("sbin", what), "w") as f:
            f.write(f"#!/bin/sh\necho {what} $1 >> {log}\n")
        os.chmod(f.name, 0o755)
    open(log, "w").close()
    os.chmod(log, 0o666)
    run("scontrol takeover 1", c=c)     # clients ask the first, which shall not be the one that stands still
    ok(g.wait_leader(but="slurmctld") == "slurmctld2" and g.wait_answer() and g.wait_copies(), "the second leads")
    c.start_node("c1")
    wait_state(sbatch("-p normal -w c1 -o none", wrap="true", c=c), "COMPLETED", c=c)
    time.sleep(1)
    busy = re.search(r"LastBusyTime=(\S+)", run("scontrol show node c1", c=c).out).group(1)
    due = time.mktime(time.strptime(busy, "%Y-%m-%dT%H:%M:%S")) + 14
    with g.second_replaced_at(due):
        ok(wait_for(lambda: "POWERED_DOWN" in run("scontrol show node c1", c=c).out, 60), "the node counts as powered down")
        j = sbatch("-p normal -w c1 -o none", wrap="sleep 100", c=c)
        ok(wait_for(lambda: "resume c1" in slurp(log), 30), "it is resumed for a job")
        c.kill("c1")
        c.start_node("c1", "-b")
        wait_state(j, "RUNNING", 60, c)
        before = slurp(log)
    same(slurp(log), before, "and has not switched the node off under that job")
    c.stop()


main(standstill, nodes_go_on, late_order)
