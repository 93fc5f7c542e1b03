#!/usr/bin/env python3
# SPDX-License-Identifier: Apache-2.0
"""compat-tests/crowd at several kinds of site, every day with another seed (SLUICE_SEED)."""
# own
# once
# long
# limit 3600
import os
import subprocess
import sys
import time

sys.path.insert(0, os.path.join(os.path.dirname(os.path.realpath(__file__)), "..", "lib"))
from sltest import DAEMONS, TOP, main, same, skip  # noqa: E402

SITES = ("--restart slurmctld --restart c1",
         "--controllers replicated --restart slurmctld --restart slurmctld2 --kill --conf PrologFlags=Contain",
         "--controllers alone --auth slurm --conf AccountingStoragePass= --restart c2",
         "--crashes",
         "--machines dynamic",
         "--machines saving --restart slurmctld",
         "--rough --conf PreemptType=preempt/partition_prio --conf PreemptMode=REQUEUE")


def crowds():
    if DAEMONS != "ours":
        return skip("a crowd", "stock fails commands in it")
    seed = os.environ.get("SLUICE_SEED", time.strftime("%Y%m%d"))
    for site in SITES:
        said = subprocess.run([f"{TOP}/compat-tests/crowd", "--seconds=60", f"--seed={seed}", *site.split()], capture_output=True, text=True,
                              env={**os.environ, "SLUICE_CLIENT": "26.05"})
        same(said.returncode, 0, f"seed {seed}: {site}", said.stdout, said.stderr)


main(crowds)
