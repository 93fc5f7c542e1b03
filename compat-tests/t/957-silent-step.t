#!/usr/bin/env python3
# SPDX-License-Identifier: Apache-2.0
"""Who looks at a job whose slurmstepd stands still does its node no harm."""
from __future__ import annotations

import glob
import http.client
import json
import os
import signal
import socket
import sys
import time
from typing import Any

sys.path.insert(0, os.path.join(os.path.dirname(os.path.realpath(__file__)), "..", "lib"))
import slframe  # noqa: E402
from sltest import (DAEMONS, fields, job, main, new_cluster, ok, processes, run, same, sbatch, skip, slurp, wait_end,  # noqa: E402
                    wait_for, wait_state)

# own
# once
# takes 20


def looked_at(c: Any, jid: str) -> dict[str, Any]:
    """What the page is told of a job."""
    h = http.client.HTTPConnection("controller")
    h.sock = slframe.connect(c, "a", 9090, timeout=30)
    h.request("GET", f"/api/job?id={jid}")
    return json.loads(h.getresponse().read())


def stopped_job(c: Any) -> tuple[str, int]:
    """A job, and its slurmstepd, which is stopped."""
    jid = sbatch("-p normal -w c1 -o none", c=c, user="alice", wrap="exec sleep 900")
    wait_state(jid, "RUNNING", 30, c)
    wait_for(lambda: processes("sleep 900", c), 30)     # slurmstepd has its name before it has a socket or a task
    stepd = wait_for(lambda: processes(rf"slurmstepd: \[{jid}\.batch\]", c), 30)[0]
    os.kill(stepd, signal.SIGSTOP)
    return jid, stepd


def stands_still() -> None:
    if "ours" not in DAEMONS:
        return skip("a job that is looked at", "stock has no page")
    c = new_cluster(nodes=["c1"], conf={"SlurmctldParameters": "http_port=9090,http_open"})
    jid, stepd = stopped_job(c)
    try:
        ok(wait_for(lambda: "used" in looked_at(c, jid), 90, .2), "a look at the job ends without an answer")
        state = fields(run("scontrol -o show node c1", c=c).out)["State"]
        ok("*" not in state and "NOT_RESPONDING" not in state, "and its node is not taken for silent", state)
    finally:
        os.kill(stepd, signal.SIGCONT)
    run(["scancel", jid], c=c)
    ok(wait_end(jid, 60, c) == "CANCELLED", "the job ends when its slurmstepd goes on")


def asked_often() -> None:
    if "ours" not in DAEMONS:
        return skip("a restart beside a step that stands still", "stock's slurmd waits for it")
    c = new_cluster(nodes=["c1"], conf={"BatchStartTimeout": "2"})
    jid, stepd = stopped_job(c)
    try:
        for _ in range(100):    # as questions of slurmd that were given up
            with socket.socket(socket.AF_UNIX) as s:
                s.setblocking(False)
                s.connect_ex(glob.glob(c.path("spool", "c1", f"c1_{jid}.*"))[0])
        c.kill("c1")
        c.start_node("c1")
        wait_for(lambda: slurp(c.path("log", "slurmd-c1.log")).count("registered with the controller") > 1, 60)
        time.sleep(4)
        same((job(jid, c)["JobState"], job(jid, c)["Restarts"]), ("RUNNING", "0"), "a new slurmd finds a step that many questions wait for")
    finally:
        os.kill(stepd, signal.SIGCONT)
    run(["scancel", jid], c=c)
    ok(wait_for(lambda: not processes("sleep 900", c), 30), "and ends it")


main(stands_still, asked_often)
