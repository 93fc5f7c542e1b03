#!/usr/bin/env python3
# SPDX-License-Identifier: Apache-2.0
"""Steps of a job that is stopped as a whole, of one submitted from a job with a step manager, and with a long --multi-prog."""
# own
import os
import sys

sys.path.insert(0, os.path.join(os.path.dirname(os.path.realpath(__file__)), "..", "lib"))
from sltest import DAEMONS, OURS, VER, cancel_all, check, main, ok, run, same, sbatch, shared, skip, slurp, wait_end, wait_for  # noqa: E402


def stopped() -> None:
    if DAEMONS != "ours":
        return skip("scancel --full -s STOP", "stock stops the steps from 26.11 on")
    j = sbatch("-p normal -N2 -n2 -o none", user="alice", wrap="srun sh -c 'echo $$ > pid.$SLURM_PROCID; exec sleep 100'")
    pids = [slurp(shared(f"pid.{rank}"), 20).strip() for rank in (0, 1)]

    def standing() -> list[bool]:
        return [slurp(f"/proc/{pid}/stat").split()[2] == "T" for pid in pids]

    run(f"scancel -f -s STOP {j}", user="alice")
    ok(wait_for(lambda: all(standing()), 5), "scancel --full -s STOP stops the tasks on all nodes", standing())
    run(f"scancel -f -s CONT {j}", user="alice")
    ok(wait_for(lambda: not any(standing()), 5), "and CONT lets them go on", standing())
    cancel_all()


def inherited_manager() -> None:
    if not OURS and VER < (26, 5):
        return skip("SLURM_STEPMGR of another job", "sbatch removes it from 25.11.3 on")
    j = sbatch("-p normal -o inherited", user="alice", wrap="echo ${SLURM_STEPMGR-none}", env={"SLURM_STEPMGR": "c4"})
    wait_end(j)
    same(slurp(shared("inherited")), "none\n", "a job does not inherit the step manager of the one that submits it")


def long_programs() -> None:
    if VER < (26, 5):
        return skip("a long --multi-prog", "srun reads more than 60 kB from 25.05.2 on")
    with open(shared("programs"), "w") as f:
        f.write(f"# {'x' * 60}\n" * 30000 + "0 echo last\n")
    check("srun -p normal -n1 --multi-prog programs", "the file of --multi-prog may be longer than a command line", out="last\n", user="alice")


main(stopped, inherited_manager, long_programs)
