#!/usr/bin/env python3
# SPDX-License-Identifier: Apache-2.0
"""A leader that has stood still and was replaced tells the accounting service nothing any more."""
# own
# once
# takes 100
import contextlib
import os
import signal
import sqlite3
import sys
import time

sys.path.insert(0, os.path.join(os.path.dirname(os.path.realpath(__file__)), "..", "lib"))
import slcluster  # noqa: E402
import slgroup  # noqa: E402
import sldbd  # noqa: E402
from sltest import ADDR, REL, STOCK, main, ok, run, same, sbatch, skip, wait_for  # noqa: E402


def wakes():
    if STOCK:
        return skip("a leader that was replaced", "stock has none")
    g = slgroup.Group(2, members=3, **sldbd.ACCT)
    c = g.c
    dbd = sldbd.Dbd(c, "ours").start()
    g.start_engine()
    g.found("slurmctld")
    for n in g.names:
        g.start(n)
    ok(g.wait_leader() and g.wait_answer() and sldbd.registered(c, REL), "a controller leads")
    c.start_node("c1")
    for turn in range(3):
        ok(g.wait_copies(), "the other has the state")
        old = g.leader()
        c.kill("slurmdbd")
        j = sbatch("-p normal -w c1 -H -o /dev/null", wrap="true", c=c)
        pid = c.pid(old)
        os.kill(pid, signal.SIGSTOP)
        try:
            new = g.wait_leader(but=old)
            dbd.start_dbd()
            dbd.wait()
            host = ADDR[slcluster.CTLDS[new]]
            ok(wait_for(lambda: registered(c) == host, 30, .3), "the new leader registers")
            run(f"scontrol -M linux release {j}", c=c)
            ok(wait_for(lambda: "COMPLETED" in record(c, j), 60, .3), "a job runs under it")
            time.sleep(3)
            told = record(c, j)
        finally:
            os.kill(pid, signal.SIGCONT)
        ok(g.wait_follower(old), "the old one follows")
        time.sleep(2)
        same(registered(c), host, f"the service still knows the new leader ({turn})")
        same(record(c, j), told, "and has the job as that one told it")


def external():
    """The service of AccountingStorageExternalHost restarts while a leader stands still."""
    if STOCK:
        return skip("a leader that was replaced", "stock has none")
    g = slgroup.Group(2, members=3, **sldbd.ACCT, AccountingStoragePort="7829", AccountingStorageExternalHost=f"{ADDR['a']}:6819")
    c = g.c
    dbd = sldbd.Dbd(c, "ours")
    c.install()
    dbd.start_dbd()
    g.start_engine()
    g.found("slurmctld")
    for n in g.names:
        g.start(n)

    def known():
        with contextlib.closing(sqlite3.connect(c.path("log", "slurm_acct_db.sqlite"), timeout=30)) as db:
            return [host for host, in db.execute("SELECT control_host FROM cluster")]
    ok(g.wait_leader() and g.wait_answer(), "a controller leads")
    for turn in range(3):
        ok(g.wait_copies(), "the other has the state")
        old = g.leader()
        pid = c.pid(old)
        os.kill(pid, signal.SIGSTOP)
        try:
            c.kill("slurmdbd")
            dbd.start_dbd()
            host = ADDR[slcluster.CTLDS[g.wait_leader(but=old)]]
            ok(wait_for(lambda: known() == [host], 30, .3), "the new leader registers")
            time.sleep(5)
        finally:
            os.kill(pid, signal.SIGCONT)
        ok(g.wait_follower(old), "the old one follows")
        time.sleep(1)
        same(known(), [host], f"the external service still knows the new leader ({turn})")
    c.stop()


def registered(c):
    return run("sacctmgr -nP show cluster format=controlhost", c=c).out.strip()


def record(c, j):
    return run(f"sacct -nPX -j {j} -o state,start,nodelist", c=c).out.strip()


main(wakes, external)
