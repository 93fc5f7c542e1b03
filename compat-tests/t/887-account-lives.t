#!/usr/bin/env python3
# SPDX-License-Identifier: Apache-2.0
"""What sacct says of jobs that changed while they lived, and what fair share remembers of them."""
import os
import sys

sys.path.insert(0, os.path.join(os.path.dirname(os.path.realpath(__file__)),
                                "..", "lib"))
from sltest import *  # noqa: E402,F403
import sldbd  # noqa: E402

# own
# limit 200
c = None


def start():
    global c
    c = new_cluster(start=False,
                    part_lines="PartitionName=all Default=YES Nodes=c[1-4] MaxTime=INFINITE State=UP\n",
                    conf={**sldbd.ACCT, "TrackWCKey": "yes", "PriorityType": "priority/multifactor",
                          "DefMemPerCPU": "100"})
    sldbd.accounted(c, "ours" if OURS else REL, ("c1", "c2", "c3"))
    ok(sldbd.registered(c, REL), "the cluster is registered")
    for order in ("add account phys,bio", "add user alice account=phys", "add user alice wckeys=w1"):
        check("sacctmgr -i " + order, c=c, out=None)


def submit(options, script):
    return sbatch("-o /dev/null " + options, script, c=c, user="alice", cwd="/tmp")


def told(jid, want, fields="jobid,state", options="", why=""):
    """Wait until sacct says so."""
    ask = f"sacct -nP {options} -j {jid} -o {fields}"
    want = [w.replace("J", jid, 1) for w in want]
    wait_for(lambda: sorted(run(ask, c=c).out.splitlines()) == sorted(want), 40, .3)
    same(sorted(run(ask, c=c).out.splitlines()), sorted(want), why)


def runs(jid, step=None):
    """Wait for the job, or for its step as sacct has it."""
    if step is None:
        return wait_state(jid, "RUNNING", 30, c)
    return wait_for(lambda: "RUNNING" in run(f"sacct -nP -j {jid}.{step} -o state", c=c).out, 30, .3)


def resized():
    go = c.path("shared", "go")
    j = submit("-N2 -n2", f"while ! [ -e {go} ]; do sleep .1; done\n")
    runs(j, "batch")
    time.sleep(1.1)             # records are told apart by their seconds
    check(f"scontrol update jobid={j} numnodes=1", c=c, out=None, err=None)
    open(go, "w").close()
    told(j, ["J|RESIZING|2|2", "J|COMPLETED|1|1"], "jobid,state,nnodes,reqnodes", "-D -X",
         "a job that gave nodes back has two records")
    if OURS or VER > (25, 5):   # before, its script seems to run for ever
        told(j + ".batch", ["J|COMPLETED"], why="its script has ended")


def resized_twice():
    """A step that runs from one change of size over the next, and a requeue afterwards."""
    if not OURS:
        return
    go, on = c.path("shared", "go2"), c.path("shared", "on2")
    j = submit("-N3 -n3", f"while ! [ -e {go} ]; do sleep .1; done\n"
                          f"srun -N1 -n1 sh -c 'while ! [ -e {on} ]; do sleep .1; done'\n")
    runs(j, "batch")
    time.sleep(1.1)
    check(f"scontrol update jobid={j} numnodes=2", c=c, out=None, err=None)
    time.sleep(1.1)
    open(go, "w").close()
    runs(j, 0)
    time.sleep(1.1)
    check(f"scontrol update jobid={j} numnodes=1", c=c, out=None, err=None)
    open(on, "w").close()
    told(j + ".0", ["J|COMPLETED"], why="a step has ended under the record in which it began")
    wait_end(j, c=c)
    check(f"scontrol requeuehold {j}", c=c, out=None, err=None)
    check(f"scancel {j}", c=c)
    told(j, ["J|RESIZING", "J|RESIZING", "J|COMPLETED", "J|" + cancelled_by("root")], options="-D -X", why="each life keeps its record")


def requeued(paused=False):
    busy = "perl -e '1 while (times)[0] < .3; open F, q(>), shift; sleep 100' "
    ready = [c.path("shared", f"{name}-{paused}") for name in ("script-was-busy", "task-was-busy")]
    j = submit("", f"srun {busy}{ready[1]} &\nexec {busy}{ready[0]}\n")
    wait_for(lambda: all(map(os.path.exists, ready)), 60)
    time.sleep(1.1)
    if paused:
        check(f"scontrol suspend {j}", c=c)
        time.sleep(3.1)
    check(f"scontrol requeuehold {j}", c=c, out=None, err=None)
    for step in ("batch", "0"):
        ask = f"sacct -nPD -j {j}.{step} -o totalcpu"
        ok(wait_for(lambda: re.match(r"00:(00\.[3-9]|0[1-9]\.|00:0[1-9])", run(ask, c=c).out), 30, .3),
           f"step {step} of a run that was requeued keeps the time that it has used", run(ask, c=c))
    if paused:
        ends = run(f"sacct -nPD -j {j} -o end", c=c).out.split()[:3]
        ok(len(ends) == 3 and len(set(ends)) == 1, "and ends with that run, where its last pause began", ends)
    check(f"scancel {j}", c=c)


def requeued_in_a_pause():
    if OURS:
        requeued(paused=True)


def resized_in_a_pause():
    if not OURS:
        return
    j = submit("-N2 -n2", "sleep 100\n")
    runs(j, "batch")
    for order in (f"suspend {j}", f"update jobid={j} numnodes=1", f"resume {j}"):
        time.sleep(2.1)
        check(f"scontrol {order}", c=c, out=None, err=None)
    check(f"scancel {j}", c=c)
    told(j, ["J|RESIZING", "J|" + cancelled_by("root")], options="-D -X", why="a suspended job that gave nodes back has two records")
    pauses = run(f"sacct -nPDX -j {j} -o suspended", c=c).out.split()
    ok(len(pauses) == 2 and all("00:00:02" <= p < "00:01:00" for p in pauses), "and each has its part of the pause", pauses)
    whole = run(f"sacct -nPD -j {j}.batch -o suspended", c=c).out.split()[-1:]
    ok(whole >= ["00:00:04"], "its script has all of it", whole)


def held_after_a_requeue():
    k = new_cluster(nodes=["c1"], conf={"AuthInfo": "socket={dir}/munge/sock,cred_expire=5"})
    j = sbatch("-p normal -w c1 -o /dev/null", wrap="sleep 100", c=k)
    wait_state(j, "RUNNING", 30, k)
    run(f"scontrol requeuehold {j}", c=k)
    time.sleep(9)               # the delay of a requeue is over
    released = time.strftime("%Y-%m-%dT%H:%M:%S")
    run(f"scontrol release {j}", c=k)
    wait_state(j, "RUNNING", 30, k)
    ok(released <= job(j, k)["EligibleTime"] < "9", "a job that was requeued and held is eligible from its release", released, job(j, k))
    k.stop()


def cancelled():
    j = submit("", "srun sleep 100\n")
    runs(j, 0)
    check(f"scancel {j}.0", c=c, user="alice")
    told(j + ".0", ["J|" + cancelled_by("alice")], why="who ended a step")
    wait_end(j, c=c)
    j = submit("", "srun sleep 100\nsleep 100\n")      # else the script may end with its step, before its own signal
    runs(j, 0)
    check(f"scancel {j}", c=c)
    told(j, ["J|" + cancelled_by("root"), f"{j}.batch|CANCELLED", f"{j}.0|CANCELLED"], why="who ended a job")


def remembered():
    j = submit("", "sleep 2\n")
    wait_end(j, c=c)
    told(j, ["J|COMPLETED|*w1"], "jobid,state,wckey", "-X", "a job has its user's wckey")

    def usage():
        out = run("sshare -nP -a -o account,user,rawusage", c=c).out
        return {w[0].strip() + w[1]: int(w[2]) for w in (x.split("|") for x in out.splitlines())}
    if not OURS:                # it looks every five minutes
        return skip("usage", "stock counts it later")
    had = usage()
    ok(had["physalice"] > 0 and had["phys"] == had["physalice"] and not had["bio"], "usage is counted", had)
    check("sacctmgr -i modify account phys set parent=bio", c=c, out=None)
    had = usage()
    ok(had["phys"] and had["bio"] == had["phys"], "an account takes it along to another parent", had)
    check("sacctmgr -i modify user alice account=phys set rawusage=0", c=c, out=None)
    same(set(usage().values()), {0}, "it can be forgotten")


def asked():
    r = run("scontrol show assoc_mgr users=alice flags=assoc,users", c=c)
    ok("Account=phys UserName=alice" in r.out and "Account=root UserName= " in r.out and
       re.search(r"UserName=alice.*DefWckey=w1", r.out), "accounts are shown with their users", r)
    if VER > (24, 0):
        check("sacctmgr ping", c=c, out=rx(" is UP"))


main(start, resized, resized_twice, requeued, requeued_in_a_pause, resized_in_a_pause, held_after_a_requeue, cancelled, remembered, asked)
