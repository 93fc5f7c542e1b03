#!/usr/bin/env python3
# SPDX-License-Identifier: Apache-2.0
"""scrun, the OCI runtime by which Docker and Podman run a container as a job: create, start, state, kill, delete."""
# own
# takes 20
import json
import os
import shutil
import sys
import time
from concurrent.futures import ThreadPoolExecutor

sys.path.insert(0, os.path.join(os.path.dirname(os.path.realpath(__file__)), "..", "lib"))
from sltest import REL, VER, check, main, new_cluster, ok, run, rx, same, sbatch, shared, site_program, skip, slurp, wait_for, wait_state  # noqa: E402

STAGING = """function slurm_scrun_stage_in(...) return slurm.SUCCESS end
function slurm_scrun_stage_out(...) return slurm.SUCCESS end
return slurm.SUCCESS
"""


class Site:
    def __init__(self):
        self.c = c = new_cluster(start=False, conf={"MpiDefault": "none"}, part_lines="PartitionName=all Default=YES Nodes=c1 DefMemPerCPU=10\n")
        c.write_beside_conf("oci.conf", 'RunTimeRun="%r/program"\nRunTimeKill=true\nRunTimeDelete=true\nRunTimeQuery=true\n')
        c.write_beside_conf("scrun.lua", STAGING)
        self.dir = shared("root", c)
        os.mkdir(self.dir, 0o700)
        shutil.chown(self.dir, 20001)
        c.start(nodes=["c1"], clients=[REL])

    def scrun(self, words):
        return run(["sh", "-c", f"scrun --root {self.dir} {words}"], c=self.c, user="alice", env={"XDG_RUNTIME_DIR": self.dir})

    def create(self, name, script):
        bundle = shared(name, self.c)
        os.makedirs(f"{bundle}/rootfs")
        with open(f"{bundle}/config.json", "w") as f:
            json.dump({"ociVersion": "1.0.2", "root": {"path": "rootfs"}, "annotations": {},
                       "process": {"terminal": False, "args": [site_program(f"{name}/rootfs/program", script, self.c)], "cwd": "/", "env": ["PATH=/usr/bin:/bin"]}}, f)
        # scrun gives up a job that is granted before scrun has set itself up, so the job first waits in the queue.
        run("scontrol update partitionname=all state=down", c=self.c)
        with ThreadPoolExecutor() as pool:
            created = pool.submit(self.scrun, f"create --bundle {bundle} {name} </dev/null >{name}.out 2>&1")
            ok(wait_for(lambda: self.job_state(name) == "PENDING", 30), f"{name} waits", slurp(f"{bundle}.out"))
            time.sleep(.5)
            run("scontrol update partitionname=all state=up", c=self.c)
            same(created.result().rc, 0, f"{name} is created", slurp(f"{bundle}.out"))

    def becomes(self, name, status):
        ok(wait_for(lambda: f'"{status}"' in self.scrun(f"state {name}").out, 30), f"{name} is {status}", self.scrun(f"state {name}"),
           slurp(shared(f"{name}.out", self.c)))

    def job_state(self, name):
        lines = run("squeue -h -t all -O containerid,state", c=self.c).out.splitlines()
        return dict(line.split() for line in lines).get(name)


def containers():
    if VER < (23, 2):
        return skip("scrun", "it came with 23.02")
    site = Site()
    c = site.c
    site.create("short", "echo hello from $SLURMD_NODENAME")
    site.scrun("start short")
    ok(wait_for(lambda: "hello from" in slurp(shared("short.out", c))), "its output comes back", slurp(shared("short.out", c)))
    ok(wait_for(lambda: site.job_state("short") == "COMPLETED", 30), "and its job ends", site.job_state("short"))
    site.create("long", "echo >up; sleep 200")
    site.scrun("start long")
    site.becomes("long", "running")
    slurp(shared("up", c), 20)
    check("scontrol show step containerid=long", "anybody finds its step by the container's id", out=rx(r"^StepId=\d+\.0 "), c=c, user="bob")
    same(site.scrun("kill long KILL").rc, 0, "scrun kill")
    ok(wait_for(lambda: site.job_state("long") not in ("RUNNING", "COMPLETING"), 30), "ends the job", site.job_state("long"))
    same(site.scrun("delete long").rc, 0, "scrun delete")
    j = sbatch("--container-id=script -o none", wrap="sleep 200", c=c, user="alice")
    wait_state(j, "RUNNING", c=c)
    check("scontrol show step containerid=script", "a batch step has its job's", out=rx(rf"(?s)^StepId={j}\.batch .*ContainerID=script"), c=c, user="bob")
    c.write_conf(PrivateData="jobs")
    run("scontrol reconfigure", c=c)
    same([j in str(run("scontrol show step containerid=script", c=c, user=user)) for user in ("alice", "bob")], [True, False], "PrivateData=jobs")


main(containers)
