#!/usr/bin/env python3
# SPDX-License-Identifier: Apache-2.0
"""TaskPlugin=task/cgroup: a step has the memory and the cores that it was given, and no more."""
# own
# once
import os
import sys

sys.path.insert(0, os.path.join(os.path.dirname(os.path.realpath(__file__)),
                                "..", "lib"))
from sltest import *  # noqa: E402,F403

if not may_group("memory"):
    skip("control groups", "none of this kind that the daemons could use here")
    done()
    sys.exit()
c = new_cluster(conf={"TaskPlugin": "task/affinity,task/cgroup"})
EAT = "x = bytearray(300 << 20); print(len(x) >> 20)"


def eat(mb):
    return run(["srun", "-p", "normal", "-w", "c1", f"--mem={mb}", "python3", "-c", EAT], c=c, timeout=60)


r = eat(500)
same((r.rc, r.out), (0, "300\n"), "300 MB of 500 are fine", r)
r = eat(100)
ok(r.rc != 0 and "300" not in r.out, "300 MB of 100 are not", r)
ok(re.search("oom.kill event", r.err), "slurmstepd says why", r)
ok("Out Of Memory" in r.err, "and so does srun", r)
r = run(["sbatch", "--parsable", "-p", "normal", "-w", "c1", "--mem=100", "-o", "/dev/null", "--wrap",
         f"python3 -c '{EAT}'"], c=c)
same(wait_state(r.out.strip(), "OUT_OF_MEMORY", 30, c=c), "OUT_OF_MEMORY", "a job that ends so has a state of its own", r)
j = sbatch("-p normal -w c1 --mem=100 -o /dev/null", wrap=f"srun false; srun python3 -c '{EAT}'", c=c)
wait_end(j, 40, c)
like(run(f"scontrol -d show job {j}", c=c).out, "DerivedExitCode=0:125", "of its steps' codes that one counts")
with open(c.path("shared", "both.sh"), "w") as f:
    f.write("#!/bin/sh\npython3 -c 'x = bytearray(150 << 20); import time; time.sleep(10)' &\nsleep 1\n"
            "srun --overlap -n1 --mem=200 python3 -c 'x = bytearray(150 << 20); print(\"fits\")'\n")
r = run(["sbatch", "--parsable", "-p", "normal", "-w", "c1", "--mem=200", "-o", c.path("shared", "both.out"),
         c.path("shared", "both.sh")], c=c)
ok(wait_state(r.out.strip(), "OUT_OF_MEMORY|FAILED|COMPLETED", 40, c=c) == "OUT_OF_MEMORY",
   "a script and its step share the memory of their job", r, slurp(c.path("shared", "both.out")))
r = run(["srun", "-p", "normal", "-w", "c1", "-n1", "-c1", "--cpu-bind=none", "sh", "-c",
         "taskset -pc $$; taskset -pc 0-1023 $$ >/dev/null; taskset -pc $$; cat /proc/self/cgroup"], c=c)
cores = re.findall(r"list: (\S+)", r.out)
ok(len(cores) == 2 and cores[0] == cores[1], "a task cannot take cores that are not its own", r)
ok("/job_" in r.out and "/step_0" in r.out, "its group is named as people look for it", r)
ok(wait_for(lambda: not job_groups("c1", c), 10), "no group is left", job_groups("c1", c))
if OURS:        # and Slurm since 23.02
    c = new_cluster(conf={"TaskPlugin": "task/cgroup", "SelectTypeParameters": "CR_CPU"},
                    node_lines=slcluster.NODE_LINES.replace("RealMemory=1000", "RealMemory=200"))
    same(eat(100).out, "300\n", "memory that is not counted is not constrained")


READ_ONLY = "for m in /sys/fs/cgroup /sys/fs/cgroup/*; do mount -o remount,bind,ro $m; done 2>/dev/null"
VERSION = "cgroup/v2" if os.path.exists("/sys/fs/cgroup/cgroup.controllers") else "cgroup/v1"


def configured(plugin, **conf):
    d = new_cluster(start=False, conf={"TaskPlugin": "task/affinity,task/cgroup", "ProctrackType": "proctrack/cgroup", **conf})
    path = d.path("etc", "ours", "cgroup.conf")
    text = slurp(path).replace("autodetect", plugin)
    with open(path, "w") as f:
        f.write(text)
    return d


def forbidden(plugin):
    """A node whose control groups may only be read, as in a container."""
    d = configured(plugin)
    d.start(nodes=[], wait=0)
    os.makedirs(d.path("spool", "c1"))
    d.spawn("c1", "ours", "a", "c1", ["sh", "-c", f"{READ_ONLY}; exec {d.program('ours', 'slurmd')} -D -N c1"])
    return d


if "ours" in DAEMONS.split(",")[-1]:
    d = forbidden("autodetect")
    same(wait_nodes({"c1": "idle"}, 30, d), True, "control groups that may only be read: the node serves")
    r = run(["srun", "-p", "normal", "-w", "c1", "--mem=100", "sh", "-c", "setsid sleep 4328 & echo runs"], c=d, user="alice", timeout=60)
    same((r.rc, r.out, r.err), (0, "runs\n", ""), "a step runs, and its user hears nothing of it", r)
    ok(wait_for(lambda: not processes("sleep 4328", d), 20), "what it has left ends with it")
    log = slurp(d.path("log", "slurmd-c1.log"))
    like(log, "error: control groups: .*jobs are not kept to their memory.*their cores", "slurmd says at its start what is missing", log[-1500:])
    same(len(re.findall("Read-only", re.sub("control groups: .*", "", log))), 0, "and no step says it again", log[-1500:])
    d.stop()
    d = forbidden(VERSION)
    same(wait_nodes({"c1": "drained"}, 30, d), True, "with CgroupPlugin=cgroup/v1 or v2 it is drained")
    like(run("sinfo -h -R -o %E", c=d).out, "Read-only file system", "with the reason")
    d.stop()
    d = configured(VERSION, TaskProlog="{dir}/shared/before", TaskEpilog="{dir}/shared/after")
    site_program("before", "echo export FROM=prolog", d)
    site_program("after", "cat /proc/self/cgroup > after.$SLURM_JOB_USER", d)
    os.chmod(shared("", d), 0o1777)
    d.start(nodes=["c1"])
    r = run("srun -p normal -w c1 printenv FROM", c=d, user="alice", timeout=60)
    same((r.rc, r.out), (0, "prolog\n"), "a user's task has its TaskProlog", r)
    like(slurp(shared("after.alice", d), 10), "/job_.*/step_0", "and its TaskEpilog runs in the step's groups")
    wait_for(lambda: not job_groups("c1", d), 10)
    j = sbatch("-p normal -w c1 -o /dev/null", wrap="sleep 200", c=d)
    wait_for(lambda: processes("sleep 200", d), 30)
    for group in job_groups("c1", d):       # the next step finds its group made, and closed
        procs = f"{group}/step_0{'/user' if VERSION == 'cgroup/v2' else ''}/cgroup.procs"
        os.makedirs(os.path.dirname(procs))
        subprocess.run(["nsenter", "-m", "-t", str(d.pid("c1")), "mount", "--bind", "/dev/full", procs])
    r = run(f"srun --jobid={j} --overlap echo runs", c=d, timeout=60)
    ok(not r.out and "cannot enter its control groups" in r.err and "launch failed" in r.err,
       "a task that cannot enter its groups does not run", r)
    if VERSION == "cgroup/v1":              # in version 2 a group has these files only once its parent allows
        for step, (kind, name) in enumerate((("memory", "memory.limit_in_bytes"), ("cpuset", "cpuset.cpus")), 1):
            group = next(g for g in job_groups("c1", d) if f"/{kind}/" in g)
            os.makedirs(f"{group}/step_{step}")
            for inherited in ("cpuset.cpus", "cpuset.mems") * (kind == "cpuset"):
                with open(f"{group}/step_{step}/{inherited}", "w") as f:
                    f.write(slurp(f"{group}/{inherited}"))
            limit = f"{group}/step_{step}/{name}"
            subprocess.run(["nsenter", "-m", "-t", str(d.pid("c1")), "sh", "-c", f"mount --bind {limit} {limit}; mount -o remount,bind,ro {limit}"])
            r = run(f"srun --jobid={j} --overlap echo runs", c=d, timeout=60)
            ok(not r.out and "no control groups" in r.err, f"nor does a step whose {name} cannot be set", r)
    run(f"scancel {j}", c=d)
    wait_end(j, 30, d)
    subprocess.run(["nsenter", "-m", "-t", str(d.pid("c1")), "sh", "-c", READ_ONLY])
    r = run("srun -p normal -w c1 echo runs", c=d, user="alice", timeout=60)
    ok(not r.out and "no control groups" in r.err, "and a step whose groups cannot be made later does not run without them", r)
if DAEMONS == "ours" and VER >= (26, 5) and VERSION == "cgroup/v1":    # version 2 takes the limit, and kills
    d = configured("autodetect", PrologFlags="Contain")
    d.start(nodes=["c1"])
    j = sbatch("-p normal -w c1 --mem=600 -o /dev/null", c=d,
               wrap="python3 -c 'import os, time; os.write(os.memfd_create(\"x\"), bytes(200 << 20)); os.mknod(\"full\"); time.sleep(100)'")
    wait_for(lambda: os.path.exists(shared("full", d)), 30)
    run(f"scontrol update jobid={j} MinMemoryNode=100", c=d)
    if len(slurp("/proc/swaps").splitlines()) < 2:
        ok(wait_for(lambda: f"JobId={j} keeps its memory" in slurp(d.path("log", "slurmctld.log")), 20), "a job gives back memory that it uses")
        same(job(j, d)["MinMemoryNode"], "600M", "the kernel refuses, and the job is still charged for it")
    cancel_all(d)
done()
