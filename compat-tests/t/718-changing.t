#!/usr/bin/env python3
# SPDX-License-Identifier: Apache-2.0
"""Settings that change while daemons and steps run."""
# own
# once
# takes 60
import os
import sys
import time

sys.path.insert(0, os.path.join(os.path.dirname(os.path.realpath(__file__)), "..", "lib"))
import slcluster  # noqa: E402
import sldbd  # noqa: E402
import slrest  # noqa: E402
from sltest import (DAEMONS, OURS, REL, VER, check, main, new_cluster, ok, run, rx, same, sbatch, shared, slurp, wait_end,  # noqa: E402
                    wait_for)

WAITS = "echo >began; until [ -e go ]; do sleep .1; done"


def with_job(**conf):
    c = new_cluster(start=False, conf=conf)
    c.start(nodes=["c1"], clients=[REL])
    j = sbatch("-p normal -w c1 -o none", wrap=WAITS, c=c)
    slurp(shared("began", c), 20)
    return c, j


def logs(c, name, pattern, what):
    ok(wait_for(lambda: rx(pattern).search(slurp(c.path("log", name + ".log")))), what)


def ends(c, j, what):
    open(shared("go", c), "w").close()
    same(wait_end(j, 90, c), "COMPLETED", what)


def tokens():
    if not OURS and VER < (23, 11):
        return
    c, j = with_job(**(sldbd.ACCT if OURS else {}))
    c.write_conf(AuthAltTypes="auth/jwt", AuthAltParameters="jwt_key={dir}/jwt.key")
    if OURS:
        run("scontrol reconfigure", c=c)
        logs(c, "slurmctld", "is not taken up.*jwt.key", "a key that is missing is told")
    slrest.write_key(c)
    check("scontrol reconfigure", out="", c=c)
    token = run("scontrol token", c=c, user="alice").out.strip().partition("=")[2]
    check("squeue -ho %i", "auth/jwt comes with a reconfigure", out=j + "\n", c=c, env={"SLURM_JWT": token or "none"})
    c.write_conf(AuthAltTypes=None, AuthAltParameters=None)
    check("scontrol reconfigure", out="", c=c)
    same(run("squeue", c=c, env={"SLURM_JWT": token}).rc, 1, "and goes with one")
    ends(c, j, "a job lives through both")
    if OURS:
        ok(wait_for(lambda: "COMPLETED" in run(f"sacct -Xn -j {j} -o state", c=c).out), "and is in the accounts")


def with_a_script():
    if not OURS:
        return
    c = new_cluster(start=False, conf={"JobSubmitPlugins": "lua"})

    def script(body):
        with open(c.path("etc", "ours", "job_submit.lua"), "w") as f:
            f.write(f"function slurm_job_submit() {body} return 0 end\nfunction slurm_job_modify() return 0 end\n")

    script("")
    c.start(nodes=[], wait=0)
    run("sinfo", c=c)       # it has read the script
    script("(")
    c.write_conf(AuthAltTypes="auth/jwt", AuthAltParameters="jwt_key={dir}/jwt.key")
    slrest.write_key(c)
    run("scontrol reconfigure", c=c)
    logs(c, "slurmctld", "is not taken up, for JobSubmitPlugins", "a broken job_submit.lua keeps slurmctld from beginning anew")
    script("")
    run("scontrol reconfigure", c=c)
    ok(run("scontrol token", c=c).out.startswith("SLURM_JWT="), "until it is mended")


def moved():
    if not OURS:
        return
    c, j = with_job(MessageTimeout="2")
    c.write_conf(SlurmctldPort="6917")
    os.kill(c.pid("slurmctld"), 1)
    logs(c, "slurmctld", "SlurmctldPort changed: restart slurmctld", "what a reconfigure cannot take up is told")
    for name in ("slurmctld", "c1"):
        c.kill(name)
    c.start_ctld()
    c.start_node("c1")
    ends(c, j, "a step finds the controller that has moved")


def audit():
    if not OURS:
        return
    c, _ = with_job()
    c.add_conf("ours", DebugFlags="AuditRPCs,NO_CONF_HASH")     # older clients do not know the word
    run("scontrol reconfigure", c=c)
    time.sleep(2)
    run("srun -p normal -w c1 true", c=c, user="alice")
    for name, request in (("slurmctld", "RESOURCE_ALLOCATION"), ("slurmd-c1", "LAUNCH_TASKS")):
        logs(c, name, rf"AUDIT_RPCS: .*msg_type=REQUEST_{request} uid=20001 client=\[192\.168\.4\.160:\d+\] protocol=\d+", f"AuditRPCs in {name}")


def accounts():
    if not sldbd.available(DAEMONS):
        return
    c = new_cluster(start=False, conf=sldbd.ACCT)
    dbd = sldbd.accounted(c, DAEMONS, ["c1"])

    def seen_after(conf):
        dbd.conf = conf
        dbd.write_conf()
        run("sacctmgr reconfigure", c=c)
        return "root" in run("sacctmgr -nP list user format=user", c=c, user="alice").out
    same([seen_after(""), seen_after("PrivateData=users\n")], [True, False], "sacctmgr reconfigure takes up slurmdbd.conf")
    if OURS:
        same(seen_after("NoSuchKey=1\n"), False, "a file with a mistake changes nothing")
        same(seen_after("DbdPort=7000\n"), True, "of a file with another port the rest counts")
        logs(c, "slurmdbd", "DbdPort has changed, which needs a restart", "as the log says")


def accounts_come():
    if not OURS:
        return
    c, j = with_job()
    c.write_conf(**sldbd.ACCT)
    check("scontrol reconfigure", out="", c=c)
    ends(c, j, "accounting is switched on while a job runs")
    ok(wait_for(lambda: "COMPLETED" in run(f"sacct -Xn -j {j} -o state", c=c).out, 30), "which is in the accounts")
    for order in ("account lab", "user alice account=lab wckeys=w defaultwckey=w"):
        run("sacctmgr -i add " + order, c=c)
    c.write_conf(AccountingStorageEnforce="wckeys", TrackWCKey="yes")
    run("scontrol reconfigure", c=c)
    ok(wait_for(lambda: not run("sbatch -H --wckey=w --wrap true", c=c, user="alice").rc, 5), "keys from before TrackWCKey are known")


def files():
    if not OURS:
        return
    c, j = with_job(SlurmdDebug="verbose")
    for name in ("slurmctld.log", "slurmd-c1.log"):
        os.rename(c.path("log", name), c.path("log", name + ".1"))
    c.write_conf(SlurmdSpoolDir="{dir}/spool/other")
    run("scontrol reconfigure", c=c)
    logs(c, "slurmctld", "reconfigured from", "a reconfigure begins a new log after the old one was renamed")
    wait_for(lambda: os.path.exists(c.path("log", "slurmd-c1.log")))
    check("srun -p normal -w c1 hostname", "another SlurmdSpoolDir waits for a restart", out="c1\n", c=c)
    run(f"scancel -b -s USR1 {j}", c=c)
    same(wait_end(j, c=c), "FAILED", "and signals find the steps that run")
    logs(c, "slurmd-c1", rf"\[{j}\.batch\]", "which write to the new log")


def partitions():
    c, _ = with_job()
    for order in ("delete partition=quantum", "create partition=quantum nodes=c2", "reconfigure"):
        run("scontrol " + order, c=c)
    same(run("scontrol -o show partition", c=c).out.count("PartitionName=quantum"), 1, "a partition that was deleted and made again is there once")
    run("scontrol update partition=normal maxnodes=3", c=c)
    c.meta["part_lines"] = slcluster.PART_LINES.replace("DefMemPerCPU=500", "DefMemPerCPU=200")
    c.write_conf(ReconfigFlags="KeepPartInfo")
    run("scontrol reconfigure", c=c)
    check("scontrol -o show partition normal", "KeepPartInfo keeps what scontrol has set, beside edits", out=rx("MaxNodes=3 .*DefMemPerCPU=200"), c=c)


def partition_edits():
    if not OURS:
        return
    c, _ = with_job(ReconfigFlags="KeepPartInfo")

    def line(words):
        c.meta["part_lines"] = f"{slcluster.PART_LINES}\nPartitionName=p {words}\n"
        c.write_conf()

    line("Nodes=c[1-3]")
    run("scontrol reconfigure", c=c)
    run("scontrol update partition=p rootonly=yes nodes=ALL", c=c)
    line("Nodes=c[1-3] Hidden=YES")
    run("scontrol reconfigure", c=c)
    check("scontrol -ao show partition p", "an edit of one flag leaves the others", out=rx("Hidden=YES .*RootOnly=YES"), c=c)
    line("Nodes=c1")
    c.kill("slurmctld")
    c.start_ctld()
    check("sinfo -h -p p -o %N", "an edit of Nodes= wins over scontrol's ALL at a restart", out="c1\n", c=c)


def ages():
    c, j = with_job(MinJobAge="0")
    ends(c, j, "a job ends that is to be kept for ever")
    c.write_conf(MinJobAge="2")
    run("scontrol reconfigure", c=c)
    ok(wait_for(lambda: run(f"scontrol show job {j}", c=c).rc, 70), "a new MinJobAge counts for it")


main(tokens, with_a_script, moved, audit, accounts, accounts_come, files, partitions, partition_edits, ages)
