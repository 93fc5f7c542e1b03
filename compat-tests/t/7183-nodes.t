#!/usr/bin/env python3
# SPDX-License-Identifier: Apache-2.0
"""Nodes that are made or changed while the cluster runs: a creation that fails midway, a cloud node's place in the
network over a reconfigure, and features that need no reboot at a site without a RebootProgram."""
# own
import os
import struct
import sys

sys.path.insert(0, os.path.join(os.path.dirname(os.path.realpath(__file__)), "..", "lib"))
import slcluster  # noqa: E402
import slframe  # noqa: E402
from sltest import ADDR, DAEMONS, NODES, OURS, REL, VER, check, main, new_cluster, ok, run, same, sbatch, shared, skip, slurp, state, wait_for  # noqa: E402

NETWORK = """\
- topology: trees
  cluster_default: true
  tree:
    switches:
      - {switch: root, children: 's[1-2]'}
      - {switch: s1, nodes: 'c[1-2]'}
      - {switch: s2, nodes: c3}
"""
HELPER = """#!/bin/sh
f=$0.$(/bin/hostname)
[ "$1" ] && echo $1 >$f
/bin/cat $f 2>/dev/null || echo mig=off
[ ! "$1" ] && /bin/rm $0.slow 2>/dev/null && /bin/sleep 3
exit 0
"""


def site(files: dict[str, str], **conf: str) -> slcluster.Cluster:
    """Three nodes, of which c2 is in a cloud.  DIR/ in a file is the shared folder."""
    lines = "".join(f"NodeName={n} NodeAddr={ADDR[NODES[n][0]]} Port={NODES[n][1]} CPUs=2 State={'CLOUD' if n == 'c2' else 'UNKNOWN'}\n"
                    for n in ("c1", "c2", "c3"))
    c = new_cluster(conf={"SelectTypeParameters": "CR_CPU", "SuspendProgram": "/bin/true", "ResumeProgram": "/bin/true",
                          "SuspendTime": "9000", **conf},
                    start=False, node_lines=lines, part_lines="PartitionName=all Default=YES Nodes=ALL\n")
    for release in ("ours",) + slcluster.PRESENT:
        for name, text in files.items():
            with open(c.path("etc", release, name), "w") as f:
                f.write(text.replace("DIR/", shared("", c)))
    return c


def creation(c: slcluster.Cluster) -> None:
    def made() -> list[str]:
        return run("sinfo -hN -n d[1-9] -o %N", c=c).out.split()

    check("scontrol create nodename=d[1-4] state=cloud", "four nodes where MaxNodeCount leaves three", rc=1, err=None, c=c)
    same(made(), [], "none of them is made")
    check("scontrol create nodename=d2 state=cloud", c=c)
    check("scontrol create nodename=d[1-2] state=cloud", "a name that is taken", rc=1, err=None, c=c)
    same(made(), ["d2"], "its node stays, and no other comes")


def place(c: slcluster.Cluster) -> None:
    def moved() -> list[str]:
        return [n for n in ("c1", "c2") if "Topology=trees:s2" in run(f"scontrol show node {n}", c=c).out]

    check("scontrol update nodename=c2 state=power_up", c=c)
    wait_for(lambda: "POWERING_UP" in run("scontrol show node c2", c=c).out, 30)
    check("scontrol update nodename=c[1-2] topology=trees:s2", c=c)
    same(moved(), ["c1", "c2"], "two nodes are put under another switch")
    check("scontrol reconfigure", c=c)
    same(moved(), ["c2"], "the cloud node stays there over a reconfigure")


def made_and_moved() -> None:
    if not OURS and VER < (26, 5):
        return skip("nodes that are made and moved", "this is so since 26.05.5")
    c = site({"topology.yaml": NETWORK}, MaxNodeCount="6")
    c.start(nodes=[], clients=[REL])
    creation(c)
    if VER >= (26, 5):
        place(c)
    c.stop()


def without_reboot() -> None:
    if DAEMONS != "ours":
        return skip("features without a RebootProgram", "this is so since 26.05.6")
    c = site({"helpers.conf": "Feature=mig=on,mig=off Helper=DIR/mig Flags=rebootless\n"}, NodeFeaturesPlugins="node_features/helpers")
    with open(shared("mig", c), "w") as f:
        f.write(HELPER)
    os.chmod(shared("mig", c), 0o755)
    c.start(nodes=["c1"], clients=[REL])
    j = sbatch("-C mig=on -w c1 -o /dev/null", wrap="true", c=c)
    ok(wait_for(lambda: state(j, c) == "COMPLETED", 60), "Flags=rebootless needs no RebootProgram")
    same(slurp(shared("mig.c1", c)), "mig=on\n", "the Helper has set the feature")
    none = slframe.text(b"")
    body = slframe.text(b"mig=off\0") + struct.pack(">HI", 0, 0xfffffffe) + none + slframe.text(b"__featurechange__\0") + none
    order = slframe.frame(c, slframe.NUMBER["26.05"], slframe.types()["REQUEST_REBOOT_NODES"][0], body)
    slframe.ask(c, order, host=NODES["c1"][0], port=NODES["c1"][1])
    ok(wait_for(lambda: slurp(shared("mig.c1", c)) == "mig=off\n"), "so it does for the order of Slurm's controller")
    wait_for(lambda: "ActiveFeatures=mig=off" in run("scontrol show node c1", c=c).out)
    open(shared("mig.slow", c), "w").close()
    question = slframe.frame(c, slframe.NUMBER["26.05"], slframe.types()["REQUEST_NODE_REGISTRATION_STATUS"][0], b"")
    slframe.ask(c, question, host=NODES["c1"][0], port=NODES["c1"][1])
    ok(wait_for(lambda: not os.path.exists(shared("mig.slow", c))), "a Helper is slow to tell the features")
    j = sbatch("-C mig=on -w c1 -o /dev/null", wrap="true", c=c)
    ok(wait_for(lambda: state(j, c) == "COMPLETED", 20), "its answer does not count as the outcome of a change meanwhile", run("sinfo -R", c=c).out)


main(made_and_moved, without_reboot)
