# SPDX-License-Identifier: Apache-2.0
"""A site that moves from a stock slurmctld to ours and back with all it has.

With stock daemons the same controller is started again instead: what it keeps over that is what
can be asked of a move."""
import os
import re
import time

from sltest import STOCK, fields, ok, run, sbatch, slurp, wait_for

# What a job does: it says that it began, waits for its gate, and ends with a code.
BODY = """#!/bin/bash
echo "$SLURM_JOB_ID ${SLURM_ARRAY_TASK_ID:--} $SLURM_JOB_NAME" >> %(dir)s/began
%(run)s
exit %(code)s
"""
WAIT = "while [ ! -e %(dir)s/%(gate)s ]; do sleep 0.5; done"

# Fields of `scontrol show job` that go on while nobody looks, or are guesses
MOVING = {"RunTime", "LastSchedEval", "Scheduler", "SchedNodeList", "AccrueTime"}
GUESSED = {"StartTime", "EndTime", "Reason", "Priority", "NumNodes", "EligibleTime", "NodeList"}
WAITS_FOR_ROOM = {"None", "Priority", "Resources", "Nodes_required_for_job_are_DOWN,_DRAINED_or_reserved_for_jobs_in_higher_priority_partitions"}
# Of nodes: what an admin set, and what jobs have of it
NODE = ("State", "Reason", "Comment", "Extra", "CPUAlloc", "AllocMem", "AvailableFeatures")


class Site:
    def __init__(self, c):
        self.c, self.code, self.moves = c, {}, 0
        self.dir = c.path("shared")
        self.changing = set()           # jobs and nodes that are not compared

    # ------------------------------------------------------------ jobs

    def script(self, run=None, gate="gate", code="0"):
        return BODY % {"dir": self.dir, "code": code,
                       "run": (run or WAIT) % {"dir": self.dir, "gate": gate}}

    def submit(self, name, args, run=None, gate="gate", code="0", user="alice"):
        """A job whose tasks all end with this code."""
        jid = sbatch(f"-J {name} -o /dev/null -t 60 {args}", self.script(run, gate, code),
                     c=self.c, user=user)
        self.code[jid] = code
        return jid

    def open(self, gate="gate"):
        with open(os.path.join(self.dir, gate), "w"):
            pass

    def began(self):
        """How often each job and task began."""
        count = {}
        for line in slurp(os.path.join(self.dir, "began")).splitlines():
            jid, task, name = line.split()
            key = name if task == "-" else f"{name}_{task}"
            count[key] = count.get(key, 0) + 1
        return count

    # ------------------------------------------------------------ what users see

    def jobs(self):
        out = {}
        for line in run("scontrol -o show job", c=self.c).out.splitlines():
            f = {k: v for k, v in fields(line).items() if k not in MOVING}
            f["Command"] = f.get("Command", "").split(" ")[0]       # its arguments, until 23.11
            if f.get("Reason") in WAITS_FOR_ROOM:
                f["Reason"] = "room"
            if f.get("JobState") == "PENDING":
                for k in GUESSED - {"Reason"}:
                    f.pop(k, None)
            out[f["JobId"]] = f
        return out

    def steps(self):
        r = run("squeue -h -s -o '%i %j %u %N'", c=self.c)
        return sorted(r.out.splitlines())

    def nodes(self):
        out = {}
        for line in run("scontrol -o show node", c=self.c).out.splitlines():
            f = fields(line)
            out[f["NodeName"]] = {k: re.sub(r"\+PLANNED|[*~#+]", "", f.get(k, "")) for k in NODE}
        return out

    def rest(self):
        """Reservations, partitions, triggers, crontabs."""
        out = {}
        for what in ("scontrol -o show res", "scontrol -o show part", "strigger --get"):
            # 22.05 knows which cores are reserved only after it was started again
            out[what] = sorted(re.sub(r" *NodeName=\S+ CoreIDs=\S+", "", x)
                               for x in run(what, c=self.c).out.splitlines())
        out["scrontab"] = run("scrontab -l", c=self.c, user="alice").out
        return out

    def seen(self):
        return self.unchanging({"jobs": self.jobs(), "steps": self.steps(), "nodes": self.nodes(),
                                "rest": self.rest()})

    def unchanging(self, seen):
        out = {w: {k: v for k, v in x.items() if k not in self.changing}
               for w, x in seen.items() if isinstance(x, dict)}
        out["steps"] = [x for x in seen["steps"] if re.split(r"[._+]", x)[0] not in self.changing]
        return out

    def quiet(self, seconds=4):
        """Nothing starts any more: what could has started."""
        def same_twice():
            first = self.seen()
            time.sleep(seconds)
            return first == self.seen()
        return wait_for(same_twice, 60, .1)

    # ------------------------------------------------------------ moving

    def command(self, *args):
        return self.c.ctld_command(*args)

    def state(self):
        return self.c.meta["conf"].get("StateSaveLocation", "{dir}/state").replace("{dir}", self.c.dir)

    def stop(self):
        self.c.kill("slurmctld")

    def move_in(self):
        """From stock to ours; the controller is stopped."""
        if STOCK:
            return True
        old = self.state()
        self.moves += 1
        self.c.write_conf(StateSaveLocation=f"{self.c.dir}/state{self.moves}")
        rc, text = self.command("--import", old)
        self.c.meta["ctld"] = "ours"
        self.c.save()
        return ok(rc == 0, "the state of stock's slurmctld is taken over", rc, text)

    def move_out(self, release):
        """From ours to stock of that release."""
        if STOCK:
            return True
        self.moves += 1
        new = f"{self.c.dir}/state{self.moves}"
        rc, text = self.command("--export", release, new)
        self.c.write_conf(StateSaveLocation=new)
        self.c.meta["ctld"] = release
        self.c.save()
        return ok(rc == 0, "ours is written for stock's slurmctld", rc, text)

    def start(self):
        # -R: stock forgets changed partitions without it
        self.c.start_ctld("-R")
        return ok(wait_for(lambda: "is UP" in run("scontrol ping", c=self.c).out, 20),
                  "the other slurmctld serves")

    # ------------------------------------------------------------ comparing

    def compare(self, before, when):
        """What users see is as it was."""
        before = self.unchanging(before)

        def settled():
            now = self.seen()
            return now if now == before else None
        now = wait_for(settled, 15, 1) or self.seen()
        for what in before:
            if isinstance(before[what], dict):
                bad = [f"{k}: {differ(before[what].get(k), now[what].get(k))}"
                       for k in sorted(set(before[what]) | set(now[what]))
                       if before[what].get(k) != now[what].get(k)]
            else:
                bad = [] if before[what] == now[what] else [f"{before[what]}\n{now[what]}"]
            ok(not bad, f"{what} {when}", *bad[:12])

    def ended(self, timeout):
        """All jobs have ended: {id: (state, exit code)}."""
        wait_for(lambda: not run("squeue -h", c=self.c).out, timeout, 1)
        return {f["JobId"]: (f["JobState"], f["ExitCode"]) for f in self.jobs().values()}


def differ(a, b):
    if not isinstance(a, dict) or not isinstance(b, dict):
        if isinstance(a, list) and isinstance(b, list):
            a, b = [x for x in a if x not in b], [x for x in b if x not in a]
        return f"{a!r} was, {b!r} is"
    return ", ".join(f"{k}={a.get(k)!r} -> {b.get(k)!r}" for k in sorted(set(a) | set(b))
                     if a.get(k) != b.get(k))
