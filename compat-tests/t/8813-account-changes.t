#!/usr/bin/env python3
# SPDX-License-Identifier: Apache-2.0
"""What is changed in the accounts reaches jobs, reservations and licenses, under our slurmctld and under a stock one."""
import glob
import os
import sqlite3
import sys

sys.path.insert(0, os.path.join(os.path.dirname(os.path.realpath(__file__)), "..", "lib"))
import sldbd  # noqa: E402
from sltest import DAEMONS, OURS, REL, check, job, main, new_cluster, ok, run, rx, same, sbatch, wait_for  # noqa: E402

# own
# limit 300
c = dbd = None
FUZZY = {"LicenseParameters": "RemoteFuzzyMatch"} if REL >= "26.05" else {}


def order(text, **how):
    check("sacctmgr -i " + text, c=c, **how)


def start(daemons=DAEMONS):
    global c, dbd
    c = new_cluster(daemons, start=False, part_lines="PartitionName=all Default=YES Nodes=c[1,3] DefMemPerCPU=10\n"
                    "PartitionName=other Nodes=c1\n",
                    conf={**sldbd.ACCT, "AccountingStorageEnforce": "associations,limits", "PrivateData": "reservations"})
    dbd = sldbd.accounted(c, "ours" if OURS else REL)
    ok(sldbd.registered(c, REL), "the cluster is registered")
    for text in ("account science,arts", "account phys parent=science", "user alice account=phys", "user bob account=arts"):
        order("add " + text)


def takes(options, user="alice"):
    return run(f"sbatch -H -o /dev/null {options} --wrap true", c=c, user=user).rc == 0


def wrong_lineage():
    """Earlier versions left that where nested accounts were moved together."""
    if not OURS:
        return
    c.kill("slurmdbd")
    db = sqlite3.connect(c.path("log", "slurm_acct_db.sqlite"), timeout=30)
    with db:
        same(db.execute("UPDATE assoc SET lineage=replace(lineage, '/science/', '/arts/') WHERE acct='phys'").rowcount, 2,
             "an account and its user stand below another than its parent")
    db.close()
    dbd.start_dbd()
    dbd.wait()
    ok(wait_for(lambda: run("sacctmgr -nP show assoc account=science withsubaccounts format=user", c=c).out.split() == ["alice"]),
       "the service puts them back at its start")
    ok(sldbd.registered(c, REL), "the cluster is registered again")


def more_and_less():
    if REL < "25.11":
        return
    order("add qos sums")
    for what, shown in (("qos sums", "qos sums"), ("user bob", "assoc user=bob")):
        for change, want in (("cpu=10", "cpu=10"), ("cpu+=5", "cpu=15"), ("cpu-=1,node+=2", "cpu=14,node=2"),
                             ("node-=3", "cpu=14,node=0"), ("cpu=-1,node=-1", "")):
            order(f"modify {what} set GrpTRES={change}")
            check(f"sacctmgr -nP show {shown} format=GrpTRES", f"{what}: {change}", c=c, out=want + "\n")


def coordinator_adds():
    if REL < "25.11" or not OURS:
        return
    order("modify user bob set MaxTRES=cpu=4")
    order("add coordinator account=arts names=alice")
    run("sacctmgr -i modify user bob set MaxTRES=cpu+=1", c=c, user="alice")
    order("modify user bob set MaxTRES=cpu-=1", user="alice")
    check("sacctmgr -nP show assoc user=bob format=MaxTRES", "a coordinator lowers a limit, and raises none", c=c, out="cpu=3\n")


def new_cluster_has_default_qos():
    order("add qos later")
    order("add cluster other defaultqos=later")


def reservation_of_account():
    for name, accounts, node in (("ours", "science", "c1"), ("theirs", "-science", "c3")):
        check(f"scontrol create reservationname={name} starttime=now duration=60 nodes={node} accounts={accounts}"
              + " flags=user_delete" * (REL >= "24.05"), c=c)
    same([takes("--reservation=ours"), takes("--reservation=ours", "bob"), takes("--reservation=theirs")], [True, False, False],
         "an account of a reservation stands for those below it")
    check("scancel -u alice", c=c)
    if OURS or REL >= "26.05":
        same([run("sinfo -hT", c=c, user=user).out.split()[::6] for user in ("alice", "bob")], [["ours"], ["theirs"]],
             "with PrivateData each sees the one that he may use")
    check("scontrol delete reservationname=ours", "nobody of another account deletes it", c=c, user="bob", rc=1, err=None)
    check("scontrol delete reservationname=ours", c=c, user="alice" if REL >= "24.05" else None)


def one_partition_alone():
    order("add user bob account=phys cluster=linux partition=all")
    ok(wait_for(lambda: takes("-A phys -p all", "bob")), "an association for one partition")
    check("sbatch -A phys -p all,other --wrap true", "does not open a second one", c=c, user="bob", rc=1,
          err=rx("Multiple partition job request not supported"))


def relative_to_one():
    if REL < "23.11":
        return
    order("add qos half flags=relative maxtres=cpu=50")
    ok(wait_for(lambda: not run("scontrol update partitionname=other qos=half", c=c).rc), "a partition has a relative QOS")
    check("scontrol update partitionname=all qos=half", c=c, rc=1, err=rx("single partition"))


def runaway_failed():
    if REL < "25.11" or not OURS:
        return
    jid = sbatch("-H", wrap="true", c=c, user="alice")
    ask = f"sacct -nPX -j {jid} -o state"
    wait_for(lambda: run(ask, c=c).out)
    c.kill("slurmctld")
    for path in glob.glob(c.path("state", "sluice.db*")):
        os.unlink(path)
    c.write_conf(FirstJobId="5000")
    c.start_ctld()
    ok(wait_for(lambda: jid in run("sacctmgr -i show runaway set endstate=failed", c=c).out), "a job that slurmctld has forgotten")
    check(ask, "ends as the administrator says", c=c, out="FAILED\n")


def minutes_keep_their_names():
    def used():
        shown = run("scontrol show assoc_mgr flags=assoc users=alice", c=c).out
        return [dict(rx(r"license/(\w)=N\((\d+)\)").findall(line)) for line in shown.split() if line.startswith("GrpTRESMins=")]

    def restart(tres):
        c.kill("slurmctld")
        c.write_conf(Licenses="a:600,b:600", AccountingStorageTRES=tres)
        c.start_ctld()
        wait_for(used)
    if not OURS:
        return
    restart("license/b")
    check("srun -L b:600 sleep 1", c=c, user="alice", err=None)
    restart("license/b")
    before = wait_for(lambda: [u["b"] for u in used() if u["b"] != "0"])
    ok(before, "what a job has used shortly before a restart counts", used())
    restart("license/a,license/b")
    ok(any(u == {"a": "0", "b": b} for u in used() for b in (before[0], str(int(before[0]) - 1))), "and stays with its resource", used())


def cold_start():
    jid = sbatch("-H", wrap="true", c=c, user="alice")
    ask = f"sacct -nPX -j {jid} -o state"
    event = "sacctmgr -nP show event reason=cold format=end"
    wait_for(lambda: run(ask, c=c).out)
    check("scontrol update nodename=c3 state=drain reason=cold", c=c)
    ok(wait_for(lambda: run(event, c=c).out == "Unknown\n"), "a drained node has an open event")
    c.kill("slurmctld")
    c.start_ctld("-c")
    ok(wait_for(lambda: run(ask, c=c).out == "CANCELLED\n"), "slurmctld -c ends the jobs in the accounts, too")
    ok(wait_for(lambda: run(event, c=c).out[:1].isdigit()), "and the events of nodes that are up now", run(event, c=c))


def shared_pool():
    if REL < "26.05":
        return
    order("add resource cad count=20 flags=sharedpool cluster=linux,other allowed=100")
    order("modify resource cad cluster=linux set allowed=50", rc=1, err=rx("SharedPool"))
    order("modify resource cad set flags-=sharedpool", rc=1, err=None)
    order("modify resource cad cluster=linux set allowed=0")
    ok(wait_for(lambda: "Total=0" in run("scontrol show lic cad@slurmdb", c=c).out), "a part of nothing is shown")


def all_absolute():
    if REL < "23.02":
        return
    dbd.conf = "AllResourcesAbsolute=yes\nTrackWCKey=yes\n"
    c.kill("slurmdbd", wait=20)
    dbd.start_dbd()
    ok(sldbd.registered(c, REL), "the service is back")
    order("add resource counted count=500 cluster=linux allowed=200")
    ok(wait_for(lambda: "Total=200 " in run("scontrol show lic counted@slurmdb", c=c).out, 60), "AllResourcesAbsolute: a cluster's part is a number",
       run("scontrol show lic", c=c))


def wckey_in_use():
    if REL < "26.05":
        return
    order("add user alice wckey=k1,k2")
    jid = sbatch("-o /dev/null --wckey=k2", wrap="sleep 100", c=c, user="alice")
    wait_for(lambda: run(f"sacct -nPX -j {jid} -o state", c=c).out == "RUNNING\n", 60)
    order("delete user alice wckey=k2", rc=1, out=None, err=rx("Job.s. active"))
    run(f"scancel {jid}", c=c)


def time_of_second_qos():
    if REL < "24.11" or not OURS:       # stock keeps the time of the first
        return
    order("add qos full priority=10 GrpJobs=0")
    order("add qos brief MaxWall=5")
    order("modify user bob set qos+=full,brief")
    wait_for(lambda: run("sbatch --test-only -q brief --wrap=true", c=c, user="bob").rc == 0, 60)
    jid = sbatch("-o /dev/null -q full,brief", wrap="true", c=c, user="bob")
    ok(wait_for(lambda: [job(jid, c).get(k) for k in ("JobState", "TimeLimit")] == ["COMPLETED", "00:05:00"], 60),
       "a job without a time has MaxWall of the QOS in which it starts", job(jid, c))


def without_server():
    if not FUZZY:
        return
    for name, server in (("solo", "a"), ("twin", "a"), ("twin", "b")):
        order(f"add resource {name} server={server} count=10 cluster=linux allowed=100")
    wait_for(lambda: takes("-L twin@b"))
    ok(not takes("-L solo"), "a license needs its server")
    c.write_conf(**FUZZY)
    check("scontrol reconfigure", c=c)
    same(job(sbatch("-H -L solo:2", wrap="true", c=c, user="alice"), c)["Licenses"], "solo@a:2", "but with RemoteFuzzyMatch")
    ok(not takes("-L twin"), "unless two servers have it")


def license_per_task():
    if REL < "24.05":
        return
    c.write_conf(Licenses="own:5", AccountingStorageTRES="license/own")
    check("scontrol reconfigure", c=c)
    same([takes(f"-n1 --tres-per-task=license/own:{count}") for count in ("2", "2license/own:2")], [True, False],
         "a number of licenses for each task has nothing behind it")


def last_limit_goes():
    """A stock controller is told of each change, where ours reads all anew."""
    if OURS:
        c.stop()
        start(REL)
    order("modify qos normal set flags=DenyOnLimit")
    for what in ("qos normal", "user alice"):
        order(f"modify {what} set MaxTRES=cpu=1")
        ok(wait_for(lambda: not takes("-n2")), f"the limit of {what} holds")
        order(f"modify {what} set MaxTRES=cpu=-1")
        ok(wait_for(lambda: takes("-n2")), "and no longer when it is taken away")


main(start, wrong_lineage, more_and_less, coordinator_adds, new_cluster_has_default_qos, reservation_of_account, shared_pool, without_server,
     license_per_task, one_partition_alone, relative_to_one, runaway_failed, minutes_keep_their_names, cold_start,
     all_absolute, wckey_in_use, time_of_second_qos, last_limit_goes)
