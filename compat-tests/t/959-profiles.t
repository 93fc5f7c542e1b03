#!/usr/bin/env python3
# SPDX-License-Identifier: Apache-2.0
"""--profile into InfluxDB and HDF5, and a node's traffic in the accounts.  Counters of hardware are files of this test."""
# own
# once
# takes 50
# limit 400
import csv
import os
import sys

sys.path.insert(0, os.path.join(os.path.dirname(os.path.realpath(__file__)), "..", "lib"))
import sldbd  # noqa: E402
from slservers import HOST_RELEASE, Http  # noqa: E402
from slsys import Sys  # noqa: E402
from sltest import (DAEMONS, OURS, REL, check, has_plugin, like, main, new_cluster, ok, run, same, sbatch, shared, site_program,  # noqa: E402
                    slurp, wait_end, wait_for)

OF_TASKS = "CPUFrequency CPUTime CPUUtilization GPUMemMB GPUUtilization RSS VMSize Pages ReadMB WriteMB".split()
# After the first sample it takes 40 MB and half a second of a CPU, and writes 8 MB.
WORK = """exec perl -e 'sleep 2; vec($x, 40 << 20, 8) = 1; 1 while (times)[0] + (times)[1] < .5;
open F, ">/dev/null"; syswrite F, $x, 8 << 20; sleep 3'"""
WAIT = "until [ -e $SLURM_JOB_ID.end ]; do sleep .1; done"
MB = 1 << 20


class Site:
    """The node c1, with a power meter, two interfaces, an InfiniBand port and Lustre."""

    def __init__(self, kind, settings, **conf):
        self.c = c = new_cluster(start=False, conf={
            **sldbd.ACCT, "AcctGatherProfileType": f"acct_gather_profile/{kind}", "JobAcctGatherType": "jobacct_gather/linux",
            "JobAcctGatherFrequency": "task=1", "AcctGatherEnergyType": "acct_gather_energy/pm_counters", "MpiDefault": "none", **conf})
        self.settings, self.machine = settings, Sys(c, "c1")
        self.machine.put("cray/pm_counters/power", "200 W")
        self.machine.put("cray/pm_counters/energy", "5000 J")
        self.count(7)
        sldbd.accounted(c, "ours" if OURS else REL, nodes=(), before=self.serve)
        self.machine.start()
        c.wait_idle(60, nodes=["c1"])
        self.work = site_program("work", WORK, c)

    def serve(self):
        self.server = Http(self.c)
        self.write()

    def write(self, more=""):
        self.c.write_beside_conf("acct_gather.conf", self.settings.format(server=self.server.address, dir=shared("h5", self.c)) + more)

    def change(self, more):
        self.write(more)
        self.c.kill("c1")
        self.machine.start()
        ok(wait_for(lambda: run("srun -p normal -w c1 --profile=none true", c=self.c).rc == 0, 60), "the node has other settings")

    def count(self, n):
        """Each counter is n times a number of its own."""
        for name, number in {"rx_packets": 10, "tx_packets": 20, "rx_bytes": 3 * MB, "tx_bytes": 4 * MB}.items():
            for interface in ("eth7", "eth8", "other"):
                self.machine.put(f"class/net/{interface}/statistics/{name}", n * number)
        for name, number in {"rcv_packets": 1, "xmit_packets": 2, "rcv_data": 50, "xmit_data": 60}.items():
            self.machine.put(f"class/infiniband/mlx5_0/ports/2/counters/port_{name}", n * number)
        self.machine.put("kernel/debug/lustre/llite/scratch-ffff/stats",
                         f"snapshot_time 1.5 secs.nsecs\nread_bytes {n * 5} samples [bytes] 1 9 {n * 30 * MB} 81\n"
                         f"write_bytes {n * 6} samples [bytes] 1 9 {n * 40 * MB} 81\nread {n} samples [usecs] 1 9 99 81")

    def waiting(self, options):
        j = sbatch("-p normal -w c1 -n2 -o none", wrap=f"srun {options} sh -c 'echo up > $SLURM_JOB_ID.up; {WAIT}'", c=self.c, user="alice")
        slurp(shared(f"{j}.up", self.c), 30)
        return j

    def end(self, j):
        open(shared(f"{j}.end", self.c), "w").close()
        return wait_end(j, c=self.c)

    def lines(self, j, status=201):
        return [line for post in self.server.posts() if post["status"] == status for line in post["body"].splitlines() if f",job={j}," in line]

    def values(self, j, name, tags="step=0"):
        return [float(line.split()[1].removeprefix("value=")) for line in self.lines(j) if line.startswith(f"{name},host=c1,job={j},{tags} ")]

    def moved(self, command, j, *kinds):
        """Of each kind: the sums of what came in and went out."""
        said = run(f"{command} -nP --noconvert -j {j}.0 -o TRESUsageInTot,TRESUsageOutTot", c=self.c).out.strip()
        sides = [dict(pair.split("=") for pair in side.split(",") if pair) for side in said.split("|")]
        return [side.get(kind) for kind in kinds for side in sides]


def node_log(c):
    return slurp(c.path("log", "slurmd-c1.log"))


def work_shows(column, name):
    ok(.45 < sum(column("CPUTime")) < 1.5 and 7.9 < sum(column("WriteMB")) < 8.2 and 40000 < max(column("RSS")) < 70000 and
       0 < max(column("CPUUtilization")) < 130, name, {key: column(key) for key in OF_TASKS})


def influxdb():
    if not has_plugin("acct_gather_profile_influxdb"):
        return
    site = Site("influxdb", "ProfileInfluxDBHost={server}\nProfileInfluxDBDatabase=slurm\nProfileInfluxDBRTPolicy=week\nSysfsInterfaces=eth7,eth8\n"
                "ProfileInfluxDBUser=me\nProfileInfluxDBPass=secret\nProfileInfluxDBFrequency=1\nProfileInfluxDBTimeout=200\n",
                AcctGatherInterconnectType="acct_gather_interconnect/sysfs", AcctGatherFilesystemType="acct_gather_filesystem/lustre",
                AccountingStorageTRES="ic/sysfs,fs/lustre")
    c = site.c
    j = sbatch("-p normal -w c1 -n2 -o none --profile=task", wrap=f"srun {site.work}; srun --profile=none sleep 1", c=c)
    wait_end(j, 60, c)
    same({line.split()[0] for line in site.lines(j)},
         {f"{name},host=c1,job={j},{tags}" for name in OF_TASKS for tags in ("step=0,task=0", "step=0,task=1", "step=4294967291,task=0")},
         "--profile=task: series of the script and of each task, but for a step with --profile=none")
    work_shows(lambda name: site.values(j, name, "step=0,task=1"), "they show what a task has done")
    same({(p["path"], p["headers"]["Authorization"]) for p in site.server.posts()},
         {("/write?db=slurm&precision=s&rp=week", "Basic bWU6c2VjcmV0")}, "database, policy and user")
    of_the_node(site)
    if OURS:
        troubles(site)
    site.change("ProfileInfluxDBDefault=Task\nProfileInfluxDBFlags=grouped_fields\nProfileInfluxDBExtraTags=user,cluster\n")
    j = sbatch("-p normal -w c1 -o none", wrap="sleep 2", c=c, user="alice")
    like(wait_for(lambda: site.lines(j), 30)[0],
         rf"^task,cluster=linux,host=c1,job={j},step=batch,task=0,user=alice CPUFrequency=\d+i,CPUTime=[-\d.e]+,.*,WriteMB=[-\d.e]+ \d{{10}}$",
         "ProfileInfluxDBDefault, grouped_fields and further tags")
    c.stop()


def of_the_node(site):
    j = site.waiting("--profile=energy,lustre,network --acctg-freq=energy=1,filesystem=1,network=1")
    ok(wait_for(lambda: 200 in site.values(j, "Power") and site.values(j, "Reads") and site.values(j, "InMB")), "series of the node", site.lines(j))
    site.count(9)
    ok(wait_for(lambda: [site.values(j, name)[-1] for name in ("Reads", "ReadMB", "Writes", "WriteMB")] == [10, 60, 12, 80]), "Lustre", site.lines(j))
    if OURS:    # stock before 26.05.6 takes bytes for packets, and packets for bytes
        ok(wait_for(lambda: [sum(site.values(j, name)) for name in ("PacketsIn", "PacketsOut", "InMB", "OutMB")] == [40, 80, 12, 16]),
           "SysfsInterfaces", site.lines(j))
    want = [*([str(24 * MB), str(32 * MB)] if OURS else ["160", "320"]), "120", "160"]       # stock before 26.05.6 counts packets, twice
    same(site.moved("sstat", j, "ic/sysfs", "fs/lustre"), want, "sstat has the node's bytes and megabytes for each of two tasks")
    site.end(j)
    ok(wait_for(lambda: site.moved("sacct", j, "ic/sysfs", "fs/lustre") == want, 30), "and so has sacct", site.moved("sacct", j, "ic/sysfs"))
    same([line for line in site.lines(j) if "task=" in line], [], "what nobody asked for is not sent")


def troubles(site):
    site.server.answer(503)
    j = site.waiting("--profile=task --mpi=pmi2")
    refused = wait_for(lambda: site.lines(j, 503))
    site.server.answer()
    ok(wait_for(lambda: set(refused) <= set(site.lines(j))), "a server that was away gets the samples later")
    like(node_log(site.c), "samples are kept for later: HTTP 503", "the node's log tells of it")
    site.server.answer(502, f"job={j},", delay=150)
    wait_for(lambda: site.lines(j, 502))
    same(site.end(j), "COMPLETED", "a server that hangs holds up no job")
    j = run("srun -p normal -w c1 --profile=task printenv SLURM_JOB_ID", c=site.c).out.strip()
    ok(wait_for(lambda: site.values(j, "RSS", "step=0,task=0")), "the samples of a short step are sent after its end")


def extracted(c, j, series):
    """The rows that sh5util gets from the job's files."""
    how = {"c": c, "rel": HOST_RELEASE if OURS else REL, "user": "alice"}
    if not os.path.exists(shared(f"{j}.h5", c)):
        check(f"sh5util -j {j} -o {j}.h5", "sh5util merges the files", err=None, **how)
    run(f"sh5util -j {j} -i {j}.h5 -E -l Node:TimeSeries -s {series} -o {series}.csv", **how)
    return list(csv.DictReader(slurp(shared(f"{series}.csv", c)).splitlines()))


def hdf5():
    if not has_plugin("acct_gather_profile_hdf5"):
        return
    site = Site("hdf5", "ProfileHDF5Dir={dir}\nProfileHDF5Default=Task,Energy\n")
    c, own = site.c, shared("h5/alice", site.c)
    j = sbatch("-p normal -w c1 -o none --acctg-freq=energy=1", wrap=f"srun {site.work}", c=c, user="alice")
    wait_end(j, 60, c)
    same(sorted(os.listdir(own)), [f"{j}_0_c1.h5", f"{j}_batch_c1.h5"], "a file for each step and node")
    same(run(f"stat -c %U:%a {own}", c=c).out, "alice:700\n", "in a directory of the user's")
    rows = [row for row in extracted(c, j, "Tasks") if row["Step"] == "0"]
    same(list(rows[0])[-12:], ["ElapsedTime", "EpochTime", *OF_TASKS], "the columns of a task")
    work_shows(lambda name: [float(row[name]) for row in rows], "they show what it has done")
    same(extracted(c, j, "Energy")[-1]["Power"], "200", "the node's power")
    if OURS:
        in_the_way(c, own, int(j) + 1)
    c.stop()


def in_the_way(c, own, next_job):
    target = site_program("of-root", "", c)
    before = slurp(target)
    os.symlink(target, f"{own}/{next_job}_0_c1.h5")
    r = run("srun -p normal -w c1 echo ran", c=c, user="alice")
    same((r.rc, r.out, slurp(target)), (0, "ran\n", before), "the file is written with the user's rights, and the step runs without it")
    like(r.err, "--profile has failed on c1", "which the user is told")
    like(node_log(c), r"cannot write \S+\.h5: Permission denied", "and the log says why")


def infiniband():
    """Not of stock, which asks the adapter itself."""
    site = Site("none", "InfinibandOFEDPort=2\n", AcctGatherInfinibandType="acct_gather_infiniband/ofed", AccountingStorageTRES="ic/ofed")
    j = site.waiting("")
    site.count(9)
    same(site.moved("sstat", j, "ic/ofed"), ["800", "960"], "the bytes of an InfiniBand port")
    site.count(1)
    same(site.moved("sstat", j, "ic/ofed"), ["1200", "1440"], "also when its counters are cleared")
    site.end(j)
    site.change("InterconnectOFEDPort=1\n")
    like(node_log(site.c), "ofed measures nothing here until .*/ports/1/", "a port that is not there is logged")
    site.c.stop()


main(influxdb, hdf5, *[infiniband] * (DAEMONS == "ours"))
