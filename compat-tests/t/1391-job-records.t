#!/usr/bin/env python3
# SPDX-License-Identifier: Apache-2.0
"""JobCompType=jobcomp/elasticsearch, kafka and lua: what they are told of jobs, and that no trouble of theirs loses a record."""
# own
# once
# takes 50
# limit 400
import base64
import json
import os
import signal
import sqlite3
import subprocess
import sys
import time

sys.path.insert(0, os.path.join(os.path.dirname(os.path.realpath(__file__)), "..", "lib"))
import slctlds  # noqa: E402
import sldbd  # noqa: E402
from slservers import Http, Kafka  # noqa: E402
from sltest import (ADDR, OURS, REL, has_plugin, job, like, main, new_cluster, ok, popen, run, same, sbatch, shared, skip,  # noqa: E402
                    slurp, wait_end, wait_for, wait_state)

SCRIPT = '#!/bin/sh\n\t# "Grüße"\nsleep 1; exit 3\n'
LUA = """
function slurm_jobcomp_log_record(job)
    if job.name == "faulty" then error("a fault of the script") end
    if job.name == "slow" then os.execute("timeout 60 sh -c 'until [ -e DIR/go ]; do sleep .1; done'") end
    local f = io.open("DIR/records", "a")
    f:write(string.format("%s %s %d %d %s %s %s %d\\n", job.name, job.account, job.job_state % 32768, job.exit_code, tostring(job.nodes),
                          job.tres_req_str, job.std_out, #job.script))
    f:close()
    job.admin_comment = "seen " .. job.name
    slurm.log_info("recorded %s", job.name)
    return slurm.SUCCESS
end
"""


def accounts_add(c):
    for order in ("add cluster linux", "add account science", "add account phys parent=science", "add user alice account=phys"):
        run(f"sacctmgr -i {order}", c=c)


def site(prepare):
    """With accounts and the node c1.  prepare(c) returns further keys of slurm.conf."""
    c = new_cluster(start=False, conf={**sldbd.ACCT, "Licenses": "cad:4", "AccountingStorageTRES": "license/cad"})

    def before():
        accounts_add(c)
        c.write_conf(**prepare(c))
    sldbd.accounted(c, "ours" if OURS else REL, nodes=["c1"], before=before)
    return c


def configure(c, **keys):
    c.write_conf(**keys)
    run("scontrol reconfigure", c=c)


def cancelled(c, *names):
    for name in names:
        run(["scancel", sbatch(["-H", "-p", "normal", "-J", name], wrap="true", c=c)], c=c)


def failed(c):
    j = sbatch("-p normal -J first -n2 -t5 --mem=100 -L cad:2 --comment=hello -x c2 -o out", script=SCRIPT, c=c, user="alice")
    wait_end(j, c=c)
    return j


def logs(c, words, name):
    ok(wait_for(lambda: words in slurp(c.path("log", "slurmctld.log")), 20), name, c.said("slurmctld"))


def crash(c):
    c.kill("slurmctld", 9)
    c.start_ctld()


def document_is_whole(c, d, j):
    want = {"jobid": int(j), "job_name": "first", "username": "alice", "groupname": "alice", "state": "FAILED", "exit_code": "3:0",
            "derived_ec": "0:0", "nodes": "c1", "total_cpus": 2, "total_nodes": 1, "ntasks": 2, "cpus_per_task": 1, "time_limit": 300,
            "partition": "normal", "account": "phys", "parent_accounts": "/root/science/phys/phys", "cluster": "linux", "qos": "normal",
            "excluded_nodes": "c2", "container": None, "failed_node": None, "het_job_id": 0, "comment": "hello", "script": SCRIPT,
            "tres_alloc": "cpu=2,mem=100M,node=1,billing=2,license/cad=2", "tres_req_raw": "1=2,2=100,4=1,5=2,1001=2"}
    shown = job(j, c, env={"TZ": "UTC"})
    want.update({"@submit": shown["SubmitTime"], "@start": shown["StartTime"], "@end": shown["EndTime"]})
    same({key: d.get(key, "missing") for key in want}, want, "the document of a job")
    ok(d["elapsed"] >= 1 and abs(d["cpu_hours"] * 3600 - 2 * d["elapsed"]) < .01, "its time", d)


def indexed(server):
    return [json.loads(p["body"]) for p in server.posts() if p["status"] == 201]


def arrive(documents, names, name):
    """These are the last, in this order, and came once."""
    wait_for(lambda: names[-1] in [d["job_name"] for d in documents()], 45)
    got = [d["job_name"] for d in documents()]
    same((got[-len(names):], len(got)), (names, len(set(got))), name)


def elasticsearch():
    if not has_plugin("jobcomp_elasticsearch"):
        return

    def prepare(c):
        c.server = Http(c)
        return {"JobCompType": "jobcomp/elasticsearch", "JobCompLoc": f"http://elastic:secret@{c.server.address}/slurm/_doc",
                "JobCompParams": "send_script,send_comment"}
    c = site(prepare)
    j = failed(c)
    post = wait_for(c.server.posts, 45)[0]
    same((post["path"], post["headers"]["Content-Type"], base64.b64decode(post["headers"]["Authorization"].split()[1])),
         ("/slurm/_doc", "application/json", b"elastic:secret"), "it is posted to JobCompLoc")
    document_is_whole(c, indexed(c.server)[0], j)
    if OURS:
        troubles(c, c.server)
        certificates(c)
    c.stop()


def troubles(c, server):
    def then(names, name):
        arrive(lambda: indexed(server), names, name)
    configure(c, JobCompParams="flush_timeout=3000")
    cancelled(c, '"},\\\udcff\n')
    then(['"},\\\ufffd\n'], "a name stays text, also where it is not UTF-8")
    ok("script" not in indexed(server)[-1], "without send_script there is no script")

    server.answer(503)
    cancelled(c, "a", "b")
    logs(c, "records wait in StateSaveLocation: HTTP 503", "the log tells of a server that is away")
    server.answer()
    then(["a", "b"], "which gets all when it is back")

    server.answer(400, "misfit")
    cancelled(c, "misfit", "c")
    then(["c"], "a document that is refused holds up no other")
    logs(c, "refused, and kept for later", "and is in the log")
    spool = sqlite3.connect(f"file:{c.path('state', 'jobcomp.db')}?mode=ro", uri=True)
    ok(wait_for(lambda: spool.execute("SELECT count(*) FROM document").fetchall() == [(1,)]), "it alone stays in the spool")
    spool.close()
    server.answer()
    crash(c)
    then(["c", "misfit"], "what waits outlives a crash")

    server.answer(delay=2.3)
    cancelled(c, "late")
    wait_for(lambda: indexed(server)[-1]["job_name"] == "late")
    server.answer()
    c.kill("slurmctld")
    c.start_ctld()
    cancelled(c, "d")
    then(["late", "d"], "flush_timeout: at the end an answer is waited for, and nothing comes twice")

    server.answer(delay=.1)
    array = sbatch("-H -p normal -J many -a 1-40", wrap="true", c=c)
    for task in range(1, 41):
        run(f"scontrol update jobid={array}_{task} jobname=task{task}", c=c)
    configure(c, JobCompParams=None)
    run(f"scancel {array}", c=c)
    configure(c)
    cancelled(c, "e")
    then(["e"], "nor does a reconfigure in the middle of many repeat one")
    same(sum(d["job_name"].startswith("task") for d in indexed(server)), 40, "or leave one out")

    server.answer(503, delay=100)
    cancelled(c, "unanswered")
    wait_for(lambda: "unanswered" in server.posts()[-1]["body"])
    server.answer()
    configure(c)
    then(["unanswered"], "a reconfigure does not wait for a server that hangs")
    ok("secret" not in slurp(c.path("log", "slurmctld.log")), "the password is not logged")
    same(os.stat(c.path("state", "jobcomp.db")).st_mode & 0o77, 0, "only SlurmUser reads the spool")


def certificates(c):
    own, other = shared("own.pem", c), shared("other.pem", c)
    for pem in (own, other):
        subprocess.run(f"openssl req -x509 -newkey ed25519 -nodes -subj /CN=test -addext subjectAltName=IP:127.0.0.1 -keyout - > {pem}",
                       shell=True, check=True, capture_output=True)
    server = Http(c, own)
    configure(c, JobCompLoc=f"https://{server.address}/slurm/_doc")
    cancelled(c, "any")
    arrive(lambda: indexed(server), ["any"], "as in Slurm any certificate will do")
    configure(c, JobCompParams=f"ca_file={other}")
    cancelled(c, "checked")
    logs(c, "peer certificate", "but not with ca_file")
    same(len(server.posts()), 1, "such a server gets nothing")
    configure(c, JobCompParams=f"ca_file={own}")
    arrive(lambda: indexed(server), ["checked"], "and the right one does")


def kafka():
    if not has_plugin("jobcomp_kafka"):
        return

    def settings(c, more=""):
        with open(shared("kafka.conf", c), "w") as f:
            f.write(f"# the broker\n\n bootstrap.servers = {c.server.address} # of this test\npartitioner=consistent\n{more}")
        return f.name

    def prepare(c):
        c.server = Kafka(c)
        return {"JobCompType": "jobcomp/kafka", "JobCompLoc": settings(c), "JobCompParams": "send_script,send_comment,enable_job_start"}
    c = site(prepare)
    j = failed(c)
    document_is_whole(c, wait_for(lambda: c.server.messages("linux"), 30)[0], j)
    same([(d["jobid"], d["nodes"], d["state"], "@end" in d) for d in wait_for(lambda: c.server.messages("linux-job-start"))],
         [(int(j), "c1", None, False)], "enable_job_start")
    configure(c, JobCompParams="topic_job_start=begun,topic=over,enable_job_start")
    failed(c)
    ok(wait_for(lambda: len(c.server.messages("begun")) == len(c.server.messages("over")) == 1, 30), "topic, topic_job_start")
    if OURS:
        c.server.set("down")
        cancelled(c, "a", "b")
        c.kill("slurmctld")
        settings(c, "no.such=1\n")
        like(run([c.program("ours", "slurmctld"), "-t", "-f", c.path("etc", "ours", "slurm.conf")], c=c, rel="22.05").out,
             'warning: JobCompType.*"no.such"', "slurmctld -t names a wrong setting")
        c.start_ctld()
        logs(c, '"no.such"', "and so does the log")
        cancelled(c, "c")
        c.server.set("up")
        settings(c)
        arrive(lambda: c.server.messages("over"), ["a", "b", "c"], "neither that nor a broker that is away loses a record")
    c.stop()


def lua():
    def script(c, text):
        c.write_beside_conf("jobcomp.lua", text.replace("DIR", shared("", c)))
        return {"JobCompType": "jobcomp/lua"}

    def record(name):
        return wait_for(lambda: next((line for line in slurp(shared("records", c)).splitlines() if line.startswith(name + " ")), ""))
    if not has_plugin("jobcomp_lua"):
        return
    c = site(lambda c: script(c, LUA))
    j = failed(c)
    same(record("first"), f"first phys 5 768 c1 1=2,2=100,4=1,5=2,1001=2 {shared('out', c)} {len(SCRIPT.encode())}",
         "jobcomp.lua sees the job")
    ok(wait_for(lambda: run(f"sacct -XnP -j {j} -o state,admincomment", c=c).out == "FAILED|seen first\n", 30), "its comment is accounted")
    logs(c, "recorded first", "it writes to the log")
    j = sbatch("-p normal -J again", wrap="sleep 100", c=c)
    wait_state(j, "RUNNING", c=c)
    run(f"scontrol requeuehold {j}", c=c)
    like(record("again"), r"^again root 1024 0 c1 \S+ slurm-%j.out ", "a job that is requeued is shown with the nodes that it had")
    cancelled(c, "faulty", "next")
    ok(record("next"), "an error of the script concerns one job")
    logs(c, "a fault of the script", "and is logged")
    if OURS:
        cancelled(c, "slow", "behind")
        ok("slow" not in slurp(shared("records", c)), "requests are answered while the script takes its time")
        open(shared("go", c), "w").close()
        ok(record("behind"), "later jobs wait for their turn")
    time.sleep(1)       # stock compares whole seconds
    script(c, LUA.replace('"%s %s', '"new %s %s'))
    cancelled(c, "edited")
    ok(record("new edited"), "an edited script is loaded")
    if OURS:
        os.remove(shared("go", c))
        cancelled(c, "slow")
        c.kill("slurmctld")
        logs(c, "no record of JobCompType, slurmctld ends", "a script that hangs does not keep slurmctld from ending")
    c.stop()


def takeover():
    c = slctlds.make()
    server = Http(c, host=ADDR["a"])
    server.answer(503)
    configure(c, JobCompType="jobcomp/elasticsearch", JobCompLoc=f"http://{server.address}/slurm/_doc")
    c.start_ctld(name="slurmctld2")
    cancelled(c, "before")
    wait_for(lambda: server.posts() and slctlds.says(c, "slurmctld2", "background mode"), 30)
    c.kill("slurmctld", 9)
    server.answer()
    wait_for(lambda: slctlds.in_control(c) == "slurmctld2", 60)
    cancelled(c, "after")
    arrive(lambda: indexed(server), ["before", "after"], "a standby that takes over sends what waits on the shared disk")
    c.stop()


def accounts_come_late():
    c = new_cluster(start=False, conf=sldbd.ACCT)
    sldbd.Dbd(c, "ours").start()
    accounts_add(c)
    os.kill(c.pid("slurmdbd"), signal.SIGSTOP)
    began = time.time()
    c.start_ctld()
    wait_for(lambda: "Running as primary" in c.said("slurmctld"))
    first = popen("sbatch --parsable -H -p normal --wrap true", c=c, user="alice")
    wait_for(lambda: first.poll() is not None, .5)
    os.kill(c.pid("slurmdbd"), signal.SIGCONT)
    j = first.communicate()[0].strip().split(";")[0]
    name = "the first job of a new controller has its default account, also where none is enforced"
    if time.time() - began < 3:
        same(job(j, c)["Account"], "phys", name)
    else:
        skip(name, "slurmctld waits three seconds for the accounts, and this machine is slower")
    c.stop()


main(elasticsearch, kafka, lua, *[takeover, accounts_come_late] * OURS)
