#!/usr/bin/env python3
# SPDX-License-Identifier: Apache-2.0
"""A site with accounts, fair shares and 200 jobs moves from stock's slurmctld to ours and back."""
import os
import sys
import time

sys.path.insert(0, os.path.join(os.path.dirname(os.path.realpath(__file__)),
                                "..", "lib"))
from slmove import Site, WAIT  # noqa: E402
from sltest import (NODES, OURS, REL, VER, check, done, job, new_cluster, ok, run, same, skip,  # noqa: E402
                    wait_end, wait_for)
import sldbd  # noqa: E402

# own
# long
# limit 1800

SETS = 20
if not sldbd.available(REL):
    skip("a site with accounts", f"no slurmdbd of {REL} here")
    done()
c = new_cluster(f"{REL},c3={'ours' if OURS else REL}", start=False, conf={
    **sldbd.ACCT, "DebugFlags": "NO_CONF_HASH", "PriorityType": "priority/multifactor",
    "PriorityWeightFairshare": "10000", "PriorityDecayHalfLife": "7-0", "PriorityCalcPeriod": "1",
    "AccountingStorageEnforce": "associations,limits,qos", "MinJobAge": "3600"})
dbd = sldbd.Dbd(c, REL).start()
for line in ("add cluster linux", "add account physics fairshare=3 grptresmins=cpu=100000",
             "add account optics parent=physics", "add account maths fairshare=1", "add qos fast priority=10",
             "add user alice account=optics defaultaccount=optics qos=normal,fast", "add user bob account=maths"):
    run("sacctmgr -i " + line, c=c)
c.start_ctld()
for n in NODES:
    c.start_node(n)
c.wait_idle(60)
sldbd.registered(c, REL)
s = Site(c)
run("sacctmgr show assoc", c=c)


def shares():
    """RawUsage by account and user."""
    out = {}
    for line in run("sshare -a -n -P -o Account,User,RawShares,RawUsage", c=c).out.splitlines():
        account, user, raw, usage = line.split("|")
        out[account.strip(), user] = raw, int(usage or 0)
    return out


def alike(a, b, seconds):
    """The same, but for what up to 18 CPUs used meanwhile, and a little decay."""
    return a.keys() == b.keys() and all(
        a[k][0] == b[k][0] and a[k][1] * .98 - 5 <= b[k][1] <= a[k][1] * 1.02 + 18 * seconds for k in a)


# something to share
use = [s.submit(f"use{i}", "-p normal -n4 --mem=50", "sleep 10 # %(gate)s", user=u)
       for i, u in enumerate(("alice", "bob", "alice"))]
ok(all(wait_end(j, 60, c=c) == "COMPLETED" for j in use), "jobs that use something")
want = {}


def add(name, args, ends, run=None, **kw):
    jid = s.submit(name, args, run, **kw)
    want[jid] = ends
    return jid


DONE, STEP = ("COMPLETED", "0:0"), "srun --overlap bash -c '" + WAIT + "'"
held, runs = [], []
at = int(time.time())           # stock's sshare lacks what running jobs have used since its last PriorityCalcPeriod
for i in range(SETS):
    user = ("alice", "bob")[i % 2]
    a = add(f"step{i}", "-p normal -n1 --mem=20", DONE, STEP, user=user)
    b = add(f"code{i}", "-p normal -n1 --mem=20", ("FAILED", f"{i + 1}:0"), code=str(i + 1), user=user)
    add(f"gres{i}", "-p quantum --gres=qpu:1", DONE, user=user)
    held.append(add(f"held{i}", "-p normal -H --mem=20 --comment='held one'", DONE, user=user))
    add(f"after{i}", f"-p normal --mem=20 -d afterok:{a}", DONE, user=user)
    add(f"not{i}", f"-p normal --mem=20 -d afternotok:{b}", DONE, user=user)
    if i % 4 == 0:
        s.submit(f"tasks{i}", "-p normal --mem=20 --array=0-12%2", code="$((SLURM_ARRAY_TASK_ID % 3))", user=user)
        add(f"het{i}", "-p normal --mem=20 : -p normal --mem=20", DONE, user=user)
    if user == "alice":
        add(f"fast{i}", "-p normal --mem=20 --qos=fast", DONE, user=user)
if VER >= (24, 11):
    held.append(add("either", "-p normal -H --mem=20 --qos=normal,fast", DONE, user="alice"))
count = len(run("squeue -h -r", c=c).out.splitlines())
ok(count >= 200, "a queue", count)
ok(wait_for(lambda: len(run("squeue -h -t R", c=c).out.splitlines()) >= 12, 60, 1), "some of it runs",
   run("squeue -t R", c=c))
time.sleep(3)
run("scontrol update nodename=q2 state=drain reason='no vacuum'", c=c)
check("scontrol create reservation reservationname=days start=now+2days duration=60 accounts=optics "
      "nodes=c1,c2 partition=normal flags=daily", "a reservation", out=None, c=c)
wait_for(lambda: len(s.steps()) >= 8, 20, 1)

used = shares()
c.kill("slurmdbd")              # what ends now is told later
early = next(j for j, w in want.items() if w[0] == "FAILED" and job(j, c).get("JobState") == "RUNNING")
run(f"scancel {early}", c=c)
want[early] = ("CANCELLED", "0:15")
wait_end(early, 30, c=c)
s.quiet()
before = s.seen()
s.stop()
s.move_in()
dbd.start_dbd()
dbd.wait()
s.start()
s.compare(before, "are as they were")
now = shares()
ok(alike(used, now, int(time.time()) - at), "and what was used", used, now)
add("ours", "-p normal -n1 --mem=20", ("FAILED", "99:0"), STEP, code="99")
before, at, used = s.seen(), int(time.time()), shares()
s.stop()
s.move_out(REL)
s.start()
s.compare(before, "are as they were, back again")
now = shares()
ok(alike(used, now, int(time.time()) - at), "and what was used, back again", used, now)

run("scontrol update nodename=q2 state=resume", c=c)
for j in held:
    run(f"scontrol release {j}", c=c)
s.open()
got = s.ended(600)
bad = {j: (got.get(j), w) for j, w in want.items() if got.get(j) != w}
same(bad, {}, f"every job ends with its own result ({len(got)} records)")
same({k: n for k, n in s.began().items() if n != 1}, {}, "and ran once")
tasks = [k for k in s.began() if k.startswith("tasks")]
same(len(tasks), 13 * SETS // 4, "all tasks of arrays")


def told():
    out = {}
    for line in run("sacct -a -X -D -n -P -S now-2hours -o JobIDRaw,State,ExitCode", c=c).out.splitlines():
        jid, state_, code = line.split("|")
        out.setdefault(jid, []).append((state_.split()[0], code))
    return out


wait_for(lambda: all(told().get(j) == [w] for j, w in want.items()), 60, 2)
sacct = told()
bad = {j: (sacct.get(j), w) for j, w in want.items() if sacct.get(j) != [w]}
same(bad, {}, "the accounting service has each of them once, with that result")
done()
