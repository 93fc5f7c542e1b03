#!/usr/bin/env python3
# SPDX-License-Identifier: Apache-2.0
"""Earlier builds of ours speak a draft of 26.11 under the number of the release.  Their daemons are replaced
in either order, and jobs and accounts go on."""
# own
# once
# takes 60
# limit 900
import os
import shutil
import sys

sys.path.insert(0, os.path.join(os.path.dirname(os.path.realpath(__file__)), "..", "lib"))
import sldbd  # noqa: E402
import slold  # noqa: E402
from sltest import DAEMONS, VER, diag, main, new_cluster, run, same, sbatch, shared, skip, wait_for, wait_nodes, wait_state  # noqa: E402

DRAFT = "815e8e2"       # the last of them
ALL = ("slurmctld", "slurmd", "slurmstepd", "slurmdbd")
NODES = ("c1", "c3")
PARTS = {"accounts": ["slurmdbd"], "controller": ["slurmctld"], "step daemon": ["slurmstepd"], "nodes": ["slurmd"]}


def put(c, source, programs):
    for p in programs:
        shutil.copy(f"{source}/{p}", c.path("sbin", p + ".new"))
        os.rename(c.path("sbin", p + ".new"), c.path("sbin", p))


def restart(c, dbd, part):
    if part == "accounts":
        c.kill("slurmdbd")
        dbd.start_dbd()
        dbd.wait()
    elif part == "controller":
        c.kill("slurmctld")
        c.start_ctld()
    elif part == "nodes":
        for n in NODES:
            c.kill(n)
            c.start_node(n)
    wait_for(lambda: run("scontrol ping", c=c).rc == 0)


def accounted(c, j, want, name):
    def rows():
        return run(f"sacct -nP -j {j} -o jobid,account,state,exitcode", c=c).out.replace(j, "J").split("\n")[:-1]
    wait_for(lambda: set(want) <= set(rows()), 40)
    same([row for row in rows() if row in want], want, name, rows())


def replaced(order):
    c = new_cluster(conf={**sldbd.ACCT, "AccountingStorageEnforce": "associations", "PrologFlags": "Contain"}, start=False)
    dbd = sldbd.Dbd(c, "ours").start()
    shutil.copytree(c.path("sbin"), c.path("new"))
    c.kill("slurmdbd")
    put(c, slold.programs(DRAFT, ALL), ALL)
    dbd.start_dbd()
    dbd.wait()
    for what in ("cluster linux", "account phys", "user alice account=phys"):
        run(f"sacctmgr -i add {what}", c=c)
    c.start(nodes=NODES)
    small = "-p normal -N2 --mem=10 -o none"
    for k, part in enumerate(order):
        end = shared(f"end{k}", c)
        through = sbatch(small, wrap=f"srun sh -c 'until [ -e {end} ]; do sleep .2; done'; exit 3", c=c, user="alice")
        cancelled = sbatch(small, wrap="sleep 300", c=c, user="alice")
        for j in through, cancelled:
            wait_state(j, "RUNNING", c=c)
        wait_for(lambda: f"{through}.0" in run("squeue -hs -o %i", c=c).out)
        put(c, c.path("new"), PARTS[part])
        restart(c, dbd, part)
        open(end, "w").close()
        run(f"scancel {cancelled}", c=c, user="alice")
        accounted(c, through, ["J|phys|FAILED|3:0", "J.batch|phys|FAILED|3:0", "J.0|phys|COMPLETED|0:0"], f"new {part}: a job has lived on")
        accounted(c, cancelled, ["J|phys|CANCELLED by 20001|0:0"], "another is cancelled")
        run(f"sacctmgr -i add account a{k}", c=c)
        run(f"sacctmgr -i add user bob account=a{k}", c=c)
        j = wait_for(lambda: run(f"sbatch --parsable {small} -A a{k} --wrap 'srun true'", c=c, user="bob").out.strip())
        accounted(c, j, [f"J|a{k}|COMPLETED|0:0", f"J.0|a{k}|COMPLETED|0:0"], "a new one runs in a new account")
        same(bool(wait_nodes(dict.fromkeys(NODES, "idle"), c=c)), True, "the nodes are idle")
    c.stop()


def both_orders():
    if DAEMONS != "ours" or not slold.known(DRAFT) or VER >= (26, 11):
        return skip("builds of the draft", "it takes our daemons, their history, and clients that they served")
    for order in list(PARTS), ["step daemon", "nodes", "controller", "accounts"]:
        diag(", then ".join(order))
        replaced(order)


main(both_orders)
