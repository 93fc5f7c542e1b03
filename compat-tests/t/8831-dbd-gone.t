#!/usr/bin/env python3
# SPDX-License-Identifier: Apache-2.0
"""slurm.conf has slurmdbd on a machine where there is none: slurmctld answers by way of the node daemon
there, but never for a service that may come back."""
import os
import shutil
import sys

sys.path.insert(0, os.path.join(os.path.dirname(os.path.realpath(__file__)),
                                "..", "lib"))
from sltest import *  # noqa: E402,F403
import sldbd  # noqa: E402

# own
# takes 85
# once
# limit 200
# a name service that knows nobody
NOBODY = """
import socket
s = socket.socket(socket.AF_INET, socket.SOCK_DGRAM)
s.bind(("127.0.0.1", 53))
s.settimeout(180)
while True:
    d, a = s.recvfrom(512)
    s.sendto(d[:2] + bytes((0x81, 0x83)) + d[4:6] + bytes(6) + d[12:], a)
"""


def site(mark=None, **conf):
    """A cluster whose service is to be on the second host, with a slurmdbd.conf that names another."""
    c = new_cluster(conf={**sldbd.ACCT, "AccountingStorageHost": slcluster.ADDR["b"], **conf}, start=False)
    for d in os.listdir(c.path("etc")):
        if os.path.isdir(c.path("etc", d)):
            path = c.path("etc", d, "slurmdbd.conf")
            with open(path, "w") as f:
                f.write("DbdHost=gone\nSlurmUser=slurm\n")
            os.chmod(path, 0o600)
            shutil.chown(path, "slurm")
    if mark:
        with open(c.path("state", mark), "w"):
            pass
        shutil.chown(c.path("state", mark), "slurm")
    c.net_up()
    c.start_munge()
    return c


def begin(c):
    c.start_ctld()
    c.start_node("c1")
    c.start_node("c3")
    return c


def said(c, words):
    return wait_for(lambda: words in slurp(c.path("log", "slurmctld.log")), 90, .5)


def answers(c):
    """sacct and sacctmgr ask the second host."""
    ok(wait_for(lambda: run("sacctmgr -n list cluster", c=c).rc == 0, 40, .5), "somebody answers there")
    check("sacctmgr -i add account phys", c=c, out=None)
    j = sbatch("-p normal -o /dev/null", c=c, user="alice", wrap="true")
    show = f"sacct -n -X -P -o state -j {j}"
    wait_for(lambda: "COMPLETED" in run(show, c=c).out, 30, .3)
    check(show, "sacct shows a job", out="COMPLETED\n", c=c, user="alice")


def kept():
    """A controller that kept the accounts before does so at once."""
    if STOCK:
        return skip("accounts inside slurmctld", "stock has none")
    answers(begin(site("slurm_acct_db.sqlite")))


def gone():
    """A service that had the accounts is gone when the name service does not know its host any more;
    one that is down, or that enforces limits, is waited for."""
    if STOCK:
        return skip("a service that is gone", "stock waits for ever")
    a, b, e = site("slurm_acct_db.elsewhere"), site("slurm_acct_db.elsewhere"), \
        site("slurm_acct_db.elsewhere", AccountingStorageEnforce="associations")
    names = [c.popen("22.05", ["python3", "-c", NOBODY]) for c in (a, e)]
    for c in (a, b, e):
        begin(c)
    ok(said(a, "this slurmctld keeps the accounts"), "its host has no name any more")
    answers(a)
    ok(said(b, "what it should know waits for it"), "one whose name is known, or cannot be asked for, is down")
    ok(said(e, "what it should know waits for it"), "so is one with limits that count")
    for p in names:
        p.kill()
    like(slurp(b.path("log", "slurmctld.log")), "gone for good, run slurmctld --keep-accounts", "the log tells the way out")
    claimed(b)


def claimed(c):
    """An administrator knows that the service is gone."""
    j = sbatch("-p normal -o /dev/null", c=c, user="alice", wrap="true")
    wait_end(j, c=c)
    status, text = c.ctld_command("--keep-accounts")
    same(status, 0, "slurmctld --keep-accounts", text)
    c.kill("slurmctld")
    c.start_ctld()
    answers(c)
    check(f"sacct -n -X -P -o state -j {j}", "and the job whose record has waited", out="COMPLETED\n", c=c)
    status, text = c.ctld_command("--keep-accounts")
    ok(status and "an accounting service answers" in text, "it is refused while a service answers", text)


main(kept, gone)
