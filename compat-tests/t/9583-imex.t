#!/usr/bin/env python3
# SPDX-License-Identifier: Apache-2.0
"""switch/nvidia_imex: each job sees one channel, its own, on all of its nodes.  Also with daemons of Slurm on either side."""
# own
import glob
import os
import sys

sys.path.insert(0, os.path.join(os.path.dirname(os.path.realpath(__file__)), "..", "lib"))
from slmove import Site  # noqa: E402
from sltest import (DAEMONS, REL, VER, cancel_all, check, job, like, main, new_cluster, ok, run, same, sbatch, shared, skip, slurp,  # noqa: E402
                    wait_for, wait_state)

LOOK = "cd /dev/nvidia-caps-imex-channels && stat -c %n,%a,%t,%T *"
CONF = {"SwitchType": "switch/nvidia_imex", "DebugFlags": "NO_CONF_HASH", "PrologFlags": "Contain"}


def device(n):
    return f"channel{n},666,f0,{n}\n"


def channels(daemons):
    count = 2 if daemons.startswith("ours") else 3      # 24.11 counts channel 0, too
    c = new_cluster(daemons, start=False, conf={**CONF, "SwitchParameters": f"imex_channel_count={count},imex_dev_major=240"})
    c.start(nodes=["c1", "c3"], clients=[REL])

    def submit(options):
        return sbatch(f"-p normal --mem=10 -o %j {options}", wrap=f"({LOOK}); sleep 200", c=c, user="alice")

    def sees(j, n, nodes, name):
        wait_state(j, "RUNNING", 40, c)
        check(["srun", "--jobid", j, "--overlap", "sh", "-c", LOOK], f"{daemons}: {name}", out=device(n) * nodes, c=c, user="alice")
        # a slurmstepd of Slurm whose report finds no controller tries again after a minute
        wait_for(lambda: "sh" not in run(f"squeue -hs -j {j} -o %j", c=c).out.split())
    first = submit("-N2")
    sees(first, 1, 2, "a job has a channel")
    second = submit("-N2" if "c3" in daemons else "-N2 --stepmgr")
    sees(second, 2, 2, "the next has another")
    if not daemons.startswith("ours"):
        return cancel_all(c)
    same(slurp(shared(first, c), 10), device(1), "so has the script")
    if VER >= (25, 11):
        like(run(f"scontrol --json show resources {second}", c=c).out, r'"channel": \{[^}]*"number": 2', "which scontrol shows")
    c.kill("slurmctld", 9)
    c.start_ctld()
    third = submit("-w c1")
    ok(wait_for(lambda: job(third, c)["Reason"] == "NvidiaImexChannels"), "imex_channel_count: a third waits, after a crash too")
    run(f"scancel {first}", c=c)
    sees(third, 1, 1, "it gets the channel that is free again")
    site = Site(c)
    for move in (lambda: site.move_out(REL), site.move_in) if "c3" in daemons else ():
        site.stop()
        move()
        site.start()
        sees(second, 2, 2, "a channel moves with its job")
    cancel_all(c)


def all_of_them():
    if DAEMONS != "ours" or REL not in ("24.11", "26.05"):
        return skip("switch/nvidia_imex", "the test mixes the daemons itself, of releases whose packages have the plugin")
    if glob.glob("/dev/nvidia-caps-imex-channels/*"):
        return skip("switch/nvidia_imex", "this machine has real channels, which a slurmd of Slurm would remove")
    for daemons in ("ours", f"ours,c3={REL}", f"{REL},c3=ours"):
        channels(daemons)


main(all_of_them)
