#!/usr/bin/env python3
# SPDX-License-Identifier: Apache-2.0
"""Daemons serve and stop though their parent has closed their streams, ignored SIGCHLD and blocked all signals."""
# own
# once
import os
import sys

sys.path.insert(0, os.path.join(os.path.dirname(os.path.realpath(__file__)), "..", "lib"))
from sltest import DAEMONS, REL, main, new_cluster, ok, same, sbatch, skip, slurp, wait_end  # noqa: E402

CARELESS = """
import os, signal, sys
signal.signal(signal.SIGCHLD, signal.SIG_IGN)
signal.pthread_sigmask(signal.SIG_BLOCK, signal.valid_signals())
os.closerange(0, 3)
os.execv(sys.argv[1], sys.argv[1:])
"""


def started_so():
    if DAEMONS != "ours":
        return skip("a careless parent", "stock is not asked to bear it")
    c = new_cluster(start=False, conf={"Prolog": "/bin/true", "PrologSlurmctld": "/bin/true"})
    c.net_up()
    c.start_munge()
    for name, program in (("slurmctld", "slurmctld"), ("c1", "slurmd")):
        c.spawn(name, "ours", "a", name, ["python3", "-c", CARELESS, c.program("ours", program), "-D"])
    c.wait_idle(30, nodes=["c1"], client=REL)
    same(wait_end(sbatch("-p normal -o none", wrap="true", c=c), c=c), "COMPLETED", "a job gets past its prologs")
    same(slurp(c.path("run", "slurmctld.pid")).strip(), str(c.pid("slurmctld")), "what is meant for stderr is not in the pid file")
    for name in ("c1", "slurmctld"):
        ok(c.kill(name), f"SIGTERM ends {name}")


main(started_so)
