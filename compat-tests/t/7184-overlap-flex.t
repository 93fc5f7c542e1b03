#!/usr/bin/env python3
# SPDX-License-Identifier: Apache-2.0
"""Jobs of a reservation with OVERLAP and FLEX get what it shares with others, and what is free, but no more."""
# own
# once
import os
import sys

sys.path.insert(0, os.path.join(os.path.dirname(os.path.realpath(__file__)), "..", "lib"))
from sltest import OURS, VER, check, job, main, new_cluster, ok, run, same, skip, state, wait_end  # noqa: E402


def shared_and_free() -> None:
    if not OURS and VER < (26, 5):
        return skip("OVERLAP with FLEX", "Slurm gives them all nodes up to 26.05.4")
    c = new_cluster()

    def reserve(words: str) -> None:
        check("scontrol create reservation starttime=now duration=60 partitionname=normal " + words, c=c)

    def submit(words: str) -> str:
        """The job's id; none if it is refused."""
        return run(f"sbatch --parsable --reservation=wide -p normal -t1 --mem=10 -o /dev/null {words} --wrap=true", c=c, user="alice").out.strip()
    reserve("reservationname=whole users=bob nodes=c[1-2]")
    reserve("reservationname=cores users=bob nodes=c3 corecnt=1")
    reserve("reservationname=wide users=alice nodes=c1 flags=overlap,flex")
    others = {"a node": submit("-N4 --nice"), "cores": submit("-N3 --exclusive --nice")}
    fits = submit("-N3")
    same(wait_end(fits, 45, c), "COMPLETED", "a job that the rest is enough for runs")
    same(job(fits, c).get("NodeList"), "c[1,3-4]", "on the shared node, free cores and a free node")
    for what, other in others.items():
        ok(not other or state(other, c) == "PENDING", f"no job gets {what} that another reservation has alone")
    run("scancel -u alice", c=c)


main(shared_and_free)
