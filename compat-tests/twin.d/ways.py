# SPDX-License-Identifier: Apache-2.0
"""Words for the ways in which nodes are chosen, for jobs of any shape and with GPUs too, and for their steps."""
from rarer import machines, rows
from site_of_both import NAMES

EQUAL = "; ".join(f"NodeName={name} Weight=1" for name in NAMES)
SHUFFLED = "; ".join(f"NodeName={name} Weight={weight}" for name, weight in zip(NAMES, (8, 3, 5, 7, 1, 6, 2, 4)))
WEIGHTS = [EQUAL, SHUFFLED, SHUFFLED]
TREE = "TopologyPlugin=topology/tree; topology.conf=racks"
NETWORKS = [f"{line}; {weights}" for weights in WEIGHTS for line in
            (TREE, TREE + "; TopologyParam=SwitchAsNodeRank", TREE + "; TopologyParam=Dragonfly", "TopologyPlugin=topology/block; topology.conf=blocks")]
DEVICES = ["gres.conf=untyped; " + machines("g1 g2 g3", "Gres=gpu:4"), "gres.conf=links", "gres.conf=near; " + machines("g1 g3", "RestrictedCoresPerGPU=1")]
OPTIONS = {
    "network": rows("--switches=1\n--switches=2\n--segment=1\n-N2 --segment=1\n-N4 --segment=2\n--exclusive=topo\n-x {N}"),
    "way": rows("""
-w g{1-3}\n-w g{1-3}\n-w g1,g3\n-x g{1-3}\n-C intel\n-C '[amd|intel]'\n-C '[amd*1&intel*1]'\n-C 'amd*1'\n--prefer=amd\n--contiguous
--spread-job\n--spread-job\n--use-min-nodes\n--exclusive=user\n-N1,3\n-n3 -m arbitrary -w g1,g3,g3"""),
    "wide": rows("-N3 -n{3-20}\n-N3 -n{3-6} -c{2-3}\n-N3 --exclusive\n-N3 --ntasks-per-node={1-4}\n-N3 -n{4-9} -x a1")}
# Options of a step, each with this chance
OF_STEP = {"-n{1-8}": .6, "-N{1-3} -N1-{2-3}": .4, "-c{1-3}": .25, "--exact --exclusive --overlap -O": .4,
           "--ntasks-per-node={1-3} --ntasks-per-core=1 --threads-per-core=1": .2, "--mem={1-9}00 --mem-per-cpu={1-6}00": .15,
           "-mcyclic -mblock -mplane={2-3} -mblock,pack -mblock,nopack": .3, "-w{own} -w{own},{own} -x{own} -r{0-2} -Camd -Cintel": .5}
# Nodes that come and go between the others: all that goes by a node's number has to follow
JOINERS = rows("""
root# scontrol create nodename=a0 cpus={1-4} state=future\nroot# scontrol create nodename=c[1-{1-9}0] cpus=2 state=future
root# scontrol create nodename=b0 cpus=4 gres=gpu:h{1-2}00:2 features=new state=future
root# scontrol delete nodename=a0\nroot# scontrol delete nodename=b0\nroot# scontrol delete nodename=c[1-10]
restart slurmctld""")
