#!/usr/bin/env python3
# SPDX-License-Identifier: Apache-2.0
"""srun, sbatch and salloc --container: programs in a bundle, by the runtime that oci.conf
names.  Most of it with one that only notes how it is called; with runc where it works."""
# own
import glob
import json
import os
import pty
import select
import sys

sys.path.insert(0, os.path.join(os.path.dirname(os.path.realpath(__file__)),
                                "..", "lib"))
from sltest import *  # noqa: E402,F403


C = None
OUR_NODE = "ours" in DAEMONS.split(",")[-1]
ID = "%n.%j.%s.%t"
RUN = f"RunTimeRun=\"{{words}} run {ID} %b\"\n"
TWO = f"RunTimeCreate=\"{{words}} create {ID} %b\"\nRunTimeStart=\"{{words}} start {ID}\"\n"
END = "".join(f"RunTime{k}=\"{{words}} {v} {ID}\"\n"
              for k, v in (("Kill", "kill"), ("Delete", "delete"), ("Query", "state")))


def oci(text, own=True):
    """oci.conf of every release; nothing of earlier steps is left."""
    if own:
        text = f"ContainerPath={shared('spool', C)}/%u/%j\n" + text
    words = f"{shared('words', C)} {shared('calls', C)}"
    for conf in glob.glob(C.path("etc", "*", "slurm.conf")):
        with open(os.path.join(os.path.dirname(conf), "oci.conf"), "w") as f:
            f.write(text.replace("{words}", words))
    for f in glob.glob(shared("calls/*", C)):
        os.unlink(f)


def calls():
    return slurp(shared("calls/calls", C))


def bundle(name, config):
    d = shared(name, C)
    os.makedirs(d + "/rootfs", exist_ok=True)
    with open(d + "/config.json", "w") as f:
        f.write(config if isinstance(config, str) else json.dumps(config))
    return d


def srun(what, *program, opts="-n1", **kw):
    return run(words(f"srun -p normal -w c1 {opts} --container={shared(what, C)}") + list(program),
               c=C, user="alice", **kw)


def setup():
    global C
    C = new_cluster(start=False, conf={"LaunchParameters": "use_interactive_step", "ProctrackType": "proctrack/pgid"})
    src = os.path.join(TOP, "compat-tests", "lib", "oci_words.c")
    r = subprocess.run(["cc", "-D_GNU_SOURCE", "-o", shared("words", C), src, "-ljson-c"], capture_output=True, text=True)
    same(r.returncode, 0, "a runtime", r.stderr)
    for d in ("calls", "spool"):
        os.mkdir(shared(d, C))
        os.chmod(shared(d, C), 0o1777)
    oci(RUN + END)
    bundle("one", {"ociVersion": "1.0.2", "root": {"path": "rootfs"}, "hooks": {"prestart": [{"path": "/no"}]},
                   "process": {"args": ["sh"], "cwd": "/", "env": ["FROM=bundle", "PATH=/usr/bin:/bin"]}})
    C.start()


def step():
    oci(RUN + END + "EnvExclude=^GO_\nRunTimeEnvExclude=^TZ=\nDisableHooks=prestart\n")
    r = srun("one", "sh", "-c", "echo $FROM ${GO_AWAY-gone} $SLURM_PROCID \"$0\"; cat; exit 3", "it's a",
             env={"FROM": "shell", "GO_AWAY": "no"}, input="typed\n")
    ok(r.rc == 3 and r.out == "bundle gone 0 it's a\ntyped\n", "a program, its environment, input and exit code", r)
    like(calls(), r"^run c1\.\d+\.0\.0 \S+ uid=20001$", "the runtime is called once, as the user", calls())
    env = slurp(shared("calls/env", C))
    ok("SLURMD_NODENAME=c1\n" in env and "TZ=" not in env, "RunTimeEnvExclude", env)
    ok(wait_for(lambda: not glob.glob(shared("spool/alice/*/oci*", C)) or not OUR_NODE, 20), "nothing is left")
    r = run(["sh", "-c", f"umask 002; exec srun -p normal -w c1 --container={shared('one', C)} sh -c umask"], c=C, user="alice")
    same(r.out, "0002\n", "a user whose files are his group's, too", r)


def batch():
    oci(RUN + END)
    j = sbatch(f"-p normal -w c1 -o b.out --container={shared('one', C)}", c=C, user="alice",
               script="#!/bin/sh\necho $FROM $SLURM_JOB_ID $1\nexit 5\n")
    same(wait_end(j, c=C), "FAILED", "a job's script")
    like(slurp(shared("b.out", C), 5), rf"\Abundle {j}\n", "runs in the container")
    same(job(j, C).get("ExitCode"), "5:0", "and its exit code is the job's")
    same(job(j, C).get("Container", "").strip(), shared("one", C), "scontrol show job has the container")
    r = run(f"squeue -h -t all -j {j} -O Container:300", c=C)
    same(r.out.strip(), shared("one", C), "squeue has it, too", r)
    like(calls(), rf"^run c1\.{j}\.4294967291\.0 ", "by the runtime", calls())


def mistyped():
    oci(RUN + END)
    j = sbatch(f"-p normal -w c1 -o typo.out --container={shared('nosuch', C)}", wrap="true", c=C, user="alice")
    same(wait_end(j, c=C), "FAILED", "a job whose bundle is not there fails")
    like(slurp(shared("typo.out", C), 5), "container: .*nosuch", "and is told why")
    same(wait_nodes({"c1": "idle"}, 10, C), True, "its node serves on", node_states(C))


def terminal(cmd, typed):
    """What a command writes to a terminal."""
    master, slave = pty.openpty()
    p = popen(cmd, c=C, user="alice", stdin=slave, stdout=slave, stderr=slave)
    os.close(slave)
    os.write(master, typed.encode())
    out = b""
    while select.select([master], [], [], 60)[0]:
        try:
            out += os.read(master, 4096)
        except OSError:         # nobody has it any more
            break
    os.close(master)
    p.wait(60)
    return out.decode(errors="replace")


def allocation():
    """salloc --container: its shell is in there."""
    oci(RUN + END)
    out = terminal(f"setsid -c -w salloc -p normal -w c1 --container={shared('one', C)}", "echo is-$FROM; exit\n")
    ok("is-bundle" in out, "the interactive step", out)


def patterns():
    """A site's own idea of a container: the command itself, an environment in a file."""
    out = shared("calls/out", C)
    oci("IgnoreFileConfigJson=yes\nCreateEnvFile=newline\n"
        f"RunTimeRun=\"cat %e > {out}; echo b=%b r=%r j=%j s=%s t=%t n=%n u=%u U=%U %%; exec %@\"\n")
    word = "it's $HOME" if OUR_NODE else "in $HOME"      # 24.11 does not quote quotes
    r = srun("one", "/bin/sh", "-c", "echo \"$0\"", word, env={"FROM": "shell"})
    d = shared("one", C)
    like(r.out, rf"\Ab={d} r={d} j=\d+ s=0 t=0 n=c1 u=alice U=20001 %\n{re.escape(word)}\n\Z", "patterns", r)
    like(slurp(out), r"^FROM=shell$(.*\n)*.*^SLURM_PROCID=0$", "CreateEnvFile", slurp(out))


def created():
    """RunTimeCreate and RunTimeStart; stock's node daemon waits for ever for a runtime whose
    container has its output."""
    oci(TWO + END)
    r = srun("one", "sh", "-c", "echo $FROM; exit 7")
    ok(r.rc == 7 and r.out == "bundle\n", "create and start: output and exit code", r)
    same([x.split()[0] for x in calls().splitlines()], ["create", "start", "delete"], "what is called", calls())


def left_alone():
    """A container whose processes are not the step's is ended by its runtime."""
    oci(f"RunTimeRun=\"setsid {{words}} create {ID} %b; {{words}} start {ID}; exec sleep 300\"\n" + END)
    p = popen(words(f"srun -p normal -w c1 --container={shared('one', C)} sleep 300"), c=C, user="alice")
    ok(wait_for(lambda: any("running" in slurp(f) for f in glob.glob(shared("calls/*.state", C))), 20),
       "a container of its own", calls())
    run("scancel -u alice", c=C)        # srun leaves first
    p.communicate(timeout=60)
    ok(wait_for(lambda: "delete" in calls(), 20), "is deleted when its job is cancelled", calls())


def behind():
    """The commands that end a container can be made to start programs of the user's."""
    oci(RUN + END.replace("RunTimeQuery=\"", "RunTimeQuery=\"setsid sleep 4323 & "))
    j = sbatch(f"-p normal -w c1 -o /dev/null --container={shared('one', C)}", wrap="true", c=C, user="alice")
    same(wait_end(j, 60, C), "COMPLETED", "a runtime that leaves a process behind")
    ok(wait_for(lambda: node_states(C).get("c1") == "idle", 60), "its job ends", node_states(C))
    pids = processes("sleep 4323", C)
    ok(not pids, "and so does the process", pids)
    for pid in pids:
        os.kill(pid, 9)


def killed():
    """A job in a container does without its slurmd; without its slurmstepd it ends, and nothing is left."""
    oci(RUN + END, own=False)

    def dirs():
        return glob.glob(C.path("spool", "**", "oci-job*"), recursive=True)
    j = sbatch(f"-p normal -w c1 -o /dev/null --container={shared('one', C)}", wrap="exec sleep 4324", c=C, user="alice")
    ok(wait_for(lambda: dirs() and "run" in calls(), 30), "a job in a container", calls())
    C.kill("c1", 9)
    C.start_node("c1")
    ok(wait_for(lambda: f"found running step {j}.batch" in slurp(C.path("out", "c1")), 60), "its slurmd is started again, and finds it")
    same((state(j, C), len(dirs())), ("RUNNING", 1), "it goes on")
    pids = processes(rf"slurmstepd: \[{j}.batch\]", C)
    for pid in pids:
        os.kill(pid, 9)
    ok(wait_end(j, 60, C) in ("FAILED", "CANCELLED"), "its slurmstepd is killed: it ends", pids, state(j, C))
    ok(wait_for(lambda: not dirs(), 20), "and so do its files", dirs())


def named():
    """--container-id is a name for the step, which runs in no container for it."""
    if VER < (23, 2):
        skip("--container-id", "this release does not know it")
        return
    oci(RUN + END)
    r = run(["srun", "-p", "normal", "-w", "c1", "--container-id=box-7", "sh", "-c",
             "echo $SLURM_CONTAINER_ID ${FROM-outside}"], c=C, user="alice")
    same(r.out, "box-7 outside\n", "srun --container-id alone", r)
    r = run(words(f"srun -p normal -w c1 --container-id=box-8 --container={shared('one', C)} sh -c") +
            ["echo $SLURM_CONTAINER_ID $FROM"], c=C, user="alice")
    same(r.out, "box-8 bundle\n", "with --container", r)
    j = sbatch("-p normal -w c1 -o named.out --container-id=box-9", wrap="echo runs; sleep 60", c=C, user="alice")
    same(slurp(shared("named.out", C), 20), "runs\n", "sbatch --container-id")
    r = run(f"scontrol show job {j}", c=C)
    like(r.out, r"(?i)ContainerID=box-9$", "scontrol show job has it", r)
    run(f"scancel {j}", c=C)
    wait_end(j, 40, C)


def attacks():
    """Whatever a bundle is, the step fails in words and the node serves on."""
    oci(RUN + END)
    root = '"root":{"path":"rootfs"}'
    bundle("bad", "{ what")
    bundle("list", "[1]")
    bundle("deep", "[" * 100000)
    bundle("rootless", "{}")
    bundle("large", "{" + root + "}")
    os.truncate(shared("large/config.json", C), 1 << 30)
    os.mkdir(shared("fifo", C))
    os.mkfifo(shared("fifo/config.json", C), 0o666)
    os.chmod(shared("fifo/config.json", C), 0o666)
    secret = C.path("secret")
    with open(secret, "w") as f:
        f.write('{"root":{"path":"/secret"}}')
    os.chmod(secret, 0o600)
    os.mkdir(shared("link", C))
    os.symlink(secret, shared("link/config.json", C))
    for b in ("none", "bad", "list", "deep", "rootless", "large", "fifo", "link"):
        r = srun(b, "echo", "runs")
        ok(not r.out and "container: " in r.err, f"a bundle that is {b}", r)
    name = "a $(touch x) 'b"
    bundle(name, "{" + root + "}")
    r = run(["srun", "-p", "normal", "-w", "c1", "--container=" + shared(name, C), "/bin/echo", "runs"], c=C, user="alice")
    same(r.out, "runs\n", "a name for shells to stumble over", r)
    oci("ContainerPath=" + C.path("etc") + "/%u\n" + RUN + END, own=False)
    r = srun("one", "echo", "runs")
    ok(not r.out and "container: " in r.err and not os.path.exists(C.path("etc", "alice")), "a ContainerPath that the user may not write to", r)
    trap = shared("spool/trap", C)
    os.mkdir(trap)
    os.chown(trap, 20002, -1)
    os.chmod(trap, 0o777)
    oci(f"ContainerPath={trap}/%u/%j\n" + RUN + END, own=False)
    r = srun("one", "echo", "runs")
    ok(not r.out and "container: " in r.err, "a ContainerPath below a directory of another user's", r)
    oci("RunTimeRun=\"true %y\"\n" + END)
    r = srun("one", "echo", "runs")
    ok(not r.out and "container: " in r.err, "a pattern that means nothing", r)
    oci(RUN + END, own=False)
    same(srun("one", "echo", "runs").out, "runs\n", "without ContainerPath: below SlurmdSpoolDir")
    ok(wait_for(lambda: not glob.glob(C.path("spool", "**", "oci-job*"), recursive=True), 20), "nothing is left there")
    ok(wait_for(lambda: node_states(C).get("c1") == "idle", 30), "the node serves", node_states(C))


def runc():
    """The real thing: as a user without rights, in namespaces of its own."""
    box = shared("box", C)
    os.makedirs(box + "/rootfs/bin")
    try:
        shutil.copy("/bin/busybox", box + "/rootfs/bin/sh")
        subprocess.run(["chown", "-R", "20001", box], check=True, capture_output=True)
        made = run(["runc", "spec", "--rootless"], c=C, rel="22.05", user="alice", cwd=box)
        made = made.rc == 0 and run(["sh", "-c", "sed -i 's/\"terminal\": true/\"terminal\": false/; s/\"sh\"/\"true\"/' config.json;"
                                     "ln -s sh rootfs/bin/true; runc --root=$PWD/state run try"], c=C, rel="22.05",
                                    user="alice", cwd=box)
    except (OSError, subprocess.CalledProcessError) as e:
        made = e
    if not made or getattr(made, "rc", 1):
        skip("runc", f"does not run here: {made}")
        return
    run(["mkdir", "-p", box + "/state"], c=C, user="alice")
    base = f"runc --rootless=true --root={box}/state "
    oci(f"RunTimeRun=\"{base} run {ID} -b %b\"\n" + "".join(
        f"RunTime{k}=\"{base} {v} {ID}\"\n" for k, v in
        (("Kill", "kill -a"), ("Delete", "delete --force"), ("Query", "state"))))
    r = srun("box", "sh", "-c", "busybox=sh; echo $SLURM_PROCID $$; exit 4", opts="-n2 -O")
    same((r.rc, sorted(r.out.splitlines())), (4, ["0 1", "1 1"]), "two tasks, each the first process of its container", r)
    out = terminal(words(f"srun -p normal -w c1 --pty --container={box} sh -c") + ["test -t 0 && echo on-a-$TERM"], "")
    ok("on-a-" in out, "--pty: it has a terminal", out)


def by_default():
    """A job that does not say --runtime has the site's."""
    oci(RUN + END)
    C.add_conf("ours", DefRuntimePlugin="runtime/none")
    C.kill("c1")
    C.start_node("c1")
    ok(wait_for(lambda: srun("one", "sh", "-c", "echo ${FROM-outside}").out == "outside\n", 30),
       "DefRuntimePlugin=runtime/none: the program runs as if there was no container", calls())


if STOCK and VER < (23, 2):
    print("1..0 # SKIP this release knows containers only by name")
    sys.exit(0)
if OUR_NODE:
    main(setup, step, batch, mistyped, allocation, patterns, named, created, left_alone, behind, killed, attacks, runc, by_default)
else:
    main(setup, step, batch, allocation, patterns, named)
