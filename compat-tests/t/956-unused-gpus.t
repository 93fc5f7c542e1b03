#!/usr/bin/env python3
# SPDX-License-Identifier: Apache-2.0
"""GPUs that jobs have and do not use are told: SystemComment, metrics and the page.  What running jobs use is there while
they run."""
from __future__ import annotations

import http.client
import json
import os
import stat
import sys
from typing import Any

sys.path.insert(0, os.path.join(os.path.dirname(os.path.realpath(__file__)),
                                "..", "lib"))
from sltest import *  # noqa: E402,F403
import slcluster  # noqa: E402
import sldbd  # noqa: E402
import slframe  # noqa: E402

# own
# takes 150
# limit 600
NODES = """\
NodeName=c1 NodeAddr=192.168.4.160 Port=6818 CPUs=4 RealMemory=1000 Gres=gpu:2 State=UNKNOWN
NodeName=c2 NodeAddr=192.168.4.160 Port=6828 CPUs=4 RealMemory=1000 Gres=gpu:1 State=UNKNOWN
"""
PARTS = "PartitionName=normal Default=YES Nodes=c[1-2] DefMemPerCPU=100 MaxTime=INFINITE State=UP\n"
GRES = "NodeName=c1 Name=gpu File={dir}/dev/g[0-1]\nNodeName=c2 Name=gpu File={dir}/dev/g2\n"
UNUSED = r"less than 10 % of its GPU used since \d{4}-\d\d-\d\dT\d\d:\d\d$"
c: Any = None


def start() -> None:
    global c
    c = new_cluster(start=False, node_lines=NODES, part_lines=PARTS, gres=GRES,
                    conf={**sldbd.ACCT, "GresTypes": "gpu", "AccountingStorageTRES": "gres/gpu",
                          "JobAcctGatherType": "jobacct_gather/linux", "JobAcctGatherFrequency": "1",
                          "SlurmctldParameters": "http_port=9090,http_open,unused_gpus=1,unused_gpus_percent=10"})
    for d in ("dev", "lib"):
        os.makedirs(c.path(d))
    for n in ("g0", "g1", "g2"):
        os.mknod(c.path("dev", n), 0o666 | stat.S_IFCHR, os.makedev(1, 3))
    r = subprocess.run(["cc", "-shared", "-fPIC", "-o", c.path("lib", "libnvidia-ml.so.1"),
                        os.path.join(slcluster.TOP, "compat-tests", "lib", "nvml_used.c")], capture_output=True, text=True)
    same(r.returncode, 0, "a library with GPUs that are used", r.stderr)
    with open(c.path("lib", "use"), "w"):
        pass
    os.chmod(c.path("lib", "use"), 0o666)
    sldbd.accounted(c, "ours", nodes=())
    c.start_node("c1", env={"LD_LIBRARY_PATH": c.path("lib")})
    c.start_node("c2")
    c.wait_idle(60, nodes=["c1", "c2"])


def get(path: str) -> str:
    h = http.client.HTTPConnection("controller")
    h.sock = slframe.connect(c, "a", 9090, timeout=30)
    h.request("GET", path)
    return h.getresponse().read().decode()


def comment(jid: str) -> str:
    return job(jid, c).get("SystemComment") or ""


def unused() -> float | None:
    m = re.search(r'^slurm_user_jobs_gpus_unused{username="alice"} (\d+)$', get("/metrics"), re.M)
    return float(m.group(1)) if m else None


def lives(jid: str) -> None:
    """What it uses, before it has ended."""
    last: dict[str, Any] = {}

    def told() -> bool:
        last.clear()
        last.update(json.loads(get(f"/api/job?id={jid}") or "{}"))
        used = last.get("used", {})
        return used.get("gpu", 0) >= 40 and used.get("mem", 0) > 0 and "0" in [s["step"] for s in last["steps"]]
    ok(wait_for(told, 60, 1), "the page has memory, CPUs and GPUs of a job that runs, and its steps", last)
    same((last.get("gpus"), last.get("state")), (1, "RUNNING"), "beside what it asked for")

    def script() -> dict[str, Any]:
        told()
        return next((s for s in last["steps"] if s["step"] == "batch"), {})
    ok(wait_for(lambda: script().get("elapsed", 0) > 0, 10, .5) and script().get("tasks") == 1, "and how long its script runs", last)


def all_of_it() -> None:
    use, wrap = c.path("lib", "use"), "srun sh -c 'while sleep .5; do [ ! -e {0} ] || echo $$ {1} 50 100 >{2}; done'"
    later = shared("later", c)
    gpu = "-p normal -n1 --mem=100 --gres=gpu:1 -t 60 -o none"
    # both on GPUs of c1; the second uses its own at once
    idle = sbatch(f"{gpu} -w c1 -J idle", c=c, user="alice", wrap=wrap.format(later, 0, use))
    busy = sbatch(f"{gpu} -w c1 -J busy", c=c, user="alice",
                  wrap=f"srun sh -c 'echo $$ 1 50 100 >{use}; exec sleep 900'")
    blind = sbatch(f"{gpu} -w c2 -J blind", c=c, user="alice", wrap="srun sleep 900")
    lives(busy)
    ok(wait_for(lambda: re.search(UNUSED, comment(idle)), 240, 1), "a job that does not use its GPU: scontrol says so", job(idle, c))
    same((comment(busy), comment(blind)), ("", ""), "not of one that does, nor where a node cannot measure it")
    like(run(["squeue", "-h", "-j", idle, "-O", "system_comment:100"], c=c).out.strip(), UNUSED, "squeue says so")
    same(unused(), 1, "a metric counts it")
    told = json.loads(get("/api/cluster"))["unused"]
    same([(j["job"], j["user"], j["gpus"]) for j in told], [(int(idle), "alice", 1)], "the page names the job", told)
    c.kill("slurmctld", 9)
    c.start_ctld()
    wait_for(lambda: run("sinfo -h", c=c).rc == 0, 30)
    like(comment(idle), UNUSED, "a restart of slurmctld does not forget it")
    with open(later, "w"):
        pass
    ok(wait_for(lambda: re.search(r"GPU used from \S+ to \S+$", comment(idle)), 120, 1), "then it uses its GPU: that was so until now", job(idle, c))
    ok(wait_for(lambda: unused() == 0, 20, 1), "and the metric counts it no more", unused())
    run(["scancel", idle, busy, blind], c=c)
    ok(wait_for(lambda: "GPU used from" in run(["sacct", "-nPX", "-j", idle, "-o", "systemcomment"], c=c).out, 60, 1),
       "sacct tells it afterwards", run(["sacct", "-nPX", "-j", idle, "-o", "systemcomment"], c=c))


if "ours" not in DAEMONS:
    skip("GPUs that are not used", "stock says nothing of them")
    done()
    sys.exit()
main(start, all_of_it)
