#!/usr/bin/env python3
# SPDX-License-Identifier: Apache-2.0
"""scancel and scontrol send an order for each job of a list: no job starts because an earlier one of the list has made room."""
# own
import os
import sys

sys.path.insert(0, os.path.join(os.path.dirname(os.path.realpath(__file__)), "..", "lib"))
from sltest import check, main, new_cluster, run, same, sbatch, wait_for, wait_state  # noqa: E402

C = None


def submit(options):
    return sbatch(f"-o /dev/null {options}", c=C, wrap="exec sleep 3000")


def running(options):
    job = submit(options)
    wait_state(job, "RUNNING", 60, c=C)
    return job


def started(jobs):
    """Those that have, or had, nodes."""
    lines = run(["squeue", "-h", "-t", "all", "-j", ",".join(jobs), "-o", "%i %N"], c=C).out.splitlines()
    return sorted(words[0] for words in map(str.split, lines) if len(words) > 1)


def behind_a_wide_job():
    """Jobs that would run, but for the first of them."""
    running("-p normal -w c1 -t 10")
    return [submit("-p normal -N4 --exclusive --mem=100")] + [submit("-p normal") for _ in range(8)]


def empty():
    run("scancel -u root", c=C)
    wait_for(lambda: not run("squeue -h", c=C).out, 30)


def begin():
    global C
    C = new_cluster(conf={"SchedulerParameters": None,      # else stock looks at its queue every second
                          "PriorityType": "priority/multifactor", "PriorityWeightPartition": "1000"})


def cancelled():
    jobs = behind_a_wide_job()
    check("scancel -t PENDING -u root", "the waiting jobs are cancelled", c=C)
    same(started(jobs), [], "none of them has started meanwhile")
    empty()


def held():
    jobs = behind_a_wide_job()
    check(f"scontrol hold {','.join(jobs)}", "the waiting jobs are held", c=C)
    same(started(jobs), [], "none of them has started meanwhile")
    empty()


def released():
    jobs = [submit(f"-p quantum -w q1 -H --nice={nice}") for nice in range(0, -5, -1)]
    check(f"scontrol release {','.join(jobs)}", "jobs for one node are released, the most important last", c=C)
    same(wait_for(lambda: started(jobs), 70), jobs[-1:], "that one starts")
    empty()


def reserved_anew():
    create = "scontrol create reservationname=r starttime=now duration=60 nodes=q1 users=bob"
    check(create, "a node is reserved", out=None, c=C)
    job = submit("-p quantum -w q1")
    check(["sh", "-c", f"scontrol delete reservationname=r && {create}"], "the reservation is deleted and made anew", out=None, c=C)
    same(started([job]), [], "no job has taken its node in between")
    empty()


main(begin, cancelled, held, released, reserved_anew)
