#!/usr/bin/env python3
# SPDX-License-Identifier: Apache-2.0
"""jobcomp/mysql: ended jobs are rows of a table, which sacct -c shows."""
# own
# takes 30
import os
import subprocess
import sys

sys.path.insert(0, os.path.join(os.path.dirname(os.path.realpath(__file__)), "..", "lib"))
import sldbd  # noqa: E402
from sltest import ADDR, OURS, REL, main, new_cluster, ok, run, same, sbatch, slurp, wait_end, wait_for  # noqa: E402

PORT = "3316"


class Site:
    def __init__(self):
        self.c = c = new_cluster(start=False, conf={"JobCompType": "jobcomp/mysql", "JobCompLoc": "ended", "JobCompHost": ADDR["a"],
                                                    "JobCompPort": PORT, "JobCompUser": "writer", "JobCompPass": "secret"})
        os.mkdir(c.path("trusted"))
        self.key, self.cert = c.path("key.pem"), c.path("trusted", "cert.pem")
        subprocess.run(["openssl", "req", "-x509", "-newkey", "rsa:2048", "-nodes", "-subj", "/CN=db", "-addext", f"subjectAltName=IP:{ADDR['a']}",
                        "-keyout", self.key, "-out", self.cert], check=True, capture_output=True)
        subprocess.run(["openssl", "rehash", c.path("trusted")], check=True)
        os.chmod(self.key, 0o644)
        c.net_up()
        self.server = sldbd.Dbd(c, REL)
        self.server.make_db()
        self.start()
        self.sql(f"grant all on ended.* to writer@'{ADDR['a']}' identified by 'secret'")
        if not OURS:    # newer libraries want TLS when stock connects a second time
            self.sql("create database ended")
        c.start(nodes=["c1", "c3"], clients=[REL])

    def start(self, *more):
        self.server.start_db([f"--port={PORT}", "--skip-name-resolve", *more])

    def sql(self, text):
        return subprocess.run(["mariadb", "--no-defaults", f"--socket={self.server.sock}", "-uroot", "-Nre", text], capture_output=True, text=True).stdout

    def ended(self, *options, wrap="true"):
        j = sbatch(["-p", "normal", "-o", "none", *options], wrap=wrap, c=self.c, user="alice")
        wait_end(j, c=self.c)
        return j

    def row(self, j, columns):
        return wait_for(lambda: self.sql(f"select concat_ws('|', {columns}) from ended.jobcomp_table where jobid={j}").strip(), 40)

    def logs(self, words, name):
        ok(wait_for(lambda: words in slurp(self.c.path("log", "slurmctld.log")), 40), name, self.c.said("slurmctld"))


def rows(site):
    j = site.ended("-J", "it's", "-N2", "-n3", "-t90", wrap="exit 1")
    same(site.row(j, "uid, user_name, gid, group_name, name, state, `partition`, timelimit, nodelist, nodecnt, proc_cnt"),
         "20001|alice|20001|alice|it's|5|normal|90|c[1,3]|2|3", "a job's row")
    same(site.row(j, "endtime >= starttime, unix_timestamp() - starttime < 600"), "1|1", "and its times")
    r = run("sacct -canP -o jobid,jobname,state,nodelist", c=site.c)
    same(r.out, f"{j}|it's|FAILED|c[1,3]\n", "sacct -c", r)
    held = sbatch("-H", wrap="true", c=site.c)
    run(f"scancel {held}", c=site.c)
    same(site.row(held, "state, timelimit"), "4|UNLIMITED", "a job that never ran, after sacct has altered the table")


def trouble(site):
    c, name = site.c, "\\'); drop table jobcomp_table; -- "
    same(site.row(site.ended("-J", name + "x" * 400), "name"), (name + "x" * 400)[:255], "a name is text, and is cut to its column")
    c.kill("mariadbd", wait=60)
    j = site.ended()
    site.logs("jobcomp/mysql: records wait", "the log tells of a server that is away")
    c.kill("slurmctld")
    site.start(f"--ssl-key={site.key}", f"--ssl-cert={site.cert}", f"--ssl-ca={site.cert}", "--tls-version=TLSv1.2")
    site.sql(f"alter user writer@'{ADDR['a']}' require subject '/CN=db' and cipher 'ECDHE-RSA-AES128-GCM-SHA256'")
    c.start_ctld()
    site.logs("Access denied", "and of one that refuses")
    for trust in (f"SSL_CA={site.cert}", f"SSL_CAPATH={c.path('trusted')}"):
        c.write_conf(AccountingStorageParameters=f"SSL_KEY={site.key},SSL_CERT={site.cert},SSL_CIPHER=ECDHE-RSA-AES128-GCM-SHA256,{trust}")
        run("scontrol reconfigure", c=c)
        same(site.row(site.ended(), "state"), "3", f"a row goes by TLS with {trust.split('=')[0]}", c.said("slurmctld"))
    same(site.row(j, "state"), "3", "the row that had to wait is there")


def table():
    site = Site()
    rows(site)
    if OURS:            # stock loses what the server does not take
        trouble(site)


main(table)
