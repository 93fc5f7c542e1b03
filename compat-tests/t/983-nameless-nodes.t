#!/usr/bin/env python3
# SPDX-License-Identifier: Apache-2.0
"""Cloud and dynamic nodes whose names no resolver knows: clients and the other nodes of a job find them."""
# own
import os
import sys
import time

sys.path.insert(0, os.path.join(os.path.dirname(os.path.realpath(__file__)), "..", "lib"))
import sltest  # noqa: E402
from sltest import ADDR, NODES, VER, main, new_cluster, ok, run, same, sbatch, shared, skip, slurp, state, wait_end, wait_for, wait_state  # noqa: E402

# The ranks meet at a barrier of PMI, which takes a connection between their nodes.
MEET = """\
ask() { echo "$1" >&$PMI_FD; read -t 15 -r said <&$PMI_FD; }
ask "cmd=init pmi_version=1 pmi_subversion=1"
ask cmd=barrier_in
echo "$SLURMD_NODENAME ${said%% *}"
ask cmd=finalize
"""
MANAGER = {"SlurmctldParameters": "enable_stepmgr,cloud_reg_addrs", "PrologFlags": "Contain"}
POWER = {"SuspendProgram": "/bin/true", "ResumeProgram": "/bin/true", "SuspendTime": "3600"}


def cluster(lines, files=None, **conf):
    if sltest._shared:
        sltest._shared.stop()
    c = sltest._shared = new_cluster(
        start=False, resolve=False, node_lines=f"NodeName=q2 NodeAddr={ADDR['b']} Port={NODES['q2'][1]}\n" + lines,
        part_lines="PartitionName=all Default=YES Nodes=ALL\n", gres="AutoDetect=off\n",
        conf={"SelectTypeParameters": "CR_CPU", "MaxNodeCount": "20", "TreeWidth": "65533", "MpiDefault": "none",
              "SlurmctldParameters": "cloud_reg_addrs", **conf})
    with open(shared("meet"), "w") as f:
        f.write(MEET)
    for name, text in (files or {}).items():
        c.write_beside_conf(name, text)
    return c.start(nodes=["q2"])


def found(c, nodes):
    c.wait_idle(nodes=nodes)
    nodes = [*nodes, "q2"]
    met = [f"{node} cmd=barrier_out" for node in nodes]
    wide = f"-N{len(nodes)}"
    if VER >= (23, 11):
        same(run("scontrol getaddrs c1,gone").out, f"c1: {ADDR['a']}:6818\n", "addresses are told though one name is no node's")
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
    c = cluster("NodeName=c1,c3 State=CLOUD\n", **POWER, **conf)
    for node in nodes:
        c.start_node(node, "-b")
    found(c, nodes)


def managed():
    if VER < (24, 5):
        return skip("a step manager", "since 24.05")
    dynamic(**MANAGER)
    cloud(**MANAGER)


def managed_once_awake():
    if VER < (24, 5):
        return skip("a step manager", "since 24.05")
    c = cluster("NodeName=c1 State=CLOUD\n", **POWER, **MANAGER)
    j = sbatch("-w c1 -o woken", wrap="echo $SLURM_STEPMGR")
    wakes(c, "c1")
    wait_end(j, 60)
    same(slurp(shared("woken")), "c1\n", "a job has its step manager on a node that was never up before")


def wakes(c, node):
    ok(wait_for(lambda: "POWERING_UP" in run(f"scontrol show node {node}").out, 60), f"{node} is woken")
    time.sleep(2)       # its boot is to be later than the order
    c.start_node(node, "-b")


def modes():
    if VER < (24, 5):
        return skip("modes of cloud nodes", "since 24.05")
    c = cluster("NodeName=c1 State=CLOUD Feature=x\n", {"helpers.conf": "NodeName=c1 Feature=x Helper=/bin/true\n"}, **POWER,
                NodeFeaturesPlugins="node_features/helpers", SuspendTimeout="2")
    j = sbatch("-w c1 -o none", wrap="true")
    wakes(c, "c1")
    wait_end(j, 60)
    j = sbatch("-w c1 -C x -o none", wrap="true")
    time.sleep(3)
    same(state(j), "PENDING", "a cloud node that is up is not rebooted for a feature")
    run("scontrol update nodename=c1 state=power_down")
    c.kill("c1")
    same(wait_state(j, "CONFIGURING", 90), "CONFIGURING", "it is made anew once it is down")


def by_name():
    if VER < (26, 5):
        return skip("alpha_step_rank", "since 26.05")
    c = cluster("", {"topology.yaml": "- {topology: t, cluster_default: true, flat: {alpha_step_rank: true}}\n"})
    for node in ("c3", "c1"):
        c.start_node(node, "-Z", "--conf", f"CPUs=1 RealMemory=500 NodeAddr={ADDR[NODES[node][0]]}")
        c.wait_idle(nodes=[node])
    said = run("srun -N3 -l printenv SLURMD_NODENAME")
    same(sorted(said.out.splitlines()), ["0: c1", "1: c3", "2: q2"], "alpha_step_rank: tasks go by name, not by who came first", said)


main(dynamic, cloud, managed, managed_once_awake, modes, by_name)
