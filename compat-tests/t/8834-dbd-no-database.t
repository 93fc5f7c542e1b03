#!/usr/bin/env python3
# SPDX-License-Identifier: Apache-2.0
"""A stock slurmdbd has lost its MariaDB: slurmctld's log names that, and the records arrive when MariaDB is back."""
# own
# once
import os
import sys

sys.path.insert(0, os.path.join(os.path.dirname(os.path.realpath(__file__)), "..", "lib"))
import sldbd  # noqa: E402
from sltest import REL, like, main, new_cluster, ok, run, sbatch, skip, slurp, wait_for  # noqa: E402


def no_database() -> None:
    if not sldbd.available(REL):
        return skip("a slurmdbd without its database", "there is no stock slurmdbd")
    c = new_cluster(conf=sldbd.ACCT, start=False)
    dbd, log = sldbd.accounted(c, REL, nodes=["c1"]), c.path("log", "slurmctld.log")
    ok(sldbd.registered(c, REL), "the service knows the cluster")
    c.kill("slurmctld", wait=20)
    c.kill("mariadbd", wait=60)
    before = len(slurp(log))
    c.start_ctld()
    wait_for(lambda: "error: " in slurp(log)[before:], 30)
    like(slurp(log)[before:], "error: .*Unable to connect to database", "the log has the service's reason")
    j = sbatch("-p normal -o /dev/null", c=c, wrap="true")
    dbd.start_db()
    ok(wait_for(lambda: run(f"sacct -nXP -j {j} -o state", c=c).out == "COMPLETED\n", 90, .5), "the service gets what it has missed")


main(no_database)
