#!/usr/bin/env python3
# SPDX-License-Identifier: Apache-2.0
# own
# once
# takes 60
"""What an administrator sees of controllers without a shared disk when one of their hosts has a fault."""
import os
import re
import subprocess
import sys

sys.path.insert(0, os.path.join(os.path.dirname(os.path.realpath(__file__)), "..", "lib"))
import slcluster  # noqa: E402
from sldisks import own_mounts  # noqa: E402
from slfaults import Faults  # noqa: E402
from slgroup import Group  # noqa: E402
from sltest import STOCK, main, ok, run, sbatch, skip, wait_for  # noqa: E402


def members(g: Group, name: str) -> str:
    return g.command(name, "--members")[1]


def pings(g: Group) -> dict[str, str]:
    return dict(re.findall(r"at (\S+) is (\w+)", run("scontrol ping", c=g.c, timeout=60).out))


def submits(g: Group) -> bool:
    return bool(wait_for(lambda: run(["sbatch", "-H", "-p", "normal", "--wrap", "true"], c=g.c, timeout=60).rc == 0, 60))


def full_state(g: Group, f: Faults) -> None:
    """The leader's disk is full, then all are."""
    first = g.leader()
    host = slcluster.CTLDS[first]
    f.disks["state", host].fill()
    fill_reserve(g)
    second = g.wait_leader(but=first)
    ok(second not in ("", first) and submits(g), "a full disk: a controller with room leads", *(g.log(n)[-3000:] for n in g.names))
    ok("the disk is full" in g.log(first), "the log says why")
    ok(wait_for(lambda: re.search(rf"(?m)^{first} .*its disk is full", members(g, second)), 30), "--members, too",
       members(g, second))
    f.disks["state", host].free()
    ok(wait_for(lambda: "its disk is full" not in members(g, second), 60), "it has room again, and follows",
       members(g, second), g.log(first)[-3000:])


def fill_reserve(g: Group) -> None:
    """Something has to be written before a disk is found to be full."""
    for _ in range(8):
        run(["sbatch", "-H", "-p", "normal"], c=g.c, timeout=60, input="#!/bin/sh\n#" + os.urandom(1 << 20).hex())


def frozen(g: Group, f: Faults) -> None:
    first = g.leader()
    heal = f.frozen(slcluster.CTLDS[first])
    second = g.wait_leader(but=first)
    ok(second not in ("", first), "a leader that stands still: another one leads", *(g.log(n)[-3000:] for n in g.names))
    ok(pings(g)[first] == "DOWN" and re.search(rf"(?m)^{second} +leader", members(g, second)),
       "scontrol ping and --members say so", pings(g), members(g, second))
    heal()
    ok(g.wait_follower(first) and wait_for(lambda: pings(g)[first] == "UP", 30) and submits(g),
       "it goes on, and follows", pings(g))


def member_away(g: Group, f: Faults) -> None:
    """A follower whose member of the engine is away."""
    name = next(n for n in g.names if n != g.leader())
    heal = f.member(slcluster.CTLDS[name])
    ok(wait_for(lambda: "the state is not up to date here" in g.log(name), 30), "its log says that it is not up to date",
       g.log(name)[-2000:])
    ok(submits(g), "the others go on")
    heal()


def troubles() -> None:
    if STOCK:
        return skip("controllers without a shared disk", "stock has none")
    g = Group(3)
    f = Faults(g, 1)
    try:
        own_mounts()
        f.make_disks()
    except (OSError, subprocess.SubprocessError) as e:
        return skip("controllers without a shared disk", f"no disks can be made here: {e}")
    g.start_engine()
    g.found("slurmctld")
    for n in g.names:
        g.start(n)
    ok(g.wait_answer(90) and g.wait_copies(), "a controller answers, and all have the state", *(g.log(n) for n in g.names))
    kept = sbatch("-p normal -H", wrap="true", c=g.c)
    frozen(g, f)
    member_away(g, f)
    full_state(g, f)
    ok(kept in run("squeue -h -o %i", c=g.c).out, "the first job is still there")


main(troubles)
