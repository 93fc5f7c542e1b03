#!/usr/bin/env python3
# SPDX-License-Identifier: Apache-2.0
"""sbatch --reboot: the job waits until its nodes have booted.  HealthCheckNodeState=REBOOT_ONLY."""
# own
import os
import sys
import time

sys.path.insert(0, os.path.join(os.path.dirname(os.path.realpath(__file__)),
                                "..", "lib"))
from sltest import *  # noqa: E402,F403

AFTER_REBOOT = {"HealthCheckProgram": "{dir}/shared/health", "HealthCheckInterval": "300", "HealthCheckNodeState": "REBOOT_ONLY"}


def site(**conf):
    """Two nodes whose programs note that they have run."""
    c = new_cluster(start=False, conf={"RebootProgram": "{dir}/shared/reboot", **conf})
    for name in ("reboot", "health"):
        with open(shared(name, c), "w") as f:
            f.write(f"#!/bin/sh\n/bin/hostname >>{shared(name, c)}.ran\n")
        os.chmod(shared(name, c), 0o755)
    c.start(nodes=["c1", "c2"], clients=[REL])
    return c


def ran(c, name):
    return sorted(slurp(shared(name + ".ran", c)).split())


def daemon_again(c, node, *flags):
    c.kill(node)
    time.sleep(2)               # seconds are all that the controller compares
    c.start_node(node, *flags)


def comes_back():
    c = site(ResumeTimeout="300", **(AFTER_REBOOT if VER >= (26, 5) else {}))
    check("sbatch -p normal --reboot --wrap true", "users may not", rc=1, err=rx("permission denied"), c=c, user="alice")
    j = sbatch("-p normal -w c[1-2] --mem=100 --reboot -o job.ran", wrap="echo ran", c=c)
    ok(wait_for(lambda: ran(c, "reboot") == ["c1", "c2"], 30), "RebootProgram runs on the job's nodes", ran(c, "reboot"))
    same(state(j, c), "CONFIGURING", "the job waits")
    daemon_again(c, "c1", "-b")
    daemon_again(c, "c2")
    if OURS:
        ok(wait_for(lambda: "POWERING_UP" not in run("scontrol show node c1", c=c).out, 30), "one node has booted")
        c.kill("slurmctld")
        c.start_ctld()
        check("scontrol reconfigure", out="", c=c)
    time.sleep(2)
    same((state(j, c), ran(c, "job")), ("CONFIGURING", []), "a new daemon on the other is no boot")
    daemon_again(c, "c2", "-b")
    same((wait_end(j, 90, c=c), ran(c, "job")), ("COMPLETED", ["ran"]), "the job runs when both have booted")
    same(wait_nodes({"c1": "idle", "c2": "idle"}, 30, c), True, "the nodes serve")
    same(ran(c, "reboot"), ["c1", "c2"], "each was rebooted once")
    if VER >= (26, 5):
        ok(wait_for(lambda: ran(c, "health") == ["c1", "c2"], 20), "REBOOT_ONLY: and checked once", ran(c, "health"))


def asked_later():
    """Stock would reboot the node under the other job."""
    c = site()
    first = sbatch("-p normal -w c1 -n1 --mem=100 -o none", wrap="sleep 100", c=c)
    j = sbatch("-p normal -w c1 -n1 --mem=100 -H -o none", wrap="true", c=c)
    check(f"scontrol update jobid={j} Reboot=yes", out="", c=c)
    run(f"scontrol release {j}", c=c)
    ok(wait_for(lambda: job(j, c).get("Reason") == "Resources", 30), "with Reboot=yes a job waits for a node of its own", job(j, c))
    run(f"scancel {first}", c=c)
    ok(wait_for(lambda: ran(c, "reboot") == ["c1"], 30), "which is then rebooted", job(j, c))


def stays_away():
    """Stock takes such a node for powered down, also where nothing could wake it."""
    c = site(ResumeTimeout="2")
    j = sbatch("-p normal -w c1 --mem=100 --reboot -o none", wrap="true", c=c)
    ok(wait_for(lambda: job(j, c).get("Restarts") == "1", 90), "a node that does not boot: the job is requeued", job(j, c))
    like(run("scontrol show node c1", c=c).out, r"State=DOWN(?s:.*)Reason=.*reboot timed out", "and the node is down")
    run(f"scancel {j}", c=c)
    check("scontrol update nodename=c1 state=resume", out="", c=c)
    same(wait_nodes({"c1": "idle"}, 60, c), True, "until it is given back")


main(comes_back, *[asked_later, stays_away] * (OURS and VER >= (26, 5)))
