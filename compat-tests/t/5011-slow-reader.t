#!/usr/bin/env python3
# SPDX-License-Identifier: Apache-2.0
"""Tasks end while srun still has their output to take, and input to give."""
# own
# takes 15
import os
import sys

sys.path.insert(0, os.path.join(os.path.dirname(os.path.realpath(__file__)), "..", "lib"))
from sltest import DAEMONS, check, main, new_cluster, skip  # noqa: E402


def slow_reader():
    if "ours" not in DAEMONS.split(",")[-1]:
        return skip("a slow reader", "stock's nodes lose the end of the output")
    c = new_cluster(nodes=["c1", "c2"])
    for size in (300000, 1500000, 2000000, 2500000):
        check(["sh", "-c", f"yes {'x' * 99} | srun -p normal -N2 head -c {size} | (sleep 2; wc -c)"], f"{size} bytes a task",
              out=f"{2 * size}\n", err=None, c=c)


main(slow_reader)
