#!/usr/bin/env python3
# SPDX-License-Identifier: Apache-2.0
"""Small duties of the daemons: time limits of ResvProlog, split groups, open files of tasks, rebooting a silent node."""
# own
# once
import os
import resource
import sys
import time

sys.path.insert(0, os.path.join(os.path.dirname(os.path.realpath(__file__)), "..", "lib"))
from sltest import OURS, REL, check, main, new_cluster, ok, run, same, shared, site_program, slurp, wait_for, wait_nodes  # noqa: E402


def reservation_prolog():
    c = new_cluster(start=False, conf={"PrologEpilogTimeout": "2"})
    c.write_conf(ResvProlog=site_program("prolog", "echo $$ >pid; exec sleep 200", c))
    c.start(nodes=["c1"], clients=[REL])
    run("scontrol create reservation=r nodes=c1 users=alice starttime=now duration=10", c=c)
    pid = int(slurp(shared("pid", c), 40))
    ok(wait_for(lambda: not os.path.exists(f"/proc/{pid}"), 15), "ResvProlog is ended after PrologEpilogTimeout")


def split_group():
    c = new_cluster(start=False)
    with open(c.path("etc", "sys", c.meta["ctld"], "group"), "a") as f:
        f.write("quantum_2:x:20010:bob\n")
    c.start(nodes=["c1"], clients=[REL])
    run("scontrol create reservation=r nodes=c1 groups=quantum starttime=now duration=10", c=c)
    check("srun -Q -p normal --reservation=r true", "a group has the members of every entry with its number", c=c, user="bob")


def open_files():
    hard = resource.getrlimit(resource.RLIMIT_NOFILE)[1]
    resource.setrlimit(resource.RLIMIT_NOFILE, (min(hard, 1024), hard))
    c = new_cluster(start=False, conf={"PropagateResourceLimits": "NONE"})
    c.start(nodes=["c1"], clients=[REL])
    r = run("srun -p normal -w c1 sh -c 'ulimit -n'", c=c)
    ok(int(r.out) >= min(hard, 4096), "a task is not left with the 1,024 files of the shell that started slurmd", r)


def all_limits_but():
    c = new_cluster(start=False, conf={"PropagateResourceLimitsExcept": "NOFILE"})
    c.start(nodes=["c1"], clients=[REL])
    r = run(["bash", "-c", "ulimit -Sn 300 -St 7000; srun -p normal -w c1 bash -c 'ulimit -n; ulimit -t'"], c=c)
    ok(r.out.split()[0] != "300" and r.out.split()[1] == "7000", "PropagateResourceLimitsExcept keeps one limit from a task", r)


def silent_node():
    if not OURS:
        return
    c = new_cluster(start=False, conf={"MessageTimeout": "2"})
    c.write_conf(RebootProgram=site_program("reboot", "echo >rebooted", c))
    c.start(nodes=["c1"], clients=[REL])
    c.kill("c1")
    run("scontrol reconfigure", c=c)
    same(wait_nodes({"c1": "idle*"}, 40, c), True, "a node does not answer")
    run("scontrol reboot c1", c=c)
    time.sleep(6)
    c.start_node("c1")
    ok(slurp(shared("rebooted", c), 30), "it hears of its reboot when it is back")


main(reservation_prolog, split_group, open_files, all_limits_but, silent_node)
