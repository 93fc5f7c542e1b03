#!/usr/bin/env python3
# SPDX-License-Identifier: Apache-2.0
"""The lines that administrators search slurmctld.log for, and SlurmSchedLogFile."""
# own
# takes 20
import os
import re
import signal
import sys

sys.path.insert(0, os.path.join(os.path.dirname(os.path.realpath(__file__)), "..", "lib"))
from sltest import OURS, REL, check, main, new_cluster, ok, run, rx, sbatch, site_program, slurp, wait_end, wait_for, wait_state  # noqa: E402

c = new_cluster(start=False, conf={"SlurmSchedLogFile": "{dir}/log/sched.log", "SlurmSchedLogLevel": "1", "SchedulerType": "sched/builtin",
                                   "DebugFlags": None, "MaxNodeCount": "9", "MpiDefault": "none"})
c.write_conf(Epilog=site_program("epilog", "[ $SLURMD_NODENAME != c2 ]", c))
c.start(nodes=["c1", "c2"], clients=[REL])


def logs(pattern, name="slurmctld.log", stock=True):
    """stock: Slurm has such a line, too."""
    if stock or OURS:
        ok(wait_for(lambda: re.search(pattern, slurp(c.path("log", name)), re.M), 40), f"{name}: {pattern}", slurp(c.path("log", name))[-1500:])


def submit(wrap, options="-w c1"):
    return sbatch(f"-p normal -o none {options}", wrap=wrap, c=c, user="alice")


def ends():
    j = submit("exit 3", "-w c1 -n2")
    logs(f"sched: Allocate JobId={j} NodeList=c1 #CPUs=2 Partition=normal$")
    logs(f"_job_complete: JobId={j} WEXITSTATUS 3$")
    logs(f"_job_complete: JobId={j} done$")
    logs(rf"\[{j}\.batch\] .*done with (step|job)", "slurmd-c1.log")
    logs(f"_job_complete: JobId={submit('kill -9 $$')} WTERMSIG 9$")
    logs(rf"Allocate JobId={submit('true', '-w c1 -a 4,5')}_4\(\d+\) ")
    j = submit("sleep 200")
    wait_state(j, "RUNNING", c=c)
    run(f"scontrol update jobid={j} timelimit=0", c=c)
    logs(f"Time limit exhausted for JobId={j}$")
    run("sbatch -p nosuch --wrap true", c=c, user="bob")
    logs("_slurm_rpc_submit_batch_job: " + "uid=20002: " * OURS + "Invalid partition name")


def orders():
    j = submit("sleep 200")
    wait_state(j, "RUNNING", c=c)
    for order in ("update timelimit=90 nice=-5 jobid=", "suspend ", "resume ", "requeue ", "hold ", "release "):
        run(f"scontrol {order}{j}", c=c)
    logs(f"_slurm_rpc_update_job: complete JobId={j} uid=0 " + "Nice=-5 TimeLimit=90min$" * OURS)
    logs(rf"_slurm_rpc_suspend\(resume\) for .*{j}")
    logs(f"Requeuing JobId={j}$", stock=False)
    logs(f"sched: _hold_job_rec: hold on JobId={j} by uid 0$")
    logs(f"sched: _release_job_rec: release hold on JobId={j} by uid 0$")
    run(["scontrol", "update", f"jobid={j}", "features=x\nforged"], c=c, user="alice")
    logs(f"_slurm_rpc_update_job: JobId={j} uid=20001" + r" Features=x\?forged" * OURS + ": Invalid feature")
    run(f"scancel {j}", c=c, user="alice")
    logs(f"_slurm_rpc_kill_job: REQUEST_KILL_JOB JobId={j} uid 20001$")
    logs(f"JobId={j} ends as CANCELLED by uid 20001$", stock=False)
    logs(f"JobId={submit('true', f'-d afterok:{j} --kill-on-invalid-dep=yes')} ends as CANCELLED, Reason=Dependency", stock=False)


def cluster_changes():
    run("scontrol update nodename=c1 state=down reason=fan", c=c)
    logs("update_node: node c1 reason set to: fan$")
    logs("update_node: node c1 state set to DOWN$")
    run("scontrol update nodename=c1 state=resume", c=c)
    logs("update_node: node c1 state set to IDLE$")
    submit("true", "-w c2")
    logs("node c2 state set to DRAIN")
    logs("node c2 reason set to: Epilog error$", stock=False)
    run("scontrol update partitionname=quantum state=drain maxtime=40", c=c)
    logs("update_part: uid=0 changes partition quantum MaxTime=40min State=DRAIN$" if OURS else "update_part: .*quantum")


def of_scheduler():
    path = c.path("log", "sched.log")
    logs(r"Allocate JobId=\d+ NodeList=c1", "sched.log")
    check("scontrol schedloglevel 0", c=c)
    check("scontrol show config", out=rx("^SlurmSchedLogLevel *= 0"), c=c)
    quiet = submit("true")
    wait_end(quiet, c=c)
    ok(f"JobId={quiet}" not in slurp(path), "at level 0 nothing is written")
    check("scontrol schedloglevel 1", c=c)
    os.rename(path, path + ".1")
    os.kill(c.pid("slurmctld"), signal.SIGUSR2)
    ok(wait_for(lambda: os.path.exists(path)), "SIGUSR2 begins a new file")
    logs(f"Allocate JobId={submit('true')} ", "sched.log")


def other_conf():
    check("scontrol create nodename=added cpus=1 state=future", c=c)
    c.start_node("q1")
    c.wait_idle(nodes=["q1"])
    ok("different slurm.conf" not in slurp(c.path("log", "slurmctld.log")), "nodes with the same slurm.conf are not complained of")
    for node, flags in (("c3", None), ("c4", "NO_CONF_HASH")):
        c.kill("slurmctld")
        c.write_conf(DebugFlags=flags)
        c.start_ctld()
        c.wait_idle(nodes=["c1"])
        c.write_conf(DebugFlags=None, KillWait=node[1])
        c.start_node(node)
        c.wait_idle(nodes=[node])
    logs("Node c3 appears to have a different slurm.conf")
    ok("Node c4 appears" not in slurp(c.path("log", "slurmctld.log")), "but not with DebugFlags=NO_CONF_HASH")


def of_the_start():
    """What a daemon says before it knows where its log is."""
    c.kill("slurmctld")
    c.write_conf(**{"RequeueExit": "none"} if OURS else {})
    c.start_ctld()
    logs(r"^\[[^]]+\] \S+slurm.conf:\d+: RequeueExit: none is no exit code", stock=False)
    logs("cgroup.conf: nothing is constrained without TaskPlugin=task/cgroup$", "slurmd-c1.log", stock=False)


main(ends, orders, cluster_changes, of_scheduler, other_conf, of_the_start)
