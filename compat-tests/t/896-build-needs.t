#!/usr/bin/env python3
# SPDX-License-Identifier: Apache-2.0
"""apt can install what "make deb" asks for on a machine that has nothing yet."""
# own
# once
import os
import shutil
import subprocess
import sys
import tempfile

sys.path.insert(0, os.path.join(os.path.dirname(os.path.realpath(__file__)), "..", "lib"))
from sltest import TOP, main, ok, same, skip  # noqa: E402


def needs():
    if not shutil.which("dpkg-checkbuilddeps"):
        return skip("all", "dpkg-dev is not installed")
    with tempfile.TemporaryDirectory() as empty:
        open(f"{empty}/status", "x").close()

        def simulated(*packages):
            return subprocess.run(["apt-get", "-s", "-o", f"Dir::State::status={empty}/status", "-o", "Dir::Cache::pkgcache=",
                                   "--no-install-recommends", "install", *packages], capture_output=True, text=True)
        names = subprocess.check_output([f"{TOP}/contrib/debian/needs", f"--admindir={empty}"], text=True,
                                        env=os.environ | {"LC_ALL": "C.UTF-8", "LANGUAGE": "de"}).split()
        ok({"build-essential", "libmunge-dev"} <= set(names), "what is missing is found, in any language", names)
        if simulated("make").returncode:
            return skip("apt takes the list", "apt has no lists of packages")
        apt = simulated(*names)
        same(apt.returncode, 0, "apt takes the list", names, apt.stderr)


main(needs)
