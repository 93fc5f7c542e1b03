#!/usr/bin/env python3
# SPDX-License-Identifier: Apache-2.0
"""Which of a step's GPUs each task has (--gpu-bind, --gpus-per-task, --tres-bind) where half of
them lie near one core and half near the other; and what steps have that run at once."""
# own
import os
import stat
import sys

sys.path.insert(0, os.path.join(os.path.dirname(os.path.realpath(__file__)),
                                "..", "lib"))
from sltest import *  # noqa: E402,F403

NODES = ("NodeName=c2 NodeAddr=192.168.4.160 Port=6828 CPUs=2 Sockets=2 CoresPerSocket=1 RealMemory=1000 "
         "Gres=gpu:4,shard:8,nic:2 State=UNKNOWN\n")
PARTS = "PartitionName=normal Default=YES Nodes=c2 DefMemPerCPU=100 MaxTime=INFINITE State=UP\n"
GRES = """\
AutoDetect=off
Name=gpu File={dir}/dev/x[0-1] Cores=1
Name=gpu File={dir}/dev/x[2-3] Cores=0
Name=shard Count=8
Name=nic File={dir}/dev/x4 Cores=1
Name=nic File={dir}/dev/x5 Cores=0
"""
SAY = "echo $SLURM_PROCID:$(taskset -pc $$ | sed 's/.*: //'):$CUDA_VISIBLE_DEVICES$SLURM_STEP_NICS\n"


def told(args, want):
    """task:its CPUs:its GPUs"""
    wait_for(lambda: node_states(c).get("c2") == "idle", 30)
    r = run(["srun", "-N1", "-n2", *args.split(), "sh", c.path("shared", "say.sh")], c=c)
    same(" ".join(sorted(r.out.split())), want, f"srun {args}", r.err)
    return r.err


def cards():
    told("--gres=nic:2 --tres-bind=gres/nic:closest", "0:0:mlx4_5 1:1:mlx4_4")
    told("--gres=nic:2 --tres-bind=gres/nic:map:0,1", "0:0:mlx4_4 1:1:mlx4_5")
    told("--tres-per-task=gres/nic:1", "0:0:mlx4_5 1:1:mlx4_4")
    if OURS:        # stock tells tasks nothing of their cards when it binds other devices
        told("--gres=nic:2 --gpus-per-task=1", "0:0:2mlx4_4,mlx4_5 1:1:0mlx4_4,mlx4_5")
        told("--gres=nic:2 --accel-bind=n", "0:0:mlx4_5 1:1:mlx4_4")


def bound():
    told("--gres=gpu:4", "0:0:0,1,2,3 1:1:0,1,2,3")
    told("--gres=gpu:4 --gpu-bind=none", "0:0:0,1,2,3 1:1:0,1,2,3")
    told("--gres=gpu:4 --gpu-bind=closest", "0:0:2,3 1:1:0,1")
    if OURS:        # as the manual has it; stock's slurmstepd gives such tasks no GPU, or all
        told("--gres=gpu:4 --accel-bind=g", "0:0:2,3 1:1:0,1")
        told("--gres=gpu:4 --accel-bind=g --gpu-bind=map_gpu:3,0", "0:0:3 1:1:0")
    told("--gres=gpu:4 --gpu-bind=closest --cpu-bind=none", "0:0,1:0,1,2,3 1:0,1:0,1,2,3")
    told("--gres=gpu:4 --gpu-bind=single:1", "0:0:2 1:1:0")
    told("--gres=gpu:4 --gpu-bind=single:1 --cpu-bind=none", "0:0,1:0 1:0,1:1")
    told("--gpus-per-task=1", "0:0:2 1:1:0")
    told("--gpus-per-task=2", "0:0:2,3 1:1:0,1")
    told("--gres=gpu:4 --gpu-bind=map_gpu:3,0", "0:0:3 1:1:0")
    told("--gres=gpu:4 --gpu-bind=map_gpu:7", "0:0:0 1:1:0")
    told("--gres=gpu:4 --gpu-bind=mask_gpu:0x5,0xa", "0:0:0,2 1:1:1,3")


def words():
    err = told("--gres=gpu:4 --gpu-bind=verbose,closest", "0:0:2,3 1:1:0,1")
    same(sorted(l for l in err.splitlines() if l.startswith("gpu-bind")),
         ["gpu-bind: usable_gres=0x3; bit_alloc=0xF; local_inx=0; global_list=0,1; local_list=0,1",
          "gpu-bind: usable_gres=0xC; bit_alloc=0xF; local_inx=0; global_list=2,3; local_list=2,3"], "verbose")
    err = told("--gres=gpu:4 --gpu-bind=verbose,single:1", "0:0:2 1:1:0")
    like(err, r"^gpu-bind: usable_gres=0x4; bit_alloc=0xF; local_inx=0; global_list=2; local_list=2$", "of each task")


def parts():
    told("--tres-per-task=gres/shard:1", "0:0:2 1:1:0")
    told("--tres-per-task=gres/shard:2", "0:0:2 1:1:0")
    told("--gres=shard:4 --tres-bind=gres/shard:per_task:1", "0:0:2 1:1:2")


def at_once(alloc, first, second, want):
    """Two steps of one job that wait for each other."""
    global round_
    round_ += 1
    mark = c.path("shared", f"at.{round_}")
    with open(c.path("shared", "in.sh"), "w") as f:
        f.write("".join(f"srun -n1 --exact {s} sh -c '. {c.path('shared', 'say.sh')}; touch {mark}.{i}; "
                        f"for i in $(seq 100); do [ $(ls {mark}.* | wc -l) -lt 2 ] || break; sleep 0.1; done' &\n"
                        f"while [ ! -e {mark}.{i} ]; do sleep 0.1; done\n" for i, s in enumerate((first, second))) + "wait\n")
    wait_for(lambda: node_states(c).get("c2") == "idle", 30)
    r = run(["salloc", "-N1", "-n2", alloc, "sh", f.name], c=c, timeout=60)
    same([l.split(":")[-1] for l in r.out.split()], want, f"{alloc}: steps with {first} and {second}", r)


def steps():
    at_once("--gres=gpu:4", "--gres=gpu:1", "--gres=gpu:1", ["0", "2"])
    at_once("--gres=gpu:4", "--gres=gpu:2", "--gres=gpu:2", ["0,1", "2,3"])
    at_once("--gres=gpu:4", "--gres=gpu:3", "--gres=gpu:1", ["0,1,2", "3"])
    if VER >= (23, 11):
        at_once("--gres=shard:6", "--gres=shard:1", "--gres=shard:2", ["0", "2"])
        at_once("--gres=shard:6", "--gres=shard:3", "--gres=shard:3", ["0,2", "2,3"])


def managed():
    """The same where the job's first node places its steps."""
    if VER < (24, 5) or "23.11" in DAEMONS:
        return
    wait_for(lambda: node_states(c).get("c2") == "idle", 30)
    c.kill("slurmctld")
    c.kill("c2")
    c.meta["conf"].update({"SlurmctldParameters": "enable_stepmgr", "PrologFlags": "Contain"})
    c.write_conf()
    c.start(nodes=["c2"], clients=[REL], wait=0)
    c.wait_idle(60, ["c2"], client=REL)
    steps()


round_ = 0
if len(os.sched_getaffinity(0)) != 2 or VER < (23, 11):
    skip("tasks near GPUs", "for a machine of two cores, and since 23.11")
    done()
    sys.exit()
c = new_cluster(conf={"GresTypes": "gpu,shard,nic", "TaskPlugin": "task/affinity",
                      "SelectTypeParameters": "CR_Core_Memory,MULTIPLE_SHARING_GRES_PJ"},
                node_lines=NODES, part_lines=PARTS, gres=GRES, start=False)
os.makedirs(c.path("dev"))
try:
    for i in range(6):
        os.mknod(c.path("dev", f"x{i}"), 0o666 | stat.S_IFCHR, os.makedev(1, 3))
except OSError as e:
    skip("GPUs", f"no devices can be made here: {e}")
    done()
    sys.exit()
with open(c.path("shared", "say.sh"), "w") as f:
    f.write(SAY)
c.start(nodes=["c2"], clients=[REL], wait=0)
c.wait_idle(60, ["c2"], client=REL)
main(bound, cards, words, parts, steps, managed)
