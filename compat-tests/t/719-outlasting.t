#!/usr/bin/env python3
# SPDX-License-Identifier: Apache-2.0
"""What must outlast a restart of either daemon, and times without munged or a directory service."""
# own
# once
# takes 190
# limit 400
import os
import signal
import subprocess
import sys
import time

sys.path.insert(0, os.path.join(os.path.dirname(os.path.realpath(__file__)), "..", "lib"))
from sltest import (OURS, REL, VER, check, job, main, new_cluster, node_states, ok, popen, run, rx, same, sbatch, shared,  # noqa: E402
                    site_program, slurp, state, wait_end, wait_for, wait_nodes, wait_state)

WAITS = "echo $PPID >began; until [ -e go ]; do sleep .1; done"


def begin(prolog=None, **conf):
    c = new_cluster(start=False, conf=conf)
    if prolog:
        c.write_conf(Prolog=site_program("prolog", prolog, c))
    c.start(nodes=["c1", "c2"], clients=[REL])
    return c


def restart(c, name="slurmctld"):
    c.kill(name, signal.SIGKILL if OURS else signal.SIGTERM)
    if name == "slurmctld":
        c.start_ctld()
    else:
        c.start_node(name)
    time.sleep(2)


def go(c):
    open(shared("go", c), "w").close()


def prolog_is_remembered():
    for flags in ("Alloc", None):
        c = begin("echo $SLURMD_NODENAME >>prologs", PrologFlags=flags)
        j = sbatch("-p normal -w c[1-2] -o out", wrap=f"srun true; {WAITS}; srun true", c=c)
        slurp(shared("began", c), 20)
        restart(c, "c2")
        go(c)
        same((wait_end(j, 30, c), sorted(slurp(shared("prologs", c)).split())), ("COMPLETED", ["c1", "c2"]),
             f"PrologFlags={flags}: a slurmd that was restarted between two steps knows that the Prolog has run", slurp(shared("out", c)))
        ok(wait_for(lambda: not [f for f in os.listdir(c.path("spool", "c2")) if "prepared" in f]), "until the job has ended")
        c.stop()


def deferred():
    c = begin(f"[ $SLURMD_NODENAME = c1 ] && exit; {WAITS}", PrologFlags="Alloc,DeferBatch")
    j = sbatch("-p normal -w c[1-2] -o none", wrap="echo ran >>runs", c=c)
    slurp(shared("began", c), 20)
    restart(c)
    same(slurp(shared("runs", c)), "", "DeferBatch: the script waits for all Prologs, also after a restart")
    restart(c, "c2")
    go(c)
    same((wait_end(j, 30, c), slurp(shared("runs", c))), ("COMPLETED", "ran\n"), "a Prolog whose slurmd was killed is ordered again")


def prolog_of_allocation():
    c = begin(WAITS, PrologFlags="Alloc")
    p = popen("srun -Q -p normal -w c2 hostname", c=c)
    slurp(shared("began", c), 20)
    restart(c, "c2")
    go(c)
    same(p.communicate(timeout=60)[0], "c2\n", "so is that of an srun")


def client_has_died():
    c = begin()
    first = sbatch("-p normal -w c1 --mem=1000 -o none", wrap=WAITS, c=c)
    slurp(shared("began", c), 20)
    p = popen("salloc -p normal -w c1 true", c=c)
    wait_state(int(first) + 1, "PENDING", c=c)
    p.kill()
    go(c)
    same(wait_end(int(first) + 1, 40, c), "FAILED", "an allocation whose salloc was killed while it waited gives its nodes back")


def no_state():
    c = new_cluster(start=False)
    c.net_up()
    r = run([c.program("ours", "slurmctld"), "--backup", "copy.gz"], c=c, rel="22.05")
    ok("no backup" in r.err and not os.path.exists(shared("copy.gz", c)), "where there is no state, --backup makes no empty one", r)


def silent_step():
    c = begin(BatchStartTimeout="1")
    j = sbatch("-p normal -w c1 -o none --no-requeue", wrap=WAITS, c=c)
    stepd = int(slurp(shared("began", c), 20))
    os.kill(stepd, signal.SIGSTOP)
    restart(c, "c1")
    wait_for(lambda: "does not answer" in slurp(c.path("log", "slurmd-c1.log")), 30)
    time.sleep(2)
    os.kill(stepd, signal.SIGCONT)
    same(state(j, c), "RUNNING", "a step that stands still while slurmd starts is not lost")
    run(f"scancel {j}", c=c)
    ok(wait_for(lambda: not os.path.exists(f"/proc/{stepd}/cwd"), 30), "and can be cancelled")


def killed_step():
    c = begin()
    task = site_program("task", "echo $PPID >$SLURMD_NODENAME.began; sleep 300", c)
    j = sbatch("-p normal -w c1,c2 -N2 -o none", wrap=f"srun {task} & echo $! >srun; sleep 300", c=c)
    stepds = {name: int(slurp(shared(name + ".began", c), 20)) for name in ("c1", "c2")}
    os.kill(int(slurp(shared("srun", c), 20)), signal.SIGSTOP)      # it would notice by itself
    for name in stepds:
        restart(c, name)
        wait_for(lambda name=name: f"found running step {j}.0" in slurp(c.path("log", f"slurmd-{name}.log")), 30)
    for pid in stepds.values():
        os.kill(pid, signal.SIGKILL)
    ok(wait_for(lambda: run("squeue -h -o %i --steps", c=c).out.split() == [f"{j}.batch"], 30), "an adopted step ends when it is killed")


def no_munged():
    cases = []
    for flags in ("Alloc", "Alloc,NoHold"):
        c = begin(PrologFlags=flags)
        cases.append((flags, c, sbatch("-p normal -w c2 -o none --no-requeue --begin=now+3", wrap="srun true", c=c)))
        c.kill("munged")
    time.sleep(18)
    for flags, c, j in cases:
        c.start_munge()
        same(wait_end(j, 60, c), "COMPLETED", f"{flags}: a job whose time comes while munged is away runs when that is back")


def no_slurm_user():
    c = begin()
    path = c.path("etc", "sys", "ours", "passwd")
    lines = [line for line in slurp(path).splitlines(True) if not line.startswith("slurm:")]
    j = sbatch("-p normal -w c1 -o out --begin=now+3", wrap="echo ran", c=c)
    with open(path, "w") as f:
        f.writelines(lines)
    same(slurp(shared("out", c), 20), "ran\n", f"job {j} starts while SlurmUser cannot be looked up")


# For LD_PRELOAD: while the file "down" exists, a question for a user or group of the tests fails.
DIRECTORY = """
#define _GNU_SOURCE
#include <dlfcn.h>
#include <errno.h>
#include <grp.h>
#include <pwd.h>
#include <unistd.h>
#define ASK(f, K, T, id) int f(K k, struct T *e, char *b, size_t n, struct T **r) { \\
    int rc = ((__typeof__(f) *)dlsym(RTLD_NEXT, #f))(k, e, b, n, r); \\
    return !rc && *r && e->id / 10000 == 2 && !access(DOWN, F_OK) ? (*r = 0, EIO) : rc; }
ASK(getpwuid_r, uid_t, passwd, pw_uid)
ASK(getgrnam_r, const char *, group, gr_gid)
"""


def with_directory(**conf):
    c = new_cluster(start=False, conf=conf)
    subprocess.run(["cc", "-shared", "-fPIC", f'-DDOWN="{c.path("down")}"', "-o", c.path("down.so"), "-xc", "-"],
                   input=DIRECTORY, text=True, check=True)
    c.net_up()
    c.start_munge()
    c.start_ctld(env={"LD_PRELOAD": c.path("down.so")})
    c.start(nodes=["c1", "c2"], clients=[REL])
    return c


def groups_outlast_directory():
    c = with_directory(MCSPlugin="mcs/group", MCSParameters="enforced,select:quantum", MaxNodeCount="20", GroupUpdateTime="0")
    run("scontrol update partition=normal allowgroups=quantum", c=c)
    run("scontrol create reservation reservationname=r starttime=now duration=60 nodes=c2 groups=quantum", c=c)
    j = sbatch("-H -p normal -o none", wrap="true", c=c, user="alice")
    open(c.path("down"), "w").close()
    check("scontrol create nodename=d1 cpus=1 state=future", "a node comes while the directory service is away", out="", c=c)
    time.sleep(2)
    os.unlink(c.path("down"))
    run(f"scontrol release {j}", c=c)
    same(wait_end(j, 15, c), "COMPLETED", "a partition keeps the members of its group")
    same(run("sbatch -H -p normal --reservation=r --wrap true", c=c, user="alice").rc, 0, "and so does a reservation")
    same(job(sbatch("-H -p normal", wrap="true", c=c, user="alice"), c).get("MCS_label"), "quantum", "jobs still get their labels")


def other_groups_without_directory():
    c = with_directory(EnforcePartLimits="ALL")
    for group, rc in ("quantum", 0), ("bob", 1):
        c.meta["part_lines"] = f"PartitionName=normal Default=YES Nodes=c[1-2] AllowGroups={group}\n"
        c.write_conf()
        run("scontrol reconfigure", c=c)
        time.sleep(2)
        same(run("sbatch -H --wrap true", c=c, user="alice").rc, rc, f"alice and AllowGroups={group}: members of former groups are not kept")
        open(c.path("down"), "w").close()


def label_without_directory():
    c = with_directory(MCSPlugin="mcs/user", MCSParameters="enforced,select")
    sbatch("-H -p normal", wrap="true", c=c, user="alice")
    open(c.path("down"), "w").close()
    same([job(sbatch("-H -p normal", wrap="true", c=c, user=user), c).get("MCS_label") for user in ("alice", "bob")],
         ["alice", "20002"], "the job of a user who cannot be looked up has a label")


def node_without_munged():
    c = begin(SchedulerParameters="batch_sched_delay=0,sched_interval=1,requeue_delay=2")
    sock, own = c.path("munge", "sock"), c.path("munge", "c2")
    os.symlink(sock, own)
    with open(c.path("etc", "ours", "other.conf"), "w") as f:
        f.write(slurp(c.path("etc", "ours", "slurm.conf")).replace(sock, own))
    c.kill("c2")
    c.start_node("c2", "-f", "/etc/slurm/other.conf")
    time.sleep(3)
    os.unlink(own)
    j = sbatch("-p normal -w c2 --no-requeue -o none", wrap="true", c=c)
    wait_for(lambda: f"batch launch of JobId={j} failed" in slurp(c.path("log", "slurmctld.log")), 30)
    os.symlink(sock, own)
    same(wait_end(j, 60, c), "COMPLETED", "a job with --no-requeue that a node without munged has refused runs later")


def refused_once(begin_job, flags="Alloc"):
    """c2 has a slurmd of Slurm's own, and no munged when the job begins: the cluster, and what begin_job(cluster) returns."""
    c = new_cluster(f"ctld=ours,{REL}", start=False,
                    conf={"PrologFlags": flags, "SchedulerParameters": "sched_interval=1,requeue_delay=1"})
    c.write_conf(Prolog=site_program("prolog", "echo $SLURMD_NODENAME >>prologs", c))
    c.start(nodes=["c1"], clients=[REL])
    sock, own = c.path("munge", "sock"), c.path("munge", "c2")
    os.symlink(sock, own)
    with open(c.path("etc", REL, "other.conf"), "w") as f:
        f.write(slurp(c.path("etc", REL, "slurm.conf")).replace(sock, own))
    c.start_node("c2", "-f", "/etc/slurm/other.conf")
    wait_nodes({"c2": "idle"}, 30, c)
    time.sleep(3)
    os.unlink(own)
    begun = begin_job(c)
    wait_for(lambda: node_states(c)["c2"].endswith("*"), 30)
    os.symlink(sock, own)
    return c, begun


def prolog_order_of_script_is_refused():
    for flags, nodes in ("Contain", "c1,c2"), ("Alloc", "c2"):
        c, j = refused_once(lambda c: sbatch(f"-p normal -w {nodes} --no-requeue -o none", wrap="sleep 10; srun true", c=c), flags)
        same((wait_end(j, 50, c), sorted(slurp(shared("prologs", c)).split())), ("COMPLETED", nodes.split(",")),
             f"a batch job on {nodes} gets its prolog when munged is back", job(j, c), run("sinfo -R", c=c))


def prolog_order_is_refused():
    c, p = refused_once(lambda c: popen("srun -Q -p normal -w c1,c2 true", c=c))
    # Older releases hang up without a word, which does not prove that they have done nothing.
    same((wait_end(1000, 40, c), sorted(slurp(shared("prologs", c)).split())), ("COMPLETED", ["c1", "c2"]) if VER >= (26, 5) else ("NODE_FAIL", ["c1"]),
         "an allocation whose node had no munged for a moment does not wait for ever")
    p.kill()


def partitions():
    c = begin(ReconfigFlags="KeepPartState")
    for order in ("update partition=normal maxnodes=1 state=drain", "reconfigure", "create partition=later nodes=c1", "delete partition=later"):
        check("scontrol " + order, out="", c=c)
    c.meta["extra"] = "PartitionName=later Nodes=c2\n"
    c.write_conf()
    restart(c)
    check("scontrol -o show partition normal", "what a reconfigure has undone stays undone", out=rx("MaxNodes=4 .*State=DRAIN"), c=c)
    check("sinfo -hp later -o %N", "a line of slurm.conf is not hidden by a partition that was deleted", out="c2\n", c=c)


def numbers():
    c = begin(FirstJobId="1", MaxJobId="12", MaxJobCount="11", MinJobAge="2", PriorityType="priority/basic")

    def waiting():
        return sbatch("--begin=now+1hour", wrap="true", c=c)
    run(["scancel", *[waiting() for _ in range(10)]], c=c)
    old = waiting()
    run(f"scontrol update jobid={old} priority=5", c=c)
    wait_for(lambda: not job(10, c))
    run(["scancel", waiting(), waiting()], c=c)
    wait_for(lambda: not job(2, c))
    restart(c)
    new = waiting()
    same(new, "3", "ids that have begun again go on after a restart")
    ok(int(job(new, c)["Priority"]) > 5, "priority/basic does not count on from what was set by hand")


def idle_reservation():
    c = begin()
    run("scontrol create reservation=r nodes=c1 users=root starttime=now duration=60 flags=purge_comp=0:15", c=c)
    wait_end(sbatch("-p normal --reservation=r -o none", wrap="sleep 16", c=c), 60, c)
    restart(c)
    check("scontrol show reservation r", "PURGE_COMP counts from the last job, also after a restart", out=rx("State=ACTIVE"), c=c)


def woken_meanwhile():
    c = begin(SuspendProgram="/bin/true", ResumeProgram="/bin/true", SuspendTime="600", SuspendTimeout="1", ResumeTimeout="8",
              SlurmctldParameters="power_save_interval=1")
    run("scontrol update nodename=c1 state=power_down", c=c)
    c.kill("c1")
    wait_nodes({"c1": "idle~"}, 40, c)
    j = sbatch("-p normal -w c1 -o none --no-requeue", wrap="true", c=c)
    wait_state(j, "CONFIGURING", c=c)
    time.sleep(2)
    c.kill("slurmctld")
    c.start_node("c1", "-b")
    time.sleep(10)
    c.start_ctld()
    same(wait_end(j, 40, c), "COMPLETED", "a node that has come up while slurmctld was away has not failed")


main(prolog_is_remembered, client_has_died,
     *(deferred, prolog_of_allocation, no_state, silent_step, killed_step, no_munged, no_slurm_user, partitions, numbers,
       idle_reservation, woken_meanwhile, groups_outlast_directory, other_groups_without_directory, label_without_directory,
       node_without_munged, prolog_order_is_refused, prolog_order_of_script_is_refused) * OURS)
