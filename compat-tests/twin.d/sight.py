# SPDX-License-Identifier: Apache-2.0
"""What a user sees of a cluster, as {(object, field): value}.

Jobs are called by their names, for ids may differ.  What daemons of one kind alone count is left out."""
import collections
import functools
import re
import time
from collections.abc import Callable

Seen = dict[tuple[str, str], str]
Record = dict[str, list[str]]

ASK = "show job\nshow node\nshow part\nshow res\nshow step\nshow lic\nquit\n"
ENDED = frozenset("COMPLETED CANCELLED FAILED TIMEOUT NODE_FAIL DEADLINE OUT_OF_MEMORY BOOT_FAIL "
                  "PREEMPTED REVOKED".split())
PASSING = frozenset(("COMPLETING", "CONFIGURING", "none yet"))
# Of a job: ids, and what the daemon's own rhythm decides
JOB_HIDDEN = frozenset(
    "JobId SLUID RunTime AccrueTime SecsPreSuspend LastSchedEval Scheduler AllocNode:Sid SystemComment "
    "ArrayJobId HetJobId HetJobIdSet Nodes CPU_IDs Mem GRES".split())
FORESEEN = ("StartTime", "EndTime", "SchedNodeList")        # of a job that waits for its turn each side has a plan of its own
WITHOUT_PLAN = re.compile(r"JobHeld|Dependency|Partition(Down|Inactive|TimeLimit|NodeLimit)|job_requeued_in")
NEAR = 110              # seconds by which the same moment may differ: stock scans its jobs once a minute
ENV_HIDDEN = frozenset("SLURM_JOB_START_TIME SLURM_JOB_END_TIME SLURM_TASK_PID SLURM_JOB_SLUID "
                       "SLURM_CONF SLURM_PRIO_PROCESS SLURM_JOB_GROUP SLURM_SRUN_COMM_PORT SLURM_STEP_LAUNCHER_PORT".split())
NODE_HIDDEN = frozenset("CPULoad FreeMem Version OS BootTime SlurmdStartTime LastBusyTime CurrentWatts "
                        "AveWatts ReasonTime".split())
STEP_SHOWN = ("State", "Partition", "NodeList", "Nodes", "CPUs", "Tasks", "TRES", "Name", "TimeLimit")
KINDS = {"ReservationName": "reservation", "NodeName": "node", "PartitionName": "partition",
         "LicenseName": "license"}
FIELD = re.compile(r"(?:^|\s+)([A-Za-z][\w/:.]*)=")
PART = re.compile(r"\n\s*\n|\nscontrol: |^scontrol: |\n(?=LicenseName=)")
TICKING = re.compile(r" (?:RunTime|LastSchedEval|CPULoad|FreeMem|LastBusyTime)=\S*")        # hidden, and ever new
OF_JOB = re.compile(r"(?:show job)?\s*JobId=(\d+)")
ID = re.compile(r"(?<!\d)7\d{5}(?!\d)")
OF_STEPD = re.compile(r"^(\d+: )?(\[[\d.:T-]{23}\] |slurmstepd[\w.-]*: )", re.M)      # releases begin its lines otherwise
SRUN_PID = re.compile(r"(?:(?<=SrunHost:Pid=\w\d)|(?<=SrunHost:Pid=login)):\d+|\[\d+\](?=: mask)")       # and a task's, of --cpu-bind=verbose
MOMENT = re.compile(r"\d{4}-\d\d-\d\dT\d\d:\d\d:\d\d")
MINUTES = re.compile(r"\+\d+min")
TIME = re.compile(MOMENT.pattern + r"|\[?\d\d:\d\d:\d\d\.\d+\]?")
FORGOTTEN = "4294967294"    # which tasks the rest of an array were, when stock has cancelled them
HELD = "held by"        # the field of a job for which programs of the site's are running
PLANNED, SCHEDULER, START = "~planned", "~scheduler", "~start"      # a field that begins with ~ is not compared
PROMISED = "~promised"  # START as it was before the last line


@functools.lru_cache(4096)
def fields(part: str) -> Record:
    """One record of scontrol's answers; a key that comes again (a line for each node) has several values."""
    out: Record = collections.defaultdict(list)
    for line in part.splitlines():
        words = FIELD.split(line)
        for key, value in zip(words[1::2], words[2::2]):
            out[key].append(value.strip())
    return dict(out)


@functools.lru_cache(4096)
def stamp(text: str) -> float:
    """A time as scontrol prints it; 0 for Unknown."""
    try:
        return time.mktime(time.strptime(text, "%Y-%m-%dT%H:%M:%S"))
    except ValueError:
        return 0


def same(a: str, b: str) -> bool:
    """Are two values equal, or times near each other?"""
    if MINUTES.fullmatch(a) and MINUTES.fullmatch(b):
        return abs(int(a[:-3]) - int(b[:-3])) * 60 <= NEAR
    return a == b or bool(MOMENT.fullmatch(a) and MOMENT.fullmatch(b)) and abs(stamp(a) - stamp(b)) <= NEAR


def numbers(ids: str) -> list[int]:
    """The numbers of a list such as 0-3,6."""
    return [n for a, b in re.findall(r"(\d+)(?:-(\d+))?", ids) for n in range(int(a), int(b or a) + 1)]


def node_names(text: str) -> set[str]:
    """The nodes of a list such as a[1-3],b2."""
    return {f"{letter}{n}" for letter, ids in re.findall(r"([a-z]+)(\d+|\[[\d,-]+\])", text) for n in numbers(ids)}


def shares(job: Record, cores: bool) -> Seen:
    """What a job has on each node: {(node, field): value}, however the nodes stand together in lines.

    Which cores are free first is the daemon's own order: they are counted, and named only with `cores`."""
    out = {}
    for at, nodes in enumerate(job.get("Nodes", [])):
        for name in node_names(nodes):
            out[name, "CPUs"] = str(len(numbers(job["CPU_IDs"][at])))
            if cores:
                out[name, "CPU_IDs"] = job["CPU_IDs"][at]
            out[name, "Mem"] = job["Mem"][at]
            out[name, "GRES"] = job["GRES"][at].lstrip(",")
    return out


class Sight:
    """The answers of one cluster in words that both can share."""
    cores = False       # which cores a job has is compared, too

    def __init__(self, directory: str, environment: Callable[[str], str]) -> None:
        self.dir, self.environment = directory, environment
        self.ids: dict[str, str] = {}           # id: name
        self.bases: dict[str, str] = {}         # the same without a task's number
        self.old: set[str] = set()              # ids of earlier rounds
        self.planned: dict[str, str] = {}       # nodes that backfill keeps for a job, by its name
        self.said: dict[str, str] = {}          # what words() made of texts that name no job
        self.made: dict[tuple, Seen] = {}       # what once() has answered

    def forget(self) -> None:
        """Ids begin anew."""
        self.ids.clear()
        self.bases.clear()
        self.old.clear()
        self.planned.clear()
        self.made.clear()

    def once(self, make: Callable[..., Seen], *texts: str) -> Seen:
        """make(self, *texts), which is kept: most records are as they were at the last look."""
        if (make, texts) not in self.made:
            self.made[make, texts] = make(self, *texts)
        return self.made[make, texts]

    def name(self, job_id: str, job: Record) -> str:
        """The name a job had first: j1, j1_2 for a task that has a record of its own, j1+1 for a part of a
        heterogeneous job, j1x2 for the second of that name."""
        whole = (job.get("ArrayJobId") or job.get("HetJobId") or [job_id])[0]
        if whole not in self.bases:
            base, taken = job["JobName"][0], [b for i, b in self.bases.items() if i not in self.old]
            alike = sum(re.sub(r"x\d+$", "", b) == base for b in taken)
            self.bases[whole] = f"{base}x{alike + 1}" if alike else base
        name = self.bases[whole]
        tasks = job.get("ArrayTaskId", [""])[0]
        if tasks == FORGOTTEN and job_id in self.ids:
            return self.ids[job_id]
        task = re.fullmatch(r"(\d{1,9})(%\d+)?", tasks)
        if task:
            name += "_" + task[1]
        if "HetJobOffset" in job:
            name += "+" + job["HetJobOffset"][0]
        return name

    def words(self, text: str) -> str:
        """Output without ids, times and paths, its lines in one order."""
        if text in self.said:
            return self.said[text]
        some = TIME.sub("TIME", ID.sub(lambda m: self.bases.get(m[0]) or self.ids.get(m[0], "ID"),
                                       OF_STEPD.sub(r"\1", SRUN_PID.sub("", text)).replace(self.dir, "DIR")))
        some = "\n".join(sorted(" ".join(line.split()) for line in some.splitlines()))
        if not ID.search(text) and len(text) < 200:
            self.said[text] = some
        return some

    def value(self, parts: list[str]) -> str:
        """A field in shared words; a time stays as it is."""
        return parts[0] if MOMENT.fullmatch(parts[0]) else self.words(" ".join(parts))

    def read(self, text: str) -> Seen:
        """What scontrol answered to ASK."""
        jobs, steps, rest = [], [], []
        for part in PART.split(TICKING.sub("", text)):
            job = OF_JOB.match(part)
            record = fields(part) if not job or job[1] not in self.old else {}
            if record:
                (steps if "StepId" in record else jobs if "JobId" in record else rest).append(part)
        ids = sorted((int(fields(part)["JobId"][0].split()[0]), part) for part in jobs)
        for job_id, part in ids:
            self.ids[str(job_id)] = self.name(str(job_id), fields(part))
        seen: Seen = {}
        self._jobs(seen, ids)
        for part in rest:
            seen |= self.once(Sight._other, part)
        for record in map(fields, steps):
            job_id, _, number = record["StepId"][0].partition(".")
            if job_id in self.ids and job_id not in self.old and number.isdigit():
                for key in STEP_SHOWN:
                    if key in record:
                        seen[f"step {self.ids[job_id]}.{number}", key] = self.words(" ".join(record[key]))
        return seen

    def _other(self, part: str) -> Seen:
        record = fields(part)
        kind = next(iter(record))
        return {(f"{KINDS[kind]} {record[kind][0]}", key): self.value(value).replace("+PLANNED", "")
                for key, value in record.items() if kind in KINDS and key not in NODE_HIDDEN}

    def _job(self, name: str, part: str) -> Seen:
        job = fields(part)
        seen = {(name, SCHEDULER): job.get("Scheduler", [""])[0].rstrip(":*")}
        if job["JobState"][0] == "PENDING":
            seen[name, START] = str(int(stamp(job["StartTime"][0])))
            wait = stamp(job.get("EligibleTime", ["Unknown"])[0]) - stamp(job["SubmitTime"][0])
            if wait > 90 and "," not in job["Partition"][0]:
                seen[name, "Begin"] = f"+{round(wait / 60)}min"
            since = stamp(job.get("AccrueTime", ["Unknown"])[0])
            if job["BatchFlag"][0] == "1" and job["Reason"][0] != "BeginTime":
                seen[name, "Ages"] = "no" if not since else "later" if since - stamp(job["SubmitTime"][0]) > 240 else "from the first"
        for (node, field), had in shares(job, self.cores).items():
            seen[name, f"on {node} {field}"] = had
        planned = job["JobState"][0] == "PENDING" and not WITHOUT_PLAN.match(job["Reason"][0])
        for key, value in job.items():
            if key not in JOB_HIDDEN and not (planned and key in FORESEEN):
                key += "?" * (key == "NumNodes" and not node_names(job.get("NodeList", [""])[0]))     # a guess
                seen[name, key] = value[0] if key == "Priority" else self.value(value).replace("\n", " ").lstrip(",")      # it may look like an id
        return seen

    def _variables(self, name: str, text: str) -> Seen:
        said = re.findall(r"^(\w+)=(.*)$", text, re.M) or [("", "none yet")]
        return {(name, f"env {key}".strip()): self.words(value) for key, value in said if key not in ENV_HIDDEN}

    def _jobs(self, seen: Seen, jobs: list[tuple[int, str]]) -> None:
        queue = []
        for number, part in jobs:
            job_id, job = str(number), fields(part)
            name, state = "job " + self.ids[job_id], job["JobState"][0]
            seen |= self.once(Sight._job, name, part)
            if state == "PENDING" and "," not in job["Partition"][0]:     # else it has a place in each
                queue.append((job["Partition"][0], -int(job["Priority"][0]), number, self.ids[job_id]))
            if state == "PENDING":                  # backfill forgets its plan when it begins anew
                self.planned[name] = job.get("SchedNodeList", [""])[0].replace("(null)", "") or self.planned.get(name, "")
                seen[name, PLANNED] = self.planned[name]
            if state == "RUNNING" and job["BatchFlag"][0] == "1" and job.get("HetJobOffset", ["0"])[0] == "0":
                seen |= self.once(Sight._variables, name, self.environment(job_id))
        seen["queue", "order"] = " ".join(name for *_, name in sorted(queue))


def busy(seen: Seen) -> bool:
    """Is something about to change by itself?"""
    held = {name for name, field in seen if field == HELD}
    if any(field == "State" and re.search("POWERING_UP|REBOOT_ISSUED", state) for (_, field), state in seen.items()):
        held |= {name for (name, _), value in seen.items() if value == "CONFIGURING"}
    if held:                # the nodes of such jobs, and jobs that wait for those, stay as they are
        return any(value in PASSING and name not in held for (name, _), value in seen.items())
    return not PASSING.isdisjoint(seen.values()) or \
        any((value == "None" and field == "Reason" and seen.get((name, "JobState")) == "PENDING") or
            (field == "State" and name.startswith("node") and ("COMPLETING" in value or "UNKNOWN" in value))
            for (name, field), value in seen.items())
