#!/usr/bin/env python3
# SPDX-License-Identifier: Apache-2.0
"""TaskProlog and TaskEpilog of slurm.conf, around every kind of task."""
import glob
import os
import pty
import select
import sys

sys.path.insert(0, os.path.join(os.path.dirname(os.path.realpath(__file__)),
                                "..", "lib"))
from sltest import *  # noqa: E402,F403


# own
C = None
OUR_NODE = "ours" in DAEMONS.split(",")[-1]
PROLOG = """\
#!/bin/sh
PATH=/usr/bin:/bin
env > $LOGS/p.$SLURM_JOB_ID.${SLURM_STEP_ID:-x}.$SLURM_PROCID
pwd >> $LOGS/where
echo "export MADE=with = and  blanks"
echo "export  SPACED =x"
echo "unset TAKEN"
echo "unset  TAKEN2  "
echo "print said by the prolog"
echo "nothing of the kind"
echo "export FROM_STDERR=$(id -un)" >&2
echo "noise" >&2
[ "$FAILS" ] && exit $FAILS
[ "$HANGS" ] && exec sleep 4325
exit 0
"""
EPILOG = """\
#!/bin/sh
PATH=/usr/bin:/bin
env > $LOGS/e.$SLURM_JOB_ID.${SLURM_STEP_ID:-x}.$SLURM_PROCID
echo out of the epilog
exit ${EPILOG_FAILS:-0}
"""
SHOW = "echo \"$MADE,$SPACED,$TAKEN,$TAKEN2,$FROM_STDERR\""
WANT = "with = and  blanks,x,,,alice"


def script(name, text):
    with open(shared(name, C), "w") as f:
        f.write(text.replace("$LOGS", shared("logs", C)))
    os.chmod(shared(name, C), 0o755)


def logs(kind, job="*"):
    return {os.path.basename(p)[2:]: dict(l.split("=", 1) for l in slurp(p).splitlines() if "=" in l)
            for p in glob_of(f"{kind}.{job}.*")}


def glob_of(pattern):
    return sorted(glob.glob(shared("logs/" + pattern, C)))


def forget():
    for f in glob_of("*"):
        os.unlink(f)


def setup():
    global C
    C = new_cluster(start=False, conf={
        "TaskProlog": "{dir}/shared/prolog", "TaskEpilog": "{dir}/shared/epilog", "LaunchParameters": "use_interactive_step"})
    os.chmod(shared("", C), 0o1777)
    os.mkdir(shared("logs", C))
    os.chmod(shared("logs", C), 0o1777)
    script("prolog", PROLOG)
    script("epilog", EPILOG)
    C.start(nodes=["c1", "c2"])


GIVEN = {"TAKEN": "1", "TAKEN2": "1"}


def around(what, job="*", **want):
    """Both ran, as the user, and knew whose task it was."""
    p = logs("p", job)
    ok(wait_for(lambda: len(logs("e", job)) == len(p), 20) and p, f"{what}: both ran for each task", list(p), list(logs("e", job)))
    for tag, env in [("prolog_task", x) for x in p.values()] + [("epilog_task", x) for x in logs("e", job).values()]:
        w = {"SLURM_SCRIPT_CONTEXT": tag, "SLURM_JOB_USER": "alice", "SLURMD_NODENAME": "c1", **want}
        bad = {k: (env.get(k), v) for k, v in w.items() if env.get(k) != v}
        ok(not bad, f"{what}: {tag}", bad)


def batch():
    j = sbatch("-p normal -w c1 -o b.out", wrap=SHOW, c=C, user="alice", env=GIVEN)
    same(wait_end(j, 30, C), "COMPLETED", "a job's script")
    same(slurp(shared("b.out", C)), f"said by the prolog\n{WANT}\n", "export, unset and print")
    around("a job's script", j)


def step():
    forget()
    r = run(["srun", "-p", "normal", "-w", "c1", "-N1", "-n2", "-l", "sh", "-c", SHOW], c=C, user="alice", env=GIVEN)
    same(sorted(r.out.splitlines()), sorted(f"{i}: {l}" for i in (0, 1) for l in ("said by the prolog", WANT)), "tasks of srun", r)
    ok("noise" not in r.err, "what the prolog says to its stderr is not the user's", r)
    around("srun", SLURM_NTASKS="2")
    same(sorted(x["SLURM_PROCID"] for x in logs("p").values()), ["0", "1"], "each task has its own")
    ok("MADE" not in next(iter(logs("e").values())), "what the prolog exports is the task's alone")


def own_ones():
    """srun --task-prolog comes after the site's, --task-epilog before."""
    forget()
    for name in ("mine", "mine-after"):
        script(name, f"#!/bin/sh\necho $SLURM_SCRIPT_CONTEXT $MADE >> $LOGS/order.{name}\necho export MADE=mine\n")
    r = run(["srun", "-p", "normal", "-w", "c1", "--task-prolog=" + shared("mine", C), "--task-epilog=" + shared("mine-after", C),
             "sh", "-c", SHOW], c=C, user="alice")
    same(r.out, f"said by the prolog\n{WANT.replace('with = and  blanks', 'mine')}\n", "srun --task-prolog has the last word", r)
    same(slurp(shared("logs/order.mine", C), 5), "prolog_task with = and blanks\n", "it knows what the site's has set")
    same(slurp(shared("logs/order.mine-after", C), 5), "epilog_task\n", "--task-epilog runs, too")


def mpi():
    forget()
    r = run(["srun", "-p", "normal", "-w", "c1", "--mpi=pmi2", "-n1", "sh", "-c", SHOW + "; echo $PMI_RANK"], c=C, user="alice")
    same(r.out, f"said by the prolog\n{WANT}\n0\n", "--mpi=pmi2", r)
    ok(all("PMI_RANK" in x for x in logs("p").values()), "the prolog may look at the PMI", logs("p"))


def het():
    forget()
    r = run(["srun", "-p", "normal", "-w", "c1", "-n1", "-l", "sh", "-c", SHOW, ":", "-p", "normal", "-w", "c2", "-n1",
             "sh", "-c", SHOW], c=C, user="alice", timeout=90)
    same(sorted(r.out.splitlines()), sorted(f"{i}: {l}" for i in (0, 1) for l in ("said by the prolog", WANT)),
         "components of a heterogeneous job", r)
    same(sorted((x["SLURM_PROCID"], x["SLURMD_NODENAME"]) for x in logs("p").values()), [("0", "c1"), ("1", "c2")],
         "are numbered through")


def interactive():
    forget()
    master, slave = pty.openpty()
    p = popen("setsid -c -w salloc -p normal -w c1", c=C, user="alice", stdin=slave, stdout=slave, stderr=slave)
    os.close(slave)
    os.write(master, b"echo is-$MADE; exit\n")
    out = b""
    while select.select([master], [], [], 60)[0]:
        try:
            out += os.read(master, 4096)
        except OSError:
            break
    os.close(master)
    p.wait(60)
    ok(b"is-with = and blanks" in out and b"said by the prolog" in out, "the interactive step of salloc", out.decode(errors="replace"))


def failures():
    forget()
    r = run(["srun", "-p", "normal", "-w", "c1", "sh", "-c", "echo runs"], c=C, user="alice", env={"FAILS": "7"})
    same((r.rc, "runs" in r.out), (7, False), "a prolog that fails: the task does not start, with its code", r)
    like(r.err, r"error: TaskProlog failed status=7$", "and the user is told", r)
    j = sbatch("-p normal -w c1 -o f.out", wrap="echo runs", c=C, user="alice", env={"FAILS": "7"})
    same(wait_end(j, 30, C), "FAILED", "so does a job")
    same(job(j, C).get("ExitCode"), "7:0", "with that code")
    r = run(["srun", "-p", "normal", "-w", "c1", "sh", "-c", "echo runs"], c=C, user="alice", env={"EPILOG_FAILS": "3"})
    same((r.rc, r.out), (0, "said by the prolog\nruns\n"), "an epilog that fails does not count", r)
    like(r.err, r"error: (Task|--task-)[Ee]pilog failed status=", "but is told", r)
    j = sbatch("-p normal -w c1 -o /dev/null", wrap="true", c=C, user="alice", env={"HANGS": "1"})
    ok(wait_for(lambda: glob_of(f"p.{j}.*"), 20), "a prolog that hangs")
    run(f"scancel {j}", c=C)
    same(wait_end(j, 60, C), "CANCELLED", "can be cancelled")
    ok(wait_for(lambda: not processes("sleep 4325", C), 40), "and nothing of it is left")
    same(wait_nodes({"c1": "idle", "c2": "idle"}, 60, C), True, "the nodes serve on")
    for name in ("prolog", "epilog"):
        os.rename(shared(name, C), shared(name + ".away", C))
    r = run(["srun", "-p", "normal", "-w", "c1", "echo", "runs"], c=C, user="alice")
    same((r.rc, r.out), (1, ""), "a prolog that is missing: nothing runs", r)
    like(r.err, r"error: TaskProlog failed status=1$", "and the user is told", r)
    same(wait_nodes({"c1": "idle"}, 30, C), True, "the node is not blamed")
    for name in ("prolog", "epilog"):
        os.rename(shared(name + ".away", C), shared(name, C))


def beside():
    """Named without a directory they lie beside slurm.conf."""
    if not OUR_NODE and VER < (26, 5):
        skip("TaskProlog without a directory", "before 26.05")
        return
    for conf in glob.glob(C.path("etc", "*", "slurm.conf")):
        shutil.copy(shared("prolog", C), os.path.join(os.path.dirname(conf), "tp.sh"))
    C.write_conf(TaskProlog="tp.sh", TaskEpilog=None)
    run("scontrol reconfigure", c=C)
    script("tp.sh", "#!/bin/sh\necho print a trap\n")        # of the user's, in his directory
    time.sleep(1)
    wait_nodes({"c1": "idle"}, 30, C)
    r = run(["srun", "-p", "normal", "-w", "c1", "sh", "-c", SHOW], c=C, user="alice")
    same(r.out, f"said by the prolog\n{WANT}\n", "a name without a directory is looked for beside slurm.conf", r)


main(setup, batch, step, own_ones, mpi, het, interactive, failures, beside)
