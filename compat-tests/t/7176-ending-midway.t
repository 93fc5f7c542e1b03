#!/usr/bin/env python3
# SPDX-License-Identifier: Apache-2.0
"""A daemon is killed, hangs or is away between the end of a job and the release of its node."""
# own
# once
# takes 150
# limit 600
import os
import signal
import sys
import time

sys.path.insert(0, os.path.join(os.path.dirname(os.path.realpath(__file__)), "..", "lib"))
from sltest import *  # noqa: E402,F403


def submit(c, script, options=""):
    return sbatch(f"-p normal -w c1 -o out {options}", wrap=script, c=c)


def scripts_left():
    """slurmd is killed, or gives up waiting, while a program of the site hangs.  Only its first call does."""
    for key, signals in (("Epilog", [signal.SIGKILL]), ("Epilog", [signal.SIGTERM, signal.SIGINT]), ("Prolog", [signal.SIGKILL])):
        c = new_cluster(start=False, conf={"BatchStartTimeout": "2"})
        c.write_conf(**{key: site_program("program", "test -e began && exit; setsid sleep 302 & echo >began; sleep 301; echo >late", c)})
        c.start(nodes=["c1"])
        j = submit(c, "true", "--no-requeue")
        slurp(shared("began", c), 20)
        for number in signals:
            c.kill("c1", number, wait=1)
        wait_for(lambda: not c.pid("c1"))
        c.start_node("c1")
        wait_end(j, 30, c)
        same((wait_nodes({"c1": "idle"}, c=c), processes("sleep 301", c), os.path.exists(shared("late", c))), (True, [], False),
             f"{signals[0].name}: the {key} of an earlier slurmd does not go on when the node is free")
        ok(processes("sleep 302", c), "a daemon that it has started does")
        same([name for name in os.listdir(c.path("spool", "c1")) if name.endswith(j)], [], "the node keeps no note of the job")
        c.stop()


def not_of_stock():
    skip("daemons that are killed midway", "these moments are those of our daemons")


main(*[scripts_left] if DAEMONS == "ours" else [not_of_stock])
