#!/usr/bin/env python3
# SPDX-License-Identifier: Apache-2.0
"""Multi-category security: labels of jobs, who may have which, nodes that are kept for
one label, and jobs that are hidden from those who cannot have theirs."""
# own
import os
import sys

sys.path.insert(0, os.path.join(os.path.dirname(os.path.realpath(__file__)),
                                "..", "lib"))
import sltest  # noqa: E402
from sltest import *  # noqa: E402,F403

PARTS = "PartitionName=all Default=YES Nodes=ALL MaxTime=INFINITE State=UP\n"
BAD = "sbatch: error: Batch job submission failed: Invalid mcs_label specified\n"


def mcs(plugin, params, **conf):
    if sltest._shared:
        sltest._shared.stop()
    sltest._shared = new_cluster(conf={"MCSPlugin": plugin, "MCSParameters": params, "SelectTypeParameters": "CR_CPU",
                                       **conf}, part_lines=PARTS)


def submit(user, args):
    r = run(["sbatch", "--parsable", "-o", "none", "-N1", "-n1", *args.split(), "--wrap", "sleep 300"], user=user)
    return r.out.strip() or r.err


def label(j):
    return re.search(r"MCS_label=(\S+)", run(f"scontrol show job {j}").out)[1]


def runs(user, args, want, name):
    j = submit(user, args)
    same((wait_state(j, "RUNNING"), label(j)), ("RUNNING", want), name)
    return j


def waits(user, args, name):
    j = submit(user, args)
    time.sleep(2)       # a scheduler that would start it has looked
    same(state(j), "PENDING", name)
    return j


def node_label(n):
    return re.search(r"MCS_label=(\S+)", run(f"scontrol show node {n}").out)[1]


def by_user():
    mcs("mcs/user", "ondemand")
    runs("alice", "-w c1", "N/A", "nobody asked for a label")
    runs("bob", "-w c1", "N/A", "others run beside it")
    runs("alice", "-w c2 --mcs-label=alice", "alice", "one's own name is one's label")
    runs("bob", "-w c2", "N/A", "which keeps nobody away")
    same(submit("bob", "--mcs-label=alice"), BAD, "nobody has another's")
    first = runs("alice", "-w c3 --exclusive=mcs", "alice", "a node for one label")
    same(node_label("c3"), "alice", "the node has it, too")
    runs("alice", "-w c3 --exclusive=mcs", "alice", "who has the same runs there")
    j = waits("bob", "-w c3", "others wait")
    run("scancel -u alice")
    same((wait_state(j, "RUNNING"), label(first)), ("RUNNING", "alice"), "until it is free")


def by_group():
    mcs("mcs/group", "enforced,select:nogroup|quantum|bob")
    a = runs("alice", "-w c1", "quantum", "the first of the groups that one is in")
    same(node_label("c1"), "quantum", "each job keeps its nodes for its label")
    b = waits("bob", "-w c1", "those of another group wait")
    same(label(b), "bob", "with a label of their own")
    same(submit("alice", "--mcs-label=alice"), BAD, "one's group, but not among those configured")
    same(submit("bob", "--mcs-label=quantum"), BAD, "not one's group")
    same(submit("root", ""), BAD, "in none of them")
    if VER >= (25, 11):
        check(f"scontrol update jobid={b} mcslabel=quantum", rc=1,
              err=f"Invalid mcs_label specified for job {b}\n")
        check(f"scontrol update jobid={b} mcslabel=bob", "an administrator gives it one that its owner may have", out="")
        check(f"scontrol update jobid={a} mcslabel=quantum", rc=1,
              err=f"Job is no longer pending execution for job {a}\n")


def without_groups():
    mcs("mcs/group", "enforced,select")
    runs("alice", "-w c1", "N/A", "without groups nothing is enforced")
    same(submit("alice", "--mcs-label=alice"), BAD, "and there is no label")


def by_label():
    if VER < (24, 11):
        return skip("mcs/label", "since 24.11")
    mcs("mcs/label", "ondemand,select")
    runs("alice", "-w c1 --mcs-label=secret", "secret", "any word is a label")
    runs("bob", "-w c1 --mcs-label=secret", "secret", "for everybody")
    waits("bob", "-w c1", "who has none waits")


def never():
    mcs("mcs/user", "enforced,noselect")
    runs("alice", "-w c1 --exclusive=mcs", "alice", "everybody has a label")
    runs("bob", "-w c1", "bob", "and no node is kept for one")
    same(node_label("c1"), "N/A", "nor has it one")


def seen(user):
    return run("squeue -h -o %u", user=user).out.split()


def hidden():
    mcs("mcs/group", "ondemand,noselect,privatedata:quantum|bob", PrivateData="jobs")
    a = runs("alice", "-w c1 --mcs-label=quantum", "quantum", "a label that bob cannot have")
    same((seen("bob"), seen("alice"), seen("root")), ([], ["alice"], ["alice"]), "he does not see the job")
    ok(not run(f"scontrol show job {a}", user="bob").out, "nor by its number")
    ok("alice" not in run("squeue -s -h -o %u", user="bob").out, "nor its steps")
    runs("bob", "-w c2", "N/A", "a job without a label")
    same((seen("bob"), sorted(seen("alice"))), (["bob"], ["alice", "bob"]), "is for everybody to see")


def hidden_priorities():
    mcs("mcs/group", "ondemand,noselect,privatedata:quantum|bob", PrivateData="jobs", PriorityType="priority/multifactor")
    runs("root", "-w c1 --exclusive", "N/A", "a node is taken")
    labelled, plain = submit("alice", "-w c1 --mcs-label=quantum"), submit("alice", "-w c1")
    for user, jobs in (("bob", [plain]), ("alice", [labelled, plain])):
        same(run("sprio -h -o %i", user=user).out.split(), jobs, f"sprio shows {user} the jobs that squeue does")


if __name__ == "__main__":
    main(by_user, by_group, without_groups, by_label, never, hidden, hidden_priorities)
