#!/usr/bin/env python3
# SPDX-License-Identifier: Apache-2.0
"""sacct: what ran, from a controller with an accounting service."""
import json
import os
import sys

sys.path.insert(0, os.path.join(os.path.dirname(os.path.realpath(__file__)),
                                "..", "lib"))
from sltest import *  # noqa: E402,F403
import sldbd  # noqa: E402

# own
c = None
jid = {}


def start():
    global c
    c = new_cluster(daemons=sldbd.beside(REL, DAEMONS), conf=sldbd.ACCT, start=False)
    sldbd.accounted(c, "ours" if OURS else REL)
    check("sacctmgr -i add account phys description=physics organization=uni", c=c, out=None)
    check("sacctmgr -i add user alice,bob account=phys", c=c, out=None)
    check("sacctmgr -i add qos high", c=c, out=None)
    check("sacctmgr -i modify account phys set qos+=high", c=c, out=None)


def submit():
    kw = {"c": c, "user": "alice", "cwd": "/tmp"}
    jid["steps"] = sbatch("-p normal -n2 -J steps -o /dev/null --comment=a,b -t 5", c=c, user="alice",
                          wrap="srun -n2 hostname; srun -n1 -J second true; exit 3")
    jid["array"] = sbatch("-p normal -J arr -a 1-3 -o /dev/null -q high", c=c, user="alice",
                          wrap="exit $((SLURM_ARRAY_TASK_ID == 2))")
    jid["cancel"] = sbatch("-p normal -J gone -o /dev/null", c=c, user="bob", wrap="sleep 300")
    ok(wait_state(jid["cancel"], "RUNNING", 30, c=c) == "RUNNING", "a job runs")
    settle(f"-X -j {jid['cancel']} -o state,end", ["RUNNING|Unknown"], "sacct shows it before its end")
    check(f"scancel {jid['cancel']}", c=c, user="bob")
    r = run("srun -p normal -N2 true", **kw)
    same(r.rc, 0, "a job of srun", r)
    jid["pending"] = sbatch("-p normal -J later --begin=now+1hour -o /dev/null", c=c, user="bob",
                            wrap="true")
    jid["never"] = sbatch("-p normal -J never -H -o /dev/null", c=c, user="bob", wrap="true")
    check(f"scancel {jid['never']}", c=c, user="bob")
    jid["het"] = sbatch("-p normal -N1 -J het -o /dev/null : -p normal -N1", c=c, user="bob",
                        wrap="srun hostname")


def rows(args, user=None):
    r = run("sacct -n -P " + args, c=c, user=user)
    return sorted(r.out.splitlines()) if r.rc == 0 else [str(r)]


def settle(args, want, name):
    """The service hears of an end a little after it."""
    wait_for(lambda: rows(args) == sorted(want), 40, .3)
    same(rows(args), sorted(want), name)


def jobs():
    j = jid["steps"]
    settle(f"-j {j} -o jobid,jobname,partition,account,alloccpus,state,exitcode",
           [f"{j}|steps|normal|phys|2|FAILED|3:0", f"{j}.batch|batch||phys|2|FAILED|3:0",
            f"{j}.0|hostname||phys|2|COMPLETED|0:0", f"{j}.1|second||phys|2|COMPLETED|0:0"],
           "a batch job and its steps")
    same(rows(f"-X -j {j} -o user,uid,group,reqcpus,nnodes,nodelist,timelimit,qos,cluster,alloctres"),
         ["alice|20001|alice|2|1|c1|00:05:00|normal|linux|billing=2,cpu=2,mem=1000M,node=1"],
         "who, where and how much")
    same(rows(f"-j {j}.1 -o jobname"), ["second"], "one step")
    same(rows(f"-X -j {j} -o start,end,elapsed,submit")[0].count("Unknown"), 0, "and when")
    a = jid["array"]
    settle(f"-X -j {a} -o jobid,state,qos",
           [f"{a}_1|COMPLETED|high", f"{a}_2|FAILED|high", f"{a}_3|COMPLETED|high"], "an array")
    same(rows(f"-X -j {a}_2 -o exitcode"), ["1:0"], "one task of it")
    h = jid["het"]
    settle(f"-X -j {h} -o jobid,state", [f"{h}+0|COMPLETED", f"{h}+1|COMPLETED"], "a heterogeneous job")
    settle(f"-X -j {jid['cancel']} -o state", [cancelled_by("bob")], "a cancelled one, and who did it")
    settle(f"-X -j {jid['never']} -o state,elapsed", [cancelled_by("bob") + "|00:00:00"], "one that never ran")
    settle(f"-X -j {jid['pending']} -o state,start", ["PENDING|Unknown"], "one that waits")


def filters():
    names = lambda args, **kw: sorted(set(rows("-X -o jobname " + args, **kw)))  # noqa: E731
    everybody = ["arr", "gone", "het", "later", "steps", "true"]
    same(names("-a -S now-1hour -E now+2hours"), everybody, "-a: everybody's")
    same(names("", user="alice"), ["arr", "steps", "true"], "a user sees his own")
    same(names("-a -S now-1hour -E now+1hour -s F"), ["arr", "steps"], "-s: by state")
    same(names("-a -S now-1hour -E now+1hour -s CA"), ["gone", "never"], "-s CA")
    same(names("-a -S now-1hour --name=het,arr"), ["arr", "het"], "--name")
    same(names("-a -S now-1hour -N c3 -u alice --name=steps"), [], "-N: by node")
    same(names("-a -S now-1hour -q high"), ["arr"], "-q: by QOS")
    same(names("-a -S now-1hour -A phys -u bob -E now+1hour -s CD"), ["het"], "-A, -u and -s together")
    same(names("-a -A nothere -S now-1hour"), [], "an account that is not there")
    same(names("-a -S now-1hour -i 2-2"), ["true"], "-i: by number of nodes")
    same(names("-a -S 2001-01-01 -E 2001-01-02"), [], "times long ago")
    same(names("-a -S now-1hour --name=\"x' OR 1=1 --\""), [], "a quote is a quote")


def forms():
    j = jid["steps"]
    r = run(f"sacct -j {j} --json", c=c)
    try:
        v = json.loads(r.out)["jobs"][0]
        same((v["name"], v["account"], len(v["steps"])), ("steps", "phys", 3), "--json")
    except Exception as e:
        ok(False, f"--json: {e}", r)
    if VER > (22, 5):
        r = run(f"sacct -B -j {j}", c=c, user="alice")
        ok(r.rc == 0, "-B", r)
    r = run(f"sacct -D -X -n -P -j {j} -o state", c=c)
    same(r.out, "FAILED\n", "-D", r)
    r = run(f"sacctmgr -i modify job where jobid={j} set comment=hello", c=c)
    same(r.rc, 0, "sacctmgr modify job", r)
    same(rows(f"-X -j {j} -o comment"), ["hello"], "changes its comment")


def restart():
    """What ran while the service was away is there afterwards."""
    c.kill("slurmdbd")
    j = sbatch("-p normal -J meanwhile -o /dev/null", c=c, user="alice", wrap="true")
    same(wait_end(j, 30, c=c), "COMPLETED", "a job runs without the service")
    r = run("sacct -a", c=c)
    ok(r.rc != 0, "sacct says that there is none", r)
    sldbd.Dbd(c, "ours" if OURS else REL).start_dbd()
    settle(f"-X -j {j} -o jobname,state", ["meanwhile|COMPLETED"], "and is told of afterwards")


main(start, submit, jobs, filters, forms, restart)
