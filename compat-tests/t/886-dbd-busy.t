#!/usr/bin/env python3
# SPDX-License-Identifier: Apache-2.0
"""An accounting service and clients that do not behave: the others are served, and it ends when it is told to."""
import os
import shutil
import sqlite3
import struct
import sys

sys.path.insert(0, os.path.join(os.path.dirname(os.path.realpath(__file__)),
                                "..", "lib"))
from sltest import *  # noqa: E402,F403
import sldbd  # noqa: E402
import slframe  # noqa: E402

# own
# once
GET_JOBS = 1444
JOBS = 30000
NONE = 0xfffffffe
c = dbd = None
ALL = "sacct -a -n -X -o jobid -S 2001-01-01 -E 2001-01-03"


def start():
    """Thirty thousand jobs of one day: some 15 MB, more than a connection holds."""
    global c, dbd
    if STOCK:
        return skip("clients that do not behave", "stock waits for them")
    c = new_cluster(conf=sldbd.ACCT, start=False)
    dbd = sldbd.Dbd(c, "ours").start()
    check("sacctmgr -i add cluster linux", c=c, out=None)
    db = sqlite3.connect(c.path("log", "slurm_acct_db.sqlite"), timeout=60)
    with db:
        db.execute("WITH RECURSIVE n(i) AS (SELECT 1 UNION ALL SELECT i+1 FROM n WHERE i<?) INSERT INTO job"
                   " (db_index, cl, jobid, uid, gid, jobname, state, submit, eligible, start, end, work_dir)"
                   " SELECT i, (SELECT id FROM cluster), i, 0, 0, 'j', 3, 978350000, 978350000, 978350000,"
                   " 978360000, '/home/' || hex(zeroblob(100)) FROM n", (JOBS,))
    db.close()
    same(run(ALL, c=c).out.count("\n"), JOBS, "a list of all")


def ask_all(user):
    """Asks for all jobs and reads nothing."""
    s, rc = sldbd.persist(c, user)
    lists = struct.pack(">I", NONE)
    body = lists * 4 + struct.pack(">IIIII", 0, 0, 1, 0, 2) + lists * 3 + struct.pack(">II", 0, 0) + lists * 7 + \
        struct.pack(">IIQQI", 0, 0, 978400000, 978300000, 0) + lists * 2
    s.sendall(slframe.text(struct.pack(">H", GET_JOBS) + body))
    same(rc, 0, "somebody asks for all jobs")
    ok(struct.unpack(">I", s.recv(4))[0] > 8 << 20, "gets the length of the answer, and reads no more")
    return s


def busy():
    if STOCK:
        return
    held = [ask_all(u) for u in ("root", "daemon", "daemon", "daemon", "daemon")]
    like(run(ALL, c=c, user="daemon").err, "Too many long answers at once", "a user has four and no more")
    same(run(ALL, c=c, user="bin").out.count("\n"), JOBS, "others have theirs")
    half, _ = sldbd.persist(c, "root")
    half.sendall(struct.pack(">IH", 1000, GET_JOBS))
    check("sacct -n -X -P -o jobid -j 7", "short answers are given", out="7\n", c=c, user="daemon")
    check("sacctmgr -i add account phys", "and change things", c=c, out=None)
    ok(c.kill("slurmdbd", wait=10), "it ends at once, though nobody reads")
    for s in held + [half]:
        s.close()


def no_room():
    """A long answer needs a file."""
    if STOCK:
        return
    dbd.more = {"TMPDIR": "/nowhere"}
    dbd.start_dbd()
    dbd.wait()
    like(run(ALL, c=c).err, "No room for a long answer in /nowhere", "no place for a long answer")
    check("sacct -n -X -P -o jobid -j 7", "short ones need none", out="7\n", c=c)


def full_disk():
    """Nothing is written then, and what is there is still told."""
    if STOCK:
        return
    c.kill("slurmdbd")
    path, small = c.path("log", "slurm_acct_db.sqlite"), c.path("small")
    os.mkdir(small)
    subprocess.run(["mount", "-t", "tmpfs", "-o", f"size={os.path.getsize(path) + (24 << 20)},mode=777",
                    "slurm-test", small], check=True)
    try:
        shutil.copy(path, small + "/db")
        shutil.chown(small + "/db", "slurm")
        dbd.conf = f"StorageLoc={small}/db\n"
        dbd.start_dbd()
        dbd.wait()
        check("sacctmgr -i add account before", c=c, out=None)
        with open(small + "/rest", "wb", buffering=0) as f:
            try:
                while f.write(bytes(65536)):
                    pass
            except OSError:
                pass
        r = run("sacctmgr -i add account full", c=c)
        said = "No space left" if VER >= (23, 2) else "Unable to connect"       # older ones have words of their own
        ok(r.rc != 0 and said in r.out + r.err, "a full disk is named", r.rc, (r.out + r.err)[-300:])
        same(run(ALL, c=c).out.count("\n"), JOBS, "all jobs are told beside it")
        os.unlink(small + "/rest")
        check("sacctmgr -i add account after", "and there are new accounts when there is room", c=c, out=None)
    finally:
        c.kill("slurmdbd")
        subprocess.run(["umount", "-l", small], check=False)
    dbd.conf = ""


def damaged():
    """What is on a page that cannot be read is missed, and nothing else."""
    if STOCK:
        return
    c.kill("slurmdbd")
    path = c.path("log", "slurm_acct_db.sqlite")
    db = sqlite3.connect(path, timeout=60)
    db.execute("PRAGMA wal_checkpoint(TRUNCATE)")
    size = db.execute("PRAGMA page_size").fetchone()[0]
    page = db.execute("SELECT pageno FROM dbstat WHERE name='job' AND pagetype='leaf' LIMIT 1 OFFSET 500").fetchone()[0]
    db.close()
    with open(path, "r+b") as f:
        f.seek((page - 1) * size)
        f.write(b"\xff" * size)
    dbd.start_dbd()
    dbd.wait()
    like(run(ALL, c=c).err, "database is damaged", "a list with a damaged page")
    check("sacct -n -X -P -o jobid -j 7", "other jobs", out="7\n", c=c)
    check("sacctmgr -i add account chem", "and new accounts", c=c, out=None)


def sql(text, *values):
    """A statement for the database of the service."""
    db = sqlite3.connect(c.path("log", "slurm_acct_db.sqlite"), timeout=60, isolation_level=None)
    got = db.execute(text, values).fetchall()
    db.close()
    return got


def last_hour_again():
    """The hour before this one shall be counted again; returns its end."""
    hour = int(time.time()) // 3600 * 3600
    sql("INSERT OR IGNORE INTO event (cl, node_name, period_start, period_end, tres_str, state) SELECT id, '', ?, 0,"
        " '1=4', 0 FROM cluster", hour - 86400)
    sql("UPDATE cluster SET rolled_hour=?", hour - 3600)
    return hour


def beside_root():
    """Root's sqlite makes the files beside the database, and only then hands them to its owner."""
    if STOCK:
        return
    for end in ("-wal", "-shm"):
        c.kill("slurmdbd")
        path = c.path("log", "slurm_acct_db.sqlite" + end)
        os.close(os.open(path, os.O_CREAT | os.O_EXCL, 0o600))
        dbd.start_dbd()
        time.sleep(.25)
        shutil.chown(path, "slurm")
        dbd.wait()
        check(f"sacctmgr -i add account beside{end}", f"it starts while {end} is root's for a moment", c=c, out=None)


def counted():
    """A long job that ended a moment ago is not old, and counts."""
    if STOCK:
        return skip("old jobs", "stock takes them away at the end of a month")
    c.kill("slurmdbd")
    path = c.path("log", "slurm_acct_db.sqlite")
    sql("VACUUM INTO ?", path + ".kept")
    dbd.conf = "PurgeJobAfter=30days\n"
    hour = last_hour_again()
    old = hour - 40 * 86400
    for jid, end in ((99998, hour - 600), (99999, old + 600)):
        sql("INSERT INTO job (db_index, cl, jobid, uid, gid, jobname, state, submit, eligible, start, end, tres_alloc_str)"
            " SELECT ?, id, ?, 0, 0, 'long', 3, ?, ?, ?, ?, '1=2' FROM cluster", jid, jid, old, old, old, end)
    dbd.start_dbd()
    dbd.wait()
    ok(wait_for(lambda: not sql("SELECT 1 FROM job WHERE jobid=99999"), 30), "an old job is removed")
    ok(sql("SELECT 1 FROM job WHERE jobid=99998"), "the long one stays")
    same(sql("SELECT alloc_secs FROM cluster_usage WHERE period=0 AND tres=1 AND start=?", hour - 3600), [(6000,)],
         "its last hour is counted")
    c.kill("slurmdbd")
    dbd.conf = ""
    for end in ("-wal", "-shm"):
        if os.path.exists(path + end):
            os.unlink(path + end)
    os.replace(path + ".kept", path)
    shutil.chown(path, "slurm")


def script():
    """ArchiveScript takes the place of archives and purges of ours."""
    if STOCK:
        return skip("ArchiveScript", "it replaces the process of stock's service")
    c.kill("slurmdbd")
    dbd.more = {}
    prog = c.path("shared", "archive")
    with open(prog, "w") as f:
        f.write(f"#!/bin/sh\nenv | grep SLURM_ > {prog}.new\nmv {prog}.new {prog}.env\n")
    os.chmod(prog, 0o755)
    dbd.conf = f"ArchiveScript={prog}\nPurgeJobAfter=30days\nArchiveJobs=yes\n"
    dbd.start_dbd()
    dbd.wait()
    env = slurp(prog + ".env", timeout=30)
    like(env, r"SLURM_ARCHIVE_CLUSTER=linux\n", "it runs when the service starts, for each cluster")
    like(env, r"SLURM_ARCHIVE_JOBS=1\n", "is told what to archive")
    like(env, r"SLURM_ARCHIVE_LAST_JOB=\d+\n", "and until when")
    check("sacct -n -X -P -o jobid -j 7", "and nobody else removes anything", out="7\n", c=c)
    c.kill("slurmdbd")
    with open(prog, "w") as f:
        f.write(f"#!/bin/sh\ntrap '' TERM\n: > {prog}.begun\nwhile :; do sleep 1; done\n")
    hour = last_hour_again()
    dbd.start_dbd()
    ok(wait_for(lambda: os.path.exists(prog + ".begun"), 30), "one that does not end")
    ok(wait_for(lambda: sql("SELECT rolled_hour FROM cluster")[0][0] >= hour, 30), "keeps no hour from being counted")
    ok(c.kill("slurmdbd", wait=40), "does not keep the service from ending")


main(start, busy, no_room, script, beside_root, counted, full_disk, damaged)
