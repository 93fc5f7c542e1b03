#!/usr/bin/env python3
# SPDX-License-Identifier: Apache-2.0
"""A reservation that is made before slurmctld has ever had the accounts gets one record, with its users' associations."""
# own
# once
import os
import sys
import time

sys.path.insert(0, os.path.join(os.path.dirname(os.path.realpath(__file__)), "..", "lib"))
import sldbd  # noqa: E402
from sltest import OURS, REL, check, like, main, new_cluster, run, skip, wait_for  # noqa: E402


def early():
    if not OURS:
        return skip("a first start without the accounts", "stock's slurmctld does not serve then")
    c = new_cluster(conf={**sldbd.ACCT, "AccountingStorageEnforce": None}, start=False)
    service = sldbd.Dbd(c, "ours")
    service.start()
    c.kill("slurmdbd")
    c.start(nodes=["c1"], clients=[REL])
    check("scontrol create reservationname=early start=now duration=60 nodes=c1 users=root", c=c)
    time.sleep(2)       # a second record would begin in another second
    service.start_dbd()
    service.wait()
    sldbd.registered(c, REL)
    check("scontrol update reservationname=early duration=70", c=c)
    end = run("sinfo -hT", c=c).out.split()[3]

    def records():
        return run("sacctmgr -nP show reservation format=name,end,assoc", c=c).out
    wait_for(lambda: end in records(), 30)
    like(records(), rf"\Aearly\|{end}\|,?\d+,?\n\Z", "one record, which names who pays for it")


main(early)
