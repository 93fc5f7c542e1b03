# SPDX-License-Identifier: Apache-2.0
"""What people type, by area.

{J} and {K} stand for jobs, {R} for one that runs, {ALL} for all of the round, {J:name} for a job's name, {N} for a node,
{a} one of the first three, {off} one that is expected to boot or else has no job, {P} a partition, {A} an account,
{Q} a QOS, {2-6} for a number between these."""
import itertools
from typing import NamedTuple

import around
import composed
import dials
import later
import library
import pinning
import rarer
import ways
from rarer import rows
from site_of_both import NAMES

# -- options of submissions -------------------------------------------------------------------------------------
CPU = rows("""
-n2\n-n4\n-n8\n-n3\n-c2\n-c4\n-n2 -c4\n-N2\n-N1\n-N2 -n4\n-N1-3\n-N2 --ntasks-per-node=2\n-n6 --ntasks-per-node=3
--ntasks-per-node=4\n-N3 -n3\n--exclusive\n-N2 --exclusive\n-n4 --ntasks-per-core=1\n-n4 --ntasks-per-socket=2
--hint=nomultithread -n4\n--threads-per-core=1 -c4\n--mincpus=12\n-n16\n-n40\n-c16\n-N1 -n8 -c1\n-N2-4 -n6\n-n5 -c3
--hint=compute_bound -n2\n-B 1:4 -n4\n--cores-per-socket=8\n-N2 -c3\n-n12 -N3\n--exclusive -n2""")
MEM = rows("--mem=1G --mem=4G --mem=12G --mem-per-cpu=1G --mem-per-cpu=300M --mem=0 --mem=500 --mem-per-cpu=3000 "
           "--mem-per-cpu=5G --mem=40G")
GPU = rows("""
-G1\n-G2\n-G4\n--gpus=a100:2\n--gpus=v100:1\n--gres=gpu:1\n--gres=gpu:2\n--gres=gpu:a100:1\n--gres=gpu:v100:2
--gpus-per-node=1\n--gpus-per-node=2\n--gpus-per-node=a100:3\n-n2 --gpus-per-task=1\n-n4 --gpus-per-task=1
-n2 --gpus-per-task=a100:1 -c2\n-N2 --gpus-per-node=2\n-N2 -G4\n-N1 -G3\n-G2 --ntasks-per-gpu=2\n-n4 -G2
--gres=gpu:1 --exclusive\n-G6\n--gpus=a100:1,v100:1\n-N2 --gres=gpu:1\n--gres=gpu:5""")
GPU_MORE = rows("""
--cpus-per-gpu=4\n--cpus-per-gpu=1\n--mem-per-gpu=2G\n--mem-per-gpu=8G\n--gpu-bind=closest
--gpus-per-socket=1 --sockets-per-node=2\n--gres-flags=disable-binding\n--ntasks-per-gpu=1""")
TIME = rows("""
-t 20\n-t 5\n-t 1:00:00\n-t 3-0\n-t 60 --time-min=10\n-t 15 --time-min=20\n-t 0:30\n-t 90""")
ARRAY = rows("""
-a 1-3\n-a 1-6%2\n-a 2,5,7\n-a 0-9:3%1\n-a 1-4%3\n-a 5\n-a 0-2 --requeue\n-a 1-3 -H\n-a 1-3 --nice=50""")
DEPEND = rows("""
-d afterok:{J}\n-d afterany:{J}\n-d afternotok:{J}\n-d after:{J}\n-d singleton\n-d afterok:{J}:{K}
-d afterany:{J},afterok:{K}\n-d afterany:{J}?afterok:{K}\n-d aftercorr:{J}\n-a 1-3 -d aftercorr:{J}
--kill-on-invalid-dep=yes -d afterok:{J}\n--kill-on-invalid-dep=no -d afternotok:{J}\n-d after:{J}+1
-d afterok:{J}_1\n-d afterany:{J},singleton\n-J {J:name} -d singleton""")
WHEN = rows("""
--begin=now+1hour\n--begin=now+2days\n--nice=100\n--nice=2000\n--nice\n-H\n--no-requeue\n--requeue\n--signal=B:USR1@60
--signal=USR1\n--deadline=now+1day\n--deadline=now+10minutes -t 5\n--priority=700\n--nice=-5""")
PLACE = rows("""
-C ib\n-C intel\n-C 'amd&ib'\n-C 'amd|intel'\n-C '[amd|intel]' -N2\n-C 'ib*1&big*1' -N2\n-C nosuch\n-w a2\n-w b1,b2
-x a1\n-x 'a[1-2],b1'\n--exclusive=user\n-s\n--prefer=big\n--contiguous -N2\n--spread-job -N2 -n4
--use-min-nodes -N1-2 -n4\n--tmp=100\n--core-spec=1\n-m cyclic -N2\n--switches=1\n-w a2 -N2\n-C 'big|ib'""")
LICENSE = rows("""
-L lic:1\n-L lic:3\n-L matlab:2\n-L lic:2,matlab:1\n-L lic\n-L lic:5\n-L nosuch:1\n-L 'lic:1|matlab:2'\n-L lic:4""")
WHO = rows("""
-q high\n-q small\n-A chem\n-A nosuch\n-q nosuch\n-q small -t 2:00:00\n--comment=hello\n--wckey=w\n-q normal\n-A phys""")
RESERVED = rows("""
--reservation=res\n--reservation=res2\n--reservation=nosuch\n--reservation=res -n8\n--reservation=res -w {N}
--reservation=res,res2\n-t 5\n-w {N}""")
HET = rows("""
: -n2\n: -p gpu -G1\n: -p shared -c2 --mem=1G\n: -n1 -t 10\n: -n2 : -c2\n: -N2\n: -n40\n: -p gpu --gres=gpu:2 -n2""")
PARTS = ["", "", "", "", "", "-p short", "-p shared", "-p main,shared", "-p short,main"]
LISTS = {"manyparts": [f"-p {','.join(some)}" for n in (2, 3) for some in itertools.permutations(("main", "shared", "gpu", "short"), n)] +
         ["-p learn,gpu", "-p gpu,learn", "-p main,learn", "-p main", "-p gpu", "-p shared"] * 2,
         "manyqos": ["-q normal,high", "-q high,normal", "-q small,normal", "-q normal,small"]}
GPU_PARTS = ["-p gpu"] * 7 + ["-p learn", "-p short", "-p shared", "-p gpu,short"]
# Each option with any number, beside any other
SHAPE = {"tasks": ["-n{1-12}"], "nodes": rows("-N{1-3} -N{1-3} -N1-{2-4} -N2-{3-4}"), "each": ["-c{1-5}"],
         "per": rows("--ntasks-per-node={1-5} --ntasks-per-node={1-5} --ntasks-per-socket={1-3} --ntasks-per-core={1-2} --mincpus={2-9}"),
         "how": rows("--exclusive --threads-per-core=1 --hint=nomultithread -O --distribution=cyclic --distribution=plane={2-3}"),
         "memory": rows("--mem={1-9}G --mem-per-cpu={1-30}00M --mem=0")}
GPU_SHAPE = rows("-G{1-7} -G{1-7} --gpus=a100:{1-5} --gres=gpu:{1-4} --gres=gpu:v100:{1-2} --gpus-per-node={1-4} "
                 "--gpus-per-task={1-2} --gpus-per-task=a100:1")
WITH_GPU = rows("--cpus-per-gpu={1-5} --cpus-per-gpu={1-5} --mem-per-gpu={1-12}G --ntasks-per-gpu={1-3}")
OPTIONS = {**SHAPE, "withgpu": WITH_GPU, "cpu": CPU, "mem": MEM, "gpu": GPU, "gpumore": GPU_MORE, "time": TIME, "array": ARRAY, "depend": DEPEND,
           "when": WHEN, "place": PLACE, "license": LICENSE, "who": WHO, "reserved": RESERVED, "het": HET,
           "rare": rarer.OPTIONS, "rarer": rarer.OPTIONS, "people": rarer.OF_PEOPLE, "gres": rarer.GRES,
           "near": rarer.NEAR, "shards": rarer.SHARDS, "switches": rarer.SWITCHES, "mail": rarer.MAIL, "fragile": rarer.FRAGILE,
           "shares": ["-s"], "delayed": rarer.DELAYED, "timed": later.OPTIONS, "waking": later.WAKING,
           "waiting": later.OF_WAITING, **LISTS, **dials.OPTIONS, **ways.OPTIONS, **pinning.OPTIONS, **library.OPTIONS}

# -- steps, typed in a job's script ------------------------------------------------------------------------------
STEP = rows("""
-n1\n-n2\n-n4\n-N1\n-N2\n-N2 -n2\n-n1 -c2\n-n2 -c2\n-n1 --exact\n-n2 --exact -c1\n-n1 --mem=200\n--overlap -n2
--exclusive -n1\n-n2 --ntasks-per-node=1\n-n3\n-n1 --mem-per-cpu=100\n-r1 -N1\n-m cyclic -n2\n-m plane=2 -n4
--label -n2\n-K1 -n2\n-t 1 -n1\n-J name -n1\n--immediate=1 -n1\n-n8\n-c4""")
STEP_GPU = rows("""
--gres=gpu:1\n-G1\n--gpus-per-task=1\n--gpus-per-node=1\n--gres=none\n--gpus=2\n--gpu-bind=single:1\n--gres=gpu:2
--gpus-per-task=1 --exact\n--ntasks-per-gpu=1\n--tres-per-task=gres/gpu:1\n--tres-bind=gres/gpu:per_task:1\n--gpus=0""")

# -- orders ------------------------------------------------------------------------------------------------------
UPDATE = rows("""
TimeLimit=10\nTimeLimit=4:00:00\nTimeLimit=+5\nTimeLimit=-5\nNumCPUs=4\nNumNodes=2\nNumNodes=1\nPartition=short
Partition=main,shared\nQOS=high\nAccount=chem\nNice=50\nPriority=5000\nFeatures=intel\nMinMemoryNode=2000
MinMemoryCPU=800\nDependency=afterok:{K}\nDependency=\nStartTime=now+1hour\nStartTime=now\nLicenses=lic:1
ExcNodeList=a1,a2\nReqNodeList=b2\nArrayTaskThrottle=1\nComment=x\nRequeue=0\nOverSubscribe=yes\nNumTasks=3
MinCPUsNode=4\nTresPerNode=gres/gpu:1\nTresPerJob=gres/gpu:3\nContiguous=yes\nTimeMin=5\nDeadline=now+1day
CPUsPerTask=2\nReservationName=res\nMailUser=x\nWorkDir=/tmp\nPriority=0\nGres=gpu:2\nJobName={K:name}
Dependency=singleton\nArrayTaskThrottle=0\nEndTime=now+20minutes""")
JOB_ORDER = rows("""
hold {J}\nuhold {J}\nrelease {J}\nrequeue {J}\nrequeuehold {J}\nsuspend {J}\nresume {J}\ntop {J}\nrelease {J} {K}
hold jobname={J:name}\nhold {J},{K}\ntop {J},{K}\nrelease {J}\nhold {J}_2\nrelease {J}_2\nupdate jobid={J}_3 nice=9""")
CANCEL = rows("""
{J}\n{J}_2\n{J} {K}\n-t PD -u alice\n-n {J:name}\n-p gpu\n-s USR1 {J}\n-b -s USR1 {J}\n-A chem\n--me\n-w a1\n-q high
-t R -p main\n-s STOP {J}\n-s CONT {J}\n'{J}_[1-2]'\n-f {J}\n-v {J}\n799998\n{J}+1""")
NODE = rows("""
update nodename={N} state=drain reason=disk\nupdate nodename={N} state=resume\nupdate nodename={N} state=down reason=x
update nodename={N} state=undrain\nupdate nodename={N} state=idle\nupdate nodename={N} features=ib,new
update nodename={N} comment=x\nupdate nodename={N} state=drain\nupdate nodename={N} weight=100
update nodename={N} state=resume\nupdate nodename={N} state=fail reason=y\nupdate nodename={N} state=future
update nodename={N} extra=z\nupdate nodename={N} activefeatures=ib\nupdate nodename={N} state=resume reason=ok
update nodename=a1,a2 state=drain reason=both\nupdate nodename=ALL state=resume""")
PARTITION = rows("""
update partitionname={P} state=down\nupdate partitionname={P} state=up\nupdate partitionname={P} state=drain
update partitionname={P} state=inactive\nupdate partitionname={P} maxtime=15\nupdate partitionname={P} maxnodes=1
update partitionname={P} defaulttime=5\nupdate partitionname={P} allowaccounts=chem\nupdate partitionname={P} prioritytier=5
update partitionname={P} oversubscribe=force:2\nupdate partitionname={P} defmempercpu=1000\nupdate partitionname={P} allowqos=high
update partitionname={P} state=up\nupdate partitionname={P} nodes=a1,b1\nupdate partitionname={P} priorityjobfactor=90
update partitionname={P} maxcpuspernode=2\nupdate partitionname={P} minnodes=2\nupdate partitionname={P} hidden=yes
update partitionname={P} denyaccounts=chem\nupdate partitionname={P} allowgroups=bob\nupdate partitionname={P} rootonly=yes
create partitionname=new nodes=a2,a3 maxtime=10\ndelete partitionname=new\ndelete partitionname=shared""")
RESERVE = rows("""
create reservationname=res starttime=now duration=60 nodes={N} users=alice
create reservationname=res starttime=now+2hours duration=60 nodes={N} users=root
create reservationname=res starttime=now duration=30 nodecnt=2 partitionname=main accounts=chem
create reservationname=res starttime=now duration=60 users=alice corecnt=4 partitionname=shared
create reservationname=res starttime=now duration=60 users=bob licenses=lic:3 flags=license_only
create reservationname=res starttime=now duration=60 nodes=ALL flags=maint,ignore_jobs users=root
create reservationname=res starttime=now duration=60 users=alice tres=gres/gpu=2,cpu=4 nodes=g1
create reservationname=res starttime=now+1day duration=1:00:00 nodes={N} users=alice flags=daily
create reservationname=res2 starttime=now duration=60 nodes={N} users=alice,bob flags=flex
create reservationname=res2 starttime=now+10minutes duration=60 nodecnt=1 features=ib users=bob
create reservationname=res2 starttime=now duration=60 partitionname=gpu nodes=ALL accounts=phys flags=part_nodes
create reservationname=res2 starttime=now duration=60 nodes=a1 users=-bob accounts=phys
create reservationname=res2 starttime=now duration=60 nodes={N} users=alice flags=overlap,purge_comp
create reservationname=res2 starttime=now duration=60 nodecnt=1 users=bob maxstartdelay=10
update reservationname=res duration=90\nupdate reservationname=res users+=bob\ndelete reservationname=res
update reservationname=res2 nodes=b1,b2\nupdate reservationname=res2 starttime=now+30minutes\ndelete reservationname=res2
update reservationname=res nodecnt=3\nupdate reservationname=res flags=maint\nupdate reservationname=res accounts=chem""")
CHANGE = rows("""
restart slurmctld\nset PartitionName=main MaxTime=10\nset PartitionName=main State=DOWN\nset PartitionName=short PriorityTier=1
set PartitionName=gpu AllowAccounts=chem\nset PartitionName=shared OverSubscribe=NO\nset NodeName=a1 Weight=50
set NodeName=b1 Feature=intel,new\nset Licenses=lic:2,matlab:2,new:7\nset PriorityWeightQOS=10
set DefMemPerCPU=100\nset MaxJobCount=5000\nset EnforcePartLimits=ALL\nroot# scontrol reconfigure\nrestart {N}
restart slurmctld\nset MaxArraySize=4\nset PartitionName=main DefaultTime=7\nset JobRequeue=0\nroot# scontrol reconfigure""")
LIMIT = rows("""
account {A} set GrpTRES=cpu=8\naccount {A} set GrpJobs=2\naccount {A} set MaxJobs=1\naccount {A} set MaxSubmitJobs=3
account {A} set GrpTRES=mem=4000\naccount {A} set MaxTRESPerJob=cpu=4\naccount {A} set MaxWall=20
account {A} set GrpSubmitJobs=2\nuser alice set MaxJobs=2\nuser alice set MaxSubmitJobs=4\nuser alice set GrpTRES=node=1
qos {Q} set GrpTRES=cpu=10\nqos {Q} set MaxTRESPerUser=cpu=6\nqos {Q} set MaxJobsPerUser=1
qos {Q} set MaxSubmitJobsPerUser=2\nqos {Q} set MaxTRESPerJob=cpu=3\nqos {Q} set MaxWall=15\nqos {Q} set Flags=DenyOnLimit
qos {Q} set MinTRESPerJob=cpu=2\nqos {Q} set GrpJobs=1\naccount {A} set GrpTRES=cpu=-1\nuser alice set MaxJobs=-1
qos {Q} set MaxTRESPerUser=cpu=-1\nqos {Q} set GrpTRES=license/lic=2\nqos {Q} set MaxTRESPerUser=gres/gpu=2
account {A} set GrpWall=100\naccount {A} set MaxTRESPerJob=gres/gpu=1\naccount {A} set MaxTRESPerNode=cpu=3""")
ASK = rows("""
squeue -o '%i %P %j %u %T %C %m %b %r %l'\nsqueue --start -o '%i %P %j %T'
sinfo -o '%P %a %l %D %t %N %c %m %G %f'\nsinfo -N -O NodeList,Partition,StateLong,CPUsState,AllocMem
sprio -o '%i %Y %F %J %P %Q %T %N'\nscontrol show lic\nsinfo -R -o '%E %u %n'\nsqueue -r -t PD,R -S i -o '%i %T'
squeue -j {J} -o '%i %T %r'\nsbatch --test-only -n4 job.sh 2>&1 | cut -d' ' -f7-\nscontrol show job {J} | grep -c JobId
squeue -s -o '%i %j %P %u'\nscontrol show hostnames 'a[1-3]'\nsshare -P -o Account,User,RawShares
sacctmgr -nP show assoc where user=alice format=account,user,grptres,maxjobs\nscontrol show partition short | head -4
scontrol show step {J}\nsinfo -s\nsinfo -T\nsqueue -p main -o '%A %F %K'\nscontrol -o show res | wc -l
sacctmgr -nP show qos format=name,priority,maxwall\nsqueue --me -h -o %T | sort | uniq -c\nscontrol show config | grep -c ^Slurm""")
PREEMPT = rows("""
qos high set Preempt=normal,small\nqos high set Preempt=small PreemptMode=cancel\nqos small set PreemptMode=requeue
qos normal set PreemptMode=cancel\nqos high set GraceTime=0\nqos normal set Priority=5""")
POOLS = {"update": UPDATE, "order": JOB_ORDER, "cancel": CANCEL, "node": NODE, "partition": PARTITION, "reserve": RESERVE,
         "change": CHANGE, "limit": LIMIT, "ask": ASK, "preempt": PREEMPT, "rareupdate": rarer.UPDATE, "rarelimit": rarer.LIMIT,
         "ofsteps": rarer.OF_STEPS, "people": rarer.PEOPLE, "ofbob": rarer.OF_BOB, "rarereserve": rarer.RESERVE,
         "task": around.TASKS, "book": around.BOOKS, "shown": around.SHOWN, "filter": around.FILTERS, "tool": around.TOOLS,
         "grant": around.GRANTS, "try": around.TRIES, "mishap": rarer.MISHAPS, "meanwhile": rarer.MEANWHILE, "edit": rarer.EDITS,
         "pass": later.PASS, "away": later.AWAY, "intime": later.ORDERS, "power": later.OF_POWER, "client": later.OF_CLIENTS,
         "failure": later.FAILURES, "trigger": later.TRIGGERS, "minutes": later.MINUTES, "move": dials.MOVES, "rebook": dials.REBOOK,
         "joiner": ways.JOINERS, "nested": around.NESTED, "turn": dials.TURNS, "swap": ["restart slurmctld moved"], **composed.POOLS,
         **library.POOLS}
TYPED = {"update": "{who} scontrol update jobid={J} ", "order": "root# scontrol ", "cancel": "{who} scancel ",
         "node": "root# scontrol ", "partition": "root# scontrol ", "reserve": "root# scontrol ", "change": "",
         "limit": "root# sacctmgr -i modify ", "preempt": "root# sacctmgr -i modify ", "ask": "alice$ "}
TYPED |= {"rareupdate": TYPED["update"], "rarelimit": TYPED["limit"], "ofsteps": "root# ", "people": "root# sacctmgr -i ",
          "ofbob": "bob$ ", "rarereserve": TYPED["reserve"], "task": "in {R}: ", "book": "root# sacctmgr -i ",
          "shown": "root# sacctmgr -P ", "filter": "root# sleep 1; sacct -a -nP -X -o JobName,State -j {ALL} ", "tool": "root# ",
          "grant": "root# sacctmgr -i ", "try": "bob$ sacctmgr -i ", "mishap": "root# ", "meanwhile": "root# ",
          "move": TYPED["update"], "rebook": TYPED["reserve"], "nested": "in {R}: ",
          "claim": TYPED["reserve"], "shift": TYPED["update"], "tree": "root# sacctmgr -i ", "call": "{who} ./call ", "stepcall": "{who} ./call ",
          "rootcall": "root# ./call ",
          "intime": "root# ", **dict.fromkeys(("edit", "pass", "away", "power", "client", "failure", "trigger", "minutes", "joiner", "turn", "swap"), "")}
# How a job is asked for, and what follows its options.  Who would wait gives up at once, or does so behind the user's back.
SUBMIT = {"sbatch": ("sbatch", "job.sh"), "srun": ("srun -I", "./task.sh"), "salloc": ("salloc -I --no-shell", ""),
          "srunning": ("./behind.sh srun", "sleep 900"), "sallocing": ("./behind.sh salloc", "./job.sh"), **library.SUBMIT}


class Area(NamedTuple):
    """How often each kind of command comes, how likely a submission has options of each pool, and slurm.conf."""
    kinds: dict[str, int]
    options: dict[str, float]
    gpu: float = .1                 # how many jobs want GPUs
    conf: dict[str, str] = {}
    sites: int = 0                  # so many of these lines at most are drawn for each round
    lines: list[str] = rarer.SITES
    panels: dials.Panels = {}


def area(kinds: str, options: str, gpu: float = .1, **conf: str) -> Area:
    """An area in short: "sbatch=50 end=12", "cpu=.8"."""
    pairs = [w.split("=") for w in kinds.split()]
    return Area({k: int(v) for k, v in pairs}, {k: float(v) for k, v in (w.split("=") for w in options.split())}, gpu, conf)


AREAS = {
    "jobs": area("sbatch=56 end=16 order=8 update=8 cancel=6 ask=6", "cpu=.8 mem=.4 time=.3 place=.4 when=.2"),
    "gpu": area("sbatch=62 end=18 step=8 update=4 cancel=3 ask=2", "cpu=.4 mem=.3 gpumore=.4 time=.2 place=.1", .92),
    "shapes": area("sbatch=50 end=35 step=15", "tasks=.6 nodes=.4 each=.4 per=.5 how=.2 memory=.3", 0),
    "gpushapes": area("sbatch=48 end=37 step=15", "tasks=.5 nodes=.4 each=.25 per=.25 how=.1 memory=.15 withgpu=.5", 1),
    "steps": area("sbatch=22 end=8 step=62 cancel=3 ask=3", "cpu=.6 mem=.3", .4),
    "limits": area("sbatch=52 end=14 limit=18 update=6 order=4 cancel=3 ask=3", "cpu=.7 mem=.3 time=.3 who=.6 license=.1"),
    "queue": area("sbatch=50 end=12 update=14 order=12 cancel=8 ask=5", "cpu=.7 mem=.3 time=.3 when=.5 who=.2"),
    "arrays": area("sbatch=46 end=16 update=10 order=14 cancel=10 ask=3", "cpu=.5 array=.8 when=.1 depend=.15 time=.1"),
    "depend": area("sbatch=50 end=22 update=8 order=8 cancel=10 ask=2", "cpu=.3 depend=.75 when=.1 array=.1"),
    "het": area("sbatch=50 end=18 step=8 update=8 order=6 cancel=8 ask=2", "cpu=.5 mem=.2 het=.7 time=.2 when=.1"),
    "licenses": area("sbatch=54 end=20 update=8 order=6 cancel=4 reserve=2 ask=4", "cpu=.3 license=.8 when=.1"),
    "reservations": area("sbatch=44 end=12 reserve=32 update=4 order=2 cancel=4 ask=3", "cpu=.5 reserved=.6 time=.3 place=.1"),
    "preemption": area("sbatch=62 end=14 preempt=8 update=5 order=5 cancel=4 ask=2", "cpu=.9 mem=.3 who=.7 when=.1",
                       PreemptType="preempt/qos", PreemptMode="REQUEUE"),
    "suspending": area("sbatch=62 end=26 order=4 cancel=4 ask=4", "cpu=.9 mem=.2 place=.1", 0,
                       PreemptType="preempt/partition_prio", PreemptMode="SUSPEND,GANG", **{"PartitionName=shared": "OverSubscribe=NO PriorityTier=5"}),
    "tiers": area("sbatch=62 end=24 order=4 cancel=4 update=4 ask=2", "cpu=.9 mem=.3 when=.15", .15,
                  PreemptType="preempt/partition_prio", PreemptMode="REQUEUE"),
    "nodes": area("sbatch=40 end=14 node=34 order=4 cancel=4 ask=6", "cpu=.6 place=.4 time=.1"),
    "administration": area("sbatch=40 end=10 partition=30 node=6 limit=3 update=5 order=3 cancel=3 ask=5",
                           "cpu=.6 mem=.2 time=.3 who=.3"),
    "restarts": area("sbatch=44 end=12 change=20 update=6 order=6 cancel=4 ask=4", "cpu=.6 mem=.3 array=.2 depend=.15 when=.2 license=.1"),
    "edits": area("sbatch=50 end=18 edit=20 step=4 order=4 update=4", "cpu=.8 mem=.4 time=.3 who=.2 when=.2 array=.1", .2),
    "options": area("sbatch=50 end=22 rarestep=14 rareupdate=14", "rare=1 rarer=.4 cpu=.3 mem=.1", .15),
    "allocations": area("srun=45 salloc=20 sbatch=8 end=5 cancel=14 update=4 join=10", "cpu=.7 mem=.3 time=.2 place=.3 who=.2 rare=.2", .25),
    "obstacles": area("srun=30 salloc=12 srunning=8 sbatch=10 end=6 cancel=6 node=8 partition=8 reserve=8 limit=4",
                      "cpu=.6 place=.25 license=.15 time=.1", .15),
    "waiters": area("srunning=32 sallocing=14 sbatch=8 end=6 cancel=8 node=8 partition=6 reserve=14 limit=4",
                    "cpu=.5 place=.25 reserved=.3 license=.15 time=.2 when=.3 depend=.15 who=.2", .15),
    "lists": area("srun=16 salloc=8 srunning=12 sallocing=6 sbatch=24 end=18 cancel=8 partition=3 node=2 update=3",
                  "manyparts=1 manyqos=.2 cpu=.6 mem=.15 time=.2 place=.1 when=.1", 0),
    "questions": area("sbatch=35 end=12 question=45 order=4 cancel=4 update=4", "cpu=.5 mem=.3 time=.2 rare=.5 array=.1 license=.1", .2),
    "accounts": area("sbatch=55 end=16 rarelimit=20 limit=3 update=5 order=3 cancel=3", "cpu=.7 mem=.3 time=.4 who=.6 array=.1", .25),
    "beside": area("sbatch=14 end=6 beside=66 ofsteps=14", "cpu=.9 mem=.3", .35),
    "people": area("sbatch=42 end=14 people=26 ofbob=12 update=4 cancel=2", "cpu=.5 people=.7 when=.2"),
    "calendar": area("sbatch=48 end=14 rarereserve=28 node=4 update=3 cancel=3", "cpu=.5 reserved=.45 time=.5 who=.15 license=.1"),
    "resources": area("sbatch=58 end=26 step=12 cancel=4", "gres=.7 cpu=.6 mem=.4", .05, **rarer.NODES),
    "alike": area("sbatch=62 end=32 step=6", "cpu=.9 mem=.4", .25, **{f"NodeName={name}": "Weight=1" for name in NAMES}),
    "sites": area("sbatch=56 end=20 step=10 update=5 order=4 cancel=3 ask=3", "cpu=.8 mem=.4 time=.3 who=.2 place=.15 array=.05 depend=.05",
                  .2)._replace(sites=2),
    "machines": area("sbatch=52 end=32 step=16", "cpu=.5 tasks=.3 each=.2 per=.25 how=.15 memory=.25 withgpu=.1", .3)._replace(
        sites=2, lines=rarer.MACHINES),
    "sharing": area("sbatch=74 end=18 step=4 order=4", "cpu=.9 mem=.1 shares=.6", .1)._replace(sites=1, lines=rarer.SHARING),
    "near": area("sbatch=54 end=26 step=20", "cpu=.4 mem=.1 gpumore=.3 near=.35", 1, **{"gres.conf": "near"}),
    "shards": area("sbatch=58 end=24 step=18", "shards=.8 cpu=.3", .2, **rarer.SHARDED),
    "switches": area("sbatch=62 end=34 step=4", "switches=.9 mem=.2", .1, **rarer.TREE),
    "tasks": area("sbatch=10 end=6 task=84", "cpu=.9 mem=.3", .2),
    "books": area("sbatch=6 end=3 book=58 shown=33", "people=.7 when=.2"),
    "rights": area("sbatch=5 end=3 grant=24 try=54 shown=14", "people=.7"),
    "history": area("sbatch=30 end=16 filter=42 order=5 cancel=4 update=3", "cpu=.6 time=.4 who=.3 when=.2 place=.2 array=.1 depend=.1"),
    "hooks": area("sbatch=46 end=28 step=6 cancel=8 order=8 update=4", "cpu=.5 mem=.2 time=.2 who=.3 mail=.5 rare=.2 array=.1 "
                  "het=.1 license=.1 depend=.1 place=.2", .25, **rarer.HOOKED),
    "mishaps": area("sbatch=26 end=6 beside=28 mishap=40", "fragile=.9", 0),
    "prologs": area("sbatch=24 end=14 meanwhile=62", "fragile=.6 delayed=.85 depend=.1", 0, **rarer.SLOW)._replace(
        sites=1, lines=rarer.SLOW_SITES),
    "hours": area("sbatch=44 end=8 pass=22 intime=26", "cpu=.5 timed=.9 license=.1", 0)._replace(sites=1, lines=later.SITES),
    "outages": area("sbatch=44 end=6 pass=8 away=16 intime=26", "cpu=.5 timed=.9 license=.1", 0)._replace(sites=1, lines=later.SITES),
    "power": area("sbatch=22 end=10 pass=20 power=44 cancel=4", "waking=1", 0, **later.POWER)._replace(sites=1, lines=later.POWER_SITES),
    "clients": area("srunning=20 sallocing=20 end=8 pass=8 client=44", "waiting=.9", 0),
    "failures": area("sbatch=24 end=6 pass=26 failure=40 cancel=4", "waking=1", 0)._replace(sites=1, lines=later.FAILURE_SITES),
    "triggers": area("sbatch=14 end=8 pass=22 trigger=56", "waking=1", 0),
    "minutes": area("sbatch=40 end=10 pass=26 minutes=24", "who=.4 time=.5", 0, PriorityDecayHalfLife="0", PriorityUsageResetPeriod="NONE")._replace(
        sites=1, lines=later.MINUTE_SITES),
    "policy": area("sbatch=64 end=12 move=18 order=3 limit=3", "inpart=1 inqos=.7 forlong=.6 ofsize=.7", 0)._replace(panels=dials.POLICY),
    "bookings": area("sbatch=64 end=16 rebook=20", "inpart=1 booked=.55 forlong=.6 ofsize=.7 license=.1", 0)._replace(panels=dials.BOOKINGS),
    "ranks": area("sbatch=70 end=10 move=12 order=8", "cpu=.8 mem=.4 time=.4 who=.4 license=.15", .3)._replace(panels=dials.RANKS),
    "rations": area("sbatch=50 end=40 step=7 update=3", "cpu=.35 mem=.4 gpumore=.5", .85)._replace(panels=dials.RATIONS),
    "networks": area("sbatch=50 end=32 step=18", "cpu=.5 network=.4 mem=.1", .55)._replace(sites=1, lines=ways.NETWORKS),
    "ways": area("sbatch=55 end=45", "way=1 tasks=.4 nodes=.3 each=.2 withgpu=.15", 1),
    "devices": area("sbatch=52 end=34 step=14", "cpu=.4 gpumore=.3", .8)._replace(sites=1, lines=ways.DEVICES),
    "weights": area("sbatch=56 end=34 reserve=10", "cpu=.7 place=.5 mem=.2", .25)._replace(sites=1, lines=ways.WEIGHTS),
    "layouts": area("sbatch=12 end=10 layout=78", "wide=1", .3),
    "pinning": area("sbatch=20 end=18 pinned=62", "host=1 width=1 threads=.45 percpu=.3", 0, **pinning.CONF)._replace(sites=1, lines=pinning.SITES),
    "closest": area("sbatch=12 end=14 pinned=74", "gpuhost=1 gpucount=1 width=1 threads=.2 enforced=.2", 0, **pinning.CONF, **{"gres.conf": "near"}),
    "joiners": area("sbatch=40 end=16 joiner=24 step=12 order=8", "cpu=.7 place=.3", .4, MaxNodeCount="200"),
    "tools": area("sbatch=22 end=8 tool=68 cancel=2", "cpu=.5 when=.3", ScronParameters="enable"),
    "nested": area("sbatch=22 end=26 nested=52", "cpu=.5 mem=.3 array=.15 het=.3 license=.1 who=.2", .5),
    "claims": area("sbatch=26 end=14 claim=54 cancel=6", "cpu=.4 reserved=.6 time=.2", .35),
    "shifts": area("sbatch=34 shift=56 cancel=10", "cpu=.5 time=.5 when=.8"),
    "contests": area("sbatch=52 end=36 turn=12", "anyqos=.6 anywhere=.55", 0)._replace(panels=dials.CONTESTS),
    "fields": area("submit=60 allocate=8 will_run=6 end=30 step=8 cancel=4", "rawpart=.4 rawsize=.85 rawmemory=.3 rawgpu=.2 rawmore=.6 rawscript=.08", 0),
    "calls": area("sbatch=22 salloc=4 end=6 beside=10 call=32 stepcall=20 rootcall=8", "cpu=.5 array=.2 het=.1 when=.25", 0),
    "trees": area("tree=100", ""),
    "swaps": area("sbatch=40 end=12 swap=14 step=4 update=4 order=4 cancel=2", "cpu=.6 mem=.3 time=.2", .1),
    "bookless": area("sbatch=44 end=14 step=4 update=8 rareupdate=5 order=5 cancel=4 reserve=6 partition=5 node=3 tool=2",
                     "cpu=.6 mem=.2 time=.2 who=.5 when=.2 rare=.2 reserved=.1 license=.1 array=.1", .2, **rarer.BOOKLESS)._replace(
        sites=1, lines=rarer.rows("PriorityType=priority/basic PriorityType=priority/multifactor EnforcePartLimits=ALL")),
}
MIXED = "mixed"     # a little of everything that needs no slurm.conf of its own, and no other clock


def area_of(name: str) -> Area:
    """An area by its name; of "het+limits" the commands of both, with the options of both in one."""
    if "+" in name:
        some = [AREAS[part] for part in name.split("+")]
        return Area({k: max(a.kinds.get(k, 0) for a in some) for a in some for k in a.kinds},
                    {o: max(a.options.get(o, 0) for a in some) for a in some for o in a.options},
                    max(a.gpu for a in some), {k: v for a in some for k, v in a.conf.items()}, max(a.sites for a in some),
                    [line for a in some if a.sites for line in a.lines], {k: v for a in some for k, v in a.panels.items()})
    if name != MIXED:
        return AREAS[name]
    plain = [a for a in AREAS.values() if not a.conf and not a.sites and not a.panels and not {"pass", "edit"} & set(a.kinds)]
    kinds = {k: sum(a.kinds.get(k, 0) for a in plain) for a in plain for k in a.kinds}
    options = {o: sum(a.options.get(o, 0) for a in plain) / len(plain) for a in plain for o in a.options}
    return Area(kinds, options, .25)
