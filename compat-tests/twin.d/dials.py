# SPDX-License-Identifier: Apache-2.0
"""Sites with many rules at once.  A rule that lifts or hides another shows only when both are set, which single draws seldom do.

Before each round every dial of a panel is turned: "a|b||" is a, b, or (twice as often) nothing.  The key of a panel is the
command that its dials complete, the first word of a line of slurm.conf, or KEYS."""
import random

from rarer import rows

Panels = dict[str, str]
KEYS = ""
MODIFY = "root# sacctmgr -i modify "


def turn(draw: random.Random, panels: Panels) -> tuple[dict[str, str], list[str]]:
    """What slurm.conf has in a round, and its first commands."""
    conf, commands = {}, []
    for head, dials in panels.items():
        words = [word for dial in dials.split() if (word := draw.choice(dial.split("|")))]
        flags = [word[1:] for word in words if word[0] == "+"]
        words = [word for word in words if word[0] != "+"] + ["Flags=" + ",".join(flags)] * bool(flags)
        if head == KEYS:
            conf |= dict(word.split("=", 1) for word in words)
        elif words and " " in head:
            commands.append(" ".join([head, *words]))
        elif words:
            conf[head] = " ".join(words)
    return conf, commands


# -- limits of partitions, QOS and accounts; +Word is one of Flags= ----------------------------------------------------
OF_PARTITION = """QOS=small|QOS=small|QOS=high| MinNodes=2|MaxNodes=1|MaxNodes=2||| DefaultTime=NONE| MaxTime=40||
AllowQos=high,small|DenyQos=high|DenyAccounts=chem|||||| MaxMemPerCPU=600|MaxMemPerNode=3000||||"""
OF_QOS = """+PartitionTimeLimit| +PartitionMaxNodes|| +PartitionMinNodes|| +OverPartQOS|| +DenyOnLimit||
MaxWall=25|MaxWall=300|| MaxJobsPerUser=2|MaxJobsPerAccount=3|GrpJobs=4|| MaxSubmitJobsPerUser=4|MaxSubmitJobsPerAccount=6|GrpSubmitJobs=8|||
MaxTRESPerJob=cpu=4|MaxTRESPerJob=node=2|MaxTRESPerNode=cpu=3|MinTRESPerJob=cpu=2|MaxTRESMinsPerJob=cpu=205||||
MaxTRESPerUser=cpu=9|MaxTRESPerUser=node=2|MaxTRESPerAccount=cpu=12|GrpTRES=cpu=14|||| LimitFactor=2|||||"""
OF_ACCOUNT = """MaxWall=35|MaxWall=200||| MaxJobs=2|GrpJobs=3||| MaxSubmitJobs=5|GrpSubmitJobs=7||||
MaxTRESPerJob=cpu=3|MaxTRESPerJob=node=1|||| GrpTRES=cpu=7|GrpTRES=node=2||||"""
POLICY = {KEYS: "EnforcePartLimits=ALL|EnforcePartLimits=ANY|", "PartitionName=main": OF_PARTITION,
          "PartitionName=shared": OF_PARTITION + " OverSubscribe=NO",
          **{f"{MODIFY}qos {name} set": OF_QOS for name in ("normal", "high", "small")},
          MODIFY + "account phys set": OF_ACCOUNT, MODIFY + "user alice set": OF_ACCOUNT}
OPTIONS = {"inpart": rows("-p main\n-p main\n-p shared\n-p main,shared\n-p shared,main"),
           "inqos": rows("-q high\n-q high\n-q small\n-q normal\n-A chem\n-q high -A chem"),
           "forlong": rows("-t 10\n-t 30\n-t 50\n-t 180\n-t 180 --time-min=20\n-t 400"),
           "ofsize": rows("-n1\n-n2\n-n5\n-N1\n-N2\n-N3\n-N1-3\n-c4\n--mem=4000\n--mem-per-cpu=1000\n-a 1-3\n-H\n-H -N2"),
           "booked": rows("--reservation=res\n--reservation=res\n--reservation=res2")}
MOVES = rows("""
Partition=main\nPartition=shared\nPartition=main,shared\nQOS=high\nQOS=small\nQOS=normal\nAccount=chem\nTimeLimit=20\nTimeLimit=100
TimeLimit=250\nNumNodes=1\nNumNodes=3\nNumCPUs=6\nQOS=high TimeLimit=250\nPartition=shared QOS=small""")

# -- reservations -----------------------------------------------------------------------------------------------------
OF_RESERVATION = """starttime=now|starttime=now|starttime=now+25minutes duration=45|duration=200
nodes=a1,a2|nodes=a2,a3|nodes=b1|nodecnt=1|nodecnt=2|corecnt=4|nodes=ALL partitionname=main||
users=alice|users=alice,bob|accounts=chem|users=-bob|accounts=-chem|groups=alice licenses=lic:2||||
+flex||| +magnetic||| +overlap|+maint|| +ignore_jobs|| +replace|+replace_down|+static_alloc|+any_nodes|+part_nodes|+time_float|+daily|||||
+no_hold_jobs_after||| maxstartdelay=10|||||"""
BOOKINGS = {KEYS: "EnforcePartLimits=ALL|| ResvOverRun=30||", "PartitionName=main": "DefaultTime=NONE|| ReqResv=YES|||||||",
            **{f"root# scontrol create reservationname={name}": OF_RESERVATION for name in ("res", "res2")}}
REBOOK = rows("""
delete reservationname=res\nupdate reservationname=res nodecnt=3\nupdate reservationname=res nodes=a3,b2\nupdate reservationname=res duration=20
update reservationname=res2 starttime=now\nupdate reservationname=res users=bob\nupdate reservationname=res flags+=magnetic
update reservationname=res flags-=flex\nupdate jobid={J} reservation=res\nupdate jobid={J} reservation=\nupdate jobid={J} timelimit=100
update nodename={a} state=drain reason=x\nupdate nodename={a} state=resume\nrequeue {J}\nreconfigure""")

# -- priorities -------------------------------------------------------------------------------------------------------
RANKS = {KEYS: """PriorityWeightJobSize=5000| PriorityFavorSmall=YES|| PriorityWeightAssoc=700|
PriorityWeightTRES=CPU=3000,Mem=900,GRES/gpu=2000|PriorityWeightTRES=Node=800,License/lic=400|
PriorityFlags=SMALL_RELATIVE_TO_TIME|PriorityFlags=NO_NORMAL_ALL|PriorityFlags=MAX_TRES|PriorityFlags=NO_NORMAL_TRES,INCR_ONLY|PriorityFlags=ACCRUE_ALWAYS,CALCULATE_RUNNING|""",
         "PartitionName=main": "TRESBillingWeights=CPU=1.5,Mem=0.25G,License/lic=3| QOS=high||| DefaultTime=NONE|| OverSubscribe=EXCLUSIVE|||",
         "PartitionName=gpu": "TRESBillingWeights=CPU=0.5,GRES/gpu=8,Node=2| PriorityJobFactor=0|PriorityTier=3|",
         MODIFY + "qos normal set": "Priority=3|Priority=40|", MODIFY + "user alice set": "Priority=6|"}

# -- defaults and bounds of memory and CPUs, for jobs with GPUs and without -----------------------------------------------
RATION = "MaxMemPerCPU=1500|MaxMemPerNode=9000|| DefMemPerGPU=1200||| DefCpuPerGPU=3|||"
OF_GPU_PARTITION = RATION + " MaxCPUsPerNode=10|MaxCPUsPerSocket=4|||| OverSubscribe=EXCLUSIVE|ExclusiveUser=YES|||| MaxNodes=1|MinNodes=2|||||"
RATIONS = {KEYS: RATION + " EnforcePartLimits=ALL|EnforcePartLimits=ANY|", "PartitionName=gpu": OF_GPU_PARTITION, "PartitionName=short": RATION}

# -- whose turn it is: partitions and reservations of one node, and jobs that each take a whole one -----------------------
OF_ONE_NODE = "OverSubscribe=EXCLUSIVE DefaultTime=30 DefMemPerCPU=500 AllowQos=high,small|DenyQos=high|||"
CONTESTS = {KEYS: "PriorityWeightQOS=0| PreemptType=preempt/qos PreemptMode=CANCEL|PreemptMode=REQUEUE SchedulerType=sched/builtin|||",
            "PartitionName=main": "Nodes=a[1-3] " + OF_ONE_NODE, "PartitionName=shared": "Nodes=b1 " + OF_ONE_NODE,
            MODIFY + "qos high set": "Preempt=normal|Preempt=small||", MODIFY + "qos small set": "MaxTRESPerJob=cpu=-1 Preempt=normal||",
            **{f"root# scontrol create reservationname={name} nodes={node} starttime=now duration=900": "users=alice,bob|users=alice|qos=normal"
               for name, node in (("res", "a2"), ("res2", "a3"))}}
OPTIONS |= {"anyqos": rows("-q high\n-q small\n-q high,normal\n-q normal --nice=5"),
            "anywhere": rows("-p shared\n-p main,shared\n--reservation=res\n--reservation=res2\n--reservation=res,res2")}
TURNS = rows("root# sleep 1; scontrol requeue {J}\npass 3")
