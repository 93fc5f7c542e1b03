# SPDX-License-Identifier: Apache-2.0
"""What fewer people type, and what other sites have in slurm.conf.  The marks are those of words.py."""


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
--resv-ports\n--segment=1\n--cluster-constraint=x\n--bb=x\n--container-id=x\n-p main,main\n-p nosuch,main\n-A CHEM\n-q HIGH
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
ReservationName=\nQOS=\nQOS=small\nQOS=nosuch\nAccount=nosuch\nAccount=\nPartition=nosuch\nPartition=gpu\nNumNodes=1-3\nNumNodes=0
NumNodes=9\nNumCPUs=2-8\nNumCPUs=200\nTasksPerNode=2\nMinTmpDiskNode=5\nMinMemoryNode=99999\nMinMemoryNode=0\nReqSockets=2\nReqCores=4
ReqThreads=2\nCoreSpec=1\nThreadSpec=1\nOverSubscribe=no\nContiguous=no\nRequeue=1\nReboot=0\nDelayBoot=1\nSiteFactor=50\nNice=-50\nNice=0
TimeLimit=UNLIMITED\nTimeLimit=0\nTimeMin=500\nEligibleTime=now+1day\nDeadline=now+2minutes\nResetAccrueTime\nMCSLabel=x\nNetwork=n
CpusPerTres=gres/gpu:2\nMemPerTres=gres/gpu:100\nTresPerTask=gres/gpu:1\nTresBind=gres/gpu:closest\nNodeList=a1\nNodeList=ALL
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
UNLIMITED = """\
modify qos small,normal,high set MaxTRESPerAccount=cpu=-1 MaxJobsPerAccount=-1 MaxSubmitJobsPerAccount=-1 \
MaxTRESPerNode=cpu=-1,gres/gpu=-1 MaxTRESMinsPerJob=cpu=-1 GrpTRESRunMins=cpu=-1 GrpSubmitJobs=-1 MaxJobsAccruePerUser=-1 \
MaxTRESPerJob=node=-1,mem=-1,billing=-1 LimitFactor=-1 MinTRESPerJob=gres/gpu=-1,mem=-1 MaxTRESRunMinsPerUser=cpu=-1
modify account phys,chem set GrpTRESRunMins=cpu=-1 MaxTRESMinsPerJob=cpu=-1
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
PriorityType=priority/basic\nSchedulerType=sched/builtin\nEnforcePartLimits=ALL\nEnforcePartLimits=ANY\nMaxMemPerCPU=1000
MaxMemPerNode=6000\nDependencyParameters=kill_invalid_depend\nJobRequeue=0\nRequeueExit=1\nRequeueExitHold=1\nPriorityWeightJobSize=1000
PriorityWeightJobSize=1000; PriorityFavorSmall=YES\nPriorityWeightJobSize=1000; PriorityFlags=SMALL_RELATIVE_TO_TIME
PriorityWeightTRES=CPU=1000,Mem=500,GRES/gpu=2000\nPriorityFlags=NO_NORMAL_ALL\nAccountingStorageEnforce=associations,limits,qos,safe
AccountingStorageEnforce=associations\nPrologFlags=Alloc\nMaxArraySize=6\nMaxStepCount=2\nMaxTasksPerNode=3\nPrivateData=jobs,reservations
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
