#!/usr/bin/env python3
# SPDX-License-Identifier: Apache-2.0
"""Rules that lift, hide or follow each other come out as in stock: the scenes of twin.d/together, corners, branches and lives."""
import os
import subprocess
import sys

sys.path.insert(0, os.path.join(os.path.dirname(os.path.realpath(__file__)), "..", "lib"))
from sltest import OURS, REL, TOP, main, same, skip  # noqa: E402

# own
# takes 900
# limit 2700


def scenes():
    if REL != "26.05" or not OURS:
        return skip("the scenes", "they compare ours with 26.05")
    for name in ("together", "corners", "branches", "lives"):
        said = subprocess.run(["./twin", f"--play=twin.d/{name}", "--jobs=3"], cwd=f"{TOP}/compat-tests", capture_output=True, text=True)
        same(said.returncode, 0, f"no scene of {name} differs", said.stdout, said.stderr)


main(scenes)
