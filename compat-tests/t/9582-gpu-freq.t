#!/usr/bin/env python3
# SPDX-License-Identifier: Apache-2.0
"""--gpu-freq and GpuFreqDef, with an imitation of NVIDIA's library: a step sets the clocks of its own GPUs while it runs."""
# own
# once
# takes 20
import contextlib
import os
import signal
import stat
import subprocess
import sys

sys.path.insert(0, os.path.join(os.path.dirname(os.path.realpath(__file__)), "..", "lib"))
from sltest import (DAEMONS, TOP, check, main, new_cluster, ok, processes, run, rx, same, sbatch, shared, skip, slurp,  # noqa: E402
                    wait_end, wait_for, wait_nodes)

TYPES = ("first", "second", "divided")


def site():
    c = new_cluster(start=False, gres="AutoDetect=nvml\n", conf={"GresTypes": "gpu,shard"},
                    node_lines="NodeName=c1 NodeAddr=192.168.4.160 Port=6818 CPUs=4 RealMemory=1000 Gres=gpu:first:1,gpu:second:1,gpu:divided:1,shard:6\n",
                    part_lines="PartitionName=normal Default=YES Nodes=c1 DefMemPerCPU=100\n")
    os.makedirs(c.path("dev"))
    os.makedirs(shared("clocks", c))
    for minor in range(len(TYPES)):
        os.mknod(c.path("dev", f"gpu{minor}"), stat.S_IFCHR, os.makedev(195, minor))
    c.write_beside_conf("fake_gpus.conf", "".join(f"{name}|4|(null)|(null)|{c.path('dev')}/gpu{n}\n" for n, name in enumerate(TYPES)))
    subprocess.run(["cc", "-shared", "-fPIC", "-o", c.path("dev", "libnvidia-ml.so.1"), f"{TOP}/compat-tests/lib/nvml_clocks.c"], check=True)
    c.start(nodes=(), wait=0)
    c.start_node("c1", env={"LD_LIBRARY_PATH": c.path("dev"), "CLOCKS": shared("clocks", c)})
    wait_nodes({"c1": "idle"}, c=c)
    return c


def clocks():
    if DAEMONS != "ours":
        return skip("--gpu-freq", "stock has to be built with NVIDIA's headers for it")
    c = site()

    def locked():
        return os.listdir(shared("clocks", c))

    def step(options, want, err=""):
        check(["srun", "-Q", *options.split(), "sh", "-c", "cd clocks && echo $(grep -sH . *)"], options, out=want + "\n", err=err, c=c, user="alice")
    for word, mhz in (("low", 300), ("medium", 900), ("highm1", 1200), ("high", 1500), (600, 600), (601, 900), (9999, 1500), (1, 300)):
        step(f"--gres=gpu:second:1 --gpu-freq={word}", f"graphics.1:{mhz}")
    step("--gres=gpu:first:1 --gpu-freq=high,memory=low,verbose", "graphics.0:600 memory.0:400", "GpuFreq=memory_freq:400,graphics_freq:600\n")
    step("--gres=gpu:3 --gpu-freq=low", "graphics.0:300 graphics.1:300", rx("1 of 3 GPUs do not take"))
    step("--gres=gpu:3", "")
    j = sbatch("--gres=gpu:first:1 --gpu-freq=low", wrap="srun sleep 100", c=c, user="alice")
    ok(wait_for(locked), "the steps of a batch job")
    holder = processes("slurmstepd gpu-clocks", c)[0]
    os.kill(int(holder), signal.SIGSTOP)        # as with a driver that is slower than slurmd
    os.kill(int(slurp(f"/proc/{holder}/stat").split()[3]), 9)
    wait_end(j, c=c)
    with contextlib.suppress(ProcessLookupError):
        os.kill(int(holder), signal.SIGCONT)
    ok(wait_for(lambda: not locked()), "the clocks are free when slurmstepd is killed")
    c.write_conf(GpuFreqDef="medium,memory=high")
    run("scontrol reconfigure", c=c)
    wait_for(lambda: run("srun --gres=gpu:first:1 ls clocks", c=c).out)
    step("--gres=gpu:first:1", "graphics.0:900 memory.0:1600")
    step("--gres=gpu:first:1 --gpu-freq=low", "graphics.0:300 memory.0:1600")
    step("--gres=shard:1", "", "GpuFreq=control_disabled\n")
    same(locked(), [], "and when srun has ended")
    open(c.path("dev", "hang"), "w").close()
    step("--gres=gpu:first:1 --gpu-freq=high", "", rx("the driver does not answer"))
    for pid in processes("slurmstepd gpu-clocks", c):
        os.kill(pid, 9)


main(clocks)
