#!/usr/bin/env python3
# SPDX-License-Identifier: Apache-2.0
"""Accounts through slurmrestd, which sends records as they came, where sacctmgr checks and completes them."""
# own
import os
import sys

sys.path.insert(0, os.path.join(os.path.dirname(os.path.realpath(__file__)), "..", "lib"))
import sldbd  # noqa: E402
import slrest  # noqa: E402
from sltest import DAEMONS, OURS, REL, VER, main, new_cluster, run, same, skip  # noqa: E402


def accounts():
    if VER < (23, 11) or not slrest.installed() or not sldbd.available(DAEMONS):
        return skip("all", "no slurmrestd with this API, or no database")
    c = new_cluster(start=False, conf=sldbd.ACCT)
    sldbd.accounted(c, DAEMONS, nodes=["c1"])
    sldbd.registered(c, REL)
    run(["sh", "-c", "sacctmgr -i add account ops; sacctmgr -i add user alice account=ops adminlevel=admin"], c=c)
    r = slrest.Rest(c, accounts=True)

    def shown(fields):
        return run(f"sacctmgr -nP show assoc account=phys format={fields}", c=c).out.splitlines()
    same(r.ask("POST", "accounts", {"accounts": [{"name": "phys", "description": "d", "organization": "o"}]})[0], 200, "an account is added")
    own = {"account": "phys", "cluster": "linux", "user": "", "parent_account": "ops", "shares_raw": 5}
    same((r.ask("POST", "associations", {"associations": [own]})[0], shown("account,user,share")), (200, ["phys||5"]),
         "and its association, which has an empty user")
    if OURS:        # stock loses the parent
        same(shown("parentname"), ["ops"], "below its parent")
        r.ask("POST", "accounts", {"accounts": [{"name": "chem", "description": "d", "organization": "o",
                                                 "associations": [{"account": "chem", "cluster": "linux", "user": "", "partition": ""}]}]})
        same(run("sacctmgr -nP show assoc account=chem format=parentname", c=c).out, "root\n", "an account comes with its association")
    r.ask("POST", "users", {"users": [{"name": "bob"}]})
    r.ask("POST", "associations", {"associations": [{"account": "phys", "cluster": "linux", "user": "bob", "parent_account": "phys"}]})
    same(sorted(shown("user")), ["", "bob"], "a user gets one there")
    before = shown("account,user,share,maxjobs")
    same((r.ask("POST", "associations", {"associations": r.ask("GET", "associations")[1]["associations"]})[0], shown("account,user,share,maxjobs")), (200, before),
         "what was shown can be sent back")
    if VER >= (26, 5):
        for what in ("account", "user", "qos"):
            same(r.ask("DELETE", f"{what}/nosuch")[0], 304, f"to delete no {what} changes nothing")
    same(r.ask("GET", "accounts")[0], 200, "slurmrestd still runs")
    r.end()


main(accounts)
