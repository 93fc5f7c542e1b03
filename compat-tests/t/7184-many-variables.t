#!/usr/bin/env python3
# SPDX-License-Identifier: Apache-2.0
"""The controller's programs run for a job with more SPANK variables than execve(2) takes."""
# own
# once
import os
import sys

sys.path.insert(0, os.path.join(os.path.dirname(os.path.realpath(__file__)), "..", "lib"))
import slcall  # noqa: E402
from sltest import OURS, REL, main, new_cluster, run, same, shared, site_program, skip, slurp, wait_end  # noqa: E402

PROGRAMS = ("PrologSlurmctld", "EpilogSlurmctld", "MailProg")


def programs_run() -> None:
    if not OURS:
        return skip("many variables", "Slurm does not limit them")
    c = new_cluster(start=False, conf={key: "{dir}/shared/" + key for key in PROGRAMS})
    if not slcall.build(REL, shared("call", c)):
        return skip("many variables", "no headers of this release")
    for key in PROGRAMS:
        site_program(key, f'echo "$SLURM_JOB_USER $SPANK_A" > {key}.out', c)
    c.start()
    mail_at_end = 2
    said = run([shared("call", c), "submit", "script=#!/bin/sh\n", "std_out=/dev/null", f"mail_type={mail_at_end}", "spank=300000"],
               c=c, user="alice")
    same(wait_end(said.out.split()[1], c=c), "COMPLETED", "the job runs")
    for key in PROGRAMS:
        same(slurp(shared(f"{key}.out", c), 10), "alice 1\n", f"{key} has run, with its own variables and the first of the others")


main(programs_run)
