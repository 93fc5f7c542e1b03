# SPDX-License-Identifier: Apache-2.0
"""A program that calls libslurm directly (slcall.c), built with the headers and the library of a release."""
import os
import subprocess
import tempfile

import slcluster


def build(release: str, path: str) -> bool:
    """Write the program there; False where the release's headers are not installed."""
    prefix = slcluster.prefix_of(release) or os.path.join(slcluster.root_of(release), "usr")
    library = next((name for name in (f"{prefix}/lib/{os.uname().machine}-linux-gnu/libslurm.so", f"{prefix}/lib/libslurm.so")
                    if os.path.exists(name)), None)
    if not library:
        return False
    with tempfile.TemporaryDirectory() as headers:      # Slurm's alone: the C library is this machine's
        os.symlink(f"{prefix}/include/slurm", f"{headers}/slurm")
        subprocess.run(["cc", "-Wall", "-I", headers, os.path.join(os.path.dirname(__file__), "slcall.c"), library, "-o", path,
                        "-Wl,--allow-shlib-undefined", f"-Wl,-rpath,{os.path.dirname(library)}"], check=True)
    os.chmod(path, 0o755)
    return True
