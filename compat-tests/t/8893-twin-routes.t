#!/usr/bin/env python3
# SPDX-License-Identifier: Apache-2.0
"""A job gets the same, and meets the same limits, by every route: the scenes of twin.d/routes, edges, claims, choices and pinned, beside stock."""
import os
import subprocess
import sys

sys.path.insert(0, os.path.join(os.path.dirname(os.path.realpath(__file__)), "..", "lib"))
from sltest import OURS, REL, TOP, main, same, skip  # noqa: E402

# own
# takes 500
# limit 2700


def routes():
    if not OURS or REL != "26.05":
        return skip("the routes", "stock 26.05 is their measure")
    for name in ("routes", "edges", "claims", "choices", "pinned"):
        played = subprocess.run([f"{TOP}/compat-tests/twin", f"--play={TOP}/compat-tests/twin.d/{name}", "--jobs=3"], capture_output=True, text=True)
        same(played.returncode, 0, f"no scene of {name} differs", played.stdout, played.stderr)


main(routes)
