# SPDX-License-Identifier: Apache-2.0
"""Row `large`: what grows with nodes and with waiting jobs.

A cluster of --nodes emulated nodes (fleet.c), first a quarter of them, then all: they register, one
job runs over them, --jobs jobs wait, and every kind of request is made.  Processor time is the
controller's; "main" is that of the thread which everybody waits for.  What it says of the larger
cluster has the power with which it grew (1: four times as much of everything takes four times as
long).  A system that does not get there within --seconds a step leaves the figure out.
"""
import math
import subprocess
import time
from typing import Any, Callable

import bench

# name: what is asked, by a client of that release; table.py has the names again
REQUESTS: dict[str, tuple[str, ...]] = {
    "squeue": ("squeue", "-h", "-o", "%i"),
    "squeue of a user": ("squeue", "-h", "-u", "nobody", "-o", "%i"),
    "sinfo": ("sinfo", "-h", "-o", "%D"),
    "scontrol show node": ("scontrol", "-o", "show", "node", "n00007"),
    "scontrol show partition": ("scontrol", "-o", "show", "partition"),
    "sprio": ("sprio", "-h", "-o", "%i"),
    "scancel by name": ("scancel", "--name=nobody"),
    "scontrol update node": ("scontrol", "update", "nodename=n[00001-00100]", "weight=7"),
    "scontrol update partition": ("scontrol", "update", "partitionname=main", "maxtime=9999"),
    "scontrol reconfigure": ("scontrol", "reconfigure"),
}


def main_cpu(pid: int) -> float:
    """Seconds of the first thread, to a microsecond where the kernel tells"""
    with open(f"/proc/{pid}/task/{pid}/schedstat") as f:
        return int(f.read().split()[0]) / 1e9


def all_cpu(pid: int) -> float:
    """Seconds of all threads there have been, to a nanosecond"""
    return time.clock_gettime((~pid << 3) | 2)


def until(done: Callable[[], Any], seconds: float, step: float = .2) -> bool:
    end = time.monotonic() + seconds
    while not done():
        if time.monotonic() > end:
            return False
        time.sleep(step)
    return True


def quiet(s: bench.Sut, seconds: float) -> float:
    """Until the controller has nothing more to do; its processor time then"""
    last = [all_cpu(s.ctld.pid)]

    def still() -> bool:        # for three seconds on end
        last.append(all_cpu(s.ctld.pid))
        return len(last) > 3 and last[-1] - last[-4] < .02
    until(still, seconds, 1)
    return last[-1]


def one_size(s: bench.Sut, a: Any, nodes: int, jobs: int) -> dict[str, float]:
    r: dict[str, float] = {}
    s.conf(nodes=nodes, tuning="fast", extra=["TreeWidth=16", "MaxJobCount=1000000", "PriorityType=priority/multifactor",
                                             "PriorityWeightAge=1000"])
    s.start(timeout=300)
    pid = s.ctld.pid
    c0 = all_cpu(pid)
    s.start_fleet(nodes, extra=["--max-out", "1024"])
    if not until(lambda: s.client("sinfo", "-h", "-o", "%t:%D")[1].split() == [f"idle:{nodes}"], a.seconds, 1):
        bench.log(s.client("sinfo", "-h", "-o", "%t:%D")[1])
        return r
    r["register_s"] = quiet(s, 30) - c0

    def over() -> bool:
        return s.client("squeue", "-h", "-t", "all", "-o", "%T")[1].split() == ["COMPLETED"]
    with open(f"/proc/{pid}/clear_refs", "w") as f:
        f.write("5")            # the most it had begins again
    kb, c0 = bench.kb_of(pid), quiet(s, 10)
    s.client("sbatch", "-N", str(nodes), "-o", "/dev/null", "--wrap", "true")
    if until(over, a.seconds, 1):
        r["wide_s"] = quiet(s, 30) - c0
        r["wide_mb"] = (bench.kb_of(pid, "VmHWM") - kb) / 1024
    # all nodes are taken, so that the rest waits, and might run at any time
    s.kill_tree(s.fleet, 15)
    s.start_fleet(nodes, runtime=10 ** 8, wait=False, extra=["--max-out", "1024"])
    s.client("sbatch", "-N", str(nodes), "--exclusive", "-o", "/dev/null", "--wrap", "true")
    until(lambda: s.client("squeue", "-h", "-t", "R", "-o", "%T")[1].split(), 60, .5)
    kb, c0 = bench.kb_of(pid), quiet(s, 30)
    try:
        got = s.sb("submit", "--clients", 8, "--count", jobs, "--spread-limit", 300, timeout=a.seconds) or {}
    except subprocess.TimeoutExpired:
        s.stop()
        return r
    if got.get("cpu_s_per_1k_rpc"):
        r["submit_ms"] = got["cpu_s_per_1k_rpc"]
    quiet(s, 60)
    r["job_kb"] = (bench.kb_of(pid) - kb) / jobs
    m0 = main_cpu(pid)
    s.client("squeue", "-h", "-o", "%i", timeout=600)
    r["queue_first_main_s"] = main_cpu(pid) - m0
    for name, cmd in REQUESTS.items():
        v = []
        for _ in range(3):
            c0 = all_cpu(pid)
            s.client(*cmd, timeout=600)
            v.append(all_cpu(pid) - c0)
        r[name] = min(v)
    s.stop()
    return r


def large(s: bench.Sut, a: Any) -> None:
    jobs = int(a.jobs.split(",")[0])
    few = one_size(s, a, a.nodes // 4, jobs // 4)
    s.stop()
    s.emit({"bench": "large-quarter", "nodes": a.nodes // 4, "jobs": jobs // 4, **few})
    many = one_size(s, a, a.nodes, jobs)
    s.stop()
    power = {k: round(math.log(max(v, 1e-6) / max(few[k], 1e-6)) / math.log(4), 2)
             for k, v in many.items() if k in few}
    each = {k: v for k, v in many.items() if k in REQUESTS}
    s.emit({"bench": "large", "nodes": a.nodes, "jobs": jobs, "power": power,
            **{k: v for k, v in many.items() if k not in REQUESTS}})
    for k, v in each.items():
        s.emit({"bench": "large-request", "what": k, "cpu_ms": v * 1e3, "power": power.get(k)})
