#!/usr/bin/env python3
# SPDX-License-Identifier: Apache-2.0
"""Lines #SLUICE in scripts: jobs that run again with more memory, or go on when their time is up; and the tasks of an
array that failed, once more."""
import os
import sys

sys.path.insert(0, os.path.join(os.path.dirname(os.path.realpath(__file__)),
                                "..", "lib"))
from sltest import *  # noqa: E402,F403
import sldbd  # noqa: E402

# own
# takes 30
c = None
# A job's end by want of memory, where no control group tells: slurmstepd says it with this status.
HUNGRY = """\
#!/bin/sh
#SBATCH -p normal -o {out}
#SLUICE retry=oom:{n}
echo "$SLURM_MEM_PER_NODE run ${{SLURM_RESTART_COUNT:-0}}"
srun -n1 --mem=0 {use} m{mb} s1
"""
# The script ends as soon as srun has told of one task, while the other goes on.
HASTY = """\
#!/bin/sh
#SBATCH -p normal -o /dev/null -N1 -n2 --mem=100 -t 2
#SLUICE retry=oom:1
[ "$SLURM_RESTART_COUNT" ] && exit 0
: > {said}
srun -n2 sh -c '[ $SLURM_PROCID = 0 ] && exec sleep 100; exec {use} m400 s1' 2> {said} &
until grep -q "task 1: Out Of Memory" {said}; do sleep .05; done
exit 1
"""
SAVES = """\
#!/bin/sh
#SBATCH -p normal -o {out} -t 1 {more}
#SLUICE retry=time:2
trap 'echo saved $n; exit {code}' TERM USR1
n=$(cat {state} 2>/dev/null || echo 0)
echo $((n + 1)) > {state}
echo "begins with $n"
[ "$n" = 2 ] && exit 0
sleep 300 & wait
"""


def start():
    global c
    conf = {**sldbd.ACCT, "TaskPlugin": "task/affinity,task/cgroup", "JobAcctGatherType": "jobacct_gather/linux",
            "SchedulerParameters": QUICK["SchedulerParameters"] + ",requeue_delay=0", "KillWait": "3"}
    c = new_cluster(start=False, conf=conf)
    sldbd.accounted(c, "ours" if OURS else REL)
    r = subprocess.run(["cc", "-O1", "-static", "-o", c.path("shared", "use"),
                        os.path.join(slcluster.TOP, "compat-tests/lib/sluse.c")], capture_output=True, text=True)
    ok(not r.returncode, "the program of known footprint is built", r.stderr)


def submit(script, name, *more, **kw):
    with open(shared(name, c), "w") as f:
        f.write(script)
    return run(["sbatch", "--parsable", *more, shared(name, c)], c=c, user="alice", **kw)


def runs(jid, count, fields="state"):
    """What sacct has of each run of a job, the first first."""
    def told():
        r = run(["sacct", "-nPX", "-D", "-j", jid, "-o", fields], c=c)
        return r.out.splitlines()
    wait_for(lambda: len(told()) >= count and "RUNNING" not in str(told()), 30, .3)
    return told()


def memory():
    if not may_group("memory"):
        return skip("out of memory", "no control groups here")
    out = shared("hungry.out", c)
    r = submit(HUNGRY.format(out=out, n=2, use=shared("use", c), mb=250), "hungry.sh", "--mem=120")
    j = r.out.strip()
    same(wait_end(j, 90, c), "COMPLETED", "out of memory twice: the third run has enough", r, job(j, c), slurp(out))
    same(re.findall(r"^\d+ run \d", slurp(out), re.M), ["120 run 0", "180 run 1", "270 run 2"], "each run has half as much more")
    like(job(j, c).get("SystemComment", ""), r"^ran out of memory with 180M: again with 270M \(2 of 2\)$", "scontrol says so", job(j, c))
    same(runs(j, 3), ["OUT_OF_MEMORY", "OUT_OF_MEMORY", "COMPLETED"], "sacct has three runs")
    r = submit(HUNGRY.format(out=out, n=1, use=shared("use", c), mb=400), "hungry.sh", "--mem=100")
    j = r.out.strip()
    ok(wait_end(j, 60, c) in ("OUT_OF_MEMORY", "FAILED"), "once is once", job(j, c))
    same(job(j, c).get("Restarts"), "1", "and no more")
    r = submit(HUNGRY.format(out=out, n=5, use=shared("use", c), mb=1200), "hungry.sh", "--mem=900")
    j = r.out.strip()
    ok(wait_end(j, 60, c) in ("OUT_OF_MEMORY", "FAILED"), "nobody gets more than a node has", job(j, c))
    same((job(j, c).get("Restarts"), job(j, c).get("MinMemoryNode")), ("1", "1000M"), "but all of that", job(j, c))
    j = submit(HASTY.format(said=shared("hasty.err", c), use=shared("use", c)), "hasty.sh").out.strip()
    same((wait_end(j, 60, c), job(j, c).get("Restarts")), ("COMPLETED", "1"), "a script that ends before its step does", job(j, c))


def by_gpus():
    if not may_group("memory"):
        return skip("out of memory with GPUs", "no control groups here")
    g = new_cluster(nodes=["q1"], node_lines=slcluster.NODE_LINES.replace("qpu:1", "gpu:1"), gres="NodeName=q[1-2] Name=gpu File=/dev/full\n",
                    part_lines="PartitionName=own Nodes=q1\nPartitionName=usual Nodes=q1 DefMemPerGPU=120\n",
                    conf={"TaskPlugin": "task/cgroup", "GresTypes": "gpu", "SchedulerParameters": QUICK["SchedulerParameters"] + ",requeue_delay=0"})
    for asked in ("-p own --mem-per-gpu=120", "-p usual"):
        j = sbatch(f"{asked} --gres=gpu:1 -o /dev/null", c=g, script="#!/bin/sh\n#SLUICE retry=oom:2\nsrun python3 -c 'bytearray(140 << 20)'\n")
        same((wait_end(j, 60, g), job(j, g).get("SystemComment")), ("COMPLETED", "ran out of memory with 120M per GPU: again with 180M (1 of 2)"),
             f"{asked}: each GPU brings more", job(j, g))
    g.stop()


def time_up():
    for name, more, code in (("term", "", 0), ("usr1", "--signal=B:USR1@55", 3)):
        out, state = shared(f"{name}.out", c), shared(f"{name}.state", c)
        r = submit(SAVES.format(out=out, state=state, more=more, code=code), f"{name}.sh")
        j = r.out.strip()
        for n in range(2 if name == "term" else 0):     # nobody waits for a minute
            wait_for(lambda: f"begins with {n}" in slurp(out) and job(j, c).get("JobState") == "RUNNING", 60)
            run(f"scontrol update jobid={j} endtime=now+1", c=c)
        same(wait_end(j, 200, c), "COMPLETED", f"{name}: it goes on when its time is up", r, job(j, c), slurp(out))
        like(slurp(out), r"begins with 0\n(.*\n)*saved 0\n(.*\n)*begins with 1\n(.*\n)*begins with 2", "from where it was, in the same file")
        same(runs(j, 3), ["TIMEOUT", "TIMEOUT", "COMPLETED"], "sacct has three runs")


def done_meanwhile():
    """Two scripts end while slurmctld is away, and then their time is up."""
    waits = "echo run >> runs.$SLURM_JOB_ID; until [ -e away ]; do sleep .1; done; "
    good = sbatch("-p normal --mem=50 -o none -t5", script=f"#SLUICE retry=time:2\n{waits}exit 0\n", c=c)
    bad = sbatch("-p normal --mem=50 -o none -t5", wrap=f"{waits}exit 3", c=c)
    for j in good, bad:
        slurp(shared(f"runs.{j}", c), 30)
    time.sleep(1)       # they have started in an earlier second than the next slurmctld
    run(f"scontrol update jobid={good},{bad} endtime=now+4", c=c)
    c.kill("slurmctld")
    open(shared("away", c), "w").close()
    time.sleep(5)
    c.start_ctld()
    same(wait_end(bad, 40, c), "FAILED", "a script that has failed in time while slurmctld was away has not timed out")
    wait_end(good, 40, c)
    same(job(good, c)["Restarts"], "0", "and one that has succeeded does not run again")


def warned_after_a_start():
    j = sbatch("-p normal --mem=50 -o none -t5 --signal=B:USR1@60", c=c,
               wrap="trap 'echo >warned' USR1; echo >trapped; for i in $(seq 300); do sleep .2; done")
    slurp(shared("trapped", c), 30)
    time.sleep(1)
    run(f"scontrol update jobid={j} endtime=now+63", c=c)
    c.kill("slurmctld")
    c.start_ctld()
    ok(slurp(shared("warned", c), 12), "--signal does not wait with the time limits after a start of slurmctld")
    run(f"scancel {j}", c=c)


def mistakes():
    good = "write #SLUICE retry=oom:2, retry=time:5 or mem=auto"
    for line, what in (("retry=oom", "retry=oom: "), ("retry=oom:2,tme:3", "retry=oom:2,tme:3: "), ("retry=oom:0", "retry=oom:0: "),
                       ("retry=time:1000", "retry=time:1000: "), ("memory=auto", "memory=auto: "), ("mem=auto x", "x: "), ("", "")):
        r = submit(f"#!/bin/sh\n#SLUICE {line}\ntrue\n", "bad.sh", "-p", "normal")
        ok(r.rc and f"sbatch: error: line 2 of the script: {what}{good}\n" in r.err, f"#SLUICE {line}: refused, with what is right", r)
    r = submit("#!/bin/sh\n#SLUICEBOX\n#sluice x\ntrue\n#SLUICE nonsense\n", "fine.sh", "-p", "normal", "-o", "none")
    same(r.rc, 0, "other comments, and lines behind the first command, are none of ours", r)
    r = submit("#!/bin/sh\n#SLUICE retry=oom:1\ntrue\n", "het.sh", "-p", "normal", ":", "-p", "normal")
    like(r.err, "not for heterogeneous jobs", "not for parts of a job")


def arrays():
    j = sbatch("-p normal -o none --array=1-6", wrap="exit $((SLURM_ARRAY_TASK_ID % 3 == 2))", c=c, user="alice")
    ok(wait_for(lambda: not run(["squeue", "-h", "-j", j], c=c).out, 60), "an array of which two tasks fail")
    r = run(["sbatch", "--parsable", "-p", "normal", "-o", "none", "-H", f"--array=failed:{j}%1", "--wrap", "true"], c=c, user="alice")
    same(run(["squeue", "-h", "-o", "%K", "-j", r.out.strip()], c=c).out.strip(), "2,5%1", "--array=failed:JOBID: those two", r)
    run(["scancel", r.out.strip()], c=c)
    r = run(["sbatch", "--parsable", "-p", "normal", "-o", "none", "-H", f"--array=failed:{r.out.strip()}", "--wrap", "true"], c=c, user="alice")
    same(run(["squeue", "-h", "-o", "%K", "-j", r.out.strip()], c=c).out.strip(), "2,5", "tasks that were cancelled before their start count", r)
    run(["scancel", r.out.strip()], c=c)
    for who, what, why in (("bob", j, "you have no such array"), ("alice", "4", "you have no such array"), ("alice", "x", "write --array=failed:JOBID")):
        r = run(["sbatch", "-p", "normal", f"--array=failed:{what}", "--wrap", "true"], c=c, user=who)
        ok(r.rc and why in r.err, f"failed:{what} of {who}: {why}", r)
    j = sbatch("-p normal -o none --array=1-2", wrap="true", c=c, user="alice")
    wait_for(lambda: not run(["squeue", "-h", "-j", j], c=c).out, 60)
    r = run(["sbatch", "-p", "normal", f"--array=failed:{j}", "--wrap", "true"], c=c, user="alice")
    ok(r.rc and "none of its tasks has failed" in r.err, "an array that went well", r)


def forbidden():
    c.write_conf(SlurmctldParameters="no_job_wishes")
    run("scontrol reconfigure", c=c)
    ok(wait_for(lambda: "not allowed on this cluster" in submit("#!/bin/sh\n#SLUICE retry=oom:1\ntrue\n", "no.sh", "-p", "normal").err, 20, .3),
       "SlurmctldParameters=no_job_wishes: refused")


if STOCK:
    skip("lines #SLUICE", "stock takes them for comments")
    done()
main(start, mistakes, arrays, memory, by_gpus, time_up, done_meanwhile, warned_after_a_start, forbidden)
