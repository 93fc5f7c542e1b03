#!/usr/bin/env python3
# SPDX-License-Identifier: Apache-2.0
"""What slurmdbd answers where associations have partitions or odd names, and what it lets operators and users change."""
# own
# takes 20
import os
import sqlite3
import subprocess
import sys
import time

sys.path.insert(0, os.path.join(os.path.dirname(os.path.realpath(__file__)), "..", "lib"))
import slcluster  # noqa: E402
import sldbd  # noqa: E402
from sltest import OURS, REL, VER, check, main, new_cluster, ok, run, same, skip  # noqa: E402

MENDED = OURS or VER >= (26, 5)
c: slcluster.Cluster = None
dbd: sldbd.Dbd = None


def order(text: str, user: str | None = None) -> None:
    check("sacctmgr -i " + text, c=c, user=user, err=None)


def rows(line: str) -> list[str]:
    return sorted(run(line, c=c).out.splitlines())


def start() -> None:
    global c, dbd
    c = new_cluster(start=False, conf=sldbd.ACCT)
    dbd = sldbd.Dbd(c, "ours" if OURS else REL).start()
    for text in ("cluster linux", "account phys,gpu", "account astro parent=phys", "user alice account=astro",
                 "user alice account=astro partition=gpu", "user alice account=astro partition=long", "user bob account=gpu"):
        order("add " + text)


def partition_named_like_account() -> None:
    if not MENDED:
        return skip("WithSubAccounts", "Slurm takes a partition for an account up to 26.05.4")
    show = "sacctmgr -nP show assoc withsubaccounts format=account,user,partition account="
    same(rows(show + "gpu"), ["gpu|bob|", "gpu||"], "a partition is not the account of its name")
    same(rows(show + "phys"), ["astro|alice|", "astro|alice|gpu", "astro|alice|long", "astro||", "phys||"], "all below an account")
    same(rows(show + "0-alice"), [], "a user is no account")


def use(hour: int, seconds: dict[str, int]) -> None:
    """Let alice have used so much in that hour, by partition."""
    used = [(int(number), seconds[part]) for number, part in
            (row.split("|") for row in rows("sacctmgr -nP show assoc user=alice format=id,partition"))]
    if OURS:
        db = sqlite3.connect(c.path("log", "slurm_acct_db.sqlite"), timeout=30)
        with db:
            db.executemany(f"INSERT INTO usage SELECT id, 0, 0, {hour}, ?, 0, 1, ? FROM cluster", used)
            db.execute(f"INSERT INTO cluster_usage SELECT id, 0, {hour}, 1, 8, 7000, 0, 0, 21800, 0, 0 FROM cluster")
        db.close()
        return
    values = ",".join(f"(1, {number}, {hour}, {secs})" for number, secs in used)
    subprocess.run(["mariadb", "--no-defaults", f"--socket={dbd.sock}", "-uroot", "slurm_acct_db", "-e",
                    f"insert into linux_assoc_usage_hour_table (creation_time, id, time_start, alloc_secs) values {values};"
                    "insert into linux_usage_hour_table (creation_time, id_tres, time_start, count, alloc_secs, idle_secs)"
                    f" values (1, 1, {hour}, 8, 7000, 21800)"], check=True)


def usage_in_partitions() -> None:
    if not MENDED:
        return skip("usage in partitions", "Slurm counts it twice before 25.05")
    hour = (int(time.time()) // 3600 - 5) * 3600
    use(hour, {"": 1000, "gpu": 2000, "long": 4000})
    span = " ".join(f"{word}={time.strftime('%FT%T', time.localtime(at))}" for word, at in (("start", hour), ("end", hour + 3600)))

    def report(what: str) -> dict[str, int]:
        sums: dict[str, int] = {}
        for row in rows(f"sreport -nP -t seconds {what} {span} format=account,login,used"):
            who, secs = row.rsplit("|", 1)
            sums[who] = sums.get(who, 0) + int(secs)
        return sums
    same(report("cluster AccountUtilizationByUser"), {"root|": 7000, "phys|": 7000, "astro|": 7000, "astro|alice": 7000},
         "a user's usage has that of her partitions, once")
    same(report("cluster UserUtilizationByAccount"), {"astro|alice": 7000}, "also by users")
    same(report("user top"), {"astro|alice": 7000}, "and among the top users")


def ranks() -> None:
    if not MENDED:
        return skip("operators and administrators", "Slurm lets them up to 26.05.3")
    order("modify user bob set adminlevel=operator")
    order("add user daemon account=phys adminlevel=admin")
    before = rows("sacctmgr -nP show user format=user,admin")
    for text in ("modify user bob set adminlevel=admin", "modify user daemon set adminlevel=none", "add user bin account=phys adminlevel=admin",
                 "add user daemon account=gpu adminlevel=none", "modify user where name=daemon set newname=bin", "delete user daemon",
                 "delete user where defaultaccount=phys"):
        run("sacctmgr -i " + text, c=c, user="bob")
        same(rows("sacctmgr -nP show user format=user,admin"), before, f"an operator's '{text}' changes no rank")
    if OURS:
        run("sacctmgr -i modify user where name=alice set newname=bin", c=c, user="alice")
        same(rows("sacctmgr -nP show user format=user,admin"), before, "nobody renames himself")


def removed_coordinator() -> None:
    if not OURS:
        return
    order("add user games account=astro")
    order("add coordinator account=astro names=alice,games")
    order("delete user games", "alice")
    order("add user games account=gpu")
    same(rows("sacctmgr -nP show user games withcoord format=user,coord"), ["games|"], "who comes back coordinates nothing")


def odd_names() -> None:
    if not OURS:
        return
    names = ["x" * 42 + "1", "x" * 42 + "2", "back\\slash", "per%cent"]
    for name in names:
        ok(run(["sacctmgr", "-i", "add", "account", name, "parent=gpu"], c=c).rc == 0, f"an account {name}")
    same(rows("sacctmgr -nP show assoc parent=gpu format=account"), sorted(names), "each is an account of its own")


main(start, partition_named_like_account, usage_in_partitions, ranks, removed_coordinator, odd_names)
