#!/usr/bin/env python3
# SPDX-License-Identifier: Apache-2.0
"""acct_gather_energy/ipmi and xcc, with imitations of FreeIPMI's programs.  The lines of sensors are those of version 1.6."""
# own
# once
# takes 40
import os
import struct
import sys
import time

sys.path.insert(0, os.path.join(os.path.dirname(os.path.realpath(__file__)), "..", "lib"))
from sltest import DAEMONS, REL, fields, main, new_cluster, ok, run, sbatch, shared, site_program, skip, slurp, wait_for  # noqa: E402

SENSORS = """ids='.*'
for a; do case $a in --record-ids=*) ids=$(echo ${a#*=} | tr , '|'); esac; done
[ ! -e hang ] || sleep 100
grep -E "^($ids)," <<E
1,Inlet Temp,24.00,C,'OK'
2,PS1, in,120.00,W,'OK'
3,PS2 Power,110.00,W,'OK'
E"""
RAW = """case "$*" in
"0 2c 02 dc 01 00 00") echo "rcvd: 02 00 DC 2C 01 10 00 00 02 2C 01 00 00 00 00 E8 03 00 00 40 ";;
"0 3a 32 04 02 00 00 00") cat samples 2>/dev/null || head -1 counter; sed -i 1d counter;;
*) echo "rcvd: 02 C1 ";;
esac"""


class Node:
    def __init__(self):
        self.c = c = new_cluster(start=False, conf={"AcctGatherNodeFreq": "1", "JobAcctGatherFrequency": "1"})
        site_program("ipmi-sensors", SENSORS, c)
        site_program("ipmi-raw", RAW, c)
        c.start(nodes=[], clients=[REL], wait=0)
        c.start_node("c1", env={"PATH": shared("", c) + ":/usr/bin:/bin"})
        c.wait_idle(30, nodes=["c1"])

    def configure(self, kind, lines=""):
        self.c.write_conf(AcctGatherEnergyType=f"acct_gather_energy/{kind}")
        self.c.write_beside_conf("acct_gather.conf", f"EnergyIPMIFrequency=1\n{lines}\n")
        run("scontrol reconfigure", c=self.c)

    def watts(self):
        return fields(run("scontrol -o show node c1", c=self.c).out)["CurrentWatts"]

    def shows(self, watts, name):
        ok(wait_for(lambda: self.watts() == str(watts), 30), name, self.watts(), self.c.said("c1"))

    def logs(self, words, name):
        ok(wait_for(lambda: words in slurp(self.c.path("log", "slurmd-c1.log"))), name, self.c.said("c1"))

    def xcc(self, name, answers):
        with open(shared(name, self.c), "w") as f:
            f.writelines(f"rcvd: 32 00 {a.hex(' ').upper()} \n" for a in answers)


def step(node):
    began = time.monotonic()
    j = sbatch("-p normal -w c1 -o none", wrap="sleep 200", c=node.c)

    def joules():
        return int(run(f"sstat -nP -j {j}.batch -o ConsumedEnergyRaw", c=node.c).out.strip() or 0)
    ok(wait_for(lambda: joules() > 500, 30), "a step has energy")
    ok(joules() <= 230 * (time.monotonic() - began), "and no more than the node took in its time", joules())
    run(f"scancel {j}", c=node.c)


def boards():
    if DAEMONS != "ours":
        return skip("ipmi and xcc", "stock reads the board by a library")
    node = Node()
    node.configure("ipmi")
    node.shows(120, "by default the first sensor in watts")
    node.configure("ipmi", "EnergyIPMIPowerSensors=One=2;Node=2,3\nEnergyIPMIUsername=me")
    node.shows(230, "the sensors of Node are added up")
    node.logs("labels other than Node have no effect", "other labels are told of")
    node.logs("EnergyIPMIUsername has no effect", "and so are other keys")
    step(node)
    node.configure("ipmi", "EnergyIPMIPowerSensors=Node=DCMI")
    node.shows(300, "DCMI")
    node.configure("ipmi", "EnergyIPMIPowerSensors=Node=DCMI_ENHANCED")
    node.logs("it says: rcvd: 02 C1", "a board that refuses is in the log")
    node.configure("ipmi", "EnergyIPMIPowerSensors=Node=3,9")
    node.logs("it says: 3,PS2", "so is a sum that lacks a sensor")
    node.configure("ipmi", "EnergyIPMIPowerSensors=Node=$(id)")
    node.logs("needs Node= with", "and a list that is none")
    node.xcc("counter", (struct.pack("<HIHIH", 0, (-1000 + 800 * n) % 2**32, 0, 5000 + 2 * n, 0) for n in range(300)))
    node.configure("xcc")
    node.shows(400, "xcc with a counter, which wraps")
    node.xcc("samples", [struct.pack("<HI32x", 10, 4500)])
    node.shows(450, "xcc with samples")
    open(shared("hang", node.c), "w").close()
    node.configure("ipmi")
    node.shows(0, "a board that hangs: the node answers, and no old power is charged")


main(boards)
