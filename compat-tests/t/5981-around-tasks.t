#!/usr/bin/env python3
# SPDX-License-Identifier: Apache-2.0
"""What a node does around tasks: the order of prologs, libraries that were sent, children, signals, and binding that srun cannot know."""
import os
import shutil
import sys

sys.path.insert(0, os.path.join(os.path.dirname(os.path.realpath(__file__)), "..", "lib"))
from sltest import (OURS, REL, check, job, main, may_group, new_cluster, ok, popen, run, rx, same, sbatch, shared, slurp,  # noqa: E402
                    wait_for, wait_state)

# own
# limit 300
c = None
CPUS = "sh -c 'taskset -pc $$ | sed \"s/.*: //\"'"


def program(path, text):
    with open(path, "w") as f:
        f.write(f"#!/bin/bash\n{text}\n")
    os.chmod(path, 0o755)
    return path


def start():
    global c
    c = new_cluster(start=False, gres="Name=gpu File=/dev/zero,/dev/full Flags=amd_gpu_env\n",
                    part_lines="PartitionName=all Default=YES Nodes=c1 DefMemPerCPU=100\n",
                    node_lines="NodeName=c1 NodeAddr=192.168.4.160 Port=6818 Sockets=1 CoresPerSocket=2 RealMemory=1000 Gres=gpu:2\n",
                    conf={"ProctrackType": "proctrack/cgroup"} if may_group("freezer") else {})
    os.mkdir(c.path("prolog.d"))
    for name in ("10-a", "20-b"):
        program(c.path("prolog.d", name), f'echo {name} >> {shared("order", c)}\n[ ! -e {shared("fail", c)}.$SLURM_JOB_ID ]')
    c.write_conf(GresTypes="gpu", TaskPlugin="task/affinity", Prolog=c.path("prolog.d", "*"))
    c.start(nodes=["c1"], wait=0)
    c.wait_idle(nodes=["c1"], client=REL)


def prologs():
    check("srun true", c=c, err=None)
    same(slurp(shared("order", c)).split(), ["20-b", "10-a"], "the files of a pattern run from z to a")


def libraries():
    os.mkdir(shared("to", c))
    shutil.copy("/usr/bin/env", shared("env", c))
    libc = REL == "22.05"       # that of other clients does not fit the node's loader
    for to in ("to/env", "to/"):
        r = run(f"srun --bcast={shared(to, c)} --send-libs {'--bcast-exclude=NONE' * libc} {shared('env', c)}", c=c)
        found = rx(r"^LD_LIBRARY_PATH=([^:\n]+_libs)").search(r.out)
        if OURS or to != "to/" or REL >= "26.05":
            ok(found and ("libc.so.6" in os.listdir(found[1])) == libc, f"--bcast={to}: the task finds the libraries that were sent", r.err)
    ok("_libs" not in run(["srun", shared("to/env", c)], c=c).out, "a task of another job does not")


def binding():
    if REL >= "23.11" and len(os.sched_getaffinity(0)) > 1:
        check(f"srun -n1 -G1 --cpus-per-gpu=2 --cpu-bind=cores {CPUS}", c=c, err=None, out=rx(r"^\d+[,-]\d+$"))
        check(f"salloc -n2 srun --external-launcher --cpu-bind=map_cpu:0 {CPUS}", c=c, err=None, out=rx(r"^\d+[,-]\d+$"))


def many_masks():
    r = run(["script", "-qec", "srun -n380 -O --mem=500 --cpu-bind=v --pty echo hi", "/dev/null"], c=c, timeout=100)
    # script sends the end of its input to the terminal, which echoes it in the middle of some line
    same(r.out.replace("^@", "").count("cpu-bind="), 380, "more lines about binding than a terminal holds", r.err)
    if len(os.sched_getaffinity(0)) > 1:
        r = run("srun -n2 --exclusive --cpu-bind=v,mask_cpu:0,1 true", c=c)
        same((r.err.count(" set"), "FAILED" in r.err), (2, False), "a mask of 0 is all that the step has", r)


def streams():
    epilog = program(shared("slow", c), f'[ $SLURM_PROCID != 0 ] || for i in $(seq 40); do [ -e {shared("read", c)} ] && touch {shared("seen", c)} || sleep .1; done')
    run(["sh", "-c", f"sleep 1 | srun -n2 --task-epilog={epilog} sh -c '[ $SLURM_PROCID = 0 ] || {{ cat; touch read; }}'"], c=c)
    ok(os.path.exists(shared("seen", c)), "one task's epilog does not keep the input of another open")
    jid = sbatch("-o /dev/null", wrap="srun -l -o at%t sh -c 'echo a; until [ -e on ]; do sleep .1; done; echo b; sleep 1'", c=c)
    slurp(shared("at0", c), 30)
    watcher = popen(f"sattach {jid}.0", c=c)
    first = watcher.stdout.readline()
    open(shared("on", c), "w").close()
    same(first + watcher.communicate(timeout=60)[0], "a\nb\n", "sattach follows output that goes to files with labels")
    wait_for(lambda: not run("squeue -h", c=c).out)


def variables():
    check("srun -G1 sh -c 'echo $CUDA_VISIBLE_DEVICES'", "a variable that Flags= leave out is the user's", c=c, err=None,
          env={"CUDA_VISIBLE_DEVICES": "7"}, out="7\n")


def children():
    if REL >= "25.05" and OURS:         # stock needs cgroup/v2 for it
        check("srun --wait-for-children sh -c '(sleep 1; echo late) &'", c=c, err=None, out="late\n")
        check("srun -K --wait-for-children sh -c '(sleep 9; echo late) & exit 3'", c=c, err=None, out="", rc=3)


def signal_for_tasks():
    if not OURS or not may_group("freezer"):
        return
    script = program(shared("warned", c), 'p=$(setsid sleep 60 > /dev/null & echo $!)\ntrap "over=1" USR1\nscancel -s USR1 $SLURM_JOB_ID.0\n'
                     'for i in $(seq 100); do [ $over ] || sleep .2; done\nsleep .5\nkill $p && echo spared $over')
    check(["srun", script], "a helper in the background does not get the task's signal", c=c, err=None, out="spared 1\n")


def last_task_fails():
    if REL < "23.02" and not OURS:
        return
    for option, state in (("--requeue", "PENDING"), ("--no-requeue", "CANCELLED")):
        jid = sbatch(f"-H -a 1-2 -o /dev/null {option}", wrap="sleep 100", c=c)
        check(f"scontrol release {jid}_1", c=c)
        wait_state(f"{jid}_1", "RUNNING", c=c)
        open(shared(f"fail.{jid}", c), "w").close()
        check(f"scontrol release {jid}_2", c=c)
        wait_for(lambda: "DRAIN" in run("scontrol show node c1", c=c).out)
        same([wait_state(f"{jid}_2", state, c=c), job(f"{jid}_1", c)["JobState"]], [state, "RUNNING"],
             f"{option}: the last task, which has the id of its array, fails alone")
        check(f"scancel {jid}", c=c)
        wait_for(lambda: not run("squeue -h", c=c).out)
        check("scontrol update nodename=c1 state=resume", c=c)


main(start, prologs, libraries, binding, many_masks, streams, variables, children, signal_for_tasks, last_task_fails)
