#!/usr/bin/env python3
# SPDX-License-Identifier: Apache-2.0
"""ContainerPath: a step takes away the directories that it made, and no user drains a node by what he does to them."""
# own
# once
import glob
import os
import sys

sys.path.insert(0, os.path.join(os.path.dirname(os.path.realpath(__file__)), "..", "lib"))
from sltest import DAEMONS, check, main, new_cluster, ok, run, same, sbatch, shared, skip, wait_end, wait_for, wait_nodes  # noqa: E402

ALICE, BOB = 20001, 20002


def container_path() -> None:
    if DAEMONS != "ours":
        return skip("ContainerPath", "stock makes these directories as root")
    c = new_cluster(start=False)
    top = shared("top", c)
    os.mkdir(top)
    os.chmod(top, 0o1777)
    options = f"-p normal -w c1 --container={shared('', c)}"

    def oci(path: str) -> None:
        for conf in glob.glob(c.path("etc", "*", "slurm.conf")):
            with open(os.path.join(os.path.dirname(conf), "oci.conf"), "w") as f:
                f.write(f'ContainerPath={path}\nIgnoreFileConfigJson=true\nRunTimeRun="%@"\n')

    def fails(why: str, node: str, more: str = "") -> None:
        j = sbatch(f"{options} --no-requeue -o /dev/null {more}", wrap="true", c=c, user="alice")
        same(wait_end(j, c=c), "FAILED", why)
        same(wait_nodes({"c1": node}, 5, c), True, f"and the node is {node}")
        run("scontrol update nodename=c1 state=resume", c=c)

    oci(f"{top}/%j/%s/task-%t/")
    c.start(nodes=["c1"])
    words = ["it's", "'; echo more '", "$(echo x)"]
    check(["srun", *options.split(), "printf", "%s\\n", *words], "quotes in arguments", out="\n".join(words) + "\n", c=c, user="alice")
    ok(wait_for(lambda: not os.listdir(top), 10), "the directories of job, step and task are gone", os.listdir(top))

    oci(f"{top}/%u/%j")
    own = f"{top}/alice"
    os.mkdir(own, 0o700)
    os.chown(own, ALICE, -1)
    check(f"srun {options} true", c=c, user="alice")
    ok(wait_for(lambda: not os.listdir(own), 10) and os.path.isdir(own), "one that was there before stays")

    os.chmod(own, 0o777)
    fails("a user has opened her directory to all", "idle")
    os.chown(own, BOB, -1)
    fails("another user has taken its name", "idle")
    oci("%Z/boxes")
    fails("it is where the job runs, and she may not write there", "idle", "-D /")
    oci("/boxes/%u")
    fails("the site has named a place that nobody may write to", "drained")


main(container_path)
