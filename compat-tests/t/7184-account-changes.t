#!/usr/bin/env python3
# SPDX-License-Identifier: Apache-2.0
"""The tree of accounts: what is below root, a parent that stays, and a coordinator's MinPrioThreshold."""
# own
# takes 15
import os
import sys

sys.path.insert(0, os.path.join(os.path.dirname(os.path.realpath(__file__)), "..", "lib"))
import slcluster  # noqa: E402
import sldbd  # noqa: E402
from sltest import OURS, REL, VER, check, main, new_cluster, ok, run, same, skip  # noqa: E402

c: slcluster.Cluster = None


def order(text: str, user: str | None = None) -> None:
    check("sacctmgr -i " + text, c=c, user=user, err=None)


def rows(text: str) -> list[str]:
    return sorted(run("sacctmgr -nP show assoc " + text, c=c).out.splitlines())


def start() -> None:
    global c
    c = new_cluster(start=False, conf=sldbd.ACCT)
    sldbd.Dbd(c, "ours" if OURS else REL).start()
    for text in ("cluster linux", "qos high", "account phys", "account astro parent=phys", "user alice account=astro",
                 "user bob account=phys", "coordinator account=phys names=bob"):
        order("add " + text)


def below_root() -> None:
    same(rows("account=root withsubaccounts format=account,user"), rows("format=account,user"), "everything is below root")


def same_parent() -> None:
    order("modify account astro set parent=phys grpjobs=3")
    same(rows("account=astro format=user,grpjobs"), ["alice|", "|3"], "a limit is set though the parent stays")
    order("modify account astro set parent=phys qos+=high")
    same(rows("user=alice format=qos"), ["high,normal"], "and so is a QOS")
    r = run("sacctmgr -i modify account astro set parent=phys", c=c)
    ok("Nothing modified" in r.out or "has not changed" in r.err, "the same parent alone is no change", str(r))
    run("sacctmgr -i modify account phys set parent=astro grpjobs=3", c=c)
    same(rows("account=phys format=user,grpjobs"), ["bob|", "|"], "a parent that is refused takes the limit along")


def threshold() -> None:
    def after(value: int) -> list[str]:
        run(f"sacctmgr -i modify account astro set minpriothresh={value}", c=c, user="bob")
        return rows("user=alice format=minpriothreshold")
    order("modify account phys set minpriothresh=100")
    same(after(10), ["100"], "a coordinator cannot lower MinPrioThreshold below the parent's")
    same(after(200), ["200"], "he can raise it")
    same(after(100), ["100"], "and go back to the parent's")
    order("modify account astro set minpriothresh=10")
    same(after(5), ["10"], "one that is below the parent's goes no lower")
    same(after(20), ["20"], "but higher")


if OURS or VER >= (26, 11):
    main(start, below_root, same_parent, threshold)
else:
    main(lambda: skip("changes of accounts", "Slurm has these faults before 26.11"))
