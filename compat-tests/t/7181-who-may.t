#!/usr/bin/env python3
# SPDX-License-Identifier: Apache-2.0
"""Who sees and ends a reservation that names no users, and who sees a job whose account was changed."""
# own
# once
# takes 25
import os
import sys

sys.path.insert(0, os.path.join(os.path.dirname(os.path.realpath(__file__)), "..", "lib"))
import slcluster  # noqa: E402
import sldbd  # noqa: E402
from sltest import OURS, Result, job, main, new_cluster, ok, run, same, sbatch, skip, wait_for  # noqa: E402

CLIENT = "26.05"
PARTS = "PartitionName=all Default=YES Nodes=c[1,3] DefMemPerCPU=10\n"
c: slcluster.Cluster = None


def ask(line: str, user: str | None = None) -> Result:
    return run(line, c=c, rel=CLIENT, user=user)


def must(line: str, user: str | None = None) -> None:
    r = ask(line, user)
    ok(r.rc == 0, f"{user or 'root'}: {line}", r)


def start(**conf: str) -> None:
    global c
    c = new_cluster(start=False, part_lines=PARTS, conf={**sldbd.ACCT, **conf})
    sldbd.accounted(c, "ours", nodes=["c1"])
    sldbd.registered(c, CLIENT)
    for text in ("account phys,bio", "user alice account=phys", "user bob account=bio"):
        must("sacctmgr -i add " + text)


def reserve(name: str, who: str) -> None:
    must(f"scontrol create reservationname={name} starttime=now+1hour duration=10 nodes=c1 flags=user_delete,daily,overlap {who}")


def reservations(user: str) -> list[str]:
    return sorted(line.split()[0] for line in ask("sinfo -hT", user).out.splitlines())


def reservations_without_users() -> None:
    start(PrivateData="reservations")
    for name, who in (("account", "accounts=phys"), ("others", "accounts=-phys"), ("qos", "qos=normal"),
                      ("partition", "allowedpartitions=all"), ("user", "users=alice")):
        reserve(name, who)
    same(reservations("alice"), ["account", "user"], "a user sees those that name her or her account")
    same(reservations("bob"), ["others"], "and nobody else does")
    for name in ("account", "qos", "partition"):
        same([ask(f"scontrol {order}", "bob").rc for order in (f"update reservationname={name} skip", f"delete reservationname={name}")],
             [1, 1], f"a stranger neither skips nor deletes the reservation '{name}'")
    must("scontrol update reservationname=account skip", "alice")
    must("scontrol delete reservationname=account", "alice")
    c.stop()


def queue(user: str) -> list[str]:
    return ask("squeue -h -o %i", user).out.split()


def label_follows_account() -> None:
    start(PrivateData="jobs", AccountingStorageEnforce="associations", MCSPlugin="mcs/account", MCSParameters="ondemand,noselect,privatedata")
    must("sacctmgr -i add user alice account=bio")
    j = sbatch("-H -A bio --mcs-label=bio", wrap="true", c=c, rel=CLIENT, user="alice")
    plain = sbatch("-H -A bio", wrap="true", c=c, rel=CLIENT, user="alice")
    same(sorted(queue("bob")), [j, plain], "those of an account see its job")
    ask(f"scontrol update jobid={j} account=phys qos=none partition=none", "alice")
    same(job(j, c, rel=CLIENT)["MCS_label"], "bio", "an update that fails leaves the label")
    must(f"scontrol update jobid={j},{plain} account=phys", "alice")
    same([job(one, c, rel=CLIENT)["MCS_label"] for one in (j, plain)], ["phys", "N/A"], "a label follows the account, and none stays none")
    same(queue("bob"), [plain], "the former account does not see the job any more")
    ok(wait_for(lambda: ask(f"sacct -anPX -j {j} -o account,mcslabel").out == "phys|phys\n"), "the accounts have the new label")


def job_that_has_lost_access() -> None:
    must("sacctmgr -i add account astro parent=phys")
    must("sacctmgr -i add user bob account=astro")
    reserve("tree", "accounts=phys")
    j = sbatch("-A astro --reservation=tree", wrap="true", c=c, rel=CLIENT, user="bob")
    r = ask("scontrol update reservationname=tree accounts=bio")
    ok(r.rc == 1 and f"JobId={j}" in r.err, "an update does not shut a job out", r)
    must("sacctmgr -i modify account astro set parent=root")
    must("scontrol update reservationname=tree duration=20")


if OURS and slcluster.installed(CLIENT):
    main(reservations_without_users, label_follows_account, job_that_has_lost_access)
else:
    main(lambda: skip("rights", "it takes our controller: that of Slurm has these faults up to 26.05.6"))
