# SPDX-License-Identifier: Apache-2.0
"""What a running job has, held against what it asked for and what its nodes and partition allow.

Where stock breaks one of these and ours does not, ours is not to follow it.  That needs no row for each set of options."""
import collections
import re

from sight import Seen, node_names, numbers
from site_of_both import NAMES

AMOUNT = r"-[nNcG][\d-]+|-[pqAt] \S+|--(gres|gpus(-per-(node|task))?|mem(-per-[cg]pu)?|cpus-per-gpu|ntasks-per-node|comment|wckey)=\S+"


def number(pattern: str, text: str) -> int:
    """The number that the pattern finds, or 0."""
    return max(map(int, re.findall(pattern, text)), default=0)


def cpus_by_node(seen: Seen, job: str) -> dict[str, int]:
    """The CPUs that the job's script is told."""
    runs = re.findall(r"(\d+)(?:\(x(\d+)\))?", seen.get((job, "env SLURM_JOB_CPUS_PER_NODE"), ""))
    return dict(zip(sorted(node_names(seen[job, "NodeList"])), (int(cpus) for cpus, times in runs for _ in range(int(times or 1)))))


def devices(seen: Seen, job: str) -> set[tuple[str, int]]:
    """The GPUs of a running job, by node and number."""
    return {(node, index) for node in node_names(seen.get((job, "NodeList"), "")) if seen[job, "JobState"] == "RUNNING"
            for ids in re.findall(r"gpu:[\w:]+\(IDX:([\d,-]+)", seen.get((job, f"on {node} GRES"), "")) for index in numbers(ids)}


def most_in_partition(seen: Seen, job: str) -> int:
    """The most CPUs that the running jobs of the job's partition have together on one of its nodes; 0 where they may share cores."""
    part = seen[job, "Partition"]
    if seen.get((f"partition {part}", "OverSubscribe")) != "NO":
        return 0
    had = [cpus_by_node(seen, name) for (name, field), state in seen.items()
           if (field, state) == ("JobState", "RUNNING") and seen[name, "Partition"] == part]
    return max((sum(each.get(node, 0) for each in had) for node in cpus_by_node(seen, job)), default=0)


def of_job(seen: Seen, job: str) -> set[str]:
    """What is wrong with the job."""
    def of(field: str, pattern: str = r"^(\d+)", name: str = job) -> int:
        return number(pattern, seen.get((name, field), ""))
    if seen.get((job, "JobState")) not in ("RUNNING", "COMPLETED"):
        return set()
    nodes = [f"node {node}" for node in node_names(seen[job, "NodeList"])]
    gpus, cpus, tasks = of("AllocTRES", r"gres/gpu=(\d+)"), of("AllocTRES", r"^cpu=(\d+)"), of("env SLURM_NTASKS")
    limit = of("MaxCPUsPerNode", name=f"partition {seen[job, 'Partition']}")
    places = [at for at, name in enumerate(NAMES) if f"node {name}" in nodes]
    gaps = of("Contiguous") and max(places, default=0) - min(places, default=0) >= len(nodes)
    if seen[job, "JobState"] == "COMPLETED":        # one of srun is over before the first look, and shows less
        wrong = {"gaps between contiguous nodes": gaps, "more CPUs than MaxCPUsPerNode": 0 < limit * len(nodes) < cpus - len(nodes)}
        return {what for what, so in wrong.items() if so}
    each = cpus_by_node(seen, job)
    wrong = {
        "fewer GPUs than asked for": gpus < of("ReqTRES", r"gres/gpu=(\d+)"),
        "fewer GPUs than --gpus": gpus < of("TresPerJob", r"gpu:(?:\w+:)?(\d+)"),
        "fewer GPUs than asked for each node": gpus < len(nodes) * of("TresPerNode", r"gpu:(?:\w+:)?(\d+)"),
        "a GPU of another job": any(devices(seen, job) & devices(seen, name) for name, field in seen if field == "JOB_GRES" and name != job),
        "fewer CPUs than come with its GPUs": cpus < gpus * of("CpusPerTres", r"gpu:(\d+)"),
        "fewer CPUs than its tasks need": bool(each) and not of("env SLURM_OVERCOMMIT") and
        sum(n // max(of("env SLURM_CPUS_PER_TASK"), of("TresPerTask", r"cpu=(\d+)"), 1) for n in each.values()) < tasks,
        "more tasks on a node than it allows": 0 < of("NtasksPerN:B:S:C") * len(nodes) < tasks,
        "gaps between contiguous nodes": gaps,
        "more CPUs than a node has": cpus > sum(of("CPUTot", name=node) for node in nodes) or
        any(of("CPUAlloc", name=node) > of("CPUTot", name=node) for node in nodes),
        "more memory than a node has": any(of("AllocMem", name=node) > of("RealMemory", name=node) for node in nodes),
        "more CPUs than MaxCPUsPerNode": 0 < limit < max(each.values(), default=0) - 1,     # one may come with a core
        "more CPUs than MaxCPUsPerNode has left": 0 < limit < most_in_partition(seen, job) - 1 and
        of("MinCPUsNode") > 1 and not of("env SLURM_NTASKS"),       # stock holds --mincpus against the free CPUs alone
    }
    return {what for what, so in wrong.items() if so}


def overdraws(seen: Seen, job: str) -> bool:
    """Has the job alone more memory on a node than there is?  Nothing excuses that on our side."""
    return any(number(r"^(\d+)", seen.get((job, f"on {node} Mem"), "")) > number(r"^(\d+)", seen.get((f"node {node}", "RealMemory"), "")) > 0
               for node in node_names(seen.get((job, "NodeList"), "")))


def of_stock_alone(stock: Seen, ours: Seen, key: tuple[str, str]) -> bool:
    """Does a job differ in what it has, and is stock wrong about it in a way that ours is not?"""
    return bool(re.fullmatch(r"JobState|NodeList|AllocTRES|on \w+ CPUs", key[1])) and of_job(stock, key[0]) > of_job(ours, key[0])


def has_room(typed: list[str], stock: Seen, ours: Seen, key: tuple[str, str]) -> bool:
    """A job that names nothing but amounts waits for Resources on stock, and runs here on several nodes, or with GPUs of
    several types.  By stock's own figures all that it has is free: its search, which takes those one by one, has missed that."""
    job, nodes = key[0], node_names(ours.get((key[0], "NodeList"), ""))
    if key[1] != "JobState" or (stock.get((job, "Reason")), ours.get(key)) != ("Resources", "RUNNING") or \
            len(nodes) < 2 and "," not in ours.get((job, "TresPerJob"), "") or \
            not any(re.fullmatch(rf"\S+ sbatch -J {job[4:]}( ({AMOUNT}))+ job\.sh", line) for line in typed) or \
            any(re.search(rf"^(conf|set) (?!Preempt)|reservation|partitionname={ours[job, 'Partition']} |--exclusive=|jobid=\{{{job[4:]}\}} (?!Partition=)", line) for line in typed):
        return False

    def left(node: str, whole: str, used: str) -> int:
        return int(stock[f"node {node}", whole]) - int(stock[f"node {node}", used])
    taken = {device for name, field in stock if field == "JOB_GRES" for device in devices(stock, name)}
    return not devices(ours, job) & taken and not of_job(ours, job) and all(
        stock[f"node {node}", "State"] in ("IDLE", "MIXED") and int(ours[job, f"on {node} CPUs"]) <= left(node, "CPUTot", "CPUAlloc") and
        int(ours[job, f"on {node} Mem"]) <= left(node, "RealMemory", "AllocMem") for node in nodes)


def gpus_of_node(stock: Seen, ours: Seen, key: tuple[str, str]) -> bool:
    """Does a node differ in its GPUs in use, of which only ours shows as many as its running jobs have?"""
    def gpus(text: str) -> int:
        return sum(map(int, re.findall(r"gpu:(?:\w+:)?(\d+)\(", text)))

    def adds_up(seen: Seen) -> bool:
        return gpus(seen.get((key[0], "GresUsed"), "")) == sum(
            gpus(had) for (job, field), had in seen.items() if field == f"on {key[0][5:]} GRES" and seen.get((job, "JobState")) == "RUNNING")

    def without(seen: Seen) -> str:
        return re.sub(r",gres/gpu\S*", "", seen.get(key, "")) * (key[1] == "AllocTRES")
    return key[0].startswith("node ") and key[1] in ("GresUsed", "AllocTRES") and without(stock) == without(ours) and adds_up(ours) and not adds_up(stock)


def crowds_cores(typed: list[str], key: tuple[str, str], said: tuple[str, str]) -> bool:
    """A step has too few cores for one task each: stock binds several to a processor, ours spreads them no worse."""
    def load(text: str) -> collections.Counter[tuple[str, int]]:
        bound = [(node, int(cpu)) for node, cpus in re.findall(r"^\d+ on (\w+): ([\d ]+)", text, re.M) for cpu in cpus.split()]
        told = [(node, cpu) for node, mask in re.findall(r"- (\w+), task .* mask (\w+)", text) for cpu in range(64) if int(mask, 16) >> cpu & 1]
        return collections.Counter(bound or told)
    step = re.match(r"in \{(j\d+)\}: (?!.*(map|mask|rank)_)", typed[-1]) if key[0] == "command" else None
    if not step or not ("--ntasks-per-core" in typed[-1] or any(re.search(f"ONE_TASK_PER_CORE| -J {step[1]} .*--ntasks-per-core", line) for line in typed)):
        return False
    stock, ours = map(load, said)
    return bool(stock) and said[0].count("\n") == said[1].count("\n") and stock.keys() <= ours.keys() and max(stock.values()) >= max(2, *ours.values())
