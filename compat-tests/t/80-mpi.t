#!/usr/bin/env python3
# SPDX-License-Identifier: Apache-2.0
"""MPI programs over four nodes: started by mpirun from a hostfile, and by srun with
PMIx (Open MPI) and PMI (MPICH)."""
import os
import sys

sys.path.insert(0, os.path.join(os.path.dirname(os.path.realpath(__file__)),
                                "..", "lib"))
from sltest import *  # noqa: E402,F403


# once
PROGRAM = r"""
#include <mpi.h>
#include <stdio.h>

#include <string.h>
#include <unistd.h>

int main(int argc, char **argv)
{
	int rank, size, sum = 0, len;
	char name[MPI_MAX_PROCESSOR_NAME];

	MPI_Init(&argc, &argv);
	MPI_Comm_rank(MPI_COMM_WORLD, &rank);
	MPI_Comm_size(MPI_COMM_WORLD, &size);
	MPI_Get_processor_name(name, &len);
	MPI_Allreduce(&rank, &sum, 1, MPI_INT, MPI_SUM, MPI_COMM_WORLD);
	printf("rank %d of %d on %s sum %d\n", rank, size, name, sum);
	if (argc > 1 && rank == 1 && !strcmp(argv[1], "abort"))
		MPI_Abort(MPI_COMM_WORLD, 7);
	if (argc > 1 && rank == 1)
		_exit(3);
	if (argc > 1)
		sleep(60);
	MPI_Finalize();
	return 0;
}
"""
SCRIPT = """\
#!/bin/bash
#SBATCH --job-name=mpi
#SBATCH --output=mpi-%j.out
#SBATCH --nodes=4
#SBATCH --ntasks=4
#SBATCH --ntasks-per-node=1
#SBATCH --partition=normal
export OMPI_MCA_btl_tcp_if_include=192.168.4.0/24 OMPI_MCA_oob_tcp_if_include=192.168.4.0/24
[ "$(srun --version)" != "slurm-wlm 22.05.8" ] || unset OMPI_MCA_plm_slurm_args
scontrol show hostnames $SLURM_NODELIST > hostfile.$SLURM_JOB_ID
cat hostfile.$SLURM_JOB_ID
mpirun --allow-run-as-root --hostfile hostfile.$SLURM_JOB_ID -np $SLURM_NTASKS --mca btl tcp,self ./mpi
echo mpirun $?
"""


PYTHON = """\
from mpi4py import MPI
c = MPI.COMM_WORLD
print("rank", c.rank, "of", c.size, "on", MPI.Get_processor_name(), "sum", c.allreduce(c.rank))
"""
PMI2 = r"""
#include <slurm/pmi2.h>
#include <stdio.h>

int main(void)
{
	char job[256], text[64], name[64], next[1024], port[1024] = "", left[64], right[64];
	int spawned, size, rank, app, len, place, places, rc;

	rc = PMI2_Init(&spawned, &size, &rank, &app);
	rc |= PMI2_Job_GetId(job, sizeof job);
	sprintf(name, "name%d", rank);
	sprintf(text, "value%d", rank);
	rc |= PMI2_KVS_Put(name, text);
	rc |= PMI2_KVS_Fence();
	sprintf(name, "name%d", (rank + 1) % size);
	rc |= PMI2_KVS_Get(job, PMI2_ID_NULL, name, next, sizeof next, &len);
	rc |= PMIX_Ring(text, &place, &places, left, right, sizeof left);
	if (rank == size - 1)
		rc |= PMI2_Nameserv_publish("service", NULL, "port7");
	rc |= PMI2_KVS_Fence();
	rc |= PMI2_Nameserv_lookup("service", NULL, port, sizeof port);
	printf("%d: rc %d of %d next %s ring %d of %d port %s\n", rank, rc, size, next, place,
	       places, port);
	rc = PMI2_Finalize();
	return rc;
}
"""
PMIX = r"""
#include <pmix.h>
#include <stdio.h>
#include <string.h>

int main(int argc, char **argv)
{
	pmix_proc_t me, p = { .rank = PMIX_RANK_WILDCARD };
	pmix_value_t v = { .type = PMIX_UINT32 }, *got = NULL;
	pmix_info_t collect = { .key = PMIX_COLLECT_DATA, .value = { .type = PMIX_BOOL } };
	unsigned size;
	int rc = PMIx_Init(&me, NULL, 0);

	strcpy(p.nspace, me.nspace);
	rc = rc ? rc : PMIx_Get(&p, PMIX_JOB_SIZE, NULL, 0, &got);
	size = rc ? 1 : got->data.uint32;
	v.data.uint32 = 1000 + me.rank;
	collect.value.data.flag = argc > 1;
	rc = rc ? rc : PMIx_Put(PMIX_GLOBAL, "number", &v);
	rc = rc ? rc : PMIx_Commit();
	rc = rc ? rc : PMIx_Fence(&p, 1, &collect, 1);
	p.rank = (me.rank + 1) % size;
	rc = rc ? rc : PMIx_Get(&p, "number", NULL, 0, &got);
	rc = rc ? rc : PMIx_Fence(NULL, 0, NULL, 0);
	printf("%u: rc %d of %u next %u\n", me.rank, rc, size, rc ? 0 : got->data.uint32);
	PMIx_Finalize(NULL, 0);
	return rc != 0;
}
"""
ABOUT = r"""
#include <mpi.h>
#include <pmix.h>
#include <stdio.h>

int main(int argc, char **argv)
{
	pmix_proc_t all;
	pmix_value_t *got;
	pmix_info_t here = { .key = PMIX_OPTIONAL, .value = { .type = PMIX_BOOL, .data.flag = true } };
	int rank, *app, found;

	MPI_Init(&argc, &argv);
	MPI_Comm_rank(MPI_COMM_WORLD, &rank);
	MPI_Comm_get_attr(MPI_COMM_WORLD, MPI_APPNUM, &app, &found);
	PMIx_Init(&all, NULL, 0);
	all.rank = PMIX_RANK_WILDCARD;
	printf("%d app=%d topology=%d\n", rank, *app, !PMIx_Get(&all, PMIX_HWLOC_XML_V2, &here, 1, &got));
	PMIx_Finalize(NULL, 0);
	return MPI_Finalize();
}
"""
PMIX_FLAGS = subprocess.run(["pkg-config", "--cflags", "pmix"], capture_output=True, text=True).stdout.split()
ENV = {"OMPI_MCA_btl_tcp_if_include": "192.168.4.0/24", "OMPI_MCA_btl": "tcp,self"}
# Nodes of a stock cluster on one host make the same directory in /tmp, and the second fails.
WIDE = 1 if STOCK else 4


def build(compiler, name, text, *more, c=None):
    with open(shared(name + ".c", c), "w") as f:
        f.write(text)
    r = subprocess.run([compiler, "-O1", "-o", shared(name, c), shared(name + ".c", c), *more],
                       capture_output=True, text=True)
    same(r.returncode, 0, f"{compiler} {name}", r.stderr)


def compile_it():
    build("mpicc.openmpi", "mpi", PROGRAM)
    build("mpicc.mpich", "mpich", PROGRAM)
    build("cc", "pmi2", PMI2, "-lpmi2")
    build("cc", "pmix", PMIX, *PMIX_FLAGS, "-lpmix")
    build("mpicc.openmpi", "about", ABOUT, *PMIX_FLAGS, "-lpmix")
    with open(shared("mpi.py"), "w") as f:
        f.write(PYTHON)


def ranks(cmd, name, nodes=4, n=4):
    r = run(cmd, env=ENV, cwd=shared(""), timeout=120)
    want = [f"rank {i} of {n} on c{i * nodes // n + 1} sum {n * (n - 1) // 2}" for i in range(n)]
    same((r.rc, sorted(r.out.splitlines())), (0, want), name, r)


def pmix():
    base = f"srun -p normal -N{WIDE} -O --mpi=pmix"
    ranks(f"{base} -n4 ./mpi", "Open MPI by PMIx", WIDE)
    ranks(f"{base} -n8 ./mpi", "eight ranks", WIDE, 8)
    ranks(f"{base} -n4 python3 mpi.py", "mpi4py", WIDE)
    for how, name in (("collect", "data of all ranks at a fence"), ("", "data of a rank when it is asked for")):
        r = run(f"{base} -n4 ./pmix {how}", cwd=shared(""), timeout=60)
        same(sorted(r.out.splitlines()), [f"{i}: rc 0 of 4 next {1000 + (i + 1) % 4}" for i in range(4)], name, r)
    r = run(f"{base} -n{WIDE} -w c1 env", timeout=60)
    for name in ("PMIX_NAMESPACE=slurm.pmix.", "PMIX_RANK=0", "PMIX_SERVER_URI2=pmix-server.",
                 "PMIX_SERVER_TMPDIR=/", "PMIX_SYSTEM_TMPDIR=/tmp", "PMIX_HOSTNAME=c1",
                 "PMIX_SECURITY_MODE=", "PMIX_GDS_MODULE=", "PMIX_VERSION=",
                 "SLURM_PMIXP_ABORT_AGENT_PORT=", "SLURM_PMIX_MAPPING_SERV=(vector,",
                 "SLURM_MPI_TYPE=pmix"):
        ok(re.search("^" + re.escape(name), r.out, re.M), f"a task has {name}", r)
    if not STOCK:
        check(f"{base} -n4 ./pmix", "where the directory for temporary files is root's alone", cwd=shared(""), user="alice",
              env={"SLURM_PMIX_TMPDIR": cluster().path("spool")}, out=rx("rc 0 of 4"), err=None)
    spool = cluster().path("spool", "c1")
    ok(wait_for(lambda: not [f for f in os.listdir(spool) if "pmix" in f]),
       "nothing is left in the spool directory", os.listdir(spool))


def pmi():
    ranks("srun -p normal -N4 -n4 --mpi=pmi2 ./mpich", "MPICH by PMI")
    ranks("srun -p normal -N4 -n8 --mpi=pmi2 ./mpich", "eight ranks", 4, 8)
    r = run("srun -p normal -N4 -n4 --mpi=pmi2 ./pmi2", cwd=shared(""), timeout=60)
    same(sorted(r.out.splitlines()),
         [f"{i}: rc 0 of 4 next value{(i + 1) % 4} ring {i} of 4 port port7" for i in range(4)],
         "the calls of PMI-2", r)


def components():
    """What one srun starts in several components of a job is one program."""
    two = "-p normal -N1 -n1"
    r = run(f"srun --mpi=pmi2 {two} -w c1 ./pmi2 : {two} -w c2 ./pmi2", cwd=shared(""), timeout=60)
    same(sorted(r.out.splitlines()), [f"{i}: rc 0 of 2 next value{1 - i} ring {i} of 2 port port7" for i in (0, 1)],
         "PMI over two components", r)
    if OURS:
        r = run(f"srun --mpi=pmix {two} -w c1 ./pmix : {two} -w c2 ./pmix", cwd=shared(""), timeout=60)
        same((r.rc, sorted(r.out.splitlines())), (0, ["0: rc 0 of 2 next 1001", "1: rc 0 of 2 next 1000"]), "PMIx", r)
        r = run(f"srun --mpi=pmix {two} -w c1 ./about : -p normal -N1 -n2 -w c2 ./about", env=ENV, cwd=shared(""), timeout=60)
        same(sorted(r.out.splitlines()), ["0 app=0 topology=0", "1 app=1 topology=0", "2 app=1 topology=0"], "MPI_APPNUM is the component", r)
    if OURS and REL <= "24.05":
        r = run("srun --mpi=pmix " + " : ".join(f"{two} -w c{n} date +{n}:%s.%N" for n in (1, 2, 3, 4)), timeout=60)
        ok(r.rc == 0 and time.time() - float(max(r.out.split())[2:]) >= 0.3, "an old srun hears of the components' ends in turn: together they make it hang", r)


def topology():
    """Tasks need not each look at the hardware."""
    c = new_cluster(start=False)
    with open(c.path("etc", "ours", "mpi.conf"), "w") as f:
        f.write("PMIxShareServerTopology=true\n")
    c.start(nodes=["c1"])
    build("mpicc.openmpi", "about", ABOUT, *PMIX_FLAGS, "-lpmix", c=c)
    check("srun -p normal -w c1 --mpi=pmix ./about", "PMIxShareServerTopology", env=ENV, cwd=shared("", c), out="0 app=0 topology=1\n", c=c)
    c.stop()


def users():
    """The server is the user's own process, and so are the connections between nodes."""
    r = run(f"srun -p normal -N{WIDE} -O -n4 --mpi=pmix ./pmix", cwd=shared(""), timeout=60, user="alice")
    same(sorted(r.out.splitlines()), [f"{i}: rc 0 of 4 next {1000 + (i + 1) % 4}" for i in range(4)],
         "a user's program", r)


def ends():
    """One rank gives up, or is gone: the others do not wait for ever."""
    ended = 143 if REL >= "26.05" else 137
    r = run(f"srun -p normal -N{WIDE} -O -n4 --mpi=pmix ./mpi abort", env=ENV, cwd=shared(""), timeout=60)
    same(r.rc, 7, "MPI_Abort's code is srun's", r)
    r = run(f"srun -p normal -N{WIDE} -O -n4 --mpi=pmix ./mpi exit", env=ENV, cwd=shared(""), timeout=60)
    same(r.rc, ended, "a rank that leaves without a word", r)
    r = run("srun -p normal -N4 -n4 --mpi=pmi2 ./mpich abort", cwd=shared(""), timeout=60)
    same(r.rc, ended, "MPI_Abort with PMI", r)


def refused():
    """What srun knows and the node does not."""
    if STOCK:
        return
    r = run("srun -p normal -N1 --mpi=cray_shasta echo here", timeout=60)
    like(r.err, r"mpi/cray_shasta: this node has no such MPI type", "a type that the node has not", r)
    same(r.out, "", "its program does not run", r)


def hostfile():
    j = sbatch([], script=SCRIPT)
    same(wait_end(j, 60), "COMPLETED", "the guide's job", slurp(shared(f"mpi-{j}.out")))
    out = slurp(shared(f"mpi-{j}.out"))
    like(out, r"^c1\nc2\nc3\nc4$", "scontrol show hostnames", out)
    same(sorted(re.findall(r"^rank .*$", out, re.M)),
         [f"rank {i} of 4 on c{i + 1} sum 6" for i in range(4)], "four ranks on four nodes", out)
    like(out, r"^mpirun 0$", "mpirun's exit code")
    j = sbatch("-p normal -N2 -n2 -o mpi2-%j", script="""\
export OMPI_MCA_btl_tcp_if_include=192.168.4.0/24 OMPI_MCA_oob_tcp_if_include=192.168.4.0/24
[ "$(srun --version)" != "slurm-wlm 22.05.8" ] || unset OMPI_MCA_plm_slurm_args
mpirun --allow-run-as-root --mca btl tcp,self ./mpi
""")
    same(wait_end(j, 60), "COMPLETED", "without a hostfile")
    same(sorted(re.findall(r"^rank .*$", slurp(shared(f"mpi2-{j}")), re.M)),
         ["rank 0 of 2 on c1 sum 1", "rank 1 of 2 on c2 sum 1"], "the allocation's nodes", slurp(shared(f"mpi2-{j}")))
    j = sbatch("-p normal -N4 -n4 -o bad-%j", script="""\
export OMPI_MCA_btl_tcp_if_include=192.168.4.0/24 OMPI_MCA_oob_tcp_if_include=192.168.4.0/24
[ "$(srun --version)" != "slurm-wlm 22.05.8" ] || unset OMPI_MCA_plm_slurm_args
mpirun --allow-run-as-root bash -c 'exit $(( OMPI_COMM_WORLD_RANK == 2 ? 3 : 0 ))'
echo mpirun $?
""")
    wait_end(j, 60)
    like(slurp(shared(f"bad-{j}")), r"^mpirun 3$", "a rank that fails")
    check("srun --mpi=none -p normal -N2 hostname", out=rx(r"c\d\nc\d\n"))


def end():
    ok(cancel_all(), "nothing is left behind")


if STOCK and REL != "22.05":
    print("1..0 # SKIP the chroots of later releases have no Open MPI")
    sys.exit(0)
if REL == "26.05":
    print("1..0 # SKIP Debian builds 26.05 without PMIx")
    sys.exit(0)
main(compile_it, hostfile, pmix, pmi, components, *[topology] * OURS, users, ends, refused, end)
