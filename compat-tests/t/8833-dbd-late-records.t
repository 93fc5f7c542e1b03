#!/usr/bin/env python3
# SPDX-License-Identifier: Apache-2.0
"""The accounting service is busy or away, so that the controller's records come late or twice."""
# own
# once
# takes 110
# limit 400
import os
import shutil
import signal
import sqlite3
import subprocess
import sys
import time

sys.path.insert(0, os.path.join(os.path.dirname(os.path.realpath(__file__)), "..", "lib"))
import slclock  # noqa: E402
import sldbd  # noqa: E402
import slmove  # noqa: E402
from sltest import REL, STOCK, check, main, new_cluster, ok, run, same, sbatch, skip, wait_for, wait_state  # noqa: E402


def site(**conf):
    c = new_cluster(start=False, part_lines="PartitionName=all Default=YES Nodes=ALL\n", conf={**sldbd.ACCT, **conf})
    dbd = sldbd.accounted(c, "ours")
    ok(sldbd.registered(c, REL), "the cluster is registered")
    return c, dbd


def all_sent(c):
    ok(wait_for(lambda: "DBD Agent queue size: 0" in run("sdiag", c=c).out, 60, .3), "all records are sent")


def comes_again():
    """A controller that connects again while the accounting service is busy still hears of changes."""
    if STOCK:
        return skip("a busy service", "the test holds the file of ours")
    c, _ = site(AccountingStorageEnforce="associations")
    refused = []
    for i in range(5):
        db = sqlite3.connect(c.path("log", "slurm_acct_db.sqlite"), timeout=30, isolation_level=None)
        db.execute("BEGIN IMMEDIATE")
        run(f"scontrol update nodename=c2 state=drain reason=r{i}", c=c)
        c.kill("slurmctld", signal.SIGKILL)
        c.start_ctld()
        time.sleep(1.5)
        db.close()
        time.sleep(1)
        run(f"sacctmgr -i add account a{i}", c=c)
        run(f"sacctmgr -i add user alice account=a{i}", c=c)
        refused += [i] * bool(run(f"sbatch -H -A a{i} -o /dev/null --wrap true", c=c, user="alice", cwd="/tmp").rc)
    same(refused, [], "a new account can be used after each restart")
    c.stop()


def told_twice():
    """Records of reservations that reach the accounting service twice change nothing."""
    if STOCK:
        return skip("records that come twice", "stock counts such a reservation twice")
    c, dbd = site()

    def spans():
        all_sent(c)
        return sorted(run("sacctmgr -nP show reservation end=now+9days format=name,start,end,nodenames", c=c).out.split())
    c.kill("slurmdbd")
    check("scontrol create reservationname=now starttime=now duration=600 nodes=c1 users=root", c=c)
    check("scontrol create reservationname=later starttime=now+2days duration=60 nodes=c1 users=root", c=c)
    check("scontrol update reservationname=later starttime=now+3days", c=c)
    for nodes in ("c3", "c1,c3"):
        time.sleep(1.1)
        check(f"scontrol update reservationname=now nodes={nodes}", c=c)
    c.kill("slurmctld")
    kept = c.path("kept")       # the journal of a controller that ends before it has deleted what was sent
    shutil.copytree(c.path("state"), kept)
    dbd.start_dbd()
    dbd.wait()
    c.start_ctld()
    once = spans()
    same(len(once), 4, "each span has a record", once)
    c.kill("slurmctld")
    owner = os.stat(c.path("state"))
    for name in os.listdir(c.path("state")):
        if name.endswith(("-wal", "-shm")):
            os.unlink(c.path("state", name))
    for name in os.listdir(kept):
        if os.path.isfile(f"{kept}/{name}"):
            os.chown(shutil.copy(f"{kept}/{name}", c.path("state")), owner.st_uid, owner.st_gid)
    c.start_ctld()
    same(spans(), once, "the spans are the same after their records came again")
    c.stop()


def nodes_missed():
    """Nodes change, and one is deleted, while the accounting service is away."""
    if STOCK:
        return skip("a cluster that has changed meanwhile", "stock tells that minutes later")
    c, dbd = site(MaxNodeCount="20")

    def events():
        return [x.split("|") for x in run("sacctmgr -nP show event All_Time format=nodename,end,clusternodes", c=c).out.splitlines()]
    check("scontrol create nodename=d[1-2] cpus=4 state=cloud", c=c)
    ok(wait_for(lambda: any("d[1-2]" in e[2] for e in events()), 30, .3), "it has two more nodes")
    check("scontrol update nodename=c3 state=down reason=before", c=c)
    ok(wait_for(lambda: any(e[0] == "c3" for e in events()), 30, .3), "a node is down")
    c.kill("slurmdbd")
    time.sleep(1.1)
    check("scontrol update nodename=c3 state=resume", c=c)
    back = time.strftime("%Y-%m-%dT%H:%M:%S")
    check("scontrol update nodename=d1 state=down reason=broken", c=c)
    check("scontrol delete nodename=d1", c=c)
    time.sleep(6)
    dbd.start_dbd()
    dbd.wait()
    all_sent(c)
    time.sleep(1)
    same([e[0] for e in events() if e[0] and e[1] == "Unknown"], ["d2"], "the node that was deleted is not down for ever", events())
    ok(all(e[1] <= back for e in events() if e[0] == "c3"), "the other was down until it was resumed", back, events())
    c.stop()


def open_events(c):
    rows = [x.split("|") for x in run("sacctmgr -nP show event All_Time format=nodename,end", c=c).out.splitlines()]
    return sorted(name for name, end in rows if name and end == "Unknown")


def came_and_went():
    """A node is created and deleted while the accounting service is away."""
    if STOCK:
        return skip("a node that came and went", "the test runs our slurmdbd")
    c, dbd = site(MaxNodeCount="20")
    all_sent(c)
    c.kill("slurmdbd")
    check("scontrol create nodename=d1 cpus=4 state=cloud", c=c)
    time.sleep(1.1)
    check("scontrol delete nodename=d1", c=c)
    dbd.start_dbd()
    dbd.wait()
    all_sent(c)
    same(open_events(c), [], "the node is not down for ever")
    c.stop()


def nodes_wanted_in_vain():
    """The answer with which the accounting service asks for all nodes is lost."""
    if STOCK:
        return skip("an answer that is lost", "the test runs our slurmdbd")
    c, _ = site(MaxNodeCount="20")
    check("scontrol update nodename=c2 state=down reason=broken", c=c)
    ok(wait_for(lambda: open_events(c) == ["c2"], 30, .3), "a node is down")
    time.sleep(1.1)
    pid = c.pid("slurmdbd")
    os.kill(pid, signal.SIGSTOP)
    try:
        check("scontrol create nodename=z1 cpus=4 state=cloud", c=c)
        time.sleep(1)
        c.kill("slurmctld", signal.SIGKILL)
    finally:
        os.kill(pid, signal.SIGCONT)
    ok(wait_for(lambda: "z1" in run("sacctmgr -nP show event All_Time format=clusternodes", c=c).out, 15, .3), "the cluster has grown")
    c.start_ctld()
    ok(wait_for(lambda: "c2" in open_events(c), 15, .3), "the node is still down", open_events(c))
    c.stop()


def hours_counted_again():
    """Records that have waited for the accounting service change hours that it has counted at its start."""
    if STOCK:
        return skip("hours that are counted again", "stock leaves them as they are")
    c, dbd = site()
    clock = slclock.Clock(c.path("clock"))
    dbd.more = clock.env

    def used_after(order):
        """The order is given while the service is away for three hours.  Returns the minutes of CPUs that were allocated."""
        all_sent(c)
        c.kill("slurmdbd")
        check(order, c=c)
        clock.set(3 * 3600)
        for _ in range(2):      # the second start counts what the next full hour would
            dbd.start_dbd()
            dbd.wait()
            all_sent(c)
            time.sleep(1)
            c.kill("slurmdbd")
        dbd.start_dbd()
        dbd.wait()
        hour = time.time() // 3600 * 3600 + 3600
        span = [time.strftime("%Y-%m-%dT%H:%M:%S", time.localtime(t)) for t in (hour, hour + 3600)]
        return int(run(f"sreport -nP cluster utilization start={span[0]} end={span[1]} format=allocated", c=c).out or -1)
    used = used_after("scontrol create reservationname=r starttime=now duration=600 nodes=c1 users=root")
    ok(used == 240, "a reservation that was made meanwhile is counted", used)
    used = used_after("scontrol delete reservationname=r")
    ok(used == 0, "one that was deleted is not", used)
    j = sbatch("-n2 --mem=10 -o /dev/null", "sleep 300\n", c=c, cwd="/tmp")
    wait_state(j, "RUNNING", 30, c)
    used = used_after("scontrol ping")
    ok(used == 120, "a job that runs is counted", used)
    used = used_after(f"scontrol suspend {j}")
    ok(used == 0, "one that was suspended meanwhile is not", used)
    c.stop()


def answer_lost():
    """The answer with which the accounting service asks for a job's script is lost."""
    if STOCK:
        return skip("an answer that is lost", "stock may lose the job, too")
    c, _ = site(AccountingStoreFlags="job_script")
    sbatch("-H -o /dev/null", "true\n", c=c, cwd="/tmp")
    ok(wait_for(lambda: "true" in run("sacct -B -j 1000", c=c).out, 15, .3), "a script is stored")
    pid = c.pid("slurmdbd")
    os.kill(pid, signal.SIGSTOP)
    try:
        j = sbatch("-H -o /dev/null", "echo kept\n", c=c, cwd="/tmp")
        c.kill("slurmctld", signal.SIGKILL)
    finally:
        os.kill(pid, signal.SIGCONT)
    ok(wait_for(lambda: j in run(f"sacct -nX -j {j}", c=c).out, 15, .3), "the service has the next job")
    c.start_ctld()
    ok(wait_for(lambda: "echo kept" in run(f"sacct -B -j {j}", c=c).out, 15, .3), "and gets its script when the record comes again")
    c.stop()


def upgraded():
    """A stock service that numbers jobs itself is upgraded to one that does not, while jobs run and wait."""
    old, new = "22.05", "24.11"
    if STOCK or not sldbd.available(old) or not sldbd.available(new):
        return skip("an upgrade of the service", "it takes our controller and two stock services")
    c = new_cluster(start=False, part_lines="PartitionName=all Default=YES Nodes=ALL\n", conf=sldbd.ACCT)
    dbd = sldbd.accounted(c, old, nodes=["c1"])
    early, late, held = (sbatch(f"-w c1 --mem=10 -o /dev/null {o}", wrap="sleep 200", c=c) for o in ("", "", "-H"))

    def told():
        out = run(f"sacct -anDP -j {early},{late},{held} -o state", c=c, rel=dbd.release).out
        return [x.split()[0] for x in out.splitlines()]
    ok(wait_for(lambda: told().count("RUNNING") == 4, 30, .3), "two jobs run")
    c.kill("slurmdbd")
    check(f"scancel {early}", c=c)
    # 24.11 converts the database of 23.02, which is not here; that of 22.05 is near enough.
    subprocess.run(["mariadb", "--no-defaults", f"--socket={dbd.sock}", "-uroot", "-e",
                    "update slurm_acct_db.convert_version_table set version=13"], check=True)
    dbd.release = new
    dbd.start_dbd()
    dbd.wait()
    all_sent(c)
    check(f"scancel {late} {held}", c=c)
    wait_for(lambda: told() == ["CANCELLED"] * 5, 20, .3)
    same(told(), ["CANCELLED"] * 5, "jobs and steps from before the upgrade have their ends")
    c.stop()


def smaller_before_move():
    """A job becomes smaller under a stock controller while its service is away, and ours takes over the unsent records."""
    old = "22.05"
    if STOCK or not sldbd.available(old):
        return skip("records that a stock controller has left", "it takes our controller and a stock service")
    c = new_cluster(old, start=False, part_lines="PartitionName=all Default=YES Nodes=ALL\n", conf=sldbd.ACCT)
    c.install()
    dbd = sldbd.accounted(c, old)
    jid = sbatch("-N2 -w c1,c3 -o /dev/null", wrap="sleep 200", c=c, rel=old)

    def told():
        return sorted(run(f"sacct -nDXP -j {jid} -E now+1hour -o state,nodelist", c=c, rel=old).out.split())
    ok(wait_for(lambda: told() == ["RUNNING|c[1,3]"], 60, .3), "the service knows that the job runs")
    c.kill("slurmdbd")
    time.sleep(1)       # the new size has another time than the submission
    run(f"scontrol update jobid={jid} nodelist=c1", c=c, rel=old, cwd=c.path("shared"))
    moving = slmove.Site(c)
    moving.stop()
    moving.move_in()
    dbd.start_dbd()
    dbd.wait()
    moving.start()
    want = ["RESIZING|c[1,3]", "RUNNING|c1"]
    wait_for(lambda: told() == want, 20, .3)
    same(told(), want, "the record of its former size has an end")
    c.stop()


main(comes_again, told_twice, nodes_missed, came_and_went, nodes_wanted_in_vain, hours_counted_again, answer_lost, upgraded,
     smaller_before_move)
