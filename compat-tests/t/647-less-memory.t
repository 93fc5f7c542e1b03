#!/usr/bin/env python3
# SPDX-License-Identifier: Apache-2.0
"""A running job gives memory back (26.05): by scontrol update, and by itself with --mem-update."""
# own
import glob
import os
import signal
import subprocess
import sys
import time

sys.path.insert(0, os.path.join(os.path.dirname(os.path.realpath(__file__)), "..", "lib"))
from slclock import Clock  # noqa: E402
from sltest import *  # noqa: E402,F403

ASK = "-p normal -N2 -w c1,c2 --mem=800"


def running(c, options, script):
    j = sbatch(f"{ASK} {options} -o out.%j", script=f"echo up\n{script}", c=c)
    slurp(shared(f"out.{j}", c), 30)
    return j


def has(c, j, memory):
    return wait_for(lambda: job(j, c).get("MinMemoryNode") == memory, 30)


def by_hand(c):
    pause = 0 if OURS else 2        # under stock's controller nodes refuse the steps of that second
    j = running(c, "", f"until [ -e go ]; do sleep .1; done; sleep {pause}; srun --mem=0 sh -c 'scontrol show step $SLURM_JOB_ID.0'; sleep 100")
    other = sbatch("-p normal -w c2 --mem=600 -o none", wrap="sleep 100", c=c)
    for asked in ("MinMemoryNode=900", "MinMemoryNode=0", "MinMemoryCPU=100"):
        check(f"scontrol update jobid={j} {asked}", f"{asked} is refused", rc=1, err=rx("Memory required by task is not available"), c=c)
    same(state(other, c), "PENDING", "another job waits for memory")
    check(f"scontrol update jobid={j} MinMemoryNode=300", "less is taken", c=c)
    same(wait_state(other, "RUNNING", c=c), "RUNNING", "and the other job gets the rest")
    open(shared("go", c), "w").close()
    ok(wait_for(lambda: "mem=600M" in slurp(shared(f"out.{j}", c)), 30), "a new step has what is left", slurp(shared(f"out.{j}", c)))
    c.kill("slurmctld")
    c.start_ctld()
    ok(has(c, j, "300M"), "it stays so after a restart", job(j, c))
    like(run("scontrol -o show node c2", c=c).out, " AllocMem=900 ", "on the node, too")
    if OURS:
        c.kill("c2")
        run(f"scontrol update jobid={j} MinMemoryNode=100", c=c)
        ok(wait_for(lambda: f"JobId={j} keeps its memory: node c2" in slurp(c.path("log", "slurmctld.log")), 30), "a node is away")
        same(job(j, c)["MinMemoryNode"], "300M", "nobody gets memory that the job may still use there")
        c.start_node("c2")
    cancel_all(c)


def by_itself(c, clock):
    """Stock needs a step manager and jobacct_gather/cgroup for that."""
    j = running(c, "--mem-update=50@10", "perl -e '$x = q(x); $x x= 100 << 20; open F, q(>full); print F 1; close F; sleep 100'")
    slurp(shared("full", c), 30)
    same(job(j, c)["MinMemoryNode"], "800M", "--mem-update: nothing before its time")
    clock.set(601)
    ok(wait_for(lambda: run("sbatch --test-only --wrap true", c=c) and job(j, c)["MinMemoryNode"] != "800M", 30), "then less", job(j, c))
    ok(150 <= int(job(j, c)["MinMemoryNode"][:-1]) <= 200, "what it uses, and the margin", job(j, c))


def clocked(**conf):
    """A cluster whose daemons have a clock that can be set."""
    c = new_cluster(start=False, conf={"PrologFlags": "Contain", **conf})
    clock = Clock(c.path("clock"))
    c.start(nodes=[], wait=0, clients=[REL])
    with_clock(c, clock, ["slurmctld"])
    return c, clock


def step_is_silent():
    c, clock = clocked(MessageTimeout="30")     # slurmctld waits longer than slurmd does for a step
    j = running(c, "--mem-update=50@10", "echo $PPID >stepd; perl -e '$x = q(x); $x x= 300 << 20; open F, q(>held); print F 1; close F; sleep 100'")
    slurp(shared("held", c), 30)
    stepd = int(slurp(shared("stepd", c)))
    os.kill(stepd, signal.SIGSTOP)
    try:
        clock.set(601)
        wait_for(lambda: run("sbatch --test-only --wrap true", c=c) and f"JobId={j} keeps its memory" in slurp(c.path("log", "slurmctld.log")), 30)
    finally:
        os.kill(stepd, signal.SIGCONT)
    ok(not wait_for(lambda: job(j, c)["MinMemoryNode"] != "800M", 2), "--mem-update takes nothing while a step does not tell its use", job(j, c))


def left_behind():
    """A step fills a file in memory that the script keeps open, and ends."""
    c, clock = clocked(TaskPlugin="task/cgroup", ProctrackType="proctrack/cgroup")
    with open(shared("staged.py", c), "w") as f:
        f.write("import os, time\nfd = os.memfd_create('x')\n"
                "os.system(f'srun -N1 -n1 sh -c \"head -c 150M /dev/zero > /proc/{os.getpid()}/fd/{fd}\"; echo > staged')\ntime.sleep(100)\n")
    j = running(c, "--mem-update=10@10", "python3 staged.py")
    slurp(shared("staged", c), 30)
    clock.set(601)
    wait_for(lambda: run("sbatch --test-only --wrap true", c=c) and job(j, c)["MinMemoryNode"] != "800M", 30)
    ok(165 <= int(job(j, c)["MinMemoryNode"][:-1]) <= 250, "--mem-update counts files in memory that an ended step has left", job(j, c))
    cancel_all(c)


# For LD_PRELOAD: while the file SLOW exists, a slurmstepd that starts waits for the directory service, and says so in that file.
SLOW_START = """
#define _GNU_SOURCE
#include <dlfcn.h>
#include <grp.h>
#include <unistd.h>
struct group *getgrgid(gid_t gid) {
    while (!truncate(SLOW, 1))
        usleep(50000);
    return ((__typeof__(getgrgid) *)dlsym(RTLD_NEXT, "getgrgid"))(gid); }
"""


def step_starts_meanwhile():
    c = new_cluster(start=False, conf={"PrologFlags": "Contain", "TaskPlugin": "task/cgroup", "ProctrackType": "proctrack/cgroup"})
    subprocess.run(["cc", "-shared", "-fPIC", f'-DSLOW="{shared("slow", c)}"', "-o", c.path("slow.so"), "-xc", "-"],
                   input=SLOW_START, text=True, check=True)
    c.net_up()
    c.start_munge()
    c.start_node("c1", env={"LD_PRELOAD": c.path("slow.so")})
    c.start(nodes=["c1", "c2"], clients=[REL])
    j = running(c, "", "touch slow; srun -N1 -n1 -w c1 sh -c 'echo >began; sleep 100'")
    slurp(shared("slow", c), 30)
    run(f"scontrol update jobid={j} MinMemoryNode=300", c=c)
    has(c, j, "300M")
    os.unlink(shared("slow", c))
    slurp(shared("began", c), 30)

    def limits():
        return [int(slurp(f)) >> 20 for g in job_groups("c1", c) for f in glob.glob(f"{g}/memory.max") + glob.glob(f"{g}/memory.limit_in_bytes")]
    ok(wait_for(lambda: limits() == [300], 3), "a step that was starting does not bring the old limit back", limits())
    cancel_all(c)


def one_node_fails():
    c = new_cluster(start=False, conf={"PrologFlags": "Contain", "TaskPlugin": "task/cgroup", "ProctrackType": "proctrack/cgroup"})
    c.start(nodes=["c1", "c2"], clients=[REL])
    j = running(c, "", "until [ -e go ]; do sleep .1; done; perl -e '$x = q(x); $x x= 250 << 20'")
    run(f"scontrol update jobid={j} MinMemoryNode=500", c=c)
    has(c, j, "500M")
    c.kill("c2")
    run(f"scontrol update jobid={j} MinMemoryNode=100", c=c)
    wait_for(lambda: f"JobId={j} keeps its memory" in slurp(c.path("log", "slurmctld.log")), 30)
    c.start_node("c2")

    def limits():
        return {int(slurp(f)) >> 20 for g in job_groups("c1", c) for name in ("memory.max", "memory.limit_in_bytes")
                for f in glob.glob(f"{g}/{name}") + glob.glob(f"{g}/step_batch/{name}") if slurp(f) != "max\n"}
    ok(wait_for(lambda: limits() == {500}, 5), "a job that keeps its memory for one node's sake has it on the others, too", limits())
    open(shared("go", c), "w").close()
    same(wait_end(j, 30, c), "COMPLETED", "and can use it")


def managed_step_follows():
    c = new_cluster(start=False, conf={"PrologFlags": "Contain", "SlurmctldParameters": "enable_stepmgr"})
    c.start(nodes=["c1", "c2"], clients=[REL])
    j = running(c, "", "sleep 200")
    got = []
    for mb in 700, 600, 500:
        time.sleep(1.05 - time.time() % 1)
        run(f"scontrol update jobid={j} MinMemoryNode={mb}", c=c)
        has(c, j, f"{mb}M")
        got.append(run(f"srun --jobid={j} --mem=0 true", c=c))
    same([r.rc for r in got], [0] * 3, "a step manager's step starts in the second in which its job has given memory back", *got)
    cancel_all(c)


def with_clock(c, clock, daemons):
    """The daemons start anew, with that clock."""
    for name in daemons:
        c.kill(name)
    c.start_ctld(env=clock.env)
    for node in ("c1", "c2"):
        c.start_node(node, env=clock.env)
    c.wait_idle(60, nodes=["c1", "c2"])


def everything():
    if VER < (26, 5):
        return skip("less memory", "it came with 26.05")
    c = new_cluster(start=False, conf={"PrologFlags": "Contain"})
    c.start(nodes=["c1", "c2"], clients=[REL])
    by_hand(c)
    if DAEMONS == "ours":
        clock = Clock(c.path("clock"))
        with_clock(c, clock, ["slurmctld", "c1", "c2"])
        by_itself(c, clock)
        step_is_silent()
        if may_group("memory"):
            left_behind()
            step_starts_meanwhile()
            one_node_fails()
        managed_step_follows()


main(everything)
