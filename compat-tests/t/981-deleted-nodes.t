#!/usr/bin/env python3
# SPDX-License-Identifier: Apache-2.0
"""A dynamic node that was deleted comes back under its name as a new one."""
import os
import sys

sys.path.insert(0, os.path.join(os.path.dirname(os.path.realpath(__file__)),
                                "..", "lib"))
from sltest import *  # noqa: E402,F403

# own
C = new_cluster(start=False, conf={"MaxNodeCount": "20", "TreeWidth": "65533"})


def shown(name):
    return fields(run(f"scontrol -o show node {name}", c=C).out)


def registered():
    """slurmd -Z, twice."""
    C.start(nodes=["c1"], clients=[REL], wait=0)
    rel = C.meta["nodes"]["c2"]
    os.makedirs(C.path("spool", "dyn1"))
    for turn in ("first", "second"):
        C.spawn("c2", rel, "a", "dyn1", [C.program(rel, "slurmd"), "-D", "-N", "dyn1", "-Z", "--conf",
                                         f"CPUs=2 RealMemory=500 Feature={turn} Port=6858 NodeAddr=192.168.4.160"])
        ok(wait_for(lambda: shown("dyn1").get("State", "").startswith("IDLE"), 30), f"{turn}: it registers", shown("dyn1"))
        n = shown("dyn1")
        same((n.get("State"), n.get("AvailableFeatures"), n.get("Comment")), ("IDLE+DYNAMIC_NORM", turn, None),
             "as a dynamic node without a past")
        run("scontrol update nodename=dyn1 comment=old", c=C)
        C.kill("c2")
        same(run("scontrol delete nodename=dyn1", c=C).rc, 0, "it is deleted")
        same(shown("dyn1"), {}, "and gone")


def made():
    """scontrol create, in the cloud."""
    states = []
    for cpus in (1, 2):
        same(run(f"scontrol create nodename=dyn2 cpus={cpus} state=cloud", c=C).rc, 0, "a node of the cloud is made")
        wait_for(lambda: "POWERED_DOWN" in shown("dyn2").get("State", ""), 5)
        n = shown("dyn2")
        states.append(n.get("State"))
        same(n.get("CPUTot"), str(cpus), "as it was asked for")
        same(run("scontrol delete nodename=dyn2", c=C).rc, 0, "and deleted")
    ok(states[0] == states[1] and "CLOUD" in states[0], "in the state of a new one", states)


def there():
    return [f"dyn{n}" for n in range(3, 7) if shown(f"dyn{n}")]


def some():
    """Those of a list that can be deleted are."""
    run("scontrol create nodename=dyn[3-6] state=cloud", c=C)
    like(run("scontrol delete nodename=dyn[6-8]", c=C).err, r"failed to delete nodes dyn\[7-8\]", "the others are named")
    same(there(), ["dyn3", "dyn4", "dyn5"], "one is gone")


def again():
    C.kill("slurmctld")
    C.start_ctld()
    wait_for(lambda: shown("c1"), 30)


def kept():
    """What happens to one leaves the others, and the jobs that only wanted to avoid it."""
    if STOCK:
        return skip("nodes and the journal", "stock has none")
    C.meta["extra"] += "NodeName=dyn3 State=CLOUD\n"
    C.write_conf()
    run("scontrol reconfigure", c=C)
    same(there(), ["dyn3", "dyn4", "dyn5"], "one is written into slurm.conf")
    avoids = sbatch("-H -p normal -x dyn5 -o none", wrap="true", c=C)
    run("scontrol delete nodename=dyn5", c=C)
    os.unlink(C.path("state", "dynamic_nodes.conf"))
    again()
    same(there(), ["dyn3", "dyn4"], "the journal alone, as a backup has it, knows them")
    run(f"scontrol release {avoids}", c=C)
    same(wait_end(avoids, 30, c=C), "COMPLETED", "a job that excludes a deleted node runs", job(avoids, C))


if STOCK and VER < (23, 2):
    skip("dynamic nodes", "this release does not show them")
    done()
main(registered, made, some, kept)
