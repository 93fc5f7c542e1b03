#!/usr/bin/env python3
# SPDX-License-Identifier: Apache-2.0
"""What tasks have from their node: a session of PAM with its limits (UsePAM), the host's name in
names of files, and what slurmstepd says (--slurmd-debug), where there is one."""
import glob
import os
import sys

sys.path.insert(0, os.path.join(os.path.dirname(os.path.realpath(__file__)),
                                "..", "lib"))
from sltest import *  # noqa: E402,F403

# own
C = new_cluster(start=False, conf={"UsePAM": "1", "PropagateResourceLimits": "NONE"})


def service(session):
    """/etc/pam.d/slurm of the node."""
    with open(C.path("pam", "slurm"), "w") as f:
        f.write(f"auth required pam_permit.so\naccount required pam_permit.so\nsession required {session}\n")


def up():
    os.makedirs(C.path("pam"))
    with open(C.path("shared", "limits.conf"), "w") as f:
        f.write("* hard nofile 777\n* soft nofile 555\n* hard core 0\n")
    service(f"pam_limits.so conf={shared('limits.conf', C)}")
    C.start(nodes=[], clients=[REL], wait=0)
    rel = C.meta["nodes"]["c1"]
    os.makedirs(C.path("spool", "c1"))
    os.chmod(C.path("spool", "c1"), 0o700)      # as under a strict umask: alice's scripts run all the same
    C.spawn("c1", rel, "a", "machine.site", [C.program(rel, "slurmd"), "-D", "-N", "c1"],
            env={"SLURMD_OOM_ADJ": "200", "SLURMSTEPD_OOM_ADJ": "300"}, binds=((C.path("pam"), "/etc/pam.d"),))
    same(wait_nodes({"c1": "idle"}, 60, C), True, "a node whose host has another name")


def limits():
    r = run("srun -p normal -w c1 bash -c 'ulimit -Hn; ulimit -Sn; ulimit -Hc; ulimit -Su'", c=C, user="alice")
    same(r.out.split()[:3], ["777", "555", "0"], "PAM's limits of a task", r)
    j = sbatch("-p normal -w c1 -o limits.out", wrap="ulimit -Hn", c=C, user="alice")
    wait_end(j, c=C)
    same(slurp(shared("limits.out", C), 5), "777\n", "and of a script")


def without_memory():
    r = run("srun -p normal -w c1 bash -c 'cat /proc/$$/oom_score_adj /proc/$PPID/oom_score_adj'", c=C, user="alice")
    same(r.out.split() + [slurp(f"/proc/{C.pid('c1')}/oom_score_adj").strip()], ["0", "300", "200"],
         "how soon the kernel ends a task, its step daemon and slurmd", r)


def long_variable():
    if STOCK:
        return skip("a variable of 900 kB", "for our nodes")
    with open(shared("long", C), "w") as f:
        f.write("#!/bin/sh\necho export LONG=$(head -c 900000 /dev/zero | tr '\\0' x)\n")
    os.chmod(shared("long", C), 0o755)
    r = run(f"srun -p normal -w c1 --task-prolog={shared('long', C)} echo good", c=C)
    ok(r.out == "good\n" and "environment variable LONG is too long" in r.err, "a task runs without a variable that no program can have", r)


def edited():
    """Somebody is at work on slurm.conf, and has not reconfigured yet."""
    if STOCK and VER < (26, 5):
        return skip("a half-edited slurm.conf", "tried with 26.05")
    j = sbatch("-p normal -w c1 -o edited.out --begin=now+2", wrap="echo good", c=C)
    before = {path: slurp(path) for path in glob.glob(C.path("etc", "*", "slurm.conf"))}
    for more in ("NodeName=x[1-\n", ""):
        for path, text in before.items():
            with open(path, "w") as f:
                f.write(text + more)
        wait_for(lambda: slurp(shared("edited.out", C)), 20)
    same((wait_end(j, c=C), node_states(C)["c1"].startswith("drain")), ("COMPLETED", False), "a half-edited slurm.conf stops no job, and drains no node")


def names():
    j = sbatch("-p normal -w c1 -o by.%N.%j", wrap="true", c=C)
    wait_end(j, c=C)
    host = "machine" if VER < (25, 11) else "c1"
    ok(any(os.path.exists(shared(f"by.{n}.{j}", C)) for n in ({host} if STOCK else {host, "c1"})),
       "%N in the name of a script's output", os.listdir(shared("", C)))
    run("srun -p normal -w c1 -o of.%N true", c=C)
    ok(os.path.exists(shared(f"of.{host}", C)), "and of a task's", os.listdir(shared("", C)))


def said():
    r = run("srun -p normal -w c1 --slurmd-debug=verbose sh -c 'exit 0'", c=C)
    like(r.err, r"^(slurmstepd.*:|\[.*\]) task 0 \(\d+\) exited", "root reads what slurmstepd logs", r)
    r = run("srun -p normal -w c1 true", c=C)
    ok("exited" not in r.err, "nobody else has to", r)
    if STOCK and VER < (23, 2):
        return
    r = run("srun -p normal -w c1 --slurmd-debug=verbose true", c=C, user="alice")
    like(r.err, r"Use of --slurmd-debug is allowed only for root and SlurmUser\(slurm\)", "or can", r)


def new_home():
    with open(shared("make", C), "w") as f:
        f.write(f"#!/bin/sh\n/usr/bin/install -d -o $PAM_USER {shared('homes/new', C)}\n")
    os.chmod(shared("make", C), 0o755)
    os.mkdir(shared("homes", C), 0o755)
    service(f"pam_exec.so {shared('make', C)}")
    r = run(f"srun -p normal -w c1 -o {shared('homes/new/out%t', C)} echo good", c=C, user="alice")
    same(slurp(shared("homes/new/out0", C)), "good\n", "output goes to a directory that PAM has made", r)


def own_umask():
    service("pam_umask.so umask=022")
    r = run("sh -c 'umask 077; srun -p normal -w c1 sh -c umask'", c=C, user="alice")
    same(r.out, "0077\n", "the user's umask holds beside that of PAM", r)


def refused():
    service("pam_deny.so")
    r = run("srun -p normal -w c1 echo runs", c=C, user="alice")
    ok(r.out == "" and "task 0 launch failed: Slurmd could not execve job" in r.err, "no session, no task", r)


def no_step_daemon():
    """Its file is not what it should be."""
    C.start_node("c2", "-d", "/bin/false")
    wait_nodes({"c2": "idle"}, 60, C)
    j = sbatch("-p normal -w c2 --requeue -o /dev/null", wrap="true", c=C)
    ok(wait_for(lambda: job(j, C).get("Reason") == "launch_failed_requeued_held", 20), "the job waits for somebody", job(j, C))
    r = run("srun -p normal -w c2 true", c=C)
    like(r.err, r"^srun: error: Task launch for StepId=\S+ failed on node c2: Unspecified error$", "srun says so", r)
    same(node_states(C).get("c2"), "idle", "and the node serves on")


def bad_gres():
    """A line of gres.conf that is wrong ends slurmd on its own nodes."""
    node = "NodeName={0} NodeAddr=192.168.4.160 Port={1} CPUs=2 RealMemory=500 Gres=qpu:1\n"
    c = new_cluster(start=False, node_lines=node.format("c1", 6818) + node.format("c2", 6828),
                    part_lines="PartitionName=normal Nodes=ALL Default=YES\n",
                    gres="NodeName=c1 Name=qpu Count=1\nNodeName=c2 Name=qpu Count=x\n")
    c.start(nodes=["c1", "c2"], clients=[REL], wait=0)
    same(wait_nodes({"c1": "idle"}, 60, c), True, "a neighbour's bad line in gres.conf is not ours", node_states(c))
    ok(wait_for(lambda: not c.pid("c2"), 20), "the neighbour's slurmd ends", slurp(c.path("out", "c2"))[-400:])


main(up, limits, without_memory, long_variable, edited, names, said, new_home, own_umask, refused, no_step_daemon, bad_gres)
