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
from slgroup import Group  # noqa: E402
from slmoving import SWITCH, Moving  # noqa: E402
from sltest import STOCK, main, ok, run, same, shared, skip, slurp, wait_for  # noqa: E402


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


def answers_meanwhile() -> None:
    if STOCK:
        return skip("an address that moves", "stock has no controllers without a shared disk")
    g = Group(1, members=1, SlurmctldPrimaryOffProg="{dir}/sbin/off", SlurmctldPrimaryOnProg="{dir}/sbin/on")
    log, go = shared("progs.log", g.c), shared("go", g.c)
    for what, first in (("off", f"for i in $(seq 600); do [ -e {go} ] && break; sleep .1; done"), ("on", "")):
        with open(g.c.path("sbin", what), "w") as f:
            f.write(f"#!/bin/sh\n{first}\necho {what} >> {log}\n")
        os.chmod(f.name, 0o755)
    g.start_engine()
    g.found("slurmctld")
    g.start("slurmctld")
    ok(g.wait_leader() and g.wait_answer(), "a controller leads and answers")
    ok("SlurmctldPrimaryOnProg started" not in g.log("slurmctld"), "while SlurmctldPrimaryOnProg still waits", g.log("slurmctld"))
    open(go, "w").close()
    wait_for(lambda: len(slurp(log).split()) == 2, 10)
    same(slurp(log), "off\non\n", "the programs end in their order")
    g.c.stop()


main(moves, in_order, answers_meanwhile)
