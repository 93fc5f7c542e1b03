#!/usr/bin/env python3
# SPDX-License-Identifier: Apache-2.0
"""Names that stand for nodes (feature{}, switch{}), and how a slurmd finds out which node it is."""
# own
import os
import sys

sys.path.insert(0, os.path.join(os.path.dirname(os.path.realpath(__file__)), "..", "lib"))
import slcluster  # noqa: E402
from sltest import OURS, REL, VER, check, job, main, new_cluster, ok, run, rx, same, sbatch, wait_end, wait_for, wait_nodes  # noqa: E402

TREE = "SwitchName=s1 Nodes=c[1-2]\nSwitchName=s2 Nodes=c[3-4],q[1-2]\nSwitchName=top Switches=s[1-2]\n"


def with_tree(**kw):
    c = new_cluster(start=False, conf={"TopologyPlugin": "topology/tree"}, **kw)
    c.write_beside_conf("topology.conf", TREE)
    return c


def slurmd(c, hostname, *flags):
    c.spawn(hostname, c.meta["nodes"]["c1"], "a", hostname, [c.program(c.meta["nodes"]["c1"], "slurmd"), "-D", *flags])


def functions():
    if not OURS and VER < (25, 5):
        return
    c = with_tree(node_lines=slcluster.NODE_LINES.replace("Port=6828", "Port=6828 Features=even"), extra="PartitionName=f Nodes=feature{even}\n")
    c.start(clients=[REL])
    check("sinfo -hp f -o %N", "a partition of slurm.conf", out="c[2,4]\n", c=c)
    for i, (text, nodes) in enumerate({"feature{even}": "c[2,4]", "switch{s1}": "c[1-2]", "switchwith{c3}": "c[3-4],q[1-2]",
                                       "q1,c2,switch{s1}": "c[1-2],q1"}.items()):
        check(f"scontrol create partitionname=p{i} nodes={text}", out="", c=c)
        check(f"sinfo -hp p{i} -o %N", text, out=nodes + "\n", c=c)
    j = sbatch("-p normal -N2 -x switch{s1} -o none", wrap="true", c=c)
    wait_end(j, c=c)
    same(job(j, c)["NodeList"], "c[3-4]", "what a job excludes")
    for text in ("switch{none}", "feature{none}", "other{s1}", "switch{s1", "feature{f[0-300]}") * OURS:
        check(f"scontrol create partitionname=bad nodes={text}", text + " is refused", rc=1, err=rx("Invalid node name"), c=c)


def topology():
    if VER < (25, 5):
        return
    c = with_tree()
    c.start(nodes=["c2"], clients=[REL])
    c.start_node("c1", "--conf", "topology=default:s2")
    if OURS:
        ok(wait_for(lambda: "c[1,3-4]" in run("scontrol show topology switch=s2", c=c).out), "slurmd --conf tells the node's switch")


def alias():
    c = new_cluster(start=False)
    with open(c.path("etc", "sys", c.meta["nodes"]["c1"], "hosts"), "a") as f:
        f.write("192.168.4.160 box c1\n")
    c.start(nodes=[], wait=0)
    slurmd(c, "box")
    same(wait_nodes({"c1": "idle"}, 30, c), True, "a node is found by an alias of its host")


def future():
    if not OURS:
        return
    c = new_cluster(start=False, extra="NodeName=e1 State=FUTURE\nNodeName=f1 CPUs=1 State=FUTURE Features=x\nNodeName=f0 CPUs=4000 State=FUTURE Features=x\n")
    c.start(nodes=[], wait=0)
    slurmd(c, "box", "-F", "x")
    ok(wait_for(lambda: "NodeHostName=box" in run("scontrol show node f1", c=c).out), "slurmd -F takes a node that its host can be")


def no_stepd():
    c = new_cluster(start=False)
    c.start(nodes=[], wait=0)
    c.start_node("c1", "-d", "/no/slurmstepd")
    ok(wait_for(lambda: not c.pid("c1")) and "Unable to find slurmstepd" in c.said("c1"), "slurmd does not start without slurmstepd", c.said("c1"))


main(functions, topology, alias, future, no_stepd)
