#!/usr/bin/env python3
# SPDX-License-Identifier: Apache-2.0
"""Jobs that end because of what happens around them: nothing of them stays, none is lost, and the site hears of it."""
import os
import sys

sys.path.insert(0, os.path.join(os.path.dirname(os.path.realpath(__file__)),
                                "..", "lib"))
import sldbd  # noqa: E402
from sltest import (OURS, QUICK, REL, STOCK, VER, check, job, like, main, new_cluster, ok, popen, processes, run, same, sbatch,  # noqa: E402
                    shared, skip, slurp, state, wait_end, wait_for, wait_nodes, wait_state)

# own
# once
# takes 90
# limit 400
QUICK_AGAIN = QUICK["SchedulerParameters"] + ",requeue_delay=1"


def cluster_with(programs, **conf):
    """Keys of which the values are programs with these lines, and others."""
    c = new_cluster(start=False, conf={**conf, **{key: f"{{dir}}/shared/{key}" for key in programs}})
    for key, text in programs.items():
        with open(shared(key, c), "w") as f:
            f.write(f"#!/bin/bash\nPATH=/usr/bin:/bin\ncd {shared('', c)}\n{text}\n")
        os.chmod(shared(key, c), 0o755)
    c.start()
    return c


def node_is_set_down():
    c = cluster_with({"Epilog": "touch epilog.$SLURM_JOB_ID.$SLURMD_NODENAME"}, ReturnToService="1", MpiDefault="none")
    j = sbatch("-p normal -w c1 -o out.%j", wrap="sleep 801", c=c)
    kept = sbatch("-p normal -w c2,c3 -k -o none", wrap="srun -k sleep 802", c=c)
    ok(wait_for(lambda: len(processes("sleep 801|/usr/bin/sleep 802|/bin/sleep 802", c)) == 3), "a script and two tasks run")
    check("scontrol update nodename=c1,c3 state=down reason=x", c=c, out="")
    ok(wait_for(lambda: not processes("sleep 801", c)), "a job that has lost its node does not go on there")
    ok(wait_for(lambda: os.path.exists(shared(f"epilog.{j}.c1", c))), "the Epilog runs")
    like(slurp(shared(f"out.{j}", c)), "DUE TO NODE FAILURE", "and its output says why")
    ok(wait_for(lambda: len(processes(r"\S*sleep 802", c)) == 1), "with --no-kill the task on the other node alone goes on")
    same(state(kept, c), "RUNNING", "and so does its job")
    c.stop()


def stopped(c, pattern):
    """Of each such process whether it stands still."""
    return [") T " in slurp(f"/proc/{pid}/stat") for pid in processes(pattern, c)]


def orders_while_it_is_away():
    c = new_cluster(conf={"MpiDefault": "none"})
    paused = sbatch("-p normal -w c1 --mem=100 -o none", wrap="sleep 803", c=c)
    going = sbatch("-p normal -w c1 --mem=100 -o none", wrap="sleep 804", c=c)
    stepped = sbatch("-p normal -w c1 --mem=100 -o none", wrap="srun sleep 805; srun sleep 806; sleep 807", c=c)
    ok(wait_for(lambda: len(processes(r"\S*sleep 80[345]", c)) == 3), "three jobs run on a node")
    run(f"scontrol suspend {going}", c=c)
    ok(wait_for(lambda: stopped(c, "sleep 804") == [True]), "a job is suspended")
    c.kill("c1", 9)
    for order in (f"scontrol suspend {paused}", f"scontrol resume {going}", f"scancel {stepped}.0"):
        run(order, c=c)
    wait_for(lambda: "NOT_RESPONDING" in run("scontrol show node c1", c=c).out, 5)
    c.start_node("c1")
    ok(wait_for(lambda: processes(r"\S*sleep 806", c), 40), "a node's daemon that is back hears that a step was cancelled")
    if OURS or VER >= (26, 5):      # 22.05 tells these once
        ok(wait_for(lambda: stopped(c, "sleep 803") == [True], 40), "that a job was suspended")
        ok(wait_for(lambda: stopped(c, "sleep 804") == [False], 40), "and that another was resumed")
    if OURS:
        c.kill("c1", 9)
        run(f"scontrol resume {paused}", c=c)
        run(f"scontrol suspend {going}", c=c)
        run(f"scancel {stepped}.1", c=c)
        c.kill("slurmctld", 9)
        c.start_ctld()
        c.start_node("c1")
        ok(wait_for(lambda: stopped(c, "sleep 803") + stopped(c, "sleep 804") == [False, True], 20),
           "also from a controller that has started again meanwhile")
        ok(wait_for(lambda: processes("sleep 807", c), 20), "which has not forgotten a cancelled step either")
    c.stop()


def requeued_in_its_prolog():
    c = cluster_with({"Prolog": "[ -e began ] && exit; touch began; until [ -e go ]; do sleep .1; done"},
                     SchedulerParameters=QUICK_AGAIN, AuthInfo="socket={dir}/munge/sock,cred_expire=5")
    j = sbatch("-p normal -o again.out", wrap="echo run $SLURM_RESTART_COUNT", c=c)
    ok(wait_for(lambda: os.path.exists(shared("began", c))), "the Prolog has begun")
    check(f"scontrol requeue {j}", c=c, out="")
    wait_for(lambda: os.path.exists(shared("go", c)), 1)        # the node is told meanwhile
    open(shared("go", c), "w").close()
    same(wait_end(j, 60, c), "COMPLETED", "a job that is requeued during its Prolog is not lost")
    same(slurp(shared("again.out", c)), "run 1\n", "and its script runs once")
    c.stop()


def suspended_in_its_prolog():
    c = cluster_with({"Prolog": "touch began; until [ -e go ]; do sleep .1; done"})
    j = sbatch("-p normal -o none", wrap="exec sleep 805", c=c)
    ok(wait_for(lambda: os.path.exists(shared("began", c))), "the Prolog has begun")
    check(f"scontrol suspend {j}", c=c, out="")
    wait_for(lambda: os.path.exists(shared("go", c)), 1)        # the node is told meanwhile
    open(shared("go", c), "w").close()
    ok(wait_for(lambda: stopped(c, r"sleep 805|\S+ \S+/slurm_script") == [True], 30), "the script of a job that was suspended during its Prolog stands still")
    check(f"scontrol resume {j}", c=c, out="")
    ok(wait_for(lambda: stopped(c, "sleep 805") == [False], 30), "until it is resumed")
    c.stop()


def closed_by_its_epilog():
    c = cluster_with({"Epilog": "touch began; until [ -e go ]; do sleep .1; done"}, Licenses="one:1")
    sbatch("-p normal -w c1 --mem=10 -L one -o none", wrap="true", c=c)
    ok(wait_for(lambda: os.path.exists(shared("began", c))), "the Epilog has begun")
    licensed = sbatch("-p normal -w c3 --mem=10 -L one -o none", wrap="sleep 806", c=c)
    there, elsewhere = (sbatch(f"-p normal -w {node} --mem=10 -o none", wrap="sleep 806", c=c) for node in ("c1", "c2"))
    same(wait_state(elsewhere, "RUNNING", 60, c), "RUNNING", "jobs start on other nodes")
    same(state(there, c), "PENDING", "but none on the node where it runs, though that has free CPUs")
    same(state(licensed, c), "PENDING", "nor one that needs the license of that job")
    open(shared("go", c), "w").close()
    same([wait_state(j, "RUNNING", 60, c) for j in (there, licensed)], ["RUNNING"] * 2, "until it is over")
    c.stop()


def inactive():
    c = new_cluster(conf={"InactiveLimit": "3", "MessageTimeout": "5"})
    gone, there = (popen(f"salloc -p normal -J {name} sleep 100", c=c) for name in ("gone", "there"))
    lost, busy = (popen(f"srun -p normal -J {name} sleep 100", c=c) for name in ("lost", "busy"))
    wait_for(lambda: run("squeue -h -t R", c=c).out.count("\n") == 4 and run("squeue -h -s", c=c).out.count("\n") == 2)
    ids = dict(line.split() for line in run("squeue -h -o '%j %i'", c=c).out.splitlines())
    doomed = processes(r"\S*(salloc|srun) .*-J (gone|lost)", c)
    for pid in doomed:
        os.kill(pid, 19)  # or the second process of srun ends the job for the first
    for pid in doomed:
        os.kill(pid, 9)
    same(wait_state(ids["gone"], "TIMEOUT", 90, c), "TIMEOUT", "InactiveLimit: an allocation whose salloc was killed ends")
    same(job(ids["gone"], c).get("Reason"), "InactiveLimit", "and says so")
    same(state(ids["there"], c), "RUNNING", "one whose salloc answers stays")
    same(wait_state(ids["lost"], "TIMEOUT", 90, c), "TIMEOUT", "one whose srun is gone ends though its step runs")
    same(state(ids["busy"], c), "RUNNING", "one whose srun answers stays")
    for p in (gone, there, lost, busy):
        p.kill()
    c.stop()


def recorded():
    c = cluster_with({"JobCompLoc": 'mkdir lock || echo twice >> records; echo "$JOBID $JOBNAME $JOBSTATE $EXITCODE $USERNAME" >> records\n'
                                    "rmdir lock"}, JobCompType="jobcomp/script", FirstJobId="1000", MaxJobId="1012", MinJobAge="2",
                     MaxJobCount="11")
    ids = [sbatch(["-p", "normal", "-o", "none", "-J", "a $(b)"], wrap="exit 3", c=c, user="alice") for _ in range(10)]
    wait_for(lambda: slurp(shared("records", c)).count("\n") >= 10, 60)
    same(sorted(slurp(shared("records", c)).splitlines()), [f"{j} a $(b) FAILED 3:0 alice" for j in ids],
         "jobcomp/script: the program runs for each job, one at a time")
    ok(wait_for(lambda: not run("squeue -h -t all", c=c).out, 130, 1), "MinJobAge: jobs that have ended are forgotten")
    more = [int(sbatch("-p normal -H -o none", wrap="true", c=c)) for _ in range(5)]
    ok(max(more) <= 1012 and min(more) <= 1001, "MaxJobId: numbers begin anew", more)
    like(run("timeout 3 sbatch -p normal -H -a 1-8 --wrap true", c=c).err, "temporarily un|queue full", "MaxJobCount: no room for more")
    same(slurp(c.path("run", "slurmd-c1.pid")).strip(), str(c.pid("c1")), "SlurmdPidFile")
    c.stop()


def nodes_do_not_come():
    c = cluster_with({"RebootProgram": 'echo "$*" >> rebooted', "SuspendProgram": "", "ResumeProgram": ""}, SuspendTime="6000",
                     SuspendTimeout="1", ResumeTimeout="5", SlurmctldParameters="reboot_from_controller,power_save_interval=1",
                     SchedulerParameters=QUICK["SchedulerParameters"] + ",requeue_on_resume_failure")
    c.kill("c1")
    run("scontrol update nodename=c1 state=power_down", c=c)
    wait_for(lambda: "POWERED_DOWN" in run("scontrol show node c1", c=c).out, 30)
    j = sbatch("-p normal -w c1 --no-requeue -o none", wrap="true", c=c)
    if OURS or VER >= (23, 11):
        ok(wait_for(lambda: job(j, c).get("Restarts") == "1", 40), "requeue_on_resume_failure: the job waits again", job(j, c))
    run("scontrol reboot c[3-4]", c=c)
    like(slurp(shared("rebooted", c), 40), r"\A(c\[3-4\]|c3,c4)\n\Z", "reboot_from_controller: the program runs once, with the nodes' names")
    c.stop()


def minutes_are_used_up():
    if STOCK:
        return skip("a limit of minutes", "stock counts them every five minutes")
    c = new_cluster(conf={**sldbd.ACCT, "AccountingStorageEnforce": "limits,qos", "PriorityType": "priority/multifactor"}, start=False)
    sldbd.Dbd(c, "ours" if OURS else REL).start()
    for order in ("add cluster linux", "add account phys", "add user alice account=phys"):
        run(f"sacctmgr -i {order}", c=c)
    c.start()
    wait_nodes({"c1": "idle"}, c=c)
    j = sbatch("-p normal -n4 -o used.out", wrap="sleep 800", c=c, user="alice")
    wait_state(j, "RUNNING", c=c)
    run("sacctmgr -i modify account phys set GrpTRESMins=cpu=1", c=c)
    same(wait_end(j, 90, c), "TIMEOUT", "a job ends when its account has no minutes left")
    same(job(j, c).get("Reason"), "TimeLimit", "with the usual reason")
    like(slurp(shared("used.out", c), 5), r"REASON: account phys has used up its GrpTRESMins of cpu=1 ", "its output names the limit")


main(node_is_set_down, orders_while_it_is_away, requeued_in_its_prolog, suspended_in_its_prolog, closed_by_its_epilog, inactive,
     recorded, nodes_do_not_come, minutes_are_used_up)
