# SPDX-License-Identifier: Apache-2.0
"""What jobs leave beside the answers of scontrol: their processes, their output, and what the site's programs were told."""
import collections
import contextlib
import os
import re
import time

from sight import ENDED, HELD, Seen, Sight, node_names

TOLD = re.compile(r"j\.(\d+)\.told\.(.*)")
WAITS = re.compile(r"on\.wait\.(\d+)\.(.*)\.(\d+)")
TOLD_HIDDEN = re.compile(r"_TIME$|SLUID|^(SLURM_CONF|START|END|SUBMIT|ELIGIBLE)$")     # of these only that they are there
DURATION = re.compile(r"\d\d:\d\d:\d\d")
LASTING = re.compile(r"/slurm_script\0$|^sleep\x00900\0$")       # a script, and the task of a step that stays
OF_TASK = re.compile(r"(SLURM_STEP_NUM_TASKS|SLURM_STEP_ID|SLURM_PROCID|SLURM_JOB_ID|SLURMD_NODENAME)=([^\0]*)")
SETTLED = 10        # seconds after which a process that is elsewhere will not become a job's


def text_of(path: str) -> str:
    """A file that may be gone."""
    try:
        with open(path, "rb", buffering=0) as f:
            return f.read().decode(errors="replace")
    except OSError:
        return ""


class Processes:
    """The processes that work in one directory."""

    def __init__(self, directory: str) -> None:
        self.directory = directory
        self.since: dict[str, float] = {}       # when each process of the machine was seen first
        self.foreign: set[str] = set()          # those that are old, and elsewhere

    def here(self) -> list[str]:
        """Their ids."""
        now, out = time.monotonic(), []
        self.since = {pid: self.since.get(pid, now) for pid in os.listdir("/proc") if pid.isdigit()}
        self.foreign &= self.since.keys()
        for pid in self.since.keys() - self.foreign:
            with contextlib.suppress(OSError):
                if os.readlink(f"/proc/{pid}/cwd").endswith(self.directory):
                    out.append(pid)
                    continue
            if now - self.since[pid] > SETTLED:
                self.foreign.add(pid)
        return out

    def of_jobs(self) -> dict[str, set[str]]:
        """By the id of a job: its script and its tasks that stay, with their nodes and whether they are stopped."""
        out = collections.defaultdict(set)
        for pid in self.here():
            if not LASTING.search(text_of(f"/proc/{pid}/cmdline")):
                continue
            env = dict(OF_TASK.findall(text_of(f"/proc/{pid}/environ")))
            what = "script" if "SLURM_STEP_NUM_TASKS" not in env else f"task:{env['SLURM_STEP_ID']}.{env['SLURM_PROCID']}"
            stopped = "(stopped)" * (") T " in text_of(f"/proc/{pid}/stat"))
            out[env.get("SLURM_JOB_ID", "")].add(f"{what}@{env.get('SLURMD_NODENAME')}{stopped}")
        return out


def told(sight: Sight, job: str, occasion: str, text: str) -> Seen:
    """The variables that a program of the site's has had."""
    return {(job, f"{occasion} {key}"): "there" if TOLD_HIDDEN.search(key) else DURATION.sub("LONG", sight.words(value)) or "empty"
            for key, value in re.findall(r"^(\w+)=(.*)$", text, re.M) if key != "PATH"}


def of_programs(directory: str, names: list[str], jobs: dict[str, str]) -> Seen:
    """Which slow prologs and epilogs ran and still run for each job, and which power and trigger programs for whom."""
    out = collections.defaultdict(list)
    for name in names:
        waits = WAITS.fullmatch(name)
        if waits and waits[1] in jobs and "slow.sh" in text_of(f"/proc/{waits[3]}/cmdline"):
            out[jobs[waits[1]], HELD].append(waits[2])
        elif name.endswith(".ran") and name.split(".")[1] in jobs:
            out[jobs[name.split(".")[1]], "programs"] += sorted(text_of(f"{directory}/{name}").split())
        elif name.startswith("on.switched"):
            for line in text_of(f"{directory}/{name}").splitlines():
                program, _, whom = line.partition(" ")
                for one in [f"node {node}" for node in node_names(whom)] or [jobs.get(whom, "cluster")]:
                    out[one, "programs"].append(program)
    return {key: " ".join(words) for key, words in out.items()}


def of_jobs(sight: Sight, seen: Seen, processes: Processes) -> Seen:
    """All of that, of the jobs of this round."""
    directory = processes.directory
    jobs = {i: f"job {name}" for i, name in sight.ids.items() if i not in sight.old}
    out = {(jobs[i], "processes"): " ".join(sorted(some)) for i, some in processes.of_jobs().items() if i in jobs}
    for i, job in jobs.items():
        if seen.get((job, "BatchFlag")) == "0":
            out[job, "said"] = sight.words(text_of(f"{directory}/j.{job[4:].split('+')[0]}.said"))
        if seen.get((job, "JobState")) in ENDED | {"PENDING"}:
            out[job, "output"] = sight.words(text_of(f"{directory}/slurm-{i}.out"))
    names = sorted(os.listdir(directory))
    for name in names:
        match = TOLD.fullmatch(name)
        if match and match[1] in jobs:
            out |= sight.once(told, jobs[match[1]], match[2], text_of(f"{directory}/{name}"))
    return out | of_programs(directory, names, jobs)
