#!/usr/bin/env python3
# SPDX-License-Identifier: Apache-2.0
"""Dynamic nodes that register in one moment: each is added or refused as if it had come alone, and stays over a crash."""
# own
# once
import os
import re
import signal
import struct
import sys
import time

sys.path.insert(0, os.path.join(os.path.dirname(os.path.realpath(__file__)), "..", "lib"))
import slframe  # noqa: E402
from sltest import NODES, OURS, done, main, new_cluster, ok, run, same, sbatch, skip, slurp, wait_for, wait_state  # noqa: E402

RELEASE = "22.05"
ROOM = 40               # for dynamic nodes


def registration(c, name, line):
    """The frame of slurmd -Z."""
    def words(*texts):
        return b"".join(slframe.text(t.encode() + b"\0" if t else b"") for t in texts)
    now = int(time.time())
    body = struct.pack(">QQI", now, now, 0) + words("", "", name, name, "x86_64", "", "Linux") + \
        struct.pack(">5HQ4IQIHI", 1, 1, 1, 1, 1, 1000, 0, 100, 0, 0, 0, 0, 1, 0) + bytes(40) + words(RELEASE) + b"\2" + words(line, "")
    return slframe.frame(c, slframe.NUMBER[RELEASE], slframe.types()["MESSAGE_NODE_REGISTRATION_STATUS"][0], body)


def together(c, lines):
    """Are these (name, line) taken?  slurmctld finds them all at once."""
    frames, pid = [registration(c, *one) for one in lines], c.pid("slurmctld")
    os.kill(pid, signal.SIGSTOP)
    try:
        links = [slframe.connect(c, "a", slframe.CTLD, 60) for _ in frames]
        for link, frame in zip(links, frames):
            link.sendall(frame)
    finally:
        os.kill(pid, signal.SIGCONT)
    answers = []
    for link in links:
        with link:
            answers.append(not slframe.Header(link.recv(65536)).rc)
    return answers


def node(name, more=""):
    return name, f"NodeName={name} CPUs=1 RealMemory=1000 Port=7199 {more}"


def dynamic_nodes(c):
    return sorted(name for name in run("sinfo -h -N -p all -o %N", c=c).out.split() if name[0] == "d")


def crowd():
    c = new_cluster(part_lines="PartitionName=all Default=YES Nodes=ALL\n", nodes=["c1"], conf={"MaxNodeCount": str(len(NODES) + ROOM), "TreeWidth": "65533"})
    job = sbatch("-w c1 -o none", wrap="sleep 1000", c=c)
    wait_state(job, "RUNNING", 30, c)
    good = [node(f"d{n:02}") for n in range(30)]
    bad = [node("d05x", "State=NOSUCH"), ("d20x", node("d21")[1].replace("d21", "c2"))]
    same(together(c, good + good[:3] + bad), [True] * 33 + [False] * 2, "those that ask twice are taken, those with bad lines are not")
    same(dynamic_nodes(c), [name for name, _ in good], "each is there once")
    same(together(c, [("d30", node("d31")[1]), node("d31")]), [False, True], "of two with one line the one is taken that it names")
    same(sum(together(c, [node(f"d{n}") for n in range(40, 60)])), ROOM - 31, "MaxNodeCount holds")
    refused = re.findall(r"node d[45]\d cannot be added", slurp(c.path("log", "slurmctld.log")))
    same(len(refused), 20 - (ROOM - 31), "and the log tells of the others")
    before = dynamic_nodes(c)
    c.kill("slurmctld", signal.SIGKILL)
    c.start_ctld()
    ok(wait_for(lambda: dynamic_nodes(c) == before, 30) and len(before) == ROOM, "all are there after a crash", dynamic_nodes(c))
    same(run(f"squeue -h -j {job} -o '%T %N'", c=c).out, "RUNNING c1\n", "and so is the job that ran meanwhile")


if not OURS:
    skip("nodes that register together", "stock takes one after the other")
    done()
main(crowd)
