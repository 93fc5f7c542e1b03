#!/usr/bin/env python3
# SPDX-License-Identifier: Apache-2.0
"""To the next version and back with jobs running: the state in an older layout, and from it again."""
import os
import sqlite3
import sys

sys.path.insert(0, os.path.join(os.path.dirname(os.path.realpath(__file__)),
                                "..", "lib"))
from sltest import *  # noqa: E402,F403

# own
# once


def layout(c, number=None):
    """The layout of the saved state; with a number, claim another one."""
    db = sqlite3.connect(c.path("state", "sluice.db"))
    if number:
        db.execute(f"PRAGMA user_version={number}")
    got = db.execute("PRAGMA user_version").fetchone()[0]
    db.close()
    return got


def command(c, *args):
    """slurmctld with these arguments where the daemon runs, as root."""
    open(c.path("out", "layout"), "w").close()
    pid = c.spawn("layout", "ours", "a", "slurmctld", [c.program("ours", "slurmctld"), *args])
    _, status = os.waitpid(pid, 0)
    with open(c.path("out", "layout"), errors="replace") as f:
        return os.waitstatus_to_exitcode(status), f.read()


def jobs(c):
    return {j: (state(j, c=c), job(j, c).get("NodeList"), job(j, c).get("JobName"), steps(c, j)) for j in ids}


def steps(c, j):
    return re.findall(r"(?m)^\d+\.\d+ .*", run(["squeue", "-hs", "-j", j, "-o", "%i %j %N %S"], c=c).out)


if STOCK:
    skip("upgrade", "stock writes its state in its own way")
    done()
c = new_cluster(start=False)
c.start(nodes=["c1", "q1"], wait=0)
wait_nodes({"c1": "idle", "q1": "idle"}, c=c)
end = c.path("shared", "end")
wait = f"while [ ! -e {end} ]; do sleep 0.2; done"
ids = [run(["sbatch", "--parsable", "-o", "/dev/null", *a, "--wrap", wait], c=c).out.strip()
       for a in (["-p", "normal", "-J", "one"], ["--gres=qpu:1", "-J", "two"], ["-H", "-J", "held"])]
for j in ids[:2]:
    wait_state(j, "RUNNING", c=c)
ids.insert(0, sbatch("-p normal -n3 --mem=100 -o /dev/null", c=c,
                     wrap=f"for i in a b c; do srun -J $i -n1 --exact --mem=10 sh -c '{wait}' & done; wait"))
ok(wait_for(lambda: len(steps(c, ids[0])) == 3, 30), "three steps run side by side", steps(c, ids[0]))
before = jobs(c)
rc, text = command(c, "--layout", "12")
ok(rc == 1 and "stop it first" in text, "the state of a slurmctld that serves is left alone", rc, text)
c.kill("slurmctld")
newest = layout(c)
rc, text = command(c, "--layout", str(newest + 1))
ok(rc == 1 and f"layouts 1 to {newest}" in text, "an unknown layout is refused", rc, text)
for older in (newest - 1, 12):
    rc, text = command(c, "--layout", str(older))
    same((rc, layout(c)), (0, older), f"the state as layout {older}", text)
    c.start_ctld()
    same(jobs(c), before, "has its jobs for the next slurmctld")
    c.kill("slurmctld")
    same(layout(c), newest, "which writes its own layout")
layout(c, newest + 1)
rc, text = command(c, "-D")
ok(rc == 1 and f"slurmctld --layout {newest}" in text, "a newer layout is refused, with the way back", rc, text)
layout(c, newest)
c.start_ctld()
for n in ("c1", "q1"):
    c.kill(n)
    c.start_node(n)
open(end, "w").close()
same([wait_state(j, "COMPLETED", c=c) for j in ids[:3]], ["COMPLETED"] * 3, "the jobs end well")
done()
