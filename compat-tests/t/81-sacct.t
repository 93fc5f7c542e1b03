#!/usr/bin/env python3
# SPDX-License-Identifier: Apache-2.0
"""What sacct tells of jobs: their lives, steps and ends, also when the service was away."""
import os
import signal
import sys

sys.path.insert(0, os.path.join(os.path.dirname(os.path.realpath(__file__)),
                                "..", "lib"))
from sltest import *  # noqa: E402,F403
import sldbd  # noqa: E402

# own
ACCT = {"AccountingStorageType": "accounting_storage/slurmdbd",
        "AccountingStorageHost": ADDR["a"],
        "AccountingStoragePass": "socket={dir}/munge/sock", "MpiDefault": "none",
        "JobAcctGatherType": "jobacct_gather/linux", "JobRequeue": "1", "ScronParameters": "enable",
        "AccountingStoreFlags": "job_script,job_env"}
FIELDS = "jobid,jobname,state,exitcode"
c = dbd = None


def start():
    global c, dbd
    ok(sldbd.available(REL), f"slurmdbd of {REL} and a database are installed")
    c = new_cluster(conf=ACCT, start=False)
    dbd = sldbd.Dbd(c, REL).start()
    c.start()
    ok(wait_for(lambda: "cpu=" in run("sacctmgr -n -P list cluster format=TRES", c=c).out, 30, .3),
       "the cluster has registered")


def rows(jid, fields=FIELDS, options=""):
    """Lines of sacct as lists."""
    r = run(f"sacct -n -P -j {jid} -o {fields} {options}", c=c)
    return [line.split("|") for line in r.out.splitlines()]


def settled(jid, fields=FIELDS, options="", end=r"COMPLETED|FAILED|CANCELLED|TIMEOUT"):
    """The same once all of it has ended (stock daemons write a little later)."""
    def look():
        v = rows(jid, "state", options)
        return v and all(re.match(end, s[0]) for s in v)
    wait_for(look, 20, .2)
    return rows(jid, fields, options)


def batch():
    settled(sbatch("-o /dev/null -J first", wrap="true", c=c))      # nobody waits for a service that has to catch up
    begun = time.monotonic()
    jid = sbatch("-p normal -o /dev/null -J told", wrap="srun -n1 true; exit 3", c=c)
    if OURS and time.monotonic() - begun >= 3:
        skip("sacct has a job when sbatch returns", "the service has needed longer than anybody waits for it")
    elif OURS:      # a stock controller tells the service a moment after the user
        same(rows(jid)[:1] and rows(jid)[0][1], "told", "sacct has a job when sbatch returns")
    got = settled(jid)
    same(got, [[jid, "told", "FAILED", "3:0"], [f"{jid}.batch", "batch", "FAILED", "3:0"],
               [f"{jid}.0", "true", "COMPLETED", "0:0"]], "a script with a step that fails")
    got = settled(jid, "alloctres,ntasks,nodelist,reqcpus,timelimit,qos,user,partition")
    same(got[0][2:4] + got[0][6:], ["c1", "1", "root", "normal"], "with what it had")
    like(got[0][0], r"cpu=1,mem=500M,node=1", "its resources")
    like(got[1][0] + got[2][0], r"cpu=1,.*mem=500M.*cpu=1,.*mem=500M", "those of its steps")
    # a stock slurmstepd does not always look at so short a script
    like(settled(jid, "maxrss,totalcpu")[1][0], r"^\d+(\.\d+)?[KM]?$" if OURS else "", "and what its script used")
    jid = sbatch("-p normal -o /dev/null -N2 --mem=768", wrap="true", c=c)
    like(" ".join(settled(jid, "reqtres,alloctres")[0]),
         r"mem=(1536M|1\.50G).*mem=(1536M|1\.50G)", "the memory of both its nodes")


def interactive():
    r = run("srun -p normal -n2 -N2 -J pair hostname", c=c)
    jid = run("sacct -n -P -X -o jobid --name=pair", c=c).out.split()
    if OURS:
        ok(len(jid) == 1, "sacct has a job when srun returns", r)
    jid = wait_for(lambda: run("sacct -n -P -X -o jobid --name=pair", c=c).out.split(), 10, .2)[0]
    got = settled(jid, "jobid,state,ntasks,nnodes,nodelist")
    same(got, [[jid, "COMPLETED", "", "2", "c[1-2]"], [f"{jid}.0", "COMPLETED", "2", "2", "c[1-2]"]],
         "srun's job and its step")


def orders():
    jid = sbatch("-p normal -o /dev/null", wrap="sleep 60", c=c)
    wait_state(jid, "RUNNING", c=c)
    run(f"scontrol suspend {jid}", c=c)
    ok(wait_for(lambda: rows(jid, "state", "-X") == [["SUSPENDED"]], 10, .2), "suspended")
    run(f"scontrol resume {jid}", c=c)
    ok(wait_for(lambda: rows(jid, "state", "-X") == [["RUNNING"]], 10, .2), "resumed")
    run(f"scontrol requeue {jid}", c=c)
    ok(wait_for(lambda: [s[0] for s in rows(jid, "state", "-X -D")] == ["REQUEUED", "PENDING"],
                15, .2), "requeued: both lives with -D", rows(jid, "state", "-X -D"))
    same(rows(jid, "state", "-X"), [["PENDING"]], "the last one without")
    run(f"scancel {jid}", c=c)
    got = settled(jid, "state,end", "-X")
    same(got[0][0], cancelled_by("root"), "cancelled, and by whom")


def arrays():
    jid = sbatch("-p normal -o /dev/null --array=1-3%1", wrap="exit $((SLURM_ARRAY_TASK_ID - 1))",
                 c=c)
    got = wait_for(lambda: [v for v in [settled(jid, "jobid,state,exitcode", "-X")]
                            if len(v) == 3], 25, .5)
    same(got and sorted(got[0]), [[f"{jid}_1", "COMPLETED", "0:0"], [f"{jid}_2", "FAILED", "1:0"],
                                  [f"{jid}_3", "FAILED", "2:0"]], "the tasks of an array")
    jid = sbatch("-p normal -o /dev/null --hold --array=1-7:2", wrap="true", c=c)
    ok(wait_for(lambda: rows(jid, "jobid,state,eligible", "-X") ==
                [[f"{jid}_[1,3,5,7]", "PENDING", "Unknown"]], 10, .2),
       "those that wait are one line", rows(jid, "jobid,state,eligible", "-X"))
    run(f"scancel {jid}", c=c)
    like(settled(jid, "state", "-X")[0][0], "^CANCELLED", "cancelled before it began")


def components():
    r = run("srun -p normal -n1 -J het true : -p normal -n1 true", c=c)
    got = wait_for(lambda: [v for v in [run("sacct -n -P -X --name=het -o jobid,state",
                                            c=c).out.split()] if v and "RUNNING" not in str(v)], 15, .3)
    like(" ".join(got[0] if got else []), r"^\d+\+0\|COMPLETED", "a heterogeneous job", r)


def stored():
    """Scripts and environments, when slurm.conf asks for them."""
    one = sbatch("-p normal -o /dev/null", script="#!/bin/sh\n: of one job\n", c=c)
    het = sbatch("-p normal -N1 -o /dev/null : -p normal -N1", script="#!/bin/sh\n: of a het job\n", c=c)
    for jid, text, name in ((one, ": of one job", "one job"), (het, ": of a het job", "a heterogeneous job")):
        ok(wait_for(lambda: text in run(f"sacct -B -j {jid}", c=c).out, 30, .3), f"the script of {name}",
           run(f"sacct -B -j {jid}", c=c))
        ok(wait_for(lambda: "PATH=" in run(f"sacct --env-vars -j {jid}", c=c).out, 30, .3), "and its environment",
           run(f"sacct --env-vars -j {jid}", c=c))
    cancel_all(c)


def stored_of_crontab():
    if VER < (23, 2):
        return skip("scripts of a crontab", "Debian's 22.05 has no scrontab")
    check("scrontab -", c=c, user="alice", out=None, input="".join(f"#SCRON -J {n}\n0 3 1 1 * true of-{n}\n" for n in ("early", "late")))
    for name in ("early", "late"):
        jid = run(f"squeue -h -n {name} -o %A", c=c).out.strip()
        ok(wait_for(lambda: f"true of-{name}" in run(f"sacct -B -j {jid}", c=c).out, 30, .3), f"the script of the crontab's entry {name}")
    ok(wait_for(lambda: "SLURM_" in run(f"sacct --env-vars -j {jid}", c=c).out, 30, .3), "and its environment")
    check("scrontab -r", c=c, user="alice")


def nodes():
    run("scontrol update nodename=c4 state=down reason=broken", c=c)
    look = "sacctmgr -n -P list event nodes=c4 format=state,reason,end"
    ok(wait_for(lambda: re.search(r"^DOWN\|broken\|Unknown$", run(look, c=c).out, re.M), 10, .2),
       "a node that is down is an event", run(look, c=c))
    run("scontrol update nodename=c4 state=resume", c=c)
    ok(wait_for(lambda: re.search(r"^DOWN\|broken\|\d", run(look, c=c).out, re.M), 15, .2),
       "that ends when it is back", run(look, c=c))


def away():
    """The service goes; jobs are submitted, run and end; the controller is killed in between."""
    c.kill("slurmdbd", signal.SIGKILL)
    ids = [sbatch("-p normal -o /dev/null", wrap=f"exit {i}", c=c) for i in range(4)]
    for i, jid in enumerate(ids):
        same(wait_end(jid, 30, c=c), "FAILED" if i else "COMPLETED", f"job {i} without the service")
    long = sbatch("-p normal -o /dev/null", wrap="sleep 600", c=c)
    wait_state(long, "RUNNING", c=c)
    if OURS:        # a stock controller loses what it has not saved
        c.kill("slurmctld", signal.SIGKILL)
        c.start_ctld()
        c.wait_idle(30, nodes=["c4"], client=REL)
    dbd.start_dbd()
    dbd.wait()
    want = sorted([jid, "FAILED" if i else "COMPLETED", f"{i}:0"] for i, jid in enumerate(ids))
    ok(wait_for(lambda: sorted(rows(",".join(ids), "jobid,state,exitcode", "-X -D")) == want,
                40, .5), "then all are there, once, as they ended",
       rows(",".join(ids), "jobid,state,exitcode", "-X -D"), slurp(c.path("log", "slurmctld.log"))[-1500:])
    ok(wait_for(lambda: rows(long, "state", "-X -D") == [["RUNNING"]], 20, .5), "one still runs",
       rows(long, "state", "-X -D"))
    run(f"scancel {long}", c=c)
    like(settled(long, "state", "-X")[0][0], "^CANCELLED", "and ends")
    same(run("sacct -n -a -X -s running -S now-1hour -o jobid", c=c).out, "", "none runs for ever")


main(start, batch, interactive, orders, arrays, components, stored, stored_of_crontab, nodes, away)
