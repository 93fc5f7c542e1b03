#!/usr/bin/env python3
# SPDX-License-Identifier: Apache-2.0
"""A leader stands still between an entry and its answer, and is replaced: it makes no call of burst_buffer.lua any more."""
# own
# once
# takes 20
import os
import sys
import time

sys.path.insert(0, os.path.join(os.path.dirname(os.path.realpath(__file__)), "..", "lib"))
from slgroup import Group  # noqa: E402
from sltest import STOCK, done, main, ok, popen, run, same, sbatch, shared, skip, slurp, wait_for  # noqa: E402

LUA = """function slurm_bb_pools() return slurm.SUCCESS end
function slurm_bb_job_process() return slurm.SUCCESS end
function slurm_bb_setup(id) os.execute("NOTE " .. id); return slurm.SUCCESS end
"""
LUA += "".join(f"function slurm_bb_{name}() return slurm.SUCCESS end\n" for name in
               "job_teardown data_in test_data_in real_size paths pre_run post_run data_out test_data_out get_status".split())


def controllers() -> Group:
    """The program sbin/note notes its argument and the controller that runs it."""
    g = Group(2, members=3, MessageTimeout="3", words="replicate_silence=4000", BurstBufferType="burst_buffer/lua")
    log = shared("programs.log", g.c)
    open(log, "w").close()
    os.chmod(log, 0o666)
    with open(g.c.path("sbin", "note"), "w") as f:
        f.write(f"#!/bin/sh\necho $1 $(uname -n) >> {log}\n")
    os.chmod(f.name, 0o755)
    g.c.write_beside_conf("burst_buffer.lua", LUA.replace("NOTE", g.c.path("sbin", "note")))
    g.c.write_beside_conf("burst_buffer.conf", "")
    g.start_engine()
    g.found("slurmctld")
    g.start("slurmctld")
    g.wait_leader()
    g.start("slurmctld2")
    return g


def noted(g: Group) -> list[str]:
    return slurp(shared("programs.log", g.c)).splitlines()


def second_leads(g: Group) -> None:
    """Clients ask the first controller, which shall not be the one that stands still."""
    g.wait_copies()
    run("scontrol takeover 1", c=g.c)
    ok(g.wait_leader(but="slurmctld") == "slurmctld2" and g.wait_answer() and g.wait_copies(), "the second leads")


def not_late() -> None:
    g = controllers()
    g.wait_answer()
    j = sbatch("-H -p normal -o none", script="#!/bin/sh\n#BB_LUA x\ntrue\n", c=g.c, user="alice")
    g.c.start_node("c1")
    second_leads(g)
    when = time.time() + 1
    client = popen(["sh", "-c", f"while [ $(date +%s%3N) -lt {when * 1000:.0f} ]; do sleep .02; done; scontrol release {j}"], c=g.c)
    with g.second_replaced_at(when):
        before = len(noted(g))
    client.communicate(timeout=60)
    same([line for line in noted(g)[before:] if line.endswith("slurmctld2")], [], "the old leader makes no call")
    ok(wait_for(lambda: any(line.startswith(f"{j} ") for line in noted(g)), 20), "the job's buffer is set up all the same", noted(g))
    g.c.stop()


if STOCK:
    skip("orders of a leader that was replaced", "stock has no replicated controllers")
    done()
main(not_late)
