#!/usr/bin/env python3
# SPDX-License-Identifier: Apache-2.0
"""What only we tell (hints, explanations, the page) keeps to PrivateData and to the levels of the accounts."""
import http.client
import json
import os
import sys

sys.path.insert(0, os.path.join(os.path.dirname(os.path.realpath(__file__)), "..", "lib"))
import sldbd  # noqa: E402
import slframe  # noqa: E402
import slrest  # noqa: E402
from sltest import OURS, check, done, main, new_cluster, ok, run, same, sbatch, skip, wait_for  # noqa: E402

# own
# once
c = key = None


def page(path, user):
    asks = http.client.HTTPConnection("slurmctld", timeout=30)
    asks.sock = slframe.connect(c, "a", 9090, timeout=30)
    asks.request("GET", "/api/" + path, headers={"Authorization": "Bearer " + slrest.token(key, sun=user)})
    text = asks.getresponse().read()
    asks.close()
    return json.loads(text)


def start():
    global c, key
    c = new_cluster(start=False, conf={**sldbd.ACCT, "AuthAltTypes": "auth/jwt", "AuthAltParameters": "jwt_key={dir}/jwt.key",
                                       "SlurmctldParameters": "http_port=9090,hints"})
    key = slrest.write_key(c)
    sldbd.accounted(c, "ours")
    for text in ("account phys,chem", "user alice account=phys", "user bob account=chem"):
        check(f"sacctmgr -i add {text}", c=c, out=None)


def hidden():
    run("scontrol update partition=quantum hidden=yes", c=c)
    said = run("sbatch -p xyz --wrap true", c=c, user="bob").err
    ok("normal" in said and "quantum" not in said, "a hint names no hidden partition", said)
    same([n["name"] for n in page("nodes", "bob")], ["c1", "c2", "c3", "c4"], "the page has none of its nodes")


def private():
    c.write_conf(PrivateData="jobs,nodes,partitions,reservations")
    check("scontrol reconfigure", c=c)
    for wrong in ("-p xyz", "-p normal -C xyz", "-p normal --mem=999G"):
        r = run(f"sbatch {wrong} --wrap true", c=c, user="bob")
        ok(r.rc and "hint" not in r.err, f"{wrong}: nothing is told of nodes and partitions", r)
    run("scontrol create reservation reservationname=secret users=root nodes=c[1-4] start=now duration=500", c=c)
    jid = sbatch("-p normal -J hers", wrap="true", c=c, user="alice")
    ask = f"scontrol -d show job {jid}"
    ok(wait_for(lambda: "are reserved (secret)" in run(ask, c=c).out), "root is told what a job waits for")
    said = run(ask, c=c, user="alice").out
    ok("needs 1 node" in said and "secret" not in said and "are reserved" not in said, "its owner is not", said)


def levels():
    def names():
        return [j["name"] for j in page("queue", "bob")["jobs"]]
    same(names(), [], "the page hides the jobs of others")
    check("sacctmgr -i add coordinator account=phys names=bob", c=c, out=None)
    ok(wait_for(lambda: names() == ["hers"]), "but not from their coordinator")
    same(page("nodes", "bob"), [], "who sees no nodes")
    check("sacctmgr -i modify user bob set adminlevel=operator", c=c, out=None)
    ok(wait_for(lambda: len(page("nodes", "bob")) == 6), "an operator does")


if not OURS:
    skip("all", "stock has no hints and no page")
    done()
main(start, hidden, private, levels)
