#!/usr/bin/env python3
# SPDX-License-Identifier: Apache-2.0
"""A slurmdbd on the controller's machine, with its slurmdbd.conf in another place, comes up after slurmctld."""
# own
# once
import os
import sys

sys.path.insert(0, os.path.join(os.path.dirname(os.path.realpath(__file__)), "..", "lib"))
import sldbd  # noqa: E402
from sltest import DAEMONS, STOCK, check, main, new_cluster, ok, run, rx, sbatch, wait_for  # noqa: E402


def controller_alone(c):
    c.kill("slurmctld", wait=20)
    c.kill("slurmdbd", wait=20)
    beside = c.path("etc", DAEMONS, "slurmdbd.conf")
    if os.path.exists(beside):
        os.unlink(beside)
    c.start_ctld()
    wait_for(lambda: "UP" in run("scontrol ping", c=c).out, 60, .3)


def records_waiting(c):
    return int(run("sdiag", c=c).out.split("DBD Agent queue size:")[1].split()[0])


def late():
    c = new_cluster(conf={**sldbd.ACCT, "AccountingStorageEnforce": "associations"}, start=False)
    dbd = sldbd.Dbd(c, DAEMONS)
    dbd.start()
    for order in ("cluster linux", "account phys", "user alice account=phys"):
        check(f"sacctmgr -i add {order}", c=c, out=None)
    c.start(nodes=["c1"])
    early = sbatch("-p normal -o /dev/null --begin=now+1hour", c=c, user="alice", wrap="true")
    controller_alone(c)
    check("sacctmgr -nP list account", "the port stays free", c=c, rc=1, out=None, err=rx("refused"))
    check("sbatch -p normal -o /dev/null -J meanwhile --wrap true", "people still submit", c=c, user="alice", out=rx("Submitted"))
    check(f"squeue -h -t all -j {early} -o %T,%r", "and their jobs wait on", c=c, out="PENDING,BeginTime\n")
    ok(wait_for(lambda: records_waiting(c) >= 3, 30, .3), "sdiag counts the records that wait")
    dbd.start_dbd()
    ok(wait_for(lambda: run("sacct -anXP --name meanwhile -o state,account", c=c).out == "COMPLETED|phys\n", 60, .3),
       "the service gets what it has missed")
    ok(wait_for(lambda: records_waiting(c) == 0, 30, .3), "and none waits then")
    if not STOCK:
        os.unlink(c.path("state", "slurm_acct_db.elsewhere"))
        controller_alone(c)
        check("sacctmgr -nP list account format=account", "without the mark the accounts begin anew", c=c, out="root\n")


main(late)
