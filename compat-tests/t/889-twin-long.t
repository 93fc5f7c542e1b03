#!/usr/bin/env python3
# SPDX-License-Identifier: Apache-2.0
"""The same as 889-twin, many commands in each area, every day others (SLUICE_SEED, SLUICE_COUNT)."""
import os
import subprocess
import sys
import time

sys.path.insert(0, os.path.join(os.path.dirname(os.path.realpath(__file__)),
                                "..", "lib"))
from sltest import REL, STOCK, TOP, main, same  # noqa: E402

# own
# long
# limit 36000


def twin() -> None:
    seed = os.environ.get("SLUICE_SEED", time.strftime("%Y%m%d"))
    said = subprocess.run([f"{TOP}/compat-tests/twin", f"--release={REL}", f"--beside={REL if STOCK else 'ours'}",
                           "--jobs=6", f"--seed={seed}", f"--count={os.environ.get('SLUICE_COUNT', '300')}"],
                          capture_output=True, text=True)
    same(said.returncode, 0, f"nothing differs that is not in twin.d/known.py, seed {seed}", said.stdout, said.stderr)


main(twin)
