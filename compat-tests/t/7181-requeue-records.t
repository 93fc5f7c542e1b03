#!/usr/bin/env python3
# SPDX-License-Identifier: Apache-2.0
"""The record of a job's former run stays as it is when the job is requeued after a resize, or changed during its Epilog."""
# own
# once
# takes 30
import os
import sys

sys.path.insert(0, os.path.join(os.path.dirname(os.path.realpath(__file__)), "..", "lib"))
import slcluster  # noqa: E402
import sldbd  # noqa: E402
from sltest import DAEMONS, main, new_cluster, ok, run, same, sbatch, shared, site_program, skip, slurp, wait_for  # noqa: E402

CLIENT = "26.05"
c: slcluster.Cluster


def ask(line: str) -> str:
    return run(line, c=c, rel=CLIENT).out


def records(j: str, columns: str) -> list[str]:
    wait_for(lambda: "DBD Agent queue size: 0" in ask("sdiag"), 30)
    return ask(f"sacct -anPXD -j {j} -o {columns}").splitlines()


def begun(options: str, name: str) -> str:
    j = sbatch(f"--requeue -t 10 -J {name} -o none {options}", wrap=f"echo >{name}; sleep 200", c=c, rel=CLIENT)
    slurp(shared(name, c), 30)
    return j


def changed_in_epilog(service: str) -> None:
    j = begun("-N1", "first")
    before = records(j, "start,timelimit,jobname,restarts")
    with open(shared("stay", c), "w"):
        ask(f"scontrol requeue {j}")
        ask(f"scontrol update jobid={j} timelimit=5 name=second")
        ask(f"scontrol hold {j}")
        ok(ask(f"squeue -h -j {j} -o %T") == "COMPLETING\n", f"{service}: the Epilog runs")
    os.unlink(shared("stay", c))
    wait_for(lambda: ask(f"squeue -h -j {j} -o %T") == "PENDING\n" and len(records(j, "state")) == 2)
    same(records(j, "state,timelimit,jobname"), ["REQUEUED|00:10:00|first", "PENDING|00:05:00|second"], f"{service}: the change is the next run's")
    same(records(j, "start,timelimit,jobname,restarts")[:1], before, f"{service}: the former run is as it was")


def requeued_after_resize(service: str) -> None:
    j = begun("-N2", "wide")
    ask(f"scontrol update jobid={j} numnodes=1")
    ask(f"scontrol requeuehold {j}")
    wait_for(lambda: len(records(j, "state")) == 3)
    same([row.split("|")[0] for row in records(j, "state")], ["RESIZING", "REQUEUED", "PENDING"], f"{service}: each size and run has its record")
    same(records(j, "nnodes")[:2], ["2", "1"], f"{service}: with its nodes")


def with_each_service() -> None:
    global c
    if DAEMONS != "ours" or not slcluster.installed(CLIENT):
        return skip("records of requeued jobs", f"it takes our daemons and clients of {CLIENT}")
    for service in filter(sldbd.available, ("ours", CLIENT)):
        c = new_cluster(start=False, conf=sldbd.ACCT, part_lines="PartitionName=all Default=YES Nodes=c[1,3] DefMemPerCPU=10\n")
        c.write_conf(Epilog=site_program("epilog", "for i in $(seq 600); do [ -e stay ] || break; sleep .1; done", c))
        sldbd.accounted(c, service)
        changed_in_epilog(service)
        requeued_after_resize(service)
        c.stop()


main(with_each_service)
