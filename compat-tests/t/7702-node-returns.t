#!/usr/bin/env python3
# SPDX-License-Identifier: Apache-2.0
"""A job has named a dynamic node, which is deleted and registers again."""
# own
# once
import os
import sys

sys.path.insert(0, os.path.join(os.path.dirname(os.path.realpath(__file__)), "..", "lib"))
from sltest import STOCK, check, main, new_cluster, ok, run, sbatch, skip, wait_for  # noqa: E402


def returns():
    if STOCK:
        return skip("all", "it is about our hold of jobs that no node can serve")
    c = new_cluster(start=False, conf={"MaxNodeCount": "4"}, node_lines="\n", part_lines="PartitionName=all Nodes=ALL Default=YES\n")
    c.net_up()
    c.start_munge()
    c.start_ctld()
    words = {node: ("-Z", "--conf", f"CPUs=1 RealMemory=1000 Port={port}") for node, port in (("c1", 6818), ("c2", 6828))}
    for node in words:
        c.start_node(node, *words[node])
    c.wait_idle(60, nodes=list(words))
    c.kill("c1")
    check("scontrol update node=c1 state=down reason=off", c=c)
    job = sbatch("-w c1 -o /dev/null", c=c, wrap="true")
    check("scontrol delete node=c1", c=c)
    ok(wait_for(lambda: run(f"squeue -h -j {job} -o %Q", c=c).out == "0\n", 20), "without its node the job is held")
    c.start_node("c1", *words["c1"])
    ok(wait_for(lambda: run(f"squeue -h -t all -j {job} -o %T", c=c).out == "COMPLETED\n", 20), "it runs as soon as the node is back")


main(returns)
