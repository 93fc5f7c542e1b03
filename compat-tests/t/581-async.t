#!/usr/bin/env python3
# SPDX-License-Identifier: Apache-2.0
"""srun --async and swait (26.05): the step manager launches steps, now or when there is room."""
# own
# takes 25
import os
import re
import signal
import sys
import time

sys.path.insert(0, os.path.join(os.path.dirname(os.path.realpath(__file__)), "..", "lib"))
import sldbd  # noqa: E402
from sltest import *  # noqa: E402,F403

WAIT = "until [ -e $SLURM_JOB_ID.$SLURM_STEP_ID.end ]; do sleep .1; done"
MINE = DAEMONS.split(",")[-1] == "ours"      # the step managers
c = None


def up(daemons=None):
    global c
    c = new_cluster(daemons, start=False,
                    conf={**sldbd.ACCT, "SlurmctldParameters": "enable_stepmgr", "PrologFlags": "Contain", "KillWait": "2"},
                    part_lines="PartitionName=all Default=YES Nodes=c[1-2] DefMemPerCPU=10\n")
    sldbd.accounted(c, "ours" if OURS else REL, nodes=("c1", "c2"))


def allocation(args="-N2 -n2"):
    j = sbatch(f"{args} -o none", wrap="touch $SLURM_JOB_ID.up; sleep 200", c=c)
    wait_for(lambda: os.path.exists(shared(f"{j}.up", c)), 30)
    return j


def submit(j, args, script):
    r = run(["srun", f"--jobid={j}", "--async", "--parsable", *args.split(), "sh", "-c", script], c=c)
    like(r.out, rf"^{j}\.\d+$", f"srun --async {args}", r)
    return r.out.strip()


def steps(j):
    said = run(f"scontrol -o show step {j}", c=c).out
    return dict(re.findall(rf"StepId={j}\.(\d+) .* State=(\w+)", said))


def booked(j):
    said = run(f"sacct -nP -j {j} -o JobID,State", c=c).out
    return dict(re.findall(rf"^{j}\.(\d+)\|(\w+)", said, re.M))


def soon_is(fn, j, want, what):
    if fn is booked and MINE and STOCK:
        return skip(what, "Slurm's controller does not account the steps of our step manager")
    return ok(wait_for(lambda: fn(j) == want, 20, .2), what, fn(j))


def over(j):
    run(["scancel", j], c=c)
    wait_end(j, c=c)
    c.wait_idle(30, nodes=["c1", "c2"])


def inside(script):
    """Run the script in an allocation of both nodes; the job, and what was printed."""
    r = run(["salloc", "-N2", "-n2", "sh", "-c", "echo $SLURM_JOB_ID; " + script], c=c, timeout=90)
    return r.out.split("\n", 1)


def in_a_script():
    j, said = inside("""
echo text > in.txt
srun --async -l sh -c 'echo $SLURM_STEP_NODELIST $SLURM_STEP_NUM_NODES $SLURM_NTASKS $SLURM_STEP_TASKS_PER_NODE $SLURM_STEP_ID; sleep .5'
X=y srun --async --mpi=none -N1 -n1 -i in.txt -o one.%j -e two.%j sh -c 'cat; echo $X $SLURM_NTASKS $SLURM_NNODES; echo wrong >&2; exit 3'
swait; echo waited $?; cat one.$SLURM_JOB_ID
""")
    same(said, f"Submitted step {j}.0\nSubmitted step {j}.1\nwaited 0\ntext\ny 1 1\n", "swait waits for both steps")
    lines, want = set(slurp(shared(f"slurm-{j}.0.out", c)).splitlines()), {f"{n}: c[1-2] 2 2 1(x2) 0" for n in range(2)}
    ok(lines == want or not MINE and lines and lines < want, "output goes to a file of the step", lines)      # stock's second node may empty it
    same(slurp(shared(f"two.{j}", c)), "wrong\n", "--error")
    soon_is(booked, j, {"0": "COMPLETED", "1": "FAILED"}, "sacct")


def queue():
    j = allocation()
    for _ in range(4):
        submit(j, "-N2 -n2", WAIT)
    same(steps(j), {"0": "RUNNING", "1": "PENDING", "2": "PENDING", "3": "PENDING"}, "steps without room wait")
    soon_is(booked, j, {"0": "RUNNING", "1": "PENDING", "2": "PENDING", "3": "PENDING"}, "in the accounts, too")
    same(run(f"swait --timeout=1 {j}", c=c).rc, 1, "swait runs out of time")
    r = run(f"srun --jobid={j} --async -N2 -n9 -c2 true", c=c)
    like(r.err, "More processors requested than permitted", "a step that can never have room is refused", r)
    run(f"scancel {j}.1", c=c)
    soon_is(steps, j, {"0": "RUNNING", "2": "PENDING", "3": "PENDING"}, "a waiting step is cancelled")
    run(f"touch {j}.0.end", c=c)
    soon_is(steps, j, {"2": "RUNNING", "3": "PENDING"}, "the next starts when there is room")
    over(j)
    if MINE and OURS:       # stock launches the next step while the job ends, and has no start of steps that have waited
        soon_is(booked, j, {"0": "COMPLETED", "1": "CANCELLED", "2": "CANCELLED", "3": "CANCELLED"}, "every step has its end")
        like(run(f"sacct -nP -j {j}.2 -o Start", c=c).out, r"^\d{4}-", "and who ran, a start")
        ok(not os.path.exists(shared(f"slurm-{j}.3.out", c)), "nothing starts in a job that is cancelled")


def smaller():
    if not OURS:
        return skip("a job that shrinks", "stock books a step once for each size")
    j = allocation()
    for _ in range(2):
        submit(j, "-N1 -n1 -w c1", WAIT)
    soon_is(booked, j, {"0": "RUNNING", "1": "PENDING"}, "a step waits")
    check(f"scontrol update jobid={j} NumNodes=1", out=None, c=c)
    for step in 0, 1:
        open(shared(f"{j}.{step}.end", c), "w").close()
    soon_is(steps, j, {}, "it runs in the smaller job")
    ok(wait_for(lambda: re.findall(rf"^{j}\.1\|(\w+)", run(f"sacct -DnP -j {j} -o JobID,State", c=c).out, re.M) == ["COMPLETED"]),
       "and is booked once", run(f"sacct -D -j {j}", c=c))
    over(j)


def bad_exit():
    j = allocation()
    submit(j, "-N2 -n2 -K1", "[ $SLURM_PROCID = 1 ] && exit 2; sleep 200")
    same(run(f"swait --timeout=30 {j}", c=c).rc, 0, "--kill-on-bad-exit ends the tasks of other nodes")
    over(j)


def many():
    j, _ = inside("for i in $(seq 30); do srun -Q --async -N1 -n1 -o /dev/null sh -c 'echo $SLURM_STEP_ID >> ran'; done; swait")
    same(sorted(map(int, slurp(shared("ran", c)).split())), list(range(30)), "each of thirty steps runs once")
    soon_is(booked, j, dict.fromkeys(map(str, range(30)), "COMPLETED"), "and is accounted")


def unreachable():
    if not MINE:
        return
    j = allocation()
    c.kill("c2", signal.SIGKILL)
    submit(j, "-N1 -n1 -w c2", "true")
    same(run(f"swait --timeout=40 {j}", c=c).rc, 0, "a step whose node does not answer ends")
    soon_is(booked, j, {"0": "FAILED"}, "and has failed")
    c.start_node("c2")
    over(j)


def controller_hangs():
    if not OURS:
        return skip("a step's record outlives a controller that hangs", "Slurm's step manager sends it once")
    j = allocation("-N1 -n1")
    submit(j, "-n1", WAIT)
    soon_is(booked, j, {"0": "RUNNING"}, "a step runs")
    os.kill(c.pid("slurmctld"), signal.SIGSTOP)
    try:
        open(shared(f"{j}.0.end", c), "w").close()
        time.sleep(3)
    finally:
        c.kill("slurmctld", signal.SIGKILL)
    c.start_ctld()
    soon_is(booked, j, {"0": "COMPLETED"}, "its end is accounted, though the controller that was told first hung and died")
    over(j)


def not_waited_for():
    j = allocation("-N1 -n1")
    run(f"scontrol suspend {j}", c=c)
    submit(j, "-n1", "true")
    run(f"scontrol resume {j}", c=c)
    soon_is(booked, j, {"0": "COMPLETED"}, "a step that was submitted to a suspended job runs when that goes on")
    shell = popen(f"srun -u --jobid={j} --interactive sh -c 'echo up; exec sleep 200'", c=c)
    shell.stdout.readline()
    same(run(f"swait --timeout=20 {j}", c=c).rc, 0, "swait does not wait for the interactive step")
    over(j)
    shell.communicate(timeout=60)


def stock_nodes():
    """Our controller passes the records of Slurm's step manager on to the accounts."""
    if DAEMONS != "ours":
        return
    up(f"ctld=ours,{REL}")
    j, _ = inside("srun true; srun --async -N1 -n1 false; swait; sleep 1")
    soon_is(booked, j, {"0": "COMPLETED", "1": "FAILED"}, "steps of a stock step manager are accounted")


if VER < (26, 5) or re.search(r"2[2-5]\.\d\d", DAEMONS):
    skip("all", "srun --async is of 26.05")
    done()
main(up, in_a_script, queue, smaller, bad_exit, many, unreachable, controller_hangs, not_waited_for, stock_nodes)
