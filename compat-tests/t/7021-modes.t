#!/usr/bin/env python3
# SPDX-License-Identifier: Apache-2.0
"""NodeFeaturesPlugins=node_features/helpers: nodes are rebooted for the features that a job asks for."""
# own
import os
import sys
import time

sys.path.insert(0, os.path.join(os.path.dirname(os.path.realpath(__file__)), "..", "lib"))
from sltest import *  # noqa: E402,F403

# A mode is the text of the file PROGRAM.NODE.  With a file "deaf" it stays as it is.
HELPER = '#!/bin/sh\nf=$0.$(/bin/hostname)\n[ "$1" ] && [ ! -e ${0%/*}/deaf ] && echo $1 >$f\n/bin/cat $f\n'
CONF = """\
Feature=nps1,nps2 Helper=DIR/nps
Feature=mig=on,mig=off Helper=DIR/mig FLAGS
MutuallyExclusive=nps1,nps2
AllowUserBoot=root,alice
"""
REBOOTLESS = OURS or VER >= (24, 11)


def write(path, text):
    with open(path, "w") as f:
        f.write(text)
    os.chmod(path, 0o755)


def site():
    c = new_cluster(start=False, conf={"NodeFeaturesPlugins": "node_features/helpers", "RebootProgram": "{dir}/shared/reboot"})
    write(shared("reboot", c), "#!/bin/sh\necho $(/bin/hostname) $1 >>$0.ran\n")
    for name, mode in (("nps", "nps1"), ("mig", "mig=off")):
        write(shared(name, c), HELPER)
        for node in ("c1", "c2"):
            write(shared(f"{name}.{node}", c), mode + "\n")
    for release in os.listdir(c.path("etc")):
        if os.path.exists(c.path("etc", release, "slurm.conf")):
            write(c.path("etc", release, "helpers.conf"), CONF.replace("DIR/", shared("", c)).replace("FLAGS", "Flags=rebootless" * REBOOTLESS))
    c.start(nodes=["c1", "c2"], clients=[REL])
    return c


def modes(c, node, field="%b"):
    return sorted(re.findall(r"nps\d|mig=\w+", run(f"sinfo -h -p normal -n {node} -o {field}", c=c).out))


def submit(c, options):
    return sbatch(f"-p normal -n1 --mem=100 -t 5 -o /dev/null {options}", wrap="sleep 200", c=c, user="alice")


def runs_on(c, j, node):
    return wait_for(lambda: (state(j, c), job(j, c).get("NodeList")) == ("RUNNING", node), 90)


def clear(c):
    run("scancel -u alice", c=c)
    wait_nodes({"c1": "idle", "c2": "idle"}, 40, c)


def by_reboot(c):
    same((modes(c, "c1"), modes(c, "c1", "%f")), (["mig=off", "nps1"], ["mig=off", "mig=on", "nps1", "nps2"]), "what a node has, and could have")
    for bad in ("nps1&nps2", "[nps1|nps2]", "nps2*1"):
        check(["sbatch", "-p", "normal", "-C", bad, "--wrap", "true"], f"{bad} is refused", rc=1, err=rx("Invalid feature"), c=c)
    ok(run("sbatch -p normal -C nps2 --wrap true", c=c, user="bob").rc, "AllowUserBoot: bob has no node rebooted")
    first = submit(c, "-C nps1 -w c2")
    ok(runs_on(c, first, "c2"), "a feature that is active", job(first, c))
    j = submit(c, "-C nps2 -w c2")
    time.sleep(3)
    same((state(j, c), slurp(shared("reboot.ran", c))), ("PENDING", ""), "no node is rebooted under a job")
    run(f"scancel {first}", c=c)
    ok(wait_for(lambda: slurp(shared("reboot.ran", c)) == "c2 nps2\n", 60), "but after it", job(j, c))
    same(state(j, c), "CONFIGURING", "the job waits for that")
    c.kill("c2")
    time.sleep(2)
    c.start_node("c2", "-b")
    ok(runs_on(c, j, "c2"), "and runs", job(j, c))
    run("scontrol reconfigure", c=c)
    ok(wait_for(lambda: modes(c, "c2") == ["mig=off", "nps2"], 30), "the node has the feature", modes(c, "c2"))
    clear(c)
    ok(runs_on(c, submit(c, "-C nps2"), "c2"), "a node that has it comes first")
    clear(c)


def without_reboot(c):
    ok(runs_on(c, submit(c, "-C mig=on -w c1"), "c1"), "Flags=rebootless")
    same((modes(c, "c1"), slurp(shared("reboot.ran", c))), (["mig=on", "nps1"], "c2 nps2\n"), "changes that feature alone")
    if OURS:                    # stock reboots the node for the first choice, under the other job
        ok(runs_on(c, submit(c, "-C '(nps2|nps1)&mig=on'"), "c1"), "of several choices one that is active")
    clear(c)


def delayed(c):
    c.write_conf(SchedulerParameters="delay_boot=10")
    run("scontrol reconfigure", c=c)
    wait_for(lambda: "mig=off" in modes(c, "c1", "%f"), 30)
    patient, j = submit(c, "-C mig=off -w c1"), submit(c, "-C mig=on -w c1")
    if OURS:                    # stock keeps the node idle meanwhile
        ok(runs_on(c, j, "c1"), "delay_boot: a node keeps its feature for a job that came later", job(j, c))
    same((state(patient, c), job(patient, c)["DelayBoot"]), ("PENDING", "00:10:00"), "the first one waits")
    clear(c)
    began = time.time()
    ok(runs_on(c, submit(c, "-C mig=off -w c1 --delay-boot=0:06"), "c1") and time.time() - began > 5, "--delay-boot: for so long")
    c.write_conf(SchedulerParameters=None)
    run("scontrol reconfigure", c=c)
    clear(c)


def failures(c):
    check(["sbatch", "-p", "normal", "-C", "&".join(["(nps1|mig=on)"] * 7), "--wrap", "true"], "128 choices", rc=1, err=rx("Invalid feature"), c=c)
    write(shared("deaf", c), "")
    j = submit(c, "-C mig=on -w c2")
    ok(wait_for(lambda: job(j, c).get("Restarts") == "1", 40), "a node comes back without the feature: the job is requeued", job(j, c))
    os.unlink(shared("mig.c1", c))
    run("scontrol reconfigure", c=c)
    ok(wait_nodes({"c1": "drained", "c2": "drained"}, 40, c) is True, "that node is drained, and one whose Helper fails", node_states(c))
    like(run("sinfo -hN -p normal -n c[1-2] -o %E", c=c).out, r"Helper=\S+ failed\nbooted without the features", "with reasons")


def all_of_them():
    c = site()
    for part in (by_reboot, *[without_reboot, delayed] * REBOOTLESS, *[failures] * OURS):
        part(c)


main(all_of_them)
