#!/usr/bin/env python3
# SPDX-License-Identifier: Apache-2.0
"""What job_submit.lua says of a job's priority holds, and it is told whose crontab it sees."""
import glob
import os
import sys

sys.path.insert(0, os.path.join(os.path.dirname(os.path.realpath(__file__)), "..", "lib"))
from sltest import REL, check, job, main, new_cluster, run, same, sbatch, shared  # noqa: E402

# own
c = None
SCRIPT = """
function slurm_job_submit(job, parts, uid) job.site_factor = 1000; job.comment = string.format("%d,%d", job.user_id, uid); return 0 end
function slurm_job_modify(job, record, parts, uid) job.site_factor = 2000; return 0 end
"""


def start():
    global c
    c = new_cluster(start=False, conf={"JobSubmitPlugins": "lua", "PriorityType": "priority/multifactor", "ScronParameters": "enable"})
    for conf in glob.glob(c.path("etc", "*", "slurm.conf")):
        with open(conf.replace("slurm.conf", "job_submit.lua"), "w") as f:
            f.write(SCRIPT)
    c.start(nodes=[], clients=[REL], wait=0)


def site_factor():
    jid = sbatch("", wrap="true", c=c, user="alice")
    same(job(jid, c)["Priority"], "1000", "site_factor of a new job")
    check(f"scontrol update jobid={jid} comment=x", c=c, user="alice")
    same(job(jid, c)["Priority"], "2000", "and of a changed one")
    check(f"scontrol update jobid={jid} sitefactor=9000", "which its owner cannot say", c=c, user="alice", rc=1, err=None)
    check(f"scancel {jid}", c=c)


def crontab_of_another():
    if REL < "24.11":
        return
    with open(shared("table", c), "w") as f:
        f.write("0 0 1 1 * true\n")
    check(f"scrontab -u alice {shared('table', c)}", c=c)
    uid = run("id -u alice", c=c).out.strip()
    check("squeue -h -o %k", "the script sees the owner", c=c, out=f"{uid},{uid}\n")


main(start, site_factor, crontab_of_another)
