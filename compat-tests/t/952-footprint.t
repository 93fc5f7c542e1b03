#!/usr/bin/env python3
# SPDX-License-Identifier: Apache-2.0
"""What programs of known footprint are said to use: by sstat while they run, by sacct afterwards."""
import os
import sys

sys.path.insert(0, os.path.join(os.path.dirname(os.path.realpath(__file__)),
                                "..", "lib"))
from sltest import *  # noqa: E402,F403
import sldbd  # noqa: E402

# own
c = None
USE = ""


def start():
    global c, USE
    c = new_cluster(start=False,
                    conf={**sldbd.ACCT, "JobAcctGatherType": "jobacct_gather/linux", "JobAcctGatherFrequency": "1"})
    sldbd.accounted(c, "ours" if OURS else REL)
    USE = c.path("shared", "use")
    r = subprocess.run(["cc", "-O1", "-static", "-o", USE, os.path.join(slcluster.TOP, "compat-tests/lib/sluse.c")],
                       capture_output=True, text=True)
    ok(not r.returncode, "the program of known footprint is built", r.stderr)


def mb(text):
    """"204800K", "200M" in MB; None: nothing is said."""
    m = re.fullmatch(r"([\d.]+)([KMG]?)", text)
    return float(m.group(1)) * {"": 2 ** -20, "K": 2 ** -10, "M": 1, "G": 1024}[m.group(2)] if m else None


def sec(text):
    """"01:02", "00:01.250", "1-00:00:00" in seconds."""
    m = re.fullmatch(r"(?:(\d+)-)?(?:(\d+):)?(\d+):([\d.]+)", text)
    return sum(float(n or 0) * w for n, w in zip(m.groups(), (86400, 3600, 60, 1))) if m else None


def near(got, want):
    """Within 5 percent, and the little that any program takes."""
    return got is not None and abs(got - want) <= want * .05 + 2


def used(step):
    """Peak memory and processor time of a step that has ended."""
    last = []

    def told():
        last[:] = run(["sacct", "-nP", "-j", step, "-o", "state,maxrss,totalcpu,avecpu,tresusageintot"], c=c).out.strip().split("|")
        return last[0] == "COMPLETED" and last[1]
    wait_for(told, 40, .3)
    return (mb(last[1]), sec(last[2]), last) if len(last) == 5 else (None, None, last)


# what it does, MB at most, seconds of processor time, does stock find that, too?
KNOWN = (
    ("m200 s2", 200, 0, "one that keeps 200 MB", True),
    ("m200 f m20 s1", 200, 0, "a short peak", False),
    ("c2000 s1", 1, 2, "one that computes for 2 s", True),
    ("k4 m50 s3 . s1", 200, 0, "four children with 50 MB each", True),
    ("k4 c500 . s2", 1, 2, "children that compute and end early", True),
    ("m200 k4 s3 .", 200, 0, "children that share 200 MB with their parent", False),
    ("m200 v2", 200, 0, "a child of vfork(), which has no memory of its own", False),
)


def afterwards():
    j = sbatch(f"-p normal -N1 -c4 --mem=900 -t 10 -o {shared('known.out', c)}", c=c, user="alice",
               wrap=" ; ".join(f"srun -n1 {USE} {words_}" for words_, *_ in KNOWN))
    same(wait_end(j, 90, c), "COMPLETED", "programs of known footprint run", slurp(shared("known.out", c)))
    for i, (_, memory, cpu, name, of_stock) in enumerate(KNOWN):
        if STOCK and not of_stock:
            skip(name, "stock misses short peaks and adds up what is shared")
            continue
        m, t, all_ = used(f"{j}.{i}")
        ok(near(m, memory) and (not cpu or abs(t - cpu) <= cpu * .05 + .1), f"sacct: {name}", f"want {memory} MB, {cpu} s", m, t, all_)


def meanwhile():
    if STOCK:
        return skip("sstat", "stock tells neither children that ended nor what is shared")
    j = sbatch(f"-p normal -N1 -c4 --mem=900 -t 10 -o {shared('now.out', c)}", c=c, user="alice",
               wrap=f"srun -n1 {USE} m150 k2 c1000 . s60")
    got = []

    def told():
        r = run(["sstat", "-nP", "-j", f"{j}.0", "-o", "maxrss,avecpu,tresusageintot"], c=c)
        got[:] = r.out.strip().split("|")
        return len(got) == 3 and near(mb(got[0]), 150) and (sec(got[1]) or 0) >= 1.9
    ok(wait_for(told, 40, .5), "sstat: 150 MB, and two seconds of children that have ended", got)
    run(["scancel", j], c=c)


def first_thread_is_gone():
    if STOCK:
        return skip("a process without its first thread", "proctrack/linuxproc of stock takes it for dead")
    at = shared("pid", c)
    j = sbatch("-p normal -N1 --mem=100 -o /dev/null", c=c, user="alice", wrap=f"echo $$ > {at}; exec {USE} t100")
    ok(wait_for(lambda: slurp(at).strip() and ") Z " in slurp(f"/proc/{slurp(at).strip()}/stat")), "a program looks like a zombie, and runs")
    run(["scancel", j], c=c)
    ok(wait_for(lambda: not os.path.exists(f"/proc/{slurp(at).strip()}"), 20), "scancel ends it")


def in_a_container():
    """Docker gives root no CAP_SYS_PTRACE: /proc does not tell it what the processes of users share."""
    if STOCK:
        return skip("without CAP_SYS_PTRACE", "stock does not ask what is shared")
    c.kill("c1")
    c.start_node("c1", confined=True)
    j = sbatch("-p normal -w c1 --mem=900 -t 10 -o /dev/null", c=c, user="alice", wrap=f"srun -n1 {USE} k4 m50 s3 .")
    wait_end(j, 60, c)
    m, _, all_ = used(f"{j}.0")
    ok(near(m, 200), "without CAP_SYS_PTRACE four children with 50 MB each add up, too", all_)


main(start, afterwards, meanwhile, first_thread_is_gone, in_a_container)
