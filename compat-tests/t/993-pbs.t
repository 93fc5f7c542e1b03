#!/usr/bin/env python3
# SPDX-License-Identifier: Apache-2.0
"""JobSubmitPlugins=pbs,logging: dependencies and variables of PBS, and a line of the log for each request."""
# own
# takes 15
import os
import sys

sys.path.insert(0, os.path.join(os.path.dirname(os.path.realpath(__file__)), "..", "lib"))
from sltest import OURS, REL, check, job, like, main, new_cluster, ok, run, rx, same, sbatch, shared, slurp, wait_end, wait_for  # noqa: E402

c = new_cluster(start=False, conf={"JobSubmitPlugins": "logging,pbs"})
c.start(nodes=["c1"], clients=[REL])


def submit(options, wrap="true"):
    return sbatch(f"-p normal --mem=10 {options}", wrap=wrap, c=c, user="alice")


def variables():
    j = submit("-A phys -J first -t 7 --comment=mine -o out.%j", "echo $PBS_QUEUE $PBS_ACCOUNT")
    same(slurp(shared(f"out.{j}", c), 20), "normal phys\n", "PBS_QUEUE and PBS_ACCOUNT")
    same(job(j, c)["Comment"].strip(), f"mine,stdout={shared(f'out.{j}', c)}", "the comment names the output")
    held = submit("-H")
    run(f"scontrol update jobid={held} timelimit=9", c=c)
    log = slurp(c.path("log", "slurmctld.log"))
    like(log, r"Job submit request: account:phys begin_time:0 dependency:\(null\) name:first partition:normal qos:\(null\) "
         r"submit_uid:20001 time_limit:7 user_id:20001$", "logging: a submission")
    like(log, rf"Job modify request: .* job_id:{held if OURS else '[0-9]+'} .* submit_uid:0 time_limit:9$", "and an update")


def followers():
    last = submit("-d on:2")
    same(job(last, c)["Priority"], "0", "on:2 holds a job")
    one = submit(f"-H -d beforeok:{last}")
    ok(wait_for(lambda: job(last, c)["Comment"].startswith("on:1,")), "the first job that comes before it counts", job(last, c))
    same(job(last, c)["Priority"], "0", "and releases nothing")
    c.kill("slurmctld", 9 if OURS else 15)
    c.start_ctld()
    two = submit(f"-H -d beforenotok:{last}.server", "false")
    wait_for(lambda: job(last, c)["Reason"] == "Dependency")
    same([job(last, c)[k] for k in ("Reason", "Dependency")], ["Dependency", f"afterok:{one}(unfulfilled),afternotok:{two}(unfulfilled)"],
         "after the second, and a restart between them, it waits for both")
    run(f"scontrol release {one} {two}", c=c)
    same(wait_end(last, c=c), "COMPLETED", "and runs behind them")


def refusals():
    if not OURS:        # stock drops what it cannot serve
        return
    waiting = submit("-d on:1")
    for user, text in (("bob", f"before:{waiting}"), ("alice", "before:99"), ("alice", f"beforex:{waiting}"), ("alice", "before"), ("alice", "on:x")):
        check(f"sbatch -p normal -d {text} --wrap true", f"{user}: {text} is refused", rc=1, err=rx("dependency problem"), c=c, user=user)
    check(f"sbatch --test-only -p normal -d before:{waiting} --wrap true", err=None, c=c, user="alice")
    check(f"sbatch -p normal -d before{f':{waiting}' * 101} --wrap true", "too many followers", rc=1, err=rx("dependency problem"), c=c, user="alice")
    submit(f"-d afterok:{waiting},before:{waiting}")
    ok(wait_for(lambda: "Circular" in slurp(c.path("log", "slurmctld.log"))), "a circle is in the log")
    like(job(waiting, c)["Comment"], "^on:1,", "none of those has counted")
    run(f"scontrol hold {waiting}", c=c)
    submit(f"-d before:{waiting}")
    same(job(waiting, c)["Reason"], "JobHeldAdmin", "an administrator's hold stays")


main(variables, followers, refusals)
