#!/usr/bin/env python3
# SPDX-License-Identifier: Apache-2.0
"""SPANK plugins: hooks and their order, items, options from srun and sbatch, prolog and
epilog, required plugins that fail."""
# own
# once
import glob
import os
import sys

sys.path.insert(0, os.path.join(os.path.dirname(os.path.realpath(__file__)),
                                "..", "lib"))
from sltest import *  # noqa: E402,F403

C = None
STEP = "init init_post_opt user_init task_init_privileged task_post_fork task_init task_exit exit"


def log():
    return shared("words.log", C)


def stack(text):
    """plugstack.conf of every release's configuration directory."""
    for conf in glob.glob(C.path("etc", "*", "slurm.conf")):
        with open(os.path.join(os.path.dirname(conf), "plugstack.conf"), "w") as f:
            f.write(text)


def plugin(kind="optional", fails=""):
    return f"{kind} {shared('words.so', C)} {log()} {fails}\n"


def seen(context=2):
    """Hooks that ran in a context, in their order, with the rest of the line."""
    lines = [x.split(" ", 2) for x in slurp(log()).splitlines()]
    return [(x[0], x[2]) for x in lines if len(x) == 3 and x[1] == str(context)]


def fresh():
    open(log(), "w").close()
    os.chmod(log(), 0o666)


def setup():
    global C
    C = new_cluster(start=False)
    src = os.path.join(TOP, "compat-tests", "lib", "spank_words.c")
    r = subprocess.run(["cc", "-shared", "-fPIC", "-o", shared("words.so", C), src],
                       capture_output=True, text=True)
    same(r.returncode, 0, "a plugin built with the headers of libslurm-dev", r.stderr)
    r = subprocess.run(["cc", "-shared", "-fPIC", "-DBLAMES_JOB", "-o", shared("job.so", C), src],
                       capture_output=True, text=True)
    same(r.returncode, 0, "another", r.stderr)
    fresh()
    stack("# a comment\n\ninclude plugstack.conf.d/*.conf\n" + plugin())
    C.start()
    ok(wait_for(lambda: [x for x in seen(4) if x[0] == "init"]), "slurmd calls init", slurp(log()))


def step():
    fresh()
    r = run("srun -p normal -w c1 -n2 -O -J named -t 7 --word=hello bash -c "
            "'echo $WORDS_OPTION $WORDS_JOB ${WORDS_GONE-gone}; exit 3'", c=C, env={"WORDS_GONE": "1"})
    same(r.out, "hello 7 normal named gone\n" * 2, "what task_init does to the environment", r)
    same(len(re.findall("^words: task_init$", r.err, re.M)), 2, "slurm_spank_log() is read by the user", r)
    hooks = seen()
    names = [x[0] for x in hooks]
    same(sorted(set(names), key=STEP.split().index), STEP.split(), "all hooks of a step", slurp(log()))
    same([names.count(n) for n in STEP.split()], [1, 1, 1, 2, 2, 2, 2, 1], "each as often as due")
    order = [names.index(n) for n in ("init", "init_post_opt", "user_init", "task_post_fork",
                                      "task_init", "task_exit", "exit")]
    same(order, sorted(order), "in their order", names)
    ok(all("word=hello/42/1" in x[1] for x in hooks[1:]), "the option from init_post_opt on", hooks)
    same(re.findall(r"^status (\d+)$", slurp(log()), re.M), [str(3 << 8)] * 2, "S_TASK_EXIT_STATUS")


def items():
    fresh()
    run("srun -p normal -N2 -n2 --mem=100 true", c=C)
    text = slurp(log())
    for node in (0, 1):
        like(text, rf"^items nodes=2 node={node} here=1 all=2 cpus=1 per_task=1 argv=1,\S*true env=1 "
             rf"gid=0 gids=1 id=0 global={node} local=0 version=22\.05\.\d+ major=22 cores=\d+ "
             r"mem=100,100$", f"every item, node {node}", text)
    like(text, r"^others list=3,one,two,three remote=1 known=1 unknown=0 error=Buffer too small$",
         "lists and questions", text)
    like(text, r"^errors 3002 3004 3005 3003 3010 3008$", "errors of the interface", text)


def user():
    fresh()
    run("srun -p normal -w c1 true", c=C, user="alice")
    who = {n: re.search(r"uid=(\d+) euid=(\d+)", t).groups() for n, t in seen()}
    uid = who["init"][0]
    ok(uid != "0", "the job's user", who)
    same({n: e for n, (u, e) in who.items()},
         {n: uid if n in ("user_init", "task_init") else "0" for n in STEP.split()},
         "who runs the hooks")


def batch():
    fresh()
    j = sbatch("-p normal -w c1 --word=there -o b.out", c=C,
               script="echo $WORDS_OPTION; env | grep -c ^_SLURM_SPANK; srun true\n")
    same(wait_end(j, c=C), "COMPLETED", "a job with an option")
    same(slurp(shared("b.out", C), 5).splitlines()[:3], ["words: task_init", "there", "0"],
         "the option reaches the script, its variable does not")
    steps = [re.search(r"step=(-?\d+) .*word=(\S+)", t).groups() for n, t in seen() if n == "exit"]
    ok(("-5", "there/42/1") in steps, "batch step", steps)
    ok(wait_for(lambda: "job_epilog" in slurp(log())), "job_epilog", slurp(log()))
    text = slurp(log())
    for hook in ("job_prolog", "job_epilog"):
        like(text, rf"^{hook} option 0 there$", f"{hook} finds the option", text)
        like(text, rf"^{hook} 5 job={j} ", f"{hook} knows the job", text)


def around_tasks():
    fresh()
    epilog = site_program("epilog", f"#!/bin/sh\necho epilog 2 of the task >> {log()}\n", c=C)
    check(f"srun -p normal -w c1 --propagate=NONE --task-epilog={epilog} sh -c 'ulimit -Sn'", "a limit that task_init sets stays", c=C,
          env={"WORDS_FILES": "333"}, out="333\n", err=None)
    like(slurp(log()), "^node c1$", "a plugin knows its node")
    same([x[0] for x in seen() if x[0] in ("epilog", "task_exit")], ["epilog", "task_exit"], "task_exit follows the task's epilog")


def before_files():
    os.rmdir(log() + ".d")
    r = run(f"srun -p normal -w c1 -o {log()}.d/out%t echo good", c=C)
    same(slurp(log() + ".d/out0"), "words: task_init\ngood\n", "init comes before the output is opened", r)


def fails():
    """A plugin that fails matters when it is required; the file counts for the next step."""
    stack(plugin(fails="task_init"))
    same(run("srun -p normal -w c1 echo runs", c=C).out, "runs\n", "an optional one that fails")
    for hook, text in (("init", "task 0 launch failed: Plugin initialization failed"),
                       ("init_post_opt", "task 0 launch failed: Plugin initialization failed"),
                       ("user_init", "task 0 launch failed: Slurmd could not execve job"),
                       ("task_init_privileged", "task_init_privileged() failed with rc=-1"),
                       ("task_init", "Failed to invoke spank plugin stack")):
        stack(plugin("required", hook))
        r = run("srun -p normal -w c1 echo runs", c=C)
        ok(r.out == "" and text in r.err, f"a required one that fails in {hook}", r)
    stack(plugin("required", "exit"))
    same(run("srun -p normal -w c1 echo runs", c=C).out, "runs\n", "in exit: too late")
    stack("")
    fresh()
    same(run("srun -p normal -w c1 echo runs", c=C).out, "runs\n", "no plugin")
    same(seen(), [], "is called")


def batch_fails():
    """A node that cannot start scripts would fail one job after the other: it is drained, and its job
    has another try.  What the job itself did wrong is its own."""
    for hook, drained in (("init", True), ("user_init", True), ("task_init", False)):
        stack(plugin("required", hook))
        j = sbatch("-p normal -w c1 --requeue -o /dev/null", wrap="true", c=C)
        if drained:
            ok(wait_for(lambda: "batch job complete failure" in run("sinfo -h -n c1 -p normal -o %E", c=C).out, 20),
               f"{hook} fails: the node is drained", run("sinfo -N -o '%n %T %E'", c=C), job(j, C))
            if not STOCK:       # 22.05 calls it completed, and 26.05 lets it wait
                same(wait_state(j, "PENDING", c=C), "PENDING", "and the job waits", job(j, C))
        else:
            same(wait_end(j, c=C), "FAILED", f"{hook} fails: the job does", job(j, C))
            same(run("sinfo -h -n c1 -p normal -o %E", c=C).out, "none\n", "and the node serves on")
        run(f"scancel {j}", c=C)
        stack("")
        run("scontrol update nodename=c1 state=resume", c=C)
        wait_nodes({"c1": "idle"}, c=C)
    j = sbatch("-p normal -w c1 --requeue -o /etc/passwd/file", wrap="true", c=C)
    same(wait_end(j, c=C), "FAILED", "no file for its output: the job fails", job(j, C))
    same(run("sinfo -h -n c1 -p normal -o %E", c=C).out, "none\n", "and the node serves on")
    if STOCK:
        skip("slurm_spank_init_failure_mode", "unknown before 25.05")
        return
    stack(plugin("required", "init").replace("words.so", "job.so"))
    j = sbatch("-p normal -w c1 --requeue -o /dev/null", wrap="true", c=C)
    same(wait_end(j, c=C), "FAILED", "a plugin that blames the job", job(j, C))
    same(run("sinfo -h -n c1 -p normal -o %E", c=C).out, "none\n", "keeps the node")


def twice():
    """One plugin in two lines has other arguments in each."""
    stack(plugin() + plugin().replace("words.log", "second.log"))
    fresh()
    run("srun -p normal -w c1 true", c=C)
    for name in ("words.log", "second.log"):
        like(slurp(shared(name, C)), r"^task_init 2 ", f"{name}: called with the arguments of its line")


def stops():
    stack(plugin())
    fresh()
    C.kill("c2")
    ok(wait_for(lambda: [x for x in seen(4) if x[0] == "slurmd_exit"]), "slurmd_exit", slurp(log()))
    if OURS:
        stack(plugin("required", "slurmd"))
        C.start_node("c2")
        same(wait_nodes({"c2": "drained"}, c=C), True, "a required plugin that fails in slurmd keeps jobs from the node")


def elsewhere():
    c = new_cluster(start=False)
    with open(shared("stack.conf", c), "w") as f:
        f.write(f"optional {shared('words.so', C)} {shared('words.log', c)}\n")
    c.write_conf(PlugStackConfig=shared("stack.conf", c))
    c.start(nodes=["c1"])
    run("srun -p normal -w c1 true", c=c)
    like(slurp(shared("words.log", c)), "task_init 2 ", "PlugStackConfig names the file that a node reads")


def in_extern_step():
    c = new_cluster(start=False, conf={"PrologFlags": "Contain"})
    line = f"required {shared('words.so', C)} {shared('words.log', c)}"
    c.write_beside_conf("plugstack.conf", f"{line} slow_extern\n")
    c.start(nodes=["c1"])
    like(run("srun -p normal -w c1 cat words.log", c=c).out, r"^task_post_fork 2 job=\d+ step=-4 ", "a job waits for the plugins of its extern step")
    if STOCK:
        return skip("a plugin that fails in the extern step", "22.05 runs the job all the same")
    c.write_beside_conf("plugstack.conf", f"{line} extern\n")
    j = sbatch("-p normal -w c1 --requeue -o ran", wrap="echo ran", c=c)
    ok(wait_for(lambda: job(j, c)["Restarts"] == "1" and state(j, c) == "PENDING", 40), "and goes back to the queue when one fails there", job(j, c))
    same(slurp(shared("ran", c)), "", "without having run")


def slow_to_begin():
    if STOCK:
        return skip("a signal for a task that has not run yet", "stock loses it")
    c = new_cluster(start=False)
    c.write_beside_conf("plugstack.conf", f"required {shared('words.so', C)} {shared('words.log', c)} slow_fork\n")
    c.start(nodes=["c1"])
    j = sbatch("-p normal -w c1 -o none", wrap="sleep 10", c=c)
    ok(wait_for(lambda: "task_post_fork" in slurp(shared("words.log", c))), "a script's process is there, and has not run yet")
    run(f"scancel -f -s USR1 {j}", c=c)
    same((wait_end(j, 30, c), job(j, c)["ExitCode"]), ("FAILED", "0:10"), "a signal of that moment reaches it")


def reconfigured():
    """A plugin that is added or taken out counts in slurmd, and around prolog and epilog, from the reconfigure on."""
    if STOCK:
        return skip("plugins at a reconfigure", "a slurmd of 22.05 has to be restarted for them")
    c = new_cluster(nodes=["c1"])
    said = shared("words.log", c)

    def hooks_with(text):
        c.write_beside_conf("plugstack.conf", text)
        before, count = len(slurp(said)), slurp(c.path("log", "slurmd-c1.log")).count("Reconfiguring")
        run("scontrol reconfigure", c=c)
        wait_for(lambda: slurp(c.path("log", "slurmd-c1.log")).count("Reconfiguring") > count)
        wait_end(sbatch("-p normal -w c1 -o none", wrap="true", c=c), c=c)
        c.wait_idle(nodes=["c1"])
        return re.findall(r"(?m)^(\w+) [45] ", slurp(said)[before:])
    line = f"optional {shared('words.so', C)} {said}\n"
    same(hooks_with(line), ["init", "job_prolog", "job_epilog"], "added")
    same(hooks_with("# a remark\n" + line), ["job_prolog", "job_epilog"], "the same line is not loaded again")
    same(hooks_with(""), ["slurmd_exit"], "taken out")
    c.write_beside_conf("plugstack.conf", "required /nowhere.so\n")
    run("scontrol reconfigure", c=c)
    same(wait_nodes({"c1": "drained"}, c=c), True, "a required one that is missing keeps jobs from the node")


if REL != "22.05":
    print("1..0 # SKIP the headers here are those of 22.05")
    sys.exit(0)
main(setup, step, items, user, batch, around_tasks, before_files, fails, batch_fails, twice, stops, elsewhere, in_extern_step, slow_to_begin, reconfigured)
