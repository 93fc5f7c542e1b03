# SPDX-License-Identifier: Apache-2.0
"""Machines with more sockets, cores and threads than this one has, as a node daemon finds them in /sys (and slcpus.c)."""
import os
import pathlib
import subprocess
from collections.abc import Iterable

SYSTEM = "/sys/devices/system"


def as_list(cpus: Iterable[int]) -> str:
    """Processors in one of the kernel's two ways."""
    return ",".join(map(str, sorted(cpus)))


def as_mask(cpus: Iterable[int]) -> str:
    """And in the other."""
    bits = sum(1 << cpu for cpu in cpus)
    return f"{bits >> 32:08x},{bits & 0xffffffff:08x}"


def files(sockets: int, cores: int, threads: int) -> dict[str, str]:
    """What stands below SYSTEM.  As on most servers the first threads of all cores come first.  A socket has two memory nodes."""
    everything, half = range(sockets * cores * threads), cores // 2 if cores % 2 == 0 else cores
    memories = range(sockets * cores // half)

    def group(size: int, number: int) -> list[int]:
        return [cpu for cpu in everything if cpu % (sockets * cores) // size == number]
    made = {f"{kind}/{name}": f"0-{some[-1]}" for kind, some in (("cpu", everything), ("node", memories)) for name in ("online", "possible", "present")}
    for cpu in everything:
        core, at = cpu % (sockets * cores), f"cpu/cpu{cpu}/topology"
        made |= {f"{at}/core_id": str(core % cores), f"{at}/physical_package_id": str(core // cores), f"cpu/cpu{cpu}/node{core // half}": ""}
        for name, cpus in (("thread_siblings", group(1, core)), ("core_siblings", group(cores, core // cores))):
            made |= {f"{at}/{name}": as_mask(cpus), f"{at}/{name}_list": as_list(cpus)}
    for node in memories:
        made |= {f"node/node{node}/cpumap": as_mask(group(half, node)), f"node/node{node}/cpulist": as_list(group(half, node)),
                 f"node/node{node}/meminfo": f"Node {node} MemTotal: 8000000 kB\nNode {node} MemFree: 8000000 kB"}
    return made


class Processors:
    """Up to 64 of them.  A daemon needs `binds`, `env` and the preloaded `library`; the directory `bound` gets a file for each process."""

    def __init__(self, directory: str, bound: str, sockets: int, cores: int, threads: int) -> None:
        top, self.library = pathlib.Path(directory, f"{sockets}x{cores}x{threads}"), os.path.join(directory, "cpus.so")
        self.binds = [(str(top), SYSTEM)]
        self.env = {"TEST_CPUS": str(sockets * cores * threads), "TEST_BOUND": bound, "HWLOC_COMPONENTS": "-x86"}
        os.makedirs(bound, exist_ok=True)
        os.chmod(bound, 0o777)
        for name, text in () if top.exists() else files(sockets, cores, threads).items():
            (top / name).parent.mkdir(parents=True, exist_ok=True)
            (top / name).write_text(text + "\n")
        if not os.path.exists(self.library):
            subprocess.run(["cc", "-shared", "-fPIC", "-O1", os.path.splitext(__file__)[0] + ".c", "-o", self.library], check=True)
