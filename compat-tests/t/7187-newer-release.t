#!/usr/bin/env python3
# SPDX-License-Identifier: Apache-2.0
"""The released 26.11 has other layouts under a number that we know: its users and the log are told why nothing happens."""
# own
# once
import os
import sys

sys.path.insert(0, os.path.join(os.path.dirname(os.path.realpath(__file__)), "..", "lib"))
from slframe import NUMBER, Header, ask, frame, types  # noqa: E402
from sltest import DAEMONS, main, new_cluster, ok, same, skip, slurp, wait_for  # noqa: E402

INCOMPATIBLE = 1005


def other_layout():
    if DAEMONS != "ours":
        return skip("a request of 26.11", "stock refuses the number itself")
    c = new_cluster(nodes=[])

    def answer(release):
        got, _ = ask(c, frame(c, NUMBER[release], types()["REQUEST_SUBMIT_BATCH_JOB"][0], bytes(40)))
        return Header(got).rc if got else None

    same(answer("26.11"), INCOMPATIBLE, "a job that cannot be read is refused for its release")
    ok(wait_for(lambda: "released Slurm 26.11 are not served" in slurp(c.path("log", "slurmctld.log"))), "the log names the cause")
    same(answer("26.05"), None, "in a release that we serve it is damaged, and gets no answer, as from stock")


main(other_layout)
