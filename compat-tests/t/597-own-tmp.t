#!/usr/bin/env python3
# SPDX-License-Identifier: Apache-2.0
"""A job's own /tmp and /dev/shm (JobContainerType, NamespaceType), and nodes that may not make them."""
import os
import socket
import struct
import subprocess
import sys

sys.path.insert(0, os.path.join(os.path.dirname(os.path.realpath(__file__)),
                                "..", "lib"))
from sltest import *  # noqa: E402,F403


# own
# once
OUR_NODE = "ours" in DAEMONS.split(",")[-1]
TAG = f"slurm-test-{os.getpid()}"
C = None
os.environ["SLUICE_TMP"] = "/var/tmp"           # for the jobs have another /tmp


def start(extra="", nodes=("c1", "c2"), **conf):
    global C
    C = new_cluster(start=False, conf={"JobContainerType": "job_container/tmpfs", "PrologFlags": "Alloc,Contain", **conf})
    os.chmod(shared("", C), 0o1777)
    os.mkdir(C.path("own"))
    for release in os.listdir(C.path("etc")):
        if os.path.exists(C.path("etc", release, "slurm.conf")):
            with open(C.path("etc", release, "job_container.conf"), "w") as f:
                f.write(f"AutoBasePath=true\nBasePath={C.path('own', 'base')}\n{extra}")
    C.start(nodes=nodes, wait=30 if nodes else 0)


def files():
    return [p for d, _, names in os.walk(C.path("own")) for p in names + [d] if re.search(r"/\d+/|/\.\d+", d)]


def failed_start():
    """slurmd kills a slurmstepd that has told of its failure, sometimes before that has removed its socket."""
    if not OUR_NODE:
        return skip("a socket after a failed start", "it is about our slurmstepd")
    start(nodes=(), extra="InitScript=/bin/false\n")
    C.start_node("c1")
    for _ in range(20):
        wait_nodes({"c1": "idle"}, 30, C)
        j = sbatch("-p normal -w c1 -o none --no-requeue", wrap="true", c=C)
        wait_end(j, 5, C)
        run("scontrol update node=c1 state=resume", c=C)
    same([f for f in os.listdir(C.path("spool", "c1")) if f.startswith(("c1_", "job"))], [], "steps that did not start leave no file")
    C.stop()


def plugins():
    if not OUR_NODE:
        return skip("contain_spank", "the plugin is built for another release")
    start(nodes=(), SlurmdParameters="config_overrides,contain_spank")
    subprocess.run(["cc", "-shared", "-fPIC", "-o", shared("words.so", C), f"{TOP}/compat-tests/lib/spank_words.c"], check=True)
    with open(C.path("etc", "ours", "plugstack.conf"), "w") as f:
        f.write(f"required {shared('words.so', C)} /tmp/{TAG}\n")
    C.start_node("c1")
    wait_end(sbatch("-p normal -w c1 -o hooks", wrap=f"sleep 1; cat /tmp/{TAG}", c=C), 30, C)
    C.stop()
    outside = slurp(f"/tmp/{TAG}")
    os.unlink(f"/tmp/{TAG}")
    like(slurp(shared("hooks", C)), r"task_post_fork .* step=-4 ", "contain_spank: the extern step's hook sees the job's /tmp")
    ok("task_post_fork" not in outside and re.search(r"exit .* step=-4 ", outside), "and its daemon is back in the node's afterwards", outside)


def own():
    start()
    with open(f"/tmp/{TAG}", "w") as f:
        f.write("the node's\n")
    try:
        j = sbatch("-p normal -w c1 -n1 -o s.out", c=C, user="alice", script=f"""\
ls /tmp /dev/shm
echo mine > /tmp/{TAG}; echo fast > /dev/shm/{TAG}
stat -c '%U %a' /tmp
srun --overlap -n1 cat /tmp/{TAG} /dev/shm/{TAG}
until [ -e go ]; do sleep .1; done
cat /tmp/{TAG}
""")
        ok(wait_for(lambda: "fast" in slurp(shared("s.out", C)), 40), "a job and its step", slurp(shared("s.out", C)), job(j, C))
        same(slurp(shared("s.out", C)), "/dev/shm:\n\n/tmp:\nalice 700\nmine\nfast\n", "share directories of the job's own")
        r = run(f"srun -p normal -w c1 cat /tmp/{TAG} /dev/shm/{TAG}", c=C, user="alice")
        ok("mine" not in r.out and "the node" not in r.out and "fast" not in r.out, "which another job has not", r)
        same(slurp(f"/tmp/{TAG}"), "the node's\n", "nor has the node")
        r = run(f"srun --jobid={j} --overlap -n1 cat /tmp/{TAG}", c=C, user="alice")
        same(r.out, "mine\n", "a step from elsewhere goes there, too", r)
        with open(shared("src", C), "w") as f:
            f.write("copied\n")
        os.chmod(shared("src", C), 0o644)
        r = run(["salloc", "-Q", "-p", "normal", "-w", "c1", "sh", "-c",
                 f"sbcast {shared('src', C)} /tmp/{TAG}.b; srun cat /tmp/{TAG}.b"], c=C, user="alice")
        same(r.out, "copied\n", "and what sbcast brings", r)
        if OUR_NODE:            # another slurmd here has other mounts, where stock has the job's
            C.kill("c1")
            C.start_node("c1")
            wait_nodes({"c1": "mixed"}, 40, C)
            r = run(f"srun --jobid={j} --overlap -n1 cat /tmp/{TAG}", c=C, user="alice")
            same(r.out, "mine\n", "slurmd is started again: the job has them", r)
        with open(shared("go", C), "w"):
            pass
        same(wait_end(j, 40, C), "COMPLETED", "the job ends", job(j, C))
        ok(slurp(shared("s.out", C)).endswith("fast\nmine\n"), "with them", slurp(shared("s.out", C)))
        ok(wait_for(lambda: not files(), 30), "and they are gone", files())
        same(wait_nodes({"c1": "idle"}, 30, C), True, "the node is free")
        if not OUR_NODE:
            return
        j = sbatch("-p normal -w c1 -n1 -o /dev/null", wrap="cd /tmp; for i in $(seq 60); do mkdir d; cd d; done; echo x > f; sleep 60", c=C, user="alice")
        ok(wait_for(lambda: any("/d/d/d/d/" in d for d, _, _ in os.walk(C.path("own"))), 20), "deep directories")
        run(f"scancel {j}", c=C)
        ok(wait_for(lambda: not files(), 30), "are removed, too", files())
    finally:
        os.unlink(f"/tmp/{TAG}")


def namespaces(node, j):
    """How many the job has; the kind of the first, and whether a descriptor came for it."""
    with socket.socket(socket.AF_UNIX) as s:
        if s.connect_ex(C.path("spool", node, f"{node}_{j}.4294967292")):
            return None
        for word in (45 << 8, 28):
            s.sendall(struct.pack("i", word))
            told = list(struct.unpack("i", s.recv(4)))
        return told + [struct.unpack("i", s.recv(4))[0], bool(socket.recv_fds(s, 1, 1)[1])] if told[0] else told


def scripts():
    """Programs of the site's around it."""
    if not OUR_NODE:
        return
    start(nodes=[])
    for name, line in (("init", "init $SLURM_JOB_ID $SLURM_JOB_USER $(mkdir $SLURM_JOB_MOUNTPOINT_SRC 2>&1)"),
                       ("clone", "clone $(nsenter --mount=$SLURM_NS stat -c %U /tmp)"),
                       ("last", "last $(nsenter --mount=$SLURM_NS cat /tmp/x)")):
        with open(shared(name, C), "w") as f:
            f.write(f"#!/bin/sh\necho {line} >> {shared('told', C)}\n")
        os.chmod(shared(name, C), 0o755)
    with open(C.path("etc", "ours", "job_container.conf"), "w") as f:
        f.write(f"NodeName=c2 BasePath=none\nNodeName=c1 AutoBasePath=yes BasePath={C.path('own')}/%h InitScript={shared('init', C)} "
                f"CloneNSScript={shared('clone', C)} CloneNSEpilog={shared('last', C)}\n")
    C.start(nodes=["c1", "c2"])
    j = sbatch("-p normal -w c1 -n1 -o /dev/null", wrap="echo left > /tmp/x", c=C, user="alice")
    same(wait_end(j, 40, C), "COMPLETED", "a job between scripts of the site", job(j, C))
    ok(wait_for(lambda: "last" in slurp(shared("told", C)), 20), "all have run")
    same(slurp(shared("told", C)), f"init {j} alice\nclone alice\nlast left\n", "and may enter the job's namespace")
    for node, want in (("c1", [1, 0x20000, True]), ("c2", [0])):
        j = sbatch(f"-p normal -w {node} -n1 -o /dev/null", wrap="sleep 100", c=C, user="alice")
        same(wait_for(lambda: namespaces(node, j), 20), want, f"what pam_slurm_adopt of 26.05 is told on {node}")
        run(f"scancel {j}", c=C)
    r = run("srun -p normal -w c2 stat -c %a /tmp", c=C, user="alice")
    same(r.out, "1777\n", "BasePath=none: jobs have the node's", r)


def refused():
    """No mount namespaces, as in most containers: no job runs with what others see."""
    if not OUR_NODE:
        return
    start(nodes=["c2"])
    C.spawn("c1", "ours", NODES["c1"][0], "c1", ["setpriv", "--bounding-set=-sys_admin", "--inh-caps=-sys_admin", "--",
                                                 C.program("ours", "slurmd"), "-D", "-N", "c1"])
    ok(wait_nodes({"c1": "drained"}, 30, C) is True, "a node that may not make namespaces is drained", node_states(C))
    like(run("sinfo -h -R -o %E", c=C).out, r"^no mount namespace of a job's own can be made: Operation not permitted\s*$", "with the reason")
    same(len(re.findall("no mount namespace", slurp(C.path("log", "slurmd-c1.log")))), 1, "said once in its log")
    run("scontrol update nodename=c1 state=resume", c=C)
    wait_nodes({"c1": "idle"}, 20, C)
    r = run("srun -p normal -w c1 echo runs", c=C, user="alice", timeout=60)
    ok(r.rc and "runs" not in r.out, "given back, it still runs nothing", r)
    ok(wait_for(lambda: node_states(C).get("c1", "").startswith("drain"), 20), "and is drained again", node_states(C))
    same(run("srun -p normal -w c2 echo runs", c=C, user="alice", timeout=60).out, "runs\n", "others serve")


if not OUR_NODE and slcluster.root_of(REL) != "/":
    print("1..0 # SKIP Slurm's own cannot do it from within the tree of another Debian")
    sys.exit(0)
main(own, scripts, refused, failed_start, plugins)
