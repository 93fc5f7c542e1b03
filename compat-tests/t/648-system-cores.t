#!/usr/bin/env python3
# SPDX-License-Identifier: Apache-2.0
"""Cores that are kept for the system: slurmd runs on them, or with SlurmdOffSpec beside them."""
# own
# once
import os
import sys

sys.path.insert(0, os.path.join(os.path.dirname(os.path.realpath(__file__)), "..", "lib"))
from sltest import *  # noqa: E402,F403

ALL = os.sched_getaffinity(0)
CORES = {slurp(f"/sys/devices/system/cpu/cpu{n}/topology/thread_siblings_list") for n in ALL}
NODE = f"NodeName=c1 NodeAddr=192.168.4.160 Port=6818 CoresPerSocket={len(CORES)} ThreadsPerCore={len(ALL) // len(CORES)} RealMemory=100"
c = None


def of_slurmd():
    return os.sched_getaffinity(c.pid("c1"))


def of_task(*options):
    mask = int(run(["srun", *options, "sh", "-c", "taskset -p $$"], c=c).out.split()[-1], 16)
    return {n for n in ALL if mask >> n & 1}


def kept():
    global c
    c = new_cluster(start=False, node_lines=NODE + " CoreSpecCount=1\n", part_lines="PartitionName=all Default=YES Nodes=c1\n",
                    conf={"TaskPlugin": "task/affinity", "SelectTypeParameters": "CR_Core"})
    c.start(nodes=["c1"])
    jobs = of_task("--exclusive")
    same(of_slurmd(), ALL - jobs, "slurmd has the core that jobs do not get")
    if OURS:
        ok(of_task("--cpu-bind=none") >= jobs, "a task that is not bound is not left on that core")
    c.write_conf(TaskPluginParam="SlurmdOffSpec")
    check("scontrol reconfigure", c=c)
    ok(wait_for(lambda: of_slurmd() == jobs), "SlurmdOffSpec: it has the others", of_slurmd())
    same(of_task("--cpu-bind=none"), jobs, "and so has a task that is not bound")


def no_more():
    c.meta["node_lines"] = NODE + "\n"
    c.write_conf()
    check("scontrol reconfigure", c=c)
    ok(wait_for(lambda: of_slurmd() == ALL), "without CoreSpecCount it has all again", of_slurmd())


if len(CORES) < 2 or len(ALL) != os.cpu_count() or os.path.exists("/sys/devices/cpu_atom") or (STOCK and VER < (23, 11)):
    skip("all", "for a whole machine of several equal cores; stock's reconfigure does it since 23.11")
    done()
main(kept, *[no_more] * OURS)
