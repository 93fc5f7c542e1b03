#!/usr/bin/env python3
# SPDX-License-Identifier: Apache-2.0
"""Who may start while an Epilog runs, and after it: CompleteWait, reduce_completing_frag, --requeue=expedite."""
# own
import os
import sys
from datetime import datetime

sys.path.insert(0, os.path.join(os.path.dirname(os.path.realpath(__file__)), "..", "lib"))
from sltest import *  # noqa: E402,F403

EAGER = "sched_interval=1,bf_interval=1,batch_sched_delay=0"


def site(**conf):
    """The Epilog lasts while there is a file slow.NODE, and fails when there is bad.NODE."""
    c = new_cluster(start=False, conf={"Epilog": "{dir}/shared/epilog", "SchedulerParameters": EAGER, **conf})
    with open(shared("epilog", c), "w") as f:
        f.write(f"#!/bin/sh\ncd {shared('', c)}\nwhile [ -e slow.$SLURMD_NODENAME ]; do /bin/sleep .1; done\n[ ! -e bad.$SLURMD_NODENAME ]\n")
    os.chmod(shared("epilog", c), 0o755)
    c.start(nodes=["c1", "c2", "c3"], clients=[REL])
    run("scontrol create partitionname=near nodes=c[1-2]", c=c)
    run("scontrol create partitionname=far nodes=c3", c=c)
    return c


def touch(c, name):
    open(shared(name, c), "w").close()


def becomes(c, j, **fields):
    return wait_for(lambda: fields.items() <= job(j, c).items(), 40)


def behind_an_epilog(c):
    touch(c, "slow.c1")
    j = sbatch("-p near -w c1 -o none", wrap="true", c=c)
    ok(becomes(c, j, JobState="COMPLETING"), "an Epilog runs")
    return [j] + [sbatch(f"-p {part} -o none", wrap="sleep 100", c=c) for part in ("near", "far")]


def all_wait():
    c = site(CompleteWait="12")
    ended, *jobs = behind_an_epilog(c)
    ok(all(becomes(c, j, JobState="RUNNING") for j in jobs), "jobs start though the Epilog goes on")
    # by the controller's times: on a busy machine this test may itself be late
    first = min(datetime.fromisoformat(job(j, c)["StartTime"]) for j in jobs)
    ok((first - datetime.fromisoformat(job(ended, c)["EndTime"])).total_seconds() >= 12, "but none before CompleteWait is over",
       run("squeue -t all -o '%i %T %N %S %e %r'", c=c).out, node_states(c), slurp(c.path("log", "slurmctld.log"))[-2000:])


def partition_waits():
    c = site(CompleteWait="300", SchedulerParameters=f"{EAGER},reduce_completing_frag")
    _, near, far = behind_an_epilog(c)
    ok(becomes(c, far, JobState="RUNNING"), "reduce_completing_frag: a job of other nodes starts")
    same(state(near, c), "PENDING", "one of that partition waits")
    os.unlink(shared("slow.c1", c))
    ok(becomes(c, near, NodeList="c1"), "and gets the node when that is clean", job(near, c))


def expedited():
    c = site(SlurmctldParameters="enable_expedited_requeue")
    asks = "-p near --exclusive -o none"
    j = sbatch(f"{asks} --requeue=expedite", wrap='[ "$SLURM_RESTART_COUNT" ]', c=c)
    ok(becomes(c, j, JobState="REQUEUE_HOLD"), "a job that fails by itself is held", job(j, c))
    run(f"scontrol release {j}", c=c)
    ok(becomes(c, j, JobState="COMPLETED", Restarts="1"), "released, it runs again", job(j, c))
    run("scontrol update partitionname=near nodes=c[1-3]", c=c)
    wait_nodes({"c1": "idle"}, 30, c)
    j = sbatch(f"{asks} -N2 --nice=1000 --requeue=expedite", c=c, script="""\
[ "$SLURM_RESTART_COUNT" ] && srun hostname > again && sleep 100
until [ -e bad.c2 ]; do sleep .1; done; false
""")
    ok(becomes(c, j, NodeList="c[1-2]"), "a job of two nodes", job(j, c))
    other = sbatch(f"{asks} -N2", wrap="sleep 100", c=c)
    touch(c, "bad.c2")
    ok(wait_for(lambda: sorted(slurp(shared("again", c)).split()) == ["c1", "c3"], 40), "an Epilog fails: it goes on without that node", job(j, c))
    same((job(j, c)["Restarts"], state(other, c)), ("1", "PENDING"), "at the first try, before a job of a higher priority")
    if OURS:
        check("sbatch -p near --requeue=expedite : -p near --wrap true", "not for heterogeneous jobs", rc=1, err=rx("not supported"), c=c)


def expedited_for_nodes():
    c = site(SlurmctldParameters="enable_expedited_requeue,expedited_requeue_node_fail_only")
    j = sbatch("-p near -o none --requeue=expedite", wrap="exit 3", c=c)
    ok(becomes(c, j, JobState="FAILED", Restarts="0"), "expedited_requeue_node_fail_only: a job that fails by itself is over", job(j, c))


def late_report():
    """slurmd repeats the report of an Epilog's end, while slurmctld has learnt of that end by asking."""
    c = site(SchedulerParameters=EAGER + ",requeue_delay=1", MessageTimeout="2")
    j = sbatch("-p near -w c1 -o none", wrap='echo >>runs; [ "$SLURM_RESTART_COUNT" ] || sleep 200', c=c)
    slurp(shared("runs", c), 20)
    touch(c, "slow.c1")
    run(f"scontrol requeue {j}", c=c)
    time.sleep(1)
    c.kill("slurmctld")
    os.unlink(shared("slow.c1", c))
    wait_for(lambda: re.search(r"EPILOG_COMPLETE.*retry in (8|9|1\d)s", slurp(c.path("log", "slurmd-c1.log"))), 60)
    touch(c, "slow.c1")
    c.start_ctld()
    ok(wait_for(lambda: slurp(shared("runs", c)) == "\n\n", 30), "a requeued job runs again")
    time.sleep(12)
    same(state(j, c), "COMPLETING", "a late report of its first run does not free the node in the Epilog of its second")
    os.unlink(shared("slow.c1", c))
    same(wait_end(j, 20, c), "COMPLETED", "the report of its second run does")


def failure_unheard():
    """An Epilog fails while slurmctld is away, and slurmctld asks for the job before slurmd repeats its report."""
    c = site(MessageTimeout="2")
    touch(c, "slow.c1")
    touch(c, "bad.c1")
    j = sbatch("-p near -w c1 --exclusive -o none", wrap="true", c=c)
    ok(becomes(c, j, JobState="COMPLETING"), "an Epilog runs")
    waits = sbatch("-p near -w c1 -o none", wrap="sleep 100", c=c)
    c.kill("slurmctld")
    os.unlink(shared("slow.c1", c))
    ok(wait_for(lambda: re.search(r"EPILOG_COMPLETE.*retry in (8|9|1\d)s", slurp(c.path("log", "slurmd-c1.log"))), 60),
       "slurmd cannot report that it has failed")
    c.start_ctld()
    ok(wait_for(lambda: node_states(c)["c1"].startswith("drain"), 30), "its node is drained", node_states(c))
    same(state(waits, c), "PENDING", "no job has started there before")
    same(wait_end(j, 20, c), "COMPLETED", "the job of that Epilog ends")


main(*[expedited] + [expedited_for_nodes] * OURS if VER >= (26, 5) else [all_wait, partition_waits], *[late_report, failure_unheard] * (DAEMONS == "ours"))
