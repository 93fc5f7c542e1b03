# SPDX-License-Identifier: Apache-2.0
"""The machines below the nodes of compat-tests/crowd: they are switched off and on, and reboot."""
import contextlib
import os
import random
import shutil
import signal
import time
from collections.abc import Callable

import slcluster
from sltest import run, shared, site_program

SAVING = ("saving", "cloud")
FAILING = ("cuts", "containers", "dynamic")


def node_kill(c: slcluster.Cluster, node: str) -> None:
    """All processes of the node end at once: those that have the host name of its slurmd."""
    if not c.pid(node):
        return
    with open(f"/proc/{c.pid(node)}/ns/uts") as name:
        for how in (signal.SIGSTOP, signal.SIGSTOP, signal.SIGKILL, signal.SIGKILL):
            for pid in c.left_over():
                with contextlib.suppress(OSError):
                    if os.path.samestat(os.stat(f"/proc/{pid}/ns/uts"), os.fstat(name.fileno())):
                        os.kill(pid, how)
    c.kill(node, signal.SIGKILL)        # waits until its port is free


class Machines:
    def __init__(self, c: slcluster.Cluster, starts: dict[str, Callable[..., object]], kind: str):
        self.c, self.starts, self.kind = c, starts, kind
        self.boots: dict[str, float] = {}
        self.orders = open(shared("machines", c), "w+")
        os.chmod(self.orders.name, 0o666)
        c.write_conf(RebootProgram=site_program("reboot", 'echo on $(hostname) >>machines', c), ResumeTimeout="40", ReturnToService="2")
        if kind in SAVING:
            c.write_conf(SuspendProgram=site_program("off", 'echo off "$1" >>machines', c), SuspendTime="1", SuspendTimeout="2",
                         ResumeProgram=site_program("on", 'echo on "$1" >>machines', c), SuspendRate="0", ResumeRate="0")

    def off(self, node: str) -> None:
        self.boots.pop(node, None)
        node_kill(self.c, node)

    def boot(self, node: str, rnd: random.Random) -> None:
        self.off(node)
        self.boots[node] = time.monotonic() + 1.1 + 2 * rnd.random() ** 2       # times of boots are whole seconds

    def cut(self, rnd: random.Random) -> None:
        node = rnd.choice(list(self.starts))
        with open(self.orders.name, "a") as f:
            print("cut", node, file=f)

    def serve(self, rnd: random.Random) -> None:
        for order, names in map(str.split, self.orders.readlines()):
            for node in run(["scontrol", "show", "hostnames", names], c=self.c).out.split() if "[" in names else [names]:
                if order == "off":
                    self.off(node)
                elif order == "on" or self.c.pid(node):
                    self.boot(node, rnd)
        for node in [n for n, due in self.boots.items() if due < time.monotonic()]:
            del self.boots[node]
            if self.kind == "dynamic":
                run(["sh", "-c", f"scontrol update node={node} state=down reason=crowd; scontrol delete node={node}"], c=self.c)
            if self.kind == "containers" and rnd.random() < .5:
                shutil.rmtree(self.c.path("spool", node))
            self.starts[node](*["-b"] * (self.kind != "containers"))
