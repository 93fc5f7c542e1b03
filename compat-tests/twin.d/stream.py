# SPDX-License-Identifier: Apache-2.0
"""The next command that somebody types: drawn from the words of an area, knowing what the queue looks like.

A seed gives the same commands again as long as the stock cluster does the same."""
import random
import re
from collections.abc import Sequence

import composed
import dials
import library
import pinning
import rarer
import ways
from sight import ENDED, HELD, Seen, node_names
from site_of_both import NAMES
from words import GPU, GPU_PARTS, GPU_SHAPE, OPTIONS, PARTS, POOLS, STEP, STEP_GPU, SUBMIT, TYPED, area_of

RUNNING_MAX = 9         # more jobs than that end before new ones come


def job_states(seen: Seen) -> dict[str, str]:
    """The jobs of this round and their states, in the order of their ids."""
    return {name[4:]: state for (name, field), state in seen.items() if field == "JobState"}


def setting(text: str) -> tuple[str, str]:
    """Key and value of a line of slurm.conf."""
    key, value = text.split(" " if text.startswith(("PartitionName=", "NodeName=")) else "=", 1)
    return key, value


class Stream:
    """Commands of one area."""

    def __init__(self, seed: int, area: str, conf: dict[str, str]) -> None:
        self.random, self.area, self.jobs = random.Random(f"{seed} {area}"), area_of(area), 0
        self.conf = conf                        # whatever the area draws
        self.shapes = area.endswith("shapes")
        self.last: dict[str, str] = {}          # what each mark stood for last
        self.first: list[str] = []              # what is still to be typed before this round's draws

    def again(self, mark: str, pool: Sequence[str]) -> str:
        """One of these, often the same as last time: what several orders do to one thing is seldom seen otherwise."""
        if self.last.get(mark) not in pool or self.random.random() < .4:
            self.last[mark] = self.random.choice(pool)
        return self.last[mark]

    def site(self) -> dict[str, str]:
        """What slurm.conf has in the next round; options of a partition or node stand under its first word."""
        conf, self.first = dials.turn(self.random, self.area.panels)
        conf |= self.area.conf
        for _ in range(self.area.sites and self.random.randint(1, self.area.sites)):
            conf |= dict(map(setting, self.random.choice(self.area.lines).split("; ")))
        return conf | self.conf

    def fill(self, text: str, seen: Seen, want: str = "") -> str:
        """A line of the pools with jobs, nodes and names in it; jobs in the wanted state are preferred."""
        draw, states = self.random, job_states(seen)
        live = [j for j, s in states.items() if s not in ENDED] or list(states) or ["j0"]
        live = [j for j in live if states.get(j) == want] or live

        def job(match: re.Match[str]) -> str:
            name = self.again("{J}", live[-8:])
            if match[1] == "K":
                name = next((j for j in reversed(live) if j.split("_")[0] not in text), name)
            base = re.split(r"[_+]", name)[0]
            whole = match[2] or match[3] or "+" in name or draw.random() < .7
            return base.split("x")[0] if match[2] else "{%s}%s" % (base if whole else name, match[3] or "")
        if not states:
            text = re.sub(r" (-J \S+ )?-d \S*\{\S+", "", text)
        text = re.sub(r"\{([JK])(:name)?\}([_+]\d|_\[[\d-]+\])?", job, text)
        for mark, pool in (("{N}", NAMES), ("{a}", NAMES[:3]), ("{P}", ("main", "main", "gpu", "short", "shared")), ("{A}", ("phys", "chem")),
                           ("{Q}", ("small", "normal", "high")), ("{who}", ("alice$", "root#", "root#"))):
            text = text.replace(mark, self.again(mark, pool)) if mark in text else text
        return re.sub(r"\{(\d+)-(\d+)\}", lambda m: str(draw.randint(int(m[1]), int(m[2]))), text)

    def submit(self, kind: str, seen: Seen) -> str:
        """A submission."""
        draw, self.jobs = self.random, self.jobs + 1
        gpu, called = draw.random() < self.area.gpu, kind in library.SUBMIT
        words = [draw.choice(GPU_PARTS if gpu else PARTS)] + ([draw.choice(GPU_SHAPE if self.shapes else GPU)] if gpu else [])
        words = words[bool({"inpart", "anywhere", "manyparts", "host", "gpuhost"} & set(self.area.options)):] * (not called)       # these pools name the partition
        for pool, chance in self.area.options.items():
            if draw.random() < chance and called == (pool in library.OPTIONS):
                words.append(draw.choice(OPTIONS[pool]))
        words.sort(key=lambda w: w.startswith(":"))         # parts of heterogeneous jobs come last
        name = "" if any("-J " in w for w in words) else f"-J j{self.jobs} "
        who = draw.choice(["alice$"] * 6 + ["bob$", "root#"])
        program, last = SUBMIT[kind]
        return " ".join(self.fill(f"{who} {program} {name}{' '.join(words)} {last}", seen).split())

    def layout(self, job: str, seen: Seen, options: dict[str, float], program: str) -> str:
        """A step that says where its tasks go."""
        draw, own = self.random, sorted(node_names(seen[f"job {job}", "NodeList"]))
        words = " ".join(draw.choice(some.split()) for some, chance in options.items() if draw.random() < chance)
        return f"in {{{job}}}: srun --immediate {self.fill(re.sub('{own}', lambda _: draw.choice(own), words), seen)} {program}"

    def next(self, seen: Seen) -> str:
        """The next line, when this is to be seen."""
        if self.first:
            return self.first.pop(0)
        draw, running = self.random, [j for j, s in job_states(seen).items() if s == "RUNNING"]
        kind = draw.choices(list(self.area.kinds), list(self.area.kinds.values()))[0]
        of_a_job = kind in ("update", "rareupdate", "order", "cancel", "question", "ofbob", "filter", "meanwhile", "client", "away", "move", "shift", "call", "rootcall")
        of_running = kind in ("end", "step", "rarestep", "join", "beside", "ofsteps", "task", "nested", "mishap", "layout", "pinned", "stepcall")
        if of_running and not running or of_a_job and not job_states(seen):
            kind = "sbatch"
        if len(running) > RUNNING_MAX and draw.random() < .4:
            kind = "end"
        if kind in SUBMIT:
            return self.submit(kind, seen)
        if kind == "question":
            text, fields = draw.choice(list(rarer.QUESTIONS.items()))
            mark = "" if "sacct" in text else ":0/"       # whole, and something between them
            return "alice$ " + self.fill(text.replace("{F}", ",".join(f + mark for f in draw.sample(fields, 8))), seen)
        if kind == "end":
            return f"end {{{draw.choice(running)}}} {draw.choice([0, 0, 0, 1])}"
        if kind == "layout":
            return self.layout(draw.choice(running), seen, ways.OF_STEP, "./task.sh")
        if kind == "pinned":
            return self.layout(draw.choice(running), seen, pinning.OF_STEP | (pinning.WITH_GPUS if "gpuhost" in self.area.options else {}),
                               draw.choice(pinning.LAST))
        if kind in ("step", "rarestep", "join", "beside"):
            job = draw.choice(running[-2 if kind == "beside" else -6:])
            words = [draw.choice({"rarestep": rarer.STEP, "beside": rarer.BESIDE}.get(kind, STEP))]
            if self.shapes:
                words = [w for w in ("-n{1-4}", "-N{1-2}", "-c{1-3}", "--exact", "--ntasks-per-node={1-2}") if draw.random() < .35]
            if seen.get((f"job {job}", "env SLURM_JOB_GPUS")) and draw.random() < .75:
                words.append(draw.choice(STEP_GPU))
            if kind == "beside":
                return f"in {{{job}}}: ./stay.sh {' '.join(words)}"
            if kind == "join":
                return self.fill(" ".join(["alice$ timeout 12 srun", f"--jobid={{{job}}}", *words, "./task.sh"]), seen)
            return f"in {{{job}}}: " + self.fill(" ".join(["srun", *words, "./task.sh"]), seen)
        want = draw.choice(["PENDING", "PENDING", "RUNNING"]) if of_a_job else "RUNNING" if kind in ("ofsteps", "mishap", "turn") else ""
        text = composed.expand(draw, draw.choice(POOLS[kind]))
        if "{off}" in text:
            states = {name[5:]: state for (name, field), state in seen.items() if field == "State" and name.startswith("node ")}
            idle = [node for node, state in states.items() if state.startswith(("IDLE", "DOWN")) and "COMPLETING" not in state]
            off = [node for node, state in states.items() if re.search("POWERING_UP|REBOOT_ISSUED", state)]
            text = text.replace("{off}", draw.choice(off) if off else self.again("{a}", idle or ["nosuch"]))
        held = [name[4:] for name, field in seen if field == HELD and not re.search(r"[_+]", name)]
        if kind == "meanwhile" and held and draw.random() < .8:
            text = text.replace("{J}", "{%s}" % draw.choice(held))
        if "-s " in text and kind in ("cancel", "mishap"):      # scancel asks stock for minutes to signal one that waits
            text = text.replace("{J}", "{%s}" % draw.choice([j for j in running if "_" not in j] or ["j0"]))
        typed = TYPED[kind].replace("{ALL}", ",".join({"{%s}" % re.split(r"[_+]", j)[0]: 0 for j in job_states(seen)}))
        if "{R}" in typed:
            typed = typed.replace("{R}", "{%s}" % draw.choice(running))
        return self.fill(typed + text, seen, want)
