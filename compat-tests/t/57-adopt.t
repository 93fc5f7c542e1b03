#!/usr/bin/env python3
# SPDX-License-Identifier: Apache-2.0
"""A node daemon is replaced by another one while jobs run: the new one adopts
their steps, whoever made them."""
# own
import os
import sys
from glob import glob

sys.path.insert(0, os.path.join(os.path.dirname(os.path.realpath(__file__)),
                                "..", "lib"))
import sldbd  # noqa: E402
from sltest import *  # noqa: E402,F403

ALL_STOCK = "ours" not in DAEMONS
CTLD = REL if STOCK else "ours"
HOSTS = ["c1", "c2"]
MARK = "5163"
c = None
round_ = 0


def processes():
    """What jobs of this program have left on the nodes."""
    out = []
    for p in c.left_over():
        try:
            with open(f"/proc/{p}/cmdline") as f:
                if MARK in f.read():
                    out.append(p)
        except OSError:
            pass
    return out


def up():
    global c
    # the programs of a release that no node has yet must be there as well
    c = new_cluster(f"ctld={CTLD},{'' if ALL_STOCK else 'q2=ours,'}{REL}", start=False, conf={"PrologFlags": "Contain"})
    c.start(nodes=HOSTS, clients=[REL], wait=60)
    ok(True, f"two nodes of {REL}")


def seen(j, want):
    """Both new daemons have told the controller of the job's steps."""
    ids = set()

    def there():
        ids.clear()
        for n in HOSTS:
            ids.update(os.path.basename(p).split("_", 1)[1] for p in glob(c.path("spool", n, f"{n}_{j}.*")))
        return len(ids) == want and all(node_states(c).get(n) == "mixed" for n in HOSTS)
    return ok(wait_for(there, 40, .2), "its step daemons are there", ids, node_states(c))


def both(to):
    global round_
    was = c.meta["nodes"]["c1"]
    tag = round_ = round_ + 1
    j = sbatch(f"-p normal -N2 -n2 --mem=100 -w c1,c2 -o a-{tag} -J long", c=c, script=f"""\
srun -N2 -n2 --overlap sh -c 'echo step up; until [ -e go-{tag} ]; do sleep .2; done; exit 4'
echo step $?
exit 9
""")
    ok(wait_for(lambda: slurp(shared(f"a-{tag}", c)).count("up") == 2, 40), f"{was}: a job with a step on both nodes",
       slurp(shared(f"a-{tag}", c)))
    s = popen(["srun", f"--jobid={j}", "-N1", "-n1", "-w", "c2", "--overlap", "bash", "-c",
               "trap 'echo sig' USR1; trap 'exit 3' USR2; echo up; while :; do sleep .2; done"], c=c)
    same(s.stdout.readline(), "up\n", "and a step from elsewhere")
    k = sbatch(f"-p normal -N2 -n2 --mem=100 -w c1,c2 -o none", c=c, script=f"srun -N2 -n2 sh -c 'sleep {MARK}' & sleep {MARK}\n")
    ok(wait_for(lambda: len([p for p in processes()]) >= 3, 40), "another job")
    m = sbatch(f"-p normal -w c2 -n1 --mem=100 -o none", c=c, wrap=f"until [ -e gone-{tag} ]; do sleep .2; done; exit 6")
    same(wait_state(m, "RUNNING", c=c), "RUNNING", "a third")
    for n in HOSTS:
        c.kill(n)
        c.meta["nodes"][n] = to
    with open(shared(f"gone-{tag}", c), "w"):
        pass
    ok(wait_for(lambda: not glob(c.path("spool", "c2", f"c2_{m}.{0xfffffffb}")), 30), "which ends while there is no daemon")
    for n in HOSTS:
        c.start_node(n)
    seen(j, 4)
    same(wait_end(m, 60, c), "FAILED", f"{was} to {to}: that job's end is known", job(m, c))
    same(job(m, c).get("ExitCode"), "6:0", "with its code")
    if to == "ours":
        same([l for l in slurp(shared(f"a-{tag}", c)).splitlines() if "error" in l], [], "and nothing is in their output")
    same((state(j, c), state(k, c)), ("RUNNING", "RUNNING"), "the others run", slurp(c.path("log", "slurmd-c1.log"))[-1500:])
    r = run(f"scancel -s USR1 {j}.1", c=c)
    same(s.stdout.readline(), "sig\n", "a step that was there before is signalled", r)
    run(f"scancel -s USR2 {j}.1", c=c)
    out, err = s.communicate(timeout=40)
    same(s.returncode, 3, "and ends with its code", out, err)
    # Slurm's own does not know that the job's prolog has run under another
    if to == was or to == "ours":
        r = run(f"srun --jobid={j} -N2 -n2 --overlap -l hostname", c=c)
        same(sorted(r.out.split("\n")), ["", "0: c1", "1: c2"], "a new step in the old job", r)
    r = run(f"scontrol suspend {k}", c=c)
    stopped = lambda: {open(f"/proc/{p}/stat").read().rsplit(')', 1)[1].split()[0] for p in processes()}  # noqa: E731
    ok(wait_for(lambda: stopped() == {"T"}, 20), "suspend", r, stopped())
    run(f"scontrol resume {k}", c=c)
    ok(wait_for(lambda: "T" not in stopped(), 20), "resume")
    run(["scancel", k], c=c)
    same(wait_end(k, 60, c), "CANCELLED", "a job is cancelled")
    ok(wait_for(lambda: not processes(), 40), "nothing of it is left", processes())
    with open(shared(f"go-{tag}", c), "w"):
        pass
    same(wait_end(j, 60, c), "FAILED", "the first one ends", job(j, c))
    same(job(j, c).get("ExitCode"), "9:0", "with its code")
    like(slurp(shared(f"a-{tag}", c)), r"^step 4$", "and so did its step")
    same(wait_nodes(dict.fromkeys(HOSTS, "idle"), 20, c), True, "the nodes are free", run("sinfo -R", c=c),
         slurp(c.path("log", "slurmctld.log"))[-1500:])
    same([p for n in HOSTS for p in glob(c.path("spool", n, f"{n}_*"))], [], "no socket is left")


def first():
    both(REL if ALL_STOCK else "ours")


def back():
    both(REL)


def again():
    both("ours")
    both("ours")


def adopted(wrap=f"echo $PPID >stepd; sleep {MARK}", output="none", **conf):
    """A job whose slurmstepd is Slurm's own, under our slurmd: the cluster, the job and that daemon's pid."""
    own = new_cluster(f"ctld={CTLD},q2=ours,{REL}", start=False, conf=conf)
    own.start(nodes=["c1"], clients=[REL], wait=60)
    j = sbatch(f"-p normal -w c1 -o {output}", wrap=wrap, c=own)
    stepd = int(slurp(shared("stepd", own), 20))
    own.kill("c1")
    own.start_node("c1", release="ours")
    wait_for(lambda: "adopted" in slurp(own.path("log", "slurmd-c1.log")), 20)
    return own, j, stepd


def sleepers(own):
    return [p for p in own.left_over() if MARK in slurp(f"/proc/{p}/cmdline")]


def hung():
    own, j, stepd = adopted()
    os.kill(stepd, signal.SIGSTOP)
    run(f"scancel {j}", c=own)
    same(wait_state(j, "CANCELLED", 45, own), "CANCELLED", "a job ends whose adopted slurmstepd stands still")
    ok(wait_for(lambda: not sleepers(own), 3), "and nothing of it is left")


def killed():
    own, j, stepd = adopted()
    os.kill(stepd, signal.SIGKILL)
    same(wait_end(j, 20, own), "FAILED", "a job ends whose adopted slurmstepd was killed")
    run(f"scancel {j}", c=own)
    wait_end(j, 20, own)
    ok(wait_for(lambda: not sleepers(own), 3), "and nothing of it is left")


def requeued():
    if STOCK:
        return skip("a job that runs again within KillWait", "Slurm's controller waits longer")
    own, j, _ = adopted(f'echo $PPID >stepd; [ "$SLURM_RESTART_COUNT" ] && echo >again; sleep {MARK}', KillWait="12",
                        SchedulerParameters="batch_sched_delay=0,sched_interval=1,requeue_delay=1")
    run(f"scontrol requeue {j}", c=own)
    ok(slurp(shared("again", own), 10), "an adopted job is requeued, and runs again")
    ok(not wait_for(lambda: state(j, own) != "RUNNING", 13), "the end of its first run's KillWait does not kill the second", job(j, own))
    cancel_all(own)


def suspended():
    own, j, _ = adopted(KillWait="60")
    run(f"scontrol suspend {j}", c=own)
    wait_for(lambda: all(") T " in slurp(f"/proc/{p}/stat") for p in sleepers(own)), 20)
    run(f"scancel {j}", c=own)
    same(wait_state(j, "CANCELLED", 15, own), "CANCELLED", "an adopted job that is suspended ends without KillWait")


def notified():
    own, j, _ = adopted(output="told")
    run(f"scontrol notify {j} the disk is full", c=own)
    ok(wait_for(lambda: "the disk is full" in slurp(shared("told", own)), 10), "a message reaches the output of an adopted job")
    cancel_all(own)


def step_killed():
    own, j, stepd = adopted(f"srun sh -c 'echo $PPID >stepd; sleep {MARK}'; srun sh -c 'echo >next'")
    os.kill(stepd, signal.SIGKILL)
    if STOCK:
        ok(wait_for(lambda: f"{j}.0" not in run("squeue -hs -o %i", c=own).out, 20), "a step ends whose adopted slurmstepd was killed")
    else:
        ok(wait_for(lambda: slurp(shared("next", own)), 20), "a script goes on after the adopted slurmstepd of its step was killed")
    cancel_all(own)


def managed():
    if VER < (24, 5) or STOCK:
        return skip("an adopted step manager", "it needs 24.05, and this test our accounts")
    own = new_cluster(f"ctld=ours,q2=ours,{REL}", start=False, conf={**sldbd.ACCT, "PrologFlags": "Contain", "SlurmctldParameters": "enable_stepmgr"})
    sldbd.accounted(own, "ours", nodes=["c1"])
    j = sbatch("-p normal -w c1 -o none", wrap=f"srun sh -c 'echo >began; until [ -e go ]; do sleep .1; done; exit 4'; sleep {MARK}", c=own)
    slurp(shared("began", own), 20)

    def step():
        return run(f"sacct -nP -j {j}.0 -o JobID,State,ExitCode", c=own).out
    wait_for(lambda: f"{j}.0|RUNNING" in step(), 20)
    own.kill("c1")
    own.start_node("c1", release="ours")
    wait_for(lambda: "adopted" in slurp(own.path("log", "slurmd-c1.log")), 20)
    open(shared("go", own), "w").close()
    wait_for(lambda: f"{j}.0|FAILED" in step(), 15)
    run(f"scancel {j}", c=own)
    wait_end(j, 20, own)
    ok(wait_for(lambda: f"{j}.0|FAILED|4:0" in step(), 5), "an adopted step manager hears how its step has ended", step())


def handed(own, *nodes):
    """A slurmd of Slurm's own takes over from ours."""
    for n in nodes:
        own.kill(n)
        own.start_node(n, release=REL)
    for n in nodes:
        wait_for(lambda: run(f"scontrol show slurmd {n}", c=own).rc == 0, 20)


def handed_manager():
    if VER < (24, 5) or STOCK:
        return skip("our step manager under a stock slurmd", "it needs 24.05, and this test our accounts")
    own = new_cluster(f"ctld=ours,c1=ours,c2=ours,{REL}", start=False,
                      conf={**sldbd.ACCT, "PrologFlags": "Contain", "SlurmctldParameters": "enable_stepmgr", "KillWait": "60"})
    sldbd.accounted(own, "ours", nodes=HOSTS)
    j = sbatch("-p normal -N2 -w c1,c2 -o none", wrap=f"sleep {MARK}", c=own, user="alice")
    wait_state(j, "RUNNING", c=own)
    ends = popen(f"srun --jobid={j} --overlap -N2 sh -c 'echo up; until [ -e go ]; do sleep .1; done; exit 4'", c=own, user="alice")
    ends.stdout.readline()
    cancelled = popen(f"srun --jobid={j} --overlap -N2 sh -c 'echo up; sleep {MARK}'", c=own, user="alice")
    cancelled.stdout.readline()
    handed(own, "c1")
    like(run(f"scontrol show step {j}.0", c=own).out, "State=RUNNING", "our step manager shows its steps under a stock slurmd")
    open(shared("go", own), "w").close()
    ok(wait_for(lambda: f"{j}.0|FAILED|4:0" in run(f"sacct -nP -j {j} -o JobID,State,ExitCode", c=own).out), "it hears how one has ended")
    run(f"scancel {j}.1", c=own, user="alice")
    ok(wait_for(lambda: cancelled.poll() is not None), "it cancels another")
    check(f"srun --jobid={j} --overlap -N1 -w c2 id -un", "it makes a new one", out="alice\n", c=own, user="alice")
    run(f"scancel {j}", c=own)
    same(wait_state(j, "CANCELLED", 20, own), "CANCELLED", "and its job ends without KillWait")


def of_ours(args="", **conf):
    """A cluster whose c1 is ours, and a job that runs there."""
    own = new_cluster(f"ctld={CTLD},c1=ours,{REL}", start=False, conf=conf)
    own.start(nodes=["c1"], clients=[REL], wait=60)
    j = sbatch(f"-p normal -w c1 -o none {args}", wrap=f"echo >began; sleep {MARK}", c=own)
    slurp(shared("began", own), 20)
    return own, j


def step_of(own, j, args, script):
    """A step from outside the job, whose first task has begun."""
    p = popen(["srun", f"--jobid={j}", "--overlap", *words(args), "bash", "-c", f"echo up; {script}"], c=own)
    p.stdout.readline()
    return p


def handed_usage():
    own, j = of_ours("--mem=100", JobAcctGatherType="jobacct_gather/linux", JobAcctGatherFrequency="1", JobAcctGatherParams="OverMemoryKill")
    step = step_of(own, j, "-n1 --mem=50", f"sleep {MARK}")
    handed(own, "c1")
    like(run(f"sstat -nP -j {j}.0 -o NTasks,MaxRSS", c=own).out, r"^1\|[1-9][\d.]*[KM]$", "a stock slurmd learns what a step of ours uses")
    run(f"scancel {j}", c=own)
    step.communicate(timeout=40)


def handed_attach():
    if VER < (24, 11):
        return skip("sattach to a step of ours under a stock slurmd", "it needs 24.11")
    own, j = of_ours()
    step = step_of(own, j, "-n1", "until [ -e go ]; do sleep .1; done; echo last; exit 4")
    handed(own, "c1")
    attached = popen(f"sattach {j}.0", c=own)
    same(attached.stdout.readline(), "up\n", "sattach reaches a step of ours under a stock slurmd")
    open(shared("go", own), "w").close()
    same((attached.communicate(timeout=40)[0], attached.returncode), ("last\n", 4), "and follows it to its end")
    step.communicate(timeout=40)
    cancel_all(own)


def handed_memory():
    if VER < (26, 5) or STOCK:
        return skip("a job of ours gives memory back under a stock slurmd", "it needs 26.05, and this test our controller")
    own, j = of_ours("--mem=100", PrologFlags="Contain")
    handed(own, "c1")
    r = run(f"scontrol update JobId={j} MinMemoryNode=50", c=own)
    ok(wait_for(lambda: job(j, own).get("MinMemoryNode") == "50M"), "a job of ours gives memory back under a stock slurmd", r)
    cancel_all(own)


def epilog_in_job(was, to):
    """Under PrologFlags=RunInJob, Slurm's extern step runs the Epilog, and ours leaves it to slurmd."""
    if VER < (24, 11):
        return skip("the Epilog under RunInJob", "it needs 24.11")
    own = new_cluster(f"ctld={CTLD},q2=ours,{REL}", start=False, conf={"PrologFlags": "RunInJob"})
    own.write_conf(Epilog=site_program("epilog", "sleep 100 & sleep 1; kill $!; wait; echo $SLURM_JOB_ID $SLURM_JOB_USER $(ls last) >>epilogs", own))
    own.start(nodes=[], clients=[REL], wait=0)
    own.start_node("c1", release=was)
    own.wait_idle(60, ["c1"], client=REL)
    j = sbatch("-p normal -w c1 -o none", c=own, user="alice",
               script=f"trap 'sleep 3; echo >last; exit' TERM; echo >began; sleep {MARK} & wait")
    slurp(shared("began", own), 20)
    own.kill("c1")
    own.start_node("c1", release=to)
    wait_for(lambda: run("scontrol show slurmd c1", c=own).rc == 0, 20)
    run(f"scancel {j}", c=own)
    same(wait_state(j, "CANCELLED", 20, own), "CANCELLED", f"RunInJob, {was} to {to}: the job ends")
    time.sleep(2)
    same(slurp(shared("epilogs", own)), f"{j} alice last\n", "its Epilog has run once, after its script")


def adopted_epilog():
    epilog_in_job(REL, "ours")


def handed_epilog():
    epilog_in_job("ours", REL)


# Jobs on nodes of ours find the srun of 22.05, which no newer slurmctld speaks to
INSIDE = ALL_STOCK or CTLD == "ours" or REL == "22.05"
main(up, first, *([back] if INSIDE else []), *([again] if INSIDE and not ALL_STOCK else []),
     *([] if ALL_STOCK else [hung, killed, requeued, suspended, notified, step_killed, managed,
                             handed_manager, handed_usage, handed_attach, handed_memory, adopted_epilog, handed_epilog]))
