# SPDX-License-Identifier: Apache-2.0
"""What may happen to the hosts of several controllers, one fault after the other."""
import os
import random
import shutil
import signal
import threading
import time
from collections.abc import Callable

import slcluster
from slclock import Clock
from sldisks import Disk
from slgroup import Group
from sltest import wait_for

Heal = Callable[[], object]
HOUR = 3600
FETCHED = "fetched one from another controller"


class Faults:
    """Each kind is a method: it lets the fault happen on a host, and returns what ends it."""

    # How often each is drawn
    WEIGHTS = {"controller": 4, "member": 2, "both": 2, "controllers": 2, "cut": 2, "deaf": 2, "mute": 2,
               "frozen": 3, "frozen_member": 2, "state_lost": 2, "late_copy": 1, "only_copy": 1, "burst": 3,
               "passed": 1, "full_state": 2, "full_member": 2, "slow_state": 1, "slow_member": 2, "clock": 2,
               "new_member": 1}

    def __init__(self, g: Group, seed: int, kinds: str = "") -> None:
        self.g, self.dice = g, random.Random(seed)
        self.name_of = {h: n for n, h in slcluster.CTLDS.items()}
        self.kinds = kinds.split(",") if kinds else [k for k, n in self.WEIGHTS.items() for _ in range(n)]
        self.disks: dict[tuple[str, str], Disk] = {}
        self.let_go: Callable[[], None] = lambda: None  # release many jobs at once
        self.off: list[tuple[str, float, float, int]] = []      # host, from and until when, seconds

    def make_disks(self) -> None:
        """Before anything runs: each state and each member on a file system of its own."""
        for what, size in (("state", 600), ("engine", 400)):
            for host in self.g.members:
                self.disks[what, host] = Disk(self.g.own(what, host), size)
                self.g.own(what, host)          # it belongs to SlurmUser, too

    def start(self) -> None:
        for h in self.g.members:
            self.g.start_member(h)
        for n in self.g.names:
            self.g.start(n)

    # ------------------------------------------------------------ programs that end

    def controller(self, host: str) -> Heal:
        self.g.c.kill(self.name_of[host], signal.SIGKILL)
        return self.start

    def member(self, host: str) -> Heal:
        self.g.kill_member(host)
        return self.start

    def both(self, host: str) -> Heal:
        self.g.kill_member(host)
        return self.controller(host)

    def controllers(self, _host: str) -> Heal:
        for n in self.g.names:
            self.g.c.kill(n, signal.SIGKILL)
        return self.start

    def passed(self, host: str) -> Heal:
        """Somebody else is asked to lead."""
        threading.Thread(target=self.g.take_over, args=(self.name_of[host],), daemon=True).start()
        return self.start

    # ------------------------------------------------------------ links

    def cut(self, host: str) -> Heal:
        self.g.cut(host)
        return lambda: self.g.cut(host, False)

    def one_way(self, pairs: list[tuple[str, str]]) -> Heal:
        for p in pairs:
            self.g.lose(*p)
        return lambda: [self.g.lose(*p, False) for p in pairs]

    def deaf(self, host: str) -> Heal:
        return self.one_way([(o, host) for o in "abc" if o != host])

    def mute(self, host: str) -> Heal:
        return self.one_way([(host, o) for o in "abc" if o != host])

    # ------------------------------------------------------------ programs that stand still

    def freeze(self, name: str) -> Heal:
        pid = self.g.c.pid(name)
        if not pid:
            return self.start
        os.kill(pid, signal.SIGSTOP)
        return lambda: os.kill(pid, signal.SIGCONT)

    def frozen(self, host: str) -> Heal:
        return self.freeze(self.name_of[host])

    def frozen_member(self, host: str) -> Heal:
        return self.freeze(f"engine-{host}")

    def burst(self, host: str) -> Heal:
        """The controller stands still while it starts many jobs."""
        self.let_go()
        time.sleep(self.dice.uniform(0, 0.06))
        return self.frozen(host)

    # ------------------------------------------------------------ copies and members that are lost

    def lose_state(self, host: str) -> Heal:
        """The next loss waits until there is a copy again: one disk may die, not one after the other."""
        name = self.name_of[host]
        self.g.c.kill(name, signal.SIGKILL)
        state, seen = self.g.own("state", host), len(self.g.log(name))
        for f in os.listdir(state):
            os.unlink(os.path.join(state, f))

        def heal() -> None:
            self.start()
            there = wait_for(lambda: FETCHED in self.g.log(name)[seen:] or self.nobody_has_it(), 120)
            if not there or self.nobody_has_it():
                raise TimeoutError(f"{name} gets no copy of the state")
        return heal

    def nobody_has_it(self) -> bool:
        return all("no other controller gives one" in self.g.log(n)[-1000:] for n in self.g.names)

    def state_lost(self, host: str) -> Heal:
        return self.lose_state(host)

    def late_copy(self, host: str) -> Heal:
        """While it asks the leader for a copy another one takes the lead."""
        heal = self.lose_state(host)
        self.start()
        self.g.wait_leader(timeout=20)
        time.sleep(self.dice.uniform(0, 0.3))
        self.g.take_over(self.g.leader())
        return heal

    def only_copy(self, host: str) -> Heal:
        """The others stand still while jobs are acknowledged, then the disk with the newest copy dies."""
        wake = [self.frozen(h) for h in self.g.members if h != host]
        time.sleep(12)                          # the log is trimmed every five seconds
        heal = self.lose_state(host)
        for w in wake:
            w()
        return heal

    def new_member(self, host: str) -> Heal:
        """The disk of a member died; another member takes its place in the engine."""
        other = next(h for h in self.g.members if h != host)
        self.g.kill_member(host)
        shutil.rmtree(os.path.join(self.g.own("engine", host), "data"), ignore_errors=True)

        def heal() -> None:
            ends: list[tuple[bool, str]] = []
            before = self.g.printed().count("sluice-engine join")
            t = threading.Thread(target=lambda: ends.append(self.g.finish(self.g.member(other, "replace", host), 300)))
            t.start()
            wait_for(lambda: ends or self.g.printed().count("sluice-engine join") > before, 300)
            if not ends:
                self.g.start_member(host, "join")
            t.join()
            if not ends[0][0]:
                raise RuntimeError(f"sluice-engine replace {host}: {ends[0][1]}")
        return heal

    # ------------------------------------------------------------ disks

    def full_state(self, host: str) -> Heal:
        self.disks["state", host].fill()
        return self.disks["state", host].free

    def full_member(self, host: str) -> Heal:
        self.disks["engine", host].fill()
        return self.disks["engine", host].free

    def slow_state(self, host: str) -> Heal:
        self.disks["state", host].slow(4)
        return self.start

    def slow_member(self, host: str) -> Heal:
        self.disks["engine", host].slow(4)
        return self.start

    # ------------------------------------------------------------ clocks

    def make_clocks(self) -> None:
        """Before any controller runs: each reads its time with the help of a library of ours."""
        self.clocks = {h: Clock(self.g.c.path(f"clock-{h}")) for h in self.g.members}
        for h, clock in self.clocks.items():
            self.g.env[h] = dict(clock.env)

    def set_clock(self, host: str, ahead: int) -> None:
        self.clocks[host].set(ahead)

    def clock(self, host: str) -> Heal:
        ahead, begin = self.dice.choice((-HOUR, HOUR)), time.time()
        self.set_clock(host, ahead)

        def heal() -> None:
            self.set_clock(host, 0)
            self.off.append((host, begin, time.time(), ahead))
        return heal

    def true_time(self, host: str, t: float) -> float:
        """When it was this time for its controller."""
        return next((t - ahead for h, begin, end, ahead in self.off if h == host and begin <= t - ahead <= end), t)

    def one(self) -> tuple[str, float]:
        """A fault and its end: what it was, and when it began."""
        leader = slcluster.CTLDS.get(self.g.leader(), "a")
        host = leader if self.dice.random() < 0.6 else self.dice.choice(self.g.members)
        kind = self.dice.choice(self.kinds)
        at = time.time()
        heal = getattr(self, kind)(host)
        time.sleep(self.dice.choice((0.3, 1, 2, 4)) * self.dice.uniform(0.7, 1.3))
        heal()
        self.start()
        return f"{kind} {host}{' (led)' if host == leader else ''}", at
