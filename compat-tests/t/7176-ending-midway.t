#!/usr/bin/env python3
# SPDX-License-Identifier: Apache-2.0
"""A daemon is killed, hangs or is away between the end of a job and the release of its node."""
# own
# once
# takes 150
# limit 600
import os
import re
import signal
import subprocess
import sys
import time

sys.path.insert(0, os.path.join(os.path.dirname(os.path.realpath(__file__)), "..", "lib"))
from sltest import (DAEMONS, main, new_cluster, node_states, ok, processes, run, same, sbatch, shared, site_program, skip,  # noqa: E402
                    slurp, state, wait_end, wait_for, wait_nodes, wait_state)

# A SPANK plugin that runs the program in its argument in the extern step, and fails if that program does.
PLUGIN = """#include <slurm/spank.h>
#include <stdint.h>
#include <stdlib.h>
SPANK_PLUGIN(slow, 1);
int slurm_spank_init(spank_t s, int n, char **v)
{
	uint32_t step = 0;

	if (!spank_remote(s) || spank_get_item(s, S_JOB_STEPID, &step) || step != 0xfffffffc)
		return 0;
	return system(v[0]) ? -1 : 0;
}
"""


def submit(c, script, options=""):
    return sbatch(f"-p normal -w c1 -o out {options}", wrap=script, c=c)


def scripts_left():
    """slurmd is killed, or gives up waiting, while a program of the site hangs.  Only its first call does."""
    for key, signals in (("Epilog", [signal.SIGKILL]), ("Epilog", [signal.SIGTERM, signal.SIGINT]), ("Prolog", [signal.SIGKILL])):
        c = new_cluster(start=False, conf={"BatchStartTimeout": "2"})
        c.write_conf(**{key: site_program("program", "test -e began && exit; setsid sleep 302 & echo >began; sleep 301; echo >late", c)})
        c.start(nodes=["c1"])
        j = submit(c, "true", "--no-requeue")
        slurp(shared("began", c), 20)
        for number in signals:
            c.kill("c1", number, wait=1)
        wait_for(lambda: not c.pid("c1"))
        c.start_node("c1")
        wait_end(j, 30, c)
        same((wait_nodes({"c1": "idle"}, c=c), processes("sleep 301", c), os.path.exists(shared("late", c))), (True, [], False),
             f"{signals[0].name}: the {key} of an earlier slurmd does not go on when the node is free")
        ok(processes("sleep 302", c), "a daemon that it has started does")
        same([name for name in os.listdir(c.path("spool", "c1")) if name.endswith(j)], [], "the node keeps no note of the job")
        c.stop()


def controller_scripts_left():
    """slurmctld is killed while its own program of the site hangs.  The next one runs that again."""
    script = "echo $$ >>began; test $(wc -l <began) = 1 || { sleep 30 & echo $! >left; exit 0; }; sleep 301 & echo $! >command; wait"
    for key in ("PrologSlurmctld", "EpilogSlurmctld"):
        c = new_cluster(start=False)
        c.write_conf(**{key: site_program("program", script, c)})
        c.start(nodes=["c1"])
        j = submit(c, "true")
        first, command = (slurp(shared(name, c), 20).split()[0] for name in ("began", "command"))
        c.kill("slurmctld", signal.SIGKILL, wait=1)
        c.start_ctld()
        same((wait_end(j, 30, c), wait_nodes({"c1": "idle"}, c=c)), ("COMPLETED", True), f"{key}: the job ends")
        ok(wait_for(lambda: len(slurp(shared("began", c)).split()) == 2), "the program has run again")
        ok(not slurp(f"/proc/{first}/cmdline", 0), "and not beside its first run")
        ok(not slurp(f"/proc/{command}/cmdline", 0), "nor beside a command of that")
        left = int(slurp(shared("left", c), 20))
        ok(slurp(f"/proc/{left}/cmdline", 0), "what a run leaves behind at its own end stays")
        os.kill(left, signal.SIGKILL)
        c.stop()


def hung_file_server():
    """A file server holds a task, which SIGKILL does not end, and slurmstepd, which it may end.  The freezer stands for it."""
    ice = f"/sys/fs/cgroup/freezer/slurm-test-{os.getpid()}"

    def write(name, text):
        with open(f"{ice}/{name}", "w") as f:
            f.write(text)

    try:
        os.mkdir(ice)
    except OSError as e:
        skip("a process that cannot be killed", e)
        return
    c = new_cluster(nodes=["c1", "c2", "c3"], conf={"UnkillableStepTimeout": "5"})
    try:
        jobs = {n: sbatch(f"-p normal -w {n} -o out", wrap=f"echo $PPID $$ >{n}; exec sleep 300", c=c) for n in ("c1", "c2", "c3")}
        pids = {n: slurp(shared(n, c), 20).split() for n in jobs}
        for n in jobs:
            os.kill(int(pids[n][0]), signal.SIGSTOP)
        for pid in pids["c1"][1], *pids["c2"]:
            write("cgroup.procs", pid)
        write("freezer.state", "FROZEN")
        run(["scancel", *jobs.values()], c=c)
        wait_for(lambda: node_states(c)["c1"] == "drained" and node_states(c)["c2"] == "draining", 60)
        why = dict(line.strip().split(" ", 1) for line in run("sinfo -h -N -p normal -o '%N %E'", c=c).out.splitlines())
        same((why["c1"], state(jobs["c1"], c)), (f"Kill task failed (JobId={jobs['c1']} StepId=batch)", "CANCELLED"),
             "a node is drained for a task that outlives its killed slurmstepd")
        same(why["c2"], f"Kill task failed (JobId={jobs['c2']} StepId=batch)", "and for a slurmstepd that cannot be killed")
        same(node_states(c)["c3"], "idle", "but not where SIGKILL ends both")
        write("freezer.state", "THAWED")
        same(wait_end(jobs["c2"], c=c), "CANCELLED", "the job ends with its slurmstepd")
    finally:
        write("freezer.state", "THAWED")
        c.stop()
        wait_for(lambda: not slurp(f"{ice}/cgroup.procs"), 20)
        os.rmdir(ice)


def order_unsigned():
    c = new_cluster(nodes=["c1"])
    j = submit(c, "echo >began; exec sleep 300")
    slurp(shared("began", c), 20)
    run(f"scontrol update job={j} endtime=now+3", c=c)
    c.kill("munged")
    ok(wait_for(lambda: re.search(r"KILL_TIMELIMIT to c1: our own munged(.|\n)*REGISTRATION_STATUS to c1", slurp(c.path("log", "slurmctld.log"))), 30),
       "slurmctld can sign neither the order to end a job nor its question to the node")
    c.start_munge()
    same(wait_end(j, 30, c), "TIMEOUT", "a job whose time was over while munged was away ends soon after that is back")
    c.stop()


def prolog_unreported():
    """NoHold: slurmd is killed in the Prolog, while the script waits for another component of its job."""
    for late in (False, True):
        c = new_cluster(start=False, conf={"PrologFlags": "NoHold", "MessageTimeout": "5"})
        c.write_conf(Prolog=site_program("prolog", "test -e began && exit; echo >began; sleep 300", c),
                     PrologSlurmctld=site_program("gate", "test $SLURM_JOB_NODELIST = c1 || until test -e go; do sleep .1; done", c),
                     HealthCheckProgram=site_program("health", "if test -e late; then echo >go; sleep 2; fi", c), HealthCheckInterval="600")
        c.start(nodes=["c1", "c2"])
        j = submit(c, "true", "--no-requeue : -p normal -w c2")
        slurp(shared("began", c), 20)
        time.sleep(1)       # slurmctld knows a new slurmd by the second of its start
        c.kill("c1", signal.SIGKILL)
        if late:
            open(shared("late", c), "w").close()
        c.start_node("c1")
        wait_for(lambda: slurp(c.path("out", "c1")).count("registered with the controller") == 2)
        open(shared("go", c), "w").close()
        same((wait_end(j, 30, c), node_states(c)["c1"].startswith("drain")), ("COMPLETED", False),
             f"the next slurmd registers {'after' if late else 'before'} the launch: the job runs, and the node serves on")
        c.stop()


def plugin_unfinished():
    """slurmd is killed while a required SPANK plugin prepares the node in the extern step."""
    for bad in (False, True):
        c = new_cluster(start=False, conf={"PrologFlags": "Contain,DeferBatch"})
        subprocess.run(["cc", "-shared", "-fPIC", "-xc", "-o", shared("slow.so", c), "-"], input=PLUGIN, text=True, check=True)
        gate = site_program("gate", f"echo >began; until test -e go; do sleep .1; done; exit {int(bad)}", c)
        c.write_beside_conf("plugstack.conf", f"required {shared('slow.so', c)} {gate}\n")
        c.start(nodes=["c1"])
        j = sbatch("-p normal -w c1 -o out", wrap="ls go; sleep 300", c=c, rel="22.05")
        slurp(shared("began", c), 20)
        c.kill("c1", signal.SIGKILL)
        c.start_node("c1")
        wait_for(lambda: slurp(c.path("out", "c1")).count("registered with the controller") == 2, 30)
        time.sleep(2)
        open(shared("go", c), "w").close()
        if bad:
            same((wait_state(j, "PENDING", c=c), slurp(shared("out", c))), ("PENDING", ""), "a job whose plugin fails does not begin")
        else:
            same(slurp(shared("out", c), 20), "go\n", "a job begins when its plugin has finished")
            c.kill("c1", signal.SIGKILL)
            time.sleep(1)
            same(len(processes(r"slurmstepd: .*extern", c)), 1, "from then on its extern step outlives slurmd")
        c.stop()


def done_in_time():
    c = new_cluster(nodes=["c1"])
    j = submit(c, "echo >began; until test -e go; do sleep .1; done")
    slurp(shared("began", c), 20)
    run(f"scontrol update jobid={j} endtime=now+5", c=c)
    c.kill("slurmctld")
    open(shared("go", c), "w").close()
    time.sleep(7)
    c.start_ctld()
    same(wait_end(j, 40, c), "COMPLETED", "a script that has succeeded in time while slurmctld was away has not timed out")
    c.stop()


def not_of_stock():
    skip("daemons that are killed midway", "these moments are those of our daemons")


main(*[scripts_left, controller_scripts_left, hung_file_server, order_unsigned, prolog_unreported, plugin_unfinished, done_in_time]
     if DAEMONS == "ours" else [not_of_stock])
