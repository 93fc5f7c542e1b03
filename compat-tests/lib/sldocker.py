# SPDX-License-Identifier: Apache-2.0
"""Machines with Debian 13 and a Docker engine each, made of namespaces, on a network of their own."""
import contextlib
import glob
import os
import shutil
import signal
import subprocess
import tempfile

from slcluster import CACHE, TOP, ip, patience
from sltest import Result, wait_for

SYSTEM = f"{CACHE}/docker-host"     # setup-stock --long makes it
IMAGE = "slurm-docker-cluster:25.05.3-dev"
ENV = {"PATH": "/usr/sbin:/usr/bin:/sbin:/bin", "HOME": "/root"}
# $1: the machine's directory, $2: its name, the rest: options of dockerd.  runc cannot work in a chroot.
BOOT = f"""set -e
cd "$1"; hostname "$2"; shift 2
mount -t overlay overlay -o lowerdir={SYSTEM},upperdir=upper,workdir=work root
mkdir -p root/var/lib/docker root/shared root/sluice
mount --bind docker root/var/lib/docker
mount --bind ../shared root/shared
mount --bind clone root/sluice
cp resolv.conf hosts root/etc
mount -t proc proc root/proc
mount -t tmpfs tmpfs root/run
mount -t sysfs sysfs root/sys
mount --rbind /sys/fs/cgroup root/sys/fs/cgroup
mount --rbind /dev root/dev
cd root; pivot_root . mnt; umount -l /mnt
exec tini -- dockerd "$@"
"""


class Machine:
    """Its disk outlasts a power cut.  It has a copy of this source in /sluice, and /shared in common with the others."""

    def __init__(self, site: "Site", name: str, address: str | None) -> None:
        self.name, self.address, self.dir = name, address, f"{site.dir}/{name}"
        self.lan, self.tag = site.tag, f"{site.tag}-{name}"
        self.process: subprocess.Popen | None = None
        self.init = ""
        for part in ("root", "upper", "work", "docker", "clone"):
            os.makedirs(f"{self.dir}/{part}")
        subprocess.run(f"contrib/source files | tar c --null -T - | tar x -C '{self.dir}/clone'", shell=True, cwd=TOP, check=True)
        with open(f"{self.dir}/hosts", "w") as f:
            f.write(f"127.0.0.1 localhost {name}\n")
        if address:         # nobody answers there, so that names fail at once
            with open(f"{self.dir}/resolv.conf", "w") as f:
                f.write(f"nameserver {address}\n")
        else:
            shutil.copy("/etc/resolv.conf", self.dir)

    def plug_in(self) -> None:
        ip([f"netns add {self.tag}"])
        ip([f"link add {self.name} type veth peer name eth0 netns {self.tag}", f"link set {self.name} master lan up"], self.lan)
        ip(["link set lo up", f"addr add {self.address}/24 dev eth0", "link set eth0 up", f"route add default via {self.address}"], self.tag)

    def boot(self) -> None:
        """A machine without an address has the network of this one, for Debian's packages, and changes nothing in it."""
        if self.address:
            self.plug_in()
        enter = ["nsenter", f"--net=/run/netns/{self.tag}"] if self.address else []
        options = [] if self.address else ["--bridge=none", "--iptables=false", "--ip-forward=false", "--ip-masq=false"]
        with open(f"{self.dir}/dockerd.log", "a") as log:
            self.process = subprocess.Popen([*enter, "unshare", "--pid", "--kill-child", "--mount", "--uts", "--ipc", "sh", "-c", BOOT,
                                             "boot", self.dir, self.name, f"--cgroup-parent=/{self.tag}", *options],
                                            stdin=subprocess.DEVNULL, stdout=log, stderr=log, env=ENV)
        self.init = wait_for(lambda: subprocess.run(["pgrep", "-P", str(self.process.pid), "tini"], capture_output=True, text=True).stdout.strip())
        if not self.init or not wait_for(lambda: self.sh("docker info").rc == 0, 90):
            with open(f"{self.dir}/dockerd.log", errors="replace") as log:
                raise RuntimeError(f"{self.name} does not boot: {log.read()[-1500:]}")

    def power_cut(self) -> None:
        """Its link goes first, so nobody hears that its connections end."""
        if self.address and os.path.exists(f"/run/netns/{self.tag}"):
            ip([f"link del {self.name}"], self.lan)
            ip([f"netns del {self.tag}"])
        if self.process:
            with contextlib.suppress(ProcessLookupError):
                os.kill(int(self.init or self.process.pid), signal.SIGKILL)
            self.process.wait()
        self.process, self.init = None, ""
        for top in glob.glob(f"/sys/fs/cgroup/{self.tag}") + glob.glob(f"/sys/fs/cgroup/*/{self.tag}"):
            for group, _, _ in os.walk(top, topdown=False):
                with contextlib.suppress(OSError):
                    os.rmdir(group)

    def sh(self, text: str, timeout: float = 180) -> Result:
        """A command of root's, in /sluice."""
        return Result(subprocess.run(["nsenter", "-t", self.init, "-a", "-W", "/sluice", "sh", "-c", text], stdin=subprocess.DEVNULL,
                                     capture_output=True, text=True, errors="replace", timeout=timeout * patience(), env=ENV))

    def path(self, name: str) -> str:
        """Where a file of its /sluice is from here."""
        return f"{self.dir}/clone/{name}"


class Site(contextlib.AbstractContextManager):
    """Machines that end with it."""

    def __init__(self) -> None:
        self.dir = tempfile.mkdtemp(prefix="docker-", dir="/var/tmp")      # Docker's layers need a plain file system
        self.tag = f"sluice-{os.getpid()}"
        self.machines: list[Machine] = []
        os.mkdir(f"{self.dir}/shared")
        os.chmod(f"{self.dir}/shared", 0o1777)
        ip([f"netns add {self.tag}"])
        ip(["link add lan type bridge", "link set lan up"], self.tag)

    def machine(self, name: str, address: str | None = None) -> Machine:
        self.machines.append(Machine(self, name, address))
        self.machines[-1].boot()
        return self.machines[-1]

    def __exit__(self, *_: object) -> None:
        for machine in self.machines:
            machine.power_cut()
        ip([f"netns del {self.tag}"])
        shutil.rmtree(self.dir, ignore_errors=True)
