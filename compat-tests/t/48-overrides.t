#!/usr/bin/env python3
# SPDX-License-Identifier: Apache-2.0
"""Options that override what nodes and partitions say, and what nodes and partitions say together."""
import os
import sys

sys.path.insert(0, os.path.join(os.path.dirname(os.path.realpath(__file__)), "..", "lib"))
from sltest import ADDR, OURS, REL, cancel_all, check, job, main, new_cluster, ok, run, rx, same, sbatch, wait_for, wait_state  # noqa: E402

# own
# limit 300
c = None
NODES = "".join(f"NodeName={name} NodeAddr={ADDR[host]} Port={port} RealMemory=1000 {has}\n" for name, host, port, has in (
    ("c1", "a", 6818, "CPUs=4 CpuBind=core Feature=x"), ("c2", "a", 6828, "CPUs=4 CpuBind=thread Feature=y"),
    ("c3", "b", 6818, "CoresPerSocket=4 CoreSpecCount=2 Feature=x"), ("c4", "b", 6828, "CPUs=4 Feature=y"),
    ("q1", "a", 6838, "CPUs=1 Gres=qpu:1"), ("q2", "b", 6838, "CPUs=1 Gres=qpu:1")))
PARTS = """PartitionName=all Default=YES Nodes=c[1-4] CpuBind=socket
PartitionName=two Nodes=q1 OverSubscribe=FORCE:2
PartitionName=three Nodes=q1 OverSubscribe=FORCE:3
PartitionName=whole Nodes=q2 OverSubscribe=EXCLUSIVE
"""


def start():
    global c
    c = new_cluster(node_lines=NODES, part_lines=PARTS, conf={
        "AllowSpecResourcesUsage": "yes", "DefMemPerCPU": "10", "Licenses": "cad:5", "MpiDefault": "none", "MaxNodeCount": "7",
        "PrologFlags": "Alloc"})


def running(options):
    jid = sbatch("-o /dev/null " + options, wrap="sleep 100", c=c)
    same(wait_state(jid, "RUNNING", c=c), "RUNNING", f"sbatch {options} runs")
    return jid


def binding():
    for nodes, kind in (("c1,c4", "cores"), ("c1,c2", "sockets")):
        check(f"srun -v -w {nodes} true", f"CpuBind on {nodes}", c=c, err=rx(f"CpuBindType={kind}"))


def fewer_special_cores():
    running("-w c3 -N1 --core-spec=1 -n3")
    cancel_all(c)


def partitions_count_their_own():
    for part in ("two", "two", "three", "three", "three"):
        running("-p " + part)
    third = sbatch("-p two", wrap="true", c=c)
    ok(wait_for(lambda: job(third, c)["Reason"] == "Resources"), "a third job of FORCE:2 waits", job(third, c))
    cancel_all(c)


def no_longer_exclusive():
    if REL >= "26.05":
        check("scontrol update partitionname=whole exclusive=user", c=c)
        check("scontrol show partition whole", c=c, out=rx("Exclusive=USER"))


def start_of_waiting_job():
    if REL < "26.05":       # an older srun does not send the id
        return
    held = sbatch("-H -w c2", wrap="true", c=c)
    check(f"srun --test-only --jobid={held}", c=c, err=rx(f"Job {held} to start at .* on nodes c2 "))
    cancel_all(c)


def without_allocation():
    check("srun -Q -Z -w c1 printenv SLURMD_NODENAME", "--no-allocate waits for no prolog", c=c, out="c1\n", err=None)


def replaced_by_feature():
    if not OURS and REL < "26.05":
        return
    check("scontrol create reservationname=r users=root starttime=now duration=9 nodecnt=2 features=[x*1&y*1] flags=replace_down", c=c)
    check("scontrol update nodename=c2 state=down reason=test", c=c)
    ok(wait_for(lambda: "Nodes=c[1,4] " in run("scontrol show res", c=c).out, 40), "one node comes for the one that went",
       run("scontrol show res", c=c))
    check("scontrol delete reservationname=r", c=c)
    check("scontrol update nodename=c2 state=resume", c=c)


def before_far_maintenance():
    if OURS or REL >= "26.05":
        check("scontrol create reservationname=m users=root starttime=now+9days duration=2-0 nodes=ALL flags=maint", c=c)
        check("scontrol create reservationname=d users=root starttime=now+1hour duration=9 nodecnt=1 flags=daily", c=c)
        for name in "md":
            check(f"scontrol delete reservationname={name}", c=c)


def deleted_node():
    for _ in range(2):
        check("scontrol create nodename=x1 state=future", c=c)
        check("scontrol -F show node x1", c=c, out=rx("DYNAMIC_NORM"))
        check("scontrol delete nodename=x1", c=c)
        ok("NodeName=x1" not in run("scontrol -F show node", c=c).out, "a deleted node is no future one")


def partition_of_list_goes():
    for name in ("spare", "soon"):
        check(f"scontrol create partitionname={name} nodes=c1", c=c)
    jid, other = (sbatch(f"-H -o /dev/null -p {parts}", wrap="true", c=c) for parts in ("all,spare", "soon,all"))
    check("scontrol delete partitionname=spare", c=c)
    same(job(jid, c)["Partition"], "all", "a job goes on with the partitions that are left")
    if OURS:        # stock cancels it
        check("scontrol reconfigure", c=c)
        check(f"scontrol release {other}", c=c)
        same(wait_state(other, "COMPLETED", c=c), "COMPLETED", "also when a reconfigure takes its first")
    cancel_all(c)


def threads_of_step():
    check(f"srun --jobid={running('--threads-per-core=1')} --threads-per-core=2 true", c=c, rc=1, err=rx("more threads per core"))
    cancel_all(c)


def flexible():
    check("scontrol create reservationname=f users=root starttime=now duration=60 nodes=c4 flags=flex", c=c)
    same(job(running("--reservation=f -t 5"), c)["NodeList"], "c4", "of nodes of one weight the reserved one comes first")
    run("scancel --reservation=f", c=c)
    ok(wait_for(lambda: run("scontrol delete reservationname=f", c=c).rc == 0), "without its job the reservation can be deleted")


def licenses_gone():
    if not OURS and REL < "26.05":
        return
    jid = running("-L cad:5")
    c.write_conf(Licenses="cad:1")
    check("scontrol reconfigure", c=c)
    check(f"scontrol requeue {jid}", c=c)
    ok(wait_for(lambda: "no_longer_valid" in job(jid, c)["Reason"]), "a job that comes back to too few licenses is held", job(jid, c))


main(start, binding, fewer_special_cores, partitions_count_their_own, no_longer_exclusive, start_of_waiting_job,
     without_allocation, replaced_by_feature, before_far_maintenance, deleted_node, partition_of_list_goes, threads_of_step,
     flexible, licenses_gone)
