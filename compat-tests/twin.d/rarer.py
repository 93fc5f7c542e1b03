# SPDX-License-Identifier: Apache-2.0
"""What fewer people type, and what other sites have in slurm.conf.  The marks are those of words.py."""
from site_of_both import NAMES


def rows(text: str) -> list[str]:
    """A pool: one entry a word, or a line where entries have blanks."""
    return [line.strip() for line in text.strip().split("\n" if "\n" in text.strip() else None)]


OPTIONS = rows("""
--mail-type=END,FAIL\n--mail-user=x@y --mail-type=ALL\n--export=NONE,PATH\n--export=ALL,A=b\n-o out.%j.%x\n-e err.%A_%a\n-i /dev/null
--open-mode=append\n-k\n--wait-all-nodes=1\n--propagate=NONE\n--mem-bind=local\n--network=x\n--profile=task\n--acctg-freq=task=5
--batch=ib -C 'ib|big'\n--delay-boot=2\n--extra=e\n--cpu-freq=high\n--cpu-freq=1000000-2000000:ondemand\n--gpu-freq=low
--oom-kill-step=1\n--thread-spec=1\n--tres-per-task=cpu=2\n--tres-per-task=cpu=2,gres/gpu=1 -n2\n--tres-per-task=license/lic=1 -n2
--tres-bind=gres/gpu:closest\n--sockets-per-node=1\n--sockets-per-node=2\n-B 2:2:1\n-B '*:*:2'\n--threads-per-core=2
--hint=multithread\n--hint=memory_bound\n-N 1,3\n-N 2-4:2\n--exclusive=mcs\n--mcs-label=x\n-q small,normal\n-q high,small
--comment='a b'\n-m block:block\n-m '*:cyclic'\n-m cyclic:fcyclic,Pack\n-m block,NoPack\n-m arbitrary -w a1,a2,a1 -n3
--ntasks-per-core=2\n--ntasks-per-socket=1 -n2\n--mem=1T\n--mem=1K\n--tmp=0\n--time-min=5\n-t 0\n-t UNLIMITED\n-t 1-2:3:4\n-t 0:61
--begin=now\n--begin=now+5minutes --deadline=now+7minutes -t 5\n--deadline=now+3minutes\n--deadline=now+20minutes --time-min=5 -t 60
--signal=R:INT@30\n--priority=TOP\n--priority=0\n--nice=0\n--switches=1@1:00\n--spread-job\n--contiguous\n--use-min-nodes -N1-3
-C '[ib*1&big*1]'\n-C '(amd|intel)&ib'\n-C 'ib*2' -N3\n--prefer=intel -C ib\n--prefer=nosuch\n-w 'a[1-3]'\n-w a1,a1\n-w nosuch\n-x nosuch
-w a1 -x a1\n-w a1,b1 -n1\n-x 'a[1-3],b[1-2]'\n--gres=gpu\n--gres=gpu:0\n--gres=none\n--gres=nosuch:1\n--gres=gpu:1,gpu:1\n--gpus=0
--gres-flags=enforce-binding\n--gres-flags=allow-task-sharing\n-L lic:0\n-L lic,lic\n--parsable\n-Q\n--wckey='*w'\n--stepmgr
--resv-ports\n--segment=1\n--cluster-constraint=x\n--context=x\n--mem-update=10@600\n--bb=x\n--container-id=x\n-p main,main\n-p nosuch,main\n-A CHEM\n-q HIGH
--kill-on-invalid-dep=yes\n-a 0-3:2,7\n-a 3-1\n-a 1001\n-a 1-3%0\n-a 1,1\n--requeue=expedite\n--core-spec=0\n-O -n20 -N2""")
STEP = rows("""
-w {N}\n-x {N}\n-N1 -w {N}\n-n2 --mem=0\n--mem=100G\n--whole -n1\n-O -n9\n-n2 --ntasks-per-core=1\n--threads-per-core=1 -n1
--hint=nomultithread -n2\n-m block:cyclic -n3\n-m cyclic,Pack -n3\n-m block,NoPack -n3\n-C ib -n1\n-C nosuch\n-t 3-0 -n1\n-N1-2
--cpu-bind=none\n--export=NONE -n1\n-u -n1\n-o /dev/null -n2\n--input=none -n1\n--mpi=none -n1\n-r0 -n1\n-r5\n-N9\n-n1 --mincpus=2
--overlap --exact -c1 -n1\n--exclusive -n2 -c1\n--external-launcher\n-n1 --tmp=1\n-n1 -L lic\n-n1 -p gpu\n-n1 --comment=c\n-E
--ntasks-per-socket=1\n--cpu-freq=low -n1\n-n1 --mem-per-cpu=0\n-n1 --network=x\n-k -n2\n--tres-per-task=cpu=2\n-n1 --gres=gpu:0""")
UPDATE = rows("""
AdminComment=a\nExtra=e\nMailType=END\nStdOut=/tmp/o\nStdErr=/tmp/e\nStdIn=/dev/zero\nWCKey=w\nSwitches=1\nwait-for-switch=10
Prefer=big\nPrefer=\nFeatures=\nFeatures=nosuch\nExcNodeList=\nReqNodeList=\nReqNodeList=a1,a2\nLicenses=\nLicenses=nosuch\nGres=
ReservationName=\nQOS=\nQOS=small\nQOS=nosuch\nAccount=nosuch\nPartition=nosuch\nPartition=gpu\nNumNodes=1-3\nNumNodes=0
NumNodes=9\nNumCPUs=2-8\nNumCPUs=200\nTasksPerNode=2\nMinTmpDiskNode=5\nMinMemoryNode=99999\nMinMemoryNode=0\nReqSockets=2\nReqCores=4
ReqThreads=2\nCoreSpec=1\nThreadSpec=1\nOverSubscribe=no\nContiguous=no\nRequeue=1\nReboot=0\nDelayBoot=1\nSiteFactor=50\nNice=-50\nNice=0
TimeLimit=UNLIMITED\nTimeLimit=0\nTimeMin=500\nEligibleTime=now+1day\nDeadline=now+2minutes\nResetAccrueTime\nMCSLabel=x\nNetwork=n
CpusPerTres=gres/gpu:2\nMemPerTres=gres/gpu:100\nTresPerTask=gres/gpu:1\nTresBind=gres/gpu:closest\nNodeList=a1
Dependency=afterany:{J}\nDependency=afterok:1\nComment=\nTimeLimit=10 Comment=both\nNice=10 Partition=nosuch\nQOS=high TimeLimit=90""")
LIMIT = rows("""
qos {Q} set MaxTRESPerAccount=cpu=6\nqos {Q} set MaxJobsPerAccount=2\nqos {Q} set MaxSubmitJobsPerAccount=3
qos {Q} set MaxTRESPerNode=cpu=2\nqos {Q} set MaxTRESMinsPerJob=cpu=60\nqos {Q} set GrpTRESRunMins=cpu=200\nqos {Q} set GrpSubmitJobs=4
qos {Q} set MaxTRESPerJob=node=1\nqos {Q} set MaxTRESPerJob=mem=2000\nqos {Q} set MaxTRESPerUser=node=2\nqos {Q} set GrpTRES=node=2
qos {Q} set MaxTRESPerJob=billing=3\nqos {Q} set MaxJobsAccruePerUser=1\nqos {Q} set Flags=PartitionTimeLimit
qos {Q} set Flags=PartitionMaxNodes\nqos {Q} set Flags=RequiresReservation\nqos {Q} set Flags=NoReserve\nqos {Q} set Flags=DenyOnLimit
qos {Q} set Flags=OverPartQOS\nqos {Q} set LimitFactor=2\nqos {Q} set MinTRESPerJob=gres/gpu=1\nqos {Q} set MinTRESPerJob=mem=1000
qos {Q} set MaxTRESRunMinsPerUser=cpu=100\nqos {Q} set GrpTRES=gres/gpu=3\nqos {Q} set MaxTRESPerNode=gres/gpu=1
account {A} set GrpTRESRunMins=cpu=150\naccount {A} set MaxTRESMinsPerJob=cpu=100\naccount {A} set GrpTRES=gres/gpu=2
account {A} set MaxTRESPerJob=node=1\naccount {A} set MaxTRESPerJob=mem=1500\naccount {A} set MaxSubmitJobs=0\naccount {A} set MaxJobs=0
account {A} set GrpTRES=cpu=0\nuser alice set MaxWall=10\nuser alice set GrpTRES=cpu=6\nuser bob set GrpJobs=1
user alice set DefaultQOS=high\nuser alice set qos-=small\nuser alice set qos=normal\nuser alice set qos+=small
user alice set DefaultAccount=chem\nuser alice set AdminLevel=Operator\nuser alice set Priority=5""")
# Steps that stay, beside which others begin
BESIDE = rows("""
-n1\n-n1 --exact\n-n2 --exact\n-n1 -c2 --exact\n-N1 -n1 --exact --mem=200\n-n1 --exact --mem-per-cpu=100\n--overlap -n1\n-N1 -n1 --exclusive
-N1 -n2 --exact --mem-per-cpu=200\n-N1 -n1 --exact --mem=0\n-N2 -n2 --exact --mem=100\n--whole -N1 -n1 --mem=100\n-n3 --exact --mem-per-cpu=50
-N1 -n1 --exact --mem=100 --threads-per-core=1\n-n2 -c2 --exact --mem-per-cpu=100\n-r1 -N1 -n1 --exact --mem=100""")
OF_STEPS = rows("""
scancel {J}.0\nscancel {J}.1\nscancel -s KILL {J}.2\nscancel {J}.batch\nscontrol update stepid={J}.0 timelimit=5
squeue -s -j {J} -o '%i %j %N %l'\nscancel -s CONT {J}.0\nscancel {J}.9""")
PEOPLE = rows("""
add account sub parent=phys\nadd user alice account=sub\nadd user bob account=phys\nadd user bob account=sub partition=main
delete user alice account=chem\ndelete user bob account=phys\ndelete account sub\nmodify account sub set parent=chem
add qos tmp priority=3 MaxJobsPerUser=1\nmodify user alice set qos+=tmp\nmodify account sub set qos=high defaultqos=high\ndelete qos tmp
add coordinator account=phys names=bob\ndelete coordinator account=phys names=bob\nmodify account sub set GrpJobs=1
modify account phys set GrpJobs=2\nmodify user bob where partition=main set MaxJobs=1\nmodify user alice set DefaultAccount=sub
add user alice account=phys partition=main MaxJobs=1 MaxWall=10\ndelete user alice account=phys partition=main
add user alice account=chem\nmodify account sub set fairshare=parent\nmodify user bob set AdminLevel=Operator
show assoc format=account,user,partition,qos,grpjobs,maxjobs,parentname -P\nshow user withcoord format=user,defaultaccount,admin,coord -P""")
OF_PEOPLE = rows("-A sub\n-A sub\n-A phys\n-A chem\n-q tmp\n-A sub -q high")
OF_BOB = rows("""
scancel {J}\nscontrol hold {J}\nscontrol release {J}\nscontrol requeue {J}\nscontrol update jobid={J} TimeLimit=100\nscontrol top {J}
scontrol update jobid={J} Account=chem\nscontrol update jobid={J} Priority=9\nsacctmgr -i modify user alice set MaxJobs=3
scontrol update nodename=a1 state=drain reason=x\nscontrol notify {J} hello\nscontrol write batch_script {J} - | wc -l""")
NOBODY = """\
modify user alice set DefaultAccount=phys
add user bob account=chem
modify user bob set AdminLevel=None DefaultAccount=chem
delete coordinator account=phys names=bob
delete coordinator account=sub names=alice,bob
delete user bob account=phys
delete user carol,dave
delete user alice account=phys partition=main
delete user bob account=sub
delete account sub,sub2
delete qos tmp
delete resource ext
modify user bob set qos=normal,high,small
add user alice account=chem
modify user alice set qos=normal,high,small
"""
RESERVE = rows("""
create reservationname=res starttime=now duration=60 nodecnt=1 users=alice flags=magnetic
create reservationname=res starttime=now duration=60 nodecnt=2 users=alice flags=replace partitionname=main
create reservationname=res starttime=now duration=60 nodecnt=2 users=alice flags=static_alloc partitionname=main
create reservationname=res starttime=now+20minutes duration=60 nodes=a1,a2 users=root flags=time_float
create reservationname=res starttime=now duration=10 nodes={N} groups=alice flags=no_hold_jobs_after
create reservationname=res starttime=now duration=infinite nodes=b1,b2 qos=high
create reservationname=res starttime=now duration=60 licenses=lic:2 users=alice flags=any_nodes
create reservationname=res starttime=now+15minutes duration=20 nodes=ALL users=root flags=maint
create reservationname=res starttime=now duration=60 nodes=a1 corecnt=4 users=alice partitionname=main
create reservationname=res starttime=now duration=60 nodes=a1,a2 users=alice flags=user_delete comment=x
create reservationname=res2 starttime=now duration=60 nodecnt=1 users=alice flags=replace_down features=intel
create reservationname=res2 starttime=now+25minutes duration=5 nodes=a1,a2,a3 users=bob flags=hourly
create reservationname=res2 starttime=now duration=60 tres=node=2 users=alice,bob
create reservationname=res2 starttime=now duration=60 nodes=g1 users=alice allowedpartitions=gpu
update reservationname=res users-=alice\nupdate reservationname=res nodes+=a3\nupdate reservationname=res nodes-=a1
update reservationname=res duration+=10\nupdate reservationname=res duration=1\nupdate reservationname=res flags-=magnetic
update reservationname=res2 skip\ndelete reservationname=res\ndelete reservationname=res2\nupdate reservationname=res2 nodecnt=1""")
GRES = rows("""
--gres=disk:30\n--gres=disk:60 -N2\n--gres=disk:101\n--gres=disk\n--gres=net:5\n--gres=net:1,disk:10\n--tres-per-task=gres/disk=20 -n3
-p gpu --gres=disk:10 -G1\n-p gpu --gres=disk:50,gpu:1\n-p gpu --gres=disk:10 -n2 --gpus-per-task=1\n--gres=disk:10 --exclusive\n--tmp=500
-p gpu --gres=disk:10 -n4 --ntasks-per-gpu=2\n--core-spec=1\n--core-spec=3\n--thread-spec=2""")
# Nodes that keep something for themselves, and have other resources than GPUs
NODES = {"GresTypes": "gpu,disk,net", "AllowSpecResourcesUsage": "YES",
         "NodeName=a1": "Gres=disk:100,net:no_consume:10 TmpDisk=1000", "NodeName=a2": "Gres=disk:100 CoreSpecCount=1",
         "NodeName=a3": "MemSpecLimit=3000 Gres=net:no_consume:4", "NodeName=b1": "CpuSpecList=0-1 Gres=disk:40",
         "NodeName=g1": "Gres=gpu:a100:4,disk:100"}
# A site that keeps no accounts, as small ones do
BOOKLESS = dict.fromkeys(rows("AccountingStorageType AccountingStorageEnforce AccountingStorageTRES"), "")
NEAR = rows("""
--gres-flags=enforce-binding\n--gres-flags=enforce-binding\n--gres-flags=disable-binding\n--gpu-bind=closest\n--sockets-per-node=1
--ntasks-per-socket=1""")
SHARDED = {"GresTypes": "gpu,shard", "gres.conf": "shards", "NodeName=g1": "Gres=gpu:a100:4,shard:16",
           "NodeName=g2": "Gres=gpu:a100:4,shard:16"}
SHARDS = ["-p gpu " + row for row in rows("""
--gres=shard:{1-4}\n--gres=shard:{1-5}\n--gres=shard\n--gres=shard:2 -N2\n--tres-per-task=gres/shard=1 -n{1-5}\n--gres=shard:1 --exclusive
--gres=shard:a100:2\n-G{1-3}\n--gres=gpu:1,shard:1""")]
HOOKED = {"JobCompType": "jobcomp/script",
          **dict.fromkeys(rows("Prolog Epilog PrologSlurmctld EpilogSlurmctld JobCompLoc MailProg"), "{dir}/shared/hook.sh")}
SLOW = dict.fromkeys(rows("Prolog Epilog PrologSlurmctld EpilogSlurmctld"), "{dir}/shared/slow.sh")
SLOW_SITES = rows("""
JobRequeue=1\nJobRequeue=1\nPrologFlags=Alloc\nPrologFlags=Alloc,NoHold\nPrologFlags=Alloc,DeferBatch\nJobRequeue=0
PreemptType=preempt/partition_prio; PreemptMode=REQUEUE\nPrologFlags=Alloc,ForceRequeueOnFail""")
DELAYED = ["--comment=" + row for row in rows("""prolog_slurmd prolog_slurmd prolog_slurmctld prolog_slurmctld epilog_slurmd epilog_slurmd \
epilog_slurmctld prolog_slurmd-a2 epilog_slurmd-a2 prolog_slurmctld,epilog_slurmd prolog_slurmd,epilog_slurmctld""")]
# What befalls jobs while a prolog or an epilog runs
MEANWHILE = rows("""
rm -f on.wait.{J}.*\nrm -f on.wait.{J}.*\nrm -f on.wait.{J}.*\nrm -f on.wait.{J}.*\nrm -f on.wait.{J}.*\ntouch j.{J}.fail; rm -f on.wait.{J}.*
scontrol update nodename=a{1-3} state=down reason=x\nscontrol update nodename=a{1-3} state=drain reason=x\nscontrol update nodename=ALL state=resume
scontrol update nodename=a{1-3} state=resume\nscontrol suspend {J}\nscontrol resume {J}\nscontrol requeue {J}\nscontrol requeuehold {J}
scontrol hold {J}\nscontrol release {J}\nscancel {J}\nscancel {J}\ntimeout 3 scancel -b -s USR1 {J}\ntimeout 3 scancel -f -s TERM {J}\nscancel -w a{1-2}
scontrol update jobid={J} NumNodes=1\nscontrol update jobid={J} TimeLimit=20\nscontrol update jobid={J} StartTime=now\nscontrol notify {J} hello
scontrol update jobid={J} Partition=short\nscontrol reconfigure\nscontrol update jobid={J} Requeue=0\nsqueue -h -j {J} -o '%T %r %N %D %C %B'
sinfo -h -p main -N -o '%N %T'\nscontrol delete partitionname=shared\nscancel -t CF\nscancel -t CG""")
MAIL = rows("--mail-type=ALL --mail-type=END,FAIL --mail-type=BEGIN,REQUEUE --mail-type=ALL,ARRAY_TASKS --mail-type=INVALID_DEPEND")
# What befalls jobs that have steps which stay
MISHAPS = rows("""
scontrol update nodename={N} state=down reason=x\nscontrol update nodename=a{1-2} state=down reason=x\nscontrol update nodename=ALL state=resume
scontrol update nodename=a{1-2} state=resume\nscontrol suspend {J}\nscontrol resume {J}\nscontrol requeue {J}\nscontrol requeuehold {J}
scancel -s STOP {J}\nscancel -s CONT {J}\nscancel -s INT {J}\nscancel -f -s TERM {J}\nscancel -b -s HUP {J}\nscancel -s KILL {J}\nscancel {J}
scancel -w a{1-2}\nscontrol update jobid={J} NumNodes=1\nscontrol notify {J} hello\nscancel {J}.0\nscancel -s STOP {J}.0""")
FRAGILE = rows("-N2\n-N2 -k\n-N3 -k\n-N2 --no-requeue\n-n4\n-N2 -n4 --open-mode=append")
TREE = {"TopologyPlugin": "topology/tree", "topology.conf": "tree", **{f"NodeName={name}": "Weight=1" for name in NAMES}}
SWITCHES = rows("""
-N{1-4}\n-N{2-3} --exclusive\n-n{4-30}\n-N2 -n{2-12}\n-N{2-3} --switches=1\n-N3 --switches=2\n-N2 --switches=1@0:01 --exclusive\n-N2-4
-N2 -w {N}\n-N3 -x {N}\n-n{9-20} --switches=1\n-N2 -C ib\n-N2 --ntasks-per-node={2-8}\n-n{2-6} -c4""")
UNLIMITED_SINCE_24_11 = "modify qos small,normal,high set MaxTRESRunMinsPerUser=cpu=-1\n"
UNLIMITED = """\
modify qos small,normal,high set MaxTRESPerAccount=cpu=-1 MaxJobsPerAccount=-1 MaxSubmitJobsPerAccount=-1 \
MaxTRESPerNode=cpu=-1,gres/gpu=-1 MaxTRESMinsPerJob=cpu=-1 GrpTRESRunMins=cpu=-1 GrpSubmitJobs=-1 MaxJobsAccruePerUser=-1 \
MaxTRESPerJob=node=-1,mem=-1,billing=-1 LimitFactor=-1 MinTRESPerJob=gres/gpu=-1,mem=-1
modify account phys set qos=
modify account phys,chem set GrpTRESRunMins=cpu=-1 MaxTRESMinsPerJob=cpu=-1 GrpTRESMins=cpu=-1
modify qos small,normal,high set GrpTRESMins=cpu=-1 GrpWall=-1 UsageFactor=1
modify user alice set qos=normal,high,small DefaultQOS=-1 Priority=-1
modify user alice set DefaultAccount=phys AdminLevel=None
"""

# -- questions: {F} stands for some of the fields ------------------------------------------------------------------
QUESTIONS = {
    "squeue -h -t all -j {J} -O {F}": rows(
        "Account AllocNodes ArrayTaskID BatchFlag BatchHost BoardsPerNode Cluster Comment Contiguous Cores CoreSpec CPUFreq "
        "cpus-per-task cpus-per-tres CronJob DelayBoot DerivedEC Exclusive exit_code ExcNodes GroupName HetJobOffset LicensesAlloc "
        "MaxCPUs MaxNodes MCSLabel MinCpus MinTime MinTmpDisk Network Nice NTPerBoard NTPerCore NTPerNode NTPerSocket NumTasks "
        "Origin OverSubscribe Prefer Profile QOS Reboot ReqNodes ReqSwitch Requeue Reservation RestartCnt ResvPort SCT SegmentSize "
        "Sockets SPerBoard StateCompact STDERR STDIN STDOUT Threads tres-bind tres-freq tres-per-job tres-per-node "
        "tres-per-socket tres-per-task UserName WCKey"),
    "sinfo -h -N -O NodeList,{F}": rows(
        "AllocMem AllocNodes Available Cluster Comment Cores CPUs CPUsState DefaultTime Disk Extra Features features_act Gres GresUsed "
        "Groups MaxCPUsPerNode Memory NodeAddr NodeAIOT NodeHost OverSubscribe Partition Port PreemptMode PriorityJobFactor "
        "PriorityTier Reason Root Size SocketCoreThread Time User Weight"),
    "sleep 1; sacct -nP -X -j {J} -o State,{F}": rows(
        "Account AdminComment AllocCPUS AllocNodes Cluster Comment Constraints DerivedExitCode ExitCode Extra FailedNode Group "
        "JobName Licenses McsLabel NCPUS NTasks Priority QOSREQ ReqCPUFreq ReqCPUS ReqMem ReqNodes ReqReservation Reservation "
        "Restarts SegmentSize StdErr StdIn StdOut TimelimitRaw WCKey"),
}

# -- other sites: a line has what belongs together -----------------------------------------------------------------
SITES = rows("""
SelectTypeParameters=CR_CPU\nSelectTypeParameters=CR_Core\nSelectTypeParameters=CR_CPU_Memory\nSelectTypeParameters=CR_Socket_Memory
SelectTypeParameters=CR_Core_Memory,CR_LLN\nSelectTypeParameters=CR_Core_Memory,CR_ONE_TASK_PER_CORE
SelectTypeParameters=CR_Core_Memory,CR_Pack_Nodes\nSelectTypeParameters=CR_Core_Memory,CR_CORE_DEFAULT_DIST_BLOCK
SelectType=select/linear; SelectTypeParameters=CR_Memory
PriorityType=priority/basic\nSchedulerType=sched/builtin\nEnforcePartLimits=ALL\nEnforcePartLimits=ANY\nMaxMemPerCPU=1000
MaxMemPerNode=6000\nDependencyParameters=kill_invalid_depend\nJobRequeue=0\nRequeueExit=1\nRequeueExitHold=1\nPriorityWeightJobSize=1000
PriorityWeightJobSize=1000; PriorityFavorSmall=YES\nPriorityWeightJobSize=1000; PriorityFlags=SMALL_RELATIVE_TO_TIME
PriorityWeightTRES=CPU=1000,Mem=500,GRES/gpu=2000\nPriorityFlags=NO_NORMAL_ALL\nAccountingStorageEnforce=associations,limits,qos,safe
AccountingStorageEnforce=associations\nPrologFlags=Alloc\nPrologFlags=Contain\nMaxArraySize=6\nMaxStepCount=2\nMaxTasksPerNode=3\nPrivateData=jobs,reservations
JobSubmitPlugins=all_partitions\nJobSubmitPlugins=require_timelimit\nMCSPlugin=mcs/account; MCSParameters=enforced,select
MCSPlugin=mcs/user; MCSParameters=ondemand,ondemandselect\nDefCpuPerGPU=3\nDefMemPerGPU=700\nDisableRootJobs=YES\nAllowSpecResourcesUsage=YES
PreemptType=preempt/partition_prio; PreemptMode=REQUEUE\nPreemptType=preempt/partition_prio; PreemptMode=CANCEL
PreemptType=preempt/partition_prio; PreemptMode=SUSPEND,GANG; SchedulerTimeSlice=600
PartitionName=main OverSubscribe=EXCLUSIVE\nPartitionName=gpu OverSubscribe=EXCLUSIVE\nPartitionName=main OverSubscribe=FORCE:2
PartitionName=main ExclusiveUser=YES\nPartitionName=main LLN=YES\nPartitionName=main MinNodes=2\nPartitionName=main QOS=small
PartitionName=main MaxCPUsPerSocket=3\nPartitionName=main DenyQos=high\nPartitionName=main MaxMemPerCPU=800\nPartitionName=main ReqResv=YES
PartitionName=main MaxMemPerNode=3000\nPartitionName=gpu MaxMemPerCPU=2000\nPartitionName=main State=INACTIVE Alternate=shared
PartitionName=main TRESBillingWeights=CPU=1.5,Mem=0.25G\nPartitionName=gpu TRESBillingWeights=CPU=1,GRES/gpu=8; PriorityFlags=MAX_TRES
PartitionName=main SelectTypeParameters=CR_Socket_Memory\nPartitionName=gpu Hidden=YES\nPartitionName=main MaxCPUsPerNode=4""")

# Those of them that a running cluster may get
EDITS = ["set " + line for line in SITES if "; " not in line and
         not line.startswith(("Select", "Scheduler", "PriorityType", "JobSubmit", "PrologFlags=Contain"))]


def machines(nodes: str, hardware: str) -> str:
    """A line as those of SITES: these nodes have that."""
    return "; ".join(f"NodeName={name} {hardware}" for name in nodes.split())


MACHINES = [machines(nodes, hardware) for nodes in ("a1 a2 b1", "a1 a3 b1 b2", "g1 g2", "g1 g3") for hardware in rows("""
Sockets=1 CoresPerSocket=4 ThreadsPerCore=1\nSockets=1 CoresPerSocket=6 ThreadsPerCore=2\nSockets=8 CoresPerSocket=1 ThreadsPerCore=1
Sockets=4 CoresPerSocket=3 ThreadsPerCore=1\nSockets=2 CoresPerSocket=2 ThreadsPerCore=4\nSockets=2 CoresPerSocket=3 ThreadsPerCore=2
Sockets=2 CoresPerSocket=4 ThreadsPerCore=2 CPUs=8\nSockets=4 CoresPerSocket=2 ThreadsPerCore=2 CPUs=4""")]
SHARING = [f"PartitionName=main OverSubscribe={how}; PartitionName=gpu OverSubscribe={how}; SelectTypeParameters={counted}"
           for how in ("FORCE:2", "FORCE:4", "FORCE:4", "YES:3") for counted in ("CR_Core", "CR_Core_Memory", "CR_CPU")]