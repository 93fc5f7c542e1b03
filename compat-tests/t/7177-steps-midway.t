#!/usr/bin/env python3
# SPDX-License-Identifier: Apache-2.0
"""A daemon is restarted in the moments in which a step on several nodes begins or ends."""
# own
# takes 110
# limit 600
import os
import signal
import subprocess
import sys
import time

sys.path.insert(0, os.path.join(os.path.dirname(os.path.realpath(__file__)), "..", "lib"))
from sltest import DAEMONS, VER, main, new_cluster, popen, processes, run, same, sbatch, shared, site_program, slurp, wait_for, wait_state  # noqa: E402

NODES = ["c1", "c2", "c3"]


def touch(name, c):
    open(shared(name, c), "w").close()


def srun(line, c):
    return popen(f"srun {line}", c=c, stdin=subprocess.DEVNULL, cwd=shared("", c))


def head_leaves():
    """slurmd is told to end when it has handed a launch on to nodes whose Prolog still runs."""
    c = new_cluster(start=False, conf={"TreeWidth": "1"})
    c.write_conf(Prolog=site_program("prolog", "test $SLURMD_NODENAME = c1 || until test -e go; do sleep .1; done", c))
    c.start(nodes=NODES)
    step = srun("-p normal -w c[1-3] sh -c 'echo >ran.$SLURMD_NODENAME'", c)
    slurp(shared("ran.c1", c), 20)
    os.kill(c.pid("c1"), signal.SIGTERM)
    time.sleep(4)
    touch("go", c)
    wait_for(lambda: not c.pid("c1"))
    c.start_node("c1")
    said = step.communicate(timeout=60)[1]
    same(step.returncode, 0, "a launch outlasts a restart of the slurmd that has handed it on", said)
    c.stop()


def managed():
    """A job whose steps are managed on c1."""
    c = new_cluster(nodes=NODES, conf={"SlurmctldParameters": "enable_stepmgr", "PrologFlags": "Contain"})
    j = sbatch("-p normal -w c[1-3] --mem=100 -o none", wrap="sleep 400", c=c)
    wait_state(j, "RUNNING", c=c)
    return c, j


def task_fails_without(node, seconds, c, j):
    """The task on c3 fails while the slurmd of a node is away.  Does --kill-on-bad-exit end the one on c2?"""
    task = site_program("task", "echo >up.$SLURMD_NODENAME; test $SLURMD_NODENAME = c2 && exec sleep 300\n"
                        "until test -e go; do sleep .1; done; exit 3", c)
    step = srun(f"--jobid={j} -K -N2 -n2 -w c2,c3 {task}", c)
    for name in ("up.c2", "up.c3"):
        slurp(shared(name, c), 20)
    c.kill(node)
    touch("go", c)
    time.sleep(seconds)
    c.start_node(node)
    return wait_for(lambda: step.poll() is not None and not processes("sleep 300", c), 20)


def node_of_manager_restarts():
    c, j = managed()
    same(task_fails_without("c2", 2, c, j), True, "a step manager ends a step on a node whose slurmd restarts")
    if DAEMONS == "ours" and VER >= (26, 5):
        c.kill("c2")
        run(f"srun --jobid={j} --async --overlap -N1 -n1 -w c2 -o {shared('out', c)} echo ran", c=c)
        time.sleep(2)
        c.start_node("c2")
        same(slurp(shared("out", c), 10), "ran\n", "and launches one there")
    c.stop()


def manager_is_away():
    c, j = managed()
    same(task_fails_without("c1", 6, c, j), True, "a step manager whose slurmd was away hears that a step is to end")
    step = srun(f"--jobid={j} --overlap -N1 -n1 -w c2 -t 5 sh -c 'echo $SLURM_STEP_ID >id; exec sleep 300'", c)
    name = f"{j}.{slurp(shared('id', c), 20).strip()}"
    c.kill("c1")
    for minutes in (10, 20):
        run(f"scontrol update StepId={name} TimeLimit={minutes}", c=c)
        time.sleep(3)
    c.start_node("c1")
    same(wait_for(lambda: "TimeLimit=00:20:00" in run(f"scontrol show step {name}", c=c).out), True, "and of a step's new time limit")
    step.kill()
    c.stop()


def time_is_up():
    """Two steps reach their time limits, one while its slurmd is away.  slurmctld is restarted within KillWait."""
    c = new_cluster(nodes=NODES, conf={"KillWait": "60"})
    task = site_program("task", "exec >>said.$SLURMD_NODENAME; trap 'echo saving; until test -e go; do sleep .1; done; echo saved; exit' TERM\n"
                        "echo up; sleep 300 & wait", c)
    j = sbatch("-p normal -w c[1-3] --mem=100 -o none", wrap="sleep 400", c=c)
    wait_state(j, "RUNNING", c=c)
    steps = []
    for node in ("c3", "c2"):
        steps.append(srun(f"--jobid={j} -t 1 -N1 -n1 -w {node} {task}", c))
        slurp(shared(f"said.{node}", c), 20)
    c.kill("c3")
    wait_for(lambda: "saving" in slurp(shared("said.c2", c)), 120)
    time.sleep(2)
    c.start_node("c3")
    wait_for(lambda: "saving" in slurp(shared("said.c3", c)) or steps[0].poll() is not None)
    c.kill("slurmctld")
    c.start_ctld()
    time.sleep(5)
    touch("go", c)
    for step in steps:
        step.communicate(timeout=30)
    same(slurp(shared("said.c2", c)).split(), ["up", "saving", "saved"], "a restart of slurmctld leaves a step its KillWait")
    same(slurp(shared("said.c3", c)).split(), ["up", "saving", "saved"], "so does a slurmd that was away at the step's time limit")
    c.stop()


main(head_leaves, time_is_up, *(node_of_manager_restarts, manager_is_away) * (VER >= (24, 5)))
