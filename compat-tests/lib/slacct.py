# SPDX-License-Identifier: Apache-2.0
"""The accounting table of docs/compatibility.md: a controller and an accounting service of two
releases, and commands of a third that ask both.  One function for a cell, as in slprobe.py."""
import sldbd
from slprobe import Red, speaks, wait_for

CONF = {**sldbd.ACCT, "AccountingStorageEnforce": "limits,qos", "PriorityType": "priority/multifactor",
        "PriorityWeightFairshare": "1000", "JobAcctGatherType": "jobacct_gather/linux",
        "DefMemPerCPU": "10"}
NODES = ("c1", "c3")
PARTITION = "PartitionName=all Default=YES Nodes=c[1-4] MaxTime=INFINITE State=UP\n"


def pairs(present):
    """Controllers with services: each release of Slurm's with ours, ours with itself, and Slurm's alone."""
    return [("ours", "ours")] + [("ours", r) for r in present if sldbd.available(r)] + \
        [(r, "ours") for r in present] + [(r, r) for r in present if sldbd.available(r)]


def clients(ctld, dbd, present):
    """Those whose commands both can answer."""
    return [r for r in present if all(x == "ours" or speaks(x, r) for x in (ctld, dbd))]


def account(b):
    return "a" + b.client.replace(".", "")


def a_people(b):
    """Accounts and users, which the controller knows at once."""
    acct = account(b)
    b.expect(b.run("sbatch", "-A", acct, "--wrap", "true", want=None).returncode, "a job without an account")
    b.run("sacctmgr", "-i", "add", "account", acct, "description=d", root=True)
    b.run("sacctmgr", "-i", "add", "user", b.user, f"account={acct}", root=True)
    b.run("sacctmgr", "-i", "modify", "account", acct, "set", "fairshare=7", root=True)
    r = b.run("sacctmgr", "-nP", "show", "assoc", f"account={acct}", "format=account,user,share")
    b.expect(sorted(r.stdout.split()) == [f"{acct}|{b.user}|1", f"{acct}||7"], "associations", r.stdout)
    b.sbatch("true\n", "-A", acct, "-o", "none")


def told(b, jid, want, fields="state"):
    """Wait until sacct says so."""
    got = wait_for(lambda: b.run("sacct", "-nPX", "-j", jid, "-o", fields).stdout.strip() == want, 30, .3)
    b.expect(got, f"sacct of job {jid}, not {want}", b.run("sacct", "-nP", "-j", jid, "-o", fields).stdout)


def a_sacct(b):
    """How jobs and steps ended, with what they used."""
    j = b.sbatch("srun -n1 true\nsrun -n1 sh -c 'exit 2'\nexit 3\n", "-A", account(b), "-o", "none")
    told(b, j, "FAILED|3:0", "state,exitcode")
    r = b.run("sacct", "-nP", "-j", j, "-o", "jobid,state,exitcode,alloccpus")
    b.expect(r.stdout.split() == [f"{j}|FAILED|3:0|1", f"{j}.batch|FAILED|3:0|1", f"{j}.0|COMPLETED|0:0|1",
                                  f"{j}.1|FAILED|2:0|1"], "steps", r.stdout)
    j = b.sbatch("sleep 100\n", "-A", account(b), "-o", "none")
    b.wait(j, "RUNNING")
    told(b, j, "RUNNING")
    b.run("scancel", j, root=True)
    told(b, j, "CANCELLED by root" if b.client >= "26.11" else "CANCELLED by 0")


def a_array(b):
    j = b.sbatch("exit $((SLURM_ARRAY_TASK_ID - 1))\n", "-A", account(b), "-a", "1-2", "-o", "none")
    ask = ("sacct", "-nPX", "-j", j, "-o", "jobid,state")
    want = [f"{j}_1|COMPLETED", f"{j}_2|FAILED"]
    if not wait_for(lambda: sorted(b.run(*ask).stdout.split()) == want, 40, .3):
        raise Red(f"array: {b.run(*ask).stdout}")


def a_limits(b):
    """A limit holds jobs up, and its end lets them go."""
    acct = account(b)
    b.run("sacctmgr", "-i", "modify", "account", acct, "set", "grpjobs=0", root=True)
    j = b.sbatch("true\n", "-A", acct, "-o", "none")
    b.expect(wait_for(lambda: b.job(j).get("Reason") == "AssocGrpJobsLimit", 20), "reason", b.job(j))
    b.run("sacctmgr", "-i", "modify", "account", acct, "set", "grpjobs=-1", root=True)
    b.wait(j, "COMPLETED", 60)


def a_qos(b):
    q = "q" + account(b)
    b.run("sacctmgr", "-i", "add", "qos", q, "priority=5", "maxwall=2", root=True)
    b.expect(b.run("sbatch", "-q", q, "--wrap", "true", want=None).returncode, "a QOS that is not the user's")
    b.run("sacctmgr", "-i", "modify", "user", b.user, "set", f"qos+={q}", root=True)
    j = b.sbatch("true\n", "-A", account(b), "-q", q, "-t1", "-o", "none")
    told(b, j, f"COMPLETED|{q}", "state,qos")


def a_shares(b):
    r = b.run("sshare", "-nP", "-A", account(b), "-a", "-o", "account,user,rawshares")
    b.expect(f"{account(b)}|{b.user}|1" in r.stdout.replace(" ", ""), "sshare", r.stdout)
    b.run("sprio")
    b.run("scontrol", "show", "assoc_mgr", "flags=qos")


def a_report(b):
    r = b.run("sreport", "-nP", "cluster", "utilization", "start=2001-01-01", "end=2001-01-02")
    b.expect(not r.stdout.strip() or "linux" in r.stdout, "sreport", r.stdout)
    r = b.run("sacctmgr", "-nP", "list", "transaction", f"account={account(b)}", "format=action", root=True)
    b.expect("Add Accounts" in r.stdout, "transactions", r.stdout)


def a_node(b):
    b.run("scontrol", "update", "nodename=c3", "state=drain", f"reason=for-{b.client}", root=True)
    b.run("scontrol", "update", "nodename=c3", "state=resume", root=True)
    ask = ("sacctmgr", "-nP", "list", "event", "nodes=c3", "start=now-1hour", "format=reason")
    if not wait_for(lambda: f"for-{b.client}" in b.run(*ask).stdout, 20, .3):
        raise Red(f"events: {b.run(*ask).stdout}")


def a_away(b):
    """The service ends, and is told afterwards what happened."""
    b.expect(b.c.kill("slurmdbd"), "slurmdbd ends")
    try:
        j = b.sbatch("true\n", "-A", account(b), "-o", "none")
        b.wait(j, "COMPLETED", 60)
    finally:
        b.dbd.start_dbd()
        b.dbd.wait()
    told(b, j, "COMPLETED")


CELLS = (("accounts, users", a_people), ("sacct", a_sacct), ("arrays", a_array), ("limits", a_limits),
         ("QOS", a_qos), ("sshare, sprio", a_shares), ("sreport, transactions", a_report),
         ("node events", a_node), ("service away", a_away))
