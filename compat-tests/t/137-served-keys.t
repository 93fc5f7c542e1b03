#!/usr/bin/env python3
# SPDX-License-Identifier: Apache-2.0
"""What keys of slurm.conf do to jobs, reservations and nodes: each is set, and its effect is seen."""
# own
import os
import sys
import time

sys.path.insert(0, os.path.join(os.path.dirname(os.path.realpath(__file__)),
                                "..", "lib"))
from sltest import *  # noqa: E402,F403
import slcluster  # noqa: E402

C = None
# Reservations and jobs are changed by what is here at first
FIRST = {"DefCpuPerGPU": "2", "DefMemPerGPU": "150", "VSizeFactor": "200", "ReconfigFlags": "KeepPartState", "GresTypes": "gpu,qpu",
         "SlurmctldParameters": "user_resv_delete"}


def configure(**keys):
    """slurm.conf with these keys, and daemons that have read it."""
    C.write_conf(**keys)
    C.kill("slurmctld")             # 22.05 goes on with some words as they were
    C.start_ctld()
    check("scontrol reconfigure", f"slurm.conf is read with {', '.join(keys)}", out="", c=C)
    states = wait_nodes(dict.fromkeys(NODES, "idle"), 30, C)
    if states is not True:
        raise RuntimeError(f"nodes are not idle: {states}\n" + run("sinfo -R", c=C).out + run("squeue", c=C).out)


def words_are(*words, **keys):
    """SchedulerParameters with these words."""
    configure(SchedulerParameters=",".join((slcluster.QUICK["SchedulerParameters"], *words)), **keys)


def program(name, text):
    """A program of the site."""
    path = shared(name, C)
    with open(path, "w") as f:
        f.write("#!/bin/bash\n" + text)
    os.chmod(path, 0o755)
    return path


def start():
    """The usual nodes, one of them with GPUs, in a partition without defaults."""
    global C
    lines = slcluster.NODE_LINES.replace("Port=6818 CPUs=4 RealMemory=1000 State=UNKNOWN\nNodeName=c4",
                                         "Port=6818 CPUs=4 RealMemory=1000 Gres=gpu:2 State=UNKNOWN\nNodeName=c4")
    C = new_cluster(conf=FIRST, node_lines=lines, gres=slcluster.GRES + "NodeName=c3 Name=gpu File=/dev/null\nNodeName=c3 Name=gpu File=/dev/zero\n",
                    part_lines=slcluster.PART_LINES + "PartitionName=plain Nodes=c[1-4] MaxTime=UNLIMITED\n")


def ended_early():
    """slurmctld is told to end while it still reads its configuration."""
    if STOCK:
        return
    conf, state = shared("early.conf", C), shared("early", C)
    with open(conf, "w") as f:
        f.write(f"ClusterName=early\nSlurmctldHost=localhost\nSlurmctldPort=7817\nAuthType=auth/none\nCredType=cred/none\n"
                f"SlurmUser=root\nStateSaveLocation={state}\nSlurmctldPidFile={state}.pid\n"
                "NodeName=n[1-20000] NodeAddr=127.0.0.5 State=FUTURE\nPartitionName=p Nodes=ALL\n")
    for wait in ("2", "3"):
        r = run(["timeout", "--preserve-status", wait, C.program("ours", "slurmctld"), "-D", "-f", conf], c=C, rel="22.05", user="root")
        ok(not r.rc, f"slurmctld ends well after {wait} s", r.rc, r.err[-300:])


def defaults():
    """What a job has that does not say it."""
    j = sbatch("-p plain --gres=gpu:1 -o mem.out", wrap="ulimit -v; ulimit -Hv", c=C, user="alice")
    wait_end(j, c=C)
    got = run(f"scontrol -o show job {j}", c=C).out
    like(got, r" NumCPUs=2 .*TRES=\S*mem=150M", "DefCpuPerGPU, DefMemPerGPU: two CPUs and 150 MB with a GPU")
    same(slurp(shared("mem.out", C)), "307200\n307200\n", "VSizeFactor: it has twice the address space of its memory")


def again():
    """How often, and when, a job runs again."""
    words_are("requeue_delay=500", "max_submit_line_size=1500", "pack_serial_at_end")
    j = sbatch("-p normal -o none", wrap="sleep 100", c=C, user="alice")
    wait_state(j, "RUNNING", c=C)
    same(job(j, C).get("NodeList"), "c4", "pack_serial_at_end: a job of one CPU gets the last node")
    if VER >= (26, 5):
        check(f"scontrol update jobid={j} minmemorynode=100", "a running job gives memory back where it has an extern step", rc=1,
              err=rx("requires extern step"), c=C)
    check(f"scontrol requeue {j}", out="", c=C)
    ok(wait_for(lambda: job(j, C).get("Reason") == "BeginTime", 20), "requeue_delay: it waits", job(j, C))
    check(f"scontrol update jobid={j} excnodelist=c1,c2", out="", c=C)
    same(job(j, C).get("ExcNodeList"), "c1,c2", "nodes to leave out stay as they were typed")
    run(f"scancel {j}", c=C)
    r = run(["sbatch", "-p", "normal", "-o", "none", "--comment", "x" * 1600, "--wrap", "true"], c=C, user="alice")
    ok(r.rc, "max_submit_line_size: a longer line is refused", r)


def suspended():
    """A job has time to put its affairs in order before it is stopped."""
    if VER < (23, 2):
        return
    configure(PreemptParameters="suspend_grace_time=60")
    beats = shared("beats", C)
    wait = f"mkfifo {beats}.in; exec 3<>{beats}.in"         # no program, for that would be stopped
    j = sbatch("-p normal -o none", c=C, user="alice",
               script=f"{wait}; trap 'echo stop >>{beats}' TSTP; while :; do echo beat >>{beats}; read -t .2 -u 3; done\n")
    ok(wait_for(lambda: "beat" in slurp(beats), 20), "a job that says that it lives", job(j, C))
    p = popen(f"scontrol suspend {j}", c=C)
    heard = wait_for(lambda: "stop" in slurp(beats), 20)
    ok(heard and wait_for(lambda: slurp(beats).split("stop")[-1].count("beat") > 15, 30),
       "suspend_grace_time: it is warned, and goes on for more than the usual two seconds", slurp(beats)[-200:])
    run(f"scancel {j}", c=C)
    p.communicate(timeout=90)
    wait_end(j, 90, c=C)
    configure(PreemptParameters=None)


def launches():
    """A job that nodes cannot start is held before all of them are drained."""
    if VER < (23, 2):
        return
    words_are("nohold_on_prolog_fail", Prolog=program("fail", "exit 1\n"), MaxBatchRequeue="1")
    j = sbatch("-p normal -o none", wrap="true", c=C, user="alice")
    ok(wait_for(lambda: "launch_failure_limit" in job(j, C).get("Reason", ""), 40), "MaxBatchRequeue: the job is held", job(j, C))
    same(sum("drain" in s for s in node_states(C).values()), 1, "MaxBatchRequeue: after one failure", node_states(C))
    run(f"scancel {j}", c=C)
    run("scontrol update nodename=ALL state=resume", c=C)
    configure(Prolog=None, MaxBatchRequeue=None)


def partitions():
    """What scontrol changed, after slurm.conf was read again."""
    check("scontrol update partitionname=plain state=down", out="", c=C)
    check("scontrol reconfigure", out="", c=C)
    like(run("scontrol show partition plain", c=C).out, "State=DOWN", "ReconfigFlags=KeepPartState: it is still down")
    run("scontrol update partitionname=plain state=up", c=C)


def reservations():
    """Programs around them, and who may end them."""
    seen = shared("resv", C)
    configure(**{key: program(key, f"echo {key} $1 >>{seen}\n") for key in ("ResvProlog", "ResvEpilog")})
    open(seen, "w").close()
    os.chmod(seen, 0o666)
    check("scontrol create reservationname=r1 starttime=now duration=10 nodes=c1 users=alice", out=rx("created"), c=C)
    ok(wait_for(lambda: "ResvProlog r1" in slurp(seen), 20), "ResvProlog: runs when it begins", slurp(seen))
    check("scontrol update reservationname=r1 endtime=now+3", out=None, c=C)
    ok(wait_for(lambda: "ResvEpilog r1" in slurp(seen), 40), "ResvEpilog: when it ends", slurp(seen))
    check("scontrol create reservationname=r2 starttime=now duration=10 nodes=c1 users=alice", out=rx("created"), c=C)
    check("scontrol delete reservationname=r2", "user_resv_delete: a user of it may end it", out="", c=C, user="alice")
    check("scontrol create reservationname=r3 starttime=now duration=10 nodes=c1 users=alice", out=rx("created"), c=C)
    ok(wait_for(lambda: "ResvProlog r3" in slurp(seen), 20), "one has begun", slurp(seen))
    check("scontrol create reservationname=r4 starttime=now+3 duration=10 nodes=c2 users=alice", out=rx("created"), c=C)
    check("scontrol update reservationname=r3 endtime=now+3", out=None, c=C)
    check("scontrol shutdown slurmctld", out=None, c=C)
    wait_for(lambda: not C.pid("slurmctld"), 20)
    time.sleep(4)
    C.start_ctld()
    wait_for(lambda: "ResvEpilog r3" in slurp(seen) and "ResvProlog r4" in slurp(seen), 70)
    same(sorted(line for line in slurp(seen).splitlines() if line.endswith(("r3", "r4"))), ["ResvEpilog r3", "ResvProlog r3", "ResvProlog r4"],
         "each runs once, also when its time came while slurmctld was down")
    check("scontrol delete reservationname=r4", out="", c=C)


def slow_programs():
    """Programs of the site that take too long."""
    seen = shared("slow", C)
    slow = program("slow.sh", f"echo begin >>{seen}\nsleep 5\necho end >>{seen}\n")
    for key, limit in (("Prolog", "PrologEpilogTimeout"), ("Epilog", "PrologEpilogTimeout")) + \
            ((("Prolog", "PrologTimeout"), ("Epilog", "EpilogTimeout")) if VER >= (25, 5) else ()):
        configure(**{key: slow, limit: "1"})
        open(seen, "w").close()
        os.chmod(seen, 0o666)
        jobs = []

        def drained():          # the node's daemon reads slurm.conf a moment later: the first job may come before
            jobs.append(sbatch("-p normal -w c2 -o none", wrap="true", c=C, user="alice"))
            return wait_for(lambda: "drain" in node_states(C).get("c2", ""), 5)
        ok(wait_for(drained, 30), f"{limit}: {key} ended, the node drained", node_states(C))
        same(slurp(seen), "begin\n", f"{limit}: before it was done")
        for j in jobs:
            run(f"scancel {j}", c=C)
            wait_end(j, c=C)
        run("scontrol update nodename=c2 state=resume", c=C)
        configure(**{key: None, limit: None})
    if VER >= (26, 5):
        open(seen, "w").close()
        configure(HealthCheckProgram=slow, HealthCheckInterval="1", HealthCheckTimeout="1")
        ok(wait_for(lambda: slurp(seen).count("begin") > 4 * len(NODES), 30), "HealthCheckTimeout: it is run again", slurp(seen))
        ok("end" not in slurp(seen), "HealthCheckTimeout: it never comes to its end", slurp(seen))


main(start, ended_early, defaults, again, suspended, launches, partitions, reservations, slow_programs)
