#!/usr/bin/env python3
# SPDX-License-Identifier: Apache-2.0
"""acct_gather_energy/gpu, with imitations of NVIDIA's library and of AMD's files: a step has the energy of its own GPUs."""
# own
# once
# takes 20
import os
import stat
import subprocess
import sys
import time

sys.path.insert(0, os.path.join(os.path.dirname(os.path.realpath(__file__)), "..", "lib"))
import sldbd  # noqa: E402
from slsys import Sys  # noqa: E402
from sltest import (DAEMONS, TOP, check, fields, main, new_cluster, ok, processes, run, same, sbatch, shared, skip, wait_end,  # noqa: E402
                    wait_for)

DEVICES = {"small": (195, 0), "large": (195, 1), "amd": (226, 128)}
WATTS = {"small": 100, "large": 200, "amd": 50}     # the library has a third GPU of 300 W, which gres.conf lacks
ASKER = "slurmstepd gpu-power"


def machine_with_gpus():
    c = new_cluster(start=False, gres="".join(f"Name=gpu Type={name} File={{dir}}/dev/{name}\n" for name in DEVICES),
                    node_lines="NodeName=c1 NodeAddr=192.168.4.160 Port=6818 CPUs=4 RealMemory=1000 Gres=gpu:small:1,gpu:large:1,gpu:amd:1\n",
                    part_lines="PartitionName=normal Default=YES Nodes=c1 DefMemPerCPU=100\n",
                    conf={**sldbd.ACCT, "GresTypes": "gpu", "AcctGatherEnergyType": "acct_gather_energy/gpu", "AcctGatherNodeFreq": "1",
                          "JobAcctGatherType": "jobacct_gather/linux", "JobAcctGatherFrequency": "1"})
    os.makedirs(c.path("dev"))
    for name, numbers in DEVICES.items():
        os.mknod(c.path("dev", name), stat.S_IFCHR, os.makedev(*numbers))
    subprocess.run(["cc", "-shared", "-fPIC", "-o", c.path("dev", "libnvidia-ml.so.1"), f"{TOP}/compat-tests/lib/nvml_used.c"], check=True)
    machine = Sys(c, "c1")
    machine.put("class/drm/renderD128/dev", "226:128")
    machine.put("class/drm/renderD128/device/hwmon/hwmon3/power1_average", WATTS["amd"] * 1000000)
    sldbd.accounted(c, "ours", nodes=())
    return c, machine


def energy():
    if DAEMONS != "ours":
        return skip("the energy of GPUs", "stock has to be built with the vendors' headers for it")
    c, machine = machine_with_gpus()

    def start():
        machine.start(env={"LD_LIBRARY_PATH": c.path("dev")})

    def watts():
        return fields(run("scontrol -o show node c1", c=c).out)["CurrentWatts"]

    def taken(command, j):
        """Joules, and the most watts."""
        joules, _, most = run(f"{command} -nP --noconvert -j {j}.batch -o ConsumedEnergyRaw,TRESUsageOutMax", c=c).out.partition("|")
        return int(joules or 0), int(fields(most.replace(",", " ")).get("energy", 0))
    start()
    ok(wait_for(lambda: watts() == "650", 30), "a node shows the power of all its GPUs", watts())
    began = time.time()
    jobs = {name: sbatch(f"-o none --gres={f'gpu:{name}:1' if name else 'none'}", wrap="until [ -e end ]; do sleep .1; done", c=c) for name in (*WATTS, "")}
    ok(wait_for(lambda: taken("sstat", jobs["amd"])[0] >= 2 * WATTS["amd"], 30), "sstat")
    c.kill("c1", 9)
    ok(wait_for(lambda: not processes(ASKER, c)), "the process that asks the drivers ends with slurmd")
    start()
    ok(wait_for(lambda: all(taken("sstat", jobs[name])[0] >= 6 * WATTS[name] for name in WATTS), 30), "steps go on counting after its restart")
    open(shared("end", c), "w").close()
    for name, j in jobs.items():
        wait_end(j, c=c)
        wait_for(lambda: run(f"sacct -nP -j {j}.batch -o state", c=c).out == "COMPLETED\n")
        (joules, most), own = taken("sacct", j), WATTS.get(name, 0)
        ok(most == own and 6 * own <= joules <= (time.time() - began + 2) * own, f"sacct: the job with {name or 'no'} GPU", joules, most)
    open(c.path("dev", "hang"), "w").close()
    ok(wait_for(lambda: watts() == "0", 40), "a driver that hangs tells no power", watts())
    check("srun --gres=gpu:1 true", "and holds up no step", c=c)
    same(len(processes(ASKER, c)), 1, "one process waits for it")
    c.write_conf(AcctGatherEnergyType=None)
    run("scontrol reconfigure", c=c)
    ok(wait_for(lambda: not processes(ASKER, c)), "until the plugin is taken out")


main(energy)
