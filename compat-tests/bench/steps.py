#!/usr/bin/env python3
# SPDX-License-Identifier: Apache-2.0
"""Row `steps`: what srun waits for inside an allocation of four nodes.

usage: steps.py -n ROUNDS PROFILE...      (a file of options of bench.py each)

All systems run beside each other, and each is measured once in every round, so
that other work on the machine meets all of them alike.  First without control
groups, then with task/cgroup and proctrack/cgroup.
"""
import argparse
import glob
import os
import re
import shutil
import signal
import sys
import time

import bench

NODES = 4
LAUNCHES = [(1, 1), (1, 4), (1, 64), (4, 4), (4, 64)]       # nodes, tasks
GROUPS = ["ProctrackType=proctrack/cgroup", "TaskPlugin=task/cgroup"]


class System(bench.Sut):
    def begin(self, number, groups, more):
        # control groups belong to the machine: their names are made of the nodes'
        self.conf(real=NODES, name=f"s{number}x", extra=[*(GROUPS if groups else ()), *more])
        self.groups = groups
        if groups:
            with open(f"{self.d}/cgroup.conf", "w") as f:
                f.write("CgroupPlugin=cgroup/v1\nConstrainCores=yes\nConstrainRAMSpace=yes\n")
        self.start()
        self.start_slurmds(NODES)
        self.job = self.allocate(f"-N{NODES}")
        self.one = self.allocate("-N1")         # for sbcast, whose nodes would write one file here

    def node_conf(self, i):
        """Stock's PMIx makes a directory that only one node of a machine can have."""
        if not self.a.label.endswith("22.05"):
            return self.cf
        d = f"{self.d}/etc{i}"
        os.makedirs(d + "/tmp")
        for name in ("slurm.conf", "cgroup.conf"):
            shutil.copy(f"{self.d}/{name}", d)
        with open(d + "/mpi.conf", "w") as f:
            f.write(f"PMIxCliTmpDirBase={d}/tmp\n")
        return d + "/slurm.conf"

    def allocate(self, *args):
        out = self.client("salloc", "--no-shell", "--mem=100", *args)[1]
        m = re.search(r"Granted job allocation (\d+)", out)
        if not m:
            raise SystemExit(f"{self.a.label}: no allocation: {out}")
        return m[1]

    def step(self, what, *args, mark=True, **figures):
        """One srun; its output, and a line with its time unless it failed"""
        took, out, rc = self.client("srun", f"--jobid={self.job}", "--overlap", *args)
        if rc:
            bench.log(self.a.label, what, "failed:", out[:300])
        elif mark:
            self.emit({"bench": "step", "what": what, "groups": self.groups, "ms": took * 1e3, **figures})
        return "" if rc else out


def groups_remove():
    """Daemons leave the groups of their nodes: these nodes do not come back."""
    for top in glob.glob("/sys/fs/cgroup/*/slurm_s[0-9]*x[0-9]*"):
        for d, _, _ in os.walk(top, topdown=False):
            try:
                os.rmdir(d)
            except OSError as e:
                bench.log(d, e)


def launches(s):
    for nodes, tasks in LAUNCHES:
        s.step("launch", f"-N{nodes}", f"-n{tasks}", "-O", "true", nodes=nodes, tasks=tasks)


def resident(s):
    """The parent of a task is its slurmstepd."""
    out = s.step("memory", "-N1", "-n1", "sh", "-c",
                 "sleep .2; cat /proc/$PPID/status /proc/$PPID/smaps_rollup", mark=False)
    rss, own = re.search(r"VmRSS:\s*(\d+)", out), re.findall(r"Private_\w+:\s*(\d+)", out)
    if rss:
        s.emit({"bench": "stepd", "groups": s.groups, "rss_kb": int(rss[1]), "private_kb": sum(map(int, own))})


def pmix(s):
    """Only where the clients' release has the plugin."""
    if not s.has_pmix or not s.a.fence:
        return
    out = s.step("pmix", f"-N{NODES}", f"-n{NODES}", "--mpi=pmix", f"{s.a.fence}")
    m = re.search(r"init (\d+) fence (\d+)", out)
    if m:
        s.emit({"bench": "pmix", "init_ms": int(m[1]) / 1e3, "fence_ms": int(m[2]) / 1e3})


def streams(s, mb):
    """To srun's standard output, and into a file on one node"""
    with open(f"{s.a.work}/large", "wb") as f:
        f.truncate(mb << 20)
    for what, command in (
            ("stdout", f"srun --jobid={s.job} --overlap -N1 -n1 head -c {mb}M /dev/zero >/dev/null"),
            ("sbcast", f"SLURM_JOB_ID={s.one} sbcast -f {s.a.work}/large {s.d}/copy")):
        took, out, rc = s.client("sh", "-c", command)
        if rc:
            bench.log(s.a.label, what, "failed:", out[:300])
        else:
            s.emit({"bench": "step", "what": what, "groups": s.groups, "mb": mb, "s_per_gb": took * 1024 / mb})


def main():
    p = argparse.ArgumentParser(description=__doc__.split("\n")[0])
    p.add_argument("-n", type=int, default=15, help="rounds")
    p.add_argument("--streams", type=int, default=3, help="rounds of the streams")
    p.add_argument("--mb", type=int, default=1024, help="of a stream")
    p.add_argument("--gather", choices=("linux", "cgroup"), help="measure tasks in the rounds with control groups")
    p.add_argument("profiles", nargs="+")
    a = p.parse_args()
    signal.signal(signal.SIGTERM, lambda *_: sys.exit(143))
    systems = [System(bench.arguments().parse_args(["steps", "@" + x])) for x in a.profiles]
    try:
        for groups in (False, True):
            for i, s in enumerate(systems):
                s.begin(i, groups, [f"JobAcctGatherType=jobacct_gather/{a.gather}"] if groups and a.gather else [])
                s.has_pmix = "pmix" in s.client("srun", "--mpi=list")[1]
                s.step("warm", "-N4", "true", mark=False)
            time.sleep(1)
            for i in range(a.n):
                for s in systems if i % 2 == 0 else systems[::-1]:
                    launches(s)
                    resident(s)
                    if not groups:
                        pmix(s)
            for i in range(0 if groups else a.streams):
                for s in systems if i % 2 == 0 else systems[::-1]:
                    streams(s, a.mb)
            for s in systems:
                s.client("scancel", s.job, s.one)
            time.sleep(1)
            for s in systems:
                s.stop()
    finally:
        for s in systems:
            s.stop()
        groups_remove()


if __name__ == "__main__":
    main()
