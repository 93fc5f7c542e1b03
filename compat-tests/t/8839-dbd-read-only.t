#!/usr/bin/env python3
# SPDX-License-Identifier: Apache-2.0
"""The database behind a stock slurmdbd can be read but not written for a while: no record is lost."""
# own
# once
# takes 60
import os
import subprocess
import sys
import time

sys.path.insert(0, os.path.join(os.path.dirname(os.path.realpath(__file__)), "..", "lib"))
import sldbd  # noqa: E402
from sltest import REL, main, new_cluster, run, same, sbatch, skip, wait_end, wait_for  # noqa: E402


def read_only():
    if not sldbd.available(REL):
        return skip("a database that cannot be written", "no slurmdbd of this release")
    c = new_cluster(start=False, conf=sldbd.ACCT)
    dbd = sldbd.accounted(c, REL, nodes=["c1"])
    sldbd.registered(c, REL)

    def sql(text):
        subprocess.run(["mariadb", "--no-defaults", f"--socket={dbd.sock}", "-uroot", "-e", text], check=True)

    def told():
        return run("sacct -anXP -o jobid,state,user,jobname", c=c).out.split()

    def ran():
        jid = sbatch("-p normal -w c1 -J kept -o none", wrap="true", c=c, user="alice")
        wait_end(jid, 60, c)
        return f"{jid}|COMPLETED|alice|kept"
    want = [ran()]
    wait_for(lambda: told() == want, 30)
    sql("set global read_only=1")
    want += [ran(), ran()]
    time.sleep(20)
    sql("set global read_only=0")
    wait_for(lambda: told() == want, 60)
    same(told(), want, "jobs that ran while the database was read-only are in the accounts")


main(read_only)
