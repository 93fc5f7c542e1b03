#!/usr/bin/env python3
# SPDX-License-Identifier: Apache-2.0
"""Requests as the commands of Slurm 26.11.2 have sent them: Debian has no package of that release.  Its new
options are refused in words."""
# own
# once
import os
import re
import struct
import sys

sys.path.insert(0, os.path.join(os.path.dirname(os.path.realpath(__file__)), "..", "lib"))
from slframe import NUMBER, Header, ask, frame, types, vectors  # noqa: E402
from sltest import DAEMONS, REL, TOP, VER, job, like, main, new_cluster, run, same, sbatch, skip, wait_state  # noqa: E402

NOT_SUPPORTED = 2036
# A word of the command, and what its refusal begins with.  None: the code alone.
REFUSED = {"--kv": "--kv", "--layout": "--layout", "--max-pids": "--max-pids", "--relay-io": "--relay-io", "--user": "--user",
           "enforce-links": "--gres-flags=enforce-links", "ignore-links": "--gres-flags=ignore-links",
           "--step-dependency": "--step-dependency", "jobid=1000 KV": "--kv", " KV=": "KV=", "SuspendTime": "An update",
           "KEEP_TRES": "State=RESUME_KEEP_TRES", "TresName": None, "HRESName": None}


def captured():
    with open(os.path.join(TOP, "compat-tests", "vectors", "options-v46.tsv")) as f:
        for line in f:
            command, data = line.strip().split("\t")
            data = bytes.fromhex(data)
            kind, length = struct.unpack_from(">HI", data, 4)
            yield command, kind, data[len(data) - length:]


def requests():
    if DAEMONS != "ours":
        return skip("requests of 26.11", "Debian's releases refuse the number")
    c = new_cluster(nodes=["c1"])
    same(wait_state(sbatch("-p normal -w c1 -o none", wrap="sleep 60", c=c), "RUNNING", c=c), "RUNNING", "job 1000 runs")

    def answer(kind, body, user=None):
        return Header(ask(c, frame(c, NUMBER["26.11"], kind, body, user=user))[0])

    plain, *options, whoami = captured()
    got = answer(*plain[1:])
    same((got.version, got.kind), (NUMBER["26.11"], types()["RESPONSE_SUBMIT_BATCH_JOB"][0]), "sbatch is answered in its release")
    shown = job("1001", c)
    same([shown.get(k) for k in ("JobName", "Comment", "TimeLimit", "NumTasks", "Priority")], ["plain", "said", "00:07:00", "3", "0"],
         "and its job is what it asked for")

    for command, kind, body in options:
        words = next(told for word, told in REFUSED.items() if word in command)
        got = answer(kind, body)
        same(got.rc, NOT_SUPPORTED, f"refused: {command[:90]}")
        if words:
            like(got.body[8:].decode(), rf"^{words}.* is not supported by Sluice", "by the option's name")
    same(run("squeue -h -o %A -S i", c=c).out.split(), ["1000", "1001"], "none of them has made a job")

    for uid, level in (0, 4), (20001, 1):
        same(struct.unpack_from(">I4xH", answer(*whoami[1:], user=uid).body), (uid, level), f"scontrol whoami of uid {uid}")
    kind = types()["MESSAGE_NODE_REGISTRATION_STATUS"][0]
    for release in "26.05", "26.11":
        bodies = vectors(NUMBER[release])["MESSAGE_NODE_REGISTRATION_STATUS"]
        told = [Header(ask(c, frame(c, NUMBER[release], kind, body))[0]) for body in bodies]
        same({b"pids\0" in h.body for h in told if h.kind == types()["RESPONSE_NODE_REGISTRATION"][0]}, {release == "26.11"},
             f"whether a node of {release} is told to count pids")
    got, _ = ask(c, frame(c, NUMBER["26.11"], plain[1], plain[2][:-9]))
    same(got, b"", "a damaged request gets no answer")


def moving():
    if DAEMONS != "ours" or VER < (26, 11):
        return skip("the state of 26.11", "it takes a controller of that release")
    c = new_cluster(f"{REL},c3=ours", conf={"DebugFlags": "NO_CONF_HASH"}, nodes=["c1"])
    plain, limited = (sbatch(f"-p normal -H {more}", wrap="true", c=c) for more in ("", "--max-pids=9"))
    run("scontrol update TresName=mem NodeName=c1 Count=10 Action=Drain Reason=x", c=c)
    c.kill("slurmctld")
    c.write_conf(StateSaveLocation=c.path("journal"))
    rc, said = c.ctld_command("--import", c.path("state"))
    same((rc, re.findall(r"^stays behind: .* of job (\d+)", said, re.M)), (0, [limited]), f"job {limited} loses an option, {plain} none", said)
    like(said, r"(?m)^drained as a whole: node c1,", "a node of which a part was drained is out of service")


main(requests, moving)
