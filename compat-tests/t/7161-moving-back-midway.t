#!/usr/bin/env python3
# SPDX-License-Identifier: Apache-2.0
"""A site goes back to stock's slurmctld while jobs are on their way in or out."""
# own
import os
import sys

sys.path.insert(0, os.path.join(os.path.dirname(os.path.realpath(__file__)), "..", "lib"))
from slmove import Site  # noqa: E402
from sltest import OURS, REL, VER, job, main, new_cluster, ok, run, same, site_program, skip, wait_end, wait_for, wait_state  # noqa: E402

NODES = "NodeName=c1 NodeAddr=192.168.4.160 Port=6818 CPUs=4 RealMemory=1000\n"
PARTITIONS = "PartitionName=normal Default=YES Nodes=c1 GraceTime=600\nPartitionName=urgent Nodes=c1 PriorityTier=2\n"


def site(**conf):
    c = new_cluster(f"ctld=ours,{REL}", start=False, node_lines=NODES, part_lines=PARTITIONS, gres="",
                    conf={"DebugFlags": "NO_CONF_HASH", "MpiDefault": "none", **conf})
    return c, Site(c)


def go_back(s):
    s.stop()
    s.move_out(REL)
    s.start()


def in_prolog():
    c, s = site(PrologFlags="Contain", PrologSlurmctld="{dir}/shared/prolog")
    site_program("prolog", f"PATH=/bin; cd {s.dir}; echo >> prologs; for i in $(seq 600); do [ -e ready ] && break; sleep .1; done", c)
    c.start(nodes=["c1"], wait=60)
    j = s.submit("late", "--mem=50", run="true")
    wait_for(lambda: os.path.exists(f"{s.dir}/prologs"), 20)
    go_back(s)
    ok(wait_for(lambda: os.path.getsize(f"{s.dir}/prologs") == 2, 20), "stock runs the PrologSlurmctld again that had not ended")
    same(s.began(), {}, "the script waits for it")
    same(run("squeue -hs", c=c).out, "", "and has no steps yet that stock would make a second time")
    s.open("ready")
    same(wait_end(j, 90, c), "COMPLETED", "then the job runs")


def in_grace():
    c, s = site(PreemptType="preempt/partition_prio", PreemptMode="REQUEUE")
    c.start(nodes=["c1"], wait=60)
    j = s.submit("low", "--mem=50 --exclusive", run="trap '' TERM; until [ -e %(dir)s/gate ]; do sleep .2; done")
    wait_for(s.began, 30)
    s.submit("high", "--mem=50 -p urgent", gate="never")
    wait_for(lambda: job(j, c)["PreemptTime"] != "None", 30)
    go_back(s)
    s.open()
    same(wait_state(j, "PENDING", 30, c=c), "PENDING", "a script that ends in its GraceTime is requeued")


def over_before():
    c, s = site(AuthInfo="socket={dir}/munge/sock,cred_expire=5")
    c.start(nodes=["c1"], wait=60)
    j = s.submit("over", "--mem=50", run="true")
    wait_end(j, 60, c)
    c.wait_idle(60, nodes=["c1"])
    go_back(s)
    same(job(j, c)["NumNodes"], "1", "a job that has ended keeps its size")
    run(f"scontrol requeue {j}", c=c)
    ok(wait_for(lambda: s.began() == {"over": 2}, 90), "it runs again when it is requeued", job(j, c))


if not OURS:
    skip("the way back", "it begins with our slurmctld")
main(*[in_prolog, over_before] * OURS, *[in_grace] * (OURS and VER >= (24, 5)))
