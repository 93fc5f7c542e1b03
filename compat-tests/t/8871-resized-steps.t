#!/usr/bin/env python3
# SPDX-License-Identifier: Apache-2.0
"""Steps that begin after their job has become smaller, in our accounting service and in a stock one."""
# own
# once
# takes 110
# limit 400
import os
import signal
import sys
import time

sys.path.insert(0, os.path.join(os.path.dirname(os.path.realpath(__file__)), "..", "lib"))
import sldbd  # noqa: E402
import slmove  # noqa: E402
from sltest import DAEMONS, main, new_cluster, popen, run, same, sbatch, shared, skip, slurp, wait_for  # noqa: E402

CLIENT = "26.05"


def running(service, daemons=None, **conf):
    """A cluster with that service, and a job on its three nodes."""
    c = new_cluster(daemons, start=False, conf={**sldbd.ACCT, **conf})
    sldbd.accounted(c, service, nodes=["c1", "c2", "c3"])
    j = sbatch("-p normal -w c[1-3] -o none", wrap="echo >began; sleep 200", c=c, rel=daemons or CLIENT)
    slurp(shared("began", c), 30)
    time.sleep(1.1)             # records are told apart by their seconds
    return c, j


def is_there(service):
    if DAEMONS == "ours" and sldbd.available(service):
        return True
    skip(f"steps of a smaller job in the service of {service}", "it takes our daemons and that service")
    return False


def told(c, service, options, want, why):
    def got():
        return run(f"sacct -anDP {options}", c=c, rel=CLIENT if service == "ours" else service).out.splitlines()
    wait_for(lambda: got() == want, 15, .3)
    same(got(), want, f"{why}: {service}")


def manager_hears_late():
    for service in filter(is_there, ("ours", "24.11")):
        c, j = running(service, SlurmctldParameters="enable_stepmgr", PrologFlags="Contain")
        os.kill(c.pid("c1"), signal.SIGSTOP)
        try:
            run(f"scontrol update jobid={j} nodelist=c1", c=c, rel=CLIENT, cwd=shared("", c))
            time.sleep(1.1)
        finally:
            os.kill(c.pid("c1"), signal.SIGCONT)
        time.sleep(2)
        run(f"srun --jobid={j} --overlap -N1 sh -c 'exit 4'", c=c, rel=CLIENT)
        told(c, service, f"-j {j}.0 -o state,exitcode", ["FAILED|4:0"], "a step manager's step is in the accounts")
        told(c, service, f"-X -j {j} -o state,nnodes", ["RESIZING|3", "RUNNING|1"], "and its job has a record for each size")
        c.stop()


def between_sizes():
    for service in filter(is_there, ("ours", "26.05")):
        c, j = running(service)
        run(f"scontrol update jobid={j} nodelist=c1,c2", c=c, rel=CLIENT, cwd=shared("", c))
        time.sleep(1.1)
        run(f"srun --jobid={j} --overlap -N1 -w c1 sh -c 'exit 4'", c=c, rel=CLIENT)
        told(c, service, f"-j {j}.0 -o state,exitcode", ["FAILED|4:0"], "a step that began after a change of size has its end")
        step = popen(f"srun --jobid={j} --overlap -N1 -w c1 sh -c 'echo up; until [ -e go ]; do sleep .1; done; exit 5'", c=c, rel=CLIENT)
        step.stdout.readline()
        time.sleep(1.1)
        run(f"scontrol update jobid={j} nodelist=c1", c=c, rel=CLIENT, cwd=shared("", c))
        open(shared("go", c), "w").close()
        step.communicate(timeout=60)
        told(c, service, f"-j {j}.1 -o state,exitcode", ["FAILED|5:0"], "and so has one that ran over the next change")
        c.stop()


def waiting_step(c, j):
    """A step on c1 that runs until the file "go" is there, and fails then."""
    step = popen(f"srun --jobid={j} --overlap -N1 -w c1 sh -c 'echo up; until [ -e go ]; do sleep .1; done; exit 5'", c=c, rel=CLIENT)
    step.stdout.readline()
    return step


def let_end(c, step):
    open(shared("go", c), "w").close()
    step.communicate(timeout=60)


def new_limit():
    for service in filter(is_there, ("ours", "26.05")):
        c, j = running(service)
        step = waiting_step(c, j)
        run(f"scontrol update jobid={j} nodelist=c1", c=c, rel=CLIENT, cwd=shared("", c))
        run(f"scontrol update stepid={j}.0 timelimit=50", c=c, rel=CLIENT)
        let_end(c, step)
        told(c, service, f"-j {j}.0 -o state,exitcode", ["FAILED|5:0"], "a step that gets a new limit in a smaller job is booked once")
        c.stop()


def move_in(c):
    site = slmove.Site(c)
    site.stop()
    c.install()
    site.move_in()
    c.start_ctld()


def from_stock():
    if not is_there("26.05"):
        return
    c, j = running("26.05", "26.05")
    run(f"scontrol update jobid={j} nodelist=c1", c=c, rel=CLIENT, cwd=shared("", c))
    step = waiting_step(c, j)
    move_in(c)
    let_end(c, step)
    told(c, "26.05", f"-j {j}.0 -o state,exitcode", ["FAILED|5:0"], "a step that a stock controller began in a smaller job has its end")
    c.stop()


def requeued_by_stock():
    old = "24.11"
    if not is_there(old):
        return
    c, j = running(old, old)
    run(f"scontrol update jobid={j} nodelist=c1", c=c, rel=old, cwd=shared("", c))
    time.sleep(1.1)
    run(f"scontrol requeue {j}", c=c, rel=old)
    told(c, old, f"-X -j {j} -o state", ["RESIZING", "REQUEUED", "PENDING"], "stock has requeued a smaller job")
    move_in(c)
    run(f"scontrol update jobid={j} starttime=now", c=c, rel=old)
    told(c, old, f"-X -j {j} -o state", ["RESIZING", "REQUEUED", "RUNNING"], "its next run after the move is in the accounts")
    c.stop()


main(manager_hears_late, between_sizes, new_limit, from_stock, requeued_by_stock)
