#!/usr/bin/env python3
# SPDX-License-Identifier: Apache-2.0
"""use_client_ids and use_jwt_client_ids: only the login host knows alice and bob, and tokens describe them."""
# own
import os
import signal
import sys

sys.path.insert(0, os.path.join(os.path.dirname(os.path.realpath(__file__)), "..", "lib"))
import slcluster  # noqa: E402
import sldbd  # noqa: E402
import slrest  # noqa: E402
import sltest  # noqa: E402
from sltest import (OURS, REL, VER, check, job, main, new_cluster, ok, run, same, sbatch, shared, skip, slurp, wait_end,  # noqa: E402
                    wait_for)

WHO = "echo $SLURM_JOB_USER $(id -G)"
ALICE = "alice 20001 20010\n"
DESCRIBED = {"uid": 20001, "gid": 20001, "id": {"name": "alice", "gecos": "A", "dir": "/tmp", "shell": "/bin/sh", "gids": [20001, 20010]}}


def forget_users(c):
    """Programs that start from now on do not know the users; those that run keep their files."""
    for release in os.listdir(c.path("etc", "sys")):
        for name in ("passwd", "group"):
            path = c.path("etc", "sys", release, name)
            with open(path + ".new", "w") as f:
                f.writelines(line for line in slurp(path).splitlines(True) if ":200" not in line)
            os.replace(path + ".new", path)


def site(daemons=None, **conf):
    """The host of the commands runs a slurmd for its tokens, which is the only daemon that knows the users."""
    if sltest._shared:
        sltest._shared.stop()
    c = sltest._shared = new_cluster(daemons, auth="slurm", start=False, part_lines="PartitionName=p Default=YES Nodes=c[1-2]\n", conf={
        "AuthInfo": "use_client_ids", "AuthAltTypes": "auth/jwt", "AuthAltParameters": "jwt_key={dir}/jwt.key", **conf})
    c.key = slrest.write_key(c)
    c.net_up()
    c.holder(REL)
    release = c.meta["nodes"]["c2"]
    os.makedirs(c.path("spool", "c2"), exist_ok=True)
    os.chown(c.path("sack", "login", "slurm"), 0, 0)
    c.spawn("c2", release, "a", "login", [c.program(release, "slurmd"), "-D", "-N", "c2"])
    forget_users(c)
    c.start_ctld()
    c.start_node("c1")
    c.wait_idle(nodes=["c1", "c2"])
    return c


def said_by(j):
    wait_end(j, 40)
    return slurp(shared(f"slurm-{j}.out"))


def jobs(daemons=None):
    c = site(daemons)
    check(["srun", "-w", "c1", "sh", "-c", WHO], "a task has its user's name and groups", out=ALICE, user="alice")
    held = sbatch("-w c1 -H", wrap=WHO, user="alice")
    c.kill("slurmctld", signal.SIGKILL if c.meta["ctld"] == "ours" else signal.SIGTERM)
    c.start_ctld()
    ok(wait_for(lambda: not run(f"scontrol release {held}").rc), "a job has waited through a restart")
    same(said_by(held), ALICE, "and has them, too", job(held))


def mixes():
    for mix in (f"ctld=ours,{REL}", f"ctld={REL},ours") if OURS else ():
        jobs(mix)


def accounts():
    if not OURS:
        return skip("accounts", "stock needs a database")
    site(**sldbd.ACCT, AccountingStorageEnforce="associations")
    wait_for(lambda: not run("sacctmgr -i add account lab").rc)
    run("sacctmgr -i add user alice account=lab")
    run("sacctmgr -i add user bob account=lab adminlevel=admin")
    check("scontrol update nodename=c2 state=drain reason=bob", "an administrator is one at his first command", user="bob")
    check("sacctmgr -i add account more", "also for the accounts", user="bob")
    ok(run("scontrol update nodename=c2 state=resume", user="alice").rc, "a user is none")
    j = sbatch("-w c1", wrap=WHO, user="alice")
    same((said_by(j), job(j).get("Account")), (ALICE, "lab"), "a job has its user's account")
    ok(wait_for(lambda: run("sacct -XnP -o user,state", user="alice").out == "alice|COMPLETED\n"), "and sacct finds it")


def tokens():
    if VER < (26, 5):
        return skip("use_jwt_client_ids", "since 26.05")

    def taken(**claims):
        return not run("sinfo", env={"SLURM_JWT": slrest.token(c.key, **claims)}).rc
    c = site()
    ok(not taken(**DESCRIBED), "a token that describes its user is refused without use_jwt_client_ids")
    for word in ("use_jwt_client_ids", "use_jwt_client_ids_only"):
        c = site(AuthAltParameters="jwt_key={dir}/jwt.key," + word)
        j = sbatch("-w c1", wrap=WHO, user="alice", env={"SLURM_JWT": slrest.token(c.key, **DESCRIBED)})
        same(said_by(j), ALICE, f"{word}: a job is of the user that its token describes")
        same(taken(sun="root"), word == "use_jwt_client_ids", "a token with a name alone")
    ok(not taken(**DESCRIBED, exp=1), "no token that has ended")
    for uid in ("alice", -1, 1 << 32):
        ok(not taken(**DESCRIBED | {"uid": uid}), f"no uid {uid}")
    for bad in ({"shell": "sh"}, {"name": ""}, *({"gids": ["wheel"]}, {"shell": "/bin/sh\n0"}) * OURS):
        ok(not taken(**DESCRIBED | {"id": DESCRIBED["id"] | bad}), f"no id with {bad}")


prefix = slcluster.prefix_of(REL)
if VER < (23, 11) or prefix and not os.path.exists(f"{prefix}/lib/slurm/auth_slurm.so"):
    print(f"1..0 # SKIP this Slurm {REL} has no auth/slurm")
    sys.exit(0)
main(jobs, mixes, accounts, tokens)
