# SPDX-License-Identifier: Apache-2.0
"""Small file systems of a test's own, which can be full, slow or silent."""
import atexit
import ctypes
import os
import subprocess
import tempfile

from slcluster import CLONE_NEWNS, MS_REC, libc, mount, syscall

MS_SLAVE = 1 << 19
MNT_DETACH = 2
FILLER = "filler"


def own_mounts() -> None:
    """What this process mounts from here on is seen by it and its children alone, and ends with them."""
    syscall("unshare", CLONE_NEWNS)
    mount("none", "/", None, MS_REC | MS_SLAVE)


class Disk:
    """An ext4 of its own at a directory.  The image lies in memory: what it costs is not measured."""

    def __init__(self, where: str, megabytes: int) -> None:
        self.where = where
        with tempfile.NamedTemporaryFile(dir="/dev/shm" if os.path.isdir("/dev/shm") else None) as f:
            f.truncate(megabytes << 20)
            subprocess.run(["mkfs.ext4", "-q", "-F", "-m0", "-O", "^has_journal", f.name], check=True)
            subprocess.run(["mount", "-o", "loop", f.name, where], check=True)
        os.rmdir(os.path.join(where, "lost+found"))
        os.chmod(where, 0o700)
        atexit.register(libc.umount2, where.encode(), MNT_DETACH)

    def fill(self) -> None:
        """Leave no room."""
        fd = os.open(os.path.join(self.where, FILLER), os.O_WRONLY | os.O_CREAT, 0o600)
        size, step = 0, 64 << 20
        while step >= 4096:
            try:
                os.posix_fallocate(fd, size, step)
                size += step
            except OSError:
                step //= 2
        os.close(fd)

    def free(self) -> None:
        path = os.path.join(self.where, FILLER)
        if os.path.exists(path):
            os.unlink(path)

    def slow(self, seconds: float, stall: float = 0.25) -> None:
        """Again and again nothing is written for a while.  It ends by itself, also when we do not."""
        turns = max(1, round(seconds / (stall + 0.02)))
        subprocess.Popen(["sh", "-c", f'for i in $(seq {turns}); do fsfreeze -f "$0"; sleep {stall}; '
                                      'fsfreeze -u "$0"; sleep 0.02; done', self.where],
                         start_new_session=True, stderr=subprocess.DEVNULL)


class Silent:
    """A file system at a new directory whose server never answers.  Who waits for it can be killed, as with NFS."""

    def __init__(self) -> None:
        self.fd = os.open("/dev/fuse", os.O_RDWR)
        self.where = tempfile.mkdtemp(prefix="silent-", dir=os.environ.get("SLUICE_TMP"))
        atexit.register(os.rmdir, self.where)
        syscall("mount", b"silent", self.where.encode(), b"fuse", ctypes.c_ulong(0),
                f"fd={self.fd},rootmode=40755,user_id=0,group_id=0,allow_other".encode())
        atexit.register(libc.umount2, self.where.encode(), MNT_DETACH)
        atexit.register(os.close, self.fd)

    def swallow(self, path: str) -> None:
        """From now on that file lies there."""
        os.symlink(os.path.join(self.where, os.path.basename(path)), path + ".new")
        os.rename(path + ".new", path)
