#!/usr/bin/env python3
# SPDX-License-Identifier: Apache-2.0
"""A site that has swapped only its controller, or only its nodes, beside one that is all stock."""
# own
# takes 70
# limit 900
import os
import subprocess
import sys

TESTS = os.path.dirname(os.path.dirname(os.path.realpath(__file__)))
sys.path.insert(0, f"{TESTS}/lib")
from sltest import DAEMONS, REL, VER, main, same, skip  # noqa: E402


def halves():
    if DAEMONS != "ours" or VER < (24, 11):
        return skip("all", "it takes our daemons, and a release with step managers")
    for daemons in [f"{REL},slurmd=ours"] + [f"ours,slurmd={REL}"] * (REL == "26.05"):
        twin = subprocess.run(["./twin", f"--release={REL}", f"--beside={daemons}", "--play=twin.d/halves"], cwd=TESTS,
                              capture_output=True, text=True)
        same(twin.returncode, 0, f"{daemons}: nothing differs", twin.stdout, twin.stderr)


main(halves)
