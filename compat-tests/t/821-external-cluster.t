#!/usr/bin/env python3
# SPDX-License-Identifier: Apache-2.0
"""AccountingStorageExternalHost: a cluster with accounts of its own is reached by -M from another.  Either side may be Slurm's."""
# own
# takes 40
import atexit
import os
import shutil
import sys

sys.path.insert(0, os.path.join(os.path.dirname(os.path.realpath(__file__)), "..", "lib"))
import sldbd  # noqa: E402
from sltest import ADDR, DAEMONS, OURS, REL, VER, check, like, main, new_cluster, ok, run, rx, same, slurp, wait_for  # noqa: E402

OWN_PORT = "7829"


def listed(c):
    return run("sacctmgr -nP list cluster other format=ControlPort,Flags", c=c).out


def namesake(home, other):
    check("sacctmgr -i add cluster other", out=None, c=home)
    other.start_ctld()
    ok(wait_for(lambda: "external cluster" in slurp(other.path("log", "slurmctld.log")), 30), "the name of a cluster that is at home there is refused")
    same(listed(home)[:2], "0|", "and that cluster gets no address")
    other.kill("slurmctld")
    check("sacctmgr -i delete cluster other", out=None, c=home)


def visit(service, guest):
    name = f"service {service}, controller {guest}"
    home = new_cluster(conf=sldbd.ACCT, start=False)
    dbd = sldbd.accounted(home, service, nodes=["c1"])
    other = sldbd.second(home, "other", guest, **sldbd.ACCT, AccountingStoragePort=OWN_PORT, AccountingStorageExternalHost=f"{ADDR['a']}:6819")
    atexit.register(shutil.rmtree, other.dir, ignore_errors=True)
    own = sldbd.Dbd(other, "ours")
    own.conf = f"DbdPort={OWN_PORT}\nLogTimeFormat=rfc5424_us\nParameters=PreserveCaseAll\n"
    own.start()
    like(slurp(other.path("log", "slurmdbd.log")), r"^\[[-\dT:]+\.\d{6}[-+]\d\d:\d\d\] ", "LogTimeFormat of slurmdbd.conf")
    like(slurp(other.path("log", "slurmdbd.log")), "StoragePass belongs to MySQL", "what slurmdbd has said before it opened its log is in there")
    if VER >= (26, 5):      # earlier clients write the name of a resource small
        run("sacctmgr -i add resource name=MatLab server=flex count=1 type=license", c=other)
        check("sacctmgr -nP list resource format=Name", "PreserveCaseAll keeps capitals", out="MatLab\n", c=other)
    if OURS:            # stock does not notice a refusal by stock
        namesake(home, other)
    other.start_ctld()
    ok(wait_for(lambda: rx(r"7817\|.*External").match(listed(home)), 40), f"{name}: the cluster is known as an external one", listed(home))
    check("sinfo -h -M other -o %P", out=rx(r"^other\*$"), c=home)
    check("sacctmgr -nP list assoc cluster=other", "it has no associations there", out="", c=home)
    check("sacctmgr -i add qos foreign", out=None, c=home)
    ok("foreign" not in run("scontrol show assoc_mgr flags=qos", c=other).out, "and is not told of that service's QOS")
    if service == "ours":
        check("sacctmgr -i add account phys", "accounts are added beside it", out=None, c=home)
    if guest == "ours":
        home.kill("slurmdbd")
        dbd.start_dbd()
        ok(wait_for(lambda: slurp(other.path("log", "slurmctld.log")).count("registered with the external") > 1, 40), "it registers again after an outage")
    other.kill("slurmctld")
    ok(wait_for(lambda: listed(home).startswith("0|")), "its address goes with the controller", listed(home))
    home.stop()


def both_ways():
    visit(REL, DAEMONS)
    if OURS:
        visit("ours", REL)


main(both_ways)
