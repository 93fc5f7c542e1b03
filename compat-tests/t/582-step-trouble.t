#!/usr/bin/env python3
# SPDX-License-Identifier: Apache-2.0
"""Steps beside trouble: an srun that stands still, a warning signal, a controller that is away, very many that wait."""
# own
import glob
import os
import resource
import shutil
import signal
import subprocess
import sys
import time

sys.path.insert(0, os.path.join(os.path.dirname(os.path.realpath(__file__)), "..", "lib"))
import sldbd  # noqa: E402
from sltest import (OURS, VER, job, main, new_cluster, ok, popen, processes, run, same, sbatch, shared, site_program, skip,  # noqa: E402
                    slurp, wait_end, wait_for, wait_nodes, wait_state)

MANAGED = {"SlurmctldParameters": "enable_stepmgr", "PrologFlags": "Contain"}


def begin(**conf):
    c = new_cluster(start=False, conf=conf)
    c.start(nodes=["c1"], wait=0)
    wait_nodes({"c1": "idle"}, 30, c)
    return c


def stopped_srun():
    c = begin(MessageTimeout="2", KillWait="2")
    task = site_program("task", "[ $SLURM_PROCID = 0 ] && echo $SLURM_JOB_ID >began; sleep $((1 + SLURM_PROCID / 3)).$((SLURM_PROCID % 3 * 3))", c)
    p = popen(f"srun -p normal -w c1 -O -n18 {task}", c=c)
    j = slurp(shared("began", c), 20).strip()
    p.send_signal(signal.SIGSTOP)
    time.sleep(8)
    run(f"scancel {j}", c=c)
    same(wait_nodes({"c1": "idle"}, 25, c), True, "the ends of tasks that a stopped srun does not hear do not keep the node")
    p.kill()


def stopped_while_it_waits():
    c = begin(MessageTimeout="2")
    c.start_node("c2")
    wait_nodes({"c2": "idle"}, 30, c)
    for name, cmd in (("alone", "srun -p normal --mem=100"), ("parts", "salloc -p normal --mem=100 : -p normal --mem=100")):
        first = sbatch("-p normal -w c1,c2 --mem=1000 -o none", wrap="sleep 200", c=c)
        wait_state(first, "RUNNING", c=c)
        p = popen(f"{cmd} true".replace(" ", f" -J {name} ", 1), c=c)
        while "queued and waiting" not in (p.stderr.readline() or "queued and waiting"):
            pass
        p.send_signal(signal.SIGSTOP)
        run(f"scancel {first}", c=c)
        ok(wait_for(lambda: run("squeue -h", c=c).out == "", 20), f"a client that is stopped when its turn comes does not keep the node: {name}")
        p.kill()
        run("scancel -u root", c=c)


def half_sent():
    """A running job whose sbcast was killed half way."""
    c = begin()
    program, copy = shared("program", c), shared("copy", c)
    shutil.copy("/bin/true", program)
    os.truncate(program, 20 << 20)
    j = sbatch("-p normal -w c1 -o none", wrap="sleep 200", c=c)
    wait_state(j, "RUNNING", c=c)
    p = popen(f"sbcast -j {j} --size=4k {program} {copy}", c=c)
    wait_for(lambda: os.path.exists(copy))
    p.kill()
    return c, j, program, copy


def killed_sbcast():
    c, j, program, copy = half_sent()
    run(f"scancel {j}", c=c)
    wait_end(j, c=c)
    r = run(f"srun -p normal -w c1 --bcast={copy} {program}", c=c)
    same(r.rc, 0, "the next job runs a program whose sbcast was killed half way", r)


def sent_again():
    """Stock appends the second program to the half of the first."""
    c, j, _, copy = half_sent()
    r = run(f"srun --overlap --jobid={j} --bcast={copy} /bin/true", c=c)
    same(r.rc, 0, "the next step runs a program whose sbcast was killed half way", r)


def given_up():
    """slurmctld stands still for longer than srun and salloc wait for their answers."""
    c = begin(MessageTimeout="2")
    j = sbatch("-p normal -w c1 -n1 --mem=100 -o out", c=c,
               wrap="srun sh -c 'echo >began; until [ -e end ]; do sleep .1; done' & until [ -e began ]; do sleep .1; done; "
                    "srun true & echo $! >srun; wait")
    second = int(slurp(shared("srun", c), 20))
    time.sleep(2)       # the second srun waits for the first one's CPU, and says nothing of that
    os.kill(second, signal.SIGSTOP)
    open(shared("end", c), "w").close()
    wait_for(lambda: f"{j}.0" not in run("squeue -hs -t R -o %i", c=c).out)
    os.kill(c.pid("slurmctld"), signal.SIGSTOP)
    try:
        os.kill(second, signal.SIGCONT)
        run("timeout -s KILL 4 salloc -p normal -w c1 --mem=100 -J lost true", c=c)
        time.sleep(2)
    finally:
        os.kill(c.pid("slurmctld"), signal.SIGCONT)
    ok(wait_for(lambda: run("squeue -h -t all -n lost -o %T", c=c).out == "FAILED\n"), "an allocation that nobody has heard of is ended")
    r = run(f"srun --jobid={j} --immediate=10 printenv SLURM_STEP_ID", c=c)
    same(r.out, "2\n", "such a step was made, and does not keep the CPU from the next one", r)
    run(f"scancel {j}", c=c)


def whole_core():
    """A step is killed while its task writes a core file."""
    if slurp("/proc/sys/kernel/core_pattern").strip() != "core" or resource.getrlimit(resource.RLIMIT_CORE)[1] != resource.RLIM_INFINITY:
        return skip("core files", "this machine writes none into the working directory")
    c, size = begin(), 400 << 20
    task = site_program("task", f"ulimit -c unlimited; echo $SLURM_JOB_ID >began; exec perl -e '$b = 1; $b x= {size}; kill ABRT => $$'", c)
    p = popen(f"srun -p normal -w c1 --mem=900 {task}", c=c)
    j = slurp(shared("began", c), 20).strip()
    files = wait_for(lambda: glob.glob(shared("core*", c)), 30, .01)
    run(f"scancel -s KILL {j}.0", c=c)
    p.wait(60)
    ok(os.path.getsize(files[0]) > size, "SIGKILL does not cut a core file short", os.path.getsize(files[0]))


def many_wait():
    c = begin(SchedulerParameters="step_retry_count=1")
    j = sbatch("-p normal -w c1 -n1 -o out", wrap="for i in $(seq 12); do srun -Q -n1 --exact sh -c 'sleep .2; echo ran' & done; wait", c=c)
    same((wait_end(j, 30, c), slurp(shared("out", c))), ("COMPLETED", "ran\n" * 12), "step_retry_count: each that waits has its turn")


def warned():
    c = begin(**MANAGED)
    task = site_program("task", "trap 'sleep 3; echo saved; exit' TERM; while :; do sleep 1 & wait; done", c)
    p = popen(f"salloc -p normal -w c1 -t2 --signal=TERM@114 sh -c 'srun {task}; srun echo next'", c=c)
    out, err = p.communicate(timeout=90)
    same(out, "saved\nnext\n", "SIGTERM to a job's steps leaves their manager", err)


def records():
    c = begin(**MANAGED, **sldbd.ACCT)
    j = sbatch("-p normal -w c1 -o none", wrap="echo >runs; sleep 200", c=c)
    slurp(shared("runs", c), 20)
    p = popen(f"srun --jobid {j} sh -c 'echo >began; sleep 3'", c=c)
    slurp(shared("began", c), 20)
    c.kill("slurmctld")
    p.communicate(timeout=30)
    time.sleep(1)
    c.start_ctld()
    ok(wait_for(lambda: "COMPLETED" in run(f"sacct -n -j {j}.0 -o state", c=c).out), "a managed step that ends while slurmctld is away is accounted")


def boot_is_free():
    c = begin(**sldbd.ACCT, SuspendProgram="/bin/true", ResumeProgram="/bin/true", SuspendTime="600", SuspendTimeout="1",
              SlurmctldParameters="power_save_interval=1")
    run("scontrol update nodename=c1 state=power_down", c=c)
    c.kill("c1")
    wait_nodes({"c1": "idle~"}, 40, c)
    j = sbatch("-p normal -w c1 -o none", wrap="true", c=c)
    wait_state(j, "CONFIGURING", c=c)
    time.sleep(3)
    c.start_node("c1", "-b")
    wait_for(lambda: "COMPLETED" in run(f"sacct -Xn -j {j} -o state", c=c).out, 40)
    same(run(f"sacct -XnP -j {j} -o start", c=c).out.strip(), job(j, c)["StartTime"], "the time in which its node boots is not a job's")


# For LD_PRELOAD: while the file DOWN exists, munged seals nothing as long as the credential of a step.
NO_SEAL = """
#define _GNU_SOURCE
#include <dlfcn.h>
#include <munge.h>
#include <unistd.h>
munge_err_t munge_encode(char **text, munge_ctx_t ctx, const void *p, int len) {
    if (len > 100 && !access(DOWN, F_OK))
        return EMUNGE_SOCKET;
    return ((__typeof__(munge_encode) *)dlsym(RTLD_NEXT, "munge_encode"))(text, ctx, p, len); }
"""


def not_signed(signer="slurmctld"):
    c = new_cluster(start=False, conf={} if signer == "slurmctld" else MANAGED)
    subprocess.run(["cc", "-shared", "-fPIC", f'-DDOWN="{shared("down", c)}"', "-o", c.path("down.so"), "-xc", "-"],
                   input=NO_SEAL, text=True, check=True)
    c.net_up()
    c.start_munge()
    env = {"LD_PRELOAD": c.path("down.so")}
    c.start_ctld(env=env) if signer == "slurmctld" else c.start_node("c1", env=env)
    c.start(nodes=["c1"], wait=0)
    wait_nodes({"c1": "idle"}, 30, c)
    j = sbatch("-p normal -w c1 -o none", wrap="echo >runs; sleep 200", c=c)
    slurp(shared("runs", c), 20)
    open(shared("down", c), "w").close()
    first = run(f"srun --jobid {j} echo first", c=c)
    os.unlink(shared("down", c))
    r = run(f"srun --jobid {j} echo second", c=c, timeout=10)
    same((first.out, r.out), ("", "second\n"), f"a step whose credential {signer} could not sign keeps no CPUs", first, r)
    run(f"scancel {j}", c=c)


def not_signed_by_manager():
    not_signed("a step manager")


def manager_stands_still():
    c = begin(**MANAGED, MessageTimeout="30")       # srun waits longer than slurmd does for the step manager
    j = sbatch("-p normal -w c1 -o none", wrap="echo >runs; sleep 200", c=c)
    slurp(shared("runs", c), 20)
    manager, = processes(rf"slurmstepd: \[{j}\.extern", c)
    os.kill(manager, signal.SIGSTOP)
    try:
        first = run(f"srun --jobid {j} echo first", c=c)
    finally:
        os.kill(manager, signal.SIGCONT)
    r = run(f"srun --jobid {j} echo second", c=c, timeout=10)
    same(r.out, "second\n", "a step that a step manager has granted too late keeps no CPUs", first, r)
    run(f"scancel {j}", c=c)


def manager_is_away():
    """The slurmd of the step manager's node is stopped while the job loses its other node."""
    c = begin(MessageTimeout="2", **MANAGED)
    c.start_node("c2")
    wait_nodes({"c2": "idle"}, 30, c)
    for how, order in ("given up", "jobid={} NumNodes=1"), ("failed", "nodename=c2 state=down reason=test"):
        j = sbatch("-p normal -N2 -w c1,c2 --no-kill -o none", wrap="sleep 200", c=c)
        wait_state(j, "RUNNING", c=c)
        step = popen(f"srun --jobid={j} -N2 sh -c 'echo up; sleep 100'", c=c)
        same([step.stdout.readline() for _ in range(2)], ["up\n"] * 2, "a managed step runs on two nodes")
        c.kill("c1")
        run("scontrol update " + order.format(j), c=c)
        time.sleep(8)
        c.start_node("c1")
        if how == "failed":
            ok(wait_for(lambda: step.poll() is not None, 20), "a step manager hears later of a node that has failed, and ends the step")
        else:
            time.sleep(3)
            got = [run(f"srun --jobid={j} --overlap -N1 -n1 printenv SLURMD_NODENAME", c=c) for _ in range(3)]
            same([r.out for r in got], ["c1\n"] * 3, "a step manager hears later of a node that was given up", *got)
        run(f"scancel {j}", c=c)
        step.kill()
        wait_end(j, 30, c)


def told_early():
    c = begin()
    c.write_conf(Prolog=site_program("prolog", "echo >began; until [ -e go ]; do sleep .1; done", c))
    c.kill("c1")
    c.start_node("c1")
    j = sbatch("-p normal -w c1 -o told", wrap="sleep 100", c=c)
    slurp(shared("began", c), 20)
    run(f"scontrol notify {j} the disk is full", c=c)
    time.sleep(1)
    open(shared("go", c), "w").close()
    ok(wait_for(lambda: "the disk is full" in slurp(shared("told", c)), 10), "a message for a job whose Prolog runs reaches its output")
    run(f"scancel {j}", c=c)


def launch_fails_at_manager():
    """The slurmd of the step manager's node goes away between the grant of a step and its launch."""
    if VER >= (26, 11):
        return skip("a launch that has failed", "srun tells only the step manager, which it cannot reach")
    c = begin(MessageTimeout="2", **MANAGED)
    j = sbatch("-p normal -w c1 -n1 -o none", wrap="sleep 200", c=c)
    wait_state(j, "RUNNING", c=c)
    pause = site_program("pause", "echo >granted; until [ -e go ]; do sleep .1; done", c)
    step = popen(f"srun --jobid={j} -n1 --prolog={pause} true", c=c)
    slurp(shared("granted", c), 20)
    c.kill("c1")
    open(shared("go", c), "w").close()
    step.communicate(timeout=90)
    time.sleep(8)
    c.start_node("c1")
    ok(wait_for(lambda: run(f"srun --jobid={j} -n1 -I1 true", c=c).rc == 0, 15), "a step manager hears later of a launch that has failed")
    run(f"scancel {j}", c=c)


main(many_wait, stopped_while_it_waits, killed_sbcast, whole_core,
     *(stopped_srun, sent_again, given_up, boot_is_free, not_signed, told_early) * OURS,
     *(warned, records, not_signed_by_manager, manager_stands_still, manager_is_away, launch_fails_at_manager) * (OURS and VER >= (24, 5)))
