#!/usr/bin/env python3
# SPDX-License-Identifier: Apache-2.0
"""What jobs get that ask for GPUs in many ways, on idle nodes and beside others: nodes, CPUs, memory
and devices.  The answers are those of stock daemons."""
# own
import os
import re
import stat
import sys

sys.path.insert(0, os.path.join(os.path.dirname(os.path.realpath(__file__)),
                                "..", "lib"))
from sltest import *  # noqa: E402,F403

NODES = "".join(f"NodeName=c{i} NodeAddr={ADDR['a' if i < 3 else 'b']} Port={6828 - 10 * (i % 2)} Sockets=2 "
                "CoresPerSocket=4 ThreadsPerCore=2 RealMemory=8000 Gres=gpu:a100:4 State=UNKNOWN\n"
                for i in (1, 2, 3, 4)) + \
    "".join(f"NodeName=q{i} NodeAddr={ADDR['a' if i < 2 else 'b']} Port=6838 CPUs=8 CoresPerSocket=8 "
            "RealMemory=6000 Gres=gpu:a100:2,gpu:v100:2 State=UNKNOWN\n" for i in (1, 2))
GRES = """AutoDetect=off
NodeName=c[1-4] Name=gpu Type=a100 File={dir}/dev/x[0-1] Cores=0-3
NodeName=c[1-4] Name=gpu Type=a100 File={dir}/dev/x[2-3] Cores=4-7
NodeName=q[1-2] Name=gpu Type=a100 File={dir}/dev/x[0-1]
NodeName=q[1-2] Name=gpu Type=v100 File={dir}/dev/x[2-3]
"""
PARTS = """PartitionName=g Default=YES Nodes=c[1-4] DefMemPerCPU=100
PartitionName=s Nodes=q[1-2] DefMemPerCPU=100
PartitionName=d Nodes=c[1-4] DefCpuPerGPU=2 DefMemPerGPU=1000
PartitionName=e Nodes=q[1-2] DefCpuPerGPU=2
PartitionName=o Nodes=c[1-4] DefMemPerCPU=100 OverSubscribe=YES:2
"""
# jobs that run already
BUSY = [[], ["-w c1 -N1 -n3 --gres=gpu:1", "-w c2 -N1 -n10", "-w q1 -N1 -n2 -p s --gres=gpu:a100:1"],
        ["-w c1 -N1 -n8 --gres=gpu:2", "-w c3 -N1 -n2 --gres=gpu:3", "-w c4 -N1 -n1 -c1 --mem=6000",
         "-w q2 -p s -N1 -n5 --gres=gpu:v100:2"], ["-w c1 -p o -s -N1 -n2", "-w c2 -N1 -n2"]]
# nodes:CPUs:memory:GPUs of each type(their numbers); no: it does not start
ROWS = [
    (BUSY[0], {
        "--gpus-per-node=1 -n2 --ntasks-per-node=1": "c[1-2]:0-1:200:a100:1(0)",
        "--gpus-per-socket=1 --sockets-per-node=2 -N4 -c2 --mem-per-cpu=300":
            "c1:0-9:3000:a100:2(0,2) c[2-4]:0-1:600:a100:2(0,2)",
        "--gpus-per-socket=1 --sockets-per-node=2 -n12 -N2-3 -c4": "c[1-3]:0-15:1600:a100:2(0,2)",
        "--gpus-per-task=1 -n6 -c2 --mem-per-gpu=500": "c1:0-3,8-11:2000:a100:4(0-3) c2:0-3:1000:a100:2(0-1)",
        "--gpus=1 -n1 --ntasks-per-gpu=1 --exclusive": "c1:0-15:1600:a100:4(0-3)",
        "--gres=gpu:2 -c4 --ntasks-per-node=2": "c1:0-7:800:a100:2(0-1)",
        "--gres=gpu:2 -n2 --cpus-per-gpu=4 --mem=1000": "c1:0-7:1000:a100:2(0-1)",
        "-p d --gpus-per-node=2 -N1 --mem-per-cpu=300": "c1:0-3:1200:a100:2(0-1)",
        "-p d --gpus-per-node=4 -N1-2 --exclusive": "c[1-2]:0-15:4000:a100:4(0-3)",
        "-p d --gpus-per-task=2 -n4 -N2 --cpus-per-gpu=2": "c[1-2]:0-3,8-11:4000:a100:4(0-3)",
        "-p d --gpus=1 --ntasks-per-gpu=2": "c1:0-1:1000:a100:1(0)",
        "-p d --gpus=4 -n6 -N1-2 --exclusive --gres-flags=enforce-binding": "c1:0-15:4000:a100:4(0-3)",
        "-p d --gres=gpu:4 -n8 --cpus-per-gpu=2 --mem-per-cpu=300": "c1:0-3,8-11:2400:a100:4(0-3)",
        "-p e --gpus=6 -n12 --cpus-per-gpu=3 --gres-flags=enforce-binding": "no",
        "-p s --gpus=2 --ntasks-per-node=3 --mem-per-cpu=300": "q1:0-2:900:a100:2(0-1)",
        "-p s --gpus=5 -N2 --ntasks-per-node=4 --mem=1000":
            "q1:0-3:1000:a100:2(0-1),v100:2(2-3) q2:0-3:1000:a100:1(0)",
        "-p s --gpus=v100:1 --exclusive --mem-per-gpu=500": "q1:0-7:2000:a100:2(0-1),v100:2(2-3)",
        "-p s --gres=gpu:4 --ntasks-per-gpu=1": "q1:0-3:400:a100:2(0-1),v100:2(2-3)",
    }),
    (BUSY[1], {
        "--gpus-per-node=1 --ntasks-per-node=3": "c1:8-11:400:a100:1(2)",
        "--gpus-per-node=2 -n3 -N4 -c2": "c1:8-9:200:a100:2(2-3) c2:12-13:200:a100:2(2-3) c3:0-1:200:a100:2(0-1)",
        "--gpus-per-node=3 --ntasks-per-gpu=1 --gres-flags=enforce-binding": "c1:4-5,8-9:400:a100:3(1-3)",
        "--gpus-per-socket=1 --sockets-per-node=1 -n12": "c1:4-15:1200:a100:2(1-2)",
        "--gpus-per-socket=1 --sockets-per-node=1 -n12 -N1-3 -c2 --exclusive": "c[3-4]:0-15:1600:a100:4(0-3)",
        "--gpus-per-task=2 -n2 -c2 --mem-per-gpu=2000": "c3:0-1,8-9:8000:a100:4(0-3)",
        "--gpus=2 -n1 -N2-4": "c1:8-9:200:a100:2(2-3)",
        "--gres=gpu:2 -n4 -N1": "c1:8-11:400:a100:2(2-3)",
        "-n4 -c1 --exclusive --gres-flags=enforce-binding": "c3:0-15:1600:a100:4(0-3)",
        "-p d --gpus-per-task=1 -n2 -N1-2 -c2 --mem=1000 --exclusive": "c3:0-15:1000:a100:4(0-3)",
        "-p d --gpus-per-task=2 -n8 -N2-3 -c2 --ntasks-per-node=2": "no",
        "-p e --gpus-per-node=4 -n2 --mem-per-cpu=300": "q2:0-7:2400:a100:2(0-1),v100:2(2-3)",
        "-p e --gpus-per-task=2 -n1 -N4": "q2:0-3:6000:a100:2(0-1)",
        "-p s --gpus-per-node=4 --cpus-per-gpu=1": "q2:0-3:400:a100:2(0-1),v100:2(2-3)",
        "-p s --gpus=1 -c2 --ntasks-per-gpu=1": "q1:2-3:200:a100:1(1)",
    }),
    (BUSY[2], {
        "--gres=gpu:1 -N2-3 --ntasks-per-core=1": "c1:8-9:200:a100:1(2) c2:0-1:200:a100:1(0) c3:0-1:200:a100:1(1)",
        "-p d --gpus=10 -n2": "no",
        "-p d --gpus=12 -N1-2 -c1 --ntasks-per-node=2": "no",
        "-p d --gres=gpu:4 -n4": "c2:0-3,8-11:4000:a100:4(0-3)",
        "-p e --gpus-per-task=1 -n1 -N1-2 --mem=1000": "q1:0-1:1000:a100:1(0)",
        "-p e --gpus=2 -n4 --ntasks-per-core=1": "q1:0-3:6000:a100:2(0-1)",
        "-p s --gpus-per-task=1 -n4 -N2 --mem-per-cpu=300": "q1:0-2:900:a100:2(0-1),v100:1(2) q2:5:300:a100:1(0)",
        "-p s --gpus=1 -n1 --ntasks-per-socket=2": "q1:0:100:a100:1(0)",
    }),
    # those that share CPUs and those that do not have nodes of their own
    (BUSY[3], {
        "-N1 -n2": "c2:2-3:200",
        "-N1 -n2 -p o": "c1:2-3:200",
        "-N1 -n2 -p o -s": "c1:2-3:200",
        "-N3 -n3 -p o -s": "c1:2-3:200 c[3-4]:0-1:200",
    }),
]
# GPUs of two types, each of which brings CPUs along: stock wants these of the job and offers those of one type,
# so it never starts one
if OURS:
    ROWS.append(([], {
        "-p s --gpus=a100:1,v100:1 --cpus-per-gpu=2": "q1:0-3:400:a100:1(0),v100:1(2)",
        "-p s --gpus=a100:2,v100:1 --cpus-per-gpu=2 -N1": "q1:0-5:600:a100:2(0-1),v100:1(2)",
        "-p s --gpus=a100:2,v100:2 --cpus-per-gpu=2 -N2": "q[1-2]:0-3:400:a100:1(0),v100:1(2)",
        "-p s --gpus=a100:2,v100:2 --cpus-per-gpu=3 -N1": "no",
        "-p s --gres=gpu:a100:1,gpu:v100:2 --cpus-per-gpu=2 -n3": "q1:0-5:600:a100:1(0),v100:2(2-3)",
        "-p e --gpus=a100:1,v100:1": "q1:0-3:6000:a100:1(0),v100:1(2)",
        "-p e --gres=gpu:a100:1,gpu:v100:2 -N2": "q[1-2]:0-5:6000:a100:1(0),v100:2(2-3)",
    }))
    if REL != "24.11":      # its sbatch sends the first type alone
        ROWS[-1][1]["-p e --gpus-per-task=a100:1,v100:1 -n2"] = "q1:0-7:6000:a100:2(0-1),v100:2(2-3)"
# Reads requests, says what each got, and gives it back.
LOOP = r"""
idle() { for i in $(seq 600); do [ "$(squeue -h -o %i | wc -l)" = "$1" ] && return; sleep 0.03; done; }
while IFS= read -r args; do
    case "$args" in
    clear) scancel -u root; idle 0; base=0; continue;;
    stay*) salloc --no-shell -I9 -t 100 ${args#stay} 2>/dev/null && base=$((base + 1)); continue;;
    esac
    j=$(salloc --no-shell -I2 -t 10 $args 2>&1 | sed -n 's/.*Granted job allocation \([0-9]*\).*/\1/p')
    echo "$args|$([ -z "$j" ] || scontrol -d show job "$j" | grep ' Nodes=' | tr -s ' \n' ' ')"
    [ -z "$j" ] || { scancel "$j"; idle "$base"; }
done
"""


def short(text):
    """"Nodes=c1 CPU_IDs=0-1 Mem=200 GRES=gpu:a100:1(IDX:0)" as in the table."""
    got = []
    for node, cpus, mem, gres in re.findall(r"Nodes=(\S+) CPU_IDs=(\S+) Mem=(\d+) GRES=(\S*)", text):
        gres = re.sub(r",?gpu:\w+:0\(IDX:(N/A)?\)", "", gres).lstrip(",")
        gres = gres.replace("gpu:", "").replace("(IDX:", "(")
        got.append(":".join([node, cpus, mem] + ([gres] if gres else [])))
    return " ".join(got) or "no"


def requests():
    lines = []
    for busy, rows in ROWS:
        lines += ["clear"] + [f"stay {b}" for b in busy] + list(rows)
    with open(c.path("shared", "loop.sh"), "w") as f:
        f.write(LOOP)
    r = run(["bash", c.path("shared", "loop.sh")], c=c, input="\n".join(lines) + "\n", timeout=170)
    got = iter(r.out.splitlines())
    for busy, rows in ROWS:
        for args, want in rows.items():
            asked, _, text = next(got, "|").partition("|")
            same((asked, short(text)), (args, want), f"{args}{' beside others' if busy else ''}", r.err)


def memory():
    """Memory comes with the GPUs; srun refuses to hear of it in two ways."""
    run("scancel -u root", c=c)
    c.wait_idle(60, client=REL)
    for args in ("-p g -G1 --mem-per-gpu=2000", "-p d -G1"):
        r = run(["salloc", *args.split(), "srun", "-n1", "true"], c=c)
        same(r.rc, 0, f"salloc {args}: a step", r)
        out = c.path("shared", "out")
        j = sbatch(f"{args} -o {out}", wrap="srun -n1 echo good", c=c)
        wait_state(j, "COMPLETED", 30, c=c)
        with open(out) as f:
            same(f.read(), "good\n", f"sbatch {args}: a step")


def by_default():
    """The CPUs of a task are those that come with its GPUs."""
    j = sbatch("-p d -n2 --gpus-per-task=2", wrap="sleep 100", c=c)
    wait_state(j, "RUNNING", c=c)
    same(job(j, c=c).get("CPUs/Task"), "4", "DefCpuPerGPU=2 and two GPUs a task")
    run(["scancel", j], c=c)


def uneven():
    """Every task has its GPU where nodes have different numbers of tasks."""
    cases = {"-p d -n4 -O": "c1 c1 c1 c1"} if REL == "26.05" or OURS else {}
    if OURS:                # stock takes these jobs, and never starts them
        cases.update({"-n3 --ntasks-per-node=2": "c1 c1 c2", "-n6 --ntasks-per-node=4": "c1 c1 c1 c1 c2 c2"})
    for args, nodes in cases.items():
        c.wait_idle(60, client=REL)
        r = run(["srun", "-I5", "--gpus-per-task=1", *args.split(), "sh", "-c", "echo $SLURMD_NODENAME:$CUDA_VISIBLE_DEVICES"], c=c)
        got = sorted(r.out.split())
        same((" ".join(x[:2] for x in got), len({x for x in got if x[3:].isdigit()})), (nodes, len(nodes.split())),
             f"--gpus-per-task=1 {args}", r)


def numbers():
    """Of nodes whose devices have types or places."""
    run("salloc --no-shell -p s -w q1 --gres=gpu:a100:1", c=c)
    like(run("scontrol -d show node q1", c=c).out, r"GresUsed=gpu:a100:1\(IDX:0\),gpu:v100:0\(IDX:N/A\)",
         "which are in use")


def refused():
    """srun says once why there is no step."""
    r = run("salloc --gres=gpu:1 srun -n1 --gpus-per-task=2 true", c=c)
    same(r.err.count("Invalid generic resource"), 1, "a step with more GPUs than the job", r)


# submitted, update: tasks, CPUs and GPUs of the job
UPDATES = (
    ("-N1 -c4 --ntasks-per-node=2", "CPUsPerTask=2", 2, 4, 0),
    ("-N2 --ntasks-per-node=2", "CPUsPerTask=2", 4, 8, 0),
    ("-N2 --ntasks-per-node=4", "TasksPerNode=2", 4, 4, 0),
    ("-N2 -c2 --ntasks-per-node=2", "TasksPerNode=4", 8, 16, 0),
    ("-N2 -c4", "TasksPerNode=2", 4, 16, 0),
    ("-N3 -c8", "NumNodes=1-1", 1, 8, 0),
    ("-N3 --ntasks-per-node=8 -c2", "NumNodes=1", 8, 16, 0),
    ("--gres=gpu:1 -c4", "CPUsPerTask=8", 1, 8, 1),
    ("-n4 -c4 --gpus-per-task=1", "CPUsPerTask=2", 4, 8, 4),
    ("-N2 -c2", "TresPerTask=gres/gpu:1", 2, 4, 2),
    ("-G4 --gpus-per-task=1", "NumTasks=2", 2, 2, 2),
    ("-G a100:4 --gpus-per-task=a100:1", "NumTasks=2", 2, 2, 2),
    ("-G4 --gpus-per-task=1", "NumTasks=6", 6, 6, 6),
    ("-G4 --gpus-per-task=1", "TresPerJob=gres/gpu:6", 6, 6, 6),
    ("-G2 --ntasks-per-gpu=2", "TresPerJob=gres/gpu:3", 6, 6, 3),
    ("-n4 --ntasks-per-gpu=2", "NumTasks=6", 6, 6, 3),
)


def updated():
    """A job whose size is changed while it waits starts, and so does its srun."""
    if STOCK:
        return skip("updated jobs", "stock never starts most of them")
    cancel_all(c)
    for args, update, *want in UPDATES:
        jid = sbatch(f"-H -o {shared('updated-%j', c)} {args}", wrap="srun echo task", c=c)
        out = shared(f"updated-{jid}", c)
        check(f"scontrol update jobid={jid} {update}", c=c)
        run(f"scontrol release {jid}", c=c)
        wait_end(jid, 10, c=c)
        has = dict(re.findall(r"([\w/]+)=(\d+)", " ".join(job(jid, c).get(k, "") for k in ("TRES", "AllocTRES"))))
        gpus = sum(map(int, re.findall(r"gpu:a100:(\d+)", fields(run(f"scontrol -d show job {jid}", c=c).out).get("JOB_GRES", ""))))
        same([slurp(out).count("task\n"), int(has.get("cpu", 0)), gpus], want, f"{args}, then {update}", slurp(out))


c = new_cluster(conf={"GresTypes": "gpu", "SelectTypeParameters": "CR_Core_Memory", "DebugFlags": None,
                      "TaskPlugin": "task/none"},
                node_lines=NODES, part_lines=PARTS, gres=GRES, start=False)
os.makedirs(c.path("dev"))
try:
    for i in range(4):
        os.mknod(c.path("dev", f"x{i}"), 0o666 | stat.S_IFCHR, os.makedev(1, 3))
except OSError as e:
    skip("GPUs", f"no devices can be made here: {e}")
    done()
c.start(clients=[REL])
c.wait_idle(60, client=REL)
main(requests, memory, by_default, uneven, numbers, refused, updated)
