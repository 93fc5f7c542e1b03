#!/usr/bin/env python3
# SPDX-License-Identifier: Apache-2.0
# own
"""SlurmctldAddr: stock clients find whoever leads under one address, which contrib/sluice-address moves."""
import os
import signal
import sys
import time

sys.path.insert(0, os.path.join(os.path.dirname(os.path.realpath(__file__)), "..", "lib"))
import slcluster  # noqa: E402
from slmoving import SWITCH, Moving  # noqa: E402
from sltest import STOCK, main, ok, run, skip, wait_for  # noqa: E402


def submits(g: Moving) -> bool:
    return run("sbatch --parsable -p normal -H -o none --wrap=true", c=g.c, host=SWITCH, timeout=60).rc == 0


def moves() -> None:
    if STOCK:
        return skip("an address that moves", "stock has no controllers without a shared disk")
    g = Moving()
    g.start_engine()
    g.found("slurmctld")
    for n in g.names:
        g.start(n)
    leader = g.wait_leader()
    host = slcluster.CTLDS[leader]
    ok(wait_for(lambda: g.has_address(host), 30) and g.wait_copies() and submits(g), "who leads has the address",
       *(g.log(n) for n in g.names))
    other = next(h for h in "ab" if h != host)
    g.cut(host)
    ok(wait_for(lambda: submits(g), 60) and g.has_address(other), "its host is cut off: another takes it",
       g.log(g.leader()))
    g.cut(host, False)
    ok(wait_for(lambda: not g.has_address(host), 60), "who comes back leaves it", g.log(leader))
    ok(submits(g), "clients go on")
    g.c.kill(g.leader(), signal.SIGTERM)
    ok(wait_for(lambda: g.has_address(host), 60) and submits(g), "it moves back when the other ends", g.log(leader))


def in_order() -> None:
    """A controller that begins as a follower and leads at once: the program that leaves the address is the slower one."""
    if STOCK:
        return skip("an address that moves", "stock has no controllers without a shared disk")
    g = Moving()
    off = g.c.path("sbin", "address-off")
    with open(off, "r+") as f:
        text = f.read().replace("\n", "\nsleep 2\n", 1)
        f.seek(0)
        f.write(text)
    g.start_engine()
    g.found("slurmctld")
    g.start("slurmctld")
    ok(g.wait_leader(), "a controller leads")
    time.sleep(4)
    ok(wait_for(lambda: g.has_address("a"), 10), "it has the address when both programs have ended", g.log("slurmctld"))
    g.c.stop()


main(moves, in_order)
