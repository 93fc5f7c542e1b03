#!/usr/bin/env python3
# SPDX-License-Identifier: Apache-2.0
"""A controller that takes over knows the nodes and partitions that came while it waited, and keeps their jobs."""
# own
# once
import os
import signal
import sys

sys.path.insert(0, os.path.join(os.path.dirname(os.path.realpath(__file__)), "..", "lib"))
import slctlds  # noqa: E402
import sltest  # noqa: E402
from slgroup import Group  # noqa: E402
from sltest import ADDR, STOCK, done, job, main, ok, run, same, sbatch, skip, wait_for, wait_state  # noqa: E402

ROOM = {"MaxNodeCount": "20", "TreeWidth": "65533"}


def known(node):
    return f"NodeName={node} " in run(f"scontrol --future show node {node}").out


def grown(c):
    """One node comes by slurm.conf, one by itself; a job runs on both."""
    c.meta["hosts"] = {"added": "a", "joined": "a"}
    c.meta["extra"] += f"NodeName=added NodeAddr={ADDR['a']} Port=6848 RealMemory=4000\nPartitionName=late Nodes=ALL\n"
    c.write_conf()
    same(run("scontrol reconfigure").rc, 0, "slurm.conf has a node and a partition more")
    c.start_node("added", release="ours")
    c.start_node("joined", "-Z", "--conf", f"CPUs=1 RealMemory=4000 Port=6858 NodeAddr={ADDR['a']}", release="ours")
    c.wait_idle(60, nodes=["added", "joined"])
    runs = sbatch("-p late -w added,joined -o none", wrap="sleep 1000")
    wait_state(runs, "RUNNING")
    return runs


def lives(runs, when):
    wait_for(lambda: job(runs), 60)
    same([job(runs).get(key) for key in ("JobState", "NodeList", "Restarts")], ["RUNNING", "added,joined", "0"], f"the job runs on {when}")


def shared_disk():
    c = sltest._shared = slctlds.make(**ROOM)
    c.start_ctld(name="slurmctld2")
    wait_for(lambda: slctlds.says(c, "slurmctld2", "background mode"), 30)
    os.kill(c.pid("slurmctld2"), signal.SIGHUP)
    ok(wait_for(lambda: slctlds.says(c, "slurmctld2", "reconfigured from"), 10), "a standby takes SIGHUP")
    if not c.pid("slurmctld2"):
        c.start_ctld(name="slurmctld2")
    runs = grown(c)
    c.kill("slurmctld", signal.SIGKILL)
    ok(wait_for(lambda: slctlds.in_control(c) == "slurmctld2", 60), "the standby takes over")
    lives(runs, "there")
    c.stop()


def own_disks():
    g = Group(2, members=3, **ROOM)
    c = sltest._shared = g.c
    g.start_engine()
    g.found("slurmctld")
    for name in g.names:
        g.start(name)
    ok(g.wait_leader() and g.wait_answer() and g.wait_copies(), "a controller leads")
    first, runs = g.leader(), grown(c)
    run("scontrol create nodename=spare[1-2] state=future")
    c.kill(first, signal.SIGKILL)
    second = g.wait_leader(but=first)
    lives(runs, "under the next leader")
    same(run("scontrol delete nodename=spare1").rc, 0, "which deletes a node that the first has made")
    g.start(first)
    ok(g.wait_follower(first) and g.wait_copies(), "the first follows")
    c.kill(second, signal.SIGKILL)
    g.wait_leader(but=second)
    lives(runs, "when the first leads again")
    same([known("spare1"), known("spare2")], [False, True], "and the node stays deleted")


if STOCK:
    skip("taking over", "the nodes of this test are ours")
    done()
main(shared_disk, own_disks)
