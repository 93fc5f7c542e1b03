#!/usr/bin/env python3
# SPDX-License-Identifier: Apache-2.0
"""Programs that grow and shrink under srun --mpi=pmi2, by scripts that say to PMI-1 and PMI-2 what MPICH and Intel MPI say."""
# takes 40
import os
import sys

sys.path.insert(0, os.path.join(os.path.dirname(os.path.realpath(__file__)), "..", "lib"))
from sltest import OURS, REL, like, main, new_cluster, run, same, shared  # noqa: E402

SPEAK = r"""#!/bin/bash
one() { printf '%s\n' "$1" >&$PMI_FD; read -r said <&$PMI_FD; }
two() { printf '%-6d%s' ${#1} "$1" >&$PMI_FD; read -r -N 6 n <&$PMI_FD; read -r -N $n said <&$PMI_FD; }
value() { sed -n "s/.*[ ;]$1=\([^ ;]*\).*/\1/p" <<< "$said"; }
await() { for i in {1..200}; do [ $(ls done.$SLURM_JOB_ID.* 2> /dev/null | wc -l) = $1 ] && break; sleep .1; done; }
program() {     # tasks, programs, its place, arguments, further lines
	printf 'mcmd=spawn\nnprocs=%s\nexecname=%s\ntotspawns=%s\nspawnssofar=%s\n%b' $1 "$PWD/child" $2 $3 "$4"
	printf 'preput_num=1\npreput_key_0=PARENT\npreput_val_0=tag#0$\n%bendcmd' "${5:-info_num=0\n}"
}
"""
CHILD = r"""
one "cmd=init pmi_version=1 pmi_subversion=1"
one "cmd=get kvsname=x key=PARENT"; parent=$(value value)
one "cmd=lookup_name service=desk"
echo "child $PMI_RANK of $PMI_SIZE spawned=$PMI_SPAWNED parent=$parent desk=$(value port) $(printf '<%s>' "$@")${1:+ on $SLURMD_NODENAME}"
one cmd=finalize
touch done.$SLURM_JOB_ID.$PMI_RANK
"""
CHILD_OF_TWO = r"""
one "cmd=init pmi_version=2 pmi_subversion=0"
two "cmd=fullinit;pmijobid=$PMI_JOBID;pmirank=$PMI_RANK;threaded=FALSE;"; spawner=$(value spawner-jobid)
two "cmd=kvs-get;jobid=$PMI_JOBID;srcid=-1;key=PARENT;"
echo "child ${PMI_JOBID#*.} of ${spawner#*.} parent=$(value value) <$1>"
two "cmd=finalize;"
touch done.$SLURM_JOB_ID.$PMI_RANK
"""
BEGIN = 'one "cmd=init pmi_version=1 pmi_subversion=1"\n'
END = 'echo "spawn rc=$(value rc)"; await {}; one cmd=finalize\n'


def script(name, text, c=None):
    with open(shared(name, c), "w") as f:
        f.write(SPEAK + text)
    os.chmod(shared(name, c), 0o755)


def spawns(parent, child=CHILD, c=None):
    """What the parent and its children print, sorted, and the whole answer."""
    script("parent", parent, c)
    script("child", child, c)
    r = run("salloc -Q -p normal -w c1,c4 -n4 --mem=100 env SLURM_OVERLAP=1 srun -Q -N1 -n1 -w c1 --mpi=pmi2 ./parent",
            cwd=shared("", c), user="alice", timeout=90, c=c)
    return sorted(r.out.splitlines()), r


def one_program():
    said, r = spawns(BEGIN + 'one "cmd=publish_name service=desk port=p7"\n'
                     r'one "$(program 1 1 1 "argcnt=2\narg1=a b\narg2=c=d\n" "info_num=1\ninfo_key_0=host\ninfo_val_0=c4\n")"' "\n" + END.format(1))
    same(said, ["child 0 of 1 spawned=1 parent=tag#0$ desk=p7 <a b><c=d> on c4", "spawn rc=0"],
         "a child has its arguments and its node, and finds its parent's port and names", r)


def several_programs():
    said, r = spawns(BEGIN + r'''one "$(program 1 2 1 'argcnt=0\n'; echo; program 2 2 2 'argcnt=0\n')"''' "\n" + END.format(3))
    same([line.split(" desk")[0] for line in said], [*(f"child {i} of 3 spawned=1 parent=tag#0$" for i in range(3)), "spawn rc=0"],
         "the programs of MPI_Comm_spawn_multiple are one world", r)


def version_two():
    said, r = spawns('one "cmd=init pmi_version=2 pmi_subversion=0"\n'
                     'two "cmd=fullinit;pmijobid=$PMI_JOBID;pmirank=0;threaded=FALSE;"\n'
                     'two "cmd=spawn;ncmds=1;preputcount=1;ppkey0=PARENT;ppval0=p9;subcmd=$PWD/child;maxprocs=1;argc=1;argv0=x y;"\n'
                     'id=$(value jobid); echo "spawn rc=$(value rc) ${id#*.}"; await 1; two "cmd=finalize;"\n', CHILD_OF_TWO)
    same(said, ["child 0-1 of 0 parent=p9 <x y>", "spawn rc=0 0-1"], "by PMI-2, parent and child know each other's ids", r)


def other_credentials():
    """srun wants one with the request."""
    for auth in ("none", "slurm")[:1 + (REL >= "23.11")]:
        c = new_cluster(auth=auth)
        said, r = spawns(BEGIN + r'one "$(program 1 1 1 "argcnt=0\n")"' "\n" + END.format(1), c=c)
        same([line.split(" parent")[0] for line in said], ["child 0 of 1 spawned=1", "spawn rc=0"], f"with auth/{auth}", r)
        c.stop()


def refused():
    said, r = spawns(BEGIN + r'one "$(program 0 1 1 "argcnt=0\n")"' "\n" + END.format(0))
    same(said, ["spawn rc=14"], "a spawn of no task is refused", r)
    like(r.err, r"task 0 cannot start further programs \(MPI_Comm_spawn\): its request", "in words", r)


def leave(nodes, others, first):
    """Three tasks meet; then rank 0 does one thing and the others another, and none finalizes."""
    script("leaver", BEGIN + f'one cmd=get_maxes; one cmd=barrier_in; [ $PMI_RANK = 0 ] || {others}; {first}; echo result\n')
    return run(f"srun -p normal -w {nodes} -O -n3 --mpi=pmi2 ./leaver", cwd=shared(""), timeout=60)


def early_ends():
    for nodes in ("c1", "c1,c4"):
        r = leave(nodes, "exit 0", "sleep 4")
        same((r.rc, r.out), (0, "result\n"), f"on {nodes} a rank works on after the others have ended well", r)


def nobody_waits_for_ever():
    for nodes, others, first in (("c1", "exit 3", "sleep 50"), ("c1,c2,c4", "exit 3", "sleep 50"), ("c1", "exit 0", "one cmd=barrier_in")):
        r = leave(nodes, others, first)
        like(r.err, r"task \d is gone without having finished: the step is killed", f"on {nodes}: {others} beside {first}", r)
        same(r.out, "", "ends the step", r)


main(one_program, several_programs, version_two, other_credentials, early_ends, *[refused, nobody_waits_for_ever] * OURS)
