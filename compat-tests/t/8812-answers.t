#!/usr/bin/env python3
# SPDX-License-Identifier: Apache-2.0
"""What the page is told: why a job failed, what it used, who uses the machine, which nodes are broken."""
from __future__ import annotations

import http.client
import json
import os
import sqlite3
import sys
import time
from typing import Any

sys.path.insert(0, os.path.join(os.path.dirname(os.path.realpath(__file__)),
                                "..", "lib"))
from sltest import *  # noqa: E402,F403
import sldbd  # noqa: E402
import slframe  # noqa: E402
import slrest  # noqa: E402

# own
HOUR = 3600


def told(c: Any, path: str, token: str) -> tuple[int, Any]:
    """(status, what the JSON says)"""
    h = http.client.HTTPConnection("slurmctld", timeout=30)
    h.sock = slframe.connect(c, "a", 9090, timeout=30)
    h.request("GET", "/api/" + path, headers={"Authorization": "Bearer " + token})
    r = h.getresponse()
    text = r.read().decode()
    h.close()
    return r.status, json.loads(text) if r.status == 200 else text


def jobs(c: Any, token: str) -> dict[str, str]:
    """One job of each fate, and what is said of it while the controller knows it."""
    ids = {
        "code": sbatch("-p normal -t 10 --mem=100 -J '<b>x</b>' -o /dev/null", c=c, user="alice", wrap="srun true; exit 3"),
        "signal": sbatch("-p normal -t 10 -o /dev/null", c=c, user="alice", wrap="kill -SEGV $$"),
        "away": sbatch("-p normal -t 10 -o %x-%j.log -J away", c=c, user="alice", wrap="sleep 300"),
    }
    wait_state(ids["away"], "RUNNING", 30, c=c)
    check(f"scancel {ids['away']}", c=c)
    for j in ids.values():
        wait_end(j, 40, c=c)
    ended = f"sacct -n -X -P -o state -j {','.join(ids.values())}"
    wait_for(lambda: "RUNNING" not in run(ended, c=c).out, 30, .3)
    fates(c, ids, token, "of a job that the controller has")
    return ids


def fates(c: Any, ids: dict[str, str], token: str, when: str) -> None:
    _, j = told(c, "job?id=" + ids["code"], token)
    same((j["state"], j["exit"] >> 8, j["name"], j["user"]), ("FAILED", 3, "<b>x</b>", "alice"), f"exit code, {when}")
    same((j["limit"], j["mem"] >> 20, [s["step"] for s in j["steps"]]), (10, 100, ["batch", "0"]),
         f"what it asked for, and its steps, {when}")
    ok(0 < j["used"]["mem"] < 100 << 20 and j["used"]["elapsed"] < 60, f"what it used, {when}", j["used"])
    _, j = told(c, "job?id=" + ids["signal"], token)
    same((j["state"], j["exit"] & 127), ("FAILED", 11), f"signal, {when}")
    _, j = told(c, "job?id=" + ids["away"], token)
    same((j["state"], j["by"]), ("CANCELLED", "root"), f"who cancelled it, {when}")
    ok(j["out"].endswith("%x-%j.log") and j["workdir"][0] == "/", f"where its output is, {when}", j["out"])


def forgotten(c: Any, ids: dict[str, str], token: str, other: str) -> None:
    """The same from the accounts."""
    wait_for(lambda: run(f"squeue -h -t all -j {ids['away']}", c=c).out == "", 60, .5)
    fates(c, ids, token, "of one that it forgot")
    same(told(c, "job?id=99999", token)[0], 404, "a job that never was")
    c.write_conf(PrivateData="jobs,usage")
    run("scontrol reconfigure", c=c)
    same((told(c, "job?id=" + ids["code"], token)[0], told(c, "job?id=" + ids["code"], other)[0]), (200, 404),
         "PrivateData: its owner sees it, another user does not")
    same([[u["name"] for u in told(c, "usage", t)[1]["users"]] for t in (token, other)], [["alice"], []],
         "and each his own use of the machine")


def used(c: Any, token: str) -> None:
    """Hours that the accounting service has added up."""
    now = int(time.time())
    hour = now - now % HOUR
    db = sqlite3.connect(c.path("state", "slurm_acct_db.sqlite"), timeout=30)
    assoc = db.execute("SELECT id FROM assoc WHERE user='alice'").fetchone()[0]
    db.execute("INSERT OR REPLACE INTO usage SELECT id,0,0,?,?,0,1,7200 FROM cluster", (hour - HOUR, assoc))
    db.commit()
    db.close()
    _, u = told(c, "usage", token)
    same([(r["name"], r["today"]) for r in u["users"]], [("alice", 7200)], "who used the machine today")
    same([(r["name"], r["month"]) for r in u["in_accounts"]], [("phys", 7200)], "and from which account this month")


def broken(c: Any, token: str) -> None:
    check("scontrol update nodename=c2 state=drain reason='fan broken'", c=c)
    n = {n["name"]: n for n in told(c, "nodes", token)[1]}
    same((n["c2"]["reason"], n["c2"]["by"], n["c2"]["since"] > time.time() - 600), ("fan broken", "root", True),
         "why a node is out of service, who said so, since when")
    ok("by" not in n["c1"], "and nothing of one that works", n["c1"])


def answers() -> None:
    if STOCK:
        return skip("the page", "stock has none")
    os.environ["TZ"] = f"NOON{time.gmtime().tm_hour - 12:+d}"      # the last hour belongs to today, whenever the test runs
    c = new_cluster(start=False, conf={**sldbd.ACCT, "SlurmctldParameters": "http_port=9090", "MinJobAge": "12",
                                       "AuthAltTypes": "auth/jwt", "AuthAltParameters": "jwt_key={dir}/jwt.key"})
    key = slrest.write_key(c)
    c.start(nodes=["c1", "c2"], wait=0)
    c.wait_idle(60, nodes=["c1", "c2"])
    check("sacctmgr -i add account phys", c=c, out=None)
    check("sacctmgr -i add user alice account=phys", c=c, out=None)
    alice, bob = slrest.token(key, sun="alice"), slrest.token(key, sun="bob")
    used(c, alice)
    ids = jobs(c, alice)
    broken(c, alice)
    forgotten(c, ids, alice, bob)


main(answers)
