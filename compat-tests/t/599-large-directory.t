#!/usr/bin/env python3
# SPDX-License-Identifier: Apache-2.0
"""The users and groups of a university: a group of everybody, somebody in thousands of groups."""
# own
# once
import glob
import os
import sys

sys.path.insert(0, os.path.join(os.path.dirname(os.path.realpath(__file__)),
                                "..", "lib"))
from sltest import OURS, check, like, main, new_cluster, ok, run, same, sbatch, shared, skip, slurp, wait_end, wait_for  # noqa: E402

STUDENTS = [f"student{i:05}" for i in range(30000 if OURS else 3000)]     # stock reads /etc/passwd for each member
PROJECTS = range(40000, 42000)
PARTS = """PartitionName=normal Default=YES Nodes=ALL DefMemPerCPU=100
PartitionName=campus Nodes=ALL DefMemPerCPU=100
"""


def rewrite(name, change):
    """In place: these files are mounted."""
    for path in glob.glob(c.path("etc", "sys", "*", name)):
        text = change(slurp(path))
        with open(path, "r+") as f:
            f.write(text)
            f.truncate()


def groups():
    count = f"{len(PROJECTS) + 3}\n"
    check(["srun", "sh", "-c", "id -G | wc -w"], "a task has all groups of its user", c=c, user="alice", out=count)
    j = sbatch("-o groups.out", wrap="id -G | wc -w", c=c, user="alice")
    wait_end(j, c=c)
    same(slurp(shared("groups.out", c)), count, "and so has a script")
    os.mkdir(shared("project", c))
    os.chown(shared("project", c), 0, PROJECTS[-1])
    os.chmod(shared("project", c), 0o770)
    r = run(["salloc", "sbcast", "/etc/hosts", shared("project/hosts", c)], c=c, user="alice")
    ok(os.path.exists(shared("project/hosts", c)), "sbcast writes where the last of them may", r)
    same(slurp(shared(f"group.{j}", c)), "alice\n", "PrologSlurmctld is told a group that stands behind a large one")


def members():
    check("scontrol update partitionname=campus allowgroups=everybody", c=c, out="")
    ok(wait_for(lambda: run("srun -I1 -p campus true", c=c, user="alice").rc == 0, 20, .5),
       "the last member of a large group may use its partition")
    ok(run("srun -I1 -p campus true", c=c, user="bob").rc, "who is no member may not")
    run("scontrol create reservation reservationname=all starttime=now duration=60 nodes=c4 groups=everybody", c=c)
    check("srun --reservation=all true", "and its reservation", c=c, user="alice", out="")


def course():
    def create(users):
        return run(["scontrol", "create", "reservation", "reservationname=course", "starttime=now", "duration=60", "nodes=c2",
                    "users=" + ",".join(users)], c=c)
    if OURS:
        like(create(STUDENTS[:4097]).err, "Argument list too long", "more users than a reservation holds are refused")
    same(create(STUDENTS[:600] + ["alice"]).rc, 0, "a reservation for 601 users")
    check("srun -I3 --reservation=course true", "is the last one's, too", c=c, user="alice", out="")


def nobody_is_left():
    if not OURS:
        return skip("a group without members", "stock opens its reservation to everybody")

    def may(user):
        return run("srun -I1 --reservation=few true", c=c, user=user).rc == 0
    run("scontrol create reservation reservationname=few starttime=now duration=60 nodes=c3 groups=quantum", c=c)
    same((may("alice"), may("bob")), (True, False), "a reservation for a group of one")
    rewrite("group", lambda text: text.replace("quantum:x:20010:alice", "quantum:x:20010:aaaaa"))
    run("scontrol reconfigure", c=c)
    ok(wait_for(lambda: not may("alice"), 20, .5), "is not hers when she has left")
    ok(not may("bob"), "nor everybody's")


c = new_cluster(start=False, part_lines=PARTS, conf={"PrologSlurmctld": "{dir}/shared/prolog", "MpiDefault": "none"})
with open(shared("prolog", c), "w") as f:
    f.write(f"#!/bin/sh\necho $SLURM_JOB_GROUP > {shared('group', c)}.$SLURM_JOB_ID\n")
os.chmod(shared("prolog", c), 0o755)
c.start()       # first: munged would read /etc/passwd for each member, too
rewrite("passwd", lambda text: text + "".join(f"{name}:*:{100000 + i}:39999::/:/bin/sh\n" for i, name in enumerate(STUDENTS)))
rewrite("group", lambda text: f"everybody:x:39998:{','.join(STUDENTS)},alice\n" + text +
        "".join(f"p{gid}:x:{gid}:alice\n" for gid in PROJECTS))
main(groups, members, course, nobody_is_left)
