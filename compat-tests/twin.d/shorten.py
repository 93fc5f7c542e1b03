# SPDX-License-Identifier: Apache-2.0
"""The shortest commands that show a difference, and which differences are of one kind."""
import re
import time
from typing import NamedTuple

from known import Differences
from pair import SURE, Pair
from sight import Seen

Kind = frozenset[tuple[str, str, str]]      # (kind of object, field, what is different)

# What matters most first: the rest only follows from it
FIRST = (("command", ""), ("job", "JobState Reason"), ("job", "TimeLimit Partition NumNodes NodeList NumCPUs AllocTRES "
         "JOB_GRES BatchHost"), ("step", ""), ("job", ""), ("partition", ""), ("reservation", ""), ("license", ""),
         ("node", "State"), ("", ""))
HARD = frozenset("JobState Reason NodeList NumNodes NumCPUs JOB_GRES AllocTRES State CPUAlloc TimeLimit".split())
OPTION = re.compile(r"(?<= ):(?= )|(?<= )--?[^\s']+(?:'[^']*')?(?: (?:'[^']*'|[^\s:'-]\S*(?<!job\.sh)(?<!task\.sh)(?=\s)))?")


def pattern(stock: str, ours: str) -> str:
    """What is different, without numbers and names: "cpu=#: less"."""
    stock, ours = (re.sub(r"\bj\d+(x\d+)?([_+][\d\[\],%-]+)?", "J", re.sub(r"\b[abg](\d|\[[\d,-]+\])", "X", v)) for v in (stock, ours))
    if " local=" in stock and " local=" in ours:        # what task.sh says: only which words differ
        words = {a.split("=")[0] for x, y in zip(stock.splitlines(), ours.splitlines())
                 for a, b in zip(x.split(), y.split()) if a != b}
        return "tasks: " + " ".join(sorted(words) or ["how many"])
    x, y = (re.sub(r"\d+", "#", v) for v in (stock, ours))
    if x != y or stock == ours:
        return f"{x[:150]} -> {y[:150]}"
    numbers = zip(re.findall(r"\d+", stock), re.findall(r"\d+", ours))
    return f"{x[:60]}: " + " ".join("=" if a == b else "less" if int(b) < int(a) else "more" for a, b in numbers)


def kind_of(found: Differences) -> Kind:
    """The differences that matter; what only follows from them is left out."""
    for start, fields in FIRST:
        some = {k: v for k, v in found.items() if k[0].startswith(start) and (not fields or k[1] in fields.split())}
        if some:
            return frozenset((name.split()[0], field, pattern(*v)) for (name, field), v in some.items())
    return frozenset()


def made_of(lines: list[str]) -> frozenset[str]:
    """What commands are made of, without values: {"sbatch", "--gpus", "-N"}."""
    out = set()
    for line in lines:
        if line.startswith("conf "):
            continue
        if "scontrol" in line or "sacctmgr" in line or line.startswith("set"):
            out |= {re.sub(r"\{.*?\}|=\S*|\d+", "", w) for w in line.split()[1:]} - {""}
        else:
            out |= {re.match(r":|--[\w-]+|-\w|-", o)[0] for o in OPTION.findall(line) if not o.startswith("-J")}
            out.add(line.split()[1 if re.match(r"\w+[$#]", line) else 0])
    return frozenset({"-G": "--gpus", "-n": "--ntasks"}.get(w, w) for w in out)


SAID = re.compile(r"#   (queue|command|\S+ \S+) (.*?): (stock|ours ) ?(.*)")


class Found(NamedTuple):
    """A difference and the commands that show it."""
    lines: list[str]
    differs: Differences
    kind: Kind
    again: bool = True          # was it seen again on empty clusters?
    queues: str = ""            # what Pair.queues said

    def text(self, newest: Seen) -> str:
        """The commands, and the answers as remarks: what `twin --play` reads.  newest: what a third cluster showed."""
        out = list(self.lines)
        for (name, field), (stock, ours) in sorted(self.differs.items()):
            if (name.split()[0], field, pattern(stock, ours)) in self.kind:
                third = [("newest", newest[name, field])] if (name, field) in newest else []
                common = set(stock.split("\n")) & set(ours.split("\n")) if len(stock) > 2000 else set()
                for who, said in (("stock", stock), ("ours ", ours), *third):
                    said = "\n".join(line for line in said.split("\n") if line not in common)
                    out.append(f"#   {name} {field}: {who} " + said[:2000].replace("\n", "\n#       "))
        placed = any(field in HARD for name, field, _ in self.kind if name == "job")
        return "\n".join(out) + "\n" + self.queues * placed


def read_found(path: str) -> list[Found]:
    """What earlier runs appended to a file."""
    out = []
    try:
        with open(path) as f:
            parts = f.read().split("\n\n")
    except FileNotFoundError:
        return []
    for part in parts:
        lines = [line for line in part.splitlines() if line and line[0] != "#"]
        said: dict[tuple[str, str], dict[str, str]] = {}
        for name, field, who, value in SAID.findall(re.sub(r"\n#       ", "\v", part)):
            said.setdefault((name, field), {})[who[:4]] = value.replace("\v", "\n")
        differs = {key: (both.get("stoc", ""), both.get("ours", "")) for key, both in said.items()}
        if lines and differs:
            out.append(Found(lines, differs, kind_of(differs)))
    return out


class Shortener:
    """Tries fewer commands, then fewer options, on empty clusters."""

    def __init__(self, pair: Pair, seconds: float) -> None:
        self.pair, self.seconds, self.end = pair, seconds, 0.0
        self.queues = ""        # of the last trial that showed the difference

    def trial(self, lines: list[str], kind: Kind) -> tuple[Differences, int] | None:
        """What differs, and after how many of these commands, if one of the kind does."""
        self.pair.clean()
        for number, line in enumerate(lines, 1):
            found = self.pair.step(line, quiet=1.5, least=SURE if number == len(lines) else 0)[1]
            if kind_of(found) & kind:
                self.queues = self.pair.queues()
                return found, number
            self.pair.muted |= {k for k in found if k[0] != "command"}
        found = self.pair.books() if any(k[0] == "sacct" for k in kind) else {}
        return (found, len(lines)) if kind_of(found) & kind else None

    @staticmethod
    def needed(lines: list[str], found: Differences, orders: bool) -> list[str]:
        """The last command, and those about its jobs and the jobs that differ."""
        out, jobs = lines[-1:], set(re.findall(r"\{(j\d+)", lines[-1]))
        jobs |= {j for name, _ in found for j in re.findall(r"\b(j\d+)", name)}
        for line in reversed(lines[:-1]):
            named = jobs & set(re.findall(r"j\d+", line))
            if any(f"-J {j} " in line for j in jobs) or named and (orders or line.startswith("end")):
                out.insert(0, line)
                jobs |= set(re.findall(r"\{(j\d+)", line))
        return out

    def shorten(self, typed: list[str], found: Differences) -> Found:
        """As few and as short commands as the time allows."""
        typed, kind = list(typed), kind_of(found)
        if not self.seconds:
            return Found(typed, found, kind, queues=self.pair.queues())
        self.end = time.monotonic() + self.seconds
        asks = re.compile(r"alice\$ (squeue|sinfo|sprio|sshare|scontrol (-o )?show|sacctmgr|sbatch --test)")
        order = re.compile(r"scontrol (create|delete|update (part|node|res))|sacctmgr|^set ")
        needed = self.needed(typed, found, True)
        tries = [self.needed(typed, found, False), needed,
                 [line for line in typed[:-1] if order.search(line) or line in needed][-20:] + typed[-1:],
                 [line for line in typed[:-1] if not asks.match(line)][-25:] + typed[-1:], typed]
        got = None
        for number, lines in enumerate(tries):
            if lines not in tries[:number]:
                got = self.trial(lines, kind)
            if got:
                break
        if not got:
            return Found(typed[-12:], found, kind, False)
        differs, number = got
        lines = lines[:number]
        size = max(1, len(lines) // 2)
        while time.monotonic() < self.end:                  # fewer commands,
            for at in range(len(lines) - 1 - size, -1, -size):
                less = lines[:at] + lines[at + size:]
                got = self.trial(less, kind) if time.monotonic() < self.end else None
                if got:
                    differs, lines = got[0], less[:got[1]]
                    break
            else:
                if size == 1:
                    break
                size //= 2
        for at in range(len(lines) - 1, -1, -1):            # then fewer options, half of them at a time
            differs, lines = self.options(lines, at, differs, kind)
        if self.pair.of_newest:                             # the last trial may have been one without the difference
            self.trial(lines, kind)
        return Found(lines, differs, kind_of(differs), queues=self.queues)

    def options(self, lines: list[str], at: int, differs: Differences, kind: Kind) -> tuple[Differences, list[str]]:
        """The same commands with fewer options in one of them."""
        words = [w for w in OPTION.findall(lines[at]) if not w.startswith(("-J", "-I", "--no-shell", "--jobid"))]
        size = (len(words) + 1) // 2
        while size and words and time.monotonic() < self.end + self.seconds / 2:
            for i in range(0, len(words), size):
                text = lines[at]
                for word in words[i:i + size]:
                    text = " ".join(text.replace(" " + word, "", 1).split())
                less = lines[:at] + [text] + lines[at + 1:]
                got = self.trial(less, kind)
                if got and got[1] == len(lines):
                    differs, lines = got[0], less
                    words = words[:i] + words[i + size:]
                    size = min(size, len(words))
                    break
            else:
                size //= 2
        return differs, lines
