#!/usr/bin/env python3
# SPDX-License-Identifier: Apache-2.0
"""A node that cannot start a job is drained, alone; the job is held or ended."""
import os
import signal
import sys
import time

sys.path.insert(0, os.path.join(os.path.dirname(os.path.realpath(__file__)),
                                "..", "lib"))
from sltest import *  # noqa: E402,F403


# own
# takes 40
# once
OUR_NODE = "ours" in DAEMONS.split(",")[-1]
HELD = "launch_failed_requeued_held"


def prolog(flags, params=""):
    """A cluster whose c1 cannot run a Prolog."""
    conf = {"Prolog": "{dir}/shared/prolog", "AuthInfo": "socket={dir}/munge/sock,cred_expire=6"}
    if flags:
        conf["PrologFlags"] = flags
    if params:
        conf["SchedulerParameters"] = params
    c = new_cluster(conf=conf, start=False)
    with open(shared("prolog", c), "w") as f:
        f.write("#!/bin/sh\ntest $SLURMD_NODENAME != c1\n")
    os.chmod(shared("prolog", c), 0o755)
    c.start(nodes=["c1", "c2"])
    return c


def one(flags):
    what = f"PrologFlags={flags or '(none)'}"
    c = prolog(flags)
    j = sbatch("-p normal -w c1", wrap="true", c=c, user="alice")
    got = wait_for(lambda: (job(j, c).get("JobState"), job(j, c).get("Reason")) == ("PENDING", HELD), 30)
    ok(got, f"{what}: the job is held and says why", run(f"scontrol show job {j}", c=c))
    ok(wait_nodes({"c1": "drained", "c2": "idle"}, 30, c) is True, "one node is drained", node_states(c))
    like(run("sinfo -h -R -o %E", c=c).out, r"^Prolog error\s*$", "with the reason")
    r = run("srun -p normal -w c2 echo well", c=c, user="alice", timeout=60)
    same(r.out, "well\n", "the other node serves")
    run(f"scontrol update jobid={j} reqnodelist=c2", c=c)
    run(f"scontrol release {j}", c=c)
    same(wait_end(j, 40, c), "COMPLETED", "released, it runs elsewhere after cred_expire", run(f"scontrol show job {j}", c=c))
    run("scontrol update nodename=c1 state=resume", c=c)
    r = run("srun -p normal -w c1 true", c=c, user="alice", timeout=60)
    ok(r.rc, "an srun has nothing to wait for: it ends", r)
    ok(wait_for(lambda: run("squeue -h -u alice", c=c).out == "", 30), "and so does its job", run("squeue", c=c))


def plain():
    one("")


def alloc():
    one("Alloc")


def registering():
    """The Prolog fails while the node waits for the answer to a registration."""
    if DAEMONS != "ours":
        return skip("a Prolog fails during a registration", "stock's slurmd executes itself anew for that")
    c = prolog("")
    begun, gate = shared("begun", c), shared("gate", c)
    with open(shared("prolog", c), "w") as f:
        f.write(f"#!/bin/sh\ntouch {begun}\nfor i in $(seq 300); do test -e {gate} && break; sleep .1; done\nrm {begun}\nfalse\n")
    sbatch("-p normal -w c1", wrap="true", c=c, user="alice")
    ok(wait_for(lambda: os.path.exists(begun), 30), "a Prolog runs")
    os.kill(c.pid("slurmctld"), signal.SIGSTOP)
    try:
        os.kill(c.pid("c1"), signal.SIGHUP)
        time.sleep(1)
        open(gate, "w").close()
        wait_for(lambda: not os.path.exists(begun), 30)
        time.sleep(1)
    finally:
        os.kill(c.pid("slurmctld"), signal.SIGCONT)
    same(wait_nodes({"c1": "drained"}, 20, c), True, "it fails while its node registers, which is drained all the same")


def script_is_late():
    """The script reaches a node after its Prolog has failed, and before the controller has heard of that."""
    c = new_cluster(conf={"Prolog": "{dir}/shared/prolog", "PrologFlags": "Alloc"}, start=False)
    with open(shared("prolog", c), "w") as f:
        f.write(f"#!/bin/sh\nsleep .2\nkill -STOP $(cat {shared('ctld', c)})\ntouch {shared('failed', c)}\nfalse\n")
    os.chmod(shared("prolog", c), 0o755)
    c.start(nodes=["c3"])
    with open(shared("ctld", c), "w") as f:
        f.write(str(c.pid("slurmctld")))
    subprocess.run(["tc", "-n", c.netns("a"), "qdisc", "add", "dev", c.netns("a")[-9:], "root", "tbf",
                    "rate", "160kbit", "burst", "4k", "latency", "20s"], check=True)
    try:
        j = sbatch("-p normal -w c3", "#!/bin/sh\n" + "# room\n" * 8000, c=c, user="alice")
        ok(wait_for(lambda: os.path.exists(shared("failed", c)), 30), "a Prolog fails while the script is on its way")
        time.sleep(4)
    finally:
        os.kill(c.pid("slurmctld"), signal.SIGCONT)
    same(wait_nodes({"c3": "drained"}, 30, c), True, "the node is drained", node_states(c))
    same(job(j, c).get("Reason"), HELD, "and the job is held", job(j, c))


def nohold():
    c = prolog("Alloc", "nohold_on_prolog_fail")
    j = sbatch("-p normal", wrap="true", c=c, user="alice")
    same(wait_end(j, 60, c), "COMPLETED", "nohold_on_prolog_fail: it tries the next node by itself",
         run(f"scontrol show job {j}", c=c))
    same(job(j, c).get("Restarts"), "1", "at its second start")


def spool_of_its_own(c, size):
    """c1 has a SlurmdSpoolDir that can be full or read-only."""
    spool = c.path("spool", "c1")
    os.makedirs(spool, exist_ok=True)
    subprocess.run(["mount", "-t", "tmpfs", "-o", f"size={size},mode=755", "slurm-test", spool], check=True)
    return spool


def full():
    """No room for the script: the node says so, the job tries another one."""
    c = new_cluster(conf={"AuthInfo": "socket={dir}/munge/sock,cred_expire=6"}, start=False)
    spool = spool_of_its_own(c, "64k")
    try:
        c.start(nodes=["c1", "c2"])
        j = sbatch("-p normal -w c1 -o /dev/null", "#!/bin/sh\n" + "# room\n" * 20000, c=c, user="alice")
        ok(wait_nodes({"c1": "drained"}, 40, c) is True, "a full SlurmdSpoolDir drains the node", node_states(c))
        like(run("sinfo -h -R -o %E", c=c).out, r"^SlurmdSpoolDir is full\s*$", "and says why")
        run(f"scontrol update jobid={j} reqnodelist=c2", c=c)
        run(f"scontrol release {j}", c=c)       # stock holds it
        same(wait_end(j, 40, c), "COMPLETED", "the job runs elsewhere", run(f"scontrol show job {j}", c=c))
    finally:
        c.stop()
        subprocess.run(["umount", "-l", spool], check=False)


def never_ran():
    """No room for the script of a job that may not be requeued; then none for the directory of MPI."""
    c = new_cluster(start=False)
    spool = spool_of_its_own(c, "64k,nr_inodes=50")
    try:
        c.start(nodes=["c1", "c2"])
        j = sbatch("-p normal -w c1 -o /dev/null --no-requeue", "#!/bin/sh\n" + "# room\n" * 20000, c=c, user="alice")
        after = sbatch(f"-p normal -w c2 -o /dev/null -d afterok:{j}", wrap="true", c=c, user="alice")
        like(wait_end(j, 40, c), "FAILED|CANCELLED", "a job that has never run has not completed")
        ok(wait_for(lambda: job(after, c).get("Reason") == "DependencyNeverSatisfied", 20), "and afterok does not follow it", job(after, c))
        run("scontrol update nodename=c1 state=resume", c=c)
        wait_nodes({"c1": "idle"}, 30, c)
        for i in range(os.statvfs(spool).f_ffree - 1):      # the last is for the step's socket
            open(f"{spool}/filler{i}", "w").close()
        r = run("srun -p normal -w c1 --mpi=pmi2 -n2 true", c=c, user="alice", timeout=60)
        # The srun of 22.05 exits with 0 after a failed launch, under its own daemons too.
        ok("task 0 launch failed" in r.err and (r.rc or VER == (22, 5)), "an MPI step fails without its directory", r)
        same(wait_nodes({"c1": "drained"}, 20, c), True, "and the node is drained")
    finally:
        c.stop()
        subprocess.run(["umount", "-l", spool], check=False)


def read_only():
    """A disk with errors is mounted read-only: nothing runs there, and nothing is lost."""
    c = new_cluster(conf={"AuthInfo": "socket={dir}/munge/sock,cred_expire=6"}, start=False)
    spool = spool_of_its_own(c, "1m")

    def remount(how):
        for pid in ("self", c.pid("c1")):       # the daemon has mounts of its own
            subprocess.run(["nsenter", f"--mount=/proc/{pid}/ns/mnt", "mount", "-o", f"remount,{how}", spool], check=True)
    try:
        c.start(nodes=["c1", "c2"])
        remount("ro")
        r = run("srun -p normal -w c1 echo runs", c=c, user="alice", timeout=60)
        ok(r.rc and "runs" not in r.out, "a read-only SlurmdSpoolDir: srun fails", r)
        if OUR_NODE:            # stock's goes on failing one srun after the other
            ok(wait_nodes({"c1": "drained"}, 40, c) is True, "the node is drained", node_states(c))
            like(run("sinfo -h -R -o %E", c=c).out, r"^SlurmdSpoolDir is read-only\s*$", "and says why")
            run("scontrol update nodename=c1 state=resume", c=c)
        j = sbatch("-p normal -w c1 -o /dev/null", wrap="true", c=c, user="alice")
        ok(wait_for(lambda: node_states(c).get("c1") == "drained" or job(j, c).get("Reason") == HELD, 40),
           "a job drains it or is held", node_states(c), job(j, c))
        same(state(j, c), "PENDING", "it is not lost")
        remount("rw")
        run("scontrol update nodename=c1 state=resume", c=c)
        run(f"scontrol release {j}", c=c)
        same(wait_end(j, 60, c), "COMPLETED", "and runs when the disk is back", run(f"scontrol show job {j}", c=c))
    finally:
        c.stop()
        subprocess.run(["umount", "-l", spool], check=False)


def output():
    """No room for what the user's program prints: his program is told, nobody else."""
    c = new_cluster(nodes=["c1"])
    os.mkdir(c.path("small"))
    subprocess.run(["mount", "-t", "tmpfs", "-o", "size=16k,mode=1777", "slurm-test", c.path("small")], check=True)
    try:
        c.kill("c1")            # the daemon has mounts of its own
        c.start_node("c1")
        wait_nodes({"c1": "idle"}, 30, c)
        j = sbatch(f"-p normal -w c1 -o {c.path('small', 'out')}", wrap="head -c 100000 /dev/zero || exit 9", c=c, user="alice")
        same(wait_end(j, 40, c), "FAILED", "the disk of its output is full: the job's own exit code counts")
        same(job(j, c).get("ExitCode"), "9:0", "as it chose")
        r = run(f"srun -p normal -w c1 -o {c.path('small', 'two%t')} sh -c 'head -c 100000 /dev/zero || exit 8'", c=c, user="alice", timeout=60)
        same(r.rc, 8, "so does a step's", r)
        same(wait_nodes({"c1": "idle"}, 30, c), True, "the node serves", node_states(c))
    finally:
        c.stop()
        subprocess.run(["umount", "-l", c.path("small")], check=False)


def login_shell():
    """--get-user-env, and a profile that ends the shell.  Stock holds the job always since 25.05, and drains no node."""
    always = STOCK and VER >= (25, 5)
    for word in ("", "requeue_setup_env_fail", "no_env_cache"):
        c = new_cluster(conf={"SchedulerParameters": word} if word else {}, nodes=["c1"])
        with open(c.path("home", "bob", ".profile"), "w") as f:
            f.write("exit 3\n")
        j = sbatch("-p normal --get-user-env -o /dev/null", wrap="true", c=c, user="bob")
        # 26.05 has a reason of its own for it
        got = wait_for(lambda: state(j, c) == "COMPLETED" or
                       job(j, c).get("Reason") in (HELD, "user_env_retrieval_failed_requeued_held"), 60)
        same(got and state(j, c), "PENDING" if word or always else "COMPLETED", f"a login shell that fails, with {word or 'nothing set'}",
             job(j, c))
        same(wait_nodes({"c1": "drained" if word and not always else "idle"}, 30, c), True, "and the node", node_states(c))


def login_leftovers():
    if STOCK and VER < (24, 11):
        return skip("what a profile starts", "this release leaves it")
    c = new_cluster(nodes=["c1"])
    with open(c.path("home", "bob", ".profile"), "w") as f:
        f.write("export FROM=profile\nsleep 4371 >/dev/null &\nsetsid -f sleep 4372 >/dev/null\n")
    j = sbatch("-p normal --export=NONE -o /dev/null", wrap='test "$FROM" = profile', c=c, user="bob")
    same(wait_end(j, 40, c), "COMPLETED", "a job has what its user's profile sets")
    ok(wait_for(lambda: not processes("sleep 437", c), 10), "and what that has started does not stay on the node")


def second_runs():
    """What a node says or skips for one run of a job does not touch the next."""
    if VER < (26, 5) and DAEMONS != "ours":
        return skip("second runs", "requeue_delay and SLUIDs are younger")
    quick = QUICK["SchedulerParameters"] + ",requeue_delay=2"
    c = new_cluster(start=False, conf={"SchedulerParameters": quick, "Epilog": "{dir}/shared/after"})
    site_program("after", "echo $SLURMD_NODENAME >> epilogs", c)
    c.start(nodes=["c1", "c2"])
    j = sbatch("-p normal -N2 -o /dev/null", wrap='[ -n "$SLURM_RESTART_COUNT" ] || sleep 4373', c=c)
    wait_for(lambda: processes("sleep 4373", c), 30)
    run(f"scontrol requeue {j}", c=c)
    wait_state(j, "COMPLETED", 40, c)
    ok(wait_for(lambda: sorted(slurp(shared("epilogs", c)).split()) == ["c1", "c1", "c2", "c2"], 10),
       "each run has its Epilog, also where it had no step", slurp(shared("epilogs", c)))
    c.stop()

    c = new_cluster(start=False, conf={"SchedulerParameters": quick, "Prolog": "{dir}/shared/before", "PrologFlags": "Alloc", "ReturnToService": "0"})
    site_program("before", "[ $SLURMD_NODENAME = c2 ] || exit 0\ntouch hangs\nfor i in $(seq 600); do [ -e fail ] && break; sleep .1; done; exit 1", c)
    c.start(nodes=["c1", "c2", "c3"])
    j = sbatch("-p normal -n4 -N1 --mem=100 -o /dev/null : -p normal -n4 -N1 --mem=100", wrap="sleep 4374", c=c)
    wait_for(lambda: os.path.exists(shared("hangs", c)), 30)
    run("scontrol update nodename=c2 state=down reason=hangs", c=c)
    second = "RUNNING 1 c1\nRUNNING 1 c3"

    def shown():
        return "\n".join(sorted(" ".join(line.split()) for line in run("squeue -h -O State,RestartCnt,NodeList", c=c).out.splitlines()))
    ok(wait_for(lambda: shown() == second, 40), "a heterogeneous job runs again without the node whose Prolog hangs", shown())
    open(shared("fail", c), "w").close()
    wait_for(lambda: not processes("sleep .1", c), 10)
    ok(not wait_for(lambda: shown() != second, 4), "and goes on when that Prolog fails at last", shown())
    run(f"scancel {j}", c=c)


def stranger():
    """A user whom the controller knows and one node does not."""
    def start(**conf):
        """c1 with a user list of its own: files are replaced, as editors do, and who has the old one keeps it."""
        c = new_cluster(conf=conf, start=False)
        os.chmod(shared("", c), 0o1777)
        c.start(nodes=["c2"], clients=[REL])
        lists = [c.path("etc", "sys", r, "passwd") for r in os.listdir(c.path("etc", "sys"))]

        def replace(change):
            for path in lists:
                text = slurp(path)
                with open(path + ".new", "w") as f:
                    f.write(change(text))
                os.rename(path + ".new", path)
        replace(lambda t: re.sub("^bob:", "#bob:", t, flags=re.M))
        c.start_node("c1")
        wait_nodes({"c1": "idle"}, 30, c)
        replace(lambda t: t.replace("#bob:", "bob:"))
        return c
    for how in ("", "enable_nss_slurm"):
        c = start(**({"LaunchParameters": how} if how else {}))
        j = sbatch("-p normal -w c1 -o bob.out", wrap="id -u; id -G; echo $USER $HOME", c=c, user="bob")
        same(wait_end(j, 40, c), "COMPLETED", f"LaunchParameters={how}: the node need not know him", job(j, c))
        same(slurp(shared("bob.out", c)), f"20002\n20002\nbob {c.path('home', 'bob')}\n", "for the credential says who he is")
        r = run("srun -p normal -w c1 id -u", c=c, user="bob", timeout=60)
        same(r.out, "20002\n", "srun", r)
        same(wait_nodes({"c1": "idle"}, 30, c), True, "the node serves")
    c = start(LaunchParameters="disable_send_gids")
    j = sbatch("-p normal -w c1 -o bob.out", wrap="id -u", c=c, user="bob")
    got = wait_for(lambda: state(j, c) == "COMPLETED" or job(j, c).get("Reason") == HELD, 40)
    ok(got and (STOCK or state(j, c) == "PENDING"),     # of stock's, 26.05 holds it and older releases differ
       "disable_send_gids: the node does not hear his name, and holds the job", job(j, c))
    same(wait_nodes({"c1": "idle"}, 30, c), True, "the node serves on", node_states(c))


main(plain, alloc, registering, script_is_late, nohold, full, never_ran, read_only, output, login_shell, login_leftovers, second_runs, stranger)
