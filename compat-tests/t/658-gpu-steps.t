#!/usr/bin/env python3
# SPDX-License-Identifier: Apache-2.0
"""Which of its job's GPUs a step has: as many as it asks for, on each of its nodes, or it is refused."""
# own
import os
import stat
import sys

sys.path.insert(0, os.path.join(os.path.dirname(os.path.realpath(__file__)),
                                "..", "lib"))
from sltest import *  # noqa: E402,F403

NAMES = ["c1", "c2", "c3", "q1", "q2"]
NODES = "".join(f"NodeName={n} NodeAddr={a} Port={p} Sockets=2 CoresPerSocket=2 ThreadsPerCore={t} "
                "RealMemory=1000 Gres=gpu:4 State=UNKNOWN\n"
                for n, a, p, t in (("c1", ADDR["a"], 6818, 1), ("c2", ADDR["a"], 6828, 1), ("c3", ADDR["b"], 6818, 1),
                                   ("q1", ADDR["a"], 6838, 2), ("q2", ADDR["b"], 6838, 2)))
PARTS = ("PartitionName=normal Default=YES Nodes=c[1-3] DefMemPerCPU=100 State=UP\n"
         "PartitionName=threads Nodes=q[1-2] DefMemPerCPU=100 State=UP\n")
GRES = ("AutoDetect=off\nName=gpu File={dir}/dev/x[0-1] Cores=0-1\n"
        "Name=gpu File={dir}/dev/x[2-3] Cores=2-3\n")
SAY = "echo $SLURMD_NODENAME:$(echo $CUDA_VISIBLE_DEVICES | tr , '\\n' | grep -c .)\n"
REFUSED = "refused"


def steps(job, *want):
    """Each step says node:number of GPUs for each of its tasks."""
    script = "".join(f"echo STEP; srun -I9 {args} sh $DIR/say.sh 2>&1\n" for args, _ in want)
    with open(c.path("shared", "in.sh"), "w") as f:
        f.write(f"DIR={c.path('shared')}\n" + script)
    c.wait_idle(60, NAMES, client=REL)
    r = run(["salloc", *job.split(), "bash", c.path("shared", "in.sh")], c=c, timeout=120)
    for (args, tasks), got in zip(want, (r.out + "STEP" * 9).split("STEP\n")[1:]):
        if tasks == REFUSED:
            like(got, "Unable to create step.*(generic resource|GRES)", f"salloc {job}: srun {args}", r.err)
        else:
            same(" ".join(sorted(w for w in got.split() if re.match(r"c\d:", w))), tasks,
                 f"salloc {job}: srun {args}", got, r.err)


def spread():
    steps("-N3 -n3 --gpus=6", ("--exact -n3 --gpus=3", "c1:1 c2:1 c3:1"),
          ("-n3 --gpus-per-task=1", "c1:1 c2:1 c3:1"), ("-n3 --gpus-per-node=1", "c1:1 c2:1 c3:1"),
          # the job's --gpus is in the environment of srun: one node has not as many
          ("-N1 -n1 --gpus-per-task=1", REFUSED), ("-N1 -n1 --gres=gpu:1", REFUSED))


def none_and_more():
    steps("-N1 -n2 --gpus=1", ("-n1 --gpus=0", "c1:0"), ("-n1", "c1:1"),
          ("-n2 --exact --cpus-per-gpu=1", "c1:1 c1:1"),
          ("-n1 --gpus=2", REFUSED), ("-n1 --gres=gpu:2", REFUSED))
    steps("-N1 -n2 --gres=gpu:2", ("-n1 --gres=gpu:0", "c1:0"), ("-n1 --gres=gpu:1", "c1:1"))


def whole_node():
    """The job has all four of its node, and its steps what it asked for."""
    steps("-N1 --gres=gpu:1 --exclusive", ("-n1", "c1:1"), ("-n1 --gres=gpu:3", "c1:3"))
    steps("-N1 --exclusive", ("-n1", "c1:0"), ("-n1 --gpus=4", "c1:4"))


def sockets():
    steps("-w c1,c2 -N2 --exclusive --gpus-per-socket=1 --sockets-per-node=1 --ntasks-per-socket=1",
          ("-n2", "c1:4 c2:4"))


def unequal():
    """The job has room for its tasks, but not for the same number on each node."""
    if STOCK:
        return skip("steps on unequal nodes", "stock refuses them")
    for tasks, args in ((5, "-p threads --ntasks-per-core=1 --gpus-per-task=1"), (10, "--gpus=7 --cpus-per-gpu=1")):
        r = run(["srun", "-I9", f"-n{tasks}", *args.split(), "sh", c.path("shared", "say.sh")], c=c)
        got = sorted(r.out.split())
        same((r.rc, len(got), [w for w in got if w.endswith(":0")]), (0, tasks, []), f"srun -n{tasks} {args}: every task sees a GPU", r)


def waits():
    """A step waits for GPUs that another has, and not for what its job lacks."""
    if STOCK:
        return skip("steps that wait", "stock refuses the first; 26.05 lets the second wait for ever")
    held = shared("held", c)
    first = f"srun -N1 -n1 --exact --gres=gpu:1 sh -c 'touch {held}; sleep 3' & until [ -e {held} ]; do sleep .1; done"
    r = run(["salloc", "-wc[1-2]", "-n4", "--gres=gpu:2", "sh", "-c", f"{first}; srun -n2 --exact -G4 sh {c.path('shared', 'say.sh')}"], c=c)
    same(sorted(r.out.split()), ["c1:2", "c2:2"], "all GPUs of the job, after another step has ended", r)
    for memory in ("--mem=150", "--mem-per-cpu=150"):
        r = run(f"salloc -n1 env -u SLURM_MEM_PER_CPU timeout 9 srun {memory} true", c=c)
        like(r.err, "Unable to create step.*Memory required by task is not available", f"srun {memory} in a job of 100 MB", r)


c = new_cluster(conf={"GresTypes": "gpu", "SelectTypeParameters": "CR_Core_Memory"},
                node_lines=NODES, part_lines=PARTS, gres=GRES, start=False)
os.makedirs(c.path("dev"))
try:
    for i in range(4):
        os.mknod(c.path("dev", f"x{i}"), 0o666 | stat.S_IFCHR, os.makedev(1, 3))
except OSError as e:
    skip("GPUs", f"no devices can be made here: {e}")
    done()
with open(c.path("shared", "say.sh"), "w") as f:
    f.write(SAY)
c.start(nodes=NAMES, clients=[REL], wait=0)
main(spread, none_and_more, whole_node, sockets, unequal, waits)
