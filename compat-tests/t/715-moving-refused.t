#!/usr/bin/env python3
# SPDX-License-Identifier: Apache-2.0
"""What --import and --export refuse: they say why, and change nothing."""
import os
import re
import shutil
import struct
import subprocess
import sys
import time

sys.path.insert(0, os.path.join(os.path.dirname(os.path.realpath(__file__)),
                                "..", "lib"))
from slmove import Site  # noqa: E402
from sltest import (REL, STOCK, done, new_cluster, ok, run, same, skip, slcluster, wait_for)  # noqa: E402

# own
# once

if STOCK:
    skip("moving between controllers", "stock's has no such options")
    done()
c = new_cluster(f"{REL},c3=ours", start=False, conf={"DebugFlags": "NO_CONF_HASH"})
c.start(nodes=(), wait=0)
s = Site(c)
wait_for(lambda: "is UP" in run("scontrol ping", c=c).out, 20)
good = [s.submit(f"good{i}", "-p normal --mem=50") for i in range(20)]
other = s.submit("part", "-p quantum --mem=50")
bobs = s.submit("user", "-p normal --mem=50", user="bob")
OLD = s.state()
NEW = c.path("journal")
BOB = dict(slcluster.USERS)["bob"]


def files(path):
    """What is in a directory, byte by byte."""
    out = {}
    for d, _, names in os.walk(path):
        for n in names:
            with open(os.path.join(d, n), "rb") as f:
                out[os.path.relpath(os.path.join(d, n), path)] = f.read()
    return out


def refused(name, said, *args, status=1, unchanged=(OLD, NEW)):
    before = [files(x) for x in unchanged]
    rc, text = s.command(*args)
    ok(rc == status and re.search(said, text), name, rc, text)
    same([files(x) == y for x, y in zip(unchanged, before)], [True] * len(before), "nothing changed")
    return text


def copy(name, file=None, change=None):
    """The old state with a file changed."""
    path = c.path(name)
    shutil.copytree(OLD, path, symlinks=True)
    if file:
        with open(os.path.join(path, file), "r+b") as f:
            data = change(f.read())
            f.seek(0)
            f.truncate()
            f.write(data)
    return path


def version(number):
    return lambda x: x.replace(b"PROTOCOL_VERSION\0" + x[21:23], b"PROTOCOL_VERSION\0" + struct.pack(">H", number), 1)


time.sleep(6)                   # stock saves its state within five seconds
c.write_conf(StateSaveLocation=NEW)
refused("a stock slurmctld that runs", r"a slurmctld (answers at|is running) .*stop it first", "--import", OLD)
rc, text = s.command("--import", OLD, "--dry-run")
ok(rc == 0 and "22 waiting and 0 running jobs" in text, "can be looked at", rc, text)
c.kill("slurmctld")

no_script = copy("script")
shutil.rmtree(os.path.join(no_script, f"hash.{int(good[3]) % 10}", f"job.{good[3]}"))
for name, said, path in (
        ("a file that is cut", r"job_state: cut or damaged .*after \d+ records", copy("cut", "job_state", lambda x: x[:len(x) * 2 // 3])),
        ("one that is none of Slurm's", "not a file of slurmctld's, or cut", copy("odd", "node_state", lambda x: b"hello")),
        ("an older release", "written by a release that is not known", copy("old", "job_state", version(37 << 8))),
        ("a newer one", "written by a release that is not known", copy("newer", "job_state", version(60 << 8))),
        ("another cluster", "state of cluster other; slurm.conf says ClusterName=linux",
         copy("other", "clustername", lambda x: b"other")),
        ("no state at all", "there is no job_state here", c.path("home")),
        ("a directory that is missing", "there is no job_state here|No such file", c.path("none")),
        ("a job whose partition is gone", rf"cannot be taken: JobId={other} .*quantux",
         copy("part", "job_state", lambda x: x.replace(b"\0\0\0\x08quantum\0", b"\0\0\0\x08quantux\0"))),
        ("a job whose user is gone", rf"cannot be taken: JobId={bobs} of uid 29999",
         copy("user", "job_state", lambda x: x.replace(struct.pack(">I", BOB), struct.pack(">I", 29999)))),
        ("a job whose script is gone", rf"cannot be taken: JobId={good[3]} .*script",
         no_script)):
    refused(name, said, "--import", path)
refused("--dry-run says the same", rf"cannot be taken: JobId={bobs} of uid 29999", "--import", c.path("user"), "--dry-run")
rc, text = s.command("--dry-run", "--import",
                     copy("nodes", "node_state", lambda x: x.replace(b"\0\0\0\x03c4\0", b"\0\0\0\x03x4\0")))
ok(rc == 0 and "stays behind: node x4, which slurm.conf does not name" in text, "a node that scontrol made", rc, text)

os.makedirs(NEW)
subprocess.run(["mount", "-t", "tmpfs", "-o", "size=100k,mode=755", "slurm-test", NEW], check=True)
try:
    refused("a full disk", r"nothing was written: .*(full|No space)", "--import", OLD)
finally:
    subprocess.run(["umount", NEW], check=True)

rc, text = s.command("--import", c.path("user"), "-i")
ok(rc == 0 and "21 waiting" in text, "-i leaves it behind", rc, text)
refused("a journal that has jobs", "only an empty journal is filled", "--import", OLD)

refused("an unknown release", r"no such release: 21.08 \(there are 22.05 to 26.11\)", "--export", "21.08", c.path("out1"))
refused("a directory that has a state", "job_state is there already", "--export", REL, OLD)
refused("no directory", "--export needs a release and a directory", "--export", REL)
refused("--dry-run alone", "--dry-run is for --import", "--dry-run")
rc, text = s.command("--export", REL, c.path("back"))
ok(rc == 0, "all is handed to a stock slurmctld", rc, text)
refused("then ours does not start", "would run twice", "-D")

c.write_conf(StateSaveLocation=OLD)
refused("nor where jobs wait to be taken over", rf"22 jobs of Slurm's slurmctld: take them over with slurmctld --import {OLD}", "-D")
rc, text = s.command("--import", OLD)
ok(rc == 0, "which can be done in place", rc, text)
c.meta["ctld"] = "ours"
s.start()
same(len(run("squeue -h", c=c).out.splitlines()), 22, "and all of them are there")
done()
