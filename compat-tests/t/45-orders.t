#!/usr/bin/env python3
# SPDX-License-Identifier: Apache-2.0
# own
# takes 50
# limit 900
"""What users do to jobs in each state, and what is odd but legal: texts, exit codes and what
changes in the job's record, against what stock daemons of the same release make of it.  The rows
are in lib/slorders.py; SLUICE_OPTIONS=owner-runs,lines:scancel chooses some of them."""
import os
import re
import shutil
import sys

sys.path.insert(0, os.path.join(os.path.dirname(os.path.realpath(__file__)),
                                "..", "lib"))
from sltest import *  # noqa: E402,F403
import slorders  # noqa: E402
import slrows  # noqa: E402
import sltest  # noqa: E402
from slrows import said, settle, shown  # noqa: E402

CPUS = 128
NODE_LINES = "".join(
    f"NodeName={n} NodeAddr={ADDR[h]} Port={p} CPUs={CPUS if n[0] == 'c' else 1} CoresPerSocket={CPUS if n[0] == 'c' else 1}"
    f" RealMemory=9000 TmpDisk=0 Feature={'fast' if n < 'c3' else 'slow'} State=UNKNOWN\n" for n, (h, p) in NODES.items())
PARTS = """\
PartitionName=normal Default=YES Nodes=c[1-4] MaxTime=INFINITE DefMemPerNode=10 State=UP
PartitionName=short Nodes=c[1-4] MaxTime=10 DefMemPerNode=10 State=UP
PartitionName=down Nodes=c[1-4] State=DOWN
PartitionName=other Nodes=q[1-2] State=UP
"""
CONF = {"SelectTypeParameters": "CR_Core_Memory", "MpiDefault": "none", "Licenses": "lic:4", "MaxArraySize": "1001",
        "ScronParameters": "enable", "MaxJobCount": "20000", "TmpFS": "/", "MinJobAge": "3000", "FirstJobId": "31000"}
helpers = slrows.names


def made(state, n):
    """So many jobs of alice's in a state."""
    how, script, then = slorders.STATES[state]
    how = how.format(held=helpers["HELD"])
    jobs = [sbatch(f"-t 60 -n1 -o none -J mine {how}", wrap=script, user="alice") for _ in range(n)]
    first = slorders.REACHED.get(state, "") if not then else "RUNNING" if state == "suspended" else ""
    for j in jobs if first else []:
        wait_state(f"{j}_1" if state == "tasks" else j, first, 60)
    if then:
        who, order = then.split(" ", 1)
        for j in jobs:
            run(order.format(j=j), user=who)
    settle(set(jobs))
    return jobs


def in_state(state, who, text):
    """Each order to a job of its own, all at once: so their ends are waited for once."""
    what = f"{who}-{state}"
    rows = [r for r in slorders.rows(text) if slrows.wanted(what, r)]
    if not rows or (not RECORD and not os.path.exists(slrows.path_of(f"orders-{what}"))):
        return skip(what, f"nothing was recorded of stock {REL}") if rows else None
    jobs = dict(zip(rows, made(state, len(rows))))
    before = {r: shown(j) for r, j in jobs.items()}
    got = {r: said(run(["timeout", "10"] + words(r.format(j=j)), user={"owner": "alice", "other": "bob"}.get(who, "root")), j)
           for r, j in jobs.items()}
    settle(set(jobs.values()))
    for r, j in jobs.items():
        got[r] += slrows.diff(before[r], shown(j))
    slrows.table(f"orders-{what}", rows, got.get, slorders.DIFFERS, picked_by=what)
    run(["scancel"] + list(jobs.values()))
    settle(set(jobs.values()))


def lines():
    """Commands of a shell, and the job that comes of them beside a plain one."""
    d = shared("odd")
    os.makedirs(d, exist_ok=True)
    os.chmod(d, 0o777)
    with open(f"{d}/bigenv", "w") as f:
        f.write("BIG=" + "x" * 4000000 + "\0")
    shutil.copy("/bin/bash", f"{d}/big")
    env = " ".join(f"{n}={j}" for n, j in helpers.items() if len(n) == 1)
    base = shown(sbatch("-H", wrap="true", user="alice"))

    def outcome(row):
        r = run(["timeout", "10", "bash", "-c", f"{env}; cd {d}; " + row.replace("{dir}", d)], user="alice")
        m = re.search(r"Submitted batch job (\d+)", r.out)
        if " release " in row:      # later rows are about that job as it has ended
            settle({helpers["H"]})
        if not m:
            return said(r)
        if " -H" not in row:
            settle({m[1]})
        elif " -a 1-3 -d aftercorr" in row:     # its tasks get records of their own, stock's a little later
            wait_for(lambda: len(run(["scontrol", "-o", "show", "job", m[1]]).out.splitlines()) == 3, 60)
        got = said(r, m[1]) + slrows.diff(base, shown(m[1]))
        run(["scancel", m[1]])
        return got
    slrows.table("orders-lines", slorders.rows(slorders.LINES), outcome, slorders.DIFFERS, picked_by="lines")


c = new_cluster(conf=CONF, node_lines=NODE_LINES, part_lines=PARTS, gres="", start=False)
sltest._shared = c
c.start(clients=[REL], wait=0)
c.wait_idle(90, client=REL)
helpers["HELD"] = helpers["H"] = sbatch("-H -J mine -o none", wrap="true", user="alice")
helpers["R"] = sbatch("-J longer -w c1 -o none", wrap="sleep 3000", user="alice")
helpers["D"] = sbatch("-J over -o none", wrap="true", user="alice")
helpers["F"] = sbatch("-J over -o none", wrap="false", user="alice")
helpers["A"] = sbatch("-H -J many -a 1-3 -o none", wrap="true", user="alice")
helpers["B"] = sbatch("-H -J his -o none", wrap="true", user="bob")
settle(set(helpers.values()))
main(lines, *[lambda s=s, w=w, t=t: in_state(s, w, t) for s in slorders.STATES
              for w, t in (("owner", slorders.ORDERS), ("other", slorders.OTHERS), ("root", slorders.ORDERS))])
