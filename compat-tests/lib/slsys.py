# SPDX-License-Identifier: Apache-2.0
"""A /sys for one node daemon: the machine's, with files of a test for hardware that the machine has not."""
import glob
import os
import shutil

import slcluster

KEPT = ("bus", "devices", "fs")


class Sys:
    def __init__(self, c, node):
        self.c, self.node, self.dir = c, node, c.path("sys", node)
        for name in KEPT:
            os.makedirs(f"{self.dir}/top/{name}")

    def put(self, path, text):
        """A file below /sys, changed in one step.  Of devices there may be those of "cpuN/cpufreq"."""
        path = self.path(path)
        os.makedirs(os.path.dirname(path), exist_ok=True)
        with open(path + ".new", "w") as f:
            f.write(f"{text}\n")
        os.rename(path + ".new", path)

    def get(self, path):
        with open(self.path(path)) as f:
            return f.read().strip()

    def path(self, path):
        return f"{self.dir}/{path}" if path.startswith("cpu") else f"{self.dir}/top/{path}"

    def start(self, env=None):
        """Start the node's daemon."""
        root = slcluster.root_of(self.c.meta["nodes"][self.node]).rstrip("/")
        binds = []
        for mine in glob.glob(f"{self.dir}/cpu*"):
            real = "/sys/devices/system/cpu/" + os.path.basename(mine)
            if not os.path.exists(f"{mine}/topology"):
                shutil.copytree(f"{real}/topology", f"{mine}/topology")
            binds.append((mine, real))
        binds += [(f"{root}/sys/{name}", f"{self.dir}/top/{name}") for name in KEPT]
        self.c.start_node(self.node, env=env, binds=[*binds, (f"{root}{self.dir}/top", "/sys")])
