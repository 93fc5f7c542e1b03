# SPDX-License-Identifier: Apache-2.0
"""Programs of earlier commits, for tests of upgrades: built once and kept."""
import fcntl
import os
import re
import shutil
import subprocess
import tarfile
import tempfile

from slcluster import CACHE, TOP

PROGRAMS = ("slurmd", "slurmstepd")
CONTROLLER = ("slurmctld",)
# One for each way in which slurmd and slurmstepd have talked; the last is the release before.
COMMITS = ("f875af5", "866f9f9", "47725ab")


def known(commit: str) -> bool:
    """Has this checkout that commit?  Copies without history, or with a short one, have not."""
    git = ["git", "-c", f"safe.directory={TOP}", "-C", TOP, "cat-file", "-e", f"{commit}^{{commit}}"]
    try:
        return subprocess.run(git, capture_output=True, check=False).returncode == 0
    except FileNotFoundError:
        return False


def programs(commit: str, which: tuple[str, ...] = PROGRAMS) -> str:
    """The directory with these programs of that commit."""
    if not re.fullmatch(r"[0-9a-f]{7,40}", commit):
        raise ValueError(commit)
    out = os.path.join(CACHE, "nodes" if which == PROGRAMS else "-".join(which), commit)
    if os.path.isdir(out):
        return out
    os.makedirs(os.path.dirname(out), exist_ok=True)
    with open(out + ".lock", "w", encoding="ascii") as lock:
        fcntl.flock(lock, fcntl.LOCK_EX)
        if not os.path.isdir(out):
            build(commit, out, which)
    return out


def build(commit: str, out: str, which: tuple[str, ...]) -> None:
    with tempfile.TemporaryDirectory(prefix="sl-old-") as d:
        with subprocess.Popen(["git", "-c", f"safe.directory={TOP}", "-C", TOP, "archive", commit],
                              stdout=subprocess.PIPE) as git:
            with tarfile.open(fileobj=git.stdout, mode="r|") as tar:
                tar.extractall(d)
        env = {k: v for k, v in os.environ.items() if not k.startswith("MAKE") and k not in ("MFLAGS", "WERROR")}
        if "CCACHE_BASEDIR" in env:
            env["CCACHE_BASEDIR"] = d
        made = subprocess.run(["make", "-s", "-C", d, f"-j{os.cpu_count()}", *(f"build/sbin/{p}" for p in which)],
                              env=env, capture_output=True, text=True, check=False)
        if made.returncode:
            raise RuntimeError(f"{commit} does not build: {made.stderr[-2000:]}")
        new = out + ".new"
        shutil.rmtree(new, ignore_errors=True)
        os.mkdir(new)
        for p in which:
            shutil.copy(f"{d}/build/sbin/{p}", new)
        os.rename(new, out)
