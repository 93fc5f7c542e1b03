#!/usr/bin/env python3
# SPDX-License-Identifier: Apache-2.0
"""The groups of a job whose user has chosen another one (newgrp, sg), or has just been given one."""
# own
import glob
import os
import sys

sys.path.insert(0, os.path.join(os.path.dirname(os.path.realpath(__file__)), "..", "lib"))
from sltest import REL, STOCK, main, new_cluster, ok, run, same, shared, skip, slurp, wait_for  # noqa: E402

NEWGRP = "setpriv --reuid=alice --regid=quantum --init-groups "


def other_group(c, how):
    """Only alice's primary group may enter a directory."""
    own = shared("own", c)
    os.mkdir(own)
    os.chown(own, 0, 20001)
    os.chmod(own, 0o770)
    same(run(NEWGRP + "srun id -G", c=c).out, "20010 20001\n", f"{how}: a task has the chosen group and the primary one")
    r = run(NEWGRP + f"sbatch --wait -o {own}/out --wrap 'id -G'", c=c)
    same(slurp(f"{own}/out", 5), "20010 20001\n", f"{how}: so has a script, and its output file is opened with them", r)
    r = run(NEWGRP + f"salloc sbcast /etc/hosts {own}/hosts", c=c)
    ok(os.path.exists(f"{own}/hosts"), f"{how}: sbcast writes there", r)


def joined(c):
    if STOCK and REL == "22.05":
        return skip("a reconfigure takes up a new membership", "not on the daemons of 22.05")
    same(run("srun id -G", c=c, user="bob").out, "20002\n", "bob has one group")
    for path in glob.glob(c.path("etc", "sys", "*", "group")):
        with open(path, "a") as f:
            f.write("late:x:20020:bob\n")
    run("scontrol reconfigure", c=c)
    ok(wait_for(lambda: run("srun id -G", c=c, user="bob").out == "20002 20020\n", 10, 1), "after a reconfigure his jobs have the one that he has joined")


def groups():
    c = new_cluster()
    other_group(c, "groups from the controller")
    joined(c)
    other_group(new_cluster(conf={"LaunchParameters": "disable_send_gids"}), "groups from the node")


main(groups)
