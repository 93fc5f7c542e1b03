#!/usr/bin/env python3
# SPDX-License-Identifier: Apache-2.0
"""health_check_report: a slurmd of Slurm 26.05 tells its HealthCheckProgram what the controller thinks of the node."""
# own
import os
import sys

sys.path.insert(0, os.path.join(os.path.dirname(os.path.realpath(__file__)), "..", "lib"))
from sltest import DAEMONS, REL, main, new_cluster, ok, run, shared, site_program, skip, slurp, wait_for  # noqa: E402


def verdicts():
    if REL != "26.05":
        return skip("health_check_report", "only 26.05 has the word")
    c = new_cluster(f"{DAEMONS},c1={REL}", start=False, conf={"SlurmctldParameters": "health_check_report", "DebugFlags": "NO_CONF_HASH"})
    c.write_conf(HealthCheckProgram=site_program("health", "echo $SLURM_NODE_IS_HEALTHY >>said", c), HealthCheckInterval="1")
    c.start(nodes=["c1"], clients=[REL])
    ok(wait_for(lambda: "yes" in slurp(shared("said", c))), "a node that serves is healthy")
    run("scontrol update nodename=c1 state=drain reason=x", c=c)
    ok(wait_for(lambda: "no" in slurp(shared("said", c))), "a drained one is not")


main(verdicts)
