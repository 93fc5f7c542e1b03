#!/usr/bin/env python3
# SPDX-License-Identifier: Apache-2.0
"""A program on a file server that hangs holds up programs of its kind, and nothing else."""
# own
# once
# takes 40
import os
import signal
import sys

sys.path.insert(0, os.path.join(os.path.dirname(os.path.realpath(__file__)), "..", "lib"))
import sldisks  # noqa: E402
from sltest import (OURS, check, job, like, main, new_cluster, ok, run, rx, same, sbatch, shared, site_program, skip,  # noqa: E402
                    slurp, wait_end, wait_for)

JOB = "-p normal -w c1 --mem=10 -o none"


def site(*keys, **conf):
    c = new_cluster(start=False, conf=conf)
    c.write_conf(**{key: site_program(key, "true", c) for key in keys})
    c.start(nodes=["c1"])
    return c


def goes_on(c, beside):
    same(wait_end(sbatch(JOB, wrap="true", c=c), 20, c), "COMPLETED", f"a job with a PrologSlurmctld runs beside {beside}")
    check("scontrol create reservation users=alice nodes=c1 starttime=now+1day duration=1 flags=overlap", "and a reservation is made", c=c)


def mail():
    c = site("MailProg", "PrologSlurmctld")
    server.swallow(shared("MailProg", c))
    run(f"scancel {sbatch('-H --mail-type=END', wrap='true', c=c)}", c=c)
    goes_on(c, "a mail that hangs")
    if OURS:
        ok(c.kill("slurmctld", wait=30), "slurmctld can be stopped")
        like(slurp(c.path("log", "slurmctld.log")), "MailProg has not started", "and says what it leaves")
    c.stop()


def triggers():
    c = site("PrologSlurmctld")
    order = f"strigger --set --reconfig --program={shared('trigger', c)}"
    site_program("trigger", "true", c)
    check(order, "a user may set no trigger", user="alice", rc=1, err=rx("denied"), c=c)
    check(order, user="slurm", c=c)
    server.swallow(shared("trigger", c))
    run("scontrol reconfigure", c=c)
    ok(wait_for(lambda: not run("strigger --get -h", c=c).out, 40), "the trigger goes off")
    goes_on(c, "a trigger that hangs")
    c.stop()


def prolog():
    c = site("PrologSlurmctld", PrologEpilogTimeout="3")
    server.swallow(shared("PrologSlurmctld", c))
    j = sbatch(JOB, wrap="true", c=c)
    ok(wait_for(lambda: job(j, c).get("Restarts") != "0", 30), "a PrologSlurmctld that cannot be read has its time limit", job(j, c))
    c.stop()


def reboot():
    c = site("RebootProgram")
    server.swallow(shared("RebootProgram", c))
    check("scontrol reboot c1", c=c)
    ok(wait_for(lambda: "reboot request" in slurp(c.path("log", "slurmd-c1.log")), 40), "the node is told to reboot")
    check("scontrol show slurmd", "and answers while its program hangs", out=rx("Slurmd PID"), env={"SLURMD_NODENAME": "c1"}, c=c)
    c.stop()


def broadcasts():
    c = site("Epilog")
    j = sbatch(JOB, wrap=f"for i in 1 2 3 4 5; do sbcast /bin/true {server.where}/$i & done; sleep 3", c=c)
    same(wait_end(j, 30, c), "COMPLETED", "a job ends while the files of its sbcast hang")
    check("srun -p normal -w c1 -I20 -Q true", "and the node starts its user's next", c=c)
    c.kill("c1", signal.SIGKILL)
    c.stop()


sldisks.own_mounts()
try:
    server = sldisks.Silent()
except OSError:
    main(lambda: skip("a file server that hangs", "no FUSE"))
main(mail, triggers, *[prolog, reboot, broadcasts] * OURS)
