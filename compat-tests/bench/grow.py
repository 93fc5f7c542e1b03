# SPDX-License-Identifier: Apache-2.0
"""Row `grow`: does a request cost more than its share when there is more of everything?

A cluster of --nodes emulated nodes with --jobs waiting jobs, some of them arrays and chains, and with
users, accounts, partitions and reservations in proportion, first a quarter of it, then all.  Each
request below is made twice, for answers are kept; its cost is the processor time of slurmctld, threads
that have ended included, until it is at rest again.  The power is that with which it grew, the larger
of both: 1, four times as much of everything takes four times as long.
"""
import math
import subprocess
import time
from typing import Any, Callable

import bench
import large

USERS_PER_ACCOUNT = 10
NOISE_MS = 3.0          # of work that goes on by itself; less than this is not said to grow

# {n}: the last node, {half}: half of them, {j}: a job, {many}: a hundred jobs, {u}: a user, {i}: number of the try
ASK = {
    "squeue": "squeue -h",
    "squeue -l -t all": "squeue -h -l -t all",
    "squeue of a user": "squeue -h -u nobody",
    "squeue of a job": "squeue -h -j {j}",
    "squeue --start": "squeue -h --start",
    "squeue --steps": "squeue -h -s",
    "sinfo": "sinfo -h",
    "sinfo -N -l": "sinfo -h -N -l",
    "sinfo -R": "sinfo -h -R",
    "scontrol show job": "scontrol -o show job",
    "scontrol show job N": "scontrol -o show job {j}",
    "scontrol show node": "scontrol -o show node",
    "scontrol show node N": "scontrol -o show node {n}",
    "scontrol show partition": "scontrol -o show partition",
    "scontrol show reservation": "scontrol -o show reservation",
    "scontrol show steps": "scontrol -o show steps",
    "scontrol show config": "scontrol show config",
    "scontrol show assoc_mgr": "scontrol -o show assoc_mgr",
    "sprio": "sprio -h",
    "sshare": "sshare -h -a",
    "sdiag": "sdiag",
    "sacct": "sacct -n -X -a",
    "sacctmgr show user": "sacctmgr -n -P show user",
    "sacctmgr show assoc": "sacctmgr -n -P show assoc",
}
CHANGE = {
    "sbatch": "sbatch -o /dev/null --wrap true",
    "sbatch --test-only": "sbatch --test-only -o /dev/null --wrap true",
    "sbatch --array": "sbatch -o /dev/null --array=1-{tasks} --wrap true",
    "sbatch after a job": "sbatch -o /dev/null -d afterany:{j} --wrap true",
    "sbatch singleton": "sbatch -o /dev/null -d singleton -J chain --wrap true",
    "scontrol update job": "scontrol update jobid={j} comment=x{i}",
    "scontrol hold a hundred": "scontrol hold {many}",
    "scontrol release a hundred": "scontrol release {many}",
    "scontrol top": "scontrol top {j}",
    "scancel a job": "scancel {j}",
    "scancel by name": "scancel --name=gone{i}",
    "scancel of a partition": "scancel -p p{i}",
    "scontrol update nodes": "scontrol update nodename={half} weight={i}7",
    "scontrol drain nodes": "scontrol update nodename={half} state=drain reason=x",
    "scontrol resume nodes": "scontrol update nodename={half} state=resume",
    "scontrol update partition": "scontrol update partitionname=main maxtime=999{i}",
    "scontrol create reservation": "scontrol create reservation reservationname=new{i} users=root starttime=now+{i}days "
                                   "duration=60 flags=ignore_jobs nodes={half}",
    "scontrol delete reservation": "scontrol delete reservationname=new{i}",
    "scontrol reconfigure": "scontrol reconfigure",
    "sacctmgr add user": "sacctmgr -i add user new{i} account=a1",
    "sacctmgr modify user": "sacctmgr -i modify user {u} set fairshare={i}7",
    "sacctmgr modify account": "sacctmgr -i modify account a1 set maxjobs=1{i}00",
    "sacctmgr delete user": "sacctmgr -i delete user new{i}",
    "scancel all": "scancel -t pending -u root",
}


def rest(pid: int, seconds: float = 60) -> float:
    """Processor time when it has used next to nothing for a third of a second"""
    end, last = time.monotonic() + seconds, large.all_cpu(pid)
    while time.monotonic() < end:
        time.sleep(.3)
        now = large.all_cpu(pid)
        if now - last < .001:
            break
        last = now
    return last


def conf(s: bench.Sut, nodes: int, parts: int) -> None:
    s.conf(nodes=nodes, tuning="fast", extra=[
        "TreeWidth=16", "MaxJobCount=1000000", "PriorityType=priority/multifactor", "PriorityWeightAge=1000",
        "AccountingStorageType=accounting_storage/slurmdbd", "AccountingStorageHost=127.0.0.1",
        f"AccountingStoragePort={s.a.port + 50}", f"AccountingStoragePass={s.a.munge}",
        "AccountingStorageEnforce=associations,limits"])
    with open(s.cf, "a") as f:
        each = nodes // parts
        for i in range(parts):
            f.write(f"PartitionName=p{i} Nodes=n[{i * each + 1:05d}-{(i + 1) * each:05d}]\n")


def people(s: bench.Sut, users: int) -> None:
    path = f"{s.d}/people"
    with open(path, "w") as f:
        f.write("Cluster - 'bench':Fairshare=1\nParent - 'root'\n"
                "User - 'root':DefaultAccount='root':AdminLevel='Administrator':Fairshare=1\n")
        accounts = range(users // USERS_PER_ACCOUNT)
        for i in accounts:
            f.write(f"Account - 'a{i}':Description='a':Organization='a':Fairshare=1\n")
        for i in accounts:
            f.write(f"Parent - 'a{i}'\n")
            for k in range(USERS_PER_ACCOUNT):
                f.write(f"User - 'u{i}x{k}':DefaultAccount='a{i}':Fairshare=1\n")
    out = s.client("sacctmgr", "-i", "load", f"file={path}", timeout=600)[1]
    if "Done adding" not in out:
        bench.log(out[-300:])


def first_id(out: str) -> int:
    return int(out.split()[-1]) if out.strip() else 0


def fill(s: bench.Sut, jobs: int, resvs: int, seconds: float) -> int:
    """A job on all nodes, and those that wait behind it.  The id of one of them."""
    s.client("sbatch", "-N", str(s.nodes), "--exclusive", "-o", "/dev/null", "--wrap", "true")
    large.until(lambda: s.client("squeue", "-h", "-t", "R", "-o", "%T")[1].split(), 60, .5)
    s.client("sbatch", f"--array=1-{jobs // 10}", "-o", "/dev/null", "--wrap", "true")
    last = first_id(s.client("sbatch", "-o", "/dev/null", "--wrap", "true")[1])
    for i in range(resvs):
        s.client("scontrol", "create", "reservation", f"reservationname=r{i}", "users=root", f"starttime=now+{i + 2}days",
                 "duration=60", f"nodes=n{1 + i % s.nodes:05d}")
        last = first_id(s.client("sbatch", "-o", "/dev/null", "-d", f"afterok:{last}", "--wrap", "true")[1])
    try:
        s.sb("submit", "--clients", 8, "--count", jobs - jobs // 10, "--spread-limit", 100, timeout=seconds)
    except subprocess.TimeoutExpired:
        bench.log("not all jobs were taken in time")
    return last + 1


def one(s: bench.Sut, command: str, words: Callable[[int], dict[str, Any]]) -> list[float]:
    """Milliseconds of the first time and of the second"""
    v: list[float] = []
    for i in (1, 2):
        c0 = rest(s.ctld.pid)
        try:
            _, out, rc = s.client(*command.format(**words(i)).split(), timeout=300)
        except subprocess.TimeoutExpired:
            bench.log(command, "took more than five minutes")
            return []
        if rc and i == 1:
            bench.log(command.format(**words(i))[:100], "->", rc, out.strip()[-200:])
        v.append((rest(s.ctld.pid) - c0) * 1e3)
    return v


def one_size(s: bench.Sut, a: Any, nodes: int, jobs: int) -> dict[str, list[float]]:
    conf(s, nodes, max(nodes // 50, 4))
    s.start(timeout=300)
    time.sleep(2)               # the accounts are its own
    people(s, max(jobs // 10, 2 * USERS_PER_ACCOUNT))
    s.start_fleet(nodes, runtime=10 ** 8, extra=["--max-out", "1024"])
    large.until(lambda: s.client("sinfo", "-h", "-o", "%t:%D", "-p", "main")[1].split() == [f"idle:{nodes}"], 120, 1)
    job = fill(s, jobs, max(nodes // 50, 4), a.seconds)

    def words(i: int) -> dict[str, Any]:
        # not the half with the script: an emulated node that registers again knows of no job
        half = f"n[{nodes // 2 + 1:05d}-{nodes:05d}]"
        return {"i": i, "j": job + i, "n": f"n{nodes:05d}", "half": half, "u": "u0x1",
                "many": ",".join(str(job + 10 + k) for k in range(100)), "tasks": jobs // 10}
    r = {name: one(s, command, words) for name, command in {**ASK, **CHANGE}.items()}
    s.stop()
    return r


def grow(s: bench.Sut, a: Any) -> None:
    jobs = int(a.jobs.split(",")[0])
    few, many = one_size(s, a, a.nodes // 4, jobs // 4), one_size(s, a, a.nodes, jobs)
    for name, ms in many.items():
        grew = [math.log(now / was) / math.log(4) for now, was in zip(ms, few[name]) if now > NOISE_MS]
        s.emit({"bench": "grow", "what": name, "nodes": a.nodes, "jobs": jobs, "cpu_ms": ms, "quarter_ms": few[name],
                "power": round(max(grew), 2) if grew else None})
