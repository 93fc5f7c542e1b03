#!/usr/bin/env python3
# SPDX-License-Identifier: Apache-2.0
"""Mistakes in configuration files: who starts nevertheless, and who is told."""
import os
import sys

sys.path.insert(0, os.path.join(os.path.dirname(os.path.realpath(__file__)),
                                "..", "lib"))
from sltest import *  # noqa: E402,F403
import slcluster  # noqa: E402


# own
C = None


def starts(**keys):
    """Does slurmctld start with these keys?"""
    C.kill("slurmctld")
    C.write_conf(**keys)
    try:
        C.start_ctld()
        up = wait_for(lambda: "is UP" in run("scontrol ping", c=C).out, 4)
    except slcluster.ClusterError:
        up = False
    C.write_conf(**dict.fromkeys(keys))
    return up


def plugins():
    ok(not starts(PreemptType="preempt/partition_pri", PreemptMode="CANCEL"), "an unknown PreemptType: slurmctld does not start")
    ok(not starts(SchedulerType="sched/backfil"), "an unknown SchedulerType: slurmctld does not start")
    ok(not starts(Licenses="matlab:many"), "a license without a number: slurmctld does not start")
    ok(starts(JobCompType="jobcomp/nowhere"), "an unknown JobCompType: it starts")


def loose():
    """Values that the manual does not have, and that a site may have run with for years."""
    ok(starts(SuspendTime="600s", PriorityMaxAge="99999-0", SlurmdDebug="3,"), "odd times and levels: slurmctld starts")
    like(run("scontrol show config", c=C).out, r"^SuspendTime += 600 sec", "the number counts")


def gres():
    """gres.conf is the nodes' matter."""
    C.meta["gres"] = slcluster.GRES + "NodeName=q9 Name=qpu Cuont=1\n"
    ok(starts(), "a misspelt word in gres.conf: slurmctld starts")
    check("scontrol reconfigure", "and reads the file again", out="", c=C)
    C.meta["gres"] = None
    C.write_conf()


def dynamic():
    """All nodes register by themselves."""
    C.meta.update(node_lines="\n", part_lines="NodeSet=cpu Feature=cpu\nPartitionName=main Nodes=cpu Default=YES\n")
    ok(starts(MaxNodeCount="100"), "MaxNodeCount without a NodeName: slurmctld starts")
    C.meta.update(node_lines=None, part_lines=None)
    C.write_conf()


def written():
    """What scontrol has written is a slurm.conf."""
    if not OURS:
        return skip("a written slurm.conf", "stock refuses its own MaxDBDMsgs=0")
    ok(starts(), "slurmctld starts as it was")
    path = run(f"scontrol write config {C.path('shared', 'written')}", c=C).out.split()[-1]
    status, said = C.ctld_command("-t", "-f", path)
    same(status, 0, "slurmctld takes the file", said)
    ok("PrivateData" not in said and "SrunPortRange" not in said, "and knows how scontrol writes what is not set", said)


def checked():
    """slurmctld -t says what a start would say."""
    if STOCK:
        return skip("slurmctld -t", "stock has none")

    def says(want, name, lua=None, fails=True, **keys):
        C.write_conf(**keys)
        d = C.path("etc", "ours")
        if lua is not None:
            with open(f"{d}/job_submit.lua", "w") as f:
                f.write(lua)
        p = subprocess.run([f"{TOP}/build/sbin/slurmctld", "-t", "-f", f"{d}/slurm.conf"], stdout=subprocess.PIPE,
                           stderr=subprocess.STDOUT, text=True)
        ok(p.returncode == (fails and want is not None) and (want is None or want in p.stdout), name, p.stdout)
        C.write_conf(**dict.fromkeys(keys))

    says(None, "a good configuration")
    says("job_submit.lua", "JobSubmitPlugins=lua without a script", JobSubmitPlugins="lua")
    says("job_submit.lua:2", "a script that cannot be read", "x = 1\nif then\n", JobSubmitPlugins="lua")
    says("no such plugin here", "JobSubmitPlugins=none, with which slurmctld does not start", JobSubmitPlugins="none")
    os.makedirs(C.path("plugins"))
    open(C.path("plugins", "job_submit_site.so"), "w").close()
    says("no such plugin here", "a site's own plugin in C", JobSubmitPlugins="site", PluginDir=C.path("plugins"))
    for key in ("PrologSlurmctld", "EpilogSlurmctld", "ResumeFailProgram", "MailProg"):
        says(f"{key} /nowhere/p: No such file", f"a missing {key} is a warning", fails=False, **{key: "/nowhere/p"})
    says("cannot make StateSaveLocation", "a folder that cannot be made", StateSaveLocation="/nowhere/at/all")
    says("TLSType", "TLSType=tls/s2n", TLSType="tls/s2n")


def begin():
    global C
    C = new_cluster()


main(begin, plugins, loose, gres, written, dynamic, checked)
