#!/usr/bin/env python3
# SPDX-License-Identifier: Apache-2.0
"""The database behind a stock slurmdbd can be read but not written for a while: no record is lost."""
# own
# once
# takes 100
import os
import subprocess
import sys
import time

sys.path.insert(0, os.path.join(os.path.dirname(os.path.realpath(__file__)), "..", "lib"))
import sldbd  # noqa: E402
from sltest import REL, main, new_cluster, run, same, sbatch, skip, wait_end, wait_for  # noqa: E402


def site():
    c = new_cluster(start=False, conf=sldbd.ACCT)
    dbd = sldbd.accounted(c, REL, nodes=["c1"])
    sldbd.registered(c, REL)
    return c, dbd


def sql(dbd, text):
    subprocess.run(["mariadb", "--no-defaults", f"--socket={dbd.sock}", "-uroot", "-e", text], check=True)


def told(c):
    return run("sacct -anXP -o jobid,state,user,jobname", c=c).out.split()


def ran(c):
    jid = sbatch("-p normal -w c1 -J kept -o none", wrap="true", c=c, user="alice")
    wait_end(jid, 60, c)
    return f"{jid}|COMPLETED|alice|kept"


def read_only():
    if not sldbd.available(REL):
        return skip("a database that cannot be written", "no slurmdbd of this release")
    c, dbd = site()
    want = [ran(c)]
    wait_for(lambda: told(c) == want, 30)
    sql(dbd, "set global read_only=1")
    want += [ran(c), ran(c)]
    time.sleep(20)
    sql(dbd, "set global read_only=0")
    wait_for(lambda: told(c) == want, 60)
    same(told(c), want, "jobs that ran while the database was read-only are in the accounts")
    c.stop()


def no_room():
    """The table of jobs takes no more rows while the others can be written, as on a full disk."""
    if not sldbd.available(REL):
        return skip("a table that is full", "no slurmdbd of this release")
    c, dbd = site()
    sql(dbd, "create trigger slurm_acct_db.no_room before insert on slurm_acct_db.linux_job_table for each row "
             "signal sqlstate 'HY000' set mysql_errno=1114, message_text='The table is full'")
    want = [ran(c), ran(c)]
    time.sleep(15)
    sql(dbd, "drop trigger slurm_acct_db.no_room")
    wait_for(lambda: told(c) == want, 40)
    same(told(c), want, "jobs that ran while their table was full are in the accounts")
    c.stop()


main(read_only, no_room)
