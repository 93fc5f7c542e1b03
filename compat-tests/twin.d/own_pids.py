# SPDX-License-Identifier: Apache-2.0
"""A pid namespace for a pair of clusters.

Node daemons read all of /proc whenever a job ends, so pairs that see each other's processes cost the square of their
number.  And when a pair's program is killed, the kernel ends its daemons."""
import os
import signal

import slcluster

CLONE_NEWPID = 0x20000000


def go_on_in_child() -> None:
    """Only the child returns.  The parent passes signals on, reaps orphans, and ends with the child's status."""
    child = os.fork()
    if not child:
        return
    for number in (signal.SIGTERM, signal.SIGINT):
        signal.signal(number, lambda got, _: os.kill(child, got))
    while True:
        pid, status = os.wait()
        if pid == child:
            os._exit(1 if status else 0)


def enter() -> None:
    """The caller, which has no threads yet, goes on as a process that sees only its own descendants."""
    slcluster.syscall("unshare", CLONE_NEWPID | slcluster.CLONE_NEWNS)
    go_on_in_child()        # process 1 there
    slcluster.mount("none", "/", None, slcluster.MS_REC | slcluster.MS_PRIVATE)
    slcluster.mount("proc", "/proc", "proc")
    go_on_in_child()
    os.setsid()             # clients tell their session, whose leader would be out of sight
