#!/usr/bin/env python3
# SPDX-License-Identifier: Apache-2.0
"""A QPU that goes offline or is calibrated and comes back by itself: who needs it waits and is
told why, others use its node, jobs that have it go on or go back to the queue."""
# own
import os
import sys

sys.path.insert(0, os.path.join(os.path.dirname(os.path.realpath(__file__)),
                                "..", "lib"))
from sltest import *  # noqa: E402,F403

MINE = "ours" in DAEMONS        # the node daemon
NODES = """\
NodeName=q1 NodeAddr=192.168.4.160 Port=6838 CPUs=4 RealMemory=1000 Gres=qpu:2 State=UNKNOWN
NodeName=q2 NodeAddr=192.168.4.164 Port=6838 CPUs=4 RealMemory=1000 Gres=qpu:1 State=UNKNOWN
"""
PARTS = "PartitionName=quantum Default=YES Nodes=q[1-2] DefMemPerCPU=100 MaxTime=INFINITE State=UP\n"
GRES = """\
# two jobs may use this one at a time
NodeName=q1 Name=qpu Count=2
#SLUICE Check={dir}/check CheckInterval=1 CheckTimeout=2 CheckUser=nobody
NodeName=q2 Name=qpu Count=1
#SLUICE Check={dir}/check CheckInterval=1 CheckTimeout=2 CheckJobs=requeue
"""
CHECK = """#!/bin/sh
# "CODE SECONDS words" in a file of the node
read -r code wait words < {dir}/shared/$SLURMD_NODENAME.qpu
sleep "$wait"
echo "$words, says $(id -un) of $1"
exit "$code"
"""
JOB = "-n1 -o none"


def qpu(node, code, words="-", wait=0):
    """What the device's check will find."""
    path = c.path("shared", f"{node}.qpu")
    with open(path + "~", "w") as f:
        f.write(f"{code} {wait} {words}\n")
    os.chmod(path + "~", 0o644)
    os.rename(path + "~", path)


def extra(node):
    m = re.search(r"^ +Extra=(.*)$", run(f"scontrol show node {node}", c).out, re.M)
    return m.group(1) if m else ""


def told(node, pattern, name):
    ok(wait_for(lambda: re.search(pattern, extra(node)), 30), name, extra(node))


def reason(j):
    return run(f"squeue -h -j {j} -o %r", c).out.strip()


def waits(j, pattern, name):
    ok(wait_for(lambda: re.search(pattern, reason(j)), 30), name, reason(j))


def go(args, name, wrap="sleep 300"):
    j = sbatch(f"{JOB} {args}", wrap=wrap, c=c)
    same(wait_state(j, "RUNNING", 30, c=c), "RUNNING", name, reason(j))
    return j


def clear():
    run("scancel -u root", c)
    ok(wait_for(lambda: run("squeue -h", c).out == "", 40), "all is quiet")


def shared_device():
    """The number in gres.conf is that of the jobs that may have it at once."""
    a, b = (go("-w q1 --gres=qpu:1", "a job on the QPU") for _ in "ab")
    d = sbatch(f"{JOB} -w q1 --gres=qpu:1", wrap="true", c=c)
    waits(d, "^Resources$", "a third waits for them")
    run(f"scancel {a}", c)
    same(wait_end(d, 40, c=c), "COMPLETED", "and has its turn")
    clear()


def offline():
    told("q1", '"qpu":"available"', "the node says that its QPU is there")
    old = go("-w q1 --gres=qpu:1", "a job has it")
    qpu("q1", 10, "cryostat warm")
    told("q1", '"qpu":"offline","qpu_reason":"cryostat warm, says nobody of qpu"',
         "it is offline, as a check without rights has seen")
    new = sbatch(f"{JOB} -w q1 --gres=qpu:1", wrap="true", c=c)
    two = sbatch(f"{JOB} -w q1 --gres=qpu:2", wrap="true", c=c)
    for j in (new, two):
        waits(j, "^ReqNodeNotAvail, gres/qpu offline on q1: cryostat warm", "who needs it is told")
    other = go("-w q1", "the node has other work")
    same(state(old, c), "RUNNING", "a job that has it goes on")
    same(node_states(c)["q1"], "mixed", "the node is not drained")
    like(run(["sinfo", "-h", "-n", "q1", "-O", "GresUsed:40"], c).out, r"^qpu:1\(offline\)", "sinfo shows it")
    like(run(f"scontrol -dd show job {new}", c).out, "1 have gres that is offline or calibrating",
         "show job counts it")
    free = sbatch(f"{JOB} --gres=qpu:1", wrap="true", c=c)
    same(wait_end(free, 40, c=c), "COMPLETED", "who needs any QPU has that of the other node")
    c.kill("slurmctld")
    c.start_ctld()
    ok(wait_for(lambda: node_states(c).get("q1") == "mixed", 40), "slurmctld is back")
    waits(new, "gres/qpu offline on q1", "it knows that the QPU is offline")
    c.kill("q1")
    c.start_node("q1")
    qpu("q1", 11, "readout until 14:00")
    waits(new, "^ReqNodeNotAvail, gres/qpu calibrating on q1: readout until 14:00",
          "another slurmd tells the same story")
    run(f"scancel {old} {other}", c)
    qpu("q1", 0)
    same([wait_end(j, 60, c=c) for j in (new, two)], ["COMPLETED"] * 2, "it comes back, nobody need do a thing")
    clear()


def requeue():
    j = go("-w q2 --gres=qpu:1", "a job where CheckJobs=requeue")
    k = go("-w q2", "one beside it, without the QPU")
    qpu("q2", 10, "no light")
    ok(wait_for(lambda: state(j, c) == "PENDING", 40), "it goes back to the queue", state(j, c))
    same(state(k, c), "RUNNING", "the other is let alone")
    qpu("q2", 0)
    run(f"scontrol update jobid={j} starttime=now", c)
    same(wait_state(j, "RUNNING", 60, c=c), "RUNNING", "and starts again")
    clear()


def window():
    """A calibration every day is a reservation for maintenance of the device alone."""
    if VER < (23, 11):
        return skip("a window for gres", "this scontrol knows no gres in reservations")
    check("scontrol create reservation reservationname=calibration starttime=now duration=60 users=root "
          "nodes=q1 tres=gres/qpu=2 flags=maint,daily", c=c, out="Reservation created: calibration\n")
    j = sbatch(f"{JOB} -w q1 --gres=qpu:1", wrap="true", c=c)
    waits(j, "^ReqNodeNotAvail, gres/qpu reserved for maintenance: calibration$", "who needs the QPU is told")
    go("-w q1", "the node has other work")
    check("scontrol create reservation reservationname=course starttime=now duration=60 users=root,alice nodes=q1 flags=ignore_jobs",
          c=c, out="Reservation created: course\n")
    inside = sbatch(f"{JOB} --reservation=course", wrap="true", c=c)
    same(wait_end(inside, 30, c=c), "COMPLETED", "also in another reservation")
    ok(wait_for(lambda: run("scontrol delete reservation=course", c).rc == 0, 20), "that reservation is deleted")
    run("scontrol delete reservation=calibration", c)
    same(wait_end(j, 60, c=c), "COMPLETED", "its turn when the window is over")
    clear()


def bad_checks():
    qpu("q1", 0, wait=100)
    told("q1", "qpu_reason\":\"the check did not end within 2 s", "a check that hangs: offline")
    qpu("q1", 0)
    told("q1", '^{"qpu":"available"}$', "one that ends again")
    qpu("q1", 1, 'Traceback "x" \\\\')
    told("q1", "the check failed with code 1: Traceback 'x'", "one that is broken: offline, with its words")
    qpu("q1", 0)
    told("q1", '^{"qpu":"available"}$', "one that works again")


def forgotten():
    """A slurmd that comes back without the check it had takes back what that has said."""
    qpu("q1", 10, "cryostat warm")
    told("q1", '"qpu":"offline"', "it is offline")
    c.kill("q1")
    for d, _, files in os.walk(c.path("etc")):
        if "gres.conf" in files:
            text = slurp(os.path.join(d, "gres.conf"))
            with open(os.path.join(d, "gres.conf"), "w") as f:
                f.write("".join(l for l in text.splitlines(True) if not l.startswith("#SLUICE")))
    c.start_node("q1")
    ok(wait_for(lambda: extra("q1") == "", 30), "a slurmd without the check: no word of it is left", extra("q1"))
    go("-w q1 --gres=qpu:1", "and the device can be had")
    clear()


def beside_stock():
    """Slurm's controllers show what the node tells, and leave the node in service."""
    told("q1", '"qpu":"available"', "the node says that its QPU is there")
    qpu("q1", 10, "cryostat warm")
    told("q1", '"qpu":"offline","qpu_reason":"cryostat warm', "it is offline")
    go("-w q1", "the node has other work")
    same(node_states(c)["q1"], "mixed", "it is not drained")
    qpu("q1", 0)
    told("q1", '"qpu":"available"', "the QPU is back")
    clear()


# without it gres cannot be reserved; stock controllers want a slurmdbd with it
TRES = {"AccountingStorageTRES": "gres/qpu"} if OURS else {}
c = new_cluster(conf={"GresTypes": "qpu", **TRES}, node_lines=NODES, part_lines=PARTS, gres=GRES, start=False)
with open(c.path("check"), "w") as f:
    f.write(CHECK.format(dir=c.dir))
os.chmod(c.path("check"), 0o755)
for n in ("q1", "q2"):
    qpu(n, 0)
c.start(nodes=["q1", "q2"], clients=[REL], wait=60)
if not MINE:
    # the lines of ours are comments there
    main(shared_device)
elif STOCK:
    main(shared_device, beside_stock)
else:
    main(shared_device, offline, requeue, window, bad_checks, forgotten)
