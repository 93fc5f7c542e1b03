#!/usr/bin/env python3
# SPDX-License-Identifier: Apache-2.0
"""AcctGatherEnergyType: nodes show their power, and steps and jobs the energy that their nodes have taken."""
# own
# takes 30
import os
import sys

sys.path.insert(0, os.path.join(os.path.dirname(os.path.realpath(__file__)), "..", "lib"))
import sldbd  # noqa: E402
from slsys import Sys  # noqa: E402
from sltest import *  # noqa: E402,F403

WATTS = {"c1": 200, "c2": 300}
WAIT = "until [ -e $SLURM_JOB_ID.end ]; do sleep .1; done"


class Site:
    def __init__(self, **conf):
        self.c = c = new_cluster(start=False, conf={**sldbd.ACCT, "AcctGatherEnergyType": "acct_gather_energy/pm_counters", "AcctGatherNodeFreq": "1",
                                                    "JobAcctGatherType": "jobacct_gather/linux", "JobAcctGatherFrequency": "1", **conf},
                                 part_lines="PartitionName=all Nodes=c[1-2]\n")
        self.machines, self.joules = {node: Sys(c, node) for node in WATTS}, 5000000
        self.take(0)
        sldbd.accounted(c, "ours" if OURS else REL, nodes=())
        for node, machine in self.machines.items():
            machine.put("cray/pm_counters/power", f"{WATTS[node]} W")
            machine.start()
        c.wait_idle(60, nodes=list(WATTS))

    def take(self, joules):
        """Each node takes so much."""
        self.joules += joules
        for machine in self.machines.values():
            machine.put("cray/pm_counters/energy", f"{self.joules} J")

    def energy(self, command, what):
        said = run(f"{command} -nP -j {what} -o JobID,ConsumedEnergyRaw", c=self.c).out
        return {name.partition(".")[2]: joules for name, joules in (line.split("|") for line in said.splitlines())}

    def job(self, end):
        """A job of both nodes with one step, in which they take 700 J each."""
        j = sbatch("-N2 -p all -o none", wrap=f"srun sh -c 'echo up > $SLURM_JOB_ID.$SLURM_NODEID; {WAIT}'", c=self.c)
        ok(all(slurp(shared(f"{j}.{n}", self.c), 30) for n in range(2)), "a step runs")
        run(f"sstat -a -j {j}", c=self.c)       # stock begins to count when it first looks
        self.take(700)
        ok(wait_for(lambda: self.energy("sstat", f"{j}.0") == {"0": "1400"}), "sstat", self.energy("sstat", f"{j}.0"))
        run(["sh", "-c", end.format(j)], c=self.c)
        wait_end(j, c=self.c)
        return j

    def booked(self, j, want, name):
        ok(wait_for(lambda: self.energy("sacct", j) == want, 30), name, self.energy("sacct", j))


def of_steps():
    site = Site()

    def watts():
        return {node: int(fields(run(f"scontrol -o show node {node}", c=site.c).out)["CurrentWatts"]) for node in WATTS}
    ok(wait_for(lambda: watts() == WATTS, 40), "CurrentWatts", watts())
    site.machines["c1"].put("cray/pm_counters/power", "250 W")
    ok(wait_for(lambda: watts()["c1"] == 250, 40), "AcctGatherNodeFreq", watts())
    site.booked(site.job("touch {}.end"), {"": "1400", "batch": "700", "0": "1400"}, "a job has what its steps have, without the script")
    if OURS:
        site.booked(site.job("scancel {}"), {"": "1400", "batch": "700", "0": "1400"}, "also when they end after it")
        j = site.job("touch {}.end")
        site.c.kill("slurmctld")
        site.c.start_ctld()
        ok(wait_for(lambda: ",energy=1400," in run(f"scontrol show job {j}", c=site.c).out),
           "it is among its resources, also after a restart", job(j, site.c))


def with_extern():
    site = Site(PrologFlags="Contain")
    site.booked(site.job("touch {}.end"), {"": "1400", "batch": "700", "extern": "1400", "0": "1400"}, "with an extern step, what that has")


main(of_steps, *[with_extern] * OURS)
