#!/usr/bin/env python3
# SPDX-License-Identifier: Apache-2.0
"""Gres that many jobs have at once (no_consume), that must be asked for by name (explicit); what
Prolog and Epilog of a launch are told of devices, and variables that a site names."""
# own
# once
import os
import stat
import sys

sys.path.insert(0, os.path.join(os.path.dirname(os.path.realpath(__file__)),
                                "..", "lib"))
from sltest import *  # noqa: E402,F403

NODES = """\
NodeName=c1 NodeAddr=192.168.4.160 Port=6818 CPUs=4 RealMemory=1000 Gres=qpu:no_consume:2,tape:1,gpu:2,beam:2,npu:2,nic:2 State=UNKNOWN
"""
PARTS = "PartitionName=normal Default=YES Nodes=c1 DefMemPerCPU=100 MaxTime=INFINITE State=UP\n"
MINE = "ours" in DAEMONS        # the node daemon
GRES = """\
NodeName=c1 Name=gpu File={dir}/dev/g[0-1]
NodeName=c1 Name=beam File={dir}/dev/b[0-1]""" + (" Env=BEAM_LINES,BEAMS" if MINE else "") + """
NodeName=c1 Name=npu MultipleFiles={dir}/dev/n0,{dir}/dev/all
NodeName=c1 Name=npu MultipleFiles={dir}/dev/n1,{dir}/dev/all
NodeName=c1 Name=nic File={dir}/dev/uverbs[9-10]
NodeName=c1 Name=tape Count=1 Flags=explicit
NodeName=c1 Name=qpu Count=2
"""
SCRIPT = """#!/bin/sh
echo $SLURM_SCRIPT_CONTEXT $SLURM_JOB_GPUS $CUDA_VISIBLE_DEVICES $BEAMS >> {file}
"""

c = new_cluster(start=False, node_lines=NODES, part_lines=PARTS, gres=GRES,
                conf={"GresTypes": "gpu,qpu,tape,beam,npu,nic", "Prolog": "{dir}/prolog", "Epilog": "{dir}/prolog"})
os.makedirs(c.path("dev"))
try:
    for n in ("g0", "g1", "b0", "b1", "n0", "n1", "all", "uverbs9", "uverbs10"):
        os.mknod(c.path("dev", n), 0o666 | stat.S_IFCHR, os.makedev(1, 3))
except OSError as e:
    skip("gres", f"no devices can be made here: {e}")
    done()
    sys.exit()
told = c.path("shared", "told")
with open(c.path("prolog"), "w") as f:
    f.write(SCRIPT.format(file=told))
os.chmod(c.path("prolog"), 0o755)
c.start(nodes=["c1"])


def detail(j):
    return " ".join(re.findall(r"(?:AllocTRES|GRES)=(\S+)", run(["scontrol", "-d", "show", "job", j], c=c).out))


# ---- network cards
show = "sh -c 'echo $SLURM_JOB_NICS/$SLURM_STEP_NICS/$OMPI_MCA_btl_openib_if_include'"
wait_end(sbatch("--gres=nic:2 -o nics", wrap=f"{show}; srun --gres=nic:1 {show}; srun --gres=none {show}", c=c), c=c)
same(slurp(shared("nics", c)).split(), [f"mlx4_9,mlx4_10/{rest}" for rest in ("/mlx4_9,mlx4_10", "mlx4_9/mlx4_9", "/")],
     "a job and its steps are told their network cards")

# ---- no_consume
jobs = [sbatch("-n1 --gres=qpu:2 -o none", wrap="sleep 300", c=c) for _ in "abc"]
same([wait_state(j, "RUNNING", 30, c=c) for j in jobs], ["RUNNING"] * 3, "three jobs have the same two at once")
r = run(["scontrol", "-d", "show", "node", "c1"], c=c)
like(r.out, r"GresUsed=.*\bqpu:0\b", "none is used up")
like(detail(jobs[0]), r"qpu:0 qpu\(CNT:0\)$", "and none counts for a job")
r = run("sbatch -n1 --gres=qpu:3 --wrap=true", c=c)
like(r.err, "Requested node configuration is not available", "more than there are cannot be had")
run(["scancel", *jobs], c=c)

# ---- explicit (since 23.02)
j = sbatch("--exclusive -o none", wrap="sleep 300", c=c)
wait_state(j, "RUNNING", 30, c=c)
got = detail(j)
ok("gpu:2" in got and ("tape" not in got or (STOCK and VER < (23, 2))), "a whole node, but what is explicit", got)
run(["scancel", j], c=c)

# ---- several files a device
j = sbatch("-n1 --gres=npu:1 -o none", wrap="sleep 300", c=c)
wait_state(j, "RUNNING", 30, c=c)
like(detail(j), r"npu:1\(IDX:0\)", "several files that are one device (MultipleFiles)")
run(["scancel", j], c=c)

# ---- the environment
wait_for(lambda: run("squeue -h", c).out == "", 30)
if os.path.exists(told):
    os.unlink(told)
r = run(["srun", "-n1", "--gres=gpu:1,beam:2", "sh", "-c", "echo $CUDA_VISIBLE_DEVICES $BEAM_LINES $BEAMS"], c=c)
same(r.out, "0 0,1 0,1\n" if MINE else "0\n", "a task is told its devices", r)
beams = " 0,1" if MINE else ""
wait_for(lambda: "epilog" in slurp(told) if os.path.exists(told) else False, 20)
same(slurp(told).splitlines(), [f"prolog_slurmd 0 0{beams}", f"epilog_slurmd 0 0{beams}"], "so are prolog and epilog")
done()
