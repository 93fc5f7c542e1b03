#!/usr/bin/env python3
# SPDX-License-Identifier: Apache-2.0
"""Tasks end while srun still has their output to take, and input to give; or their file takes none."""
# own
# takes 25
import os
import sys
import threading

sys.path.insert(0, os.path.join(os.path.dirname(os.path.realpath(__file__)), "..", "lib"))
from slmachines import node_kill  # noqa: E402
from sltest import DAEMONS, check, main, new_cluster, ok, run, same, shared, skip, slurp, wait_for  # noqa: E402


def slow_reader():
    if "ours" not in DAEMONS.split(",")[-1]:
        return skip("a slow reader", "stock's nodes lose the end of the output")
    c = new_cluster(nodes=["c1", "c2"])
    for size in (300000, 1500000, 2000000, 2500000):
        check(["sh", "-c", f"yes {'x' * 99} | srun -p normal -N2 head -c {size} | (sleep 2; wc -c)"], f"{size} bytes a task",
              out=f"{2 * size}\n", err=None, c=c)


def node_fails():
    c = new_cluster(nodes=["c1"], conf={"EioTimeout": "10"})
    line = "(timeout -s KILL 40 srun -p normal sh -c 'head -c 3000000 /dev/zero; touch wrote'; echo $? >status) | " \
        "(until test -e go; do sleep .1; done; cat >/dev/null)"
    user = threading.Thread(target=run, args=(["sh", "-c", line],), kwargs={"c": c, "timeout": 100})
    user.start()
    wait_for(lambda: os.path.exists(shared("wrote", c)), 10)
    user.join(2)
    node_kill(c, "c1")
    check("scontrol update node=c1 state=down reason=off", c=c)
    check("touch go", c=c)
    user.join()
    ok(int(slurp(shared("status", c))) != 137, "srun ends when a node fails that had only output left")


def full_disk():
    if "ours" not in DAEMONS.split(",")[-1]:
        return skip("a full disk", "only our nodes' log is looked at")
    c = new_cluster(nodes=["c1"])
    os.symlink("/dev/full", shared("full.0", c))
    run("srun -p normal -w c1 -l -o full.%t seq 10000", c=c)
    same(slurp(c.path("log", "slurmd-c1.log")).count("output of the tasks is lost"), 1, "the log says once that labelled output is lost")


main(slow_reader, node_fails, full_disk)
