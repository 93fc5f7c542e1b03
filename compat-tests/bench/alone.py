# SPDX-License-Identifier: Apache-2.0
"""Rows `users` and `sim`, which only our daemons have: accounts inside slurmctld, and the simulator."""
import os
import re
import resource
import shutil
import subprocess
import time
from typing import Any

import bench
import grow

HERE = os.path.dirname(os.path.realpath(__file__))
FIRST_UID = 200000
# as long as SDSC Blue, and as wide
WORKLOAD = ["--procs", "1152", "--load", "0.75", "--alike", "0.8", "--seed", "1"]


def passwd(s: bench.Sut, count: int) -> None:
    """The people of grow.people() are users of the machine, in the mount namespace of this run"""
    shutil.copy("/etc/passwd", f"{s.d}/passwd")
    with open(f"{s.d}/passwd", "a") as f:
        for i in range(count):
            account, k = divmod(i, grow.USERS_PER_ACCOUNT)
            f.write(f"u{account}x{k}:x:{FIRST_UID + i}:100::/:/bin/sh\n")
    subprocess.run(["mount", "--bind", f"{s.d}/passwd", "/etc/passwd"], check=True)


def users(s: bench.Sut, a: Any) -> None:
    """Wall clock from the start of slurmctld until a job is taken, and of the list of all users"""
    if not os.environ.get("SLUICE_BENCH_INSIDE"):
        raise SystemExit("users: changes /etc/passwd, so only in the namespaces of run")
    grow.conf(s, 100, 4)
    s.start()
    time.sleep(2)
    grow.people(s, a.count)
    s.stop()
    passwd(s, a.count)
    try:
        begun = time.monotonic()
        s.start()
        while s.client("sbatch", "-H", "-o", "/dev/null", "--wrap", "true")[2]:
            if time.monotonic() - begun > a.seconds:
                raise SystemExit("users: no job was taken")
        first = time.monotonic() - begun
        took, out, _ = s.client("sacctmgr", "-n", "-P", "list", "users")
        if len(out.splitlines()) <= a.count:
            raise SystemExit(f"users: the list has {len(out.splitlines())} lines")
        s.emit({"bench": "users", "users": a.count, "first_s": first, "list_s": took})
    finally:
        s.stop()
        subprocess.run(["umount", "--lazy", "/etc/passwd"], check=True)


def sim(s: bench.Sut, a: Any) -> None:
    """Processor time of sluice-sim for --trace, or for --count jobs of `workload`"""
    trace = a.trace or f"{s.d}/workload.swf"
    if not a.trace:
        with open(trace, "w") as f:
            subprocess.run([f"{HERE}/workload", "--jobs", str(a.count), *WORKLOAD], stdout=f, check=True)

    def cpu() -> float:
        return sum(resource.getrusage(resource.RUSAGE_CHILDREN)[:2])
    before = cpu()
    out = subprocess.run([os.path.join(os.path.dirname(a.ctld), "sluice-sim"), trace],
                         capture_output=True, text=True, check=True).stdout
    s.tuning = "default"
    s.emit({"bench": "sim", "cpu_s": cpu() - before, "job_ms": float(re.findall(r"([\d.]+) \|$", out, re.M)[0]),
            "schedule": out.split()[-1]})
