#!/usr/bin/env python3
# SPDX-License-Identifier: Apache-2.0
"""Which GPUs of a node a job gets: by the links between them (Links= of gres.conf), by the sockets
of its cores, and by what others have."""
# own
# takes 35
import os
import stat
import sys

sys.path.insert(0, os.path.join(os.path.dirname(os.path.realpath(__file__)),
                                "..", "lib"))
from sltest import *  # noqa: E402,F403

HW = "Sockets=2 RealMemory=1000"
NODES = f"""\
NodeName=c1 NodeAddr=192.168.4.160 Port=6818 CPUs=8 CoresPerSocket=4 {HW} Gres=gpu:4 State=UNKNOWN
NodeName=c2 NodeAddr=192.168.4.160 Port=6828 CPUs=16 CoresPerSocket=8 {HW} Gres=gpu:a:8 State=UNKNOWN
NodeName=c3 NodeAddr=192.168.4.164 Port=6838 CPUs=8 CoresPerSocket=4 {HW} Gres=gpu:4 State=UNKNOWN
"""
PARTS = "PartitionName=normal Default=YES Nodes=c[1-3] DefMemPerCPU=10 MaxTime=INFINITE State=UP\n"
# c1: 0 and 2 are linked best, 1 and 3 second best.  c2: pairs 0-3, 1-2, 4-7, 5-6, rings of four.
FOUR = ("-1,1,4,0", "1,-1,0,2", "4,0,-1,1", "0,2,1,-1")
EIGHT = ("-1,1,1,2,0,0,0,1", "1,-1,2,1,0,0,1,0", "1,2,-1,1,0,1,0,0", "2,1,1,-1,1,0,0,0",
         "0,0,0,1,-1,1,1,2", "0,0,1,0,1,-1,2,1", "0,1,0,0,1,2,-1,1", "1,0,0,0,2,1,1,-1")


def gres():
    for i, links in enumerate(FOUR):
        yield f"NodeName=c1 Name=gpu File={{dir}}/dev/x{i} Cores={'0-3' if i < 2 else '4-7'} Links={links}"
        yield f"NodeName=c3 Name=gpu File={{dir}}/dev/x{i} Links={links}"
    for i, links in enumerate(EIGHT):
        yield f"NodeName=c2 Name=gpu Type=a File={{dir}}/dev/x{i} Links={links}"


# What both releases do: the request, the core of its first task (or all of them), the devices.  "|":
# jobs that are there before.  "/": the better linked ones that ours gives, where stock before 26.11 does not.
CASES = """
c1 -n1 --gres=gpu:1                                     0       0
c1 -n1 --gres=gpu:3                                     4       1-3/0,2-3
c1 -n2 --gres=gpu:2                                     0-1     0-1
c1 -n8 --gres=gpu:2                                     0-7     0,3/0,2
c1 -n8 --gres=gpu:3                                     0-7     0-1,3/0-2
c1 -n1 --gpus=2                                         0       0-1
c1 -n8 --gpus=2                                         0-7     0,2
c1 -n8 --gpus=3                                         0-7     0-2
c1 --gpus=3                                             0       0-1,3/0-2
c1 -n2 --gpus-per-task=1                                0-1     0-1
c1 -n2 -c2 --gpus-per-task=2                            0-1,4-5 0-3
c1 -n2 --gres=gpu:2 --ntasks-per-socket=1               0,4     0,3/0,2
c1 -n2 --sockets-per-node=2 --gpus-per-socket=1         0,4     0,3/0,2
c1 -n1 --gres=gpu:2 | -n1 --gres=gpu:1                  4       2-3
c1 -n1 --gres=gpu:3 --gres-flags=enforce-binding        0,4     0-1,3/0-2
c1 -n1 --gpus=2 --gres-flags=enforce-binding | -n1 --gres=gpu:1 4 2-3
c2 -n1 --gres=gpu:2                                     8       0,4/0,3
c2 -n1 --gres=gpu:4                                     8       0-1,4-5/0-3
c2 -n1 --gpus=2                                         8       0,3
c2 -n1 --gpus=4                                         8       0,2-3,7
c2 -n2 --gpus=6                                         0,8     0-3,6-7
c2 -n4 --gpus-per-task=1                                0-1,8-9 0-1,4-5/0-3
c2 -n1 --gres=gpu:2 --gres-flags=enforce-binding        0,8     0,4/0,3
c2 -n1 --gpus=3 | -n1 --gres=gpu:1 | -n1 --gpus=1       10      4,6-7
c2 -n1 --gres=gpu:2 | -n1 --gres=gpu:3                  9       1,7/2,5
c3 -n1 --gpus=2                                         4       0-1
"""


def start(node, args):
    r = run(["sbatch", "-N1", "-w", node, "-o", "none", *args.split(), "--wrap", "sleep 300"], c)
    if r.rc:
        diag(r)
        return "", ("", "")
    j = r.out.split()[-1]
    wait_state(j, "RUNNING", 40, c=c)
    m = re.search(r"CPU_IDs=(\S+) .*GRES=gpu\S*\(IDX:(\S*)\)", run(f"scontrol -d show job {j}", c).out)
    return j, m and m.groups()


def chosen():
    for line in CASES.strip().splitlines():
        args, cores, gpus = line.rsplit(None, 2)
        node, _, args = args.partition(" ")
        args, *before = args.split("|")
        held = [start(node, a)[0] for a in before]
        j, got = start(node, args)
        same(got, (cores, gpus.split("/")[-1 if OURS else 0]), " ".join(line.split()[:-2]))
        run(["scancel", *held, j], c)
        wait_for(lambda: run("squeue -h", c).out == "", 30)


def told():
    r = run(["srun", "-w", "c1", "-n8", "--gpus=2", "sh", "-c",
             "[ $SLURM_PROCID != 0 ] || echo $SLURM_STEP_GPUS $CUDA_VISIBLE_DEVICES"], c)
    same(r.out, "0,2 0,2\n", "the job's tasks are told the same", r)


c = new_cluster(conf={"GresTypes": "gpu", "SelectTypeParameters": "CR_Core_Memory"},
                node_lines=NODES, part_lines=PARTS, gres="\n".join(gres()) + "\n", start=False)
os.makedirs(c.path("dev"))
try:
    for i in range(8):
        os.mknod(c.path("dev", f"x{i}"), 0o666 | stat.S_IFCHR, os.makedev(1, 3))
except OSError as e:
    skip("gres", f"no devices can be made here: {e}")
    done()
    sys.exit()
c.start(nodes=["c1", "c2", "c3"], clients=[REL], wait=0)
c.wait_idle(60, ["c1", "c2", "c3"], client=REL)
main(chosen, told)
