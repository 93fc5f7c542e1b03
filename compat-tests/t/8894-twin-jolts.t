#!/usr/bin/env python3
# SPDX-License-Identifier: Apache-2.0
"""Users notice no crash and no reconfigure: the scenes of twin.d/jolts, beside a cluster that is left in peace."""
import pathlib
import subprocess
import sys

HERE = pathlib.Path(__file__).resolve().parents[1]
sys.path.insert(0, str(HERE / "lib"))
from sltest import OURS, REL, main, same, skip  # noqa: E402

# own
# takes 150
# limit 1200


def jolts():
    for jolt in ("crash", "reconfigure", "nodes", "accounts", "joiner"):
        if OURS and REL == "26.05":
            twin = subprocess.run(["./twin", f"--jolt={jolt}", "--play=twin.d/jolts"], cwd=HERE, capture_output=True, text=True)
            same(twin.returncode, 0, f"{jolt} after every command changes nothing", twin.stdout, twin.stderr)
        else:
            skip(jolt, "both clusters are ours, with the newest clients")


main(jolts)
