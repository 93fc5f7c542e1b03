# SPDX-License-Identifier: Apache-2.0
"""The cluster that both halves of a pair are: its nodes, partitions, accounts and jobs."""

NAMES = ("a1", "a2", "a3", "b1", "b2", "g1", "g2", "g3")
_KINDS = {
    "a1": "Sockets=2 CoresPerSocket=4 ThreadsPerCore=1 RealMemory=8000 Feature=amd,ib",
    "a2": "Sockets=2 CoresPerSocket=4 ThreadsPerCore=1 RealMemory=8000 Feature=amd,ib",
    "a3": "Sockets=2 CoresPerSocket=4 ThreadsPerCore=1 RealMemory=16000 Feature=amd,big",
    "b1": "Sockets=2 CoresPerSocket=4 ThreadsPerCore=2 RealMemory=16000 Feature=intel,ib",
    "b2": "Sockets=2 CoresPerSocket=4 ThreadsPerCore=2 RealMemory=16000 Feature=intel,ib",
    "g1": "Sockets=2 CoresPerSocket=4 ThreadsPerCore=2 RealMemory=32000 Feature=intel,gpu Gres=gpu:a100:4",
    "g2": "Sockets=2 CoresPerSocket=4 ThreadsPerCore=2 RealMemory=32000 Feature=intel,gpu Gres=gpu:a100:4",
    "g3": "Sockets=2 CoresPerSocket=8 ThreadsPerCore=1 RealMemory=32000 Feature=amd,gpu Gres=gpu:a100:2,gpu:v100:2",
}


def host(node: str) -> tuple[str, int]:
    """Where a node's daemon is: host of the cluster, and port."""
    at = NAMES.index(node)
    return "ab"[at >= 4], 6818 + 10 * (at % 4)


def node_lines(addresses: dict[str, str]) -> str:
    """Weights ascend, so that there is one right choice of nodes."""
    out = ""
    for weight, name in enumerate(NAMES, 1):
        where, port = host(name)
        out += (f"NodeName={name} NodeAddr={addresses[where]} Port={port} Weight={weight} "
                f"{_KINDS[name]} State=UNKNOWN\n")
    return out


GRES = """\
NodeName=g[1-2] Name=gpu Type=a100 File={dir}/dev/x[0-3]
NodeName=g3 Name=gpu Type=a100 File={dir}/dev/x[0-1]
NodeName=g3 Name=gpu Type=v100 File={dir}/dev/x[2-3]
"""
# Other files beside slurm.conf: "conf gres.conf=near" chooses one
FILES = {
    # not Slurm's: under task/affinity b1 has these sockets, cores and threads, whatever its line says
    ("b1.conf", "2x4x2"): "2x4x2",
    ("gres.conf", "near"): """\
NodeName=g[1-2] Name=gpu Type=a100 File={dir}/dev/x[0-1] Cores=0-3
NodeName=g[1-2] Name=gpu Type=a100 File={dir}/dev/x[2-3] Cores=4-7
NodeName=g3 Name=gpu Type=a100 File={dir}/dev/x[0-1] Cores=0-7
NodeName=g3 Name=gpu Type=v100 File={dir}/dev/x[2-3] Cores=8-15
""",
    ("gres.conf", "untyped"): "NodeName=g[1-3] Name=gpu File={dir}/dev/x[0-3]\n",
    ("gres.conf", "links"): """\
NodeName=g[1-2] Name=gpu Type=a100 File={dir}/dev/x0 Cores=0-3 Links=-1,0,2,1
NodeName=g[1-2] Name=gpu Type=a100 File={dir}/dev/x1 Cores=0-3 Links=0,-1,1,2
NodeName=g[1-2] Name=gpu Type=a100 File={dir}/dev/x2 Cores=4-7 Links=2,1,-1,0
NodeName=g[1-2] Name=gpu Type=a100 File={dir}/dev/x3 Cores=4-7 Links=1,2,0,-1
""" + GRES.split("\n", 1)[1],
    ("topology.yaml", "rings"): """\
- topology: rings
  cluster_default: true
  ring:
    rings:
      - {ring: r1, nodes: "a2,b1,a1,a3"}
      - {ring: r2, nodes: "g2,g1,g3,b2"}
""",
    ("gres.conf", "shards"): GRES + "NodeName=g[1-2] Name=shard Count=16\n",
    ("gres.conf", "explicit"): GRES.replace("\n", " Flags=explicit\n"),
    ("gres.conf", "digits"): GRES.replace("v100", "2080ti"),
    ("gres.conf", "mixed"): GRES + "NodeName=g3 Name=shard Count=16\n",
    ("gres.conf", "mps"): GRES + "NodeName=g[1-2] Name=mps Count=400\n",
    ("topology.conf", "blocks"): """\
BlockName=k0 Nodes=a[1-2]
BlockName=k1 Nodes=a3,b1
BlockName=k2 Nodes=b2,g1
BlockName=k3 Nodes=g[2-3]
BlockSizes=2,4,8
""",
    ("topology.conf", "racks"): """\
SwitchName=s0 Nodes=a[1-2],g1
SwitchName=s1 Nodes=a3,b1
SwitchName=s2 Nodes=b2,g[2-3]
SwitchName=top Switches=s[0-2]
""",
    ("topology.conf", "tree"): """\
SwitchName=s0 Nodes=a[1-2]
SwitchName=s1 Nodes=a3,b[1-2]
SwitchName=s2 Nodes=g[1-3]
SwitchName=top Switches=s[0-2]
""",
}
PARTITIONS = """\
PartitionName=main Default=YES Nodes=a[1-3],b[1-2] MaxTime=2:00:00 DefaultTime=30 DefMemPerCPU=500 MaxNodes=4 PriorityJobFactor=10
PartitionName=gpu Nodes=g[1-3] MaxTime=1-0 DefaultTime=1:00:00 DefMemPerCPU=500 PriorityJobFactor=20
PartitionName=learn Nodes=g[1-3] MaxTime=1-0 DefaultTime=1:00:00 DefCpuPerGPU=2 DefMemPerGPU=1000
PartitionName=short Nodes=a[1-3],b[1-2],g[1-3] PriorityTier=10 MaxTime=30 DefaultTime=10 DefMemPerCPU=250 MaxCPUsPerNode=6
PartitionName=shared Nodes=b[1-2],g3 DefMemPerCPU=200 MaxTime=UNLIMITED DefaultTime=2:00:00 OverSubscribe=YES:2
"""


def partitions(release: str) -> str:
    """22.05 gives a node to jobs of one partition with OverSubscribe=YES:2 alone, even if none of them shares;
    later releases, and ours, look at the jobs."""
    return PARTITIONS.replace(" OverSubscribe=YES:2", "") if release == "22.05" else PARTITIONS


FIRST_ID = 700001       # rounds have ids of their own: accounts know them all
CONF = {
    "SchedulerParameters": "bf_interval=1,batch_sched_delay=0,sched_interval=2,sched_min_interval=0,bf_window=2880",
    "SelectTypeParameters": "CR_Core_Memory", "GresTypes": "gpu", "TaskPlugin": "task/none",
    "PriorityType": "priority/multifactor", "PriorityWeightPartition": "1000",
    "PriorityWeightQOS": "1000", "PriorityWeightAge": "0", "Licenses": "lic:4,matlab:2",
    "MinJobAge": "7200", "KillWait": "2", "DebugFlags": None,
    "ReturnToService": "1",             # else a node that is set DOWN comes back when its daemon happens to be asked
    "JobCompType": None, "JobCompLoc": None,
    "JobAcctGatherType": None,          # nothing of it is compared, and reading /proc is a fifth of the work
    "AccountingStorageTRES": "gres/gpu,license/lic",
    "AccountingStorageEnforce": "associations,limits,qos",
}
# Two QOS, two accounts, three users who may use all of them
PEOPLE = """\
add qos high priority=10
add qos small MaxTRESPerJob=cpu=8 MaxJobsPerUser=3 MaxWall=1:00:00
add account phys,chem Description=d Organization=o
add user alice account=phys,chem defaultaccount=phys
add user bob account=chem
add user root account=phys
modify user alice,bob,root set qos=normal,high,small
"""
# and their limits as they were at first
UNLIMITED = """\
modify account phys,chem set GrpTRES=cpu=-1,mem=-1,node=-1,gres/gpu=-1,license/lic=-1 GrpJobs=-1 GrpSubmitJobs=-1 MaxJobs=-1 MaxSubmitJobs=-1 MaxTRESPerJob=cpu=-1,node=-1,mem=-1,gres/gpu=-1 MaxTRESPerNode=cpu=-1 MaxWall=-1 GrpWall=-1
modify user alice,bob set GrpTRES=cpu=-1,mem=-1,node=-1,gres/gpu=-1 GrpJobs=-1 GrpSubmitJobs=-1 MaxJobs=-1 MaxSubmitJobs=-1 MaxTRESPerJob=cpu=-1,node=-1,mem=-1,gres/gpu=-1 MaxTRESPerNode=cpu=-1,gres/gpu=-1 MaxWall=-1
modify qos small,normal,high set GrpTRES=cpu=-1,mem=-1,node=-1,license/lic=-1,gres/gpu=-1 MaxTRESPerUser=cpu=-1,node=-1,gres/gpu=-1 MaxJobsPerUser=-1 MaxSubmitJobsPerUser=-1 MaxTRESPerJob=cpu=-1 MaxWall=-1 GrpJobs=-1 Flags=-1 MinTRESPerJob=cpu=-1 Preempt= PreemptMode=cluster
modify qos normal set Priority=0
modify qos small set MaxTRESPerJob=cpu=8 MaxJobsPerUser=3 MaxWall=1:00:00
"""

# A batch script that does what it is told line by line: "exit 1", or a command.
JOB = """\
#!/bin/bash
D=j.$SLURM_JOB_ID
env | grep -E '^(SLURM|CUDA|GPU|ROCR|ZE_|SBATCH)' > $D.new
rm -f $D.in; mkfifo $D.in
mv $D.new $D.env
while :; do
	read -r line < $D.in || continue
	case $line in exit*) exit ${line#exit };; esac
	rm -f $D.rc
	timeout -k 2 12 bash -c "$line" > $D.out 2> $D.err < /dev/null
	echo $? > $D.rc.new
	mv $D.rc.new $D.rc
done
"""
# A step that stays, if it can begin at once; what srun has said by then
STAY = """\
#!/bin/bash
said=$(mktemp j.said.XXXXXX)
srun --immediate "$@" sh -c './task.sh; exec sleep 900' > $said 2>&1 &
until grep -qv 'srun: warning' $said || ! kill -0 $! 2> /dev/null; do sleep .1; done
tasks=$(sed -n 's/.* tasks=\\([0-9]*\\):.*/\\1/p' $said | head -1)
for i in {1..30}; do    # all tasks have spoken, or srun has ended
	kill -0 $! 2> /dev/null && [ $(grep -c ' local=' $said) != "$tasks" ] && sleep .1
done
kill -0 $! 2> /dev/null && exec cat $said
cat $said >&2
exit 1
"""
# What a task says of itself
TASK = """\
#!/bin/bash
echo "$SLURM_PROCID on $SLURMD_NODENAME local=$SLURM_LOCALID step=$SLURM_STEP_ID" \\
	"nodes=$SLURM_STEP_NUM_NODES:$SLURM_STEP_NODELIST tasks=$SLURM_STEP_NUM_TASKS:$SLURM_STEP_TASKS_PER_NODE" \\
	"cpt=$SLURM_CPUS_PER_TASK gpus=$SLURM_GPUS:$SLURM_GPUS_ON_NODE:$SLURM_STEP_GPUS cuda=$CUDA_VISIBLE_DEVICES" \\
	"mem=$SLURM_MEM_PER_NODE:$SLURM_MEM_PER_CPU nprocs=$SLURM_NPROCS:$SLURM_NTASKS" \\
	"cpus=$SLURM_CPUS_ON_NODE:$SLURM_JOB_CPUS_PER_NODE"
"""
# The processors that a task is bound to
CPUS = """\
#!/bin/bash
[ -e bound/$$ ] && read -r cpus < bound/$$ && rm -f bound/$$
echo "$SLURM_PROCID on $SLURMD_NODENAME: ${cpus:-free}${CUDA_VISIBLE_DEVICES:+ cuda=$CUDA_VISIBLE_DEVICES}"
[ $SLURM_LOCALID != 0 ] || echo "$SLURMD_NODENAME: step=$SLURM_STEP_ID $SLURM_CPUS_ON_NODE $SLURM_CPU_BIND"
"""
# All that a task is told, without the values of ports, processes and times
ENV = """\
#!/bin/bash
/usr/bin/env | /bin/grep -E '^(SLURM|SRUN|CUDA|GPU|PMI|TMPDIR|HOSTNAME|A=)' |
	/bin/sed -E 's/^([A-Z_]*(PORT|_PID|_TIME|SLUID|_CONF|_FD))=.*/\\1/'
"""
PROLOG = """\
#!/bin/sh
echo "print of task $SLURM_PROCID"; echo "export A=b c"; echo "unset HOME"; echo other
"""
# Every program of the site's that a daemon runs for a job: it leaves what it was told, by job and occasion,
# and does what the file on.OCCASION says
HOOK = """\
#!/bin/bash
PATH=/usr/bin:/bin
who=${SLURM_SCRIPT_CONTEXT:-${SLURM_JOB_MAIL_TYPE:+mail}}
file=${0%/*}/j.${SLURM_JOB_ID:-$JOBID}.told.${who:-jobcomp}${SLURMD_NODENAME:+-$SLURMD_NODENAME}
[ "$who" = mail ] && file=$file-${SLURM_JOB_MAIL_TYPE%% *}
{ tr '\\0' '\\n' < /proc/$$/environ; echo "arguments=$*"; } > ${0%/*}/new.$$
mv ${0%/*}/new.$$ "$file"
[ ! -e "${0%/*}/on.$who" ] || . "${0%/*}/on.$who"
"""
# A prolog or epilog that takes its time: for a job whose comment names the occasion it lasts as long as its file on.wait.*
# does, and fails if there is a file j.ID.fail by then.  It does not wait for a job that was given up (j.ID.over).
SLOW = """\
#!/bin/bash
PATH=/usr/bin:/bin
cd "${0%/*}"
here=$SLURM_SCRIPT_CONTEXT${SLURMD_NODENAME:+-$SLURMD_NODENAME}
echo "$here" >> j.$SLURM_JOB_ID.ran
case ,$SLURM_JOB_COMMENT, in *,"$SLURM_SCRIPT_CONTEXT",*|*,"$here",*) ;; *) exit 0;; esac
file=on.wait.$SLURM_JOB_ID.$here.$$
: > $file
while [ -e $file ] && [ ! -e j.$SLURM_JOB_ID.over ]; do sleep .4; done
rm -f $file
[ ! -e j.$SLURM_JOB_ID.fail ]
"""
# SuspendProgram and its like: each leaves its name and its nodes
SWITCH = """\
#!/bin/bash
PATH=/usr/bin:/bin
name=${0##*/}
echo "${name%.sh} $1" >> "${0%/*}/on.switched.$UID"
"""
# srun or salloc that goes on behind the user's back; what it says and its pid are in files named as its job
BEHIND = """\
#!/bin/bash
name=$(sed 's/.* -J \\([^ ]*\\).*/\\1/' <<< "$*")
setsid -f bash -c 'bash -c "echo \\$\\$ > j.$0.pid; exec \\"\\$@\\"" - "$@"; echo "exit $?"' "$name" "$@" > j.$name.said 2>&1 < /dev/null
for i in {1..30}; do [ -s j.$name.said ] && break; sleep .05; done
"""
