# SPDX-License-Identifier: Apache-2.0
"""Throw-away copies of a Debian that has Slurm, and our packages in them."""
import glob
import os
import shutil
import subprocess
import tempfile

from slcluster import TOP
from sltest import ok

CACHE = os.environ.get("SLUICE_CACHE", "/var/cache/sluice")
RELEASES = os.environ.get("SLUICE_DEBIAN", "bookworm trixie").split()
PACKAGES = "sluice-slurm{ctld,d,dbd}_*.deb"


class Tree:
    """A root directory over SLUICE_CACHE/RELEASE: what is changed in it is gone at its end."""

    def __init__(self, release):
        self.release = release
        self.base = tempfile.mkdtemp(prefix=f"{release}-", dir=os.environ.get("SLUICE_TMP"))
        self.path = f"{self.base}/tree"
        for d in ("tree", "upper", "work"):
            os.mkdir(f"{self.base}/{d}")
        subprocess.run(["mount", "-t", "overlay", "overlay", "-o", f"lowerdir={CACHE}/{release},"
                        f"upperdir={self.base}/upper,workdir={self.base}/work", self.path], check=True)

    def __enter__(self):
        shutil.copy("/etc/resolv.conf", f"{self.path}/etc/resolv.conf")
        self.write("/usr/sbin/policy-rc.d", "#!/bin/sh\nexit 101\n", 0o755)
        self.write("/etc/dpkg/dpkg.cfg.d/throw-away", "force-unsafe-io\n")
        self.write("/etc/hosts", "127.0.0.1 localhost\n")
        subprocess.run(["mount", "-t", "proc", "proc", f"{self.path}/proc"], check=True)
        return self

    def __exit__(self, *_):
        # Lazily: somebody who looks into it must not keep it in place while it is removed.
        subprocess.run(["umount", "-l", f"{self.path}/proc"], stderr=subprocess.DEVNULL)
        subprocess.run(["umount", "-l", self.path])
        shutil.rmtree(self.base, ignore_errors=True)

    def write(self, path, text, mode=0o644):
        with open(self.path + path, "w") as f:
            f.write(text)
        os.chmod(self.path + path, mode)

    def read(self, path):
        with open(self.path + path) as f:
            return f.read()

    def sh(self, text, timeout=1800):
        """A root's command in the tree; (exit status, what it said)."""
        p = subprocess.run(["chroot", self.path, "bash", "-c", text], stdin=subprocess.DEVNULL,
                           stdout=subprocess.PIPE, stderr=subprocess.STDOUT, text=True, errors="replace",
                           timeout=timeout, env={"PATH": "/usr/sbin:/usr/bin:/sbin:/bin", "HOME": "/root",
                                                 "DEBIAN_FRONTEND": "noninteractive"})
        return p.returncode, p.stdout

    def well(self, text, name):
        rc, said = self.sh(text)
        return ok(rc == 0, f"{self.release}: {name}", text, f"exit {rc}", "\n".join(said.splitlines()[-20:]))

    def lists(self):
        """With Debian's security updates, as an installed system has them: Debian 12 has clang 22 only there."""
        mirror = self.read("/etc/apt/sources.list").split()[1].rstrip("/")
        if self.release == "bookworm":
            self.write("/etc/apt/sources.list.d/security.list", f"deb {mirror}-security bookworm-security main\n")
        return self.well("apt-get -qq -o Acquire::Check-Valid-Until=false update", "Debian's lists")

    def source(self):
        """This commit, in /src."""
        subprocess.run(["git", "-c", f"safe.directory={TOP}/.git", "clone", "-q", "--no-hardlinks",
                        f"file://{TOP}", f"{self.base}/src"], check=True)
        shutil.move(f"{self.base}/src", f"{self.path}/src")

    def packages(self):
        """Those of this commit in /debs, built here once for all tests, and in /newer the same as a later
        version.  SLUICE_DEBS=DIR has some in a folder for each release."""
        kept = os.path.join(os.environ.get("SLUICE_DEBS") or os.environ.get("SLUICE_TMP") or self.base,
                            f"debs-{self.release}")
        os.makedirs(f"{self.path}/debs")
        if not self.lists():
            return False
        if not glob.glob(f"{kept}/sluice-*.deb"):
            self.source()
            if not self.well("apt-get -qq -y install --no-install-recommends make git && cd /src && make deb",
                             "make deb on a Debian that has no compiler"):
                return False
            os.makedirs(kept, exist_ok=True)
            for f in glob.glob(f"{self.path}/src/build/deb/sluice-*.deb"):
                shutil.copy(f, kept)
        for f in glob.glob(f"{kept}/sluice-*.deb"):
            shutil.copy(f, f"{self.path}/debs")
        return self.well(f"mkdir /newer && cd /newer && for f in /debs/{PACKAGES}; do "
                         "dpkg-deb -R $f x && sed -i 's/^Version: .*/&.1/' x/DEBIAN/control && "
                         "dpkg-deb -b x new-$(basename $f) && rm -r x || exit 1; done", "a later version")
