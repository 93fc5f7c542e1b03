#!/usr/bin/env python3
# SPDX-License-Identifier: Apache-2.0
"""ConstrainDevices: jobs, steps and tasks open the devices that they were given, and no
others.  proctrack/cgroup: whoever leaves the session and the tree of processes ends with
the step all the same."""
# own
# once
import os
import stat
import sys

sys.path.insert(0, os.path.join(os.path.dirname(os.path.realpath(__file__)),
                                "..", "lib"))
from sltest import *  # noqa: E402,F403

NODES = """\
NodeName=c1 NodeAddr=192.168.4.160 Port=6818 CPUs=4 RealMemory=1000 Gres=gpu:4,disk:2 State=UNKNOWN
NodeName=c2 NodeAddr=192.168.4.160 Port=6828 CPUs=4 RealMemory=1000 State=UNKNOWN
"""
GRES = """\
AutoDetect=off
NodeName=c1 Name=gpu File={dir}/dev/g[0-3]
NodeName=c1 Name=disk File={dir}/dev/d[0-1]
"""
PARTS = "PartitionName=normal Default=YES Nodes=c[1-2] DefMemPerCPU=100 MaxTime=INFINITE State=UP\n"
# No driver has these numbers: who may open them hears of that, who may not of his rights.
OPEN = """\
import errno, os, sys
def may(f):
    try:
        os.open(f, os.O_RDWR)
    except OSError as e:
        return e.errno != errno.EPERM
    return True
had = [n for n in ("g0", "g1", "g2", "g3", "d0") if may(os.path.join(sys.argv[1], n))]
print(os.environ.get("SLURM_PROCID", "-"), " ".join(had) or "none", os.environ.get("CUDA_VISIBLE_DEVICES", "-"))
"""

if not may_group("devices"):
    skip("devices", "no control groups for them that the daemons could use here")
    done()
    sys.exit()
c = new_cluster(start=False, node_lines=NODES, part_lines=PARTS, gres=GRES,
                conf={"TaskPlugin": "task/affinity,task/cgroup", "ProctrackType": "proctrack/cgroup",
                      "GresTypes": "gpu,disk"})
os.makedirs(c.path("dev"))
try:
    for i, n in enumerate(("g0", "g1", "g2", "g3", "d0", "d1")):
        os.mknod(c.path("dev", n), 0o666 | stat.S_IFCHR, os.makedev(240, i))
        os.chmod(c.path("dev", n), 0o666)
except OSError as e:
    skip("devices", f"none can be made here: {e}")
    done()
    sys.exit()
with open(c.path("shared", "open.py"), "w") as f:
    f.write(OPEN)
c.start(nodes=["c1", "c2"])
TRY = ["python3", c.path("shared", "open.py"), c.path("dev")]


def lines(text):
    """22.05 fences the devices of its plugins (GPUs, NICs) and no others."""
    return sorted(t.replace(" d0 ", " " if " g" in t else " none ") if STOCK else t
                  for t in text.splitlines())


def seen(*opts):
    r = run(["srun", "-w", "c1", *opts, *TRY], c=c, timeout=60)
    return lines(r.out), r


got, r = seen("-n1")
same(got, ["0 none -"], "without any a step has none", r)
got, r = seen("-n1", "--gres=gpu:2")
same(got, ["0 g0 g1 0,1"], "two GPUs, and not the disk", r)
got, r = seen("-n1", "--gres=disk:1")
same(got, ["0 none -" if STOCK else "0 d0 -"], "a device of another kind", r)
got, r = seen("-n2", "--gres=gpu:2", "--gpu-bind=single:1")
same(got, ["0 g0 0", "1 g1 0"], "each task has its own, and counts it from 0", r)
if OURS:
    r = run(["srun", "-w", "c1", "-n2", "--tres-per-task=gres/disk:1", "-l", "cat", c.path("dev", "d0")], c=c, rel="26.05")
    same(re.findall(r"^(\d): .*not permitted", r.err, re.M), ["1"], "devices of another kind are bound to tasks, too", r)
with open(c.path("shared", "job.sh"), "w") as f:
    f.write(f"#!/bin/sh\n{' '.join(TRY)}\nsrun -n1 --gres=gpu:1 {' '.join(TRY)}\n"
            f"srun -n1 --gres=none {' '.join(TRY)}\n")
r = run(["sbatch", "--parsable", "-w", "c1", "-n1", "--gres=gpu:3", "-o", c.path("shared", "job.out"),
         c.path("shared", "job.sh")], c=c)
wait_state(r.out.strip(), "COMPLETED|FAILED", 40, c=c)
same(lines(slurp(c.path("shared", "job.out"))), ["0 g0 0", "0 g0 g1 g2 0,1,2", "0 none -"],
     "a script has what its job has, its steps what they ask for", r)

# ---- whoever leaves
# Its parent ends, its session and environment are its own.
AWAY = "env -i setsid sh -c 'sleep 300 & echo $! >{f}' & wait; "
away = c.path("shared", "away")


def alive():
    return os.path.exists(f"/proc/{slurp(away).strip()}/stat")


r = run(["srun", "-w", "c2", "-n1", "sh", "-c", AWAY.format(f=away) + "echo end"], c=c, timeout=60)
same(r.out, "end\n", "a step leaves a process behind", r)
ok(slurp(away).strip() and wait_for(lambda: not alive(), 20), "which ends with it")
os.unlink(away)
r = run(["sbatch", "--parsable", "-w", "c2", "-o", "/dev/null", "--wrap", AWAY.format(f=away) + "sleep 300"], c=c)
ok(wait_for(lambda: os.path.exists(away) and slurp(away).strip() and alive(), 20), "a job has one, too", r)
run(["scancel", r.out.strip()], c=c)
ok(wait_for(lambda: not alive(), 20), "which ends when the job is cancelled")
ok(wait_for(lambda: not job_groups("c2", c), 10), "no group is left", job_groups("c2", c))

# ---- what cannot be fenced
if not STOCK:
    ok("is no device" not in slurp(c.path("log", "slurmd-c1.log")), "slurmd has no doubt about devices")
    d = new_cluster(start=False, node_lines=NODES, part_lines=PARTS, gres=GRES, conf={"TaskPlugin": "task/cgroup", "GresTypes": "gpu,disk"})
    open(d.path("dev"), "w").close()
    d.start(nodes=["c1"], wait=0)
    ok(wait_for(lambda: "error: can't stat gres.conf file" in slurp(d.path("log", "slurmd-c1.log")), 20), "its log says why it does not start")
    d.kill("c1")
    os.unlink(d.path("dev"))
    os.makedirs(d.path("dev"))
    for n in ("g0", "g1", "g2", "g3", "d0", "d1"):
        open(d.path("dev", n), "w").close()
    d.start_node("c1")
    d.wait_idle(nodes=["c1"])
    like(slurp(d.path("log", "slurmd-c1.log")), r"/g3 is no device: ConstrainDevices keeps no job from it", "slurmd names a plain file")
done()
