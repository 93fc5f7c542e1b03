#!/usr/bin/env python3
# SPDX-License-Identifier: Apache-2.0
"""NamespaceType=namespace/linux: a job's own processes, users and directories, as namespace.yaml says."""
# own
# once
import glob
import os
import sys

sys.path.insert(0, os.path.join(os.path.dirname(os.path.realpath(__file__)), "..", "lib"))
from sltest import *  # noqa: E402,F403

os.environ["SLUICE_TMP"] = "/var/tmp"           # for the jobs have another /tmp
YAML = """\
defaults:
  auto_base_path: true
  base_path: DIR/base
  clone_ns_flags: [CLONE_NEWNS, CLONE_NEWPID, CLONE_NEWUSER]
node_confs:
  - nodes: ["c[2-3]"]
    options:
      clone_ns_flags: [CLONE_NEWNS]
      dir_confs:
        - {path: /tmp, base_path: DIR/fast, options: noexec}
        - {path: /dev/shm, tmpfs: true, options: size=1m}
        - {path: DIR/home/%u/scratch}
"""


def processes_in(space):
    def space_of(link):
        try:
            return os.readlink(link)
        except OSError:
            return None
    return [link for link in glob.glob("/proc/[0-9]*/ns/pid") if space_of(link) == space and "(zombie)" not in slurp(link[:-6] + "status")]


def processes(c):
    tell = "readlink /proc/self/ns/pid /proc/self/ns/user"
    j = sbatch("-p normal -w c1 -n1 --mem=100 -o spaces", wrap=f"setsid sleep 99 & {tell}; sleep 100", c=c, user="alice")
    ok(wait_for(lambda: "user:" in slurp(shared("spaces", c)), 40), "a job runs", job(j, c))
    spaces = slurp(shared("spaces", c)).split()
    others = run(f"srun -p normal -w c1 --mem=100 {tell}", c=c, user="alice").out.split()
    same(len({*spaces, *others, *run(tell, c=c).out.split()}), 6, "its namespaces are not the node's, nor another job's")
    c.kill("c1")
    c.start_node("c1")
    wait_nodes({"c1": "mixed"}, 40, c)
    step = f"srun --jobid={j} --overlap -n1"
    same(run(f"{step} {tell}", c=c, user="alice").out.split(), spaces, "a step joins them, also under a new slurmd")
    names = set(run(f"{step} sh -c 'cat /proc/[0-9]*/comm'", c=c, user="alice").out.split())
    ok("sleep" in names and "slurmd" not in names, "it sees the job's processes alone", names)
    check(f"{step} sh -c 'id -un; grep CapEff /proc/self/status'", "as its user, without rights", out=rx(r"^alice\nCapEff:\s0+$"), c=c, user="alice")
    ok(processes_in(spaces[0]), "the node sees them")
    run(f"scancel {j}", c=c)
    ok(wait_for(lambda: not processes_in(spaces[0]), 40), "none outlives the job", processes_in(spaces[0]))


def directories(c):
    scratch, on = c.path("home", "alice", "scratch"), "srun -p normal -w c2"
    os.makedirs(scratch)
    check(f"{on} sh -c 'cp /bin/true /tmp; /tmp/true'", "options: noexec", rc=126, err=rx("Permission denied"), c=c, user="alice")
    check(f"{on} df --output=size /dev/shm", "a tmpfs of a size", out=rx(r"\b1024$"), c=c, user="alice")
    j = sbatch("-p normal -w c2 -o /dev/null", wrap=f"touch {scratch}/x && touch /tmp/x; sleep 100", c=c, user="alice")
    ok(wait_for(lambda: os.path.exists(c.path("fast", "c2", str(j), "_tmp", "x")), 30), "a base_path of one directory")
    same(os.listdir(scratch), [], "%u in a path")
    run(f"scancel {j}", c=c)
    ok(wait_for(lambda: not os.listdir(c.path("fast", "c2")), 30), "the files go with the job")
    os.rmdir(scratch)
    os.symlink(shared("", c), scratch)
    r = run(f"{on} echo runs", c=c, user="alice", timeout=60)
    ok(r.rc and "runs" not in r.out, "a link that the user may have made is not followed", r)


def site():
    if not OURS:
        return skip("namespace/linux", "stock cannot do it from within the tree of another Debian")
    c = new_cluster(start=False, conf={"JobContainerType": "namespace/linux", "PrologFlags": "Alloc,Contain"})
    os.chmod(shared("", c), 0o1777)
    with open(c.path("etc", "ours", "namespace.yaml"), "w") as f:
        f.write(YAML.replace("DIR", c.dir))
    c.start(nodes=["c1", "c2"], clients=[REL])
    processes(c)
    directories(c)


main(site)
