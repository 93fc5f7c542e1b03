# SPDX-License-Identifier: Apache-2.0
"""One node with two cores and two GPUs, whose jobs are kept and measured in control groups."""
import glob
import os
import stat

import sldbd
import sltest as t

UNIFIED = os.path.exists("/sys/fs/cgroup/cgroup.controllers")
CONF = {"TaskPlugin": "task/affinity,task/cgroup", "ProctrackType": "proctrack/cgroup", "JobAcctGatherType": "jobacct_gather/cgroup",
        "JobAcctGatherFrequency": "1", "SelectTypeParameters": "CR_Core_Memory", "GresTypes": "gpu"}
# No driver has these numbers: who may open one hears of that, who may not of his rights.
GPUS = "for g in 0 1; do cat ../dev/g$g 2>&1 | grep -q permitted || echo -n g$g; done; echo"


def needed():
    """End the test where the daemons could make no groups."""
    cores = {t.slurp(f"/sys/devices/system/cpu/cpu{i}/topology/thread_siblings_list") for i in os.sched_getaffinity(0)}
    if not os.access("/sys/fs/cgroup/" + ("cgroup.subtree_control" if UNIFIED else "memory"), os.W_OK) or len(cores) < 2:
        t.skip("control groups", "none that the daemons could use here, or one core only")
        t.done()


def node(accounts=False, **conf):
    c = t.new_cluster(start=False, conf={**CONF, **(sldbd.ACCT if accounts else {}), **conf}, gres="Name=gpu File={dir}/dev/g[0-1]\n",
                      node_lines=f"NodeName=c1 NodeAddr={t.ADDR['a']} Port=6818 CPUs=2 RealMemory=1000 Gres=gpu:2\n",
                      part_lines="PartitionName=all Default=YES Nodes=c1 DefMemPerCPU=300\n")
    os.makedirs(c.path("dev"))
    for i in range(2):
        os.mknod(c.path("dev", f"g{i}"), 0o600 | stat.S_IFCHR, os.makedev(240, i))
    for path in glob.glob(c.path("etc", "*", "cgroup.conf")):       # Slurm's own daemons, too, as far as they need no systemd
        text = t.slurp(path).replace("disabled", "disabled" if UNIFIED else "autodetect")
        with open(path, "w") as f:
            f.write(text)
    t.site_program("gpus", GPUS, c)
    if accounts:
        sldbd.accounted(c, "ours" if t.OURS else t.REL, nodes=("c1",))
    else:
        c.start(nodes=["c1"], wait=0).wait_idle(60, ["c1"], t.REL)
    return c


def group(tree, job, name="c1"):
    """The group of a job of root's, in that tree of version 1; name: the node's in the path, if any."""
    if UNIFIED:
        return f"/sys/fs/cgroup/system.slice/{name and name + '_'}slurmstepd.scope/job_{job}"
    return f"/sys/fs/cgroup/{tree}/slurm{name and '_' + name}/uid_0/job_{job}"


def staying(c, options, script=""):
    """A job that has run the script, and waits."""
    j = t.sbatch(f"{options} -o %j.out", wrap=f"{script}\necho > $SLURM_JOB_ID.up; exec sleep 900", c=c)
    t.slurp(t.shared(f"{j}.up", c), 60)
    return j


def end(c, *jobs):
    t.run(["scancel", *jobs], c=c)
    t.wait_for(lambda: not t.run(f"squeue -h -j {','.join(jobs)}", c=c).out, 60)
