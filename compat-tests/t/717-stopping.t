#!/usr/bin/env python3
# SPDX-License-Identifier: Apache-2.0
"""Daemons as services: started by root and told to end, what they finish first, and what systemd hears."""
# own
# once
# takes 135
import os
import signal
import socket
import sys
import threading
import time

sys.path.insert(0, os.path.join(os.path.dirname(os.path.realpath(__file__)), "..", "lib"))
import slctlds  # noqa: E402
import slframe  # noqa: E402
from sltest import (ADDR, OURS, REL, main, new_cluster, ok, run, same, sbatch, shared, site_program, slurp, wait_end,  # noqa: E402
                    wait_for, wait_nodes)

SLOW = "echo >began; sleep 3; echo talks; echo done >ended"


def with_program(key, text, **conf):
    c = new_cluster(start=False, conf=conf)
    c.write_conf(**{key: site_program("program", text, c)})
    c.start(nodes=["c1"], clients=[REL])
    return c


def as_root(c):
    """Start slurmctld again as systemd does: as root, with an empty /run."""
    if OURS:
        c.kill("slurmctld")
        os.mkdir(c.path("empty"), 0o755)
        c.spawn("slurmctld", "ours", "a", "slurmctld", ["sh", "-c", f"mount --bind {c.path('empty')} /run && exec {c.program('ours', 'slurmctld')} -D"])


def token_directory():
    if not OURS:
        return
    c = new_cluster(start=False, auth="slurm")
    c.start(nodes=[], wait=0)
    as_root(c)
    ok(wait_for(lambda: os.path.exists(c.path("empty", "slurmctld", "sack.socket"))), "auth/slurm: slurmctld makes its directory in /run",
       c.said("slurmctld"))


def prologs():
    for key in ("Prolog", "Epilog")[:1 + OURS]:
        c = with_program(key, SLOW)
        j = sbatch("-p normal -w c1 -o out", wrap="echo ${SLURM_RESTART_COUNT:-0}", c=c)
        slurp(shared("began", c), 20)
        c.kill("c1", wait=40)
        same(slurp(shared("ended", c)), "done\n", f"slurmd ends after its {key}")
        if OURS:
            c.start_node("c1")
            same((wait_end(j, 40, c), slurp(shared("out", c))), ("COMPLETED", "0\n"), "the job has run once")
            same(wait_nodes({"c1": "idle"}, 40, c), True, "and the node is free")
        c.stop()


def in_a_hurry():
    if not OURS:
        return
    c = with_program("Prolog", "echo >began; sleep 100")
    sbatch("-p normal -w c1 -o none", wrap="true", c=c)
    slurp(shared("began", c), 20)
    os.kill(c.pid("c1"), signal.SIGTERM)
    ok(wait_for(lambda: "waiting up to" in slurp(c.path("log", "slurmd-c1.log"))), "slurmd says for what it waits")
    ok("Slurmd PID" in run("scontrol show slurmd", c=c, env={"SLURMD_NODENAME": "c1"}).out, "and answers meanwhile")
    os.kill(c.pid("c1"), signal.SIGTERM)
    ok(wait_for(lambda: not c.pid("c1"), 10), "a second signal ends it")


def primary_off():
    c = with_program("SlurmctldPrimaryOffProg", SLOW)
    c.kill("slurmctld", wait=40)
    same(slurp(shared("ended", c)), "done\n", "slurmctld ends after SlurmctldPrimaryOffProg")


def mail():
    if not OURS:
        return
    c = with_program("MailProg", SLOW)
    sbatch("-p normal -w c1 -o none --mail-type=BEGIN", wrap="true", c=c)
    slurp(shared("began", c), 20)
    c.kill("slurmctld", wait=40)
    same(slurp(shared("ended", c)), "done\n", "slurmctld ends after a mail that is being sent")


def records():
    c = with_program("JobCompLoc", "sleep .5; echo $JOBID >>records", JobCompType="jobcomp/script")
    jobs = [sbatch("-H", wrap="true", c=c) for _ in range(4)]
    run(["scancel", *jobs], c=c)
    c.kill("slurmctld", wait=40)
    same(sorted(slurp(shared("records", c)).split()), sorted(jobs), "jobcomp/script has heard of every job before slurmctld ends")


def resume_file():
    c = with_program("ResumeProgram", "echo >began; sleep 2; cat $SLURM_RESUME_FILE >told", SuspendProgram="/bin/true",
                     SuspendTime="600", SuspendTimeout="1", SlurmctldParameters="power_save_interval=1")
    as_root(c)
    run("scontrol update nodename=c1 availablefeatures=fast activefeatures=fast", c=c)
    run("scontrol update nodename=c1 state=power_down", c=c)
    wait_nodes({"c1": "idle~"}, 40, c)
    sbatch("-p normal -w c1 --prefer=fast -o none", wrap="true", c=c)
    slurp(shared("began", c), 30)
    c.kill("slurmctld", wait=40)
    told = slurp(shared("told", c), 10)
    ok('"fast"' in told, "ResumeProgram can still read its file, which has what the job prefers", told)


def back_to_standby():
    if not OURS:
        return
    c, heard = slctlds.make(SlurmctldPrimaryOffProg="{dir}/shared/off"), []
    systemd = socket.socket(socket.AF_UNIX, socket.SOCK_DGRAM)
    systemd.bind(c.path("notify"))
    os.chmod(c.path("notify"), 0o666)
    threading.Thread(target=lambda: [heard.append(m.split()[0]) for m in iter(lambda: systemd.recv(900), b"")], daemon=True).start()
    c.start_ctld(name="slurmctld2", env={"NOTIFY_SOCKET": c.path("notify")})
    wait_for(lambda: heard)
    run("scontrol takeover", c=c)
    ok(wait_for(lambda: not c.pid("slurmctld") and slctlds.in_control(c) == "slurmctld2", 60), "the standby takes over")
    c.start_ctld()
    wait_for(lambda: len(heard) > 1, 60)
    same(heard, [b"READY=1"] * 2, "when it gives control back it does not say that it stops: systemd would kill it")
    wait_for(lambda: slctlds.in_control(c) == "slurmctld", 60)
    run("scontrol takeover", c=c)
    wait_for(lambda: not c.pid("slurmctld") and slctlds.in_control(c) == "slurmctld2", 60)
    site_program("off", "hostname >>offs", c)
    c.kill("slurmctld2")
    ok(wait_for(lambda: heard[-1] == b"STOPPING=1"), "it does at its end", heard)
    same(slurp(shared("offs", c)), "slurmctld2\n", "which has SlurmctldPrimaryOffProg run, for it had control")


def early_signals():
    if not OURS:
        return
    c = new_cluster(start=False)
    c.net_up()
    c.start_munge()
    c.start_node("c1", "--conf-server", "127.0.0.1:6817", "--authinfo", f"socket={c.dir}/munge/sock")
    wait_for(lambda: "error" in c.said("c1"), 30)
    for number in (signal.SIGHUP, signal.SIGUSR2):
        os.kill(c.pid("c1"), number)
    ok(not wait_for(lambda: not c.pid("c1"), 1), "a slurmd that waits for its configuration lives through logrotate", c.said("c1"))


def last_requests():
    if not OURS:
        return
    c = new_cluster(nodes=["c1"])
    for name, port, log, word in (("c1", slframe.NODE, "slurmd-c1.log", "Caught"), ("slurmctld", slframe.CTLD, "slurmctld.log", "Terminate")):
        ping = slframe.frame(c, 42 << 8, 1008)
        with slframe.connect(c, "a", port, 20) as s:
            os.kill(c.pid(name), signal.SIGTERM)
            wait_for(lambda: word in slurp(c.path("log", log)))
            s.sendall(ping)
            ok(s.recv(4), f"{name} answers a client that had connected before SIGTERM")


def ended_while_it_starts():
    if not OURS:
        return
    c = new_cluster(start=False, conf={"JobSubmitPlugins": "lua"})
    c.write_beside_conf("job_submit.lua", f"""local f = io.open("{shared('gate', c)}")
if f then f:read() end
function slurm_job_submit() return 0 end
slurm_job_modify = slurm_job_submit
""")
    c.start(nodes=["c1"], clients=[REL])
    c.kill("slurmctld")
    os.mkfifo(shared("gate", c))
    ping = slframe.frame(c, 42 << 8, 1008)
    c.start_ctld()
    with open(shared("gate", c), "w") as gate, slframe.connect(c, "a", slframe.CTLD, 20) as s:
        s.sendall(ping)
        os.kill(c.pid("slurmctld"), signal.SIGTERM)
        time.sleep(0.2)
        gate.close()
        ok(s.recv(4), "SIGTERM while slurmctld starts: a client that waits is answered")
    ok(wait_for(lambda: not c.pid("slurmctld")), "and then it ends")
    c.start_ctld()
    with open(shared("gate", c), "w"):
        ok(c.kill("slurmctld", wait=8), "a start that hangs is ended all the same")


def launch_in_a_restart():
    if not OURS:
        return
    c = new_cluster(nodes=["c1"])
    c.kill("c1")
    j = sbatch("-p normal -w c1 -o out", wrap="echo ${SLURM_RESTART_COUNT:-0}", c=c)
    time.sleep(1.5)
    c.start_node("c1")
    same(slurp(shared("out", c), 8), "0\n", f"job {j} is not requeued for a slurmd that is away for a moment")


def within_kill_wait():
    c = new_cluster(nodes=["c1"], conf={"KillWait": "20"})
    j = sbatch("-p normal -w c1 -o none", wrap="trap 'echo saving >>saves; sleep 5 && echo saved >>saves; exit' TERM; echo >began; sleep 100 & wait", c=c)
    slurp(shared("began", c), 20)
    run(f"scancel {j}", c=c)
    slurp(shared("saves", c), 20)
    time.sleep(.5)
    c.kill("c1", wait=40)
    c.start_node("c1")
    wait_nodes({"c1": "idle"}, 40, c)
    same(slurp(shared("saves", c)), "saving\nsaved\n", "a job gets one SIGTERM, also when slurmd is restarted within KillWait")


def reboot_program():
    c = with_program("RebootProgram", SLOW)
    run("scontrol reboot c1", c=c, user="root")
    slurp(shared("began", c), 60)
    c.kill("c1", wait=40)
    same(slurp(shared("ended", c), 6), "done\n", "a RebootProgram runs to its end when slurmd is told to end")


def busy_node():
    if not OURS:
        return
    c = with_program("Prolog", "sleep 2.$((SLURM_JOB_ID % 4 * 2))")
    j = sbatch("-p normal -w c1 -a 1-200 --mem=10 -o none --no-requeue", wrap="true", c=c)
    wait_for(lambda: run("squeue -h -t CD", c=c).out, 20)
    ok(c.kill("c1", wait=15), "slurmd ends soon on a node where one Prolog follows the other")
    c.start_node("c1")
    run(f"scancel -t PD {j}", c=c)
    same(wait_nodes({"c1": "idle"}, 40, c), True, "the next one completes the jobs")
    same(run("squeue -h -t NF", c=c).out, "", "and none is lost")


def node_with_room():
    if not OURS:
        return
    c = new_cluster(start=False, gres="\n", node_lines=f"NodeName=c1 NodeAddr={ADDR['a']} CPUs=64 RealMemory=1000\n",
                    part_lines="PartitionName=all Default=YES Nodes=c1 DefMemPerCPU=10\n")
    c.write_conf(Prolog=site_program("program", "echo >began; sleep 3", c))
    c.start(nodes=["c1"], clients=[REL])
    for n in range(30):
        sbatch(f"--begin=now+{n} -o none --no-requeue", wrap="timeout 90 sh -c 'until [ -e go ]; do sleep 1; done'", c=c)
    slurp(shared("began", c), 20)
    ok(c.kill("c1", wait=12), "slurmd ends soon on a node that has room for one job after the other")
    c.start_node("c1")
    open(shared("go", c), "w").close()
    ok(wait_for(lambda: run("squeue -h -t all -o %T", c=c).out == "COMPLETED\n" * 30, 60), "the next one gets the other jobs")


def late_launch():
    if not OURS:
        return
    c = new_cluster(start=False, conf={"BatchStartTimeout": "2", "HealthCheckInterval": "600"})
    c.write_conf(PrologSlurmctld=site_program("prolog", "until [ -e go ]; do sleep .1; done", c),
                 HealthCheckProgram=site_program("health", "echo >go; sleep 2", c))
    c.start(nodes=["c1"], clients=[REL])
    os.unlink(shared("go", c))
    j = sbatch("-p normal -w c1 -o none --no-requeue", wrap="sleep 4", c=c)
    time.sleep(4)
    c.kill("c1")
    c.start_node("c1")
    same(wait_end(j, 40, c), "COMPLETED", "a script that overtakes its node's registration is not missed, however long PrologSlurmctld took")


main(within_kill_wait, reboot_program, busy_node, node_with_room, late_launch,
     last_requests, ended_while_it_starts, launch_in_a_restart, token_directory, prologs, in_a_hurry,
     primary_off, mail, records, resume_file, back_to_standby, early_signals)
