#!/usr/bin/env python3
# SPDX-License-Identifier: Apache-2.0
"""keepalivetime and its relatives: a quiet step probes the connection to its srun, and notices when that machine is gone."""
# own
# once
# takes 12
import os
import subprocess
import sys

sys.path.insert(0, os.path.join(os.path.dirname(os.path.realpath(__file__)), "..", "lib"))
from sltest import ADDR, OURS, main, new_cluster, ok, popen, run, skip, wait_for  # noqa: E402


def probes():
    if not OURS:
        return skip("keepalivetime", "under Slurm only srun probes")
    c = new_cluster(start=False, conf={"SrunPortRange": "61000-61099"})
    c.start(nodes=["c3"])

    def on(host, *argv):
        return subprocess.run(["ip", "netns", "exec", c.netns(host), *argv], capture_output=True, text=True, check=True).stdout

    def connections():
        return on("b", "ss", "-Htno", "state", "established", "dport ge :61000")

    def step(**keys):
        run("scancel --me", c=c)
        c.write_conf(**keys)
        c.kill("c3")
        run("scontrol reconfigure", c=c)
        c.start_node("c3")
        wait_for(lambda: not connections())
        srun = popen(["srun", "-pnormal", "-wc3", "sh", "-c", "echo; sleep 100"], c=c, stdout=subprocess.PIPE, stderr=subprocess.DEVNULL)
        srun.stdout.readline()
    step()
    ok(connections() and "keepalive" not in connections(), "no probes unless they are asked for", connections())
    step(KeepAliveTime="590")
    ok(wait_for(lambda: "keepalive,9min" in connections()), "KeepAliveTime", connections())
    step(CommunicationParameters="keepalivetime=1,keepaliveinterval=3,keepaliveprobes=1")
    ok(wait_for(lambda: "keepalive" in connections()), "keepalivetime")
    on("a", "ip", "route", "add", "blackhole", ADDR["b"])
    ok(wait_for(lambda: not connections(), 20), "keepaliveinterval, keepaliveprobes: an srun that is cut off is given up", connections())
    on("a", "ip", "route", "del", "blackhole", ADDR["b"])
    run("scancel --me", c=c)


main(probes)
