#!/usr/bin/env python3
# SPDX-License-Identifier: Apache-2.0
"""Programs that talk to the step daemons of a node: scontrol listpids, the PAM
module that adopts logins, parallel debuggers."""
import os
import sys

sys.path.insert(0, os.path.join(os.path.dirname(os.path.realpath(__file__)),
                                "..", "lib"))
from sltest import *  # noqa: E402,F403


# own
# once
C = None
OUR_NODE = "ours" in DAEMONS.split(",")[-1]
SERVICE = f"/etc/pam.d/slurm-test-{os.getpid()}"


def setup():
    global C
    C = new_cluster(conf={"PrologFlags": "Alloc,Contain", "JobAcctGatherType": "jobacct_gather/linux", "LaunchParameters": "ulimit_pam_adopt"},
                    nodes=["c1", "c2"])
    os.chmod(shared("", C), 0o1777)


def listpids():
    j = sbatch("-p normal -w c1 -o /dev/null", wrap="sleep 300", c=C, user="alice")
    wait_state(j, "RUNNING", 30, C)
    # asks the sockets of the node that it runs on: c1, as its slurmd is named
    cmd = ["env", "SLURMD_NODENAME=c1", "scontrol", "listpids", j, "c1"]
    r = None

    def there():
        nonlocal r
        r = run(cmd, c=C, rel="22.05", user="alice")
        return re.search(rf"^\d+ +{j} +batch", r.out, re.M)
    ok(wait_for(there, 20), "scontrol listpids for the job's owner", r)
    run(f"scancel {j}", c=C)


def pids(word):
    return subprocess.run(["pgrep", "-f", word], capture_output=True, text=True).stdout.split()


def getent():
    """Who a step belongs to, as its daemon tells scontrol and nss_slurm."""
    c = new_cluster(conf={"LaunchParameters": "enable_nss_slurm,slurmstepd_memlock"}, nodes=["c1"])
    os.chmod(shared("", c), 0o1777)
    pw = run("getent passwd alice", c=c).out.strip().split(":")
    gids = run("id -G", c=c, user="alice").out.split()
    groups = [run(f"getent group {g}", c=c).out.split(":")[0] for g in gids]
    want = f"User:\nalice:*:{':'.join(pw[2:])}\nGroups:\n"
    j = sbatch("-p normal -w c1 -o /dev/null", wrap="sleep 300", c=c, user="alice")
    wait_state(j, "RUNNING", 30, c)
    for who in ("root", "bob"):
        r = None

        def told():
            nonlocal r
            r = run("env SLURMD_NODENAME=c1 scontrol getent c1", c=c, user=who)
            return want in r.out.replace(":x:", ":*:")      # 22.05 has another sign for the password
        ok(wait_for(told, 20), f"scontrol getent by {who}: the user", (r, want))
        same(sorted(re.findall(r"^(\S+):[x*]:(\d+):alice$", r.out, re.M)), sorted(zip(groups, gids)), "and his groups", r)
    if REL != "22.05":
        r = run("env SLURMD_NODENAME=c1 scontrol gethost c1 c1", c=c, user="bob")
        like(r.out, r"Host:\n[0-9a-f.:]+ +c1 c1\n", "scontrol gethost", r)
    stepd = [p for p in pids(rf"^slurmstepd: \[{j}.batch\]") if int(p) in c.left_over()]
    like(slurp(f"/proc/{stepd[0]}/status"), r"VmLck:\s+[1-9]", "slurmstepd_memlock: it cannot be swapped out")
    run(f"scancel {j}", c=c)


def adopted():
    """libpam-slurm-adopt of Debian lets a user in where he has a job."""
    if not os.path.exists("/lib/security/pam_slurm_adopt.so"):
        skip("pam_slurm_adopt", "libpam-slurm-adopt is not installed")
        return
    with open(SERVICE, "w") as f:
        f.write("account required /lib/security/pam_slurm_adopt.so service=* nodename=c1 action_adopt_failure=deny "
                "action_generic_failure=deny log_level=debug\n")
    try:
        login = ["pamtester", os.path.basename(SERVICE), "alice", "acct_mgmt"]
        r = run(login, c=C, rel="22.05", timeout=60)
        ok(r.rc, "no job, no login", r)
        j = sbatch("-p normal -w c1 -o /dev/null", wrap="sleep 300", c=C, user="alice")
        wait_state(j, "RUNNING", 30, C)

        def let_in():
            nonlocal r
            r = run(login, c=C, rel="22.05", timeout=60)
            return r.rc == 0
        ok(wait_for(let_in, 20), "with a job she is let in", r)
        work, leave = shared("login.py", C), shared("leave", C)
        with open(work, "w") as f:
            f.write(f"import os, time\nheld = b'x' * (80 << 20)\nwhile not os.path.exists({leave!r}):\n    time.sleep(.1)\n")
        with open(SERVICE, "a") as f:
            f.write(f"account required pam_exec.so {sys.executable} {work}\n")

        def measured():
            nonlocal r
            r = run(f"sstat -nP --noconvert -j {j}.extern -o MaxRSS", c=C)
            return 80 << 20 < int(r.out.strip() or 0) < 120 << 20
        session = popen(login, c=C, rel="22.05")
        ok(wait_for(measured, 30, .3), "the extern step has the memory that she uses there", r)
        if OUR_NODE:    # and Slurm's since 23.02
            limits = [slurp(f"/proc/{pid}/limits") for pid in processes(r"\S+ \S+/login.py", C)]
            like("".join(limits), f"^Max resident set +{500 << 20} ", "ulimit_pam_adopt: and the limit of her job")
        open(leave, "w").close()
        session.communicate(timeout=30)
        ok(measured(), "also when she has left", r)
        run(f"scancel {j}", c=C)
        wait_end(j, c=C)
        os.unlink(leave)
        C.write_conf(JobAcctGatherParams="OverMemoryKill", JobAcctGatherFrequency="1")
        run("scontrol reconfigure", c=C)
        j = re.search(r"allocation (\d+)", run("salloc --no-shell -p normal -w c1 --mem=30", c=C, user="alice").err)[1]
        session = popen(login, c=C, rel="22.05")
        ok(wait_for(lambda: "JobState=CANCELLED" in run(f"scontrol show job {j}", c=C).out, 40, .3),
           "OverMemoryKill ends a job that has nothing but a login that is too large")
        open(leave, "w").close()
        session.communicate(timeout=30)
        C.write_conf(JobAcctGatherParams=None, JobAcctGatherFrequency=None)
        run("scontrol reconfigure", c=C)
    finally:
        os.unlink(SERVICE)


def debugger():
    """What a parallel debugger finds: tasks that have just started, and stand."""
    p = popen("srun -p normal -w c1 -N1 -n2 --debugger-test echo stopped", c=C, user="alice")
    text, pids = "", []
    for line in p.stderr:  # the first may say that the job waits for the one before
        text += line
        pids = re.findall(r"task:\d+, host:c1, pid:(\d+), executable:echo", text)
        if len(pids) == 2:
            break
    same(len(pids), 2, "srun --debugger-test shows its tasks", text)

    def stands(pid):
        return re.search(r"\) T ", slurp(f"/proc/{pid}/stat")) and slurp(f"/proc/{pid}/cmdline").endswith("echo\0stopped\0")
    ok(wait_for(lambda: all(stands(x) for x in pids), 20), "they stand in their program, held by nobody")
    for x in pids:
        os.kill(int(x), signal.SIGCONT)
    out, err = p.communicate(timeout=60)
    same((p.returncode, out), (0, "stopped\n" * 2), "and go on when they are let", err)


def left_behind():
    """Scripts that leave somebody behind who holds their output."""
    path = shared("epilog", C)
    with open(path, "w") as f:
        f.write("#!/bin/sh\nsleep 3600 &\n")
    os.chmod(path, 0o755)
    r = run(f"srun -p normal -w c1 --task-epilog={path} --task-prolog={path} echo hi", c=C, user="alice", timeout=100)
    same((r.rc, r.out), (0, "hi\n"), "task prolog and epilog end when they end", r)


def killed():
    """A step daemon that is killed takes its tasks along, and nobody else's."""
    j = sbatch("-p normal -w c1 -o /dev/null", wrap="sleep 4321 & sleep 4321", c=C, user="alice")
    wait_state(j, "RUNNING", 30, C)
    # another cluster on this machine has a node and a job of the same names
    other = new_cluster(nodes=["c1"], conf={"FirstJobId": j})
    same(sbatch("-p normal -w c1 -o /dev/null", wrap="sleep 1234", c=other), j, "another cluster's job of that number")
    wait_state(j, "RUNNING", 30, other)
    stepd = wait_for(lambda: [p for p in pids(rf"^slurmstepd: \[{j}.batch\]") if int(p) in C.left_over()], 20)
    wait_for(lambda: len(processes("sleep 4321", C)) == 2, 20)
    os.kill(int(stepd[0]), signal.SIGKILL)
    ok(wait_for(lambda: not processes("sleep 4321", C), 30), "nothing of the job is left", processes("sleep 4321", C))
    ok(wait_for(lambda: run("squeue -h", c=C).out == "", 60), "and the job has ended", run("squeue", c=C))
    same(state(j, other), "RUNNING", "the other cluster's runs on")
    run(f"scancel {j}", c=other)


def deaf_output():
    """A FIFO that nobody reads as the output: the job can be ended."""
    path = shared("nobody-reads", C)
    os.mkfifo(path)
    os.chmod(path, 0o666)
    j = sbatch(f"-p normal -w c2 -o {path}", wrap="true", c=C, user="alice")
    wait_state(j, "RUNNING", 30, C)
    time.sleep(1)
    run(f"scancel {j}", c=C)
    ok(wait_for(lambda: run("squeue -h", c=C).out == "", 90), "it is gone", run("squeue", c=C))
    ok(wait_nodes({"c2": "idle"}, 30, C) is True, "and its node serves again", node_states(C))


if OUR_NODE:
    main(setup, listpids, getent, adopted, debugger, left_behind, killed, deaf_output)
else:
    main(setup, listpids, getent, debugger, left_behind)
