#!/usr/bin/env python3
# SPDX-License-Identifier: Apache-2.0
"""A Prolog whose file cannot be read for a while, as on a file server that hangs, holds up its job and nothing else."""
# own
# once
import fcntl
import os
import signal
import sys

sys.path.insert(0, os.path.join(os.path.dirname(os.path.realpath(__file__)), "..", "lib"))
from sltest import OURS, like, main, new_cluster, ok, run, same, sbatch, site_program, slurp, wait_for, wait_state  # noqa: E402


def prolog():
    c = new_cluster(start=False)
    path = site_program("prolog", "true", c)
    c.write_conf(Prolog=path)
    c.start(nodes=["c1"])
    first = sbatch("-p normal -w c1 --mem=10 -o none", wrap="sleep 300", c=c)
    ok(wait_for(lambda: f"{first}.batch" in run("squeue -hs -o %i", c=c).out and run(f"srun --jobid={first} true", c=c).rc == 0), "a job runs")
    asked = []
    signal.signal(signal.SIGIO, lambda *_: asked.append(True))
    with open(path) as f:       # who opens a file waits for its lease to end
        fcntl.fcntl(f, fcntl.F_SETLEASE, fcntl.F_WRLCK)
        second = sbatch("-p normal -w c1 --mem=10 -o none", wrap="true", c=c)
        ok(wait_for(lambda: asked), "the next job's Prolog waits for its file")
        said = run(f"srun --jobid={first} echo step", c=c, timeout=15)
        same(said.out, "step\n", "the node starts a step of the first meanwhile", said)
    ok(wait_state(second, "COMPLETED", 30, c), "the next job runs when the file can be read")
    with open(path, "w") as f:
        f.write("#!/nowhere\n")
    sbatch("-p normal -w c1 --mem=10 -o none", wrap="true", c=c)
    ok(wait_for(lambda: "Prolog error" in run("sinfo -hR -o %E", c=c).out), "a Prolog that cannot be started drains the node")
    if OURS:
        like(slurp(c.path("log", "slurmd-c1.log")), r"prolog didn't run: \S+: No such file or directory", "and the log says why")


main(prolog)
