#!/usr/bin/env python3
# SPDX-License-Identifier: Apache-2.0
"""A step loses its slurmstepd on one node, alone or with the node's container: its srun does not wait for ever."""
# own
# takes 25
# limit 600
import glob
import os
import shutil
import signal
import sys
import time

sys.path.insert(0, os.path.join(os.path.dirname(os.path.realpath(__file__)), "..", "lib"))
import slcluster  # noqa: E402
import slmachines  # noqa: E402
from sltest import (DAEMONS, REL, VER, job, main, new_cluster, ok, processes, run, same, sbatch, shared, site_program, skip, slurp,  # noqa: E402
                    wait_end, wait_for)

NODES = ["c1", "c2", "c3"]


class Site:
    def __init__(self, **conf):
        self.c = c = new_cluster(start=False, conf={"EioTimeout": "3", **conf})
        c.start(nodes=[], wait=0)
        c.libraries(REL)
        for node in NODES:
            c.start_node_in(REL, node)
        c.wait_idle(nodes=NODES)
        self.task = site_program("task", 'echo $PPID $$ >pids.$SLURM_JOB_ID.$SLURMD_NODENAME; exec "$@"', c)

    def submit(self, options="", step="", task="sleep 300"):
        """The second step needs what the first had."""
        return sbatch(f"-p normal -w c[1-3] --mem=100 -o out.%j {options}", c=self.c,
                      wrap=f"srun {step} {self.task} {task}; echo $? >rc.$SLURM_JOB_ID; srun -N2 -n2 -w c1,c3 true")

    def file(self, name, wait=0):
        return slurp(shared(name, self.c), wait)

    def pids(self, *jobs):
        """Of the slurmstepd and the task that each job has on c2."""
        found = [[int(p) for p in self.file(f"pids.{j}.c2", 30).split()] for j in jobs]
        time.sleep(2)
        return found

    def restart_container(self, new):
        slmachines.node_kill(self.c, "c2")
        if new:
            shutil.rmtree(self.c.path("spool", "c2"))
        self.c.start_node_in(REL, "c2")

    def is_clean(self):
        ok(wait_for(lambda: not processes("sleep 300", self.c)), "no task is left")
        same([f for name in ("pmi*", "*.mpi.*") for f in glob.glob(self.c.path("spool", "c2", name))], [], "nor a file of MPI")


def stepd_killed(site):
    steps = {site.submit(step=step): step for step in ("", "-N2 -n2 -w c2,c3 --mpi=pmi2", "-N1 -n1 -w c2 -o own.%t -i none")}
    stays = site.submit(step="--no-kill -N2 -n2 -w c2,c3", task="sh -c 'until test -e go; do sleep .1; done; echo lived'")
    for stepd, _ in site.pids(*steps, stays):
        os.kill(stepd, signal.SIGKILL)
    for j, step in steps.items():
        same(site.file(f"rc.{j}", 20), "137\n", f"slurmstepd is killed: srun {step} fails", site.file(f"out.{j}"))
        same(wait_end(j, 20, site.c), "COMPLETED", "and the next step runs", site.file(f"out.{j}"))
    open(shared("go", site.c), "w").close()
    same((site.file(f"rc.{stays}", 20), site.file(f"out.{stays}").count("lived")), ("137\n", 1), "with --no-kill the other task goes on")
    site.is_clean()


def container_restarts(site, new):
    ends, again = site.submit("--no-requeue", "-N2 -n2 -w c2,c3 --mpi=pmi2"), site.submit("--requeue", "-N1 -n1 -w c2")
    site.pids(ends, again)
    site.restart_container(new)
    same(wait_end(ends, 30, site.c), "NODE_FAIL", f"{'a new' if new else 'the same'} container: the node has failed for a job with a step there")
    same(job(again, site.c).get("Restarts"), "1", "or the job is requeued")
    run(["scancel", again], c=site.c)
    site.is_clean()


def others_live(site):
    wait = "sh -c 'test $SLURMD_NODENAME = c2 || until test -e over; do sleep .1; done'"
    elsewhere = site.submit(step="-N1 -n1 -w c3", task=wait)
    site.file(f"pids.{elsewhere}.c3", 30)
    container_restarts(site, True)
    early = site.submit(task=wait)
    site.pids(early)
    site.restart_container(False)
    time.sleep(2)
    open(shared("over", site.c), "w").close()
    same(wait_end(elsewhere, 20, site.c), "COMPLETED", "a job without a step there goes on")
    same(wait_end(early, 20, site.c), "COMPLETED", "and so does one whose task there had ended when slurmd restarted")


def components(site):
    """Without PMIx: with it an old srun may hang when components end together (docs/limits.md)."""
    dies = site_program("dies", "sleep 1; kill -KILL $PPID", site.c)
    for line in (f"srun --mpi=none -p normal sleep 300 : -p normal {dies}",
                 f"salloc -p normal -N2 srun --mpi=none -N1 -n1 sleep 300 : -N1 -n1 {dies}"):
        same(run(line, c=site.c, timeout=60).rc, 137, f"{line.split()[0]}: the other component of a step ends, too")


def wide_step():
    """The first node dies with the reports of those that were done."""
    names = [f"w{i}" for i in range(8)]
    c = new_cluster(start=False, gres="", part_lines="PartitionName=all Nodes=ALL Default=YES\n",
                    node_lines="".join(f"NodeName={n} NodeAddr={slcluster.ADDR['a']} Port={7000 + i}\n" for i, n in enumerate(names)))
    c.meta["hosts"] = dict.fromkeys(names, "a")
    c.start(nodes=[], wait=0)
    for node in names:
        c.start_node(node, release="ours")
    c.wait_idle(nodes=names)
    task = site_program("task", "case $SLURM_PROCID in 0) sleep 3; kill -KILL $PPID;; 1) exec sleep 300;; esac", c)
    r = run(["salloc", "-N8", "sh", "-c", f"srun {task}; echo $?; srun true; echo $?"], c=c, timeout=40)
    same(r.out.split(), ["137", "0"], "a step on eight nodes gives all of its CPUs back", r.err)


def lost():
    if DAEMONS != "ours":
        return skip("a lost slurmstepd", "under stock srun waits for it until the job ends")
    site = Site()
    stepd_killed(site)
    container_restarts(site, False)
    others_live(site)
    components(site)
    wide_step()
    if VER >= (24, 11):
        site = Site(SlurmctldParameters="enable_stepmgr", PrologFlags="Contain")
        stepd_killed(site)
        container_restarts(site, True)


main(lost)
