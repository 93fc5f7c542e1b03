#!/usr/bin/env python3
# SPDX-License-Identifier: Apache-2.0
"""Accounts that several controllers keep together: what users saw of them is there whichever leads."""
import glob
import os
import re
import signal
import subprocess
import sys
import threading
import time
from collections.abc import Callable

sys.path.insert(0, os.path.join(os.path.dirname(os.path.realpath(__file__)), "..", "lib"))
import slcluster  # noqa: E402
import sldbd  # noqa: E402
from slgroup import Group, Load  # noqa: E402
from sltest import ADDR, STOCK, like, main, ok, run, same, sbatch, skip, wait_for  # noqa: E402

# own
# takes 150
# limit 900
ACCT = {k: v for k, v in sldbd.ACCT.items() if k != "SlurmctldTimeout"}
BACKUP = {"AccountingStorageBackupHost": ADDR["b"]}


class Clerk(threading.Thread):
    """Somebody who adds one account after the other, and looks whether it is there: sacctmgr itself does not
    tell when the service was gone before the last word."""

    def __init__(self, g: Group) -> None:
        super().__init__()
        self.g, self.seen, self.refused, self.ending, self.host = g, [], [], False, "a"

    def run(self) -> None:
        k = 0
        while not self.ending:
            name = f"acct{(k := k + 1)}"
            run(f"sacctmgr -i add account {name} description=number{k}", c=self.g.c, host=self.host, timeout=90)
            r = run(f"sacctmgr -nP list account {name} format=account", c=self.g.c, host=self.host, timeout=90)
            if r.rc == 0 and r.out.split() == [name]:
                self.seen.append(name)
            else:
                self.refused.append((name, r))
            time.sleep(0.1)

    def more(self, count: int, timeout: float = 90) -> bool:
        want = len(self.seen) + count
        return bool(wait_for(lambda: len(self.seen) >= want, timeout))


def entries(g: Group, name: str) -> list[str]:
    """How far the accounts are on each controller, as slurmctld --members there says."""
    return re.findall(r"has (?:entry )?(\w+)", "".join(re.findall(r"(?m)^accounts:.*", g.command(name, "--members")[1])))


def up_to_date(g: Group) -> bool:
    e = entries(g, g.names[0])
    return len(e) == len(g.names) and len(set(e)) == 1 and e[0] not in ("0", "none")


def listed(g: Group, host: str = "a") -> list[str]:
    return run("sacctmgr -nP list account format=account", c=g.c, host=host, timeout=90).out.split()


def begin(count: int, **conf: str | None) -> Group:
    g = Group(count, members=3, **{**ACCT, **conf})
    g.start_engine()
    g.found("slurmctld")
    for n in g.names:
        g.start(n)
    ok(g.wait_leader() and g.wait_answer(), "a controller leads", *(g.log(n) for n in g.names))
    ok(wait_for(lambda: "root" in listed(g), 90, .5), "and serves accounts", *(g.log(n)[-3000:] for n in g.names))
    files = [g.own("state", slcluster.CTLDS[n]) + "/slurm_acct_db.sqlite" for n in g.names]
    ok(wait_for(lambda: all(map(os.path.exists, files)), 90, .2), "the others fetch their first copy")
    return g


def survives(g: Group, load: Load, clerk: Clerk, what: str, fault: Callable[[str], None],
             mend: Callable[[str], None]) -> None:
    """Something happens to the leader while accounts and jobs are made."""
    first = g.leader()
    load.host = clerk.host = next(h for h in "abc" if h != slcluster.CTLDS[first])
    ok(clerk.more(2) and load.more(1), f"{first} leads", clerk.refused[-2:], load.refused[-2:])
    fault(first)
    second = g.wait_leader(but=first)
    ok(second not in ("", first) and clerk.more(3) and load.more(2), f"{what}: {second} leads, and has accounts",
       clerk.refused[-2:], load.refused[-2:], *(g.log(n)[-3000:] for n in g.names))
    mend(first)
    ok(g.wait_follower(first), f"{first} follows then", g.log(first)[-3000:])


def together() -> None:
    """Leader and link die in turn; then a controller is replaced."""
    if STOCK:
        return skip("accounts of several controllers", "stock has none")
    g = begin(3, **BACKUP)
    for n in ("c1", "c2"):
        g.c.start_node(n)
    g.c.wait_idle(90, ("c1", "c2"))
    load, clerk = Load(g), Clerk(g)
    load.start()
    clerk.start()
    try:
        survives(g, load, clerk, "slurmctld is killed", lambda n: g.c.kill(n, signal.SIGKILL), g.start)
        survives(g, load, clerk, "its host is cut off", lambda n: g.cut(slcluster.CTLDS[n]),
                 lambda n: g.cut(slcluster.CTLDS[n], False))
        survives(g, load, clerk, "another is asked to lead", lambda n: g.take_over(but=n), lambda n: None)
    finally:
        load.ending = clerk.ending = True
        load.join()
        clerk.join()
    complete(g, load, clerk)
    replace(g, clerk)
    crowd(g)


def complete(g: Group, load: Load, clerk: Clerk) -> None:
    there = listed(g)
    same(sorted(set(clerk.seen) - set(there)), [], "every account that was seen is there", *(g.log(n) for n in g.names))
    same(sorted({a for a in there if there.count(a) > 1}), [], "once")
    want = sorted(map(str, load.ids))

    def jobs() -> list[str]:
        return sorted(run("sacct -nXPa -S now-1hours -E now -s CD -o jobid", c=g.c, timeout=90).out.split())
    wait_for(lambda: set(jobs()) >= set(want), 120, 1)
    got = jobs()
    same([j for j in want if got.count(j) != 1], [], "sacct shows every acknowledged job as completed, once", got)


def replace(g: Group, clerk: Clerk) -> None:
    """A controller begins with an empty disk, and leads."""
    ok(wait_for(lambda: up_to_date(g), 60, 1), "all have the same entries", g.command("slurmctld", "--members")[1])
    new = next(n for n in g.names[1:] if n != g.leader())
    g.c.kill(new, signal.SIGKILL)
    state = g.own("state", slcluster.CTLDS[new])
    for f in os.listdir(state):
        os.unlink(os.path.join(state, f))
    g.start(new)
    ok(wait_for(lambda: up_to_date(g), 90, 1), "an empty directory gets the accounts", g.log(new)[-3000:])
    there = listed(g)
    run(f"scontrol takeover {g.names.index(new)}", c=g.c)
    ok(wait_for(lambda: g.leader() == new, 60), f"{new} is asked to lead", g.log(new)[-3000:])
    ok(wait_for(lambda: listed(g) == there, 60, .5), "and shows the same accounts", listed(g), there)
    ok(set(clerk.seen) <= set(there), "all of them")


def crowd(g: Group) -> None:
    """Somebody connects to the followers again and again, and does not go on."""
    run("scontrol takeover 2", c=g.c)
    ok(wait_for(lambda: g.leader() == "slurmctld3" and all("HTTP/1.1 204" in g.readyz(n) for n in g.names), 60),
       "those that sacctmgr asks are followers")
    code = f"""import socket, sys, time
def connect(host):
    for _ in range(100):    # who was the leader opens this port a moment after it is ready
        try:
            return socket.create_connection((host, 6819))
        except ConnectionRefusedError:
            time.sleep(.1)
all = [connect(host) for host in {ADDR["a"], ADDR["b"]} for i in range(320)]
for s in all:
    s.send(b"x")
print("there", flush=True)
sys.stdin.read()"""
    p = subprocess.Popen(["nsenter", f"--net=/run/netns/{g.c.netns('c')}", sys.executable, "-c", code],
                         stdin=subprocess.PIPE, stdout=subprocess.PIPE, stderr=subprocess.PIPE, text=True)
    ok(p.stdout.readline() == "there\n", "320 connections to each that do not go on")
    ok("root" in listed(g), "others are served", *(g.log(n)[-2000:] for n in g.names))
    same(p.communicate()[1], "", "all of them without an error")


def restore(g: Group) -> None:
    """A backup comes back, for all."""
    state = g.own("state", "a")
    database, kept = f"{state}/slurm_acct_db.sqlite", f"{state}/kept"
    dbd = [slcluster.BUILD + "/sbin/slurmdbd", "--backup", kept, database]
    r = subprocess.run(dbd, capture_output=True, text=True, user="slurm")
    ok(r.returncode == 0, "a backup is made without a slurmdbd.conf", r)
    run("sacctmgr -i add account late", c=g.c)
    ok("late" in listed(g), "an account more")
    for n in g.names:
        g.c.kill(n)
    for f in glob.glob(database + "*"):
        os.unlink(f)
    os.rename(kept, database)
    g.found("slurmctld")
    for n in g.names:
        g.start(n)
    ok(wait_for(lambda: {"alone", "both"} <= set(listed(g)), 90, .5), "the backup comes back", *(g.log(n) for n in g.names))
    ok("late" not in listed(g) and wait_for(lambda: up_to_date(g), 60, 1), "on both", g.command("slurmctld", "--members")[1])


def moves() -> None:
    """One controller with accounts becomes two, and one again; a backup comes back."""
    if STOCK:
        return skip("accounts of several controllers", "stock has none")
    g = Group(2, members=3, **ACCT, **BACKUP)
    path = g.c.path("etc", "ours", "slurm.conf")
    with open(path) as f:
        both = f.read()
    one = re.sub(r"(?m)^(SlurmctldParameters=|SlurmctldHost=slurmctld2).*\n", "", both)

    def conf(text: str) -> None:
        with open(path, "w") as f:
            f.write(text)
    conf(one)
    g.start("slurmctld")
    ok(wait_for(lambda: "root" in listed(g), 90, .5), "one controller keeps accounts", g.log("slurmctld"))
    run("sacctmgr -i add account alone", c=g.c)
    held = sbatch("-p normal -H -o none", wrap="true", c=g.c)
    g.c.kill("slurmctld")
    conf(both)
    g.start_engine()
    g.found("slurmctld")
    like(g.printed(), "accounts of this host are those of all", "slurmctld --found takes them along")
    for n in g.names:
        g.start(n)
    ok(wait_for(lambda: "alone" in listed(g), 90, .5), "two controllers have them", *(g.log(n) for n in g.names))
    run("sacctmgr -i add account both", c=g.c)
    ok(wait_for(lambda: up_to_date(g), 60, 1), "both have the same entries", g.command("slurmctld", "--members")[1])
    restore(g)
    conf(re.sub(r"(?m)^AccountingStorageBackupHost=.*\n", "", both))
    like(g.command("slurmctld", "-t")[1], "warning: sacct and sacctmgr find the accounts only while",
         "slurmctld -t misses a second host for clients")
    for n in reversed(g.names):
        g.c.kill(n)
    conf(one)
    g.start("slurmctld")
    ok(wait_for(lambda: {"alone", "both"} <= set(listed(g)), 90, .5), "one controller again has all",
       g.log("slurmctld"))
    same(run("squeue -h -o %i", c=g.c).out.split(), [held], "and the queue")


main(together, moves)
