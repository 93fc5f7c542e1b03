#!/usr/bin/env python3
# SPDX-License-Identifier: Apache-2.0
"""GPUs that are divided (MIG): each part is a GPU of several files, and programs are told its UUID."""
# own
# once
import glob
import os
import re
import stat
import subprocess
import sys

sys.path.insert(0, os.path.join(os.path.dirname(os.path.realpath(__file__)), "..", "lib"))
from sltest import *  # noqa: E402,F403

NODE = "NodeName=c1 NodeAddr=192.168.4.160 Port=6818 CPUs=4 RealMemory=1000 Gres=gpu:a100-pcie:1,gpu:3g.20gb:1,gpu:1g.5gb:2,shard:8\n"
FOUND = """\
nvidia_a100_3g.20gb|4|(null)|(null)|{0}/g0,{0}/cap12,{0}/cap13|MIG-big|nvidia_gpu_env,env_uuid
nvidia_a100_1g.5gb|4|(null)|(null)|{0}/g0,{0}/cap102,{0}/cap103|MIG-second|nvidia_gpu_env,env_uuid
nvidia_a100_1g.5gb|4|(null)|(null)|{0}/g0,{0}/cap84,{0}/cap85|MIG-first|nvidia_gpu_env,env_uuid
nvidia_a100-pcie-40gb|4|(null)|0,-1|{0}/g1|GPU-whole|nvidia_gpu_env
"""
FILES = "g0 g1 cap12 cap13 cap84 cap85 cap102 cap103".split()
FENCE = may_group("devices")
c = None


def up():
    global c
    c = new_cluster(start=False, node_lines=NODE, part_lines="PartitionName=all Default=YES Nodes=c1 DefMemPerCPU=100\n",
                    gres="AutoDetect=nvml\nName=shard Count=8\n", cgroup="ConstrainDevices=yes\n" if FENCE else None,
                    conf={"GresTypes": "gpu,shard", "Prolog": "{dir}/shared/prolog", **({"TaskPlugin": "task/cgroup"} if FENCE else {})})
    site_program("prolog", "echo $CUDA_VISIBLE_DEVICES $SLURM_JOB_GPUS > told", c)
    os.makedirs(c.path("dev"))
    for minor, name in enumerate(FILES):       # of a major number that is kept for experiments
        os.mknod(c.path("dev", name), 0o666 | stat.S_IFCHR, os.makedev(60, minor))
    for conf in glob.glob(c.path("etc", "*", "gres.conf")):
        with open(f"{os.path.dirname(conf)}/fake_gpus.conf", "w") as f:
            f.write(FOUND.format(c.path("dev")))
    c.start(nodes=["c1"])


def told():
    for asked, want in (("--gres=gpu:a100-pcie:1", ["GPU-whole 0"]), ("--gres=gpu:1g.5gb:2", ["MIG-first,MIG-second 2,3"]),
                        ("-n2 --gpus-per-task=1g.5gb:1", ["MIG-first 2", "MIG-second 3"]),
                        ("--gres=shard:2", ["GPU-whole 0" if DAEMONS.endswith("ours") else "0 0"]),    # a number names no part
                        ("--gres=gpu:3g.20gb:1", ["MIG-big 1"])):
        r = run(f"srun {asked} sh -c 'echo $CUDA_VISIBLE_DEVICES $SLURM_STEP_GPUS'", c=c)
        same(sorted(r.out.splitlines()), want, asked, r)
    same(slurp(shared("told", c)), "MIG-big 1\n", "the Prolog is told the same")


def fenced():
    if not FENCE:
        return skip("the files of a part", "no control groups for devices")
    r = run(["srun", "--gres=gpu:3g.20gb:1", "-D", c.path("dev"), "sh", "-c",
             'for f; do cat $f 2>&1 | grep -q "not permitted" || echo $f; done', "sh", *FILES], c=c)
    same(r.out.split(), ["g0", "cap12", "cap13"], "a job may open the files of its part, and no others", r)


def shards_by_files():
    if not OURS:
        return
    files = [f"MultipleFiles=/dev/null,/dev/{name}" for name in ("zero", "full")]
    with open(shared("gres.conf", c), "w") as f:
        f.writelines(f"Name=gpu {own}\nName=shard Count={count} {own}\n" for own, count in zip(files, (2, 4)))
    with open(shared("slurm.conf", c), "w") as f:
        f.write("ClusterName=c\nSlurmctldHost=localhost\nGresTypes=gpu,shard\nNodeName=n Gres=gpu:2,shard:6\n")
    r = subprocess.run([f"{TOP}/build/sbin/slurmd", "-G", "-N", "n", "-f", shared("slurm.conf", c)], capture_output=True, text=True)
    same(re.findall(r"Name=shard .*Count=(\d+)", r.stderr), ["2", "4"], "shards belong to the part whose files they name", r.stderr)


if DAEMONS.split(",")[-1] not in ("ours", "26.05"):
    skip("all", "fake_gpus.conf has env_uuid since 26.05")
    done()
main(up, told, fenced, shards_by_files)
