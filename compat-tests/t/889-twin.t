#!/usr/bin/env python3
# SPDX-License-Identifier: Apache-2.0
"""Ordinary commands, drawn at random, show people what stock shows them (compat-tests/twin).

With stock daemons the other cluster is stock, too: twin itself must find nothing there."""
import os
import subprocess
import sys

sys.path.insert(0, os.path.join(os.path.dirname(os.path.realpath(__file__)),
                                "..", "lib"))
from sltest import REL, STOCK, TOP, like, main, same  # noqa: E402

# own
# takes 500
# limit 1800


SCENES = {"26.05": "mended", "22.05": "older"}


def twin() -> None:
    said = subprocess.run([f"{TOP}/compat-tests/twin", f"--release={REL}", f"--beside={REL if STOCK else 'ours'}",
                           *([f"--play={TOP}/compat-tests/twin.d/{SCENES[REL]}", "--jobs=4"] if REL in SCENES else []),
                           "--area=depend,arrays", "--seed=1", "--count=15", "--seconds=20"], capture_output=True, text=True)
    same(said.returncode, 0, "nothing differs that is not in twin.d/known.py", said.stdout, said.stderr)
    like(said.stdout, r"arrays: 15 commands", "all commands were typed")


main(twin)
