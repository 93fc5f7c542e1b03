#!/usr/bin/env python3
# SPDX-License-Identifier: Apache-2.0
"""Cloud and dynamic nodes whose names no resolver knows: clients and the other nodes of a job find them."""
# own
import os
import sys

sys.path.insert(0, os.path.join(os.path.dirname(os.path.realpath(__file__)), "..", "lib"))
import sltest  # noqa: E402
from sltest import ADDR, NODES, VER, main, new_cluster, ok, run, same, shared, skip, wait_for  # noqa: E402

# The ranks meet at a barrier of PMI, which takes a connection between their nodes.
MEET = """\
ask() { echo "$1" >&$PMI_FD; read -t 15 -r said <&$PMI_FD; }
ask "cmd=init pmi_version=1 pmi_subversion=1"
ask cmd=barrier_in
echo "$SLURMD_NODENAME ${said%% *}"
ask cmd=finalize
"""
MANAGER = {"SlurmctldParameters": "enable_stepmgr,cloud_reg_addrs", "PrologFlags": "Contain"}


def cluster(lines, **conf):
    if sltest._shared:
        sltest._shared.stop()
    c = sltest._shared = new_cluster(
        start=False, resolve=False, node_lines=f"NodeName=q2 NodeAddr={ADDR['b']} Port={NODES['q2'][1]}\n" + lines,
        part_lines="PartitionName=all Default=YES Nodes=ALL\n", gres="AutoDetect=off\n",
        conf={"SelectTypeParameters": "CR_CPU", "MaxNodeCount": "20", "TreeWidth": "65533", "MpiDefault": "none",
              "SlurmctldParameters": "cloud_reg_addrs", **conf})
    with open(shared("meet"), "w") as f:
        f.write(MEET)
    return c.start(nodes=["q2"])


def found(c, nodes):
    c.wait_idle(nodes=nodes)
    nodes = [*nodes, "q2"]
    met = [f"{node} cmd=barrier_out" for node in nodes]
    wide = f"-N{len(nodes)}"
    said = run(f"srun {wide} printenv SLURMD_NODENAME", timeout=20)
    same(sorted(said.out.split()), nodes, "srun starts tasks there", said)
    said = run(f"srun {wide} --mpi=pmi2 bash {shared('meet')}", timeout=30)
    same(sorted(said.out.splitlines()), met, "their ranks meet", said)
    said = run(f"salloc {wide} sh -c 'srun true && srun --immediate=10 true && echo twice'", timeout=40)
    same(said.out, "twice\n", "a step ends, so that the next one starts", said)
    ok(wait_for(lambda: not run("squeue -h").out, 20), "all of it ends")


def dynamic(**conf):
    c = cluster("", **conf)
    nodes = ["c1", "c3"] + ["c4"] * (VER >= (23, 11))     # older credentials do not have ports
    for node in nodes:
        host, port = NODES[node]
        c.start_node(node, "-Z", "--conf", f"CPUs=1 RealMemory=500 NodeAddr={ADDR[host]}" + f" Port={port}" * (node == "c4"))
    found(c, nodes)


def cloud(**conf):
    nodes = ["c1", "c3"]
    c = cluster("NodeName=c1,c3 State=CLOUD\n", SuspendProgram="/bin/true", ResumeProgram="/bin/true", SuspendTime="3600", **conf)
    for node in nodes:
        c.start_node(node, "-b")
    found(c, nodes)


def managed():
    if VER < (24, 5):
        return skip("a step manager", "since 24.05")
    dynamic(**MANAGER)
    cloud(**MANAGER)


main(dynamic, cloud, managed)
