#!/usr/bin/env python3
# SPDX-License-Identifier: Apache-2.0
# own
# takes 60
"""A request is done once, and answered, though the controller that did it dies before it could say so."""
import os
import signal
import sys
from concurrent.futures import ThreadPoolExecutor

sys.path.insert(0, os.path.join(os.path.dirname(os.path.realpath(__file__)), "..", "lib"))
from slgroup import Group  # noqa: E402
from sltest import STOCK, Result, main, ok, run, same, shared, skip, slurp, wait_for  # noqa: E402
import sldbd  # noqa: E402

ENDS = "slurmctld ends"
GIVEN = "done by the controller that led before"


def begin() -> Group:
    """The second or third controller leads: clients speak to the first, which hands on what they ask.
    Answers about jobs wait for the accounting service."""
    g = Group(3, **sldbd.ACCT)
    g.c.install()
    dbd = sldbd.Dbd(g.c, "ours")
    dbd.start_dbd()
    g.start_engine()
    g.found("slurmctld")
    for n in g.names:
        g.start(n)
    g.wait_leader()
    g.c.start_node("c1")
    ok(g.wait_answer() and g.wait_copies(), "a controller leads, and all have the state", *(g.log(n) for n in g.names))
    g.c.wait_idle(60, ("c1",))
    return g


def not_first(g: Group) -> str:
    if g.leader() == "slurmctld":
        g.take_over(but="slurmctld")
        g.wait_leader(but="slurmctld")
    ok(g.wait_answer(), "another one than the first leads")
    return g.leader()


def dies_before_answer(g: Group, cmd: list[str], done: object) -> Result:
    """Nobody answers while the accounting service is frozen, but what was asked is done."""
    leader = not_first(g)
    service = g.c.pid("slurmdbd")
    with ThreadPoolExecutor() as pool:
        os.kill(service, signal.SIGSTOP)
        try:
            r = pool.submit(run, cmd, c=g.c, user="alice", timeout=60)
            wait_for(lambda: r.done() or done(), 30)  # type: ignore[operator]
            g.c.kill(leader, signal.SIGKILL)
            return r.result()
        finally:
            os.kill(service, signal.SIGCONT)
            g.start(leader)


def follower_ends(g: Group, i: int) -> Result:
    """The controller that handed a request on is stopped before the answer came."""
    not_first(g)
    service = g.c.pid("slurmdbd")
    ends = g.log("slurmctld").count(ENDS)
    with ThreadPoolExecutor() as pool:
        os.kill(service, signal.SIGSTOP)
        try:
            r = pool.submit(run, ["sbatch", "--parsable", "-p", "normal", "-o", "/dev/null", "--wrap",
                                  f"echo s{i} $SLURM_JOB_ID >> ran"], c=g.c, user="alice", timeout=60)
            wait_for(lambda: r.done() or f"s{i} " in slurp(shared("ran", g.c)), 30)
            os.kill(g.c.pid("slurmctld"), signal.SIGTERM)
            wait_for(lambda: g.log("slurmctld").count(ENDS) > ends, 30, 0.01)
        finally:
            os.kill(service, signal.SIGCONT)
        wait_for(lambda: g.c.pid("slurmctld") is None, 30)
        g.start("slurmctld")
        ok(g.wait_follower("slurmctld"), "the controller is back", g.log("slurmctld")[-3000:])
        return r.result()


def given(g: Group) -> int:
    return sum(g.log(n).count(GIVEN) for n in g.names)


def once() -> None:
    if STOCK:
        return skip("requests across a change of leader", "stock has none")
    g = begin()
    ids: list[str] = []
    for i in range(8):              # on a busy machine the answer may be quicker than the fault
        before = given(g)
        r = dies_before_answer(g, ["sbatch", "--parsable", "-p", "normal", "-o", "/dev/null", "--wrap",
                                   f"echo {i} $SLURM_JOB_ID >> ran"],
                               lambda: f"{i} " in slurp(shared("ran", g.c)))
        ok(r.rc == 0 and r.out.strip().isdigit() and not r.err, "sbatch hears nothing of it", r,
           *(g.log(n)[-3000:] for n in g.names))
        ids.append(f"{i} {r.out.strip()}")
        if given(g) > before:
            break
    ok(given(g), "the next leader knew the answer", *(g.log(n)[-3000:] for n in g.names))
    ok(wait_for(lambda: not run("squeue -h", c=g.c).out, 60, 1), "the jobs end", run("squeue", c=g.c).out)
    same(sorted(slurp(shared("ran", g.c)).splitlines()), ids, "each ran once, under the number that was told")
    for i in range(8):              # the answer has a second to arrive
        r = follower_ends(g, i)
        if r.rc == 0:
            break
    ok(r.rc == 0 and f"s{i} {r.out.strip()}\n" in slurp(shared("ran", g.c)),
       "who asked a controller that is stopped gets his answer", r, g.log("slurmctld")[-3000:])


main(once)
