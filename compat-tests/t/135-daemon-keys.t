#!/usr/bin/env python3
# SPDX-License-Identifier: Apache-2.0
"""Keys of slurm.conf about the daemons themselves: where they listen and log, and how they count memory."""
# own
# once
import functools
import os
import re
import signal
import socket
import sys
import threading

sys.path.insert(0, os.path.join(os.path.dirname(os.path.realpath(__file__)),
                                "..", "lib"))
import sldbd  # noqa: E402
from sltest import *  # noqa: E402,F403
import slcluster  # noqa: E402

# Two tasks map the same 120 MB.
MAPS = """import mmap, time
m = mmap.mmap((f := open("big", "r+b")).fileno(), 0)
sum(m[i] for i in range(0, len(m), 4096))
print("mapped", flush=True)
time.sleep(100)"""


def one_node(c):
    c.start(nodes=["c1"], clients=[REL])
    return c


def connects(c, address, port):
    return not run(["bash", "-c", f": <>/dev/tcp/{address}/{port}"], c=c).rc


def addresses():
    keys = ["CommunicationParameters"] + ([] if STOCK else ["TopologyParam"])
    for key, (word, own, other) in ((k, w) for k in keys for w in (("NoCtldInAddrAny", 6817, 6818), ("NoInAddrAny", 6818, 6817))):
        c = one_node(new_cluster(start=False, resolve=True, conf={key: word}))
        same([connects(c, slcluster.ADDR["a"], own), connects(c, "127.0.0.1", own), connects(c, "127.0.0.1", other)], [True, False, True],
             f"{key}={word}: port {own} alone is closed on other addresses")
        check("srun -p normal -w c1 hostname", f"{word}: jobs run", out="c1\n", c=c)


def http():
    if STOCK:
        return
    c = one_node(new_cluster(start=False))
    ask = ["bash", "-c", r"exec 3<>/dev/tcp/127.0.0.1/6817; printf 'GET /healthz HTTP/1.0\r\n\r\n' >&3; head -1 <&3"]
    like(run(ask, c=c).out, "^HTTP/", "slurmctld answers HTTP")
    c.write_conf(CommunicationParameters="disable_http")
    check("scontrol reconfigure", out="", c=c)
    same(run(ask, c=c).out, "", "disable_http: not any more")


def node_probes():
    if STOCK and VER < (25, 11):
        return
    c = one_node(new_cluster(start=False))

    def status(path, header="Accept: */*"):
        ask = rf"exec 3<>/dev/tcp/127.0.0.1/6818; printf 'GET {path} HTTP/1.1\r\n' >&3; sleep .1; printf 'Host: c1\r\n{header}\r\n\r\n' >&3; head -1 <&3"
        return run(["bash", "-c", ask], c=c).out[9:12]
    for path, want in {"/livez": "204", "/healthz": "204", "/readyz": "204", "/readyz?verbose": "200", "/": "200", "/livez/more": "404"}.items():
        same(status(path), want, f"slurmd answers {path}")
    if OURS:
        same(status("/livez", "X: " + "x" * 9000), "", "but no request beyond 8 KB")
        same(status("/livez", "X: " + r"\0" * 9000), "", "be it of NUL bytes")
    c.write_conf(CommunicationParameters="disable_http")
    check("scontrol reconfigure", out="", c=c)
    ok(wait_for(lambda: not status("/livez").isdigit()), "nor any with disable_http")


def first_health_check():
    for conf in ({"HealthCheckInterval": "300"}, *[{"HealthCheckNodeState": "START_ONLY"}] * (VER >= (25, 11))):
        c = new_cluster(start=False, conf={"HealthCheckProgram": "{dir}/shared/check", **conf})
        with open(shared("check", c), "w") as f:
            f.write("#!/bin/sh\nsleep 3; echo checked >$0.out\n")
        os.chmod(shared("check", c), 0o755)
        one_node(c)
        check("srun -p normal -w c1 cat check.out", f"{conf}: no job runs before the first health check is over", out="checked\n", c=c)


def signals():
    if STOCK and VER < (25, 5):
        return
    c = one_node(new_cluster(start=False))
    j = sbatch("-p normal -w c1 -o none", wrap="echo $PPID >stepd; until [ -e go ]; do sleep .1; done", c=c)
    for pid in (int(slurp(shared("stepd", c), 20)), c.pid("c1"), c.pid("slurmctld")):
        os.kill(pid, signal.SIGPROF)
    for number in (signal.SIGALRM, signal.SIGXCPU):
        os.kill(c.pid("slurmctld"), number)
    open(shared("go", c), "w").close()
    same((wait_end(j, 20, c), bool(c.pid("c1"))), ("COMPLETED", True), "daemons live on after SIGPROF and its like")


def step_records():
    if STOCK:
        return
    c = one_node(new_cluster(start=False, conf={**sldbd.ACCT, "AccountingStorageParameters": "max_step_records=2"}))
    j = sbatch("-p normal -w c1 -o none", wrap="srun true; srun true; srun true", c=c)
    wait_for(lambda: "COMPLETED" in run(f"sacct -Xn -j {j} -o state", c=c).out)
    same(run(f"sacct -nP -j {j} -o jobid", c=c).out.split(), [j, f"{j}.batch", f"{j}.0", f"{j}.1"], "max_step_records")


def syslog_of(c):
    """The cluster's daemons get a /dev of their own; returns the growing list of what they send to /dev/log."""
    own, real, lines = c.path("dev-own"), c.path("dev-real"), []
    os.mkdir(own)
    os.mkdir(real)
    for name in set(os.listdir("/dev")) - {"log"}:
        os.symlink(f"{real}/{name}", f"{own}/{name}")
    log = socket.socket(socket.AF_UNIX, socket.SOCK_DGRAM)
    log.bind(f"{own}/log")
    os.chmod(f"{own}/log", 0o666)
    threading.Thread(target=lambda: [lines.append(line.decode()) for line in iter(lambda: log.recv(9000), b"")], daemon=True).start()
    c.spawn = functools.partial(c.spawn, binds=(("/dev", real), (own, "/dev")))
    return lines


def syslog():
    c = new_cluster(start=False, conf={"SlurmctldSyslogDebug": "info", "SlurmdSyslogDebug": "debug"})
    lines = syslog_of(c)
    wait_end(sbatch("-p normal -w c1 -o none", wrap="true", c=one_node(c)), c=c)
    for name, pattern in (("slurmctld", r"<30>.* slurmctld\[\d+\]: .*JobId="), ("slurmd", r" slurmd\S*\[\d+\]: "), ("slurmstepd", r" slurmstepd\[")):
        ok(wait_for(lambda: re.search(pattern, "\n".join(lines))), f"{name} logs to syslog", lines[-9:])
    same([line for line in lines if re.match(r"<31>.* slurmctld\[", line)], [], "up to the level that is set")


def restart():
    if STOCK:
        return
    c = one_node(new_cluster(start=False, conf={"SlurmctldParameters": "reconfig_on_restart"}))
    c.write_conf(SlurmdLogFile="{dir}/log/anew.log")
    c.kill("slurmctld")
    c.start_ctld()
    ok(wait_for(lambda: os.path.exists(c.path("log", "anew.log")), 30), "reconfig_on_restart: the node reads slurm.conf")


def memory():
    for word, least, most in ((None, 120, 170), ("UsePss", 55, 100), ("NoShared", 1, 40)):
        c = one_node(new_cluster(start=False, conf={"JobAcctGatherType": "jobacct_gather/linux", "JobAcctGatherParams": word,
                                                    "JobAcctGatherFrequency": "1"}))
        with open(shared("big", c), "wb") as f:
            f.truncate(120 << 20)
        with open(shared("maps.py", c), "w") as f:
            f.write(MAPS)
        j = sbatch("-p normal -w c1 -n2 -o out", wrap=f"srun {sys.executable} maps.py", c=c)
        ok(wait_for(lambda: slurp(shared("out", c)).count("mapped") == 2, 60), "two tasks share a file's pages", slurp(shared("out", c)))

        def megabytes():
            number, unit = re.match(r"(\d*)(K?)", run(f"sstat -nP --noconvert -o AveRSS -j {j}.0", c=c).out).groups()
            return int(number or 0) >> (10 if unit else 20)
        ok(wait_for(lambda: least <= megabytes() <= most, 20), f"JobAcctGatherParams={word}: each has {least} to {most} MB", megabytes())
        run(f"scancel {j}", c=c)


main(addresses, http, node_probes, first_health_check, signals, step_records, syslog, restart, memory)
