#!/usr/bin/env python3
# SPDX-License-Identifier: Apache-2.0
"""Messages that go along the tree of nodes, when a daemon in it hangs or is dead."""
import os
import signal
import sys

sys.path.insert(0, os.path.join(os.path.dirname(os.path.realpath(__file__)), "..", "lib"))
from sltest import main, new_cluster, ok, run, sbatch, shared, site_program, wait_for  # noqa: E402

# own
# once
c = None


def start():
    global c
    c = new_cluster(conf={"TreeWidth": "2", "MessageTimeout": "3"})


def silent(node):
    return "NOT_RESPONDING" in run(f"scontrol show node {node}", c=c).out


def head_hangs():
    task = site_program("task", f"#!/bin/bash\ncd {shared('', c)}\ntrap 'touch got.$SLURMD_NODENAME' USR1\ntouch up.$SLURMD_NODENAME\n"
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
    run(f"scancel {jid}", c=c)
    wait_for(lambda: not run("squeue -h", c=c).out and not silent("c3"), 90)


def dead_in_branch():
    c.kill("c3", signal.SIGKILL)
    sbatch("-p normal -w c3 -o /dev/null", wrap="true", c=c)
    ok(wait_for(lambda: silent("c3"), 60), "a dead node does not respond")
    run("scontrol reconfigure", c=c)
    ok(not wait_for(lambda: not silent("c3"), 6), "nor after a reconfigure")


main(start, head_hangs, dead_in_branch)
