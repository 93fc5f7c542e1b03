#!/usr/bin/env python3
# SPDX-License-Identifier: Apache-2.0
"""GPUs that gres.conf does not name (AutoDetect).  A file fake_gpus.conf beside slurm.conf
says what the machine has; our node daemon asks a library of NVIDIA's kind, too."""
# own
# once
import os
import stat
import subprocess
import sys

sys.path.insert(0, os.path.join(os.path.dirname(os.path.realpath(__file__)),
                                "..", "lib"))
from sltest import *  # noqa: E402,F403

NODES = """\
NodeName=c1 NodeAddr=192.168.4.160 Port=6818 CPUs=4 Sockets=2 CoresPerSocket=2 RealMemory=1000 Gres=gpu:a100:2,gpu:t4:1 State=UNKNOWN
NodeName=c2 NodeAddr=192.168.4.160 Port=6828 CPUs=4 Sockets=2 CoresPerSocket=2 RealMemory=1000 Gres=gpu:4 State=UNKNOWN
"""
PARTS = "PartitionName=normal Default=YES Nodes=c[1-2] DefMemPerCPU=100 MaxTime=INFINITE State=UP\n" \
    "PartitionName=dyn Nodes=ALL MaxTime=INFINITE State=UP\n"
FOUND = "".join(f"nvidia_{kind}|4|{cores}|{links}|{{dir}}/dev/g{i}|(null)|nvidia_gpu_env\n" for i, (kind, cores, links) in
                enumerate((("a100-pcie-40gb", "0-1", "-1,4,0"), ("a100-pcie-40gb", "0-1", "4,-1,0"),
                           ("t4", "2-3", "0,0,-1"))))
SHOW = "env | grep -E '_VISIBLE_DEVICES|GPU_DEVICE' | sort"

c = new_cluster(start=False, node_lines=NODES, part_lines=PARTS, gres="AutoDetect=nvml\n", conf={"GresTypes": "gpu", "MaxNodeCount": "20", "TreeWidth": "1"})
os.makedirs(c.path("dev"))
try:
    for n in ("g0", "g1", "g2"):
        os.mknod(c.path("dev", n), 0o666 | stat.S_IFCHR, os.makedev(1, 3))
except OSError as e:
    skip("GPUs", f"no devices can be made here: {e}")
    done()
    sys.exit()
for d, _, files in os.walk(c.path("etc")):
    if "gres.conf" in files:
        with open(os.path.join(d, "fake_gpus.conf"), "w") as f:
            f.write(FOUND.replace("{dir}", c.dir))
c.start(nodes=["c1"])


def node(name):
    return " ".join(re.findall(r"(?:Gres|State|Reason)=[^\n]*", run(["scontrol", "-d", "show", "node", name], c=c).out))


like(node("c1"), r"^Gres=gpu:a100:2\(S:0\),gpu:t4:1\(S:1\)", "a node has what was found, by the names of slurm.conf")
r = run(["srun", "-w", "c1", "-n1", "--gres=gpu:t4:1", "sh", "-c", SHOW], c=c)
same(r.out.splitlines()[:1], ["CUDA_VISIBLE_DEVICES=2"], "a task is told its GPU, as that vendor's library reads it", r)
ok("ROCR" not in r.out and "ORDINAL" not in r.out, "and nothing for other vendors", r)
r = run(["srun", "-w", "c1", "-n1", "--gres=gpu:a100:2", "sh", "-c", SHOW], c=c)
same(r.out.splitlines()[:1], ["CUDA_VISIBLE_DEVICES=0,1"], "both of one kind", r)
c.start_node("c2")
ok(wait_for(lambda: "gres/gpu count" in node("c2"), 30), "a node with fewer GPUs than it should have is not used", node("c2"))
like(node("c2"), r"gres/gpu count reported lower than configured \(3 < 4\)", "and says so")

# ---- a node that slurm.conf does not name
def dynamic():
    os.makedirs(c.path("spool", "d1"))
    slurmd = c.program(c.meta["nodes"]["c1"], "slurmd")
    c.spawn("d1", c.meta["nodes"]["c1"], "b", "d1",
            [slurmd, "-D", "-N", "d1", "-Z", "--conf", "CPUs=4 RealMemory=900 Gres=gpu:3 Port=6828"])
    ok(wait_for(lambda: "State=IDLE" in node("d1"), 30), "a dynamic node with GPUs", node("d1"),
       slurp(c.path("out", "d1"))[-900:])
    j = sbatch("-p dyn -w d1 -n1 --gres=gpu:2 -o dynamic", wrap=SHOW, c=c)
    same(wait_end(j, 30, c), "COMPLETED", "runs a job", node("d1"))
    same(slurp(shared("dynamic", c), 5).splitlines()[:1], ["CUDA_VISIBLE_DEVICES=0,1"], "that is told of them")


if STOCK and DAEMONS == "22.05":
    skip("a dynamic node with GPUs", "22.05 asks for other keys")
else:
    dynamic()


def dynamic_found():
    os.makedirs(c.path("spool", "d2"))
    release = c.meta["nodes"]["c1"]
    c.spawn("d2", release, "b", "d2", [c.program(release, "slurmd"), "-D", "-N", "d2", "-Z", "--conf", "CPUs=4 RealMemory=900 Port=6838"])
    wait_for(lambda: "State=IDLE" in node("d2"), 30)
    like(node("d2"), r"gpu:nvidia_a100-pcie-40gb:2", "a dynamic node has the GPUs that are found, though --conf names none")
    wait_end(sbatch("-p dyn -w d2 -n1 --gres=gpu:nvidia_t4:1 -o found", wrap=SHOW, c=c), 30, c)
    same(slurp(shared("found", c), 5).splitlines()[:1], ["CUDA_VISIBLE_DEVICES=2"], "jobs get them", node("d2"))


if DAEMONS in ("ours", "26.05"):
    dynamic_found()

# ---- by UUID
def uuids():
    c.kill("c1")
    for d, _, files in os.walk(c.path("etc")):
        if "gres.conf" in files:
            with open(os.path.join(d, "gres.conf"), "a") as f:
                f.write("".join(f"Name=gpu Type={t} File={c.dir}/dev/g{i} Flags=env_uuid\n"
                                for i, t in enumerate(("a100", "a100", "t4"))))
            with open(os.path.join(d, "fake_gpus.conf"), "w") as f:
                for i, l in enumerate(FOUND.replace("{dir}", c.dir).splitlines()):
                    f.write(l.replace("|(null)|", f"|GPU-89-{i}|") + "\n")
    c.start_node("c1")
    r = run(["srun", "-w", "c1", "-n2", "--gpus-per-task=a100:1",
             "--gpu-bind=single:1", "sh", "-c", SHOW], c=c)
    same(sorted(l for l in r.out.splitlines() if "CUDA" in l),
         [f"CUDA_VISIBLE_DEVICES=GPU-89-{i}" for i in (0, 1)], "Flags=env_uuid: by UUID", r)


if not DAEMONS.endswith("ours") and DAEMONS != "26.05":
    skip("Flags=env_uuid", "since 26.05")
else:
    uuids()

# ---- a library of NVIDIA's kind
if "ours" not in DAEMONS:
    done()
    sys.exit()
lib = c.path("lib")
os.makedirs(lib)
r = subprocess.run(["cc", "-shared", "-fPIC", "-o", os.path.join(lib, "libnvidia-ml.so.1"),
                    os.path.join(TOP, "compat-tests", "lib", "nvml_two.c")], capture_output=True, text=True)
same(r.returncode, 0, "a library with two GPUs", r.stderr)
slurmd = [os.path.join(TOP, "build", "sbin", "slurmd"), "-C"]
r = subprocess.run(slurmd, env={"LD_LIBRARY_PATH": lib, "SLURM_CONF": "/nonexistent/slurm.conf"}, capture_output=True, text=True)
like(r.stdout, r" Gres=gpu:nvidia_h100:2$", "slurmd -C says what could stand in slurm.conf", r.stdout)
like(r.stdout, r"^Found gpu:nvidia_h100:2 with Autodetect=nvml ", "and how it was found")
r = subprocess.run([os.path.join(TOP, "build", "sbin", "slurmstepd"), "gpus", "nvml"], env={"LD_LIBRARY_PATH": lib},
                   capture_output=True, text=True)
like(r.stdout, r"^nvidia_h100\|0\|.*\|-1,3,0\|/dev/nvidia0\|GPU-0\|nvidia_gpu_env\nnvidia_h100\|0\|.*\|3,-1,0\|/dev/nvidia1\|GPU-1\|",
     "with the links between them", r.stdout)
like(r.stdout, r"# /dev/nvidia2 is divided \(MIG\)", "one that is divided is named where its parts have no files")
minors = "config 1\n" + "".join(f"gpu2/gi{gi}/{what}access {10 * gi + n}\n" for gi in range(7) for n, what in enumerate(("", "ci0/", "ci1/")))
r = subprocess.run(["unshare", "-m", "sh", "-c", "mount -t tmpfs none /proc && mkdir -p /proc/driver/nvidia-caps && "
                    f"cat > /proc/driver/nvidia-caps/mig-minors && exec {TOP}/build/sbin/slurmstepd gpus nvml"],
                   env={"LD_LIBRARY_PATH": lib, "PATH": os.environ["PATH"]}, input=minors, capture_output=True, text=True)
same([(f[0], *f[3:]) for f in (l.split("|") for l in r.stdout.splitlines()[2:-1])],
     [(f"nvidia_h100_{profile}", "(null)", f"/dev/nvidia2,/dev/nvidia-caps/nvidia-cap{gi}0,/dev/nvidia-caps/nvidia-cap{gi}{ci}",
       f"MIG-{gi}", "nvidia_gpu_env,env_uuid") for profile, gi, ci in (("3g.40gb", 3, 1), ("1g.10gb+me", 4, 1), ("1c.2g.20gb", 5, 2))],
     "else each part is a GPU", r.stderr)

# ---- a library of Intel's kind, which leaves it to the kernel to say what the device files are
r = subprocess.run(["cc", "-shared", "-fPIC", "-o", os.path.join(lib, "libze_loader.so.1"),
                    os.path.join(TOP, "compat-tests", "lib", "ze_two.c")], capture_output=True, text=True)
same(r.returncode, 0, "Intel's library with two GPUs", r.stderr)
places = " ".join(f"/sys/bus/pci/devices/0000:{bus}:00.0/drm/{f}" for bus, f in (("a0", "card0"), ("a0", "renderD129"), ("a1", "renderD128")))
r = subprocess.run(["unshare", "-m", "sh", "-c", f"mount -t tmpfs none /sys/bus && mkdir -p {places} && exec "
                    f"{TOP}/build/sbin/slurmstepd gpus oneapi"], env={"LD_LIBRARY_PATH": lib, "PATH": os.environ["PATH"]},
                   capture_output=True, text=True)
same(r.stdout, "".join(f"intel(r)_data_center_gpu_max_1550|0|(null)|{links}|/dev/dri/renderD{n}|(null)|intel_gpu_env\n"
                       for links, n in (("-1,0", 129), ("0,-1", 128))) + "#end\n", "are found", r.stderr)
done()
