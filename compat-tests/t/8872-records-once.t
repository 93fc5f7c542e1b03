#!/usr/bin/env python3
# SPDX-License-Identifier: Apache-2.0
"""A stock slurmdbd does not hear of a suspension again when slurmctld is restarted right after it."""
# own
# once
# takes 25
import os
import sys

sys.path.insert(0, os.path.join(os.path.dirname(os.path.realpath(__file__)), "..", "lib"))
import sldbd  # noqa: E402
from sltest import DAEMONS, like, main, new_cluster, run, sbatch, shared, skip, slurp, wait_for  # noqa: E402

STOCK_SERVICE = "26.05"


def suspended_once():
    if DAEMONS != "ours" or not sldbd.available(STOCK_SERVICE):
        return skip("a suspension before a restart", "it takes our daemons and a stock slurmdbd")
    c = new_cluster(start=False, conf=sldbd.ACCT)
    sldbd.accounted(c, STOCK_SERVICE, nodes=["c1"])

    def ask(line):
        return run(line, c=c, rel=STOCK_SERVICE).out

    def all_told():
        wait_for(lambda: "DBD Agent queue size: 0" in ask("sdiag"), 60, .05)
    j = sbatch("-p normal -w c1 -o none", wrap="echo >began; sleep 200", c=c, rel=STOCK_SERVICE)
    slurp(shared("began", c), 30)
    ask(f"scontrol suspend {j}")
    all_told()
    c.kill("slurmctld")
    c.start_ctld()
    ask(f"scontrol resume {j}")
    all_told()
    like(ask(f"sacct -anPX -j {j} -o state,suspended"), r"^RUNNING\|00:\d\d:\d\d$", "the job was suspended for a short time")


main(suspended_once)
