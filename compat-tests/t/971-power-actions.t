#!/usr/bin/env python3
# SPDX-License-Identifier: Apache-2.0
"""Power saving of 26.05: programs with names, beside slurmctld or on the node, and a SuspendTime for one node."""
import os
import sys

sys.path.insert(0, os.path.join(os.path.dirname(os.path.realpath(__file__)), "..", "lib"))
from slcluster import NODE_LINES  # noqa: E402
from sltest import OURS, REL, check, main, new_cluster, ok, run, rx, sbatch, shared, skip, slurp, wait_for, wait_state  # noqa: E402

# own
# limit 300
c = None
ACTIONS = {"on": "slurmctld", "off": "slurmctld", "kick": "slurmctld", "halt": "slurmd", "again": "slurmd"}


def start():
    global c
    c = new_cluster(start=False, node_lines=NODE_LINES.replace("=c1 ", "=c1 SuspendTime=2 ").replace("=q1 ", "=q1 SuspendTime=INFINITE "),
                    part_lines="PartitionName=all Default=YES Nodes=c[1-4]\nPartitionName=q Nodes=q[1-2] SuspendTime=2\n")
    with open(c.path("act"), "w") as f:
        f.write(f'#!/bin/sh\necho "$* at ${{SLURM_NODE_NAME:-home}}" >> {shared("acts", c)}\n')
    os.chmod(c.path("act"), 0o755)
    open(shared("acts", c), "w").close()
    os.chmod(shared("acts", c), 0o666)
    c.meta["extra"] = "".join(f'PowerAction={name} Location={where} Program="{c.path("act")} {name}"\n' for name, where in ACTIONS.items())
    c.write_conf(SuspendProgram="off", ResumeProgram="on", RebootProgram="again", SuspendTimeout="2", ResumeTimeout="200",
                 SlurmctldParameters="power_save_interval=1")
    c.start(wait=0)
    c.wait_idle(nodes=["c2", "c3", "c4"], client=REL)


def ran(line, why):
    ok(wait_for(lambda: rx(f"^{line}$").search(slurp(shared("acts", c))), 70), why, slurp(shared("acts", c)))


def is_off(node):
    ok(wait_for(lambda: "POWERED_DOWN" in run(f"scontrol show node {node}", c=c).out, 40), f"{node} is off")


def own_time():
    ran("off c1(,q2)? at home", "a node with a SuspendTime of its own is switched off by the action that SuspendProgram names")
    is_off("q2")
    ok("POWER" not in run("scontrol show node q1,c2", c=c).out, "not one with INFINITE, nor one without")


def named_once():
    is_off("c1")
    if OURS:
        check("scontrol power up c1 action=halt", "a node that is off runs nothing", c=c, rc=1, err=rx("Invalid power action"))
    check("scontrol power up c1 action=kick", c=c)
    ran("kick c1 at home", "power up with another action")
    check("scontrol power down c2 action=halt", c=c)
    ran("halt c2 at c2", "power down on the node itself")
    is_off("c2")
    check("scontrol power up c2", c=c)
    ran("on c2 at home", "the next order has the usual action")


def guarded():
    c.kill("q1")
    c.start_node("q1", "--parameters=shutdown_on_reboot")
    ok(wait_for(lambda: "Parameters=shutdown_on_reboot" in run("scontrol show node q1", c=c).out), "a node shows the parameters of its daemon")
    if OURS:
        os.chmod(c.path("act"), 0o757)
        check("scontrol reboot q1", c=c)
        ok(wait_for(lambda: "PowerAction=again is not run" in slurp(c.path("log", "slurmd-q1.log")), 40) and c.pid("q1"),
           "a program that others may write is not run, and the daemon stays")


def reboots():
    check("scontrol reboot action=nosuch c3", c=c, rc=1, err=rx("Invalid power action"))
    check("scontrol reboot c3", c=c)
    ran("again at c3", "RebootProgram names an action")
    jid = sbatch("-w c4 -o /dev/null", wrap="sleep 200", c=c)
    wait_state(jid, "RUNNING", c=c)
    check("scontrol reboot action=kick c4", c=c)
    if OURS:        # stock forgets the action
        c.kill("slurmctld")
        c.start_ctld()
    wait_for(lambda: not run(f"scancel {jid}", c=c).rc)
    ran("kick c4 at home", "an order that waits keeps its action")


main(*([start, own_time, named_once, reboots, guarded] if REL >= "26.05" else [lambda: skip("PowerAction", "since 26.05")]))
