# SPDX-License-Identifier: Apache-2.0
"""Controllers without a shared disk: each with a state directory of its own, and an engine."""
import glob
import os
import pwd
import re
import shutil
import signal
import subprocess
import threading
import time
from collections.abc import Iterator
from contextlib import contextmanager
from typing import Any

import slcluster
import slframe
from slctlds import HOSTS
from sltest import ADDR, new_cluster, ok, run, same, shared, slurp, wait_for

NAMES = tuple(slcluster.CTLDS)          # slurmctld, slurmctld2, slurmctld3


class Group:
    """One to three controllers, and an engine with a member a host.

    Each sees {dir}/state, {dir}/run and {dir}/engine as its own directories: one slurm.conf
    serves all."""

    def __init__(self, count: int = 3, members: int | None = None, site: dict[str, str] | None = None, **conf: str | None) -> None:
        self.names = NAMES[:count]
        self.keys = ""                  # a directory: members have certificates
        self.env: dict[str, dict[str, str]] = {}        # of the slurmctld on a host
        self.programs: dict[str, str] = {}              # controllers that run another slurmctld than ours
        self.members = "abc"[:members or count]
        words = ",".join(filter(None, ("replicate={dir}/engine/client:1", conf.pop("words", None))))
        self.c = new_cluster(extra="".join(HOSTS.splitlines(True)[:count]), third=True, start=False, **(site or {}),
                             conf={"ControlMachine": None, "ControlAddr": None, "MessageTimeout": "10",
                                   "SlurmctldParameters": words, **conf})
        self.c.net_up()
        self.c.start_munge()
        shutil.copy(f"{slcluster.TOP}/contrib/sluice-engine", self.c.path("sbin"))

    def own(self, what: str, host: str) -> str:
        """A directory of SlurmUser's that only this host sees as {dir}/what."""
        d = self.c.path(f"{what}-{host}")
        slurm = pwd.getpwnam("slurm")
        for p in (d, self.c.path(what)):
            os.makedirs(p, mode=0o700, exist_ok=True)
            os.chown(p, slurm.pw_uid, slurm.pw_gid)
        return d

    # ------------------------------------------------------------ the engine

    def member(self, host: str, *args: str) -> dict[str, Any]:
        """How to run sluice-engine there, for Cluster.spawn."""
        env = {"SLUICE_ENGINE_CONF": "/dev/null", "ENGINE_NAME": host,
               "ENGINE_MEMBERS": " ".join(f"{h}={ADDR[h]}" for h in self.members),
               "ENGINE_DIR": self.c.path("engine"), "ENGINE_HEARTBEAT": "100", "ENGINE_ELECTION": "1000",
               **({"ENGINE_KEYS": self.keys} if self.keys else {"ENGINE_PLAIN": "yes"})}
        return dict(release="22.05", host=host, hostname=f"engine-{host}", user="slurm", env=env,
                    argv=[self.c.path("sbin", "sluice-engine"), *args],
                    binds=[(self.own("engine", host), self.c.path("engine"))])

    def start_member(self, host: str, how: str = "start") -> None:
        if not self.c.pid(f"engine-{host}"):
            self.c.spawn(f"engine-{host}", **self.member(host, how))

    def make_keys(self) -> None:
        """From now on members have certificates."""
        above = self.own("keys", "all")
        subprocess.run([self.c.path("sbin", "sluice-engine"), "keys", *self.members], check=True, cwd=above,
                       env={**os.environ, **self.member("a")["env"]}, stdout=subprocess.DEVNULL, user="slurm")
        self.keys = f"{above}/engine-keys"

    def start_engine(self) -> None:
        for h in self.members:
            self.start_member(h)

    def kill_member(self, host: str, sig: int = signal.SIGKILL) -> None:
        self.c.kill(f"engine-{host}", sig)

    # ------------------------------------------------------------ controllers

    def argv(self, name: str, *flags: str) -> dict[str, Any]:
        """How to run our slurmctld as this controller, for Cluster.spawn."""
        host = slcluster.CTLDS[name]
        return dict(release="ours", host=host, hostname=name, user="slurm",
                    argv=[self.programs.get(name) or self.c.program("ours", "slurmctld"), *flags],
                    env=self.env.get(host),
                    binds=[(self.own(d, host), self.c.path(d)) for d in ("engine", "state", "run")])

    def start(self, name: str, *flags: str) -> None:
        if not self.c.pid(name):
            self.c.spawn(name, **self.argv(name, "-D", "-L", self.c.path("log", f"{name}.log"), *flags))

    def command(self, name: str, *flags: str, timeout: float = 60) -> tuple[bool, str]:
        """Run slurmctld with an option that ends by itself: did it succeed, and what it printed."""
        return self.finish(self.argv(name, *flags), timeout)

    def finish(self, what: dict[str, Any], timeout: float = 60) -> tuple[bool, str]:
        tag = f"command-{time.monotonic_ns()}"
        pid = self.c.spawn(tag, **what)
        end = time.monotonic() + timeout
        while time.monotonic() < end:
            done, status = os.waitpid(pid, os.WNOHANG)
            if done:
                return status == 0, slurp(self.c.path("out", tag))
            time.sleep(0.05)
        os.kill(pid, signal.SIGKILL)
        os.waitpid(pid, 0)
        return False, slurp(self.c.path("out", tag)) + f"[no end after {timeout} s]"

    def printed(self) -> str:
        """What all commands have printed so far."""
        return "".join(slurp(p) for p in glob.glob(self.c.path("out", "command-*")))

    def found(self, name: str) -> None:
        """Begin a history; on a busy machine the members take their time to agree."""
        last = [""]

        def once() -> bool:
            good, last[0] = self.command(name, "--found")
            return good
        ok(wait_for(once, 180, 1), "slurmctld --found", last[0])

    def readyz(self, name: str) -> str:
        """A controller's answer to GET /readyz, in one line."""
        try:
            with slframe.connect(self.c, slcluster.CTLDS[name], 6817, timeout=20) as s:
                s.sendall(b"GET /readyz HTTP/1.1\r\nHost: x\r\nConnection: close\r\n\r\n")
                return " ".join(b"".join(iter(lambda: s.recv(65536), b"")).decode().split())
        except OSError as e:
            return str(e)

    def log(self, name: str) -> str:
        return slurp(self.c.path("log", f"{name}.log"))

    def term(self, name: str) -> int:
        """The last one in which this controller took control; 0: it never did."""
        text = self.log(name)
        at = text.rfind("(term ", 0, max(text.rfind("Running as primary controller"), 0))
        return int(text[at + 6:at + 30].split(")")[0]) if at >= 0 else 0

    def leader(self) -> str:
        """Who took control last, and lives."""
        last = max(self.names, key=self.term)
        return last if self.term(last) and self.c.pid(last) else ""

    def wait_leader(self, but: str = "", timeout: float = 60) -> str:
        wait_for(lambda: self.leader() not in ("", but), timeout)
        return self.leader()

    def wait_follower(self, name: str, timeout: float = 60) -> bool:
        """What this controller says last of itself is that it follows."""
        def follows() -> bool:
            text = self.log(name)
            return text.rfind("running in background mode") > text.rfind("Running as primary controller")
        return bool(wait_for(follows, timeout))

    def wait_answer(self, timeout: float = 60) -> bool:
        return bool(wait_for(lambda: run("sinfo -h", c=self.c, timeout=20).rc == 0, timeout))

    def wait_copies(self, timeout: float = 90) -> bool:
        """Every controller has the state: one that has not fetched it yet cannot lead."""
        def have() -> bool:
            text = self.command(self.names[0], "--members")[1]
            return len(re.findall(r"(?m)^slurmctld\d? +(?:leader|follower) +entry [1-9]", text)) == len(self.names)
        return bool(wait_for(have, timeout, .5))

    def take_over(self, but: str) -> None:
        """scontrol takeover: the first after the primary that is not the leader."""
        place = next(i for i, n in enumerate(self.names) if i and n != but)
        run(f"scontrol takeover {place}", c=self.c)

    # ------------------------------------------------------------ links

    @contextmanager
    def second_replaced_at(self, when: float) -> Iterator[None]:
        """The second controller leads, makes an entry at that time and stands still.  The body runs while the first leads."""
        pid, member = self.c.pid("slurmctld2"), self.c.pid(f"engine-{slcluster.CTLDS['slurmctld2']}")
        time.sleep(max(0, when - .2 - time.time()))
        os.kill(member, signal.SIGSTOP)
        time.sleep(.6)
        os.kill(pid, signal.SIGSTOP)
        os.kill(member, signal.SIGCONT)
        try:
            same(self.wait_leader(but="slurmctld2"), "slurmctld", "the first takes the lead")
            yield
        finally:
            os.kill(pid, signal.SIGCONT)
        ok(self.wait_follower("slurmctld2"), "the old leader follows")
        time.sleep(1)

    def lose(self, sender: str, receiver: str, yes: bool = True) -> None:
        """What one host sends to the other is lost without a word, or arrives again."""
        entry = ["replace", ADDR[receiver], "lladdr", "02:00:00:00:00:01", "nud", "permanent"] if yes \
            else ["del", ADDR[receiver]]
        subprocess.run(["ip", "-n", self.c.netns(sender), "neigh", *entry, "dev", f"v{receiver}"], check=yes,
                       stderr=subprocess.DEVNULL)

    def cut(self, host: str, yes: bool = True) -> None:
        """This host and all others hear nothing of each other."""
        for other in set("abc") - {host}:
            self.lose(host, other, yes)
            self.lose(other, host, yes)


class Load(threading.Thread):
    """A user who submits one job after the other, and notes what he was told."""

    def __init__(self, g: Group) -> None:
        super().__init__()
        self.g, self.ids, self.refused, self.ending, self.host = g, [], [], False, "a"

    def run(self) -> None:
        while not self.ending:
            r = run(["sbatch", "--parsable", "-p", "normal", "-o", "/dev/null", "--wrap",
                     "echo $SLURM_JOB_ID >> ran"], c=self.g.c, user="alice", host=self.host, timeout=90)
            if r.rc == 0:
                self.ids.append(int(r.out))
            else:
                self.refused.append(r.err.strip())
            time.sleep(0.2)

    def more(self, count: int, timeout: float = 90) -> bool:
        """So many more jobs are acknowledged."""
        want = len(self.ids) + count
        return bool(wait_for(lambda: len(self.ids) >= want, timeout))


def start_three() -> Group:
    g = Group(3)
    g.start_engine()
    g.found("slurmctld")
    for n in g.names:
        g.start(n)
    ok(g.wait_leader() and g.wait_answer() and g.wait_copies(), "one leads", *(g.log(n) for n in g.names))
    ok(wait_for(lambda: all("HTTP/1.1 204" in g.readyz(n) for n in g.names), 60), "/readyz of all is well",
       *(g.readyz(n) for n in g.names))
    good, text = g.command("slurmctld2", "--members")
    same([len(re.findall(rf"(?m)^slurmctld.* {role} ", text)) for role in ("leader", "follower")], [1, 2],
         "slurmctld --members lists them", text)
    for n in ("c1", "c2", "c3", "c4"):
        g.c.start_node(n)
    g.c.wait_idle(90, ("c1", "c2", "c3", "c4"))
    return g


def check_history(g: Group, load: Load, stays: str = "") -> None:
    same(len(set(load.ids)), len(load.ids), "no id was given out twice")
    ok(wait_for(lambda: run("squeue -h -o %i", c=g.c).out.strip() == stays, 180, 1), "all jobs end", run("squeue", c=g.c).out)
    ran = [int(x) for x in slurp(shared("ran", g.c)).split()]
    same(sorted(set(load.ids) - set(ran)), [], "every acknowledged job ran")
    same(sorted({x for x in ran if ran.count(x) > 1}), [], "none ran twice")
