# SPDX-License-Identifier: Apache-2.0
"""A wall clock that a test sets, for programs that run with its environment (slclock.c)."""
import os
import struct
import subprocess


class Clock:
    """A clock keeps its offset in the file PATH, and its library in PATH.so."""

    def __init__(self, path: str) -> None:
        self.path, self.ahead = path, 0
        self.env = {"LD_PRELOAD": f"{path}.so", "TEST_CLOCK": path}
        subprocess.run(["cc", "-shared", "-fPIC", "-O1", os.path.join(os.path.dirname(__file__), "slclock.c"), "-o", f"{path}.so"],
                       check=True)
        os.chmod(f"{path}.so", 0o755)
        self.set(0)
        os.chmod(path, 0o644)

    def set(self, ahead: int) -> None:
        """Set the clock that many seconds ahead of the machine's."""
        self.ahead = ahead
        with open(self.path, "r+b" if os.path.exists(self.path) else "wb", buffering=0) as f:
            f.write(struct.pack("q", ahead))
