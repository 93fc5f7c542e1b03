#!/usr/bin/env python3
# SPDX-License-Identifier: Apache-2.0
"""Steps of several components: in a task of an array, with a step manager, and when one of their ranks aborts."""
# own
import os
import sys
import time

sys.path.insert(0, os.path.join(os.path.dirname(os.path.realpath(__file__)), "..", "lib"))
from sltest import DAEMONS, REL, cancel_all, check, main, new_cluster, ok, run, same, sbatch, shared, skip, soon, wait_for  # noqa: E402

ABORT = """\
#!/bin/bash
ask() { echo "$1" >&$PMI_FD; read -r -u $PMI_FD; }
ask "cmd=init pmi_version=1 pmi_subversion=1"
ask cmd=barrier_in
[ $PMI_RANK != $1 ] || echo "cmd=abort exitcode=7" >&$PMI_FD
exec sleep 100
"""


def steps() -> None:
    if DAEMONS != "ours":
        return skip("steps of several components", "stock has them right from 26.05.6 on")
    c = new_cluster(conf={"PrologFlags": "Contain"})
    name = "printenv SLURMD_NODENAME"
    for manager, since in (("", "24.11"), ("--stepmgr", "26.05")):
        if REL < since:
            continue
        j = sbatch(f"-p normal -w c[1-2] -N2 -a 1-2 -o /dev/null {manager}", wrap="sleep 100", c=c, user="alice")
        ok(wait_for(lambda: run(f"squeue -h -j {j}_1 -o %T", c=c).out == "RUNNING\n"), "a task with a number of its own runs")
        check(f"srun --jobid={j}_1 -N1 -n1 -w c2 {name}", f"a step in it {manager}", out="c2\n", c=c, user="alice")
        r = run(f"srun --jobid={j}_1 -N1 -n1 {name} : -N1 -n1 {name}", c=c, user="alice")
        same((r.rc, sorted(r.out.split())), (0, ["c1", "c2"]), f"and one of two components {manager}", r)
        cancel_all(c)

    program = shared("abort", c)
    with open(program, "w") as f:
        f.write(ABORT)
    os.chmod(program, 0o755)
    for rank in (0, 1):
        parts = " : ".join(f"-p normal -w {node} {program} {rank}" for node in ("c1", "c2"))
        began = time.time()
        r = run(f"srun --mpi=pmi2 {parts}", timeout=90, c=c, user="alice")
        ok(r.rc == (143 if REL >= "26.05" else 137) and soon(began, 30), f"an abort in component {rank} ends both", r)


main(steps)
