# SPDX-License-Identifier: Apache-2.0
"""Differences that stock itself can judge when it is asked again, so that they need no row of the table.

Where ours has found nodes for a job and stock has not, stock is told those nodes: if it takes them, its search has only
missed them.  Where ours refuses a job, stock is asked whether that reason is true."""
import re
import time

import breaches
from half import Half, Said
from known import Differences, waits_for_room
from sight import Seen

PATIENCE = 5.0          # seconds for stock's schedulers
NO_NODES = "Requested node configuration is not available"
OPTION = re.compile(r" --?[^\s'J][^\s']*(?:'[^']*')?(?: (?:'[^']*'|[^\s:'-]\S*(?= )))?")


def as_trial(line: str) -> str:
    """The submission of a plain job as one that only asks; empty for any other line."""
    plain = re.fullmatch(r"(\S+) (?:sbatch|srun -I|salloc -I --no-shell) (-J j\d+(?!.* : ).*?)( job\.sh| \./task\.sh)?", line)
    return f"{plain[1]} sbatch --test-only {plain[2]} job.sh" if plain else ""


def components(line: str) -> list[str]:
    """Each component of a submission as a submission of its own."""
    het = re.fullmatch(r"(\S+ sbatch -J j\d+)(.* :.*) job\.sh", line)
    return [f"{het[1]}{part.rstrip()} job.sh" for part in het[2].split(" :")] if het else [line]


def never_starts(stock: Half, line: str) -> bool:
    """Stock has queued the job of this submission to wait for its turn, though it foresees no start for it, or for a component."""
    trials = list(map(as_trial, components(line)))
    job = trials[0].split()[4] + "+0" * (len(trials) > 1) if all(trials) else ""
    why = stock.look().get((f"job {job}", "Reason"), "") if job else ""
    return bool(re.fullmatch(r"Resources|Priority|None|\w+topology\w+", why)) and \
        any(re.search(f"{NO_NODES}|topology|nodes are busy", stock.type(trial).err) for trial in trials)


def fails_when_idle(halves: list[Half], line: str) -> bool:
    """Stock has queued the job of this submission beside others.  Without them, does it refuse the same job, or start it
    with what it must not have?  To ask, the other jobs are cancelled on all clusters."""
    trial = as_trial(line)
    job = trial.split()[4] if trial else ""
    if not job or halves[0].look().get((f"job {job}", "JobState")) != "PENDING":
        return False
    for half in halves:
        half.type(f"root# squeue -aho '%A %j' | grep -v ' {job}$' | cut -d' ' -f1 | xargs -r scancel")
    time.sleep(PATIENCE)
    return NO_NODES in halves[0].type(trial).err or bool(breaches.of_job(halves[0].look(), f"job {job}"))


def runs_hopeless(stock: Half, typed: list[str], ours: Seen, found: Differences, key: tuple[str, str]) -> bool:
    """Such a job runs here, with all that it has asked for."""
    return key[1] == "JobState" and found[key] == ("PENDING", "RUNNING") and not breaches.of_job(ours, key[0]) and \
        not any(re.search("scontrol (update|create)|^set |^edit ", line) for line in typed) and \
        any(f" -J {key[0][4:]} " in line and never_starts(stock, line) for line in typed)


def counts_all_jobs(half: Half) -> bool:
    """Does the root account count as many running and submitted jobs as squeue lists, at least?"""
    states = half.type("root# squeue -ahr -t PD,R,S -o %t").out.split()
    said = half.type("root# scontrol -o show assoc_mgr flags=assoc accounts=root").out
    used = re.search(r"Account=root UserName= .*? GrpJobs=\w+\((\d+)\).*? GrpSubmitJobs=\w+\((\d+)\)", said)
    return not used or int(used[1]) >= states.count("R") and int(used[2]) >= len(states)


def lost_count(stock: Half, ours: Half, found: Differences) -> bool:
    """Ours names a limit, and stock's own figures show that it has lost count of its jobs, as it does when it refuses a
    heterogeneous one."""
    return any(re.search(r"(^|error: )(Assoc|QOS|Max)[A-Z]", here) for _, here in found.values()) and \
        not counts_all_jobs(stock) and counts_all_jobs(ours)


def two_faults(halves: list[Half], line: str, said: list[Said]) -> bool:
    """Both have refused a submission, in other words.  Does each come to the other's when an option is left out?"""
    trial = as_trial(line)
    why = [re.search(r"(?:submission failed|allocate resources|allocate failed): (.*)", answer.err) for answer in said]
    if not trial or not all(why) or why[0][1] == why[1][1]:
        return False
    fewer = [trial[:m.start()] + trial[m.end():] for m in OPTION.finditer(trial) if m[0] != " --test-only"]
    return all(any(other[1] in half.type(less).err for less in fewer) for half, other in zip(halves, reversed(why)))


def waits_alone(before: Seen, line: str, stock: str) -> str:
    """Stock has let a step wait until srun was ended, though its job has no other that could make room: the job's name."""
    job = re.match(r"in \{(j\d+)\S*\}: srun (?!.*(srun|:) )", line)
    alone = job and not any(re.match(rf"step {job[1]}\D", name) for name, _ in before)
    return job[1] if alone and "Cancelled pending job step" in stock else ""


def takes_job(stock: Half, ours: Half, line: str, refusal: str) -> bool:
    """Stock has refused this submission for lack of nodes: would it take the job on those that ours gives it?"""
    if NO_NODES not in refusal or not re.search(r" sbatch (?!.* (:|-w) ).* job\.sh$", line):
        return False
    trial = line.replace(" sbatch ", " sbatch --test-only ")
    nodes = re.search(r"on nodes (\S+)", ours.type(trial).err)
    return bool(nodes) and not stock.type(trial.replace(" job.sh", f" -w '{nodes[1]}' job.sh")).status


def waits_at_node_limit(ours: Half, line: str, refusal: str) -> bool:
    """Stock has refused this submission for lack of nodes.  Does the job wait here, and name a limit on nodes?  Stock refuses who
    needs more nodes than that allows, unless he says so with -N; then it lets him wait, too."""
    job, limit = re.search(r"-J (\w+)", line)[1], time.monotonic() + PATIENCE
    while NO_NODES in refusal and time.monotonic() < limit:
        reasons = [why for (name, field), why in ours.look().items() if field == "Reason" and re.fullmatch(rf"job {job}\b.*", name)]
        if reasons and "None" not in reasons:
            return any(re.fullmatch(r"(QOS|Assoc|Max)\w*Node\w*", why) for why in reasons)
        time.sleep(.5)
    return False


def lacks_nodes(stock: Half, typed: list[str], seen: Seen, found: Differences, key: tuple[str, str]) -> bool:
    """Ours says that a job needs nodes which are out of service, stock that others have them.  Does stock foresee no start for it?"""
    trials = [as_trial(line) for line in typed if f" -J {key[0][4:]} " in line]
    out = any(field == "State" and re.search("DRAIN|DOWN|FAIL", state) for (name, field), state in seen.items() if name.startswith("node "))
    return key[1] == "Reason" and found[key][0] == "Resources" and bool(re.match("Nodes_required|ReqNodeNotAvail,_Unavail", found[key][1])) and \
        out and not any(f"jobid={{{key[0][4:]}}}" in line for line in typed) and \
        any(trial and re.search(f"{NO_NODES}|Required node not available", stock.type(trial).err) for trial in trials)


def starts_job(stock: Half, seen: Seen, ours: Seen, found: Differences, key: tuple[str, str]) -> bool:
    """A job waits for resources on stock and runs here: does stock start it on the same nodes?  If not, the job
    names none again."""
    job = key[0]
    if key[1] != "JobState" or found[key] != ("PENDING", "RUNNING") or not re.fullmatch(r"job j\d+", job) or \
            not waits_for_room(seen, job) or seen.get((job, "ReqNodeList")) != "(null)":
        return False
    update, limit = f"root# scontrol update jobid={{{job[4:]}}} ReqNodeList=", time.monotonic() + PATIENCE
    stock.type(f"{update}'{ours[job, 'NodeList']}'")
    while stock.look().get(key) == "PENDING":
        if time.monotonic() > limit:
            stock.type(update)
            return False
        time.sleep(.5)
    return True
