#!/usr/bin/env python3
# SPDX-License-Identifier: Apache-2.0
"""A slurmd is restarted in the moments in which a step on several nodes begins or ends."""
# own
# takes 45
# limit 400
import os
import signal
import subprocess
import sys
import time

sys.path.insert(0, os.path.join(os.path.dirname(os.path.realpath(__file__)), "..", "lib"))
from sltest import main, new_cluster, popen, same, shared, site_program, slurp, wait_for  # noqa: E402

NODES = ["c1", "c2", "c3"]


def touch(name, c):
    open(shared(name, c), "w").close()


def srun(line, c):
    return popen(f"srun {line}", c=c, stdin=subprocess.DEVNULL, cwd=shared("", c))


def head_leaves():
    """slurmd is told to end when it has handed a launch on to nodes whose Prolog still runs."""
    c = new_cluster(start=False, conf={"TreeWidth": "1"})
    c.write_conf(Prolog=site_program("prolog", "test $SLURMD_NODENAME = c1 || until test -e go; do sleep .1; done", c))
    c.start(nodes=NODES)
    step = srun("-p normal -w c[1-3] sh -c 'echo >ran.$SLURMD_NODENAME'", c)
    slurp(shared("ran.c1", c), 20)
    os.kill(c.pid("c1"), signal.SIGTERM)
    time.sleep(4)
    touch("go", c)
    wait_for(lambda: not c.pid("c1"))
    c.start_node("c1")
    said = step.communicate(timeout=60)[1]
    same(step.returncode, 0, "a launch outlasts a restart of the slurmd that has handed it on", said)
    c.stop()


main(head_leaves)
