#!/usr/bin/env python3
# SPDX-License-Identifier: Apache-2.0
"""Rare branches of stock's rules come out the same here: the scenes of twin.d/rules."""
import os
import subprocess
import sys

sys.path.insert(0, os.path.join(os.path.dirname(os.path.realpath(__file__)), "..", "lib"))
from sltest import OURS, REL, TOP, main, same, skip  # noqa: E402

# own
# takes 700
# limit 3300


def rules():
    if not OURS or REL != "26.05":
        return skip("the rules", "stock 26.05 is their measure")
    played = subprocess.run(["./twin", "--play=twin.d/rules", "--jobs=3"], cwd=f"{TOP}/compat-tests", capture_output=True, text=True)
    same(played.returncode, 0, "no scene of rules differs", played.stdout, played.stderr)


main(rules)
