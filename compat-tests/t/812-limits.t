#!/usr/bin/env python3
# SPDX-License-Identifier: Apache-2.0
"""Accounts and QOS: defaults, limits with their reasons, fair share, and who may do what."""
import os
import re
import sys

sys.path.insert(0, os.path.join(os.path.dirname(os.path.realpath(__file__)),
                                "..", "lib"))
from sltest import *  # noqa: E402,F403
import sldbd  # noqa: E402

# own
ACCT = {"AccountingStorageType": "accounting_storage/slurmdbd",
        "AccountingStorageHost": ADDR["a"], "AccountingStorageEnforce": "limits,qos",
        "AccountingStorageTRES": "gres/qpu,license/mat", "Licenses": "mat:4",
        "AccountingStoragePass": "socket={dir}/munge/sock", "MpiDefault": "none",
        "PriorityType": "priority/multifactor", "PriorityWeightFairshare": "1000",
        "PriorityWeightQOS": "500", "PriorityDecayHalfLife": "1-0", "PriorityCalcPeriod": "1"}
USER, OTHER = "nobody", "daemon"
c = dbd = None


def mgr(cmd):
    r = run(f"sacctmgr -i {cmd}", c=c)
    if r.rc:
        diag(r)
    return r


def submit(args="", user=USER, wrap="sleep 100", want=0):
    """Job id, or the error."""
    r = run(["sbatch", "--parsable", "-p", "normal", "-o", "/dev/null", *args.split(),
             "--wrap", wrap], c=c, user=user, cwd="/")
    return r.out.strip() if not r.rc else r.err


def why(jid):
    return run(f"squeue -h -j {jid} -o %T,%r", c=c).out.strip()


def waits(jid, reason, name):
    ok(wait_for(lambda: re.fullmatch(f"PENDING,({reason})", why(jid)), 15, .2), name, why(jid))


def runs(jid, name):
    ok(wait_for(lambda: why(jid).startswith("RUNNING"), 15, .2), name, why(jid))


def clear():
    ids = run("squeue -h -o %i", c=c).out.split()
    if ids:
        run(["scancel", *ids], c=c)
    ok(wait_for(lambda: not run("squeue -h", c=c).out, 30, .3), "all are gone")


def start():
    global c, dbd
    ok(sldbd.available(REL), f"slurmdbd of {REL} and a database are installed")
    c = new_cluster(conf=ACCT, start=False)
    dbd = sldbd.Dbd(c, REL).start()
    mgr("add cluster linux")
    c.start()
    ok(wait_for(lambda: "cpu=" in run("sacctmgr -n -P list cluster format=TRES", c=c).out, 30, .3),
       "the cluster has registered")
    like(submit(), "Invalid account or account/partition combination specified",
         "who has no account may not submit")
    mgr("add account phys fairshare=10 description=p organization=o")
    mgr("add account bio fairshare=30 description=p organization=o")
    mgr(f"add user {USER} account=phys")
    mgr(f"add user {OTHER} account=bio")


def accounts():
    jid = submit()
    runs(jid, "who has one may, at once")
    like(run(f"scontrol show job {jid}", c=c).out, r"Account=phys QOS=normal",
         "in the default account and QOS")
    like(submit("-A bio"), "Invalid account", "not in another's account")
    like(submit("-q high"), "Invalid qos specification", "nor in a QOS that does not exist")
    mgr("add qos high priority=10")
    like(submit("-q high"), "Invalid qos specification", "nor in one that he was not given")
    clear()


def association():
    mgr(f"modify user {USER} set maxjobs=1 maxsubmitjobs=2")
    a, b = submit(), submit()
    runs(a, "MaxJobs: one runs")
    waits(b, "AssocMaxJobsLimit", "the other waits")
    like(submit(), r"AssocMaxSubmitJobLimit(.|\n)*violates accounting/QOS policy",
         "MaxSubmitJobs: a third is refused")
    run(f"scancel {a}", c=c)
    runs(b, "when the first is gone the next one runs")
    clear()
    mgr(f"modify user {USER} set maxjobs=-1 maxsubmitjobs=-1")
    mgr("modify account phys set grptres=cpu=2")
    a, b = submit("-n2"), submit("-n1")
    runs(a, "GrpTRES: two CPUs")
    waits(b, "AssocGrpCpuLimit", "no third")
    like(submit("-n3", wrap="true") + why("1"), r"violates accounting|^\d+", "three")
    clear()
    mgr("modify account phys set grptres=cpu=-1 maxwall=10")
    jid = submit("-t 20")
    if re.match(r"\d+$", jid):
        waits(jid, "AssocMaxWallDurationPerJobLimit", "MaxWall")
    else:
        like(jid, "violates accounting", "MaxWall")
    clear()
    mgr("modify account phys set maxwall=-1 maxtrespernode=cpu=1")
    runs(submit("-N4 --exclusive --mem=100", user=OTHER), "others have all nodes")
    waits(submit("--exclusive --mem=100"), "AssocMaxCpuPerNode", "MaxTRESPerNode: a whole node is too much, whenever there is one")
    clear()
    mgr("modify account phys set maxtrespernode=cpu=-1")


def qos():
    mgr(f"modify user {USER} set qos+=high")
    mgr("modify qos high set maxtresperuser=cpu=1 maxjobsperuser=5")
    a, b = submit("-q high"), submit("-q high")
    runs(a, "a QOS that he was given")
    waits(b, "QOSMaxCpuPerUserLimit", "with a limit for each user")
    c2 = submit()
    runs(c2, "his jobs elsewhere do not count")
    clear()
    mgr("modify qos high set flags=DenyOnLimit")
    like(submit("-q high -n2"), r"QOSMaxCpuPerUserLimit(.|\n)*violates accounting",
         "DenyOnLimit: what could never run is refused")
    mgr("modify qos high set flags-=DenyOnLimit grpjobs=0")
    waits(submit("-q high"), "QOSGrpJobsLimit", "GrpJobs")
    clear()
    mgr("modify qos high set grpjobs=-1")


def resources():
    """Limits on what each cluster counts itself; the service knows it by numbers of its own."""
    mgr("modify account phys set maxtres=gres/qpu=1,license/mat=2")
    like(run(f"scontrol show assoc_mgr flags=assoc accounts=phys", c=c).out,
         r"MaxTRESPJ=.*gres/qpu=1.*license/mat=2", "they are shown")
    waits(submit("-p quantum -N2 --gres=qpu:1"), "AssocMaxGRESPerJob",
          "more devices than the account may have")
    waits(submit("-L mat:3"), "AssocMaxLicensePerJob", "more licenses")
    runs(submit("-p quantum --gres=qpu:1 -L mat:2"), "no more than that")
    clear()
    mgr("modify account phys set maxtres=gres/qpu=-1,license/mat=-1")
    j = submit("--hold")
    check(f"scontrol update jobid={j} licenses=mat:2", c=c, out="")
    like(run(f"scontrol show job {j}", c=c).out, r"TRES=\S*license/mat=2", "licenses asked for later count, too")
    run(f"scancel {j}", c=c)
    mgr("modify qos normal set maxtresperuser=gres/qpu=1 grptres=license/mat=1")
    runs(submit("-p quantum --gres=qpu:1 -L mat:1"), "a QOS has the same")
    waits(submit("-p quantum --gres=qpu:1"), "QOSMaxGRESPerUser", "for each of its users")
    waits(submit("-L mat"), "QOSGrpLicense", "and for all together")
    clear()
    mgr("modify qos normal set maxtresperuser=gres/qpu=-1 grptres=license/mat=-1")


def reservation():
    new = "scontrol create reservation starttime=now duration=60"
    if VER >= (23, 11):
        like(run(f"{new} reservationname=g1 users={OTHER} nodes=q1 tres=gres/qpu=1", c=c).out,
             "Reservation created: g1", "a reservation of gres")
        like(run("scontrol show reservation g1", c=c).out, "gres/qpu=1", "says so")
        waits(submit("-p quantum -w q1 --gres=qpu:1"), ".*", "others do not get it")
        # not for longer than the reservation: the one who waits may come first, and is not held up
        runs(submit("-p quantum --reservation=g1 --gres=qpu:1 -t 5", user=OTHER), "its user does")
        clear()
        same(run("scontrol delete reservation=g1", c=c).rc, 0, "it goes")
    if VER < (25, 11):
        return
    new += " reservationname=q1 nodes=c1"
    like(run(f"{new} qos=high", c=c).out, "Reservation created: q1", "a reservation for a QOS")
    like(run("scontrol show reservation q1", c=c).out, "QOS=high", "says so")
    like(submit("--reservation=q1"), "Access denied to requested reservation", "others may not")
    runs(submit("-q high --reservation=q1"), "its jobs run there")
    clear()
    same(run("scontrol delete reservation=q1", c=c).rc, 0, "it goes")


def aging():
    """How many waiting jobs grow older; what a QOS lifts of the partition; parts of a hundred."""
    mgr(f"modify user {USER} set maxjobs=0 maxjobsaccrue=1")
    a, b = submit(), submit()
    ok(wait_for(lambda: job(a, c).get("AccrueTime") != "Unknown", 60, .5), "MaxJobsAccrue: one ages",
       job(a, c))
    same(job(b, c).get("AccrueTime"), "Unknown", "the other does not")
    run(f"scancel {a}", c=c)
    ok(wait_for(lambda: job(b, c).get("AccrueTime") != "Unknown", 90, .5), "until there is room",
       job(b, c))
    clear()
    mgr(f"modify user {USER} set maxjobs=-1 maxjobsaccrue=-1")
    mgr("modify qos high set grpjobs=-1 maxtresperuser=cpu=-1")
    run("scontrol update partitionname=normal maxtime=10 maxnodes=1", c=c)
    jid = submit("-t 20 -N2")
    waits(jid, "PartitionTimeLimit|PartitionNodeLimit", "MaxTime and MaxNodes of a partition")
    mgr("modify qos high set flags=partitiontimelimit,partitionmaxnodes")
    runs(submit("-q high -t 20 -N2"), "do not count for a QOS that lifts them")
    run("scontrol update partitionname=normal maxtime=infinite maxnodes=unlimited", c=c)
    clear()
    mgr("modify qos high set flags=enforceusagethreshold usagethreshold=2000")   # above any weighted fair share
    waits(submit("-q high"), "QOSUsageThreshold", "UsageThreshold")
    mgr("modify qos high set flags=-1 usagethreshold=-1")
    clear()


def relative():
    if VER < (24, 0):
        return skip("Flags=Relative", "since 23.11")
    mgr("add qos third flags=relative grptres=cpu=30")
    mgr(f"modify user {USER} set qos+=third")
    total = sum(int(x) for x in run("sinfo -h -N -o %c", c=c).out.split())
    like(run("scontrol show assoc_mgr flags=qos qos=third", c=c).out,
         rf"GrpTRES=cpu={total * 30 // 100}\(0\)", "a third of the cluster")


def server():
    """Licenses of a server, of which the cluster has a part."""
    mgr("add resource name=cad server=flex count=6 type=license cluster=linux "
        + ("allowed=50" if VER > (23, 0) else "percentallowed=50"))
    ok(wait_for(lambda: "Total=3" in run("scontrol show license cad@flex", c=c).out, 20, .3),
       "half of a server's licenses", run("scontrol show license", c=c))
    a, b = submit("-L cad@flex:2"), submit("-L cad@flex:2")
    runs(a, "two of three")
    waits(b, "Licenses", "not four")
    like(submit("-L cad@flex:4"), "Invalid license specification", "nor more than there are")
    clear()
    mgr("remove resource cad")
    ok(wait_for(lambda: "cad" not in run("scontrol show license", c=c).out, 20, .3), "gone")


def partition():
    run("scontrol update partitionname=normal allowaccounts=bio", c=c)
    # both were seen of stock
    waits(submit(), "AccountNotAllowed|PartitionConfig|Job's account not permitted.*", "AllowAccounts of a partition")
    jid = submit(user=OTHER)
    runs(jid, "lets those in")
    run("scontrol update partitionname=normal allowaccounts=ALL", c=c)
    clear()


def roles():
    jid = submit()
    r = run(f"scontrol update jobid={jid} comment=x", c=c, user=OTHER, cwd="/")
    ok(r.rc != 0, "another user may not change a job", r)
    mgr(f"modify user {OTHER} set adminlevel=operator")
    r = run(f"scontrol update jobid={jid} comment=x", c=c, user=OTHER, cwd="/")
    same(r.rc, 0, "an operator may", r)
    r = run("scontrol update nodename=c4 state=drain reason=x", c=c, user=OTHER, cwd="/")
    ok(r.rc != 0, "but not drain a node", r)
    mgr(f"modify user {OTHER} set adminlevel=admin")
    r = run("scontrol update nodename=c4 state=drain reason=x", c=c, user=OTHER, cwd="/")
    same(r.rc, 0, "an administrator who is not root may", r)
    r = run("scontrol update nodename=c4 state=resume", c=c, user=OTHER, cwd="/")
    same(r.rc, 0, "and give it back", r)
    mgr(f"modify user {OTHER} set adminlevel=none")
    clear()


def shares():
    r = run("sshare -a -P -n -o account,user,rawshares,normshares,fairshare", c=c).out
    like(r, r"^ ?phys\|\|10\|0\.243902\|", "shares of an account", r)
    like(r, rf"^ *phys\|{USER}\|1\|", "and of its user", r)
    submit()        # those before were gone within a second, perhaps
    used = wait_for(lambda: re.search(rf"phys\|{USER}\|([1-9]\d*)", run(
        "sshare -a -P -n -o account,user,rawusage", c=c).out), 90, 2)
    ok(used, "what he used is counted", run("sshare -a -P -n -o account,user,rawusage", c=c).out)
    clear()
    like(run("scontrol show assoc_mgr flags=qos", c=c).out, r"QOS=normal\(1\)", "show assoc_mgr")


main(start, accounts, association, qos, resources, reservation, aging, relative, server, partition, roles,
     shares)
