#!/usr/bin/env python3
# SPDX-License-Identifier: Apache-2.0
"""A refused submission is followed by a line that says what to change; with that value it is taken."""
import os
import re
import sys

sys.path.insert(0, os.path.join(os.path.dirname(os.path.realpath(__file__)),
                                "..", "lib"))
from sltest import *  # noqa: E402,F403

# own
CONF = {"AccountingStorageType": "accounting_storage/slurmdbd", "AccountingStorageHost": ADDR["a"],
        "AccountingStorageEnforce": "limits,qos", "AccountingStoragePass": "socket={dir}/munge/sock",
        "EnforcePartLimits": "ALL", "Licenses": "matlab:4,ansys:2",
        "SlurmctldParameters": None}
NODES_OF = """\
NodeName=c[1-2] NodeAddr=192.168.4.160 Port=6818,6828 CPUs=4 RealMemory=1000 Feature=ib,a100
NodeName=c[3-4] NodeAddr=192.168.4.164 Port=6818,6828 CPUs=4 RealMemory=1000 Feature=ib
NodeName=q1 NodeAddr=192.168.4.160 Port=6838 CPUs=1 RealMemory=1000 Gres=qpu:1
NodeName=q2 NodeAddr=192.168.4.164 Port=6838 CPUs=1 RealMemory=1000 Gres=qpu:1
"""
PARTS = """\
PartitionName=normal Default=YES Nodes=c[1-4] MaxNodes=3 MaxTime=2:00:00 DefMemPerCPU=100
PartitionName=wide Nodes=c[1-4] MinNodes=2 MaxTime=INFINITE
PartitionName=quantum Nodes=q[1-2] AllowQos=normal
PartitionName=closed Nodes=c1 AllowGroups=root
PartitionName=down Nodes=c1 State=INACTIVE
"""
# what was typed; the line that helps; what it says to type
MISTAKES = (
    ("-p norml", r"partition norml: did you mean normal\?", "-p normal"),
    ("-p xyz", r"partition that you may use: normal, wide, quantum$", "-p wide -N2"),
    ("-p closed", r"partition that you may use: normal, wide, quantum$", "-p normal"),
    ("-p down", r"partition that you may use: normal, wide, quantum$", "-p normal"),
    ("-A physic", r"account physic: did you mean physics\?", "-A physics"),
    ("-A zzz", r"account that you may use: (physics, chem|chem, physics)$", "-A chem"),
    ("--qos=normall", r"QOS normall: did you mean normal\?", "--qos=normal"),
    ("--qos=secret", r"QOS that you may use: (normal, high|high, normal)$", "--qos=high"),
    ("-p quantum --qos=high", r"QOS that you may use: normal$", "-p quantum --qos=normal"),
    ("-C a1000", r"feature a1000: did you mean a100\?", "-C a100"),
    ("-C 'ib&gpu'", r"feature that you may use: ib, a100$", "-C ib"),
    ("-L matlb:1", r"license matlb: did you mean matlab\?", "-L matlab:1"),
    ("-L matlab:9", r"9 licenses matlab asked; the cluster has 4$", "-L matlab:4"),
    ("-L ansys:3", r"3 licenses ansys asked; the cluster has 2$", "-L ansys:2"),
    ("--reservation=mainte", r"reservation mainte: did you mean mainten\?", "--reservation=mainten"),
    ("--reservation=theirs", r"reservation that you may use: mainten$", "--reservation=mainten"),
    ("-t 5:00:00", r"partition normal allows --time=0-02:00:00 at most$", "--time=0-02:00:00"),
    ("-t 1-0", r"partition normal allows --time=0-02:00:00 at most$", "--time=0-02:00:00"),
    ("-N4", r"4 nodes asked; partition normal gives a job 3 at most$", "-N3"),
    ("-p wide -N9", r"9 nodes asked; partition wide gives a job 4 at most$", "-p wide -N4"),
    ("--ntasks-per-node=9", r"9 CPUs a node asked; nodes of normal have 4 CPUs for jobs$", "--ntasks-per-node=4"),
    ("-c 6", r"6 CPUs a node asked; nodes of normal have 4 CPUs for jobs$", "-c 4"),
    ("-N1 -n 7", r"7 CPUs a node asked; nodes of normal have 4 CPUs for jobs$", "-N1 -n 4"),
    ("--mem=64G", r"65536M memory a node asked; nodes of normal have 1000M memory for jobs$", "--mem=1000M"),
    ("-p quantum --gres=qpu:3", r"3 qpu a node asked; nodes of quantum have 1 qpu for jobs$",
     "-p quantum --gres=qpu:1"),
    ("--qos=high -n3", r"that limit is 2$", "--qos=high -n2"),
    ("--qos=high -t 90", r"that limit is 60 minutes$", "--qos=high -t 60"),
    ("--qos=high --mem=500", r"that limit is 300 MB$", "--qos=high --mem=300"),
)
USER = "nobody"


def hints(r):
    return re.findall(r"^(?:\w+: (?:error: )?)?hint: (.*)$", r.err, re.M)


def submit(c, args, **kw):
    return run(["sbatch", "--parsable", "--begin=now+1hour", "-o", "/dev/null", *words(args), "--wrap", "true"], c=c, user=USER,
               cwd="/", **kw)


def people(c):
    for what in ("account physics,chem", "qos high,secret", f"user {USER} account=physics,chem"):
        run(f"sacctmgr -i add {what}", c=c)
    run(f"sacctmgr -i modify user {USER} set qos=normal,high", c=c)
    run("sacctmgr -i modify qos high set flags=DenyOnLimit maxtresperjob=cpu=2,mem=300 maxwall=60", c=c)
    ok(wait_for(lambda: not submit(c, "").rc, 20, .3), "the user may submit", submit(c, ""))
    run("scontrol create reservation reservationname=mainten starttime=now duration=60 nodes=c1 users=nobody "
        "flags=ignore_jobs", c=c)
    run("scontrol create reservation reservationname=theirs starttime=now duration=60 nodes=c2 users=root "
        "flags=ignore_jobs", c=c)


def mistakes():
    if STOCK:
        return skip("a refusal says what to change", "stock tells that it refuses")
    c = new_cluster(conf=CONF, node_lines=NODES_OF, part_lines=PARTS)
    people(c)
    for wrong, hint, right in MISTAKES:
        r = submit(c, wrong)
        ok(r.rc and len(hints(r)) == 1 and re.search(hint, hints(r)[0]), f"{wrong}: the hint", r)
        like(r.err, r"^sbatch: error: Batch job submission failed: ", f"{wrong}: stock's own line stays")
        r = submit(c, right)
        ok(not r.rc, f"{right} is taken", r)
    for cmd in ("salloc -p norml true", "srun -p norml true", "sbatch --test-only -p norml --wrap true",
                "salloc -p normal : -p norml true", "sbatch -p normal : -p norml --wrap true"):
        r = run(cmd, c=c, user=USER, cwd="/")
        same((hints(r), r.out), (["partition norml: did you mean normal?"], ""), f"{cmd}: the hint", r)
    run("sacctmgr -i add user alice account=chem", c=c)
    wait_for(lambda: not run("sbatch --test-only --wrap true", c=c, user="alice", cwd="/").rc, 20, .3)
    for who, accounts in (("", "root"), ("--uid=alice", "chem")):
        r = run(f"sbatch {who} -A zzz --wrap true", c=c, cwd="/")
        same(hints(r), [f"account that you may use: {accounts}"], f"root is told the accounts of the job's user: {accounts}", r)
    r = run("sbatch -p xyz --wrap true", c=c, cwd="/")
    same(hints(r), ["partition that you may use: normal, wide, quantum, closed"], "and his own partitions", r)
    run("scontrol update partitionname=wide state=down", c=c)
    r = run("sbatch --test-only -p wide --wrap true", c=c, user=USER, cwd="/")
    same((r.rc, hints(r)), (0, ["the job would wait until its partition changes: PartitionDown"]), "--test-only says why a job would wait", r)
    c.write_conf(SlurmctldParameters="no_hints")
    run("scontrol reconfigure", c=c)
    ok(wait_for(lambda: not hints(submit(c, "-p norml")), 10), "with SlurmctldParameters=no_hints: none")


main(mistakes)
