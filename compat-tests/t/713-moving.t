#!/usr/bin/env python3
# SPDX-License-Identifier: Apache-2.0
"""A site moves from stock's slurmctld to ours with jobs of all kinds, and back."""
import os
import sys
import time

sys.path.insert(0, os.path.join(os.path.dirname(os.path.realpath(__file__)),
                                "..", "lib"))
from slmove import Site, WAIT  # noqa: E402
from sltest import (OURS, REL, check, done, job, new_cluster, ok, popen, run, same, sbatch,  # noqa: E402
                    slurp, wait_end, wait_for, wait_state)

# own
# takes 95
# limit 300

STEP = "srun --overlap bash -c '" + WAIT + "'"
c = new_cluster(f"{REL},c3={'ours' if OURS else REL}", start=False,
                conf={"DebugFlags": "NO_CONF_HASH", "ScronParameters": "enable", "MpiDefault": "none", "MinJobAge": "86400",
                      "SlurmctldParameters": "allow_user_triggers"})
c.start(wait=60)
s = Site(c)

two = s.submit("steps", "-p normal -N2 -n2 -w c1,c3 --mem=50 --comment='a comment'", STEP)
code = s.submit("code", "-p normal --mem=50 -w c2", code="3")
gone = s.submit("gone", "-p normal --mem=50 -w c2", gate="left", code="4")
tasks = s.submit("tasks", "-p normal --mem=50 --array=0-5%2", code="$((SLURM_ARRAY_TASK_ID % 2))")
gres = s.submit("gres", "-p quantum --gres=qpu:1")
het = s.submit("het", "-p normal --mem=50 : -p normal --mem=50")
held = s.submit("held", "-p normal -H --mem=50 --mail-type=END --mail-user=alice")
later = s.submit("later", "-p normal --mem=50 --begin=now+1hour --nice=5")
after = s.submit("after", f"-p normal --mem=50 -d afterok:{two}:{gres},afterany:{code}")
never = s.submit("never", f"-p normal --mem=50 -d afternotok:{two} --kill-on-invalid-dep=yes")
with open(c.path("shared", "args.sh"), "w") as f:
    f.write(s.script(code="$((${#1} == 6000 ? 0 : 9))"))
args = sbatch(["-J", "args", "-o", "/dev/null", "-p", "normal", "-t", "60", "-H", "--mem=50", "args.sh", "x" * 6000],
              c=c, user="alice")
srun = popen("srun -J srun -t 60 -p normal --mem=50 -w c1 bash -c '" + WAIT % {"dir": s.dir, "gate": "gate"} +
             "; echo end of srun'", c=c, user="alice")
ended = {sbatch(f"-p quantum -o /dev/null {o}", wrap=f"echo ran >> {s.dir}/{name}", c=c, user="alice"): name
         for o, name in (("", "ended-job"), ("--array=0", "ended-task"))}
ok(all(wait_end(j, 30, c=c) == "COMPLETED" for j in ended), "two jobs have ended")
runs = (two, code, gone, gres, het)
ok(all(wait_state(j, "RUNNING", 30, c=c) == "RUNNING" for j in runs), "jobs run", run("squeue", c=c))
wait_for(lambda: len(s.steps()) >= 3, 10)
run("scontrol update nodename=c4 state=drain reason='broken fan'", c=c)
run("scontrol update nodename=c4 comment='ask Bob'", c=c)
run("scontrol update partitionname=quantum maxtime=2-0", c=c)
run("scontrol create partitionname=extra nodes=c1 maxtime=60", c=c)
check("scontrol create reservation reservationname=days start=now+2days duration=60 users=alice "
      "nodes=c1,c2 partition=normal flags=daily", "a reservation", out=None, c=c)
check("scontrol create reservation reservationname=cores start=now+4days duration=60 users=-bob "
      "corecnt=2 nodes=c3 partition=normal", "a reservation of cores", out=None, c=c)
check("strigger --set -n c3 --down -p /bin/true", "a trigger", c=c, user="slurm")
run("scrontab -", c=c, user="alice", input="#SCRON -p normal\n0 3 * * * /bin/true\n")
time.sleep(1)
before = s.seen()

s.stop()
s.open("left")                  # a job ends while no controller is there
s.move_in()
s.start()
same(wait_end(gone, 60, c=c), "FAILED", "a job that ended meanwhile")
same(job(gone, c).get("ExitCode"), "4:0", "has its own exit code")
s.changing = {gone, "c2"}
s.compare(before, "are as they were")
for j, name in ended.items():
    check(f"scontrol requeue {j}", c=c)
    run(f"scontrol update jobid={j} starttime=now", c=c)
    ok(wait_for(lambda: slurp(f"{s.dir}/{name}") == "ran\nran\n", 30), f"{name} runs again when it is requeued after the move")
    wait_end(j, 30, c=c)

new = s.submit("new", "-p normal --mem=50 -w c2 -H --begin=now+2", STEP, code="5")
time.sleep(3)                   # it becomes eligible later than its begin time
run(f"scontrol release {new}", c=c)
wait_state(new, "RUNNING", c=c)
follows = s.submit("follows", f"-p normal --mem=50 -d afternotok:{new}")
wait_for(lambda: any(x.startswith(new + ".0") for x in s.steps()), 10)
before = s.seen()
s.stop()
s.move_out(REL)
s.start()
s.compare(before, "are as they were, back again")

run(f"scontrol update jobid={later} starttime=now", c=c)
for j in (held, args):
    run(f"scontrol release {j}", c=c)
for name in ("true", "/bin/true"):      # as releases call it
    run(f"scancel -n {name} --cron", c=c, user="alice")
s.open()
out, err = srun.communicate(timeout=60)
same((out, srun.returncode), ("end of srun\n", 0), "srun goes through it all", err)
ends = s.ended(90)
want = {two: ("COMPLETED", "0:0"), code: ("FAILED", "3:0"), gone: ("FAILED", "4:0"), gres: ("COMPLETED", "0:0"),
        het: ("COMPLETED", "0:0"), held: ("COMPLETED", "0:0"), later: ("COMPLETED", "0:0"),
        after: ("COMPLETED", "0:0"), args: ("COMPLETED", "0:0"), new: ("FAILED", "5:0"),
        follows: ("COMPLETED", "0:0"), never: ("CANCELLED", "0:0")}
same({j: ends.get(j) for j in want}, want, "every job ends with its own result")
twice = {k: n for k, n in s.began().items() if n != 1}
names = {"steps", "code", "gone", "gres", "het", "held", "later", "after", "args", "new", "follows",
         *(f"tasks_{i}" for i in range(6))}
same((twice, names - set(s.began())), ({}, set()), "and ran once")
done()
