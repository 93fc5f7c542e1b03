#!/usr/bin/env python3
# SPDX-License-Identifier: Apache-2.0
"""The control group of a job: what monitors find in it, and the Prolog of PrologFlags=RunInJob."""
# own
# takes 30
import os
import sys

sys.path.insert(0, os.path.join(os.path.dirname(os.path.realpath(__file__)), "..", "lib"))
from slgroups import UNIFIED, end, group, needed, node, staying  # noqa: E402
from sltest import *  # noqa: E402,F403

CPUS = "sed -n 's/Cpus_allowed_list:.//p' /proc/self/status"
SCRIPTS = {"Prolog": "{dir}/shared/around", "Epilog": "{dir}/shared/around", "PrologFlags": "RunInJob"}


def gpus_within(c, path):
    """The GPUs that a process can open which is put into a group below this one, as monitors do."""
    os.mkdir(f"{path}/probe")
    said = subprocess.run(f"echo $$ > {path}/probe/cgroup.procs; exec {shared('gpus', c)}", shell=True, capture_output=True, text=True).stdout
    os.rmdir(f"{path}/probe")
    return said.strip()


def said(c, name):
    return slurp(shared(name, c), 30).split()


def monitors():
    c = node()
    jobs = [staying(c, "--gres=gpu:1", f"srun --gres=none true; ./gpus; {CPUS}") for _ in range(2)]
    for i, j in enumerate(jobs):
        gpus, cpus = said(c, f"{j}.out")
        same(gpus, f"g{i}", "a script keeps its GPU after a step without")
        same(gpus_within(c, group("devices", j)), gpus, "the job's group has the job's GPU")
        same(slurp(group("cpuset", j) + "/cpuset.cpus").strip(), cpus, "and its core")
        like(slurp(group("cpuacct", j) + ("/cpu.stat" if UNIFIED else "/cpuacct.usage")), r"^(usage_usec )?[1-9]", "and counts its time")
    end(c, *jobs)
    j = staying(c, "-n2 --gres=gpu:2", "for i in $(seq 10); do srun -n1 --exact --gres=gpu:1 true & done; wait; srun -n1 ./gpus")
    same(said(c, f"{j}.out")[-1], "g0g1", "a step has all of the job's GPUs after steps with fewer")
    ok("error" not in slurp(shared(f"{j}.out", c)), "which have all run", slurp(shared(f"{j}.out", c)))
    end(c, j)


def managed():
    c = node(SlurmctldParameters="enable_stepmgr", PrologFlags="Contain")
    j = staying(c, "--gres=gpu:1")
    r = run(f"srun --jobid={j} --gres=none ./gpus", c=c, timeout=60)
    same((r.out, gpus_within(c, group("devices", j))), ("\n", "g0"), "a step manager's step without GPUs leaves the job its own", r)
    end(c, j)


def second_run():
    c = node(SchedulerParameters="requeue_delay=1")
    j = staying(c, "--gres=gpu:1", f"./gpus; {CPUS}")
    first = said(c, f"{j}.out")
    kept = {group(tree, j) + "/foreign" for tree in ("cpuset", "devices")}
    for path in kept:
        os.mkdir(path)
    os.unlink(shared(f"{j}.up", c))
    run(f"scontrol requeuehold {j}", c=c)
    wait_state(j, "PENDING", 60, c)
    other = staying(c, "--gres=gpu:1")
    run(f"scontrol release {j}", c=c)
    slurp(shared(f"{j}.up", c), 60)
    gpus, cpus = said(c, f"{j}.out")[-2:]
    ok(gpus == "g1" and cpus.isdigit() and cpus != first[1], "a job whose group has outlasted its first run gets another GPU and core", first, gpus, cpus)
    for path in kept:
        os.rmdir(path)
    end(c, j, other)


def survivor():
    """A process that nobody tracks outlives the first run, and keeps its groups."""
    c = node(ProctrackType="proctrack/linuxproc", SchedulerParameters="requeue_delay=1")
    j = sbatch("--mem=50 -o %j.out", c=c, script="[ -z $SLURM_RESTART_COUNT ] || exit 0\n(setsid sleep 902 >/dev/null 2>&1 &)\n"
               "perl -e '$x = q(x); $x x= 300 << 20'")
    same(wait_end(j, 40, c), "OUT_OF_MEMORY", "a first run uses up its memory")
    wait_for(lambda: not run(f"squeue -h -j {j}", c=c).out, 60)
    run(f"scontrol requeue {j}", c=c)
    same(wait_end(j, 60, c), "COMPLETED", "the second is not blamed for that", slurp(shared(f"{j}.out", c)))
    ok(wait_for(lambda: not job_groups("c1", c), 20), "and leaves no group", job_groups("c1", c))


def frozen_orphans():
    c = node()
    j = staying(c, "-n1")
    run(f"scontrol suspend {j}", c=c)
    frozen = group("freezer", j) + ("/step_batch/user/cgroup.freeze" if UNIFIED else "/step_batch/freezer.state")
    ok(wait_for(lambda: slurp(frozen) in ("1\n", "FROZEN\n")), "a suspended job stands still")
    for pid in processes(rf"slurmstepd: \[{j}.batch", c):
        os.kill(int(pid), signal.SIGKILL)
    if not ok(wait_for(lambda: not processes("sleep 900", c)), "its processes end when its slurmstepd is killed"):
        subprocess.run(f"echo THAWED > {frozen}", shell=True)


def short_paths():
    c = node(SlurmdParameters="config_overrides,short_cgroup_paths")
    j = staying(c, "-n1")
    same([os.path.isdir(group("memory", j, name)) for name in ("", "c1")], [True, False], "short_cgroup_paths leaves the node's name out")
    end(c, j)


def run_in_job():
    c = node(**SCRIPTS)
    site_program("around", f"(./gpus; {CPUS}; grep -m1 -o 'job_[0-9]*/step_[a-z]*' /proc/self/cgroup) > new.$$\n"
                 "mv new.$$ $SLURM_JOB_ID.$SLURM_SCRIPT_CONTEXT; [ ! -e more ] || . ./more", c)
    jobs = [staying(c, "--gres=gpu:1", f"./gpus; {CPUS}") for _ in range(2)]
    own = {j: [*said(c, f"{j}.out"), f"job_{j}/step_extern"] for j in jobs}
    end(c, *jobs)
    for j in jobs:
        same(said(c, f"{j}.prolog_slurmd"), own[j], "RunInJob: the Prolog has its job's GPU, core and groups")
        same(said(c, f"{j}.epilog_slurmd")[0], "g0g1", "the Epilog has the whole node")
    ok(wait_for(lambda: not job_groups("c1", c), 20), "no group is left", job_groups("c1", c))
    if STOCK:
        return
    site_program("more", "[ $SLURM_SCRIPT_CONTEXT != prolog_slurmd ] || setsid sleep 901 > /dev/null 2>&1 &", c)
    j = staying(c, "-n1")
    ok(processes("sleep 901", c), "what the Prolog has started runs beside the job")
    end(c, j)
    ok(wait_for(lambda: not processes("sleep 901", c)), "and ends with it")
    site_program("more", "[ $SLURM_SCRIPT_CONTEXT != prolog_slurmd ]", c)
    sbatch("-o none", wrap="true", c=c)
    same(wait_nodes({"c1": "drained"}, 30, c), True, "a Prolog that fails drains the node")
    ok(wait_for(lambda: not job_groups("c1", c), 20), "and leaves no group", job_groups("c1", c))


needed()
main(monitors, *[run_in_job] * (VER >= (24, 5)), *[managed, second_run, survivor, frozen_orphans, short_paths] * (OURS and VER >= (26, 5)))
