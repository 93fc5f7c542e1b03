#!/usr/bin/env python3
# SPDX-License-Identifier: Apache-2.0
"""Signals for a node whose daemon is away arrive when it is back, and once."""
# own
# once
# takes 25
import os
import sys
import time

sys.path.insert(0, os.path.join(os.path.dirname(os.path.realpath(__file__)), "..", "lib"))
from sltest import check, main, new_cluster, ok, run, rx, same, sbatch, shared, site_program, slurp, wait_for  # noqa: E402

WAITS = rx(r"Pending RPCs\n(.*\n)*.*REQUEST_SIGNAL_TASKS +c1$")
LISTEN = 'for s in USR1 USR2 HUP; do trap "echo $s >> $1" $s; done; echo ready >> $1; while :; do sleep .2 & wait; done'


def away():
    c = new_cluster(nodes=["c1", "c2"], conf={"SlurmdTimeout": "300"})
    listen = site_program("listen", LISTEN, c)
    j = sbatch("-p normal -w c1,c2 -t 60 --signal=B:USR1@600 -o none",
               wrap=f"srun sh -c 'exec {listen} $SLURMD_NODENAME' & exec {listen} script", c=c)

    def heard():
        return {who: slurp(shared(who, c)).split()[1:] for who in ("script", "c1", "c2")}
    ok(all(slurp(shared(who, c), 20) for who in heard()), "a script and two tasks listen")
    c.kill("c1")
    check(f"scontrol update jobid={j} timelimit=9", "the warning of the job's end is due", c=c)
    check(f"scancel -s USR2 {j}", c=c)
    ok(wait_for(lambda: WAITS.search(run(["sh", "-c", f"scancel -b -s CONT {j}; sleep 1; sdiag"], c=c).out), 40), "sdiag says what waits")
    time.sleep(8)       # longer than a message is tried
    c.start_node("c1")
    want = {"script": ["USR1"], "c1": ["USR2"], "c2": ["USR2"]}
    ok(wait_for(lambda: heard() == want, 60), "both signals arrive after the node's return", heard())
    c.kill("c1")
    c.start_node("c1")
    check(f"scancel -s HUP {j}", c=c)
    wait_for(lambda: all("HUP" in heard()[node] for node in ("c1", "c2")), 30)
    same(heard(), want | dict.fromkeys(("c1", "c2"), ["USR2", "HUP"]), "and not again after the next")


main(away)
