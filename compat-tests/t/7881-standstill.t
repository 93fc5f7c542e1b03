#!/usr/bin/env python3
# SPDX-License-Identifier: Apache-2.0
"""A leader stands still until another leads: the clients that came to it meanwhile are served."""
# own
# once
# takes 60
import os
import signal
import sys

sys.path.insert(0, os.path.join(os.path.dirname(os.path.realpath(__file__)), "..", "lib"))
from slgroup import Group  # noqa: E402
from sltest import STOCK, main, ok, popen, run, same, sbatch, shared, skip, wait_for, wait_state  # noqa: E402


def two_controllers(timeout):
    g = Group(2, members=3, MessageTimeout=timeout, words="replicate_silence=4000")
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


main(standstill, nodes_go_on)
