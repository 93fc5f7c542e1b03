#!/usr/bin/env python3
# SPDX-License-Identifier: Apache-2.0
"""--cpu-freq, CpuFreqDef and CpuFreqGovernors: processors have that speed while a step runs, and their own afterwards."""
# own
import os
import signal
import sys

sys.path.insert(0, os.path.join(os.path.dirname(os.path.realpath(__file__)), "..", "lib"))
import sldbd  # noqa: E402
from slsys import Sys  # noqa: E402
from sltest import *  # noqa: E402,F403

CPUS = os.cpu_count()
OWN = ("800000", "3000000", "ondemand")
FILES = ("scaling_min_freq", "scaling_max_freq", "scaling_governor")
SAY = "cd /sys/devices/system/cpu/cpu0/cpufreq; cat " + " ".join(FILES)
ON_0 = "srun -n1 --exclusive --cpu-bind=map_cpu:0"


def site(accounted=False, **conf):
    c = new_cluster(start=False, node_lines=f"NodeName=c1 NodeAddr=192.168.4.160 Port=6818 CPUs={CPUS} RealMemory=1000\n", gres="",
                    part_lines="PartitionName=all Nodes=c1 Default=YES OverSubscribe=EXCLUSIVE\n",
                    conf={"TaskPlugin": "task/affinity", "MpiDefault": "none", "GresTypes": None, **conf})
    machine = Sys(c, "c1")
    for cpu in range(CPUS):
        for name, text in (*zip(FILES, OWN), ("scaling_cur_freq", 1600000), ("scaling_setspeed", "<unsupported>"), ("related_cpus", cpu),
                           ("scaling_available_frequencies", "3000000 2400000 1600000 1200000 800000"),
                           ("scaling_available_governors", "ondemand userspace powersave performance")):
            machine.put(f"cpu{cpu}/cpufreq/{name}", text)
    if accounted:
        sldbd.accounted(c, "ours", nodes=())
    else:
        c.start(nodes=[], clients=[REL], wait=0)
    machine.start()
    c.wait_idle(60, nodes=["c1"])
    return c, machine


def speed(machine, cpu=0):
    return tuple(machine.get(f"cpu{cpu}/cpufreq/{name}") for name in FILES)


def during(c, options):
    return tuple(run([*words(ON_0), *words(options), "sh", "-c", SAY], c=c).out.split())


def is_back(machine, name):
    ok(wait_for(lambda: speed(machine) == OWN, 20), name, speed(machine))


def asked():
    c, machine = site()
    same(during(c, ""), OWN, "nothing changes unasked")
    for freq, want in (("performance", (*OWN[:2], "performance")),
                       ("low-medium:ondemand", ("800000", "1600000", "ondemand")),
                       ("1300000-highm1:performance", ("1600000", "2400000", "performance"))):
        same(during(c, f"--cpu-freq={freq}"), want, f"--cpu-freq={freq}")
        is_back(machine, "and afterwards")
    r = run([*words(ON_0), "--cpu-freq=1000000", "sh", "-c", SAY + " scaling_setspeed"], c=c)
    same(r.out.split()[2:], ["userspace", "1200000"], "one frequency is the next that there is", r)
    is_back(machine, "and afterwards")
    j = sbatch("--cpu-freq=performance -o batch", wrap=f"{SAY}; {ON_0} cat scaling_governor", c=c)
    wait_end(j, c=c)
    same(slurp(shared("batch", c)).split(), [*OWN, "performance"], "of a job, it holds for steps and not for the script")
    if CPUS > 1:
        same(speed(machine, 1), OWN, "the other processor")
    if OURS:
        overlapping(c, machine)


def overlapping(c, machine):
    """Stock takes what one step has set for the processor's own, and nothing back when a step daemon is killed."""
    step = "srun --overlap -n1 --cpu-bind=map_cpu:0 --cpu-freq={} sh -c 'echo $PPID > {}; until [ -e {}.end ]; do sleep .1; done' &\n"
    j = sbatch("-o none", c=c, script=step.format("low", "a", "a") + "until [ -s a ]; do sleep .1; done\n" + step.format("high", "b", "b") +
               "wait %1; echo over > a.over; wait")
    slurp(shared("b", c), 30)
    open(shared("a.end", c), "w").close()
    slurp(shared("a.over", c), 30)
    same(speed(machine), ("3000000", "3000000", "userspace"), "the first of two steps has ended")
    os.kill(int(slurp(shared("b", c))), signal.SIGKILL)
    is_back(machine, "the daemon of the second is killed")
    run(f"scancel {j}", c=c)


def of_the_site():
    c, machine = site(CpuFreqDef="PowerSave", CpuFreqGovernors="PowerSave,Performance",
                      LaunchParameters="batch_step_set_cpu_freq,use_interactive_step,interactive_step_set_cpu_freq",
                      InteractiveStepOptions=f'"--interactive --cpu-bind=map_cpu:0 cat /sys/devices/system/cpu/cpu0/cpufreq/{FILES[2]}"')
    same(during(c, ""), (*OWN[:2], "powersave"), "CpuFreqDef")
    is_back(machine, "and afterwards")
    r = run(f"{ON_0} --cpu-freq=ondemand true", c=c)
    like(r.err, "not allowed", "CpuFreqGovernors", r)
    if OURS:        # Stock's task/affinity sets no speed for a script
        wait_end(sbatch("--cpu-freq=performance -o batch", wrap=SAY, c=c), c=c)
        same(slurp(shared("batch", c)).split()[2:], ["performance"], "batch_step_set_cpu_freq")
        is_back(machine, "and afterwards")
        r = run("salloc -Q", c=c)
        same(r.out.split(), ["powersave"], "interactive_step_set_cpu_freq", r)
        is_back(machine, "and afterwards")
        with open(shared("any.conf", c), "w") as f:
            f.write(slurp(c.path("etc", REL, "slurm.conf")).replace("PowerSave,Performance", "OnDemand,UserSpace"))
        r = run([*words(ON_0), "--cpu-freq=low", "sh", "-c", SAY], c=c, env={"SLURM_CONF": shared("any.conf", c)})
        same(tuple(r.out.split()), OWN, "a client with another slurm.conf gets no other governor", r)
        like(r.err, "CpuFreqGovernors does not allow", "and is told")


def measured():
    """AveCPUFreq is the mean of the tasks, also where one has ended at once.  Stock reads another file than this imitation has."""
    if not OURS:
        return
    c, _ = site(accounted=True, **sldbd.ACCT, JobAcctGatherType="jobacct_gather/linux", JobAcctGatherFrequency="1")
    j = sbatch("-o none", c=c, wrap="srun -n3 -O sh -c 'until [ -e measured -o $SLURM_PROCID = 0 ]; do sleep .1; done'")
    for tool in ("sstat", "sacct"):
        ask = f"{tool} -nP -j {j}.0 -o AveCPUFreq"
        ok(wait_for(lambda ask=ask: run(ask, c=c).out.strip() == "1.60G", 30, .3), tool, run(ask, c=c))
        open(shared("measured", c), "w").close()


main(asked, of_the_site, measured)
