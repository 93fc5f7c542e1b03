# SPDX-License-Identifier: Apache-2.0
"""One of the two clusters: stock daemons of a release, ours, or some of each.  What jobs find on their nodes is of that
release on both, and so are the clients, unless older ones are asked for."""
import errno
import glob
import os
import re
import shutil
import signal
import time
from typing import Any, NamedTuple

import later
import rarer
import sight
import site_of_both as site
import slcall
import slcluster
import sldbd
import traces
from slclock import Clock
from slcpus import Processors

OLD_MAX = 40            # jobs of earlier rounds that slurmctld may know
UNKNOWN = "799999"      # the id of a job that never was
NO_COMMAND = re.compile(r"(end|in|restart|kill|set|edit|pass|boot) ")


class Said(NamedTuple):
    """What a command returned and printed."""
    status: int = 0
    out: str = ""
    err: str = ""


def with_options(lines: str, first: str, options: list[str]) -> str:
    """Lines of slurm.conf, of which the one that begins with this word has these options; KEY=NONE takes one away."""
    changed = []
    for line in lines.splitlines():
        if line.startswith(first + " "):
            for option in options:
                name = option.split("=")[0]
                line = re.sub(rf" {name}=\S+", "", line) + (" " + option) * (not option.endswith("=NONE"))
        changed.append(line + "\n")
    return "".join(changed)


def of_each(daemons: str) -> dict[str, str]:
    """Whose "ctld", "dbd" and node daemons are, by words such as "ours,dbd=26.05,a1=26.05"; "slurmd" is all nodes."""
    rest, *words = daemons.split(",")
    named = dict(word.partition("=")[::2] for word in words)
    each = {"ctld": rest, "dbd": rest} | dict.fromkeys(site.NAMES, named.pop("slurmd", rest))
    if named.keys() - each.keys():
        raise slcluster.ClusterError(f"no such daemon: {', '.join(named.keys() - each.keys())}")
    return each | named


class Half(slcluster.Cluster):
    """A cluster with accounting on which lines of a stream are typed."""

    def __init__(self, directory: str, daemons: str, release: str, clients: str) -> None:
        os.makedirs(directory, 0o755)
        super().__init__(directory)
        self.daemons, self.release, self.clients = daemons, release, clients
        self.whose = of_each(daemons)
        self.files: dict[str, str] = {}
        self.clock = Clock(self.path("clock"))
        for n in range(4):
            os.makedirs(self.path("dev"), exist_ok=True)
            os.symlink("/dev/null", self.path("dev", f"x{n}"))
        self.create(self.whose["ctld"], node_lines=site.node_lines(slcluster.ADDR), part_lines=site.partitions(release),
                    gres=site.GRES, conf={**slcluster.QUICK, **sldbd.ACCT, **site.CONF, "FirstJobId": str(site.FIRST_ID)})
        self.last_id, self.dbd = site.FIRST_ID, sldbd.Dbd(self, self.whose["dbd"])
        self.meta["nodes"] = {n: self.whose[n] for n in site.NAMES}
        self.meta["hosts"] = {n: site.host(n)[0] for n in site.NAMES}
        self.save()
        for name, text in (("job.sh", site.JOB), ("task.sh", site.TASK), ("stay.sh", site.STAY), ("env.sh", site.ENV), ("cpus.sh", site.CPUS),
                           ("prolog.sh", site.PROLOG), ("hook.sh", site.HOOK), ("slow.sh", site.SLOW), ("behind.sh", site.BEHIND),
                           *((f"{name}.sh", site.SWITCH) for name in (*later.PROGRAMS, "Trigger"))):
            with open(self.path("shared", name), "w") as f:
                f.write(text)
            os.chmod(self.path("shared", name), 0o755)
        if "ours" in self.whose.values():
            self.install()
            self.libraries(self.release)
        self.sight = sight.Sight(self.dir, self.environment)
        self.processes = traces.Processes(self.path("shared"))
        self.refused: dict[str, set[str]] = {}          # a name, and the jobs that were there before it was refused
        self.moves = False              # its slurmctld is swapped where others are only restarted
        self.others = False             # the accounts may have other people than at first

    # ------------------------------------------------------------ daemons

    def default_client(self) -> str:
        return self.clients

    def spawn(self, name: str, *where: Any, env: dict[str, str] | None = None, **how: Any) -> int:
        """Slurm's daemons have the cluster's clock.  Where tasks are bound, nodes have the processors of their lines."""
        if name in (*site.NAMES, "slurmctld", "slurmdbd", "move"):
            env = {**(env or {}), **self.clock.env, "ASAN_OPTIONS": os.environ.get("ASAN_OPTIONS", "") + ":verify_asan_link_order=0"}
        if name in site.NAMES and "affinity" in self.meta["conf"]["TaskPlugin"]:
            shape = self.files[f"{name}.conf"].split("x") if f"{name}.conf" in self.files else \
                [re.search(rf"^NodeName={name} .*\b{key}=(\d+)", self.meta["node_lines"], re.M)[1] for key in ("Sockets", "CoresPerSocket", "ThreadsPerCore")]
            cpus = Processors(self.path("machines"), self.path("shared", "bound"), *map(int, shape))
            env, how["binds"] = env | cpus.env | {"LD_PRELOAD": f"{env['LD_PRELOAD']} {cpus.library}"}, cpus.binds
        return super().spawn(name, *where, env=env, **how)

    def env(self, user: str | None = None, extra: dict[str, str] | None = None) -> dict[str, str]:
        """Clients have the cluster's clock, and pass it on to their jobs."""
        return super().env(user, {**(extra or {}), **self.clock.env})

    def write_conf(self, **changes: str) -> None:
        """Keys that name a file are not for slurm.conf: they choose its text."""
        conf = self.meta["conf"]
        files = {name: site.FILES[name, conf.pop(name)] for name in list(conf) if name.endswith((".conf", ".yaml"))}
        self.files = self.files | files
        super().write_conf(**changes)
        for release in {"ours", self.release, self.clients, *self.whose.values()}:
            for path in glob.glob(self.path("etc", release, "*.yaml")):     # no key switches these off
                os.unlink(path)
            for name, text in self.files.items():
                with open(self.path("etc", release, name), "w") as f:
                    f.write(text.replace("{dir}", self.dir))

    def start_node(self, node: str, *flags: str, release: str | None = None) -> None:
        """Our node daemons see the file tree of the release, so that jobs find the same srun."""
        if (release or self.meta["nodes"][node]) != "ours":
            super().start_node(node, *flags, release=release)
        else:
            self.start_node_in(self.release, node, *flags)

    def up(self) -> None:
        """All daemons, and the people of the accounts."""
        self.dbd.level = "info"
        self.dbd.start()
        self.sacctmgr("add cluster linux\n" + site.PEOPLE)
        self.start(nodes=list(site.NAMES), clients=[self.clients], wait=90)
        limit = time.monotonic() + 30
        while self.run(self.clients, ["sbatch", "--test-only", "--wrap", "true"], user="alice").returncode:
            if time.monotonic() > limit:
                raise slcluster.ClusterError(f"{self.daemons}: alice may not submit")
            time.sleep(.2)

    def stop(self) -> None:
        for name in site.NAMES:
            self.kill(name, wait=0)
        for name in ("slurmctld", "slurmdbd", "mariadbd"):
            self.kill(name, wait=10)
        super().stop()

    def sacctmgr(self, lines: str) -> None:
        """Orders to the accounts, that have to be taken."""
        said = self.run(self.clients, ["sh", "-c", "".join(f"sacctmgr -i {o} >&2 &&\n" for o in lines.splitlines()) + ":"])
        if said.returncode and "Nothing new" not in said.stderr and "already exists" not in said.stderr:
            raise slcluster.ClusterError(f"{self.daemons}: accounts: {said.stderr[-500:]}")

    # ------------------------------------------------------------ looking

    def environment(self, job_id: str) -> str:
        """The variables of a batch script of job.sh."""
        try:
            with open(self.path("shared", f"j.{job_id}.env"), errors="replace") as f:
                return f.read()
        except OSError:
            return ""

    def look(self) -> sight.Seen:
        """Everything there is to see, by a new scontrol: one that asks again prints its records otherwise."""
        seen = self.sight.read(self.run(self.clients, ["scontrol", "-a", "-d"], input=sight.ASK, timeout=20).stdout)
        return seen | traces.of_jobs(self.sight, seen, self.processes)

    # ------------------------------------------------------------ typing

    def put(self, text: str) -> str:
        """A line with the ids that jobs have here: {j1}, or {j1_2} and {j1+1}."""
        mine = {name: i for i, name in self.sight.ids.items() if i not in self.sight.old}

        def one(match: re.Match[str]) -> str:
            name = match[1]
            if re.split(r"[_+]", name)[0] in self.refused:
                return UNKNOWN
            of_it = [i for n, i in mine.items() if re.split(r"[_+]", n)[0] == name]
            return mine.get(name) or min(of_it, key=int, default=UNKNOWN)
        return re.sub(r"\{(\w+(?:\+\d+)?)\}", one, text)

    def type(self, line: str) -> Said:
        """One line of the stream."""
        if not NO_COMMAND.match(line):
            who, command = line.split(None, 1)
            if "./call " in command and not os.path.exists(self.path("shared", "call")) and not slcall.build(self.clients, self.path("shared", "call")):
                raise slcluster.ClusterError(f"{self.clients} has no libslurm-dev: run setup-stock")
            self.others |= bool(re.match(r"sacctmgr -i (add|delete)|sacctmgr .*AdminLevel", command))
            name = re.search(r"-J (\w+)", command)
            if name and name[1] in self.refused and "--test-only" not in command:       # the name is free again on both sides
                before = self.refused.pop(name[1])
                self.sight.old |= {i for i, base in self.sight.bases.items() if re.fullmatch(name[1] + r"(x\d+)?", base)} - before
            said = self.run(self.clients, ["sh", "-c", self.put(command)], timeout=30,
                            user=None if who == "root#" else who.rstrip("$"))
            if said.returncode and name:            # of some of those stock keeps a record
                self.refused.setdefault(name[1], set(self.sight.bases))
            return Said(said.returncode, said.stdout, said.stderr)
        what, rest = line.split(None, 1)
        if what == "end":
            job, status = rest.split()
            return self.tell(self.put(job), f"exit {status}")
        if what == "in":
            job, command = rest.split(": ", 1)
            return self.tell(self.put(job), self.put(command), answer=True)
        if what in ("set", "edit"):
            return self.configure(rest, what == "edit")
        if what == "pass" and " away" in rest:
            return self.away(*rest.replace(" away", "").split())
        if what == "pass":
            self.jump(60 * int(rest))
            return Said()
        if what == "boot" and rest in site.NAMES:
            self.kill(rest, signal.SIGKILL)
            time.sleep(3.5)             # a boot counts as one only if it is later than the node's last answer
            self.start_node(rest, "-b")
        if what == "boot":
            return Said()
        if what == "kill":
            self.kill(rest, signal.SIGKILL)
            return Said()
        return self.restart(*rest.split())

    def jump(self, seconds: int) -> None:
        """Set the cluster's clock forward."""
        self.clock.set(self.clock.ahead + seconds)
        self.run(self.clients, ["sbatch", "--test-only", "--wrap", "true"])     # ours looks at the clock when something happens

    def away(self, minutes: str, job: str = "") -> Said:
        """slurmctld is stopped while that time passes, and while that job's script ends."""
        if not self.kill("slurmctld", wait=20):
            return Said(1, "", "slurmctld does not end")
        if job:
            self.tell(self.put(job), "exit 0")
            time.sleep(1)
        self.clock.set(self.clock.ahead + 60 * int(minutes))
        return self.restart("slurmctld")

    def tell(self, job_id: str, text: str, answer: bool = False) -> Said:
        """Give a running job.sh a line."""
        base = self.path("shared", f"j.{job_id}")
        for last in (False, True):
            try:
                pipe = os.open(base + ".in", os.O_WRONLY | os.O_NONBLOCK)
                break
            except OSError as error:
                if last or error.errno != errno.ENXIO:
                    return Said(1, "", "no such job listens")
                time.sleep(.5)          # the script has not come to its `read` yet, or has ended
        for end in ("rc", "out", "err") if answer else ():
            if os.path.exists(f"{base}.{end}"):
                os.unlink(f"{base}.{end}")
        os.write(pipe, (text + "\n").encode())
        os.close(pipe)
        limit = time.monotonic() + 20
        while answer and not os.path.exists(base + ".rc"):
            if time.monotonic() > limit:
                return Said(124, "", "no answer")
            time.sleep(.05)
        if not answer:
            return Said()
        got = []
        for end in ("rc", "out", "err"):
            with open(f"{base}.{end}", errors="replace") as f:
                got.append(f.read())
        return Said(int(got[0]), *got[1:])

    def configure(self, words: str, restart: bool) -> Said:
        """Change a line of slurm.conf (a key, or options of a partition or node); slurmctld restarts first, or is
        only reconfigured."""
        first, *options = words.split()
        key, value = first.split("=", 1)
        for lines in ("part_lines", "node_lines"):
            self.meta[lines] = with_options(self.meta[lines], first, options)
        self.write_conf(**({} if key in ("PartitionName", "NodeName") else {key: value}))
        if restart:
            self.restart("slurmctld")
        said = self.run(self.clients, ["scontrol", "reconfigure"], timeout=30)
        return Said(said.returncode, said.stdout, said.stderr)

    def move(self) -> str:
        """The state of a slurmctld that has ended goes from ours to stock's, or back.  Returns why it does not."""
        state, other, leaves = self.path("state"), self.path("moved"), self.meta["ctld"] == "ours"
        if not os.path.exists(self.program("ours", "slurmctld")):
            self.install()
        if not leaves:
            os.rename(state, other)
        status, said = self.ctld_command(*(("--export", self.release) if leaves else ("--import",)), other)
        if leaves == (status == 0):
            shutil.rmtree(state, ignore_errors=True)
            os.rename(other, state)
        shutil.rmtree(other, ignore_errors=True)
        if status:
            return said or f"status {status}"
        self.meta["ctld"] = self.release if leaves else "ours"
        return ""

    def restore(self) -> str:
        """slurmctld goes on from a backup that was taken while it ran.  Returns why it does not."""
        saved = self.path("run", "backup")
        status, said = self.ctld_command("--backup", saved)
        if not status:
            self.kill("slurmctld", signal.SIGKILL)
            self.empty_state()
            status, said = self.ctld_command("--restore", saved)
            os.unlink(saved)
            self.restart("slurmctld")
        return said or f"status {status}" if status else ""

    def empty_state(self) -> None:
        """StateSaveLocation, as on the first day."""
        shutil.rmtree(self.path("state"))
        os.mkdir(self.path("state"))
        shutil.copystat(self.path("log"), self.path("state"))
        owner = os.stat(self.path("log"))
        os.chown(self.path("state"), owner.st_uid, owner.st_gid)

    def restart(self, name: str, *flags: str) -> Said:
        """A daemon ends as its service is stopped, and starts again."""
        if not self.kill(name, wait=20):
            return Said(1, "", f"{name} does not end")
        if name == "slurmctld":
            moves = [self.move() for word in flags if word == "moved" and self.moves]
            self.start_ctld(*["-R"] * bool(flags))
            if any(moves):
                return Said(1, "", "".join(moves))
        elif name == "slurmdbd":
            self.dbd.start_dbd()
            self.dbd.wait()
        else:
            self.start_node(name, *flags)
        limit = time.monotonic() + 60
        while time.monotonic() < limit:
            if self.run(self.clients, ["scontrol", "ping"]).stdout.count("UP"):
                return Said()
            time.sleep(.1)
        return Said(1, "", f"{name} does not answer")

    # ------------------------------------------------------------ between rounds

    def clean(self, changed: bool, limited: bool, conf: dict | None, nodes_too: bool = False) -> bool:
        """Back to an empty cluster; after changes by the administrator slurmctld starts with an empty state."""
        for name in site.NAMES:
            if not self.pid(name):
                self.start_node(name)
        for n in range(80):
            for path in glob.glob(self.path("shared", "on.*")):
                os.unlink(path)
            said = self.run(self.clients, ["squeue", "-h", "-t", "all", "-o", "%A %T"]).stdout.split()
            live = [i for i, state in zip(said[::2], said[1::2]) if state not in sight.ENDED]
            if not live:
                break
            if n % 20 == 0:
                self.run(self.clients, ["scancel", *dict.fromkeys(live)])
            changed = changed or n > 40
            time.sleep(.15)
        if self.others:         # most of these have nothing to do
            self.run(self.clients, ["sh", "-c", "".join(f"sacctmgr -i {o}\n" for o in rarer.NOBODY.splitlines())])
            self.others = False
        if limited and self.meta["conf"]["AccountingStorageType"]:
            self.sacctmgr(rarer.UNLIMITED + site.UNLIMITED + rarer.UNLIMITED_SINCE_24_11 * (self.clients >= "24.11"))
        self.sight.old |= set(said[::2])
        self.last_id = max(self.last_id, *map(int, [*said[::2], *self.sight.ids]), 0)
        self.refused.clear()
        if changed or len(self.sight.old) > OLD_MAX:        # every answer has them
            self.kill("slurmctld", wait=20) or self.kill("slurmctld", signal.SIGKILL)
            self.meta.update(conf or {}, ctld=self.whose["ctld"])
            self.files = {} if conf else self.files
            self.write_conf(FirstJobId=str(self.last_id + 20))
            self.empty_state()
            for name in site.NAMES if nodes_too else ():
                self.kill(name, signal.SIGKILL)
            self.start_ctld()
            for name in site.NAMES if nodes_too else ():
                self.start_node(name)
            self.sight.forget()
            for name in os.listdir(self.path("shared")):
                if name.startswith(("j.", "slurm-", "on.")):
                    os.unlink(self.path("shared", name))
            changed = True
        try:
            self.wait_idle(60, nodes=list(site.NAMES))
        except slcluster.ClusterError:
            return False
        if changed:
            time.sleep(1.1)     # stock notes once a second which nodes have answered: none of it belongs to the next line
        return True
