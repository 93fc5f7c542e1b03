# SPDX-License-Identifier: Apache-2.0
"""Two clusters of ours, of which one has a daemon killed, restarted or reconfigured, or a node added and deleted, after every line.
Users are not to notice that, so the table of known differences does not count here, and more is compared."""
import re
import signal
import time

import sight
from half import Half, Said
from known import Differences
from pair import QUIET, SOON, Pair, either, whole
from site_of_both import NAMES

JOLTS = ("crash", "restart", "reconfigure", "nodes", "accounts", "move", "backup", "hands", "joiner", "none")
OF_CONTROLLER = "crash restart reconfigure move backup"
# After such a line these jolts are meant to show, so the round has no more of them: (jolts, line, why)
NOTICED = (
    ("reconfigure", r"scontrol (update|create|delete) ?(part|node\S+ .*(features|weight|gres|cpubind|topology)=)", "slurm.conf is read again"),
    ("reconfigure", "strigger .*--reconfig", "the trigger goes off"),
    ("reconfigure nodes hands", "^conf SuspendTime", "the daemon of a node that was powered down is still there, and registers"),
    (OF_CONTROLLER, "scontrol update suspend|state=future", "slurm.conf is read again"),
    (OF_CONTROLLER, "^kill |state=noresp", "every node is asked at once"),
    (OF_CONTROLLER, "GrpTRESMins|GrpWall", "usage is reckoned at once, not after PriorityCalcPeriod"),
    (f"{OF_CONTROLLER} nodes hands", "^conf ReturnToService=2| -k ", "a node that was set down registers"),
    ("crash restart move backup", r"--comment=\S*log_slurmctld", "a program that was running is run again"),
    ("move", r"scontrol (update|create) ?(node|part).*(weight|gres|mem\w+)=", "stock's state does not have it"),
    ("nodes hands", r"--comment=\S*log_slurmd", "the same"),
)
FORGOTTEN = "jobcomp STATEREASONPREV"       # a new reason alone is not written to the journal
ASKED = {
    "triggers": "strigger --get | cut -c9-",
    "priorities": "sprio -h -o '%i %r %Y %J %P %Q %T %N %S'",
    "limits": "scontrol -o show assoc_mgr flags=assoc,qos | grep -oE ' (Grp|Max)(Jobs|JobsAccrue|SubmitJobs|TRES)(P[AU])?=\\S+' | "
              "grep '([1-9]'",
    "steps": "scontrol -o show step | sed 's/SrunHost:Pid=[^ ]*//'",
    "events": "sacctmgr -nP show event event=node start=now-1day format=nodename,state,reason,user,end | grep Unknown$",
}


def jolt(half: Half, how: str) -> str:
    """One of JOLTS; it is over when the daemons answer again.  Returns what was refused."""
    if how == "move":
        return half.restart("slurmctld", "moved", "moved").err
    if how == "backup":
        return half.restore()
    if how == "reconfigure":
        half.type("root# scontrol reconfigure")
    elif how == "joiner":
        return half.type("root# scontrol create nodename=d1 cpus=1 state=future && scontrol delete nodename=d1").err
    elif how == "accounts":
        half.kill("slurmdbd", signal.SIGKILL)
        half.restart("slurmdbd")
    elif how in ("nodes", "hands"):
        for node in filter(half.pid, NAMES):
            half.kill(node, signal.SIGKILL)
            if how == "hands":
                half.meta["nodes"][node] = half.release if half.meta["nodes"][node] == "ours" else "ours"
            half.start_node(node)
        time.sleep(.5)
    elif how != "none":
        if how == "crash":
            half.kill("slurmctld", signal.SIGKILL)
        half.restart("slurmctld")
    return ""


def other_nodes(found: Differences) -> bool:
    """Is a step on other nodes?  Steps take their job's nodes in turn, and a restart forgets whose turn it is."""
    there, here = (set(re.findall(r"(?m)(?:^|: | on |\||NODENAME=)([abg]\d)\b", text)) for text in found.get(("command", "out"), ("", "")))
    return there != here and len(there) == len(here)


class Jolted(Pair):
    """Where a report says "stock", it means the cluster that was left in peace."""
    reference = "ours"
    how = JOLTS[0]
    fields = [*Pair.fields, *"Priority ReqMem ReqNodes Restarts FailedNode Comment AdminComment QOSREQ Licenses Layout "
              "SubmitLine StdOut ReqReservation".split()]

    def become(self, conf: dict[str, str]) -> None:
        super().become(conf | {"MaxNodeCount": "20"} if self.how == "joiner" else conf)

    def unknown(self, found: Differences) -> Differences:
        return {k: v for k, v in found.items() if k not in self.muted and (whole(k[0]), "*") not in self.muted and k[1] != FORGOTTEN}

    def part(self, seen: sight.Seen, found: Differences) -> tuple[sight.Seen, Differences]:
        return seen, found

    def step(self, line: str, quiet: float = QUIET, least: float = 0) -> tuple[sight.Seen, Differences]:
        self.note(line)
        said: list[Said] = self.both(lambda half: half.type(line))
        seen, found = self.settle(quiet, max(least, SOON))
        found = self.unknown(either(*self.answers(said))) | found
        if re.search(r"srun|stay\.sh", line) and other_nodes(found):
            self.clean()
            return self.settle()
        if found or any(re.search(what, told, re.I) for jolts, what, _ in NOTICED if self.how in jolts for told in self.told()):
            return seen, found
        refusal = jolt(self.halves[1], self.how)
        self.changed |= bool(refusal)
        return (seen, {("command", "err"): ("", refusal)}) if refusal else self.settle(quiet, 0)

    def books(self) -> Differences:
        def asked(half: Half) -> sight.Seen:
            return {("sacct all", name): half.sight.words(half.type(f"root# {command}").out) for name, command in ASKED.items()}
        return super().books() or self.unknown(either(*self.both(asked)))
