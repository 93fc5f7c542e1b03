# SPDX-License-Identifier: Apache-2.0
"""What jobs leave beside the answers of scontrol: their processes, their output, and what the site's programs were told."""
import collections
import os
import re

from sight import ENDED, Seen, Sight

TOLD = re.compile(r"j\.(\d+)\.told\.(.*)")
TOLD_HIDDEN = re.compile(r"_TIME$|SLUID|^(SLURM_CONF|START|END|SUBMIT|ELIGIBLE)$")     # of these only that they are there
DURATION = re.compile(r"\d\d:\d\d:\d\d")
LASTING = re.compile(r"/slurm_script\0$|^sleep\x00900\0$")       # a script, and the task of a step that stays


def text_of(path: str) -> str:
    """A file that may be gone."""
    try:
        with open(path, errors="replace") as f:
            return f.read()
    except OSError:
        return ""


def processes(directory: str) -> dict[str, set[str]]:
    """By the id of a job: its script and its tasks that stay, with their nodes and whether they are stopped."""
    out = collections.defaultdict(set)
    for pid in filter(str.isdigit, os.listdir("/proc")):
        try:
            if not os.readlink(f"/proc/{pid}/cwd").endswith(directory):
                continue
        except OSError:
            continue
        if not LASTING.search(text_of(f"/proc/{pid}/cmdline")):
            continue
        env = dict(re.findall(r"(?:^|\0)(SLURM\w+)=([^\0]*)", text_of(f"/proc/{pid}/environ")))
        what = "script" if "SLURM_STEP_NUM_TASKS" not in env else f"task:{env['SLURM_STEP_ID']}.{env['SLURM_PROCID']}"
        stopped = "(stopped)" * (") T " in text_of(f"/proc/{pid}/stat"))
        out[env.get("SLURM_JOB_ID", "")].add(f"{what}@{env.get('SLURMD_NODENAME')}{stopped}")
    return out


def told(sight: Sight, job: str, occasion: str, text: str) -> Seen:
    """The variables that a program of the site's has had."""
    return {(job, f"{occasion} {key}"): "there" if TOLD_HIDDEN.search(key) else DURATION.sub("LONG", sight.words(value)) or "empty"
            for key, value in re.findall(r"^(\w+)=(.*)$", text, re.M) if key != "PATH"}


def of_jobs(sight: Sight, seen: Seen, directory: str) -> Seen:
    """All of that, of the jobs of this round."""
    jobs = {i: f"job {name}" for i, name in sight.ids.items() if i not in sight.old}
    out = {(jobs[i], "processes"): " ".join(sorted(some)) for i, some in processes(directory).items() if i in jobs}
    for i, job in jobs.items():
        if seen.get((job, "JobState")) in ENDED | {"PENDING"}:
            out[job, "output"] = sight.words(text_of(f"{directory}/slurm-{i}.out"))
    for name in os.listdir(directory):
        match = TOLD.fullmatch(name)
        if match and match[1] in jobs:
            out |= told(sight, jobs[match[1]], match[2], text_of(f"{directory}/{name}"))
    return out
