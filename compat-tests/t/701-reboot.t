#!/usr/bin/env python3
# SPDX-License-Identifier: Apache-2.0
"""A node is started again while jobs run there; and its daemons end without a word."""
import os
import sys

sys.path.insert(0, os.path.join(os.path.dirname(os.path.realpath(__file__)),
                                "..", "lib"))
from sltest import *  # noqa: E402,F403


# own
# once
OUR_NODE = "ours" in DAEMONS.split(",")[-1]
MARK = f"4327{os.getpid()}"


def of_jobs(c, node):
    """Step daemons and tasks of a node, by their environment or title."""
    out = []
    for pid in c.left_over():
        try:
            env, title = slurp(f"/proc/{pid}/environ"), slurp(f"/proc/{pid}/cmdline")
        except OSError:
            continue
        if f"SLURMD_NODENAME={node}\0" in env or (title.startswith("slurmstepd") and pid != c.pid(node)):
            out.append(pid)
    return out


def end(c, node, daemon=True, tasks=True):
    """As a power cut does."""
    pids = [c.pid(node)] if daemon else []
    for pid in pids + (of_jobs(c, node) if tasks else []):
        try:
            os.kill(pid, signal.SIGKILL)
        except OSError:
            pass
    if daemon:
        wait_for(lambda: not c.pid(node), 10)


def state_of(c, node):
    return fields(run(f"scontrol -o show node {node}", c=c).out)


def register_late(c):
    """Stock misses jobs when a node registers later than BatchStartTimeout and some seconds after its
    start, which may be minutes."""
    time.sleep(18)
    c.kill("c1")
    c.start_node("c1")


def reboot(service):
    """ReturnToService says whether the node serves again; its jobs are known to be lost at once."""
    c = new_cluster(start=False, conf={"ReturnToService": str(service), "BatchStartTimeout": "3"})
    c.start(nodes=["c1", "c2"], clients=[REL])
    again = sbatch("-p normal -w c1 --mem=100 --requeue -o /dev/null", wrap="sleep " + MARK, c=c)
    once = sbatch("-p normal -w c1 --mem=100 --no-requeue -o /dev/null", wrap="sleep " + MARK, c=c)
    held = sbatch("-p normal -w c1 --mem=100 --no-requeue -o /dev/null", wrap="sleep " + MARK, c=c)
    s = popen("srun -p normal -w c1 --mem=100 sleep " + MARK, c=c)
    ok(wait_for(lambda: len(of_jobs(c, "c1")) >= 8, 30), f"ReturnToService={service}: four jobs on a node", run("squeue", c=c))
    run(f"scontrol suspend {held}", c=c)
    same(state(held, c), "SUSPENDED", "one is suspended")
    time.sleep(4)               # seconds are all that the controller compares
    end(c, "c1")
    time.sleep(1)
    c.start_node("c1", "-b")
    up = time.monotonic()
    if STOCK and service == 2:
        register_late(c)
    same(wait_state(once, "NODE_FAIL", 60, c), "NODE_FAIL", "it was started again: a job with --no-requeue has failed", job(once, c))
    ok(soon(up, 10) or STOCK, "soon", time.monotonic() - up)
    same(wait_state(held, "NODE_FAIL", 60, c), "NODE_FAIL", "so has one that was suspended", job(held, c))
    ok(wait_for(lambda: job(again, c).get("Restarts") == "1", 60), "the other is in the queue again", job(again, c))
    if STOCK and service == 2:          # nobody tells srun
        s.kill()
        run("scancel -n sleep", c=c)
    err = s.communicate(timeout=40)[1]
    ok("error: " in err or STOCK and service == 2, "srun has ended with an error", err, s.returncode)
    ok(wait_for(lambda: run("squeue -h -s -o %i", c=c).out == "", 20), "no step is left")
    if service == 2:
        same(wait_nodes({"c1": "idle"}, 60, c), True, "the node serves again", state_of(c, "c1"))
    else:
        ok(wait_for(lambda: state_of(c, "c1").get("State", "").startswith("DOWN"), 30), "the node is DOWN", state_of(c, "c1"))
        like(state_of(c, "c1").get("Reason", ""), r"^Node unexpectedly rebooted", "and why")
        run("scontrol update nodename=c1 state=resume", c=c)
        same(wait_nodes({"c1": "idle"}, 60, c), True, "until an admin gives it back", state_of(c, "c1"))
    run(f"scancel {again}", c=c)
    same(run("srun -p normal -w c1 hostname", c=c, timeout=60).out, "c1\n", "it runs jobs")
    ok(wait_for(lambda: not [f for f in os.listdir(c.path("spool", "c1")) if re.match(r"job\d|c1_\d", f)], 20) or not OUR_NODE,
       "nothing of the lost ones is in its spool", os.listdir(c.path("spool", "c1")))


def no():
    reboot(0)


def silent():
    reboot(1)


def yes():
    reboot(2)


def killed():
    """slurmd is killed with the step daemons, as with its container; tasks may go on."""
    c = new_cluster(start=False, conf={"BatchStartTimeout": "3", "SlurmdTimeout": "30", "MessageTimeout": "5"})
    c.start(nodes=["c1", "c2"])
    j = sbatch("-p normal -w c1 --mem=100 --no-requeue -o /dev/null", wrap=f"sleep {MARK} & setsid sleep {MARK} & wait", c=c)
    k = sbatch("-p normal -w c1 --mem=100 --requeue -o /dev/null", wrap="sleep " + MARK, c=c)

    def sleeps():
        return subprocess.run(["pgrep", "-f", f"^sleep {MARK}"], capture_output=True, text=True).stdout.split()
    ok(wait_for(lambda: len(sleeps()) == 3, 30), "two jobs")
    stepds = [p for p in of_jobs(c, "c1") if slurp(f"/proc/{p}/cmdline").startswith("slurmstepd")]
    os.kill(c.pid("c1"), signal.SIGKILL)
    for p in stepds:
        os.kill(p, signal.SIGKILL)
    ok(len(sleeps()) == 3 and wait_for(lambda: not c.pid("c1"), 10), "slurmd and slurmstepd are killed: tasks go on")
    epilog = subprocess.Popen(["sleep", "300"], env={"SLURM_JOB_ID": j, "SLURMD_NODENAME": "c1", "SLURM_SCRIPT_CONTEXT": "epilog_slurmd"})
    c.start_node("c1")
    if STOCK:
        register_late(c)
    same(wait_state(j, "NODE_FAIL", 90, c), "NODE_FAIL", "a new slurmd: their job has failed", job(j, c))
    ok(wait_for(lambda: job(k, c).get("Restarts") == "1", 90), "or is in the queue again", job(k, c))
    if OUR_NODE:                # stock leaves them: the job that runs again finds itself there
        ok(wait_for(lambda: not sleeps(), 20), "and the tasks have ended", sleeps())
    same(epilog.poll(), None, "an Epilog with the same job and node, as of another cluster on this machine, is no task")
    epilog.kill()
    run(f"scancel {k}", c=c)
    for p in sleeps():
        os.kill(int(p), signal.SIGKILL)
    same(wait_nodes({"c1": "idle"}, 60, c), True, "the node serves")


main(no, silent, yes, killed)
