# SPDX-License-Identifier: Apache-2.0
"""Every option of sbatch, srun, salloc and scontrol update, each with a value
that matters: the rows of t/43-options.t.

A row is what is typed after the command.  "24.11+ " in front: since that
release.  What must come of it is not written here: it is what stock daemons of
the same release do (expect/RELEASE/options-*, written by SLUICE_RECORD=1)."""

# What sbatch, salloc and srun have in common: size, place, time, names.
COMMON = """
--account=Physics
--acctg-freq=10
--acctg-freq=task=15,energy=30
--acctg-freq=task=x
--acctg-freq=nonsense=5
--bb=capacity=1
--begin=now+1hour
--comment=words
--constraint=slow
--constraint=nosuch
--contiguous -N2
--core-spec=2
--core-spec=9
--thread-spec=1
--thread-spec=2 -w c3
--cores-per-socket=4
--cores-per-socket=5
--sockets-per-node=2 -w c1
--sockets-per-node=3
--threads-per-core=2
--threads-per-core=1 -w c3 -n4
--extra-node-info=2:2:2
--hint=compute_bound -n3
--hint=memory_bound -n3
--hint=nomultithread -w c3 -n4
--hint=multithread -w c3 -n4
--cpus-per-task=3
--cpus-per-task=9
-n2 -c2
-n3 -c3
-n2 -c2 -w c3
--deadline=now+630
--deadline=now+630 --time=5
--deadline=now+630 --time=30
--deadline=now+630 --time=30 --time-min=5
--deadline=now+30
--delay-boot=10
--dependency=singleton
--dependency=afterok:999999
--dependency=afterok:1000(
--distribution=cyclic -N2 -n4
--distribution=block:cyclic -n4
--distribution=block:block -n4
--distribution=plane=2 -N2 -n4
--distribution=arbitrary -n3 -w c1,c2,c2
--distribution=pack -N2 -n4
--exclude=c1
--exclude=nosuch
--exclusive
--exclusive=user
--exclusive=mcs
24.11+ --exclusive=topo
23.02+ --extra=things
--gpus=1
--gpus=2 -N2
--gpus=5 -N1
--gpus=9
--gpus=tesla:1
--gpus-per-node=2
--gpus-per-node=5
--gpus-per-socket=1 --sockets-per-node=2
--gpus-per-task=1 -n2
--gpus-per-task=1 -n6
--gpus=4 --gpus-per-task=2
--gpus=4 --gpus-per-node=2
--gpus=3 --gpus-per-node=2
--cpus-per-gpu=4 --gres=gpu:1 -n1
--cpus-per-gpu=2 --gpus=2
--cpus-per-gpu=5 --gpus=2
--cpus-per-gpu=2 --gpus-per-task=1 -n2
--cpus-per-gpu=2 --gpus-per-node=2 -N2
--cpus-per-gpu=2 --gpus=1 --cpus-per-task=2
--ntasks-per-gpu=2 --gpus=1
--ntasks-per-gpu=2 --gpus=2
--ntasks-per-gpu=2 -n4
--ntasks-per-gpu=1 -n2
--mem-per-gpu=100 --gpus=2
--mem-per-gpu=300 --gres=gpu:2
--mem-per-gpu=600 --gpus=2 -N1
--gpu-bind=single:1 --gpus=2 -n2
--gpu-bind=map_gpu:1,0 --gpus=2 -n2
--gpu-bind=closest --gpus=2 -n2
--gpu-bind=wrong --gpus=1
--gpu-freq=high --gpus=1
--gres=gpu:2
--gres=gpu:0
--gres=gpu:tesla:1
--gres=nosuch:1
--gres=nosuch:0
--gres=none
--gres=cnt:3
--gres=cnt:1K
--gres-flags=disable-binding --gres=gpu:4 -n1
--gres-flags=enforce-binding --gres=gpu:2 -n2
--gres-flags=enforce-binding --gres=gpu:4 -n2
23.11+ --gres-flags=multiple-tasks-per-sharing --gres=gpu:1
24.11+ --gres-flags=one-task-per-sharing --gres=gpu:1
--hold
--job-name=other
--licenses=lic
--licenses=lic:2
--licenses=lic:9
--licenses=nosuch
--licenses=lic:1,other:1
--licenses=lic:1|other:1
--mail-type=END
--mail-type=END --mail-user=bob
--mcs-label=hidden
--mem=100
--mem=1536M
--mem=0
--mem=5G
--mem-per-cpu=100 -n3
--mem-per-cpu=3G
--mem-bind=local
--mincpus=3
--mincpus=9
--network=mpi
--nice=50
--nice=-5
--no-kill
--nodelist=c2
--nodelist=c[2-3]
--nodelist=q1
--nodelist=nosuch
--nodefile={dir}/nodefile
--nodes=2
--nodes=1-3
--nodes=9
22.05+ --nodes=2 --use-min-nodes
--ntasks=5
--ntasks=20
--ntasks=99
--ntasks-per-core=1 -n3 -w c3
--ntasks-per-core=2 -n4 -w c3
--ntasks-per-node=2
--ntasks-per-node=2 -N2
--ntasks-per-node=2 -n5
--ntasks-per-socket=1 -n2
--ntasks-per-socket=2 -n4
--overcommit -n20 -N1
--oversubscribe
--partition=empty
--partition=down
--partition=drain
--partition=inactive
--partition=qosonly
--partition=small -n3
--partition=small -n6
--partition=small --mem=50
--partition=socket -n4
--partition=zero
--partition=short --time=20
--partition=short
--partition=nosuch
--partition=normal,short
--partition=alternate
--partition=two -N1
--partition=two -N3
--partition=two
--prefer=slow
--priority=77
--priority=TOP
--profile=task
--profile=all
--qos=nosuch
--reboot --hold
--reservation=nosuch
--reservation=res
24.11+ --segment=1 -N2
--signal=USR1
--signal=USR1@60
--signal=B:USR1@60
--signal=R:USR1@60
--spread-job -n4
24.11+ --stepmgr
--switches=1
--switches=1@10:00 -N2
--time=7
--time=1-0
--time=UNLIMITED
--time=0
--time=20 --time-min=10
--time=10 --time-min=20
--tmp=100
--tmp=1G
23.02+ --tres-bind=gres/gpu:closest --gpus=1
23.02+ --tres-per-task=cpu:2 -n2
23.02+ --tres-per-task=gres/gpu:1 -n2
23.02+ --tres-per-task=license/lic:1 -n2
23.02+ --tres-per-task=license/other:1 -n2
23.02+ --tres-per-task=license/lic:5 -n2
23.02+ --tres-per-task=cpu:2,gres/gpu:1 -n2
--wckey=key
--wait-all-nodes=1
"""

# Several at once, and what scripts and shells set: sbatch reads SBATCH_*, srun SLURM_* and SRUN_*.
TOGETHER = """
-N2 --ntasks-per-node=2 --cpus-per-task=2
-N2 -n3
-N2-4 -n20
-N2 --exclusive -n3
-N2 --mem=0 --exclusive
-n4 --mem-per-cpu=700
-n1 -c3 --mem-per-cpu=700
--exclusive --mem=100
--constraint=fast&rack1
--constraint=fast|slow -N3
--constraint=[rack1|rack2] -N2
--constraint=[rack1*1&rack2*1] -N2
--constraint=rack1*1 -N2
--constraint=(fast|slow)&rack2
--nodelist=c1,c2 -N1
--nodelist=c[1-3] -n2
--nodelist=c1 --exclude=c1
--exclude=c[1-3] -n8
--gres=gpu:1,cnt:5
--gres=gpu:tesla:2 -N2
--gres=gpu:2 -N3
--gpus=3 -n3
--gpus-per-node=1 -N2 -n4 --cpus-per-task=2
--gpus-per-task=1 -n2 --cpus-per-task=2
--licenses=lic:1 --begin=now+1hour
--partition=quantum -n2
--partition=quantum -N2 -c2
--partition=short,small --time=20
--partition=down,normal
--partition=two -n1 --exclusive
--time=0:30
--time=1:30:00 --time-min=30
--ntasks-per-node=3 -N2 -n4
--ntasks-per-node=9 -N1
--ntasks-per-socket=1 --ntasks-per-node=2 -n2
--sockets-per-node=2 --cores-per-socket=2 -n2
-B2:2:2 -n4
-B1:4 -n2
--mincpus=4 -n2
--spread-job -N2 -n4
--contiguous -N3 --nodelist=c2
--oversubscribe -n4 --mem=50
--core-spec=1 --exclusive
--cpus-per-task=2 --threads-per-core=1 -w c3
--hint=nomultithread -n2 -c2 -w c3
--distribution=cyclic:cyclic -N2 -n6
--distribution=plane=3 -N2 -n6
--distribution=block:fcyclic -n4 -c2
--reservation=res -p normal
--reservation=res -w q1 -p quantum
--dependency=afterany:999999,afterok:999998
--dependency=after:999999+5
--partition=two -N2-3
--partition=short --time=20 --time-min=5
--partition=quantum,normal --ntasks-per-node=4 -n12 -N1-2
--spread-job
--spread-job -c3 -n2
--spread-job --ntasks-per-node=4
-N2 -n3 --ntasks-per-node=1
-N1-3 -n7 --ntasks-per-node=2
"""
BY_SHELL = """
SBATCH_TIMELIMIT=7 -t 9
SBATCH_PARTITION=short
SBATCH_EXCLUSIVE=user
SBATCH_GPUS=2
SBATCH_MEM_PER_CPU=300
SBATCH_OVERCOMMIT=1 -N1 -n20
SBATCH_HINT=nomultithread -w c3 -n2
SBATCH_SIGNAL=USR1@60
SBATCH_CORE_SPEC=1
SBATCH_EXPORT=NONE
"""

SBATCH = """
--array=1-2
--array=1-4%1
--array=1-2:0
--array=9-1
--array=1-9999999
--batch=slow
--bbf={dir}/bb
--chdir=/tmp
--cluster-constraint=foo
--container=/nowhere
23.02+ --container-id=some
--cpu-freq=high
--cpu-freq=Performance
--error=err.%j
--export=NONE
--export=A=b
--get-user-env
--gid=1001
--uid=1001
--ignore-pbs
--input=/dev/null
--kill-on-invalid-dep=yes --dependency=afterok:999999
--kill-on-invalid-dep=no --dependency=afterok:999999
--no-requeue
--requeue
--open-mode=append
--propagate=NOFILE
--propagate=NONE
--resv-ports=2
--test-only
--test-only -n99
--export-file={dir}/exported
--job-name=@u0@
"""

SRUN_BY_SHELL = """
SLURM_NNODES=2
SRUN_CPUS_PER_TASK=2
SLURM_MEM_PER_CPU=300 -n2
SLURM_DISTRIBUTION=cyclic -N2 -n4
SLURM_EXCLUSIVE=1
SLURM_CPU_BIND=cores -n2
SLURM_NTASKS_PER_NODE=2 -N2
SLURM_THREADS_PER_CORE=1 -w c3 -n4
"""

SRUN = """
--bcast=/tmp/sl-bcast-%j /bin/true
--compress --bcast=/tmp/sl-bcast-%j /bin/true
--chdir=/tmp
--cpu-bind=none -n2
--cpu-bind=cores -n2
--cpu-bind=rank -n2
--cpu-bind=map_cpu:0,1 -n2
--cpu-bind=mask_cpu:0x1,0x2 -n2
--cpu-freq=high
--disable-status
--epilog=/bin/true
--prolog=/bin/false
--task-prolog=/bin/true
--task-epilog=/bin/true
--exact -n2
--whole
--error=/dev/null
--export=NONE
--export=A=b
--gid=1001
--uid=1001
--immediate=1
--immediate=1 --partition=down
--input=none
--interactive
--kill-on-bad-exit=1
--label -n2
--mpi=none
--mpi=nosuch
--msg-timeout=30
--no-shell
--open-mode=append
--output=none
--overlap
--preserve-env
--propagate=NOFILE
--quit-on-interrupt
--relative=1
--resv-ports=2
--resv-ports
--slurmd-debug=verbose
--threads=5
--treewidth=2
--unbuffered
--wait=5
--x11
26.05+ --async
--container=/nowhere
--cluster-constraint=foo
--multi-prog {dir}/multi -n2
"""

SALLOC = """
--bell
--no-bell
--chdir=/tmp
--get-user-env
--gid=1001
--uid=1001
--immediate=1
--immediate=1 --partition=down
--kill-command=TERM
--no-shell
--x11
--cluster-constraint=foo
--container=/nowhere
"""

# scontrol update: jobs that are held, jobs that run, and the rest
JOB = """
Account=Physics
AdminComment=words
ArrayTaskThrottle=2
BatchFeatures=slow
BurstBuffer=capacity=1
ClusterFeatures=foo
Clusters=foo
Comment=words
Contiguous=yes
Contiguous=no
CoreSpec=1
ThreadSpec=1
CPUsPerTask=2
CpusPerTres=gres/gpu:2
Deadline=now+7200
Deadline=now-60
DelayBoot=5
Dependency=afterany:999999
Dependency=singleton
Dependency=afterok:1000(
EligibleTime=now+1hour
EndTime=now+1hour
ExcNodeList=c1
ExcNodeList=nosuch
ExcNodeList=+c1
Extra=things
Features=slow
Features=nosuch
Gres=gpu:1
Gres=gpu:99
Gres=nosuch:1
Gres=gpu:tesla:1
GresPerJob=gpu:2
TresPerJob=gres/gpu:2
TresPerNode=gres/gpu:1
TresPerSocket=gres/gpu:1
TresPerTask=gres/gpu:1
TresPerTask=cpu=2
JobName=other
Licenses=lic:2
Licenses=nosuch
MailType=END
MailUser=bob
McsLabel=hidden
MinCPUs=3
MinCPUsNode=2
MinCPUsNode=99
MinMemoryCPU=200
MinMemoryNode=300
MinMemoryNode=9999999
MemPerTres=gres/gpu:100
MinTmpDiskNode=5
MinTmpDiskNode=999999
Network=mpi
Nice=50
Nice=-50
NodeList=c2
NumCPUs=3
NumCPUs=99
NumCPUs=2-4
NumNodes=2
NumNodes=1-2
NumNodes=9
NumTasks=3
NtasksPerNode=2
OverSubscribe=yes
OverSubscribe=no
Partition=short
Partition=nosuch
Partition=normal,short
Partition=down
Partition=two
Prefer=slow
Priority=123
Priority=0
QOS=nosuch
Reboot=yes
ReqCores=2
ReqSockets=2
ReqThreads=1
ReqNodeList=c2
ReqNodeList=nosuch
Requeue=0
Requeue=1
ReservationName=nosuch
ReservationName=res
ResetAccrueTime
SiteFactor=5
StartTime=now+1hour
StdErr=/tmp/e
StdIn=/dev/null
StdOut=/tmp/o
Switches=1@10:00
Switches=1
TimeLimit=7
TimeLimit=+7
TimeLimit=-1
TimeLimit=UNLIMITED
TimeMin=5
TimeMin=99999999
UserID=1001
WCKey=key
WorkDir=/tmp
NoSuchKey=1
"""

NODE = """
ActiveFeatures=fast
AvailableFeatures=fast,new
AvailableFeatures=new ActiveFeatures=new
Comment=words
CpuBind=core
CpuBind=wrong
Extra=things
Gres=gpu:2
Gres=gpu:9
Gres=nosuch:1
InstanceId=i-1
InstanceType=big
NodeAddr=c4
NodeHostName=c4
Reason=words
State=DRAIN
State=DRAIN Reason=words
State=DRAIN Reason=words ResumeAfter=3600
State=DOWN
State=DOWN Reason=words
State=FAIL Reason=words
State=IDLE
State=RESUME
State=UNDRAIN
State=NORESP
State=POWER_DOWN
State=POWER_UP
State=POWER_DOWN_ASAP
State=POWER_DOWN_FORCE
State=CANCEL_REBOOT
State=wrong
Weight=5
TopologyStr=default:foo
CertToken=abc
Topology=default:foo
NoSuchKey=1
"""

PARTITION = """
AllocNodes=c1
AllocNodes=ALL
AllowAccounts=physics
AllowAccounts=ALL
AllowGroups=users
AllowGroups=nosuch
AllowQos=high
AllowQos=ALL
Alternate=short
Alternate=nosuch
CpuBind=core
Default=YES
DefMemPerCPU=100
DefMemPerNode=100
DefaultTime=5
DefaultTime=99999999
DefCpuPerGPU=2
DefMemPerGPU=100
JobDefaults=DefCpuPerGPU=2
DenyAccounts=bad
DenyQos=bad
DisableRootJobs=YES
ExclusiveTopo=YES
ExclusiveUser=YES
GraceTime=30
Hidden=YES
LLN=YES
MaxCPUsPerNode=2
MaxCPUsPerSocket=2
MaxMemPerCPU=100
MaxMemPerNode=100
MaxNodes=1
MaxTime=5
MinNodes=2
Nodes=c1
Nodes=+c4
Nodes=-c1
Nodes=nosuch
OverSubscribe=YES:2
OverSubscribe=FORCE:2
OverSubscribe=EXCLUSIVE
OverTimeLimit=5
PowerDownOnIdle=YES
PreemptMode=REQUEUE
PriorityJobFactor=5
PriorityTier=5
ReqResv=YES
RootOnly=YES
State=DOWN
State=DRAIN
State=INACTIVE
State=wrong
SuspendTime=30
SuspendTimeout=30
ResumeTimeout=30
TRESBillingWeights=CPU=2.0
Topology=default
NoSuchKey=1
"""

RESERVATION = """
Accounts=physics
Accounts+=physics
Users=alice
Users+=alice
Users=nosuch
Groups=users
Duration=120
Duration+=10
StartTime=now+2hours
EndTime=now+9hours
Flags=MAINT
Flags+=IGNORE_JOBS
Flags=DAILY
Flags=MAGNETIC
Flags=FLEX
Flags=wrong
Flags=PURGE_COMP=5
Flags=PURGE_COMP
Features=slow
Licenses=lic:2
Licenses=nosuch:2
MaxStartDelay=60
Nodes=c3
Nodes+=c3
Nodes=nosuch
NodeCnt=2
CoreCnt=2
Comment=words
PartitionName=short
BurstBuffer=x
TRES=cpu=4
TRES=license/lic=1
TRESPerNode=gres/gpu=1
QOS=high
Watts=5
AllowedPartitions=short
Skip
NoSuchKey=1
"""

STEP = """
TimeLimit=7
TimeLimit=+1
TimeLimit=UNLIMITED
CompFile=x
NoSuchKey=1
"""


def rows(text, ver):
    """The rows for a release, without those that came later."""
    out = []
    for line in text.strip().splitlines():
        if line[0].isdigit():
            since, line = line.split(" ", 1)
            if ver < tuple(int(x) for x in since.rstrip("+").split(".")):
                continue
        out.append(line)
    return out

# Where ours does something else on purpose, or knows more: not compared.
DIFFERS = {
    "--array=1-2": "which of them writes last is a matter of time",
    "--prolog=/bin/false": "which of srun and its step is told first is a matter of time",
    "--slurmd-debug=verbose": "what a slurmstepd logs at that level is its own affair",
    "--immediate=1 --partition=down": "salloc is not told that an allocation it never had is revoked",
    "--gpus=3 -n3": "two tasks and devices on one socket and one on the other: which is which",
    "--no-bell": "salloc's lines come in any order",
    "--partition=quantum -n2": "why it waits is told in its SystemComment",
    "--spread-job -N2 -n4": "as many tasks on each, as from 26.05 on",
    "--dependency=after:999999+5": "a job that never was is refused",
    "Priority=0": "a running job has no reason to wait",
    "StdIn=/dev/null": "refused for a running job, where stock says nothing and does nothing",
    "State=UNDRAIN": "whether the node has answered meanwhile is a matter of time",
    "Reason=words": "a node in service keeps no reason, as from 26.05 on",
    "State=DRAIN Reason=words": "the reason before it was cleared",
    "State=DRAIN Reason=words ResumeAfter=3600": "the reason before it was cleared",
    "State=DOWN Reason=words": "the reason before it was cleared",
    "State=FAIL Reason=words": "the reason before it was cleared",
    "ExclusiveTopo=YES": "refused: jobs get no whole blocks",
    "TRESBillingWeights=CPU=2.0": "the billing of all its nodes follows at once",
    "Nodes=nosuch": "the name is said, too",
    "EndTime=now+9hours": "a second more or less",
    "--gpus=4 --gpus-per-task=2": "SLURMD_TRES_BIND is there, as in newer releases",
    "--prefer=slow": "Features is what was asked for",
    "--array=1-4%1": "which of them runs at the moment is a matter of time",
    "--time=20 --time-min=10": "it has all the time that nobody else is promised",
    "--partition=short --time=20 --time-min=5": "it has all the time of its partition that nobody else is promised",
    "--deadline=now+630 --time=30 --time-min=5": "SLURM_JOB_END_TIME is the end that the deadline leaves",
    "--distribution=arbitrary -n3 -w c1,c2,c2": "SLURM_TASKS_PER_NODE is there",
    "--licenses=lic:1|other:1": "one of several licenses, as in 25.05",
    "--gres-flags=enforce-binding --gres=gpu:2 -n2": "as many cores as tasks, as in 22.05 and 26.05",
    "--gres-flags=enforce-binding --gres=gpu:4 -n2": "as many cores as tasks, as in 22.05 and 26.05",
    "--gres-flags=disable-binding --gres=gpu:4 -n1": "the first core that is free",
    "--ntasks-per-node=2 -n5": "each node has CPUs for so many tasks, as in 22.05 and 26.05",
    "--ntasks-per-node=3 -N2 -n4": "each node has CPUs for so many tasks, as in 22.05 and 26.05",
    "OverSubscribe=no": "shown as for a job that never asked to share",
    "CPUsPerTask=2": "NumNodes=1 where stock shows 1-1",
    "Dependency=afterany:999999": "a job that never was is refused, as by sbatch",
    "NumNodes=2": "NumTasks follows, a task for each node",
    "NumNodes=9": "NumTasks follows, a task for each node",
    "--hold": "NumNodes=1 where stock shows 1-1",
    "--reboot --hold": "NumNodes=1 where stock shows 1-1",
    "--deadline=now+630": "srun does not wait for the scheduler's next look",
    "--deadline=now+630 --time=5": "srun does not wait for the scheduler's next look",
}
