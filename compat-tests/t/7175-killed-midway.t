#!/usr/bin/env python3
# SPDX-License-Identifier: Apache-2.0
"""A daemon is killed in the moments in which a script or a step begins or ends."""
# own
# once
# takes 60
# limit 400
import glob
import os
import signal
import socket
import sys
import time

sys.path.insert(0, os.path.join(os.path.dirname(os.path.realpath(__file__)), "..", "lib"))
import slcluster  # noqa: E402
import slframe  # noqa: E402
from sltest import (DAEMONS, job, main, new_cluster, node_states, ok, processes, run, same, sbatch, shared, site_program, skip,  # noqa: E402
                    slurp, wait_end, wait_for, wait_state)

NOTED = "echo $PPID >>ran; exec sleep 300"


def site(**conf):
    return new_cluster(nodes=["c1"], conf={"BatchStartTimeout": "2", **conf})


def submit(c, script=NOTED, options=""):
    return sbatch(f"-p normal -w c1 -o out --no-requeue {options}", wrap=script, c=c)


def touch(name, c):
    open(shared(name, c), "w").close()


def registered(times, c):
    wait_for(lambda: slurp(c.path("out", "c1")).count("registered with the controller") == times)


def slow_slurmstepd(**conf):
    """slurmd is killed when it has given its order to a slurmstepd that has no socket yet."""
    c = new_cluster(start=False, conf=conf)
    c.start(nodes=[], wait=0)
    slow = site_program("slurmstepd", 'test $# = 0 && { echo >held; until test -e go; do sleep .1; done; }\n'
                        f'exec {c.path("sbin", "slurmstepd")} "$@"', c)
    c.start_node("c1", "-d", slow)
    c.wait_idle(nodes=["c1"])
    j = submit(c)
    slurp(shared("held", c), 20)
    time.sleep(1)
    c.kill("c1", signal.SIGKILL)
    c.start_node("c1")
    registered(2, c)
    touch("go", c)
    time.sleep(1)
    return c, j


def unseen_slurmstepd():
    c, j = slow_slurmstepd()
    same(wait_end(j, 30, c), "NODE_FAIL", "a script that the next slurmd has not seen is missed, and does not fail as if by itself",
         slurp(shared("out", c)))
    c.stop()
    c, j = slow_slurmstepd(PrologFlags="Contain")
    run(f"scancel {j}", c=c)
    wait_end(j, c=c)
    ok(wait_for(lambda: not processes(r"\S*slurmstepd", c), 10), "no extern step outlives its job")
    c.stop()


def failure_for_nobody():
    """A slurmstepd cannot start its script, and the slurmd that waited for its answer is gone."""
    c = site(SchedulerParameters="requeue_setup_env_fail")
    with open(c.path("home", "alice", ".profile"), "w") as f:
        f.write(f"cd {shared('', c)}; echo >began; until test -e go; do sleep .1; done; exit 3\n")
    j = sbatch("-p normal -w c1 -o out --no-requeue --get-user-env", wrap="true", c=c, user="alice")
    slurp(shared("began", c), 20)
    c.kill("c1", signal.SIGKILL)
    c.start_node("c1")
    registered(2, c)
    touch("go", c)
    same(wait_end(j, c=c), "FAILED", "a job ends whose slurmstepd gives up under the next slurmd")
    c.stop()


def killed_while_asked():
    c = site()
    j = submit(c)
    stepd = int(slurp(shared("ran", c), 20))
    c.kill("c1", signal.SIGKILL)
    os.kill(stepd, signal.SIGSTOP)
    c.start_node("c1")
    wait_for(lambda: slurp(f"/proc/{stepd}/net/unix").count(f"/c1_{j}.") > 1)
    os.kill(stepd, signal.SIGKILL)
    same(wait_end(j, c=c), "NODE_FAIL", "a slurmstepd dies while a new slurmd asks who it is: the job ends")
    ok(wait_for(lambda: not processes("sleep 300", c), 10), "and so does its script")
    c.stop()


def answer_lost():
    """slurmctld dies before the answer to a launch, then slurmd and slurmstepd, as in a container with all of them."""
    c = site()
    os.kill(c.pid("c1"), signal.SIGSTOP)
    j = submit(c)
    wait_state(j, "RUNNING", c=c)
    time.sleep(1)
    c.kill("slurmctld", signal.SIGKILL)
    os.kill(c.pid("c1"), signal.SIGCONT)
    stepd = int(slurp(shared("ran", c), 20))
    c.kill("c1", signal.SIGKILL)
    os.kill(stepd, signal.SIGKILL)
    c.start_ctld()
    c.start_node("c1")
    same(wait_end(j, 30, c), "NODE_FAIL", "a job ends whose script was lost before slurmctld knew of its launch")
    same(len(slurp(shared("ran", c)).split()), 1, "the script has run once")
    same(glob.glob(c.path("spool", "c1", f"*.{j}")), [], "the node keeps no note of it")
    c.stop()


def answer_late():
    """The answer of a slurmd arrives after its successor has registered.  The test stands between it and slurmctld."""
    c = site()
    c.kill("c1")
    with open(shared("slurm.conf", c), "w") as f:
        f.write(c.conf_text("ours").replace("Port=6818", "Port=6819"))
    c.start_node("c1", "-f", shared("slurm.conf", c))
    registered(2, c)
    with slframe.inside(c):
        door = socket.create_server((slcluster.ADDR["a"], slframe.NODE), family=socket.AF_INET6 if slcluster.IPV6 else socket.AF_INET)
    with door:
        door.settimeout(30)
        j = submit(c)
        while True:
            ctld = door.accept()[0]
            size = ctld.recv(4, socket.MSG_WAITALL)
            order = size + ctld.recv(int.from_bytes(size, "big"), socket.MSG_WAITALL)
            answer = slframe.ask(c, order, 6819)[0]
            if slframe.Header(order).kind == slframe.types()["REQUEST_BATCH_JOB_LAUNCH"][0]:
                break
            with ctld:
                ctld.sendall(answer)
    stepd = int(slurp(shared("ran", c), 20))
    c.kill("c1", signal.SIGKILL)
    os.kill(stepd, signal.SIGKILL)
    c.start_node("c1")
    registered(3, c)
    with ctld:
        ctld.sendall(answer)
    same(wait_end(j, 30, c), "NODE_FAIL", "a script is missed although the answer to its launch came late")
    c.stop()


def orders_unread():
    """slurmd hangs and is killed with the orders for a Prolog and a script in its queue."""
    for flags in ("Alloc", "Contain", "Alloc,DeferBatch", "NoHold"):
        c = site(PrologFlags=flags, MessageTimeout="4", Prolog="/bin/true")
        os.kill(c.pid("c1"), signal.SIGSTOP)
        j = submit(c, "true")
        wait_state(j, "RUNNING", c=c)
        time.sleep(1)
        c.kill("c1", signal.SIGKILL)
        c.start_node("c1")
        same((wait_end(j, 30, c), node_states(c)["c1"].startswith("drain")), ("COMPLETED", False), f"PrologFlags={flags}: the job runs, and the node serves on")
        c.stop()


def killed_after_its_report():
    c = site()
    j = submit(c, "echo $PPID >ran; until test -e go; do sleep .1; done")
    stepd = int(slurp(shared("ran", c), 20))
    os.kill(c.pid("slurmctld"), signal.SIGSTOP)
    touch("go", c)
    time.sleep(2)
    os.kill(stepd, signal.SIGSTOP)
    os.kill(c.pid("slurmctld"), signal.SIGCONT)
    wait_state(j, "COMPLETING", c=c)
    os.kill(stepd, signal.SIGKILL)
    wait_end(j, c=c)
    time.sleep(1)
    same((job(j, c)["JobState"], job(j, c)["ExitCode"]), ("COMPLETED", "0:0"), "a slurmstepd that is killed after its report does not change the exit code")
    c.stop()


def not_of_stock():
    skip("daemons that are killed midway", "these moments are those of our daemons")


main(*(unseen_slurmstepd, failure_for_nobody, killed_while_asked, answer_lost, answer_late, orders_unread, killed_after_its_report)
      if DAEMONS == "ours" else (not_of_stock,))
