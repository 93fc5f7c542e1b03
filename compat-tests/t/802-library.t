#!/usr/bin/env python3
# SPDX-License-Identifier: Apache-2.0
"""Programs that call libslurm themselves, such as PySlurm, DRMAA and slurmrestd: no command fills in what they leave out."""
# own
import os
import sys

sys.path.insert(0, os.path.join(os.path.dirname(os.path.realpath(__file__)), "..", "lib"))
import slcall  # noqa: E402
import slcluster  # noqa: E402
from sltest import (OURS, REL, check, job, main, may_group, new_cluster, ok, popen, run, rx, same, sbatch, shared, site_program, slurp,  # noqa: E402
                    wait_end, wait_for, wait_state)

GRES = "gres:" if REL < "23.11" else "gres/"
c = None


def start():
    global c
    nodes = "".join(f"NodeName=c{n} NodeAddr={slcluster.ADDR['a']} Port={6808 + 10 * n} CPUs=8 RealMemory=1000 Gres=gpu:2\n" for n in (1, 2))
    c = new_cluster(start=False, node_lines=nodes, gres="Name=gpu File=/dev/zero,/dev/full\n",
                    part_lines="PartitionName=all Default=YES Nodes=c[1-2] DefMemPerCPU=10 DefCpuPerGPU=4\nPartitionName=one Nodes=c[1-2] MaxNodes=1\n",
                    conf={"GresTypes": "gpu", "SlurmdParameters": "config_overrides", "TaskPlugin": "task/none",
                          **({"ProctrackType": "proctrack/cgroup", "PrologFlags": "Contain"} if may_group("freezer") else {})})
    c.start(nodes=["c1", "c2"], clients=[REL])
    site_program("job.sh", "echo; exec sleep 100", c)
    ok(slcall.build(REL, shared("call", c)), "the release's headers are there")


def call(words, name, out=None, err="", **how):
    return check(f"./call {words}", name, rc=int(bool(err)), out=out, err=err and err + "\n", c=c, **how)


def submit(words):
    return call(f"submit {words}", words).out.split()[-1]


def away(*jobs):
    run(["scancel", *map(str, jobs)], c=c)
    for j in jobs:
        wait_end(j, c=c)


def own_steps():
    j = sbatch("-N2 -o began", wrap="echo; sleep 100", c=c)
    slurp(shared("began", c), 20)
    call(f"job_step_layout_get {j}.batch", "the script is a step with a layout", "nodes=1:c1 tasks=1 0\n")
    if OURS or REL > "22.05":       # there the layout has no release to ask in
        call(f"job_step_stat {j}.batch", "by which its use is found", "1 nodes\n")
    call(f"job_step_get_pids {j}.batch", "and its processes", "1 nodes\n")
    if may_group("freezer"):
        call(f"job_step_layout_get {j}.extern", "so is the extern step", "nodes=2:c[1-2] tasks=2 0 1\n")
    call(f"kill_job_step {j}.batch 9", "another's step", err="Access/permission denied" if REL >= "25.05" else "Invalid user id", user="alice")
    away(j)
    j = call("allocate min_nodes=1", "an allocation").out.split()[1]
    call(f"kill_job_step {j}.batch 9", "has no script to signal", err="Invalid job id specified")
    away(j)


def fields():
    j = submit(f"cpus_per_task=2 num_tasks=1 tres_per_node={GRES}gpu:1")
    wait_state(j, "RUNNING", c=c)
    same(job(j, c=c)["NumCPUs"], "2", "cpus_per_task goes before DefCpuPerGPU")
    away(j, submit("immediate=1"), submit("overcommit=0"))
    if OURS:                        # stock refuses the first, which is slurm-drmaa's --gres, and gives the second 2 CPUs
        j = submit("priority=0 tres_per_node=gpu:2")
        same(job(j, c=c)["TresPerNode"].strip(), f"{GRES}gpu:2", "a gres that is not called one is one for limits and steps, too")
        away(j)
        j = submit("min_cpus=3 cpus_per_task=2")
        wait_state(j, "RUNNING", c=c)
        same([job(j, c=c)[key] for key in ("NumNodes", "NumCPUs")], ["1", "4"], "CPUs are counted up to whole tasks")
        away(j)
    call("submit immediate=1 priority=0", "immediate, but held", err="Job can not start immediately")
    call("allocate array_inx=0-2", "an array needs a script", err="Invalid job array specification")
    if REL >= "26.05":
        call("submit num_tasks=1 min_nodes=2", "more nodes than tasks", err="Task count specification invalid")
        j = submit("partition=one num_tasks=2 ntasks_per_node=1")
        ok(wait_for(lambda: job(j, c=c)["Reason"] == "PartitionNodeLimit"), "tasks fill more nodes than the partition allows", job(j, c=c)["Reason"])
        away(j)
    if REL >= "24.11":
        j = submit("priority=0 tres_per_node=gres:gpu:1")
        same(job(j, c=c)["TresPerNode"].strip(), "gres/gpu:1", "gres are shown as this release writes them")
        away(j)


def by_number():
    j = sbatch("-H : -n1", wrap="true", c=c)
    call(f"update {j} comment=x", "an update by number")
    same([job(f"{j}+{n}", c=c).get("Comment") for n in (0, 1)], ["x", None], "is for that component alone")
    if OURS or REL > "22.05":       # that has an empty one for the others
        call(f"job_batch_script {int(j) + 1}", "each component has the script", rx("^true$"))
    away(j)
    j = submit("priority=0 min_nodes=2 max_nodes=2")
    call(f"update {j} max_nodes=1", "max_nodes counts without min_nodes", err="Node count specification invalid")
    away(j)


def failure():
    j = sbatch("-o /dev/null", wrap="until [ -s step0 ]; do sleep .1; done; exit 1", c=c)
    wait_state(j, "RUNNING", c=c)
    srun = popen(f"srun --jobid={j} -o step%t sh -c 'echo; sleep 100'", c=c)
    ok(wait_for(lambda: "FAILED (non-zero exit code" in slurp(shared("step0", c))), "a step is told that its job has failed", slurp(shared("step0", c)))
    srun.kill()


main(start, own_steps, fields, by_number, failure)
