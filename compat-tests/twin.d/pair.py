# SPDX-License-Identifier: Apache-2.0
"""Two clusters side by side: the same line is typed on both, and what then differs is what users see."""
import collections
import concurrent.futures
import re
import shutil
import sys
import time
from collections.abc import Callable
from typing import Self, TypeVar

import breaches
import known
import library
import newest
import referee
import sight
from half import Half, Said, with_options
from known import Differences

T = TypeVar("T")
MOST, QUIET = 16.0, 3.0                 # seconds to look: at most, and without a change
SOON, SURE = .35, 2.5                   # at least, until both have begun to act, and until backfill has
LATER = re.compile(r"end |scancel|call (kill|signal|complete|terminate|update)|requeue|suspend|resume|scontrol (update|create|delete|u?hold|release)|reservation|^set |^edit |^restart |^kill |^boot ")
STEADY = 1.2                            # a difference that is younger is none yet
# Stock marks nodes of reservations every 5 seconds, and its backfill may need as long on a busy machine
MARK, MARKED = re.compile(r"\+(RESERVED|MAINTENANCE)"), 7.0
PLACE = ("JobState", "NodeList", "NumCPUs", "JOB_GRES")        # a job that differs in these moves the others
DETAILS = "Submit Eligible Start End NodeList NTasks ReqCPUS DerivedExitCode Constraints Reservation WCKey WorkDir Group".split()
CHANGES = re.compile(r"scontrol (update (node|part|res)|create|delete|reboot|power)|^pass |^boot |strigger | on\.|^set |^edit |^restart |^kill ")


def either(a: sight.Seen, b: sight.Seen) -> Differences:
    """What is not the same in both."""
    def comparable(name: str, field: str) -> bool:
        foreseen = field in sight.FORESEEN and not all((name, "StartTime") in side for side in (a, b))
        return field[:1] != "~" and not foreseen and (field != "EndTime" or a.get((name, "TimeLimit")) == b.get((name, "TimeLimit")))
    return {k: (a.get(k, ""), b.get(k, "")) for k, _ in a.items() ^ b.items() if comparable(*k) and not sight.same(a.get(k, ""), b.get(k, ""))}


def whole(name: str) -> str:
    """Of a task, a component or a step the job."""
    return re.split(r"[_+.]", name)[0]


def booked(line: str) -> tuple[str, str]:
    """The key of a line of sacct."""
    return "sacct " + re.split(r"[_+|.]", line)[0], line.split("|")[0]


class Pair:
    """A stock cluster and another, ours as a rule; beside ours and an older release also one of the newest (newest.py)."""
    reference = ""          # other daemons than the release's own for the first cluster
    fields = DETAILS        # what details() asks sacct for

    def __init__(self, directory: str, release: str, clients: str, other: str = "ours", pause: float = .15) -> None:
        self.release, self.directory = release + known.OLDER * (clients != release), directory      # as the table has it
        self.pause = pause                              # before a look
        self.pool = concurrent.futures.ThreadPoolExecutor(3)
        self.halves = [Half(f"{directory}/{name}", daemons, release, clients)
                       for name, daemons in (("stock", self.reference or release), ("other", other))]
        self.halves[1].moves = True
        if self.halves[1].whose["ctld"] == "ours" and not self.reference and release != newest.RELEASE:
            self.halves.append(Half(f"{directory}/newest", newest.RELEASE, newest.RELEASE, newest.RELEASE))
        self.of_newest: sight.Seen = {}                 # what the newest release showed last where the two others differed
        self.as_newest: Differences = {}                # what differed at the last look as the newest release does
        self.muted: set[tuple[str, str]] = set()        # told already; (object, "*"): all of it
        self.typed: list[str] = []                      # since the clusters were empty
        self.before: sight.Seen = {}                    # what stock showed when the last line was typed
        self.earlier: sight.Seen = {}                   # the same, until the next line is typed
        self.seen: sight.Seen = {}                      # and at the last look
        self.ours: sight.Seen = {}                      # what the other showed then
        self.promised: sight.Seen = {}                  # and when it meant to start jobs, before the last line
        self.on_apart: Callable[[Differences], None] = lambda _: None       # hears of jobs that are let go their own way
        self.on_look: Callable[[Differences], None] | None = None           # hears all that differs after a line, excused or not
        self.said: list[Said] = []                      # the answers to the last line, before any is excused
        self.changed = self.limited = False
        self.first = [{k: h.meta[k] for k in ("conf", "part_lines", "node_lines")} for h in self.halves]
        self.first = [{k: dict(v) if isinstance(v, dict) else v for k, v in m.items()} for m in self.first]
        self.plain = [dict(first) for first in self.first]
        self.conf: dict[str, str] = {}                  # what differs from that

    def both(self, function: Callable[[Half], T]) -> list[T]:
        """The same on both at once."""
        return list(self.pool.map(function, self.halves))

    def __enter__(self) -> Self:
        try:
            self.both(Half.up)
        except BaseException:
            self.__exit__()
            raise
        return self

    def __exit__(self, *_: object) -> None:
        self.both(Half.stop)
        shutil.rmtree(self.directory, ignore_errors=True)

    def settle(self, quiet: float = QUIET, least: float = SOON) -> tuple[sight.Seen, Differences]:
        """Look until both are at rest and alike, or differ in the same way for some seconds."""
        start = since = time.monotonic()
        last: Differences = {}
        ages: dict[tuple[str, str], float] = {}         # since when each is as it is: one that flickers must not hide the others
        time.sleep(max(least, self.pause))
        while True:
            stock, ours, *third = views = self.both(Half.look)
            self.seen, self.ours = stock, ours | self.promised
            busy, now = any(map(sight.busy, views)), time.monotonic()
            early = busy and now - start < QUIET        # to ask the table costs more than the look
            found, self.as_newest = self.beside_newest({} if early else self.unknown(either(stock, ours)), *third)
            if not found and not busy:
                return stock, {}
            ages = {k: ages[k] if last.get(k) == v else now for k, v in found.items()}
            if found != last:
                last, since = found, now
            late = any(a != b and MARK.sub("", a) == MARK.sub("", b) for a, b in found.values()) or \
                ("PENDING", "RUNNING") in found.values() or any(field == "ReservationName" for _, field in found)
            if not busy and now - since > (MARKED if late else quiet) or now - start > MOST:
                return stock, {k: v for k, v in found.items() if now - ages[k] > STEADY}
            time.sleep(max(self.pause, .15) + min((now - start) / 4, .65))

    def site(self) -> list[str]:
        """The lines that say what is otherwise in slurm.conf."""
        return [f"conf {key}{' ' if '=' in key else '='}{value}" for key, value in self.conf.items()]

    def told(self) -> list[str]:
        """All that the clusters were told; for the table every submission is one of sbatch."""
        return self.site() + [re.sub(r" (srun -I|salloc -I --no-shell|\./behind\.sh \w+) ", " sbatch ", re.sub("^edit ", "set ", library.as_command(line)))
                              for line in self.typed]

    def unknown(self, found: Differences) -> Differences:
        """Without what was told already and what the table explains."""
        refused = {name for (name, field), said in found.items() if field == "JobState" and said in (("FAILED", ""), ("CANCELLED", ""))}
        told = self.told() if found else []
        return {k: v for k, v in found.items()
                if k not in self.muted and (whole(k[0]), "*") not in self.muted and k[0] not in refused and
                not known.reason(self.release, told, self.seen, k, v) and not breaches.gpus_of_node(self.seen, self.ours, k) and
                not breaches.crowds_cores(told, k, v)}

    def beside_newest(self, found: Differences, shown: sight.Seen | None = None) -> tuple[Differences, Differences]:
        """The differences that stay when the newest release has shown that, and the others."""
        if shown is None or not found:
            return found, {}
        self.of_newest |= {k: newest.value(shown, k) for k in found}
        told = self.told()
        same = {k: v for k, v in found.items() if newest.agrees(shown, told, k, v)}
        return {k: v for k, v in found.items() if k not in same}, same

    def note(self, line: str) -> None:
        """That line is about to be typed."""
        self.typed.append(line)
        self.earlier = self.seen
        self.promised = {(job, sight.PROMISED): at for (job, field), at in self.ours.items() if field == sight.START}
        self.changed |= bool(CHANGES.search(line))
        self.limited |= "sacctmgr" in line

    def answers(self, said: list[Said]) -> list[sight.Seen]:
        """What a command has returned and printed on each cluster, in shared words."""
        return [{("command", field): self.of_both(half.sight.words(str(value))) for field, value in zip(Said._fields, answer)}
                for half, answer in zip(self.halves, said)]

    def step(self, line: str, quiet: float = QUIET, least: float = 0) -> tuple[sight.Seen, Differences]:
        """One line on both; returns what stock shows then, and all that differs."""
        if any((f"job {job}", "*") in self.muted for job in re.findall(r"\{(j\d+)", line)):
            self.said = []
            return self.seen, {}        # that job has gone its own way
        self.note(line)
        said = self.said = self.both(lambda half: half.type(line))
        if "Zero Bytes were transmitted" in said[0].err and not self.halves[0].pid("slurmctld"):
            print(f"twin: stock's slurmctld has crashed at: {line}", file=sys.stderr)
            self.changed = True
            self.clean(True)
            return self.settle()
        alone = all(answer.status for answer in (said[0], *said[2:])) and not said[1].status
        back = known.taken_back(self.release, self.told(), said[0].err) or referee.waits_alone(self.seen, line, said[0].err) if alone else ""
        if alone and not back and "-J " in line and (referee.takes_job(*self.halves[:2], line, said[0].err) or
                                                     self.limited and referee.waits_at_node_limit(self.halves[1], line, said[0].err)):
            back = re.search(r"-J (\w+)", line)[1]
        if referee.NO_NODES in said[1].err and not said[0].status and "-J " in line:
            if referee.never_starts(self.halves[0], line):
                back = re.search(r"-J (\w+)", line)[1]
            elif referee.fails_when_idle(self.halves, line):
                self.clean()
                return self.settle()
        if back:
            self.give_up(back) if re.fullmatch(r"j\d+", back) else self.halves[1].type(back)
            self.muted |= {(f"{kind} {job}", "*") for job in re.findall(r"-J (\w+)", line) for kind in ("job", "sacct")}
            said = [Said()] * len(said)
        void = known.granted_nothing(line, self.halves[0].look(), said[0].err) if " -I " in line else \
            known.skipped_number(line, said[0].out or said[0].err, said[1].out or said[1].err)
        if void:
            self.give_up(void)
            said = [Said()] * len(said)
        rest = known.left_over(self.release, line, said[0].err) or known.keeps_memory(self.typed, said[0].out)
        if rest:
            self.give_up(rest)
        if known.first_of_parts(self.typed, said[0].err, said[1].err) or referee.two_faults(self.halves[:2], line, said[:2]):
            said = [Said()] * len(said)
        triggers = any("Trigger.sh" in typed for typed in self.typed)
        if triggers:                    # stock looks at triggers every 15 seconds
            self.settle(0, SOON)
            self.both(lambda half: half.jump(16))
        awaited = "scancel" in line and "Dependency" in self.seen.values()     # ours keeps a cancelled job's nodes for its successors
        seen, found = self.settle(quiet, max(least, SURE if triggers or awaited or line.startswith(("pass ", "boot ")) else SOON if LATER.search(line) else 0))
        if any(typed.startswith("pass ") for typed in self.typed[-3:]) and known.still_spared(either(seen, self.ours)):
            seen, found = self.after_pings(quiet)
            if not known.still_spared(either(seen, self.ours)):         # its jobs are a round apart now
                self.clean(True)
                return self.settle()
        if known.scans(found) or found and line.split()[2:3] == ["away"]:       # stock purges a minute after its start
            seen, found = self.after_scan(quiet)
        if triggers and found:          # a scan that one of these jumps has brought may have ended a job
            self.both(lambda half: half.jump(16))
            seen, found = self.settle(quiet, SURE)
        if known.parted(self.told(), found) or found and (known.other_victims(self.before, seen, self.ours, self.told()) or
                                                          known.over_reserved_cores(seen, found) or
                                                          known.sent_to_the_silent(self.told(), seen, found) or
                                                          known.learnt_by_a_launch(self.told(), self.before, self.ours, found) or
                                                          known.powered_otherwise(self.told(), self.before, seen, self.ours)):
            self.clean(True)
            return self.settle()
        words = self.answers(said)
        if " squeue " in line:
            words[1]["command", "out"] = self.as_stock(line, words[0]["command", "out"], words[1]["command", "out"])
        found = self.beside_newest(self.unknown(either(*words[:2])), *words[2:])[0] | found
        if self.on_look and not found:
            self.on_look(either(seen, self.ours) | either(*words[:2]))
        return self.part(seen, found)

    def as_stock(self, asked: str, stock: str, ours: str) -> str:
        """Our list of jobs, with stock's lines where these differ in nothing but fields that are judged by themselves."""
        differs, theirs = either(self.seen, self.ours), stock.split("\n")

        def one(line: str) -> str:
            job, ways = re.search(r"j\d+|$", f"{line} {asked}")[0], {f" {line} "}
            for (name, _), values in differs.items():
                there, here = (f" {value.replace('_', ' ')} " for value in values)
                if whole(name) == f"job {job}" and all(values):
                    ways |= {way[:m.start()] + there + way[m.start() + len(here):] for way in ways for m in re.finditer(f"(?={re.escape(here)})", way)}
            return line if line in theirs else next((other for other in theirs if f" {other} " in ways), line)
        return "\n".join(sorted(map(one, ours.split("\n"))))

    def of_both(self, text: str) -> str:
        """An answer without the lines about jobs that have gone their own ways."""
        return "\n".join(line for line in text.split("\n") if (f"job {re.split(r'[|_ ]', line)[0]}", "*") not in self.muted)

    def give_up(self, job: str) -> None:
        """A job is cancelled on both sides, and not looked at any more."""
        self.both(lambda half: half.type(f"root# touch j.{{{job}}}.over; scancel -n {job}"))
        self.muted |= {(f"{kind} {job}", "*") for kind in ("job", "step", "sacct")}

    def printed(self) -> str:
        """Remarks for who writes a scene: what the last line has printed on each side, once where that is the same."""
        texts = [half.sight.words(said.out + said.err).strip() for half, said in zip(self.halves[:2], self.said)]
        sides = zip(("both ",), texts) if len(set(texts)) == 1 else zip(("stock", "ours "), texts)
        return "".join(f"# > {who} {line}\n" for who, text in sides for line in text.splitlines())

    def queues(self) -> str:
        """Remarks for who reads a difference: the jobs that have not ended, before the last line and on both sides now."""
        def one(seen: sight.Seen, job: str) -> str:
            start = int(seen.get((job, sight.START), "0"))
            words = [seen.get((job, field), "") for field in ("JobState", "Reason", "NodeList", sight.PLANNED, sight.SCHEDULER)]
            return " ".join(w for w in [*words, time.strftime("%H:%M", time.localtime(start)) * bool(start)] if w not in ("", "None", "(null)"))
        jobs = dict.fromkeys(name for side in (self.earlier, self.seen, self.ours) for (name, field), state in side.items()
                             if field == "JobState" and state not in sight.ENDED)
        return "".join(f"# | {job[4:]} {self.seen.get((job, 'Partition'))} {self.seen.get((job, 'Priority'))} | " +
                       " | ".join(one(side, job) for side in (self.earlier, self.seen, self.ours)) + "\n" for job in jobs)

    def rest(self) -> tuple[sight.Seen, Differences]:
        """What still comes by itself when nothing more is typed."""
        seen, found = self.settle(least=SURE)
        return self.part(*self.after_scan() if known.scans(found) else (seen, found))

    def after_scan(self, quiet: float = QUIET) -> tuple[sight.Seen, Differences]:
        """Let the minute pass in which stock scans its jobs."""
        self.both(lambda half: half.jump(61))
        return self.settle(quiet, SURE)

    def after_pings(self, quiet: float) -> tuple[sight.Seen, Differences]:
        """Let a round of pings pass, in jumps of less than MessageTimeout: ours takes none of them for a pause."""
        for _ in range(14):
            self.both(lambda half: half.jump(8))
            time.sleep(SURE)            # or ours sees several of them as one
        return self.settle(quiet, SURE)

    def part(self, seen: sight.Seen, found: Differences) -> tuple[sight.Seen, Differences]:
        """Without the jobs that may go their own way: they are cancelled."""
        apart = {k: found[k] for k in found if known.apart(self.release, self.told(), self.before, seen, found, k) or
                 known.overtakes(self.told(), seen, self.ours, found, k) or known.protects(seen, self.ours, found, k) or
                 known.planned_elsewhere(seen, self.ours, found, k) or known.stuck(seen, found, k) or
                 known.opened_by_backfill(seen, self.ours, found, k) or
                 known.passes_an_array(self.told(), seen, self.ours, found, k) or
                 breaches.of_stock_alone(seen, self.ours, k) or breaches.has_room(self.told(), seen, self.ours, k) or
                 known.shares(seen, self.ours, found, k) or
                 known.plans_otherwise(seen, self.ours, found, k) or known.spreads(seen, self.ours, k) or
                 known.takes_memory_of_component(self.told(), seen, self.ours, k) or
                 known.spreads_further(seen, self.ours, k) or known.ranked_anew(self.typed, seen, self.ours, found, k) or
                 known.short_of_cpus(self.typed, seen, self.ours, found, k) or known.kept_in_vain(seen, self.ours, found, k) or
                 known.passed_for_its_time(seen, self.ours, found, k)}
        apart = {k: v for k, v in apart.items() if not known.delays_a_first(seen, self.ours, found, k) and not known.jumps_the_queue(seen, found, k)}
        apart = apart or {k: found[k] for k in found if referee.runs_hopeless(self.halves[0], self.typed, self.ours, found, k) or
                          referee.lacks_nodes(self.halves[0], self.typed, seen, found, k) or
                          referee.starts_job(self.halves[0], seen, self.ours, found, k)}
        apart = {k: v for k, v in apart.items() if not breaches.overdraws(self.ours, k[0]) or breaches.overdraws(seen, k[0])}
        # The newest release's choice of nodes is no excuse when the older srun cannot run on them.
        apart |= {k: v for k, v in self.as_newest.items()
                  if k[0].startswith("job ") and k[1] in PLACE and found.get((k[0], "JobState")) != ("COMPLETED", "FAILED")}
        self.before = seen
        if not apart and referee.lost_count(*self.halves[:2], found):
            self.changed = True
            self.clean()
            return self.settle()
        if not apart:
            return seen, found
        self.on_apart(apart)
        taken = all(any(whole(name) == whole(job) and field == "JobState" and state != "FAILED" for (name, field), state in side.items())
                    for job, _ in apart for side in (seen, self.ours))
        answers = {k: v for k, v in found.items() if k in (("command", "status"), ("command", "err")) and taken and " sbatch " in self.typed[-1]}
        rest = self.drop(apart)         # who gets their nodes may go its own way, too
        rest = self.part(self.seen, rest)[1] if rest else {}
        if any(field in (*PLACE, "SuspendTime", "PreemptTime") or field == "Nodes" and "REPLACE" in seen.get((name, "Flags"), "") for name, field in rest):
            self.clean()                # others were placed beside those jobs, or have given way to them, or their nodes were replaced
            return self.settle()[0], answers
        return seen, rest | answers     # that a job starts otherwise explains no other answer to sbatch

    def books(self) -> Differences:
        """What sacct says of the jobs of this round."""
        ask = ["sacct", "-a", "-n", "-P", "-S", "now-2hours", "-o",
               "JobID,JobName,State,ExitCode,Timelimit,ReqTRES,AllocTRES,NNodes,Partition,QOS,Account,User"]

        def lines(half: Half) -> collections.Counter[str]:
            ids = {i for i in half.sight.ids if i not in half.sight.old}
            said = half.run(half.clients, ask).stdout.splitlines()
            return collections.Counter(half.sight.words(x) for x in said if re.match(r"\d+", x)[0] in ids)
        limit = time.monotonic() + 8
        while True:
            a, b, *third = self.both(lines)
            found = {}
            for line in (a - b) | (b - a):
                key = booked(line)
                stock, ours = found.get(key, ("", ""))
                found[key] = (stock + line, ours) if line in a - b else (stock, ours + line)
            found = self.beside_newest(self.unknown(found), *({booked(line): line for line in c} for c in third))[0]
            found = found or self.details({booked(line) for line in a & b} - {booked(line) for line in (a - b) | (b - a)})
            if not found or time.monotonic() > limit:
                return found
            time.sleep(.5)

    def details(self, alike: set[tuple[str, str]]) -> Differences:
        """More fields of those records of sacct that are alike so far."""
        def shown(half: Half) -> sight.Seen:
            said = half.run(half.clients, ["sacct", "-anP", "--delimiter=^", "-S", "now-2hours", "-o", ",".join(("JobID", *self.fields))])
            rows = [line.split("^") for line in said.stdout.splitlines() if re.match(r"\d+", line)[0] not in half.sight.old]
            return {(job, f"{record} {field}"): half.sight.value([value]) for row in rows for job, record in [booked(half.sight.words(row[0]))]
                    if (job, record) in alike for field, value in zip(self.fields, row[1:])}
        stock, ours, *third = self.both(shown)
        return self.beside_newest(self.unknown(either(stock, ours)), *third)[0]

    def clean(self, nodes_too: bool = False) -> None:
        """Both are empty, and as they were at first."""
        changed, limited = self.changed, self.limited
        nodes_too |= any(re.match(r"(set|edit) (?!PartitionName)", line) for line in self.typed)      # nodes have read that, too
        first = dict(zip(self.halves, self.first))

        def one(half: Half) -> bool:
            meta = {k: dict(v) if isinstance(v, dict) else v for k, v in first[half].items()}
            return half.clean(changed, limited, meta if changed else None, nodes_too)
        busy = [half.daemons for half, idle in zip(self.halves, self.both(one)) if not idle]
        if busy:
            print(f"twin: {' and '.join(busy)} did not become idle: the clusters start anew", file=sys.stderr)
            self.both(lambda half: half.clean(True, True, dict(first[half]), True))
        self.changed = self.limited = False
        self.typed.clear()
        self.muted = {k for k in self.muted if not k[0].startswith(("job", "step", "queue", "sacct"))}

    def become(self, conf: dict[str, str]) -> None:
        """Both are empty, and have these lines in slurm.conf, and no others that differ from the site's."""
        other, self.conf = conf != self.conf, conf
        for first, plain in zip(self.first, self.plain):
            first["conf"] = plain["conf"] | {key: value or None for key, value in conf.items() if "=" not in key}
            for lines in ("part_lines", "node_lines"):
                first[lines] = plain[lines]
                for key, value in conf.items():
                    first[lines] = with_options(first[lines], key, value.split())
        self.changed |= other
        if self.changed or self.typed:
            self.clean(other)

    def drop(self, found: Differences) -> Differences:
        """The jobs in question go, the others stay; returns what still differs."""
        jobs = {whole(name) for name, _ in found if name.startswith("job")}

        def cancel(half: Half) -> None:
            ids = [i for i, n in half.sight.ids.items() if whole(f"job {n}") in jobs and i not in half.sight.old]
            if ids:
                half.run(half.clients, ["sh", "-c", 'for i; do touch j.$i.over; done; scancel "$@"', "sh", *ids])
        self.both(cancel)
        self.muted |= {(name, "*") for job in jobs for name in (job, job.replace("job", "step"), job.replace("job", "sacct"))}
        return self.settle()[1]
