#!/usr/bin/env python3
# SPDX-License-Identifier: Apache-2.0
"""Messages that reach a node in another order than they were sent in, or while its slurmd is away."""
# own
# once
# takes 115
# limit 400
import os
import signal
import sys
import time

sys.path.insert(0, os.path.join(os.path.dirname(os.path.realpath(__file__)), "..", "lib"))
import slcluster  # noqa: E402
from sltest import (OURS, QUICK, main, new_cluster, ok, popen, processes, run, same, sbatch, shared, site_program, skip, slurp,  # noqa: E402
                    wait_end, wait_for, wait_nodes, wait_state)

GATE = "echo >began.$SLURM_JOB_ID; until test -e go.$SLURM_JOB_ID; do sleep .1; done"


def let_go(j, c):
    open(shared(f"go.{j}", c), "w").close()


def before_the_launch():
    c = new_cluster(nodes=["c1", "c2"])
    gate = site_program("gate", GATE, c)

    def ordered(order, task):
        j = sbatch("-p normal -w c1,c2 -o none", wrap=f"srun -N1 -n1 -w c2 --prolog={gate} {task}", c=c)
        slurp(shared(f"began.{j}", c), 20)
        run(["sh", "-c", order.format(j)], c=c)
        time.sleep(1)
        let_go(j, c)
        return j

    j = ordered("scancel --ctld -s USR1 {}.0", "sleep 20")
    same(wait_end(j, 30, c), "FAILED", "a signal reaches the step whose launch it has overtaken")
    j = ordered("scontrol suspend {0}; scontrol resume {0}", "true")
    same(wait_end(j, 30, c), "COMPLETED", "a suspension that is over does not")


def suspended_before_the_launch():
    c = new_cluster(nodes=["c1", "c2"])
    j = sbatch("-p normal -w c1,c2 -o none", wrap="sleep 100", c=c)
    wait_state(j, "RUNNING", c=c)
    gate = site_program("gate", f"scontrol suspend {j}; sleep 1", c)
    run(["sh", "-c", f"srun --jobid={j} -N1 -n1 -w c2 --prolog={gate} sleep 101 >/dev/null 2>&1 &"], c=c)

    def states():
        return [slurp(f"/proc/{p}/stat").split()[2] for p in processes(r"\S*sleep 101", c)]
    ok(wait_for(lambda: states() == ["T"]), "the first step on a node stops for a suspension that came before it", states())
    run(f"scontrol resume {j}", c=c)
    ok(wait_for(lambda: states() == ["S"]), "and goes on with the job", states())


def with_programs(prolog="", **conf):
    c = new_cluster(start=False, conf={"SchedulerParameters": QUICK["SchedulerParameters"] + ",requeue_delay=0", **conf})
    c.write_conf(Prolog=site_program("prolog", "echo P >>ran.$SLURM_JOB_ID.$SLURMD_NODENAME; " + prolog, c),
                 Epilog=site_program("epilog", "echo E >>ran.$SLURM_JOB_ID.$SLURMD_NODENAME", c))
    c.start(nodes=["c1", "c2"])
    return c


def ran(j, node, c):
    return slurp(shared(f"ran.{j}.{node}", c)).replace("\n", "")


def long_prolog():
    c = with_programs(GATE)
    j = sbatch("-p normal -w c1 -o none", wrap="sleep 20", c=c)
    slurp(shared(f"began.{j}", c), 20)
    run(f"scancel -f -s TERM {j}", c=c)
    time.sleep(7)
    let_go(j, c)
    same(wait_end(j, 30, c), "FAILED", "a signal outlasts a long Prolog")


def requeued_while_away():
    c = with_programs()
    j = sbatch("-p normal -w c1,c2 -o out", wrap="srun true; echo; sleep 100", c=c)
    slurp(shared("out", c), 20)
    c.kill("c2", signal.SIGKILL)
    run(f"scontrol requeuehold {j}", c=c)
    time.sleep(2)
    c.start_node("c2")
    wait_state(j, "PENDING|REQUEUE_HOLD", c=c)
    same(ran(j, "c2", c), "PE", "a job that was requeued while slurmd was away has its Epilog")


def cancelled_while_away():
    for flags in (None, "Alloc"):
        c = with_programs(PrologFlags=flags)
        wait_nodes({"q2": "unknown*"}, c=c)      # a slurmctld that has just started calls all nodes, and would miss c1
        c.kill("c1")
        j = sbatch("-p normal -w c1 -o out", wrap="echo", c=c)
        same(wait_state(j, "RUNNING", c=c), "RUNNING", "a job starts on a node that is not missed yet", slurp(c.path("log", "slurmctld.log"))[-2000:])
        run(f"scancel {j}", c=c)
        time.sleep(1)
        c.start_node("c1")
        wait_nodes({"c1": "idle"}, c=c)
        time.sleep(1)
        same((ran(j, "c1", c), slurp(shared("out", c))), ("E", ""), f"PrologFlags={flags}: a job that was cancelled meanwhile does not begin")
        c.stop()


def passed_on_while_away():
    c = new_cluster(nodes=["c1", "c2", "c3"], conf={"TreeWidth": "1"})
    j = sbatch("-p normal -w c[1-3] -o out", wrap=GATE + "; srun echo x", c=c)
    slurp(shared(f"began.{j}", c), 20)
    c.kill("c3")
    let_go(j, c)
    time.sleep(1.5)
    c.start_node("c3")
    same((wait_end(j, c=c), slurp(shared("out", c))), ("COMPLETED", "x\n" * 3), "a launch that nodes pass on waits for a slurmd")


def task_fails_while_away():
    c = new_cluster(nodes=["c1", "c2"])
    task = site_program("task", "test $SLURM_PROCID = 1 && echo >began && exec sleep 300; until test -e go; do sleep .1; done; exit 1", c)
    srun = popen(f"srun -K -p normal -w c1,c2 {task}", c=c, rel="26.05")        # older ones send SIGKILL
    slurp(shared("began", c), 20)
    time.sleep(1)
    c.kill("c2")
    open(shared("go", c), "w").close()
    time.sleep(7)
    c.start_node("c2")
    ok(wait_for(lambda: srun.poll() is not None, 20), "srun -K ends its tasks on a node whose slurmd was away")


def granted_without_munge():
    c = new_cluster(nodes=["c1"])
    srun = popen("srun -p normal -w c1 --begin=now+4 echo x", c=c)
    srun.stderr.readline()
    c.kill("munged")
    wait_for(lambda: "RESPONSE_RESOURCE_ALLOCATION" in slurp(c.path("log", "slurmctld.log")), 20)
    c.start_munge()
    ok(wait_for(lambda: srun.poll() is not None, 20), "srun hears of an allocation that was granted while munged was away")


def task_ends_in_an_outage():
    c = new_cluster(nodes=["c3"])
    task = site_program("task", "echo >began; until test -e go; do sleep .1; done; exit 3", c)
    srun = popen(f"srun -p normal -w c3 -i none -o out.%t {task}", c=c)
    slurp(shared("began", c), 20)
    time.sleep(1)
    for verb, pause in (("add", 6), ("del", 0)):
        slcluster.ip([f"rule {verb} to {slcluster.ADDR['a']} unreachable"], c.netns("b"))
        open(shared("go", c), "w").close()
        time.sleep(pause)
    same(wait_for(srun.poll, 30), 3, "srun hears of a task that has ended while the network was down")


def signal_while_away():
    c = new_cluster(nodes=["c1"])
    j = sbatch("-p normal -w c1 -o out", wrap="echo; sleep 100", c=c)
    slurp(shared("out", c), 20)
    c.kill("c1")
    run(f"scancel -f -s USR1 {j}", c=c)
    time.sleep(1.5)
    c.start_node("c1")
    same(wait_end(j, 20, c), "FAILED", "a signal waits for a slurmd that restarts")


def many_early_signals():
    c = with_programs(GATE)
    one, many = (sbatch("-p normal -w c1 --mem=100 -o none", wrap="sleep 20", c=c) for _ in range(2))
    for j in (one, many):
        slurp(shared(f"began.{j}", c), 20)
    run(["sh", "-c", f"scancel -f -s TERM {one}; for i in $(seq 1100); do scancel -f -s CONT {many}; done"], c=c, timeout=200)
    for j in (one, many):
        let_go(j, c)
    same(wait_end(one, 30, c), "FAILED", "an early signal outlasts those of another job")


def prolog_of_last_run():
    c = with_programs("sleep 2", PrologFlags="Contain", SlurmdTimeout="12", MessageTimeout="3")
    os.kill(c.pid("c2"), signal.SIGSTOP)
    try:
        j = sbatch("-p normal -w c1,c2 -o none", wrap="sleep 100", c=c)
        wait_state(j, "RUNNING", c=c)
        wait_state(j, "PENDING", 60, c)
        run(f"scontrol hold {j}", c=c)
    finally:
        os.kill(c.pid("c2"), signal.SIGCONT)
    ok(wait_for(lambda: "E" in ran(j, "c2", c) and not processes(r"\S*slurmstepd", c), 20),
       "a node that hung keeps no extern step of a run that has ended meanwhile", ran(j, "c2", c))


def lost_step_of_last_run():
    c = new_cluster(start=False, conf={"SchedulerParameters": QUICK["SchedulerParameters"] + ",requeue_delay=0"})
    c.start(nodes=[], wait=0)
    c.libraries("26.05")        # the steps of an srun of before 24.11 do not name their run
    for node in ("c1", "c2"):
        c.start_node_in("26.05", node)
    wait_nodes({"c1": "idle", "c2": "idle"}, 30, c)
    task = site_program("task", "echo $PPID >on.$SLURMD_NODENAME; until test -e go; do sleep .1; done", c)
    j = sbatch("-p normal -x c3,c4 -o none", wrap=f"srun {task}", c=c)
    stepd = int(slurp(shared("on.c1", c), 20))
    time.sleep(1)
    os.kill(c.pid("c1"), signal.SIGSTOP)
    try:
        os.kill(stepd, signal.SIGKILL)
        run("scontrol update nodename=c1 state=down reason=hangs", c=c)
        slurp(shared("on.c2", c), 30)
    finally:
        os.kill(c.pid("c1"), signal.SIGCONT)
    time.sleep(3)
    open(shared("go", c), "w").close()
    same(wait_end(j, 30, c), "COMPLETED", "late word of a killed slurmstepd does not end the step of the next run")


def not_of_stock():
    skip("orders that overtake", "stock loses them")


main(*(before_the_launch, suspended_before_the_launch, long_prolog, requeued_while_away, cancelled_while_away,
       passed_on_while_away, task_fails_while_away, granted_without_munge, task_ends_in_an_outage, signal_while_away,
       many_early_signals, prolog_of_last_run, lost_step_of_last_run) if OURS else (not_of_stock,))
