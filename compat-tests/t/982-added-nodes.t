#!/usr/bin/env python3
# SPDX-License-Identifier: Apache-2.0
"""A node that joins a running cluster, under a name that comes before the others: on each node of a job
tasks get the CPUs and GPUs that the job has there, also when slurmctld has started again."""
# own
import os
import re
import shutil
import sys
import time

sys.path.insert(0, os.path.join(os.path.dirname(os.path.realpath(__file__)), "..", "lib"))
import sldbd  # noqa: E402
import slmove  # noqa: E402
import sltest  # noqa: E402
from sltest import ADDR, NODES, REL, STOCK, VER, done, like, main, new_cluster, ok, run, same, sbatch, skip, wait_for, wait_state  # noqa: E402

CPUS = {"c1": 2, "c2": 4, "c3": 6}
TELL = "sh -c 'echo $SLURMD_NODENAME $SLURM_CPUS_ON_NODE $SLURM_STEP_GPUS'"
HAS = ["c1 2 0", "c2 3 1", "c3 5 2"]
SHOWN = [("c1", "0-1"), ("c2", "1-3"), ("c3", "1-5")]


def line(name):
    host, port = NODES[name]
    return f"NodeName={name} NodeAddr={ADDR[host]} Port={port} CPUs={CPUS[name]} RealMemory=1000 Gres=gpu:4\n"


def cluster(**conf):
    if sltest._shared:
        sltest._shared.stop()
    c = sltest._shared = new_cluster(
        start=False, node_lines=line("c2") + line("c3"), part_lines="PartitionName=all Default=YES Nodes=ALL\n",
        gres="AutoDetect=off\nName=gpu File={dir}/dev/x[0-3]\n",
        conf={"SelectTypeParameters": "CR_CPU", "GresTypes": "gpu", "SlurmdParameters": "config_overrides", **conf})
    os.makedirs(c.path("dev"), exist_ok=True)
    for n in range(4):
        os.symlink("/dev/null", c.path("dev", f"x{n}"))
    c.start(nodes=["c2", "c3"])
    for node, gpus in (("c2", 1), ("c3", 2)):
        wait_state(sbatch(f"-o none -w {node} --gres=gpu:{gpus}", wrap="sleep 1000"), "RUNNING")
    return c


def tasks_of(job):
    said = run(f"srun --jobid={job} --overlap -N3 -n3 {TELL}", timeout=15)
    return sorted(said.out.splitlines()) or said.err


def shown(job):
    return sorted(re.findall(r" Nodes=(\w+) CPU_IDs=(\S+)", run(f"scontrol -d show job {job}").out))


def each_its_own(c):
    c.wait_idle(nodes=["c1"])
    job = sbatch("-o script.out -N3 -n10 --gres=gpu:1",
                 wrap="echo $SLURMD_NODENAME $SLURM_CPUS_ON_NODE $SLURM_JOB_GPUS; sleep 1000")
    wait_state(job, "RUNNING")
    same(tasks_of(job), HAS, "the tasks of a step")
    wait_for(lambda: run("cat script.out").out, 30)
    script = run("cat script.out").out.strip()
    same([script], [has for has in HAS if has[:2] == script[:2]], "the script")
    c.kill("slurmctld")
    c.start_ctld()
    wait_for(lambda: "UP" in run("scontrol ping").out, 30)
    time.sleep(5 * STOCK)       # there a step that comes before the nodes have registered waits for minutes
    same(tasks_of(job), HAS, "after a restart")
    same(shown(job), SHOWN, "and so it is shown")
    return job


def there_and_back(c, job):
    site = slmove.Site(c)
    for whose, move in (("stock's", lambda: site.move_out(REL)), ("our", site.move_in)):
        site.stop()
        move()
        site.start()
        same(shown(job), SHOWN, f"{whose} slurmctld takes the job over")
        same(run("sinfo -h -N -o %C").out.split(), ["2/0/0/2", "4/0/0/4", "6/0/0/6"], "and charges each node its part")
    same(tasks_of(job), HAS, "after the two moves")


def by_reconfigure():
    c = cluster()
    c.meta["node_lines"] += line("c1")
    c.write_conf()
    run("scontrol reconfigure")
    c.start_node("c1")
    there_and_back(c, each_its_own(c))


def dynamic():
    c = cluster(MaxNodeCount="20", TreeWidth="65533")
    c.start_node("c1", "-Z", "--conf", line("c1").split(None, 1)[1].strip())
    there_and_back(c, each_its_own(c))


def edits_wait():
    """What stands in slurm.conf since it was read takes effect with a reconfigure, not when a node comes or goes."""
    c = cluster(MaxNodeCount="20", TreeWidth="65533")
    path, node = c.path("etc", c.meta["ctld"], "slurm.conf"), "nodename=d1 cpus=1 state=future"
    client = ["env", f"SLURM_CONF={c.path('etc', REL, 'before.conf')}"]
    shutil.copy(c.path("etc", REL, "slurm.conf"), c.path("etc", REL, "before.conf"))
    with open(path) as f:
        text = f.read()
    for edit, what in ((re.sub(r"(?m)^NodeName=c3 .*\n", "", text), "lacks a node"), (text + "Licenses\n", "cannot be read")):
        with open(path, "w") as f:
            f.write(edit)
        for order in (f"create {node}", "delete nodename=d1"):
            said = run([*client, "scontrol", *order.split()])
            same((said.rc, run([*client, "squeue", "-h", "-o", "%N %T", "-S", "N"]).out), (0, "c2 RUNNING\nc3 RUNNING\n"),
                 f"slurm.conf {what}: {order}, and the jobs run on", said)
    c.write_conf(MaxJobCount="4321")
    run("scontrol reconfigure")
    run(f"scontrol create {node}")
    like(run("scontrol show config").out, r"MaxJobCount += 4321", "what a reconfigure has read stays")


def in_the_accounts():
    """A created node has the last place in slurmctld's table until a restart, and then the place of its name."""
    service = REL if sldbd.available(REL) else "ours"
    c = new_cluster(start=False, gres="",
                    node_lines=(line("c1")[:-1] + " State=FUTURE\n" + line("c2") + line("c3")).replace(" Gres=gpu:4", ""),
                    part_lines="PartitionName=all Default=YES Nodes=ALL\n",
                    conf={**sldbd.ACCT, "SlurmdParameters": "config_overrides", "MaxNodeCount": "20", "TreeWidth": "65533"})
    sldbd.Dbd(c, service).start()
    c.start_ctld()
    ok(sldbd.registered(c, REL), "the service knows the cluster")

    def sizes():
        return run("sacctmgr -nP show event event=cluster start=now-1day format=clusternodes%40,start", c=c).out.split()

    time.sleep(1)
    run("scontrol create nodename=b1 cpus=1 state=cloud", c=c)
    ok(wait_for(lambda: "b1" in sizes()[-1], 30, .3), "and its new node")
    before = sizes()
    c.start_node("c2")
    job = sbatch("-w c2 -o none", wrap="sleep 1000", c=c)
    wait_state(job, "RUNNING", c=c)
    time.sleep(1)
    c.kill("slurmctld")
    c.start_ctld()
    held = sbatch("-H -o none", wrap="true", c=c)
    ok(wait_for(lambda: run(f"sacct -nX -j {held}", c=c).out, 30, .3), "slurmctld is back")
    run(f"scontrol update jobid={job} timelimit=40", c=c)       # its record is sent again
    time.sleep(2)       # an event is not listed in the second of its start
    same(sizes(), before, "a restart is no change of the cluster")
    same([run(f"sacct -nXP -o jobid -N {n}", c=c).out.split() for n in ("b1", "c2", "c3")], [[], [str(job)], []],
         "sacct finds the job on its node")
    run("scontrol update nodename=c1 state=resume", c=c)
    time.sleep(7)
    run(f"scontrol update jobid={job} timelimit=30", c=c)
    wait_for(lambda: "00:30:00" in run(f"sacct -nX -o timelimit -j {job}", c=c).out)
    same([run(f"sacct -nXP -o jobid -N {n}", c=c).out.split() for n in ("c2", "c3")], [[str(job)], []],
         "also after a FUTURE node has come")
    c.stop()


if STOCK and VER < (23, 11):
    skip("nodes that join", "this release has to be restarted for them")
    done()
main(by_reconfigure, dynamic, edits_wait, in_the_accounts)
