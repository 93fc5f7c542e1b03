# SPDX-License-Identifier: Apache-2.0
"""The differences that are meant, or arbitrary: one row each, as narrow as possible, with its reason.

A row is for what differs after commands of which one matches `typed`; what is shown of a job counts only after
commands about that job, or about none.  Nothing stands here that a user would call a fault."""
import functools
import re
from typing import NamedTuple

from sight import MOMENT, PLANNED, PROMISED, SCHEDULER, START, Seen, node_names, stamp

Differences = dict[tuple[str, str], tuple[str, str]]    # (object, field): stock's value, ours
compiled = functools.cache(re.compile)                  # the table has more patterns than `re` keeps


class Known(NamedTuple):
    """All are patterns; `where` is "OBJECT FIELD", the values are whole."""
    releases: str
    typed: str
    where: str
    stock: str
    ours: str
    reason: str
    job: str = ""           # the state that the job or node has on stock, or a word of state_of()
    site: str = ""          # what slurm.conf has


class Idle(NamedTuple):
    """Words that may stand on one side alone: without them both values are the same."""
    where: str
    words: str
    reason: str
    typed: str = ""
    releases: str = ""
    site: str = ""          # what slurm.conf has


class Order(NamedTuple):
    """Lists that may have another order."""
    where: str
    reason: str


class Apart(NamedTuple):
    """A job, by the line that submits it, of which such a field differs (JobState "": it was refused).  It is
    cancelled on both sides, and what follows is compared."""
    releases: str
    typed: str
    field: str
    stock: str
    ours: str
    reason: str
    last: str = ""          # what was typed last
    waited: str = ""        # and why the job waited until then
    limit: bool = False     # only where ours names a limit of accounts, as its reason or in its answer
    waits: str = ""         # why it waits here
    cleaning: bool = False  # only while stock has a node that is COMPLETING
    updated: str = ""       # what an update has said of the job
    site: str = ""          # what slurm.conf has, beside the job's own line
    lately: str = ""        # one of the last five lines: ours lets two seconds pass after some
    more: str = ""          # "stock" or "ours": both values are numbers, and that side has the larger one
    earlier: str = ""       # any line of the round


class Better(NamedTuple):
    """A command that stock refuses in these words and ours carries out.  It is taken back there, or the job is
    cancelled on both sides (back is its name), and what follows is compared."""
    releases: str
    typed: str
    stock: str
    back: str
    reason: str
    job: str = ""           # a pattern for slurm.conf and the submission of the job that `back` names, joined by blanks
    earlier: str = ""       # any line of the round


ANY = r".*"
ANEW = "reconfigure|^set |^edit |^restart slurmctld| away"    # a line with which slurmctld starts anew
OLDER = " with older clients"      # after the release
WARNED = r"(\n(srun|salloc): warning: [^\n]*)*"    # the client says this by itself; sorted, it follows the refusal
THEIRS = "ours answers a client as the daemons of its own release do"
OUR_ENV = "a node daemon of ours gives batch scripts the variables of our controller's release, 26.05"
GPUS_UPDATED = r"jobid=\S+ (Gres|TresPer\w+)=|JobDefaults="
GUESS = "how many nodes a waiting job will have is a guess, that each release of stock writes otherwise"
ALONE = "stock finds that a component that waits cannot be cancelled alone, and does it all the same"
LAST = "a component has the default memory of the partition that stock looked at last, not of the one where it runs"
WAITS = r"Resources|Priority|PartitionNodeLimit|PartitionTimeLimit|ReqNodeNotAvail\S*|Nodes_required_for_job\S*"
PARTS = r"sbatch.* -p \w+,|(?i:partition=\w+,)"
REFUSED = r"PartitionConfig|PartitionDown|PartitionInactive|AccountNotAllowed|uid_\S+|Job's_QOS\S+|QOSMaxWall\w+|PartitionNodeLimit|PartitionTimeLimit"
SEVERAL = r"sbatch.* -p \w+,.* : | : .* -p \w+,"
KEPT = r"Nodes_required_for_job\S*|ReqNodeNotAvail,_May_be_reserved_for_other_job"
TURN = "its nodes are kept for others: stock has the words of whichever of its schedulers found that first, and keeps them"
TWO = "it waits for two things: stock goes on telling the one that it found first"
TOGETHER = "the components of a job are beyond a limit together"
KEEPS = "ours counts what a job has on a node until that is clean; stock gives it back at once, and closes the node"
STALE = "an update leaves the job the CPUs of its old size: stock never starts it, ours works them out again"
BEYOND_PARTITION = "stock gives a job more CPUs than MaxCPUsPerNode of the partition"
FLOATS = r"[Ff]lags=\S*time_float"
TIME = MOMENT.pattern
LIMIT = r"(QOS|Assoc|Max)\w+"
MAX_TIMES = "00:30:00|02:00:00|1-00:00:00|UNLIMITED"
BOOKLESS = "^conf AccountingStorageType=$"
ONE_THREAD = r"(--threads-per-core=1|--hint=(nomultithread|\w+_bound))"
TYPED_UNRESERVED = r"(?!.*--reservation).*[av]100"
UNTYPED_RESERVED = r"create reservation.* tres(pernode)?=\S*gres/gpu=\d"
# -n is no multiple of --ntasks-per-node
LAST_NODE_SHORT = "(" + "|".join(rf"(?=.*--ntasks-per-node={each} )(?=(.* )?-n({'|'.join(str(n) for n in range(1, 41) if n % each)}) )"
                                 for each in range(2, 9)) + ")"
TABLE: tuple[Known, ...] = (
    Known(ANY, r"srun .*(-c1|--exact)", r"^sacct \S+ \S+\.\d+$", r".*\|cpus\.sh\|.*\|cpu=16,.*", r".*\|cpu=8,.*",
          "a step has a task for each core of the node, and its job fewer cores: stock counts more CPUs than the job has"),
    Known(ANY, "(?i:certtoken=)", r"^node \S+ TLSCert(LastRenewal|TokenSet)$", "Unknown|Yes", "", "ours has no TLS, and keeps no token for it"),
    Known(ANY, "scontrol u?hold ", r"^job \S+ Reason$", "JobHeld(Admin|User)", "Prolog", "a hold is for the job's next run: ours goes on telling what this one waits for"),
    Known(ANY, "requeue", r"^job \S+ Preempt(Eligible)?Time$", "", f"None|{TIME}", "a job is cancelled while its last run is cleaned up: ours shows the times of that run",
          "COMPLETING|CANCELLED"),
    Known(ANY, "MaxMemPerCPU=|-p learn ", "^command err$", r".*is not available\nsbatch: error: CPU count per node can not be satisfied", ".*is not available",
          "no node has so many GPUs: stock blames the CPUs that would come with them"),
    Known(ANY, "conf NodeName=.* CPUs=4", r"^job \S+ env SLURM_(CPUS_ON_NODE|JOB_CPUS_PER_NODE|TASKS_PER_NODE)$", "8", "4", "stock tells a job of more CPUs than its node has"),
    Known(ANY, "conf NodeName=.* CPUs=4", r"^sacct \S+ \S+batch$", r".*\|cpu=8,.*", r".*\|cpu=4,.*", "the same"),
    Known(ANY, r"sacctmgr -i add account ", "^command (err|out)$", "(.*doesn't have privilege.*)?", "(Already existing account.*)?",
          "a coordinator adds an account that is there: nothing changes on either side"),
    Known(ANY, r"call (kill|terminate)_job_step \S+batch", r"^sacct \S+ \S+batch$", r".*\|CANCELLED by .*", r".*\|CANCELLED\|.*",
          "who has killed a script is noted of its job alone"),
    Known(ANY, r"call terminate_job_step \S+batch", r"^job \S+ output$", "", ".*DUE to SIGNAL Killed.*", "ours says why the script has ended"),
    Known(ANY, r"call update_step \S+(batch|extern)", "^command (err|status)$", "0?", "Invalid job id specified|1",
          "the script and the extern step have the time limit of their job"),
    Known(ANY, r"call update_step ", r"^sacct \S+ \S+(batch|extern)$", r"(\S+\|){4}[\d:]+\|.*", ".*", "the same"),
    Known(ANY, r"call signal_job", "^command (err|status)$", "0?|Job step not running", "Job step is suspended|1", "neither has sent the signal, and ours says so"),
    Known(ANY, "call notify_job", "^command err$", "Job/step already completing.*", "Requested operation is presently disabled", "the job is suspended, not over"),
    Known(ANY, r"call get_job_steps \S+batch", "^command out$", "", r"(j\d+_\d+\.-5 .*\n?)+", "an array's id stands for all its tasks, also where a step is named"),
    Known(ANY, "-J ", r"^job \S+ (Features|ExcNodeList|ReqNodeList|Comment|Licenses|Reservation|Dependency|WCKey)$", "", r"\(null\)",
          "a program has sent an empty text: ours keeps none"),
    Known(ANY, "-p main,main", r"^(job|sacct \S+) \S+ Partition$", "main,main", "main", "a partition that is named twice is shown once"),
    Known(ANY, "^in .*--cpus-per-gpu", "^command (err|status)$", ".*Unable to layout tasks on given cpus.*|193", ".*More processors requested.*|1",
          "a step with more tasks than its job has CPUs: stock launches it and the node fails, ours refuses it"),
    Known(ANY, r"^in .*--cpus-per-gpu", r"^sacct \S+ \S+\.\d+$", r".*\|CANCELLED\|0:65\|.*", "", "the same"),
    Known(ANY, "^in .*--cpus-per-gpu", r"^(job|sacct \S+) \S+ DerivedExitCode$", "0:65", "0:0|0:64", "the same"),
    Known(ANY, "^in .*--cpu-bind", r"^sacct \S+ \S+ DerivedExitCode$", "0:0", "0:64", "a node has refused a binding: stock's accounts do not always count that step"),
    Known(ANY, "scontrol u?hold ", r"^sacct ", r"\S+\|\S+\|CANCELLED.*", "",
          "a job that is held in the second of its submission stays eligible on stock; one that is held later is listed by neither"),
    Known(ANY, "--time-min=", "^command err$", ".*Invalid time-min.*", ".*node configuration is not available", "it is refused for two reasons: either is told"),
    Known(ANY, r"-m arbitrary .*-n1\b", "^command err$", ".*Node count specification invalid.*", ".*Task count specification invalid.*",
          "a list of nodes that is longer than the tasks: either number is called wrong"),
    Known(ANY, r"^in \{j\d+\+\d\}: sbatch", r"^job \S+ env SLURM_MEM_PER_CPU\w*$", "200|250|500", "200|250|500", LAST),
    Known(ANY, r"set (Max|Grp)JobsAccrue\w*=\d", r"^job \S+ Std(Out|Err)$", r"\S+_\d+\.out", r"\S+_4294967294\.out",
          "where all tasks of an array may age, stock gives each a record; ours keeps them in one", "PENDING"),
    Known(ANY, r"set (Max|Grp)JobsAccrue\w*=\d", r"^sacct \S+ \S+_(\d+|\[\d+\])$", r"(.*\|PENDING\|.*)?", r"(.*\|PENDING\|.*)?",
          "a task that waits with a record of its own for that limit: stock tells the accounts of the last of an array, ours of the others"),
    Known(ANY, r"sbatch.* -q \w+,", r"^job \S+ Reason$", r"Priority|Job's_QOS\S+", "Resources|Priority",
          "stock tells why the job waits in its last QOS, where it stands behind itself; ours tells of its best", "PENDING"),
    Known(ANY, BOOKLESS, r"^job \S+ QOS$", r"\S+", r"\(null\)", "without a database there is no QOS: until the start stock shows the name that was typed",
          "PENDING|COMPLETING"),
    Known(ANY, BOOKLESS, r"^job \S+ \S+ SLURM_JOB_ACCOUNT$", r"\(null\)", "", "the job has no account"),
    Known(ANY, BOOKLESS, r"^job \S+ jobcomp CLUSTER$", "empty", "linux", "stock takes the cluster's name from the job's association"),
    Known(ANY, BOOKLESS, r"^job \S+ jobcomp DB_FLAGS$", r"Sched\w+", r"Sched\w+", "which scheduler starts a job is the daemon's own rhythm"),
    Known(ANY, r"--begin=\S+ .*-H ", r"^job \S+ Ages$", "later", "no", "no held job ages on ours; stock names the begin time until its first look"),
    Known(ANY, r"sbatch (?!.*job\.sh)", r"^sacct \S+ j\d+$", "", r"(\w+\|){2}FAILED\|1:0\|[^|]*\|[^|]*\|\|.*",
          "an srun or salloc that may not wait, and is not the next: stock's accounts do not always list it"),
    Known(ANY, "^in .*sbatch ", r"^job \S+ env SLURM_STEP_GPUS$", r"[\d,]+", "", "stock leaves a script the GPUs of the step that submitted it"),
    Known(ANY, "^in .*sbatch ", r"^job \S+ env SLURM_JOB_PARTITION_(HET|PACK)_GROUP_\d$", r"\w+,\w+", r"\w+",
          "it is inherited from a component: stock has all its partitions there, ours the one where it runs"),
    Known(ANY, "srun .*--gres=none", "^command err$", r"(error: (Bind request|Not enough gres)[^\n]*\n?)+", "",
          "where the job has CPUs by GPUs stock gives GPUs to a step that wants none, and finds too few to bind"),
    Known(ANY, r"release \{j\d+\}$", "^command err$", r"\(null\): No error.*", ".*Job has already finished", "stock has forgotten which tasks were cancelled while they waited"),
    Known(ANY, "hook.sh", r"^job \S+ mail-Invalid SLURM_ARRAY_TASK_\w+$", "", r"\d+", "ours tells more of an array"),
    Known(ANY, r"-H .*-w ", r"^job \S+ Reason$", "BadConstraints", "Requested_nodes_not_in_this_partition", "ours says which constraint"),
    Known(ANY, r"stay\.sh .*--gpus=0", "^command out$", ".*gpus=0:[1-9].*", r"((?!gpus=\d*:[1-9]).)*",
          "where the job has memory by GPUs stock gives them to a step that wants none"),
    Known(ANY, FLOATS, r"^license \S+ Reserved$", r"[1-9]\d*", "0", "stock marks licenses for a time that never comes"),
    Known(ANY, "exclusiveuser=yes", r"^partition \S+ Exclusive$", "USER", "NODE",
          "26.05 takes it for Exclusive=USER, which ends whole nodes; older clients send the same and do not mean that"),
    Known(ANY, r"[Ff]lags\+?=\S*magnetic", r"^job \S+ Reason$", "Reservation", r"ReqNodeNotAvail\S*|Priority",
          "stock tells a job of a magnetic reservation that it has not asked for; ours what it lacks outside", "PENDING"),
    Known(ANY, "^in .*srun", "^command err$", r"(\d+: )?error: _get_single_usable_gres [^\n]*", "",
          "there are more tasks than --ntasks-per-gpu has room for: both give the rest a GPU in turn, stock with an error"),
    Known(ANY, "TimeLimit=-", r"^job \S+ (ExitCode|output)$", r"0:15|.*DUE TO TIME LIMIT \*\*\*", "0:0|",
          "a job without any time is ended in the second of its start, at times before its script has begun", "TIMEOUT"),
    Known(ANY, r"sbatch(?!.* -t ).* -q \w+,", r"^job \S+ TimeLimit$", r"UNLIMITED|[\d:-]+", r"UNLIMITED|[\d:-]+",
          "a job that names no time keeps that of its first QOS, also beyond MaxWall of the one in which it starts", "RUNNING"),
    Known(ANY, "delete resource", r"^job \S+ Licenses$", r"\(null\)", r"\S+@\S+", "ours still shows what a job had when that license is gone", "COMPLETED"),
    Known(ANY, "EndTime=", r"^(job \S+ TimeLimit|sacct \S+ [^.]+)$", r"(.*\|)?29\d{5}-[\d:]+(\|.*)?", r"(.*\|)?\d\d:\d\d:00(\|.*)?",
          "a job without a limit is given an end: stock counts down from its number for UNLIMITED, and shows 8,000 years"),
    Known(ANY, f"{PARTS}|--prefer=", r"^job \S+_\d+ Reason$", "Licenses|JobArrayTaskLimit|Resources", "None",
          "a task has started, and stock shows why the rest of its array waits in another partition, or for other features", "RUNNING|COMPLETED"),
    Known(ANY, r"^in .* -c\d", "^command err$", r".*Invalid generic resource \(gres\) specification.*", ".*More processors requested than permitted.*",
          "a node of the job has too few CPUs for a task: stock blames the gres"),
    Known(ANY, "--signal=TERM@", r"^job \S+ said$", ".*DUE TO TIME LIMIT.*", ".*DUE to SIGNAL Terminated.*",
          "the clock has jumped over the warning and the limit: either signal comes first"),
    Known(ANY, "--signal=B:USR1@", r"^sacct \S+ \S+\.batch$", r".*\|CANCELLED\|0:15\|.*", r".*\|CANCELLED\|0:10\|.*", "the same"),
    Known(ANY, "requeuehold", r"^job \S+ Reason$", "JobHeldAdmin", "job_requeued_in_held_state", "stock loses these words while the job is Cleaning"),
    Known(ANY, "conf TopologyParam=Dragonfly", r"^job \S+ Switches$", "", r"[2-9]@\S+", "more than one switch means any there: stock forgets the wish, ours shows it"),
    Known(ANY, r"sacct .*Priority", "^command out$", r"[^\n]*\|(500|1000)(\|[^\n]*)?", r"[^\n]*\|50(\|[^\n]*)?",
          "stock's accounts keep the priority that a job had in an earlier partition; scontrol shows ours on both"),
    Known(ANY, r"sacct .*Priority", "^command out$", r"[^\n]*\|50(\|[^\n]*)?", r"[^\n]*\|(0|500)(\|[^\n]*)?", "the same, or before a hold"),
    Known(ANY, r"--time-min=", "^command err$", ".*Invalid qos specification", ".*Invalid time-min.*", "it is refused for two reasons: either is told"),
    Known(ANY, "srun --jobid", "^command err$", ".*Invalid user id", ".*Access/permission denied",
          "a step in another's job: stock's step manager has other words for it than its controller"),
    Known(ANY, " moved$", r"^job \S+ JOB_GRES$", r"shard:\S+", r"shard:\S+", "after a start stock gives shards their type or not, as its nodes register"),
    Known(ANY, " moved$", r"^sacct ", r"\S+\|\S+\|(CANCELLED|FAILED)\b.*", r"\S+\|\S+\|(CANCELLED|FAILED)\b.*",
          "at each start stock tells the accounts again of jobs that have ended, without who cancelled them and with its guesses"),
    Known(ANY, " moved$", r"^job \S+ Ages$", "no|from the first", "no|from the first", "after a start stock sets that when its scheduler first comes to the job", "PENDING"),
    Known(ANY, " moved$", r"^node \S+ Arch$", r"\w+", "", "both controllers are stock's, and the node has registered with one only"),
    Known(ANY, "KeepPartInfo", r"^partition \S+ DefMemPerCPU$", r"\d+", r"\d+", "stock forgets this one of the settings that it is to keep"),
    Known(ANY, r"-d after:\{j\d+\}", r"^job \S+ Reason$", "Dependency", "BeginTime|PartitionDown",
          "it waited for the start of an array that was cancelled: stock has not counted the tasks that never ran"),
    Known(ANY, "prolog_slurmctld", r"^job \S+ Reason$", "Cleaning", r"BeginTime|JobHeld\w+|job_requeued_in\w+",
          "the PrologSlurmctld of its last run goes on: ours tells what it waits for after that"),
    Known(ANY, "prolog_slurmd", r"^job \S+ Reason$", "None", "Prolog", "ours says what the job is waiting for on its other nodes"),
    Known(ANY, " away|^restart slurmctld|reconfigure|^set ", r"^job \S+ NumTasks$", "0", "N/A", "stock has no number after it has read its state again"),
    Known(ANY, "state=down|Resume.sh", r"^sacct \S+ [^.]+$", r"(\S+\|){2}PENDING\|([^|]*\|){3}billing.*", r"(\S+\|){2}PENDING\|([^|]*\|){3}\|.*",
          "stock's record of a requeued job has what it had in its last run"),
    Known(ANY, "srun .*-K1", " DerivedExitCode$", "0:15|[12]:0", "0:15|[12]:0", "the task that failed counts, or those that were killed for it"),
    Known(ANY, "hook.sh", r"^job \S+\+\d+ prolog_slurmd-\w+ SLURM_(HET|PACK)_JOB_ID$", r"j\d+", "",
          "where a step makes the Prolog run, only the user's message could say that"),
    Known(ANY, "--(core|thread)-spec=", r"^job \S+ OverSubscribe$", "OK", "NO", "it has whole nodes on both"),
    Known(ANY, "MaxMemPerCPU=", r"^job \S+ NumCPUs$", r"\d+", r"\d+",
          "of a job for several partitions stock shows the CPUs that its memory needs in the one that it looked at last", "PENDING"),
    Known(ANY, "modify account sub set parent=", "^command (err|out)$", r".*privilege.*|Modified account associations\.\.\.", "(.*Nothing modified)?",
          "there is no such account, and he may not: either is told"),
    Known(ANY, "delete user", "^command err$", r".*Job\(s\) active.*", r".*Job\(s\) active.*", "stock tells the accounts of a new job some seconds later"),
    Known(ANY, r" -p \w+,", r"^sacct \S+ [^.]+$", r"(\S+\|){4}365-00:00:00\|.*", r"(\S+\|){4}\d\d:\d\d:00\|.*",
          "its first partition has no default time: ours gives it that of the one where it runs"),
    Known(ANY, "MinMemoryNode=", "^sacct ", r".*\|RESIZING\|.*", r".*\|RESIZING\|.*",
          "of a job that has given memory back stock writes the new request into the earlier record, too"),
    Known(ANY, r"-C '\[", r"^job \S+ Reason$", "Resources", r"ReqNodeNotAvail,_UnavailableNodes:\S+",
          "too few nodes of one kind are up: ours names those that are missing"),
    Known(ANY, "srun .*/proc/nosuch", " DerivedExitCode$", "0:(0|53|126)", r"\d+:\d+", "stock notes the number of an error, or its mark for none, as a signal"),
    Known(ANY, r"stay\.sh| sleep 900", " DerivedExitCode$", "0:(0|9|15|126)", "0:(0|9|15)", "a step that ends with its job counts if its end is heard first"),
    Known(ANY, r"requeue|\.fail|^kill ", r"^job \S+ (Eligible|Start|End)Time$", r"\S+", TIME, "ours shows the delay of a requeue at once", "COMPLETING|CANCELLED"),
    Known(ANY, r"nodename=\S+ state=down", r"^job \S+ EligibleTime$", TIME, TIME,
          "the same for a job that has lost a node, while an Epilog runs on another", "COMPLETING", site="Epilog=.*slow"),
    Known(ANY, "u?hold ", r"^job \S+ Reason$", r"JobHeld\w+", "Prolog", "the job waits for its Prolog, not for the hold", "RUNNING"),
    Known(ANY, "(^set |JobDefaults=).*PerGPU=", r"^job \S+ (MemPerTres|CpusPerTres|MinMemory(CPU|TRES))$", r"\S*", r"\S*",
          "of a job that has not started ours shows the defaults for GPUs as they are now", "PENDING|CANCELLED|FAILED|SPECIAL_EXIT"),
    Known("26.05", r" -q \w+,", r"^job \S+ QOS$", "small|normal", "high|normal", "a job that has not started shows on stock the QOS that was "
          "tried last, here its best", "UNPLACED"),
    Known(ANY, " -q HIGH", r"^job \S+ QOS$", "HIGH", "high", "until the start stock shows the name as it was typed"),
    Known(ANY, "--set --jobid=.* --time", r"^job \S+ programs$", "(Trigger ?)+", "(Trigger ?)*",
          "stock pulls a trigger for the time limit also when the job ends long before", "COMPLETED|CANCELLED|FAIL"),
    Known(ANY, "Resume.sh|requeue|state=down|PreemptMode=REQUEUE", r"^job \S+ AllocTRES$", r"cpu=(\d+),.*billing=(?!\1$)\d+", r"cpu=(\d+),.*billing=\1",
          "of a job that runs again, on other nodes, stock shows the billing of its earlier run"),
    Known(ANY, "requeue|state=down", r"^sacct \S+ [^.]+$", r"(\S+\|){6}billing=(\d+),cpu=(?!\2,).*", r"(\S+\|){6}billing=(\d+),cpu=\2,.*",
          "the same in the accounts"),
    Known(ANY, "topology", r"^job \S+ Reason$", r"Exceeded_maximum_node_limit\w+", WAITS, "the nodes are busy: stock tells where its search has ended"),
    Known("26.05", r"scancel.* --ctld .*\+[1-9]", r"^job \S+\+[1-9]\d* (Ages|StartTime|EndTime)$", r"\S*", ANY, ALONE, "CANCELLED"),
    Known(ANY, r"sbatch (?!.*job\.sh)", r"^sacct \S+ [^.]+ Start$", "None", TIME,
          "an srun or salloc that could not start at once starts when it ends; on stock not if the accounts have heard of it before"),
    Known(ANY, "^pass ", r"^job \S+ PreemptTime$", TIME, TIME, "ours preempts at once, stock in its next round, which may come after the clock's jump"),
    Known(ANY, r"sbatch.* -p \w+,.* --mem(-per-cpu)?=", r"^sacct \S+ \S+ ReqCPUS$", r"\d+", r"\d", "of a job for several partitions stock "
          "tells the accounts the CPUs that its memory needs in the one that it looked at last", site="MaxMemPerCPU="),
    Known(ANY, "update jobid=", r"^sacct \S+ \S+ ReqCPUS$", r"\d+", r"\d+", "stock's accounts keep the number from before an update"),
    Known(ANY, r"Priority=0|u?hold |suspend ", r"^job \S+ EligibleTime$", "Unknown", TIME, "stock forgets since when a job was eligible that is held while it runs",
          "RUNNING|SUSPENDED|STOPPED|CONFIGURING|COMPLET|FAIL|CANCELLED|TIMEOUT|PREEMPTED"),
    Known(ANY, r"Priority=0|u?hold |-H ", r"^job \S+ EligibleTime$", TIME, "Unknown", "no held job is eligible on ours; on stock some are",
          "PENDING|CANCELLED"),
    Known(ANY, ANY, r"^job \S+ SchedNodeList$", r"\S+", "", "stock goes on showing its plan for a job that has left the queue"),
    Known(ANY, r"--reservation|magnetic|ReservationName=|jobid=\S+ reservation=", r"^sacct \S+ \S+ Reservation$", r"\w*", r"\w+",
          "stock names none that has not begun (FLEX), and after a start without state an earlier one of that number"),
    Known(ANY, "Features=", r"^sacct \S+ \S+ Constraints$", r"\S*", r"\S*", "stock tells the accounts of that update when the job starts"),
    Known(ANY, "CPUsPerTask=", r"^job \S+ TresPerTask$", r"cpu=\d+", r"cpu=\d+", "stock leaves the old number there when the partition refuses the job",
          "PENDING|CANCELLED"),
    Known(ANY, "--signal=B:USR1", r"^job \S+ ExitCode$", "0:1[05]", "0:1[05]",
          "when the clock jumps the signal and the limit are due together: either ends the script", "TIMEOUT"),
    Known(ANY, "^set |reconf|^restart| away", r"^sacct \S+ [^.]+$", r".*\|TIMEOUT\|0:1[05]\|.*", r".*\|TIMEOUT\|0:0\|.*",
          "when stock starts anew it writes the record of such a job again, now with the signal"),
    Known(ANY, r"(?i)flags=\S*(maint|overlap|time_float)", r"^node \S+ ReservationName$", r"\w+", r"\w+", "the node is in two reservations: either is named"),
    Known(ANY, "sacctmgr| -q small", r"^job \S+ Reason$", "Priority", LIMIT, "stock has not come as far as to this job; ours tells its limit at once", "BEHIND"),
    Known(ANY, r"-d aftercorr|jobid=\{j\d+\}_\d", r"^sacct \S+ \S+_\d+$", "", r".*\|(PENDING|CANCELLED by \d+)\|.*", "tasks that wait have records of their own on both: stock tells the "
          "accounts later"),
    Known(ANY, "StartTime=now", r"^sacct ", r"\S+\|\S+\|CANCELLED[^|]*\|.*", "", "StartTime makes a held job eligible on stock, and sacct lists it"),
    Known(ANY, "StartTime=now|requeue|RequeueExit=|state=down", r"^job \S+ Ages$", "no", "", "it waits for its time and for something else: ours tells the time"),
    Known(ANY, "create reservationname=", "^command err$", ".*nodes are busy", ".*Duplicate reservation name", "it is refused for two reasons: either is told"),
    Known(ANY, "create reservationname=", "^command out$", "If no partition is requested.*", "", "the same: scontrol adds this hint to one of them"),
    Known(ANY, r"create reservationname=.*gres/gpu.* flags=\S*overlap", r"^reservation \S+ CoreIDs$", r"[\d, -]+", r"[\d, -]+",
          "beside GPUs stock reserves the cores of an OVERLAP reservation once more, ours takes free ones first"),
    Known(ANY, "gres=(gpu:0)?$", r"^(partition \S+ TRES|node \S+ CfgTRES)$", r".*gres/gpu=.*", ANY,
          "stock goes on counting GPUs that a node offers no more"),
    Known(ANY, "^restart slurmctld moved", r"^sacct \S+ [^.]+$", r".*\|REQUEUED\|.*", r".*\|FAILED\|.*",
          "a run that was completing at an import stays in the accounts as it has ended", site="RequeueExit"),
    Known(ANY, "^restart slurmctld moved", r"^job \S+ SubmitTime$", r"\S+", r"\S+", "a requeued job has its new time at once, in stock when its nodes are clean",
          "COMPLETING"),
    Known(ANY, "RequeueExit", r"^sacct \S+ [^.]+$", r".*\|REQUEUED\|.*", r".*\|TIMEOUT\|.*", "ours keeps how that run has ended"),
    Known(ANY, "DefaultTime=NONE", r"^job \S+ TimeLimit$", "365-00:00:00|UNLIMITED", "365-00:00:00|UNLIMITED",
          "a job without a limit has a year when it is backfill that starts it"),
    Known(ANY, "slow.sh|^kill ", r"^node \S+ (CPUAlloc|AllocMem|AllocTRES|GresUsed)$", ANY, ANY, KEEPS, "COMPLETING"),
    Known(ANY, "slow.sh|^kill ", r"^node \S+ State$", r"(IDLE|MIXED)\+COMPLETING.*", r"(MIXED|ALLOCATED)\+COMPLETING.*", KEEPS),
    Known(ANY, "slow.sh|^kill ", r"^job \S+ Reason$", r"\S+", "BeginTime", "stock tells why a requeued job waits when its nodes are clean",
          "COMPLETING"),
    Known(ANY, r"^pass ", r"^job \S+ Begin$", r"\+\d+min", "", "stock goes on showing a begin time that is over as the time when the job may start"),
    Known(ANY, "Resume.sh", r"^job \S+ BatchHost$", "", r"\w+", "ours tells where the script will run before the nodes are up"),
    Known(ANY, "Resume.sh", r"^job \S+ AllocTRES$", r"cpu=\S+", r"\(null\)", "stock goes on showing what a job had that its nodes failed", "PENDING"),
    Known(ANY, "scontrol reboot", r"^node \S+ Reason$", "", r"reboot requested .*", "stock forgets that reason when a job starts there"),
    Known(ANY, "scontrol reboot", r"^node \S+ Reason$", r"reboot issued.*", r"reboot requested : reboot issued.*", "the same, when that job has ended"),
    Known(ANY, "Resume.sh", r"^node \S+ Reason$", "", r"(x|Node unexpectedly rebooted|POWER_DOWN_ASAP) .*",
          "stock forgets the reason of a node that is powered down when it starts anew or the node boots, and gives none for an order"),
    Known(ANY, "Resume.sh", r"^job \S+ Reason$", r"ReqNodeNotAvail,_\S+|Priority", r"ReqNodeNotAvail,_UnavailableNodes:\S+",
          "ours names the nodes that are powering down"),
    Known(ANY, "Resume.sh", r"^job \S+ Reason$", r"ReqNodeNotAvail,_UnavailableNodes:\S+", "Priority", TWO, "BEHIND"),
    Known(ANY, "Resume.sh", r"^node \S+ State$", r"\w+\+POWERING_UP", r"\w+\+NOT_RESPONDING\+POWERING_UP", "stock forgets that when it starts anew"),
    Known(ANY, "state=future", r"^node \S+ Reason$", "", r"\w+ .*", "stock forgets the reason of a FUTURE node when it starts anew", "FUTURE"),
    Known(ANY, "^kill ", r"^job \S+ Reason$", "None", "NodeDown", "ours says why a job that could not be launched waits again"),
    Known(ANY, "GANG", r"^sacct \S+ \S+\.batch$", r".*\|RUNNING\|.*", r".*\|SUSPENDED\|.*",
          "stock does not count the script of a job that waits for its first turn as suspended"),
    Known(ANY, "DeferBatch", r"^sacct \S+ \S+\.batch$", r".*\|RUNNING\|.*", "", "stock has a step for a script that is not launched yet"),
    Known(ANY, "Resume.sh", r"^node \S+ Arch$", "", r"\w+", "stock forgets that of a node that is powered down when it starts anew"),
    Known(ANY, "--exclusive.* sleep 900", r"^step \S+ (CPUs|TRES)$", r"0|cpu=0,\S+", r"\d+|cpu=\S+",
          "stock counts no CPUs for the step of an srun that has made its own allocation with --exclusive"),
    Known(ANY, "slow.sh|^kill ", r"^job \S+ NumCPUs$", r"\d+", r"\d+", "stock takes CPUs off for nodes that are down, and not always for clean ones",
          "COMPLETING"),
    Known(ANY, "prolog_slurmd", r"^sacct \S+ \S+\.batch$", r".*\|(CANCELLED|REQUEUED)\|.*", r"(.*\|CANCELLED\|.*)?",
          "the script of a job that was cancelled during its Prolog never ran: each writes that down in its own way"),
    Known(ANY, "reconfigure|^set |^restart slurmctld", r"^job \S+ AllocTRES$", r"cpu=\S+", r"\(null\)",
          "after a start stock shows what the cancelled rest of an array asked for as allocated", "CANCELLED"),
    Known(OLDER, "scontrol", "^command err$", r"slurm_update error: Unknown error \d+", r"slurm_update error: [A-Z].*",
          "stock sends codes for which such a client has no words"),
    Known(OLDER, "MinMemory", "^command err$", ".*Requested operation not supported.*", ".*Job is no longer pending execution.*", THEIRS),
    Known(ANY, r"sbatch.* : ", "^command err$", r".*accounting/QOS policy.*", r"sbatch: error: (Assoc|QOS|Max)\w+\n.*|.*\nsbatch: error: (Assoc|QOS|Max)\w+",
          "ours says which limit"),
    Known(ANY, "sacctmgr", r"^job \S+\+\d+ Reason$", "Resources", r"(Assoc|QOS|Max)\w+", "ours tells of each component the limit that one breaks"),
    Known(ANY, r"(?=.* -a ).*--deadline=.*--time-min", r"^job j\d+(_\d+)? TimeLimit$", r"00:\d\d:00", "01:00:00",
          "stock leaves to the rest of an array the minutes that were left when a task began", "PENDING|CANCELLED"),
    Known(ANY, "-p learn", r"^job j\d+ (CpusPerTres|MemPerTres|MinMemoryTRES|MinMemoryNode)$", r"\S*", "0?",
          "stock goes on showing the defaults for GPUs that it found for a job, or for its last task, when that is held", "PENDING|CANCELLED"),
    Known(ANY, "hook.sh", r"^job \S+ (jobcomp PARTITION|mail-\w+ SLURM_JOB_PARTITION)$", r"\w+", r"\w+",
          "a job of several partitions that never ran is told in the one that was looked at last", "CANCELLED"),
    Known(ANY, r"sbatch.* -a ", r"^job \S+_\d+ jobcomp DB_FLAGS$", "None", "StartReceived",
          "stock has not told the accounts yet of a task that never ran", "CANCELLED"),
    Known(ANY, r"srun .*--(gpu|tres)-bind", "^command out$", r"((\d+: )?\d+ on [^\n]* gpus=:[1-9]: cuda= [^\n]*\n?)+", r".*cuda=\d.*",
          "stock counts the GPU of which such a task has shards, and hides it from the task"),
    Known(ANY, r"scontrol u?hold ", "^command err$", r"\(null\): No error.*", r".*Job has already finished.*",
          "stock has forgotten which tasks were cancelled while they waited"),
    Known(ANY, "hook.sh", r"^job \S+ (mail-\w+|\w+_slurmctld) SLURM_JOB_OVERSUBSCRIBE$", "NO|OK|YES", "NO|OK|YES|USER|MCS",
          "ours keeps the words that the site's programs have had up to 25.11"),
    Known(ANY, "hook.sh", r"^job \S+ jobcomp DB_FLAGS$", r"(Sched\w+,)?StartReceived", r"(Sched\w+,)?StartReceived",
          "which scheduler starts a job is the daemon's own rhythm"),
    Known(ANY, "hook.sh", r"^job \S+ mail-\w+ SLURM_JOB_NODELIST$", r"\(null\)", "", "a job without nodes"),
    Known(ANY, "--gres=mps", r"^job \S+ (env|\w+_slurmd-\w+) (GPU_DEVICE_ORDINAL|ROCR_VISIBLE_DEVICES|ZE_AFFINITY_MASK)$", "", r"\d",
          "ours tells the GPU of these parts as it tells any other"),
    Known(ANY, "hook.sh", r"^job \S+ \w+_slurmd-\w+ SLURM_JOB_OVERSUBSCRIBE$", "OK", "NO", "the job shares nothing, though its partition would let it"),
    Known(ANY, "hook.sh", r"^job \S+ jobcomp STATEREASONPREV$", r"\w+", r"\w+", "which reason came last is the daemon's own rhythm"),
    Known(ANY, "hook.sh", r"^job \S+ mail-\w+ SLURM_JOB_DEPENDENCY$", "", r"\S+", "ours also says what the job waited for"),
    Known(ANY, r"NumNodes=|NodeList=\w|state=down", r"^sacct ", r".*\|RESIZING\|.*", r".*\|RESIZING\|.*",
          "stock notes for the time before a job became smaller what it has had since"),
    Known(ANY, FLOATS, r"^node \S+ State$", r"[\w+]+\+RESERVED", r"[\w+]+", "stock marks nodes for a time that never comes"),
    Known(ANY, "hook.sh", r"^job \S+ jobcomp PROCS$", r"\d+", "0", "of a job that never ran stock tells what was planned last", "CANCELLED"),
    Known(ANY, "hook.sh", r"^job \S+\+0 mail-Began SLURM_(HET|PACK)_JOB_NODELIST$", r"\S+", r"\S+", "stock writes before the other components have nodes"),
    Known(ANY, "scancel", r"^job \S+ mail-(Ended|Failed) (SLURM_JOB_(EXIT_CODE_M|TERM_SIGNAL_M)\w+|arguments)$", r"|9|.*Mixed, MaxSignal \[9\].*",
          r"|0|.*CANCELLED, ExitCode.*", "of an array that was cancelled ours says so"),
    Known(ANY, "hook.sh", r"^job \S+ \w+_slurmd-g3 (\w+_DEVICES|GPU_DEVICE_ORDINAL|SLURM_JOB_GPUS|ZE_AFFINITY_MASK)$", r"[\d,]+", r"\d(,\d)+",
          "of a job with two types of GPU stock names those of one"),
    Known(ANY, r"NumNodes=|NodeList=\w", r"^job \S+ epilog_slurmd-\w+ SLURM_(JOB_)?NODELIST$", r"\w+", r"\S+",
          "a node that leaves the job is told its own name there, or the job's nodes"),
    Known(ANY, r"NumNodes=|NodeList=\w|state=down", r"^sacct ", "", r".*\|RESIZING\|.*|.*\|batch\|.*",
          "stock loses the first record of a job that becomes smaller in the second in which it came"),
    Known(ANY, "hook.sh", r"^job \S+ mail-Began SLURM_(ARRAY_TASK_\w+|JOB_QUEUED_TIME)$", "", r"\w+", "ours tells more of an array"),
    Known(ANY, "state=down|on.prolog", r"^job \S+ epilog_\S+ SLURM_JOB_RESTART_COUNT$", r"\d", r"\d",
          "stock has counted the restart by then when a job is requeued by hand, and not when its node fails; ours always"),
    Known(ANY, "(?i)state=(down|future)|on.prolog", r"^sacct \S+ \S+\.batch$", r".*\|CANCELLED\|(0:0)?\|.*", r".*\|(CANCELLED\|0:15|(RUNNING|SUSPENDED)\|0:0)\|.*",
          "stock closes the record of a script when its node is set down, however it ends, and also if it goes on (--no-kill)"),
    Known(ANY, " -k ", r"^sacct \S+ \S+\.\d+$", r".*\|CANCELLED\|0:0\|.*", r".*\|SUSPENDED\|0:0\|.*",
          "when a suspended job loses a node stock closes the records of steps that go on"),
    Known(ANY, r"scancel .*\.\d", r"^sacct \S+ \S+\.\d+$", r".*\|CANCELLED by 2\d+\|.*", r".*\|CANCELLED by 0\|.*",
          "on stock the step's srun cancels it once more, and is named for it"),
    Known(ANY, "hook.sh", r"^job \S+ prolog_slurmd-\w+ SLURM_(JOB_)?NODELIST$", r"\S+", r"\S+",
          "where a step makes the Prolog run, stock names the nodes of that step, ours those of the job"),
    Known(ANY, SEVERAL, r"^sacct \S+ \S+\+\d+\.", r".*,mem=\w+,.*", r".*,mem=\w+,.*", LAST),
    Known(ANY, r"srun .*(--gpus=0|--gres=none)", r"^sacct \S+ \S+\.\d+$", r".*gres/gpu=.*", r"((?!gres/gpu).)*",
          "stock gives GPUs to a step that wants none, where the job has memory or tasks by GPUs"),
    Known(ANY, "--external-launcher", r"^sacct \S+ \S+\.\d+$", r".*billing=.*", r".*\|\|\|(gres/gpu|mem|node)=.*",
          "such a step takes no CPUs: stock writes those of the job"),
    Known(ANY, "--exclusive", r"^sacct \S+ \S+\.\d+$", r".*\|cpu=0,.*", r".*\|cpu=[1-9].*", "stock counts no CPUs of such a step"),
    Known(ANY, "state=down", r"^sacct \S+ \S+\.(\d+|extern)$", r".*\|CANCELLED\|(0:9)?\|.*", r".*\|(CANCELLED|COMPLETED)\|0:(0|15)\|.*",
          "nobody has told how a step on a lost node has ended"),
    Known(ANY, "--cpus-per-gpu", r"^(step \S+ (CPUs|TRES)|sacct \S+ \S+\.\d+)$", r"\d+|.*cpu=.*", r"\d+|.*cpu=.*",
          "a step that asks for as many CPUs as the job has gets all of its cores on both: stock counts those of its own GPUs"),
    Known("26.05", "topology/", r"^job \S+ Reason$", r"Insufficient_resources_in_topology_unit|No_suitable_topology_unit\w+", WAITS,
          "nodes are busy: 26.05 has these words for it when it came as far as to the switches"),
    Known("26.05", "topology/", r"^job \S+ Reason$", "Insufficient_resources_in_topology_unit", r"No_suitable_topology_unit\w+",
          "no block has room: 26.05 has other words where one had enough nodes, and too few CPUs"),
    Known(ANY, "scontrol show step", "^command (err|out)$", "(Job step .* not found|.*Invalid job id specified)?",
          "(Job step .* not found|.*Invalid job id specified)?",
          "a controller without any job says the first, one with a record of a refused submission the second"),
    Known(ANY, "State=DOWN", r"^job \S+ ExitCode$", "0:1", "0:0", "it was requeued: stock still hears how its script ended", "PENDING"),
    Known(ANY, "sacct .* -R ", "^command out$", ANY, r".*\|PENDING.*", "stock tells the accounts why a job waits only when it starts"),
    Known(ANY, "tresbillingweights=", r"^(partition \S+ |node \S+ Cfg)TRES$", r"\S+", r"\S+", "stock reckons their billing again at a reconfigure"),
    Known(ANY, r"nodename=\w+ gres=$", r"^node \S+ GresUsed$", "", r"gpu:\S+", "ours names what the node's daemon has found"),
    Known(ANY, PARTS, r"^job \S+ Reason$", "BadConstraints", f"{WAITS}|Licenses|{LIMIT}",
          "one of its partitions has no such nodes, another is busy or a limit holds there: stock tells of the first", "UNPLACED"),
    Known(ANY, "-o /proc/nosuch", r"^sacct \S+ \S+\.\d+$", r".*\|CANCELLED by \d+\|\|.*", r".*\|CANCELLED by \d+\|0:0\|.*",
          "stock sometimes has no exit code for a step whose output could not be opened"),
    Known(ANY, "scancel .SLURM_JOB_ID", "^command err$", ".*Job step aborted: Waiting.*", ".*Force Terminated.*",
          "srun learns that the step is cancelled before its tasks are dead, or after"),
    Known(ANY, r"partitionname=\w+ nodes=nosuch", "^command err$", ANY, ".*Invalid node name specified.*", "ours says why"),
    Known(ANY, r"create partitionname=\w+$", r"^partition \S+ TRES$", r"\(null\)", r"license/\S+", "a partition without nodes"),
    Known(ANY, r"nodename=\w+,nosuch", r"^node \S+ Comment$", ".+", "", "stock changes the nodes before the unknown one, ours none"),
    Known(ANY, r"(?i)defmemper", r"^job \S+ (MinMemory(CPU|Node)|ReqTRES)$", r"\S*", r"\S*",
          "stock shows the new default when it next looks for nodes", "UNPLACED"),
    Known(ANY, "sacct -a -nP", "^command out$", r".*\|PENDING.*", r".*(j\d+\|PENDING)\n\1.*",
          "tasks that wait with aftercorr have records of their own on both: stock tells the accounts later"),
    Known(ANY, "delete user", "^command (err|out)$", ".*No error|Nothing deleted", "(.*Access/permission denied.*)?",
          "stock does not tell a coordinator that he may not"),
    Known(ANY, r"modify user bob .*MaxJobs", "^command (err|out)$", "(.*Nothing modified)?", "(.*Access/permission denied.*|Modified.*)?",
          "stock does not tell a user that he may not"),
    Known(ANY, r"bob. sacctmgr -i add user .*(qos|wckey)=", "^command (err|out)$", "(.*permission denied.*|.*Nothing added.*)?",
          "(.*permission denied.*|.*Nothing added.*)?", "the user is there, and a coordinator may not give him that: either is told"),
    Known(ANY, "adminlevel=", "^command err$", r".*can add an admin/operator.(\n.*DBD_FINI)?", ".*can add accounts.", "it is refused for two reasons: either is told"),
    Known(ANY, "modify resource .*cluster=", "^command (err|out)$", "(.*Data has not changed.*)?", "(Nothing modified)?", "nothing was there"),
    Known(ANY, ANY, r"^job \S+ Reason$", f"Resources|Priority|None|{KEPT}", KEPT, TURN, "BEHIND"),
    Known(ANY, ANY, r"^job \S+ Reason$", KEPT, "Resources|Priority", TURN, "BEHIND"),
    Known(ANY, "^in .*: srun --immediate ", "^command err$", ".*Requested nodes are busy.*", ".*Unable to create step for job.*",
          "no other step runs: stock calls nodes busy that can never hold this one, ours says what they lack"),
    Known(ANY, "srun ", "^command err$", r"srun: Cancelled pending job step.*", r".*Unable to create step for job.*",
          "the job has no other step, and not what this one wants: on stock it waits for ever"),
    Known(ANY, "srun ", "^command status$", "124", "1", "the same"),
    Known(ANY, "^in .*srun ", "^command err$", ".*(Insufficient GRES|Memory required by task).*", "srun: Cancelled pending job step.*",
          "another step has what this one wants: ours waits for it"),
    Known(ANY, "^in .*srun ", "^command status$", "1", "124", "the same"),
    Known(ANY, r"-q \w+,|QOS=\w+,", r"^job \S+ Priority$", r"\d+", r"\d+", "stock shows the priority of a job's best QOS, ours of the one it is in"),
    Known(ANY, "--time-min", r"^sacct ", r".*\|(01:00|00:[25]9):00\|.*", r".*\|(01:00|00:\d\d):00\|.*", "as its TimeLimit"),
    Known(ANY, "sacctmgr", r"^job \S+ Reason$", r"(QOS|Assoc)\w*(Cpu|Billing|Mem|GRESPer)\w+", "Resources|Priority",
          "it will have more CPUs, or GPUs on a node, than it asked for, and too many: stock finds that out before nodes are free"),
    Known(ANY, "priority/basic", r"^job \S+ Priority$", r"4294\d{6}", r"4294\d{6}", "stock also counts jobs that it refused; the order is compared"),
    Known(ANY, r"NodeList=\w", r"^job \S+ ReqTRES$", r"\S+", r"\S+", "a job that gave nodes back has asked for no more than is left; "
          "stock says so only where their number was named", "^(?!PENDING)"),
    Known(ANY, r" -p \w+,", r"^sacct ", r".*\|FAILED\|.*\|\w+(,\w+)+\|\w+\|\w+\|\w+", r".*\|FAILED\|.*", "the partition of a job that "
          "could not start at once: all that it named, or the first"),
    Known(ANY, "update jobid=", "^command err$", r"Job has already finished.*|.*Invalid job id specified", r"Job has already finished.*|"
          r".*Invalid job id specified", "of a submission that was refused either keeps a record, or none"),
    Known(ANY, "update jobid=", "^command err$", r"Job has already finished for job j\d+", "Invalid job id specified for job ID",
          "the same for salloc and srun: the id has no name on ours, where no job has had it"),
    Known(ANY, r"--mincpus=\d+ .*--mem-per-cpu=", "^command err$", r".*Requested nodes are busy", r".*configuration is not available",
          "no node has that much memory: stock hopes for one"),
    Known(ANY, r"-p learn.*--mem(-per-cpu)?=", r"^job \S+ (CpusPerTres|MemPerTres|MinMemory(TRES|Node|CPU))$", r"\S*", r"\S*",
          "stock shows the memory that comes with GPUs by default, though the job has its own", "PENDING|CANCELLED UNPLACED"),
    Known(ANY, r"(?i)priorityjobfactor=", r"^job \S+ (Priority|Nice)$", r"\d+", r"\d+", "stock reckons priorities again in its next period, so not of a job that has started by then"),
    Known(ANY, r"(?i)priorityjobfactor=", "^queue order$", ".+", ".+", "the same"),
    Known(ANY, "--kill-on-invalid-dep", r"^job \S+ Priority$", "4294967294", r"\d+", "stock ends such a job before it has a priority", "CANCELLED"),
    Known("26.05", r"scontrol update jobid=\S+ QOS=", "^command (err|status)$", "|0", r"j\d+_\S+: Job is no longer pending execution|1",
          "stock gives the QOS to the first record of an array alone, and so has nothing to say of tasks that run"),
    Known(ANY, r"(alice|bob)\$ scontrol update .*TasksPerNode=", r"^job \S+ Num(CPUs|Tasks)$", r"\d+", r"\d+",
          "stock refuses this to a user after it has counted the job anew", "PENDING"),
    Known(ANY, r"sbatch.* -a ", r"^job \S+ AllocTRES$", r"cpu=[^n]+", r"\(null\)", "after a reconfigure stock shows CPUs of tasks that never ran", "CANCELLED"),
    Known(ANY, " -L ", r"^job \S+ Reason$", f"Priority|{KEPT}", "Licenses", TWO),
    Known(ANY, r"jobid=\S+ (Gres|TresPerNode)=", r"^job \S+ Reason$", "Reservation", "Licenses",
          "it lacks licenses, and its partition has no GPUs: stock blames any reservation for the latter"),
    Known(ANY, " -L ", r"^job \S+ Reason$", "Licenses", r"ReqNodeNotAvail,_UnavailableNodes:\S+",
          "it waits for licenses and names a node that is down: stock's two schedulers tell one each", site="bf_licenses"),
    Known(ANY, "--kill-on-invalid-dep", r"^job \S+ StartTime$", "Unknown", TIME, "ours ends it like any job that waits", "CANCELLED"),
    Known(ANY, "MinCPUsNode=", r"^job \S+ Priority$", r"\d{4,}", r"\d{4,}",
          "PriorityWeightTRES after this update: stock weighs the memory of the CPUs as they were, and a running job anew"),
    Known(ANY, "-p learn.*--gpus-per-task", r"^job \S+ CPUs/Task$", "1", "2|4", "stock counts DefCpuPerGPU when it has looked for nodes",
          "PENDING|CANCELLED UNPLACED"),
    Known(ANY, "srun ", "^command err$", r".*Unable to create step.*Unspecified error", r".*Unable to create step.*", "ours says why"),
    Known(ANY, "create reservationname=", "^command err$", r".*(Duplicate reservation name|configuration is not available|nodes are busy)",
          r".*(overlaps with another reservation|nodes are busy)", "it is refused for two reasons: either is told"),
    Known(ANY, "^set |reconf|^restart slurmctld", r"^node \S+ Arch$", "", "x86_64", "stock forgets it until the node registers again"),
    Known(ANY, "--thread-spec=", r"^job \S+ on (b[12]|g[12]) CPUs$", r"1[024]", "16", "in CPU_IDs stock leaves out the cores that have such threads"),
    Known(ANY, "stay.sh", "^command err$", r"srun: error: Unable to create step.*", r"srun: error: Unable to create step.*",
          "a step that may not wait lacks two things, or one for good: either is told"),
    Known(ANY, r"scontrol update jobid=\S+ (Gres|TresPer\w+)=", "^command status$", "0", "1",
          "stock has forgotten the text when it comes to the tasks that run"),
    Known(ANY, "allowedpartitions=", "^command err$", ".*Problem using reservation", ".*Access denied to requested reservation",
          "the reservation is for another partition"),
    Known(ANY, "--deadline=", r"^sacct ", r".*\|00:19:00\|.*", r".*\|00:20:00\|.*", "as its TimeLimit"),
    Known(ANY, "srun .* -i ", r"^sacct \S+ \S+\.\d+$", r"\S+\|CANCELLED by \d+\|\|.*", r"\S+\|CANCELLED by \d+\|0:0\|.*",
          "stock has no exit code for a step that srun gave up before its tasks began"),
    Known(ANY, r"jobid=\S+ NodeList=\w", r"^sacct ", r"(\S+\|){5}(?!(billing[^|]+)\|\2\|)billing[^|]+\|billing[^|]+(\|\w+){5}",
          r"(\S+\|){5}(billing[^|]+)\|\2(\|\w+){5}",
          "a job that was made smaller has asked for what it has: stock's scontrol says so, its sacct has the first request"),
    Known(ANY, r"NodeList=\w", r"^sacct ", r"\S+\|\S+\|RESIZING\|.*", "", "stock also records a job as resized that keeps all its nodes"),
    Known(ANY, "--deadline=", r"^job \S+ TimeLimit$", "00:19:00", "00:20:00", "the minutes up to a deadline: a second has passed, or not"),
    Known(ANY, r"--time-min", r"^job \S+ TimeLimit$", "01:00:00", r"00:\d\d:00", "where minutes of resources are limited stock "
          "starts such a job for its least time, and gives it the most; ours what the limit leaves"),
    Known(ANY, "OverSubscribe=FORCE", r"^job \S+ OverSubscribe$", "YES", "OK", "until stock has looked for nodes", "PENDING"),
    Known(ANY, r"-p learn.*a100:\d,(gpu:)?v100", r"^sacct \S+ j\d+$", r"(\S+\|){5}[^|]*mem=1000M.*", r"(\S+\|){5}[^|]*mem=2000M.*",
          "in what a job has asked for stock counts the memory of one type of GPU"),
    Known(ANY, r"-p learn.*a100:\d,(gpu:)?v100", r"^sacct \S+ j\d+$", r".*\|(PENDING|CANCELLED).*", r".*\|(PENDING|CANCELLED).*",
          "stock counts the memory of one type of GPU"),
    Known(ANY, r"--gpus-per-task=\w+:\d.*--cpus-per-gpu", r"^job \S+ CPUs/Task$", "2", r"\d+",
          "with a type stock shows the partition's CPUs of a GPU, and gives those that were asked for"),
    Known(ANY, r"scontrol (u?hold|update jobid)", "^command err$", r".*j\d+_\S+: Job has already finished.*",
          r".*j\d+_\S+: Job has already finished.*",
          "stock has forgotten which tasks were cancelled while they waited"),
    Known(ANY, r"sbatch.* -a \S+%|ArrayTaskThrottle=", r"^job \S+ Reason$", "JobArrayTaskLimit", r"(QOS|Assoc|Max)\w+", TWO),
    Known(ANY, "sacctmgr", r"^job \S+ Reason$", r"(QOS|Assoc|Max)\w+", r"(QOS|Assoc|Max)\w+", TWO),
    Known(ANY, "sacctmgr", r"^job \S+ Reason$", "Resources", "BadConstraints",
          "a limit kept stock from looking for nodes when the job came: none will ever do"),
    Known("24.11|26.05", r"nodename=.* state=(drain|fail)", r"^job \S+ Reason$", r"ReqNodeNotAvail,_UnavailableNodes:\S+", r"ReqNodeNotAvail,_UnavailableNodes:\S+",
          "ours also names the nodes that are drained, as 22.05"),
    Known(ANY, r"--gpus-per-task=\w+:\d.*--cpus-per-gpu", r"^job \S+ CPUs/Task$", "1", r"\d+",
          "stock counts the CPUs that come with a task's GPUs only where these have no type; the job has them on both"),
    Known(ANY, r"srun .*--gpus=0", "^command out$", r".*gpus=0:[1-9].*", r"((?!gpus=\d*:[1-9]).)*",
          "where the job has memory by GPUs stock gives them to a step that wants none"),
    Known(ANY, r"modify qos \w+ set Priority=", r"^job \S+ Priority$", r"\d+", r"\d+",
          "stock reckons priorities again in its next period, so not of a job that has started by then"),
    Known(ANY, r"scontrol (u?hold|release) ", "^command err$", r"Job has already finished.*", r"(Invalid job id.*)?",
          "stock keeps a record of some submissions that it refused"),
    Known(ANY, r"scontrol (u?hold|release) jobname=", "^command status$", "1", "0", "the same"),
    Known(ANY, r"scontrol u?hold |StartTime=now", r"^sacct ", r"\S+\|\S+\|PENDING\|.*", "",
          "stock does not always tell the accounts that a job is no longer eligible"),
    Known(ANY, r"--reservation", r"^job \S+ Reason$", "Reservation", "PartitionTimeLimit", TWO),
    Known(ANY, r"(?i)maxcpuspernode=|rootonly=|allowgroups=|allocnodes=|DisableRootJobs=|ReqResv=", r"^job \S+ (NumTasks|ReqTRES)$|^sacct ", r"\S*4294967295\S*", r"\S+",
          "where the first of several partitions is closed to the user, stock shows a number that means none"),
    Known(ANY, r"scancel", r"^job \S+ NumTasks$", "0", "N/A", "of a job that never ran, after a restart", "CANCELLED"),
    Known(ANY, r"-C ", r"^job \S+ Features$", r"\(null\)", r"\S+", "stock forgets what a job asked for that ends without a start", "CANCELLED|FAILED"),
    Known(ANY, r"modify qos \w+ set Priority=", "^queue order$", ".+", ".+", "stock reckons again the priorities of jobs that are not "
          "eligible only in its next period"),
    Known(ANY, "scancel", r"^job \S+ Reason$", "None", WAITS, "it was cancelled before stock had said why it waits", "CANCELLED"),
    Known(ANY, "scancel", r"^job \S+_\d+ LicensesAlloc$", r"\(null\)", r"\S+", "stock forgets them of tasks that had ended when their array is cancelled"),
    Known(ANY, "update reservationname=", "^command err$", r".*because of JobId=j.*", r".*because of JobId=j.*", "several jobs are in the way: either is told"),
    Known(ANY, "sacctmgr", r"^job \S+\+\d+ Reason$", r"(Assoc|QOS)MaxWall\w+", "PartitionTimeLimit", TWO),
    Known(ANY, "SUSPEND,GANG", r"^node \S+ (State|CPUAlloc|AllocTRES)$", r"IDLE|ALLOCATED|MIXED|\d+|cpu=\S+", r"MIXED|ALLOCATED|\d+|(cpu|mem)=\S+",
          "the CPUs of a job that was suspended for another: stock counts them as allocated and calls the node idle, ours as of any suspended job"),
    Known(ANY, "sacctmgr", r"^job \S+ Reason$", r"(QOS|Assoc)\w+", "ReqNodeNotAvail,_Reserved_for_maintenance", TWO),
    Known(ANY, "--reservation", r"^job \S+ Reason$", "Reservation", r"(QOS|Assoc)\w+", TWO),
    Known(ANY, r"sbatch.* -q small", "^command err$", r".*violates accounting/QOS policy.*", r".*(node|partition) configuration (is )?not available.*",
          "a job that may not wait is beyond a limit, and beyond its nodes or partition: either is told"),
    Known(ANY, r"scancel .*\{j\d+_\d+\} \{", r"^sacct \S+ \S+_\[", "", r".*\|CANCELLED by .*", "stock does not tell the accounts of tasks that wait for "
          "their throttle and are cancelled with one that runs"),
    Known(ANY, r"srun (?!.*(gres|gpu|-G))", "^command err$", r".*Invalid generic resource.*", r".*Unable to create step.*",
          "stock refuses any step of a job that has shards of a named type, ours only one that is too large"),
    Known(ANY, "hook.sh", r"^job \S+ mail-Ended SLURM_ARRAY_TASK_\w+$", "", r"\d+", "of an array that never ran ours tells more", "CANCELLED"),
    Known(ANY, FLOATS, r"^node \S+ ReservationName$", r"\w+", "", "stock marks nodes for a time that never comes"),
    Known(ANY, r"sbatch.* -p \w+,", r"^job \S+ Reason$", "None", f"{WAITS}|Licenses|PartitionDown|QOSMaxWall\\w+", "of a job in several partitions stock takes the reason back that it has just "
          "found", "PENDING"),
    Known(ANY, r"sbatch.* -O", r"^sacct \S+ \S+\.\d+$", r".*\|cpu=0,.*", r".*\|cpu=[1-9].*", "stock counts no CPUs of a step with more tasks than CPUs"),
    Known(ANY, r"sbatch.* -G[5-9] -N1 ", "^command err$", ".*Requested nodes are busy", ".*configuration is not available",
          "no node has so many GPUs: stock hopes for one"),
    Known(ANY, r" -a \S+%|(?i:throttle)", r"^job \S+ Ages$", "no|later", "from the first|later", "tasks that wait for their throttle age on ours"),
    Known(ANY, "Licenses=", r"^job \S+ Ages$", "from the first", "no|later", "held because its licenses are gone: no held job ages on ours"),
    Known(ANY, "sacctmgr", r"^job \S+ Ages$", "no|later", "from the first",
          "stock lets a job under limits age from its scheduler's next look on, and none whose QOS or account was taken"),
    Known(ANY, "srun .*-K1", r"^sacct \S+ \S+\.\d+$", r".*\|CANCELLED\|0:15\|.*", r".*\|FAILED\|2:0\|.*",
          "ours notes the exit code for which srun ended the step, stock the signal that it sent to the other tasks"),
    Known(ANY, "srun .*/proc/nosuch", r"^sacct \S+ \S+\.\d+$", r".*\|CANCELLED\|0:53\|.*", r".*\|FAILED\|1:0\|.*",
          "a file of a task cannot be opened: stock notes the number of its error as a signal"),
    Known(ANY, "sacct .* -I ", "^command out$", r"(j\d+\|[^\n]+\n?)*", r"(j\d+\|[^\n]+\n?)*", "of a job with GPUs stock takes their number for that of the CPUs"),
    Known(ANY, "oversubscribe=exclusive", r"^job \S+ Exclusive$", "NO", "NODE", "until stock has looked for nodes", "PENDING"),
    Known(ANY, "(?i)oversubscribe=exclusive", r"^job \S+ Exclusive$", "NODE", "USER",
          "its partition has ExclusiveUser too: stock tells that until it has looked for nodes, ours until the job has them", "PENDING"),
    Known(ANY, "^set |reconf|te nodename=.* state=future|delete nodename", r"^sacct \S+ [^.]+$", r"\S+\|\S+\|CANCELLED\|0:(0|15)\|.*", r"\S+\|\S+\|CANCELLED by \d+\|0:0\|.*",
          "at a reconfigure stock writes the record of a cancelled job again, without who did it"),
    Known(ANY, r"TRES\w*=node=", r"^job \S+ Reason$", "None", r"(QOS|Assoc)\w+Node\w*Limit",
          "its GPUs need more nodes than it may have: stock finds that out only now and then", "PENDING"),
    Known(ANY, "hook.sh", r"^job \S+_\d+ mail-(Ended|Failed) SLURM_JOB_(CPUS_PER_NODE|NUM_NODES)$", r"\S+", "",
          "the mail of a whole array speaks as a task that ended before: ours has forgotten its nodes by then"),
    Known(ANY, "scancel -s USR1 .SLURM_JOB_ID", "^command err$", r"User defined signal 1\n.*", r"srun: error: .*User defined signal 1(\nsrun: warning: .*)?",
          "whether the signal meets the task's shell while it waits for scancel, or later"),
    Known(ANY, r"sbatch.* -p \w+,.* -L .* : ", r"^job \S+\+\d+ AllocTRES$", r"cpu=\S+,license\S+", r"cpu=\S+,license\S+", LAST),
    Known(ANY, r"sbatch.*--reservation=", "^command err$", r".*(Problem using reservation|Requested reservation is invalid)",
          ".*Access denied to requested reservation", "it is refused for two reasons: either is told"),
    Known(ANY, " sbatch ", "^command err$", ".*Immediate execution impossible, insufficient priority" + WARNED,
          r".*configuration is not available(\n.* can not be satisfied)?" + WARNED, "no node will ever do: stock finds first that the job is not the next"),
    Known(ANY, "scontrol suspend", r"^sacct ", "", r"\S+\|\S+\|SUSPENDED\|.*", "stock takes a suspended job for one that is not eligible "
          "after an update, and sacct leaves it out"),
    Known(ANY, r"scontrol update jobid=\S+ (Gres|TresPer\w+)=", "^command err$", r"j\d+_\S+: Job has already finished",
          r".*j\d+_\S+: Job is no longer pending execution.*", "stock has forgotten the text when it comes to the tasks that run"),
    Known(ANY, r"jobid=\S+ CpusPerTres=", r"^job \S+ ReqTRES$|^sacct ", r"\S*cpu=\d+,(gres/gpu=\d+,)?mem=500M,\S+", r"\S+",
          "stock counts the new CPUs, and the memory of one"),
    Known(ANY, r"sbatch.* -c\d+ .*--mem=", "^command err$", r".*CPU count per node can not.*", r".*Memory specification can not.*",
          "some nodes lack the CPUs, all the memory: stock tells what the last one lacks"),
    Known(ANY, r"sbatch.*--reservation=.* -w ", "^command err$", r".*not available\nsbatch: error: Required nodes outside of the reservation",
          r".*not available", "the nodes are outside of the partition, too"),
    Known(ANY, r"sbatch(?!.* -w )", r"^job \S+ Reason$", "Resources|Priority", r"(QOS|Assoc)\w+Node\w*Limit",
          "its GPUs or CPUs need more nodes than it may have: stock finds that out only now and then"),
    Known(ANY, r"modify account .*TRES", "^command out$", r"C = \w+ A = \w+ of \w+\n[^\n]*", r".* U = .*",
          "a limit of resources is set to what it was: stock names the users below for other limits only"),
    Known(ANY, r"modify account .*MaxJobs=.*MaxTRES", "^command out$", r"(C = \w+ A = \w+ (U = \w+|of \w+)\n)+Modified[^\n]*", r".*\nC = \w+ A = \w+\n.*",
          "the same of an account below that has the other limit itself"),
    Known(ANY, r"sbatch(?=.* -a )(?=.*--prefer=)", r"^job \S+ mail-Began SLURM_JOB_CONSTRAINTS$", r"\S+", "",
          "an array's mail is about its waiting tasks: stock tells the features that it has tried for them last"),
    Known(ANY, r"scontrol update jobid=\S+ (Gres|TresPer\w+)=", "^command err$", "", r"j\d+_\S+: Job is no longer pending execution",
          "stock has forgotten the text when it comes to the tasks that run"),
    Known(ANY, r"--time-min", r"^job \S+ Reason$", "None", WAITS, "only its backfill looks at a job that wants more time than "
          "the partition gives, and tells no reason", "PENDING"),
    Known(ANY, r"(?i)partitionname=", r"^job \S+ Reason$", r"JobArrayTaskLimit|(QOS|Assoc)\w+", REFUSED, TWO),
    Known(ANY, r"(?i)partitionname=", r"^job \S+ Reason$", REFUSED, LIMIT, TWO),
    Known(ANY, "-p learn", r"^job \S+ (CpusPerTres|MemPerTres|MinMemoryTRES)$", "", r"\S+",
          "stock shows what comes with GPUs by default only when it has looked for nodes", "UNPLACED"),
    Known(ANY, "-p learn", r"^job \S+ MinMemoryNode$", "0", "", "the same", "UNPLACED"),
    Known(ANY, "requeue|State=DOWN", r"^job \S+ AllocTRES$", r"(cpu|billing)=\S+", r"\(null\)", "a job that had ended shows what it had until it runs again",
          "UNPLACED"),
    Known(ANY, r"--time-min", r"^job \S+ TimeLimit$", r"00:[25]9:00", "01:00:00|00:30:00", "stock's backfill takes a minute from such a job, "
          "its other scheduler does not"),
    Known(ANY, r"(?i)dependency=\w+:\{(j\d+)_", "^command err$", r"\S+: Job dependency problem", r"\S+: Circular job dependency\n.*",
          "ours also refuses the other tasks, which would wait for one that waits for them"),
    Known(ANY, "scancel", r"^job \S+ ArrayTaskId$", "4294967294", ANY,
          "the tasks of an array that were all cancelled, but not by its id alone: stock forgets which they were"),
    Known(ANY, r"singleton.* -H |-H .*singleton| hold ", r"^job \S+ Dependency$", r"\(null\)", r"singleton\(unfulfilled\)",
          "a held job lets others of its name come first: on stock two of them may run together in the end"),
    Known("22.05|24.11", ANY, r"^job \S+ env SLURM_(JOB_EXCLUSIVE|JOB_OVERSUBSCRIBE|OOM_KILL_STEP|STEP_?ID)$", "", ANY, OUR_ENV),
    Known("22.05", ANY, r"^job \S+ env SLURM_(NODE_ALIASES|WORKING_CLUSTER)$", ANY, "", OUR_ENV),
    Known("22.05|24.11", "sbatch", r"^job \S+ env SLURM_(JOB_LICENSES|TRES_PER_TASK)$", "", ANY, OUR_ENV),
    Known("22.05", r"sbatch.* -a \S+%\d", r"^job \S+ ArrayTaskId$", r"\d+", r"\d+%\d+",
          "later releases keep the throttle of the last task in sight"),
    Known("22.05", r"(?i)(allow|deny)(accounts|qos|groups)=", r"^job \S+ Reason$", r"Job's_\S+_not_permitted_to_use_this_partition_\S+|uid_\S+",
          "AccountNotAllowed|QOSNotAllowed", "later releases say it in a word"),
    Known("24.11", r"sbatch.* -a \S+%\d", r"^job \S+ ArrayTaskId$", r"\d+", r"\d+%\d+",
          "it forgets the throttle of the last task when its scheduler has looked at that"),
    Known("22.05|24.11", r"sbatch.* -a ", r"^job \S+ Std(Out|Err)$", r"\S+_\d+\.out", r"\S+_4294967294\.out", "the same"),
    Known(ANY, r"sbatch.* -a \S+%\d", r"^job \S+ Reason$", "JobArrayTaskLimit", "BeginTime", "it waits for both"),
    Known(ANY, r"sbatch.* -d ", r"^job \S+ Dependency$", r"(?=.*\(unfulfilled\))(?=.*\(failed\))\S+", r"\S+\(failed\)",
          "when one of them cannot be met any more, stock looks at the others no longer"),
    Known("22.05", r"sbatch.* -a \S+%\d", r"^job \S+_\d+ Reason$", "JobArrayTaskLimit", "None",
          "why a task waited stays with it while it runs"),
    Known("24.11|26.05", r"sbatch.* -p \w+,.* -a \S+%\d", r"^job \S+_\d+ Reason$", "JobArrayTaskLimit", "None",
          "stock says so now and then of a task in several partitions, and mostly does not; why is not known"),
    Known("22.05", r"sbatch.* -a \S+%\d", r"^sacct \S+ \S+_\d+(\.\w+)?$", "", r"\S+\|\S+\|RUNNING\|.*",
          "it forgets since when such a task was eligible, and sacct leaves it out"),
    Known("24.11", r"sinfo .*User:", "^command out$", r"(?s).*/Unknown/.*", r"(?s).*/root/.*",
          "who set the reason of a node that has none: 24.11 says root until it has had one, ours says so always"),
    Known("22.05", "ArrayTaskThrottle=", "^command (err|status)$", "|0|Job has already finished.*", "1|Requested operation not supported.*",
          "a job that is no array, or one task of it, has no throttle: 22.05 takes the order without effect, later releases refuse it"),
    Known("22.05", r"%b\b", "^command out$", r".*\.%b <==.*", r".*\.\d <==.*", "file names have had %b since 24.11, and ours has it for all"),
    Known("22.05", r"create reservation.*flags=flex", r"^node \S+ State$", "IDLE", r"IDLE\+RESERVED",
          "later releases mark the nodes of such a reservation, too"),
    Known(ANY, r"scontrol update reservationname=", r"^license \S+ Reserved$", "0|2", r"[1-9]\d*",
          "when stock refuses to change a reservation, that loses its licenses; nor does it count those of one that is moved to now"),
    Known(ANY, r"scontrol (u?hold|resume) \{j\d+\}$", "^command err$", "", r"j\d+_\[[\d,-]+\]: Job\S* (has )?already .*",
          "stock has forgotten the tasks that were cancelled before they had a record"),
    Known(ANY, r"jobid=\S+ Deadline=", r"^job \S+ TimeLimit$", "00:30:00", "01:30:00", "stock's backfill leaves its partition's MaxTime in a job with a deadline",
          "PENDING"),
    Known(ANY, r"sbatch.* (-p|--reservation=)\s?\w+,|Partition=\w+,", r"^job \S+ (Priority|MinMemoryCPU|OverSubscribe)$", r"\w+", r"\w+",
          "each of a job's partitions has its priority and defaults; stock shows those of the one it looked at last"),
    Known(ANY, r" -p (\w+,)+learn| -p learn,", r"^job \S+ (CpusPerTres|MemPerTres|MinMemoryTRES)$", r"\S*", r"\S*", "the same of defaults for each GPU"),
    Known(ANY, r"(?=.* -p (\w+,)+learn).*--gpus-per-task", r"^job \S+ CPUs/Task$", "2", "1", "the same where they come to a task's CPUs"),
    Known(ANY, "scancel|--kill-on-invalid-dep", r"^job \S+ Partition$", r"\w+", r"\w+",
          "a job of several partitions that was cancelled before it ran is shown in the partition that was looked at last", "CANCELLED"),
    Known(ANY, PARTS, r"^job \S+ Partition$", r"\w+", r"\w+", "the same where referee.fails_when_idle() has cancelled it", "CANCELLED UNPLACED"),
    Known(ANY, r"sbatch(?!.* (-t|--time)).* -p \w+,", r"^job \S+ TimeLimit$", r"\S+", r"\S+",
          "the same of a job without a time limit: the longest of a partition where it has no default", "PENDING|UNPLACED"),
    Known(ANY, r"sbatch(?!.* (-t|--time)).* -p \w+,", r"^job \S+ TimeLimit$", "365-00:00:00", r"UNLIMITED|[\d:-]+",
          "its first partition has no default time: stock's backfill gives it a year, ours the time of the one where it runs"),
    Known(ANY, r"sbatch(?!.* (-t|--time))(?=.* -a ).* -p \w+,", r"^job \S+_\d+ TimeLimit$", r"[\d:-]+", r"UNLIMITED|[\d:-]+",
          "stock leaves to later tasks the time of the partition where the first has begun", site="DefaultTime=NONE"),
    Known(ANY, r"jobid=\S+ Partition=\w+,", r"^job \S+ TimeLimit$", MAX_TIMES, MAX_TIMES, "a job without a time limit waits in several partitions: "
          "stock shows the MaxTime of the one it looked at last, ours of the first", "UNPLACED", "DefaultTime=NONE"),
    Known(ANY, PARTS, r"^job \S+ Reason$", f"{WAITS}|PartitionDown", f"{WAITS}|PartitionDown",
          "a job waits for something else in each of its partitions; stock tells what it saw last"),
    Known(ANY, r"sbatch.* -p \w+,.* -w ", r"^job \S+ Reason$", "Reservation", KEPT, "its node is reserved, and kept for another job: either is told"),
    Known(ANY, PARTS, r"^job \S+ Reason$", "None|PartitionDown", "BadConstraints",
          "no node of the last partition will do: stock's backfill forgets that until the other scheduler looks again"),
    Known(ANY, r"sbatch.* -p \w+,.*--reservation", r"^job \S+ Reason$", "BadConstraints", WAITS,
          "in one of its partitions the reservation has no nodes, and stock tells what it saw last"),
    Known(ANY, r"sbatch.* -p ", r"^job \S+ Reason$", "ReqNodeNotAvail,_May_be_reserved_for_other_job", "Resources|Priority",
          "its nodes are kept for those who come first in another partition: stock has the words of a reservation for that, too"),
    Known(ANY, ANY, r"^job \S+ NumNodes\?$", r"\d+(-\d+)?", r"\d+(-\d+)?", GUESS),
    Known("24.11|26.05", r"nodename=.* state=(drain|fail|future)|scontrol reboot", r"^job \S+ Reason$",
          r"ReqNodeNotAvail,_May_be_reserved_for_other_job", r"ReqNodeNotAvail,_UnavailableNodes:\S+",
          "ours, as 22.05, also names nodes that are drained"),
    Known("24.11|26.05", r"^kill [a-z]\d", r"^job \S+ Reason$", r"ReqNodeNotAvail,_May_be_reserved_for_other_job", r"ReqNodeNotAvail,_UnavailableNodes:\S+",
          "ours also names nodes that do not respond, stock only those that are DOWN"),
    Known(ANY, r"(?i)partition=|defmempercpu=", r"^job \S+ MinMemoryCPU$", r"\d+M", r"\d+M",
          "stock leaves the default memory as it was until its scheduler looks at the job"),
    Known(ANY, r"state=down", r"^job \S+ AllocTRES$", r"cpu=\S+", r"\(null\)", "a job that lost its node shows what it had until it runs again"),
    Known(ANY, r"scancel|(?i:deadline=)|sbatch (?!.* job\.sh)", r"^job \S+ NumCPUs$", r"\d+", r"\d+", "of a job that never ran, what was planned last",
          "(CANCELLED|DEADLINE|FAILED) UNPLACED"),
    Known(ANY, r"-H |--hold|Priority=0|hold ", r"^job \S+ Dependency$", r"\S+\(unfulfilled\)\S*", r"\(null\)|\S+\((unfulfilled|failed)\)",
          "stock looks once a minute at what a held job waits for, ours at once"),
    Known(ANY, r"sbatch(?=.* -d ).* -L ", r"^job \S+ Dependency$", r"\S+\(unfulfilled\)\S*", r"\(null\)|\S+\((unfulfilled|failed)\)",
          "the same, where it is held because its licenses are gone", "UNLICENSED"),
    Known(ANY, r"scontrol (update jobid|u?hold|release)", r"^job \S+ CPUs/Task$", "1", r"\d+",
          "after any update stock shows the CPUs that were asked for, not those that come with GPUs"),
    Known(ANY, r"--time-min.* :", r"^job \S+\+\d+ TimeLimit$", r"\S+", r"\S+",
          "stock starts such a job with its least time; ours has all that it asked for"),
    Known(ANY, r"--prefer=", r"^job \S+ Features$", r"\S+", r"\S+", "ours shows what was asked for, not what was looked for last", "UNPLACED"),
    Known(ANY, r"sbatch.* :", r"^job \S+\+\d+ Reason$", "Resources", r"Priority|None|Licenses|Partition(TimeLimit|NodeLimit|Config|Down)|Nodes_required_for_job\S*|ReqNodeNotAvail\S*",
          "stock says so of each such job, whoever comes before it, and also where it waits for what another component lacks"),
    Known(ANY, r"sbatch.*--reservation=.* :", r"^job \S+\+\d+ Reason$", "Resources", "Reservation",
          "the reservation has no nodes for all components together: stock looks at each alone, and never starts the job either"),
    Known(ANY, r"sbatch.* :", r"^sacct \S+ [^+]+$", r"\S+\|\S+\|(PENDING|CANCELLED[^|]*)\|.*", "", "stock tells the accounts of a leader that waits "
          "before it knows that it is one"),
    Known(ANY, r"sbatch.* :", r"^sacct \S+ \S+\+0$", "", r"\S+\|\S+\|(PENDING|CANCELLED[^|]*)\|.*", "the same"),
    Known(ANY, "release |^set ", r"^sacct ", "", r"\S+_\[\S*%\d+\]\|\S+\|(PENDING|CANCELLED by \d+)\|.*",
          "tasks that wait for their throttle are no longer eligible on stock after a release or a reconfigure, and sacct leaves them out"),
    Known(ANY, GPUS_UPDATED, r"^sacct \S+ \S+_\[", "", r"\S+_\[\S*%\d+\]\|\S+\|(PENDING|CANCELLED by \d+)\|.*", "when a throttle lets the next "
          "task go, stock tells the accounts before it has dropped that reason: the tasks stay ineligible there until one starts, and sacct leaves them out"),
    Known(ANY, r"jobid=\S+ Requeue=|scontrol top ", r"^sacct \S+ \S+_\[", "", r"\S+_\[\S*%\d+\]\|\S+\|(PENDING|CANCELLED by \d+)\|.*",
          "an update makes stock tell the accounts that tasks which wait for their throttle are not eligible"),
    Known(ANY, r"jobid=\S+ NumNodes=", "^command err$", "Job is no longer pending execution.*", "Requested operation not supported.*",
          "a running job can have neither more nodes nor the tasks that would come with them: either is told"),
    Known(ANY, "delete user", "^command err$", ".*can not remove the default account.*", r".*Job\(s\) active.*",
          "it is refused for two reasons: either is told"),
    Known(ANY, r"nodename=\w+ gres=$", r"^node \S+ AllocTRES$", r"cpu=[^/]+", r"cpu=\S+gres/gpu\S+", "ours goes on showing the GPUs that jobs have"),
    Known(ANY, r"delete partitionname=", r"^job \S+ OverSubscribe$", "NO", "OK", "its partition is gone", "CANCELLED|COMPLET|FAIL|TIMEOUT"),
    Known(ANY, r"\$ sinfo ", "^command out$", r".*(planned|plnd|mix(ed)?-).*", r".*", "for whom nodes are planned changes every moment"),
    Known(ANY, r"\$ sinfo ", "^command out$", r".*", r".*(planned|plnd|mix(ed)?-).*", "the same"),
    Known("22.05|24.11", r"corecnt=", r"^reservation \S+ (CoreIDs|NodeCnt|NodeName|Nodes|TRES)$", ANY, ANY,
          "a number of cores lies on few nodes there, on many in 26.05 and here"),
    Known(ANY, "scontrol suspend|SUSPEND,GANG", r"^job \S+ ExitCode$", "0:9", "0:15", "stock kills a suspended job at once, ours lets it end itself"),
    Known(ANY, r"sbatch", r"^sacct ", r"\S+\|\S+\|FAILED\|1:0\|[^|]*\|[^|]*\|(mem=\d+M\|0)?\|.*", "",
          "stock keeps a record of some submissions that it refused"),
    Known("26.05", r"--test-only -n[2-9]", r"^command out$", r".*using \d+ processors on nodes .*", r".*using \d+ processors on nodes .*",
          "stock answers as if each task had a node of its own, and starts such a job on one"),
    Known(ANY, r"srun .*--gres=none", r"^command out$", r".*cuda=\d.*", r"((?!cuda=\d).)*",
          "where the job has tasks or memory by GPUs stock gives GPUs to a step that wants none"),
    Known(ANY, r"(?i)(allow|deny)(accounts|groups|qos)=", r"^job \S+ Reason$", REFUSED, REFUSED,
          "where a partition refuses a job for several reasons stock tells now the one and now the other"),
    Known(ANY, r"(?i)(allow|deny)accounts=", r"^job \S+ Reason$", "None", "AccountNotAllowed",
          "stock forgets the reason of such a job at any update"),
    Known(ANY, "create partitionname=", "^command err$", r"Error creating the partition: [^\n]*",
          r"Error creating the partition: [^\n]*\nscontrol: error: partition exists already", "ours adds what is wrong"),
    Known("26.05", r"scancel.* --ctld .*\+[1-9]", r"^command err$", "",
          r"scancel: error: .*: Operation not permitted on individual component of heterogeneous job", ALONE),
    Known("26.05", r"scancel.* --ctld .*\+[1-9]", r"^job \S+\+[1-9]\d* JobState$", "CANCELLED", "PENDING", ALONE),
    Known("26.05", r"scancel.* --ctld .*\+[1-9]", r"^job \S+\+[1-9]\d* NumTasks$", "N/A", r"\d+", ALONE),
    Known("26.05", r"scancel.* --ctld .*\+[1-9]", r"^queue order$", r"(.* )?\S+\+0( .*)?", r"(.* )?\S+\+0 \S+\+1( .*)?", ALONE),
    Known(ANY, SEVERAL, r"^job \S+\+\d+ (Alloc)?TRES$", r"cpu=\d+,mem=\w+,node=\d+(,billing=\d+)?(,gres\S+)?",
          r"cpu=\d+,mem=\w+,node=\d+,billing=\d+(,gres\S+)?", LAST),
    Known(ANY, SEVERAL, r"^job \S+\+\d+ (env SLURM_MEM_PER_CPU(_\w+)?|on \S+ Mem)$", r"\d+", r"\d+", LAST),
    Known(ANY, r"in \{j\d+\+\d\}", "^command out$", r".* mem=:(200|250|500) .*", r".* mem=:(200|250|500) .*", LAST),
    Known(ANY, SEVERAL, r"^node \S+ AllocMem$", r"\d+", r"\d+", LAST),
    Known(ANY, SEVERAL, r"^node \S+ AllocTRES$", r"(cpu=\d+,)?mem=\S+", r"(cpu=\d+,)?mem=\S+", LAST),
    Known(ANY, SEVERAL, r"^job \S+\+\d+ env SLURM_JOB_PARTITION_(HET|PACK)_GROUP_\d+$", r"\w+(,\w+)+", r"\w+",
          "stock names all partitions that were asked for, not the one where it runs"),
    Known(ANY, r"Priority=0|u?hold ", r"^sacct ", "", r"\S+\|\S+\|(RUNNING|COMPLETED|FAILED|NODE_FAIL|REQUEUED|PREEMPTED|TIMEOUT|CANCELLED[^|]*)\|.*",
          "a job that runs and is held is no longer eligible on stock, and sacct leaves it out from then on"),
    Known(ANY, r"sbatch.* -p \w+,(?!.* job\.sh)", r"^job \S+ (Partition|NumCPUs)$", r"\w+", r"\w+",
          "the record of a job that could not start at once has what was tried last", "FAILED|CANCELLED"),
    Known(ANY, r"update jobid=\S+ (Req)?NodeList=", r"^job \S+ ResizeTime$", TIME, "", "the job keeps all its nodes: ours notes no new size"),
    Known(ANY, "-q nosuch", r"^job \S+ (QOS|\S+ SLURM_JOB_QOS)$", "", "nosuch", "where QOS are not enforced ours keeps the name of one that is not there"),
    Known(ANY, "modify user .* qos-?=", r"^job \S+ Reason$", LIMIT, "InvalidQOS", TWO),
    Known(ANY, r"--reservation=\w+,", r"^job \S+ (Ages|EligibleTime)$", "from the first|" + TIME, "no|Unknown",
          "none of its reservations has begun: stock takes that into account for a job with a single one alone"),
    Known(ANY, r"--reservation=", "^command err$", ".*not available\nsbatch: error: .*", ".*configuration is not available.*",
          "stock's remark is about the nodes of the reservation that it has looked at last, ours about those of the partition"),
    Known(ANY, r" -p \w+,.*-w \w", r"^job \S+ Reason$", "None", "Requested_nodes_not_in_this_partition",
          "one partition lacks the node and the other refuses the job: stock tells neither"),
    Known(ANY, r"srun (?!.*(gres|gpu(?!-bind)|-G))", "^command err$", ".*Unspecified error.*", ".*Insufficient GRES available in allocation.*",
          "the step has too few nodes for the GPUs that it inherits: ours says so"),
    Known(ANY, r"sbatch.* -O ", r"^sacct \S+ \S+\.\d+$", r".*\|cpu=\d+,.*", r".*\|cpu=[12],.*", "stock counts a CPU for each task of an exact step that overcommits one"),
    Known(ANY, r"sbatch(?=.* -O ).* -c5 ", r"^sacct \S+ \S+\.\d+$", r".*\|cpu=[1-9]\d*[05],.*", r".*\|cpu=[56],.*",
          "and those of -c for each, more than the job has"),
    Known(ANY, "TresPerTask=gres", r"^job \S+ ReqTRES$", r"(?!.*gres).*", r".*gres/gpu=\d+", "stock counts the GPUs of each task only where the job has named its tasks"),
    Known(ANY, "modify .* qos-?=", r"^sacct \S+ [^.]+$", "", r"(\S+\|){2}(PENDING|CANCELLED by \d+)\|([^|]*\|){3}\|.*",
          "stock's sacct no longer lists a job whose QOS was taken away"),
    Known(ANY, r"sbatch (?!.*job\.sh)", "^command err$", ".*Requested nodes are busy" + WARNED,
          ".*Immediate execution impossible, insufficient priority" + WARNED, "it cannot start at once for two reasons: either is told"),
    Known(ANY, r" -p \w+,", r"^job \S+ Exclusive$", "USER|NO", "NO|NODE|USER", "stock shows that of the partition which it has looked at last"),
    Known(ANY, r" -p \w+,", r"^job \S+ Exclusive$", "NODE", "NO", "a job waits, and stock shows the partition which it has looked at last", "PENDING"),
    Known(ANY, "MpiParams=ports=", r"^job \S+ (JOB_GRES|on \w+ (CPUs|Mem))$", r"\(null\)|\d+", "",
          "the job waits for ports: stock shows what it would have of the nodes that it has tried", "UNPLACED"),
    Known(ANY, r"jobid=\S+ Gres=", r"^job \S+ Ages$", "no", "from the first", "it is held because no node has that: stock clears the time at its next start"),
    Known(ANY, PARTS, r"^job \S+ Reason$", "BadConstraints", "None", "it runs: stock still tells why another of its partitions cannot have it", "RUNNING"),
    Known(ANY, r"^in .*--overlap(?!.*(--gres|--gpus|-G))", "^command out$", r".* gpus=\d:1:.*", r".* gpus=\d:[2-4]:.*",
          "the step has the --gpus of its job: stock gives it one on each node but the last, which may be fewer in all"),
    Known(ANY, r"^in .*--gres=gpu:[12]", "^command out$", r"0 on g1 [^\n]* nodes=2:[^\n]* cuda=0.*", r"0 on g1 [^\n]* nodes=2:[^\n]* cuda=2.*",
          "a step takes the GPUs near its job's cores; on stock only in a job of one node", site="gres.conf=(near|links)"),
    Known(ANY, "PriorityWeightTRES", r"^job \S+ Priority$", r"\d+", r"\d+", "an update makes stock weigh what a job has got, ours what it has asked for", "^(?!.*UNPLACED)"),
    Known(ANY, r"scontrol requeue \{j", r"^job \S+ Priority$", r"\d+", r"\d+", "the same, of its last run", "PENDING", site="PriorityWeightTRES"),
    Known(ANY, "conf .*OverSubscribe=(FORCE|YES:3)", r"^node \S+ State$", "MIXED|ALLOCATED", "MIXED|ALLOCATED", "jobs that may share CPUs lie on the same ones, or on others"),
    Known(ANY, "^set .*ExclusiveUser=YES", r"^node \S+ Owner$", "N/A", r"\w+\(\d+\)", "stock gives a node no owner for a job that was suspended before"),
    Known(ANY, "conf NodeName=.* CPUs=4", r"^node \S+ (AllocTRES|CPUAlloc)$", r"(cpu=)?[5-9].*", r"(cpu=)?4.*", "stock counts more CPUs in use than the node has"),
    Known(ANY, r"srun -l .*--pty", "^command out$", ".+", ".+", "srun labels each piece that comes from a terminal, wherever that begins"),
    Known(ANY, r"scancel (\S+\.\d|-s )", r"^job \S+ DerivedExitCode$", r"0:\d+", "0:0", "stock keeps the code of a step of the job's earlier run", "PENDING|COMPLETING"),
    Known(ANY, "prolog_slurmctld", r"^job \S+ held by$", "prolog_slurmctld", "", "ours ends the PrologSlurmctld of a run that is over",
          "CANCELLED|PENDING|COMPLETING|NODE_FAIL"),
    Known(ANY, "DeferBatch", r"^job \S+ env SLURM_(JOB_CPUS_PER_NODE|(JOB_)?NODELIST|JOB_NUM_NODES|NNODES|TASKS_PER_NODE)$", r"\S+", r"1|\w+",
          "the job has become smaller before its script began: stock tells it the nodes that it had"),
    Known(ANY, "power_down|Suspend.sh", r"^node \S+ ActiveFeatures$", "amd,(ib|big)", "amd", "under power saving stock forgets active features when it starts anew"),
    Known(ANY, "Suspend.sh", r"^node \S+ Reason$", "Node unexpectedly rebooted .*", "(x|ResumeTimeout reached) .*", "ours keeps the first reason"),
    Known(ANY, r" -p \w+,", r"^job \S+ Partition$", r"\w+", r"\w+", "of a job that never started either of its partitions is shown", "DEADLINE"),
    Known(ANY, r"^pass \d+ away", r"^job \S+ EligibleTime$", TIME, TIME, "ours counts from the begin of its reservation, stock from when it was back"),
    Known(ANY, r"sbatch.*(\./job\.sh|sleep 900)", r"^job \S+ said$", ".*queued and waiting for resources.*", "(?!.*queued).*",
          "stock queues a job behind any that waits, and starts it with its next round; ours at once, where it delays nobody", "^(?!.*UNPLACED)"),
    Known(ANY, r"sbatch.*\./job\.sh", r"^job \S+ said$", r".*Job allocation \w+ has been revoked.*", ".*has exceeded its time limit.*", "ours has told salloc why", "TIMEOUT"),
    Known(ANY, "MaxMemPerCPU=", r"^job \S+ (MinCPUsNode|CPUs/Task)$", r"\d+", r"\d+", "stock raises these when it looks for nodes, in any of the job's partitions; "
          "ours at submission, or at the start of a job for several", "UNPLACED"),
    Known(ANY, "^kill ", r"^node \S+ Reason$", "", "Not responding .*", "stock forgets since when a node is silent when it starts anew"),
    Known(ANY, r"jobid=\{j\w+\} (QOS|Gres|TresPer\w+)=", "^command (err|status)$", ANY, r".*_\[?[\d,-]+\]?: Job is no longer pending execution.*|1",
          "stock changes one record of an array, and has forgotten the text when it comes to the tasks that run"),
    Known("22.05", "requeue", r"^job \S+ TRES$", r"cpu=\S+", r"cpu=\S+", "stock goes on showing what a requeued job had", "PENDING"),
    Known("22.05", "NumCPUs=", r"^job \S+ TRES$", r"cpu=\d+,mem=\d+M.*", r"cpu=\d+,mem=\d+M.*", "stock leaves the memory as it was until its scheduler looks at the job", "PENDING"),
    Known("22.05", "--mem-per-gpu", r"^job \S+ MinMemoryNode$", "", "0", "the job's memory comes with its GPUs: there is none for a node"),
    Known("22.05|24.11", "scancel", r"^job \S+ output$", r".*CANCELLED AT TIME \*\*\*", ".*DUE to SIGNAL Terminated.*", "our node daemons say why, as those of 25.05 and later"),
    Known(ANY, "StartTime=now$", r"^job \S+ EligibleTime$", TIME, "Unknown", "stock calls a job eligible from then on though it waits for another", "PENDING|CANCELLED"),
    Known(ANY, r"StartTime=now\+|--begin=now\+", r"^job \S+ EligibleTime$", TIME, "Unknown",
          "stock calls a job eligible from its begin time on though its dependency can never be satisfied", "HOPELESS"),
    Known(ANY, "conf .*OverSubscribe=(FORCE|YES:3)", r"^node \S+ (AllocTRES|CPUAlloc)$", r"(cpu=)?\d+(,gres\S+)?", r"(cpu=)?\d+(,gres\S+)?",
          "jobs that may share CPUs lie on the same ones, or on others"),
    Known(ANY, "NumTasks=", r"^job \S+ (NumCPUs|ReqTRES)$", r"(cpu=)?(\d\d|6|9)\b.*", r"(cpu=)?3\b.*",
          "stock asks for a CPU a task then, as ours, but reckons again with -c where the job has GPUs", "PENDING|CANCELLED"),
    Known(ANY, "NumTasks=", r"^sacct \S+ [^.]+$", r"(\S+\|){5}billing=\d\d,[^|]*gres.*", r"(\S+\|){5}billing=\d,[^|]*gres.*", "the same in the accounts"),
    Known(ANY, r"NumNodes=|NodeList=\w|state=down", r"^sacct \S+ \S+\.\w+$", r".*\|RUNNING\|0:0\|.*", r".*\|SUSPENDED\|0:0\|.*",
          "once a job has become smaller, stock's accounts do not suspend its steps with it"),
    Known(ANY, r"NumNodes=|NodeList=\w|state=down", r"^sacct \S+ \S+\.\w+$", r".*\|SUSPENDED\|0:0\|.*", r".*\|RUNNING\|0:0\|.*", "nor resume them"),
    Known(ANY, " -k ", r"^job \S+ output$", "", r"(error: hello\n?)+", "the script lives on a node that its job has lost: ours still gives it messages"),
    Known(ANY, "^conf JobSubmitPlugins=all_partitions", r"^job \S+ (Priority|MinMemoryCPU|OverSubscribe)$", r"\w+", r"\w+",
          "each of a job's partitions has its priority and defaults; stock shows those of the one it looked at last", "PENDING|COMPLETED"),
    Known(ANY, "^(set|conf) .*MaxMemPerCPU=", r"^sacct \S+ \S+ ReqCPUS$", r"\d", r"\d+", "under that limit stock tells the accounts the CPUs of one node, "
          "and all in ReqTRES"),
    Known(ANY, r"srun .*--gres=none \./env", "^command out$", r".*SLURM_STEP_GPUS=.*", r"((?!SLURM_STEP_GPUS=).)*",
          "where the job has tasks or memory by GPUs stock gives GPUs to a step that wants none"),
    Known(ANY, PARTS, r"^job \S+ Reason$", "None", r"uid_\S+", "of a job in several partitions stock takes that reason back", "PENDING"),
    Known(ANY, r"create reservationname=.*tres=gres/gpu=\d nodes=.*weekly", r"^reservation \S+ (CoreCnt|CoreIDs|TRES)$", r"\S+", r"\S+",
          "stock gives it the cores that a later reservation has on that node, ours leaves them out"),
    Known(ANY, r"jobid=\S+ Licenses=", r"^job \S+ AllocTRES$", r"[^/]+(,gres/\S+)?", r"\S+,license/lic=\d+",
          "an update has given a running job a license: ours counts it from its next start on, stock never"),
    Known(ANY, r"sbatch (?!.*job\.sh)", r"^job \S+ StartTime$", TIME, "Unknown", "a program has named no port for its allocation: ours takes it for "
          "one that was withdrawn", "CANCELLED UNPLACED"),
    Known(ANY, "(?i)allow(groups|accounts)=", r"^job \S+ Reason$", r"uid_\S+", r"JobHeld\w+", TWO),
    Known(ANY, r"srun .*-C ?\w", "^command err$", ".*More processors requested than permitted.*", ".*node configuration is not available.*",
          "too few nodes of the job have that feature: stock blames their CPUs"),
    Known(ANY, r"jobid=\S+ (Req)?NodeList=| -w .*-H ", r"^job \S+ Reason$", "BadConstraints", "Requested_nodes_not_in_this_partition", "ours says which constraint"),
    Known(ANY, r"--reservation=\w+,", r"^job \S+ Reason$", "Reservation", "ReqNodeNotAvail,_Reserved_for_maintenance", TWO),
    Known(ANY, r"jobid=\{j\d+_\d+\} TimeLimit=\+", "^command (err|status)$", "0?", ".*Access/permission denied|1", "stock lets the owner of a task add to its time"),
    Known(ANY, "u?hold ", r"^job \S+ Ages$", "from the first|later", "no", "no held job ages on ours; on stock some do", "PENDING"),
    Known(ANY, r"srun (?!.*(gres|gpu(?!-bind)|-G))", "^command err$", ".*Memory required by task is not available.*", ".*Insufficient GRES available in allocation.*",
          "the step has too few nodes for the GPUs that it inherits: ours says so"),
    Known(ANY, r"^in .*srun (?!.*--mem(=|-per-cpu))(?=.*-[Nn]\d).*(-G\d|--gpus=\d|--(ntasks|mem)-per-gpu)", "^command err$",
          ".*(Memory required by task is not available|Unspecified error).*", ".*Insufficient GRES available in allocation.*",
          "the step's nodes have too few GPUs together: stock finds that when it lays out the tasks, and blames memory or nothing"),
    Known(ANY, r"(release |jobid=)\{j\d+\}_|-d aftercorr", r"^job \S+ Reason$", "Resources", "Priority", "another task has come before it: stock goes on telling the old reason", "BEHIND"),
    Known(ANY, "srun .*--gres=none", "^command err$", r".*Invalid generic resource.*", ".*More processors requested.*", "it is refused for two reasons: either is told"),
    Known(ANY, r"(?=.*--gpus-per-task).*--cpus-per-gpu", r"^job \S+ env SLURM_TASKS_PER_NODE$", r"\d\(x\d\)", r"\d(,\d)+", "stock lays a task on a node where the job has no GPU for it"),
    Known(ANY, r"sbatch.* -a \S+%\d", r"^job \S+ Reason$", "JobArrayTaskLimit", "PartitionTimeLimit", TWO),
    Known(ANY, "scancel -", r"^job \S+ Reason$", WAITS, WAITS, "either has looked at the queue once more while scancel went through its list", "CANCELLED"),
    Known(ANY, r"release \{j\d+\}$", "^command err$", r".*_\[[\d,-]+\]: Job has already finished", r".*_\[[\d,-]+\]: Job has already finished",
          "stock has forgotten the tasks that were cancelled before they had a record"),
    Known(ANY, r"^alice.*jobid=\{j\d+_\d+\} TimeLimit=\+", r"^job \S+_\d+ TimeLimit$", r"\S+5:00", r"\S+0:00", "stock has let its owner add to a task's time", "PENDING"),
    Known(ANY, r"sbatch.* -d |(?=.* -H ).* -q |jobid=\S+ (Partition|QOS)=", r"^job \S+ Reason$", "JobHeldAdmin", "JobHeldUser",
          "when a limit or dependency has replaced the reason for a moment, stock forgets that the owner may release the job", "PENDING"),
    Known(ANY, "qos-?=", r"^job \S+ EligibleTime$", TIME, "Unknown", "a job that has lost its QOS is not eligible on ours", "UNPLACED"),
    Known(ANY, "flags=(hourly|daily)", r"^job \S+ (Ages|EligibleTime)$", "later|" + TIME, "from the first|" + TIME,
          "a job that has waited through one repetition of its reservation keeps its age on ours", "PENDING"),
    Known(ANY, r"\.fail", r"^job \S+ ExitCode$", "0:54", "0:0", "stock notes the number of an error as a signal", "COMPLETING|PENDING"),
    Known(ANY, r"nodename=.* state=(drain|fail|down)", r"^job \S+ Reason$", f"Priority|{KEPT}", r"ReqNodeNotAvail,_UnavailableNodes:\S+", TWO, "BEHIND"),
    Known(ANY, "flags=maint", r"^job \S+ Reason$", KEPT, "ReqNodeNotAvail,_Reserved_for_maintenance", TWO),
    Known(ANY, "TimeMin=", r"^job \S+ Reason$", "PartitionTimeLimit", f"BadConstraints|{WAITS}", TWO),
    Known(ANY, "--time-min", r"^job \S+ Reason$", "PartitionTimeLimit", f"{WAITS}|AssocMaxJobsLimit",
          "its least time fits the partition: stock's main scheduler does not count with that"),
    Known(ANY, r" -a \S+%", r"^job \S+ EligibleTime$", "Unknown", TIME, "the tasks have waited for their throttle and for a limit", "CANCELLED UNPLACED"),
    Known(ANY, ANY, r"^job \S+ Reason$", "Resources|Priority", "Resources|Priority",
          "which job is the first that waits: stock's main scheduler counts neither those for kept nodes nor heterogeneous ones", "PASSED"),
    Known(ANY, r"modify qos \w+ set Priority=", r"^job \S+ Reason$", "Resources|Priority", "Resources|Priority",
          "stock reckons the priorities of waiting jobs again in its next period", "BEHIND"),
    Known(ANY, r"sbatch.* -a ", r"^job \S+_\d+ Reason$", LIMIT, "None", "stock tells a running task why the rest of its array waits", "RUNNING"),
    Known(ANY, r"^kill [a-z]\d", r"^sacct \S+ \S+\.batch$", r"\S+\|batch\|CANCELLED\|\|.*", r"\S+\|batch\|CANCELLED\|0:15\|.*",
          "a script that was sent to a dead node: stock never ends its step in the accounts"),
    Known(ANY, "^kill ", r"^job \S+ BatchFlag$", "2", "1", "stock counts a launch that has not reached its node before the job waits again", "COMPLETING|PENDING"),
    Known(ANY, "scontrol suspend", r"^job \S+ Priority$", "0", r"\d+", "stock holds a job that was suspended when it is requeued", "COMPLETING"),
    Known(ANY, "scontrol suspend", r"^job \S+ processes$", r"script@\w+", r"script@\w+\(stopped\)", "on stock a job that was suspended during its Prolog runs", "SUSPENDED"),
    Known(ANY, "ArrayTaskThrottle=", r"^sacct \S+ \S+_\[", r"|\S+\d\]\|\S+\|PENDING\|.*", r"|\S+%1\]\|\S+\|PENDING\|.*", "stock tells the accounts of a new throttle when a task starts"),
    Known(ANY, "^kill ", r"^job \S+ (NodeList|NumNodes)$", r"a\[1-\d\]|[23]", "a1|1", "the order to end waits for the dead node on stock: ours has cleaned the others", "COMPLETING"),
    Known(ANY, "NumNodes=", r"^job \S+ ReqTRES$", r".*gres/gpu=.*", r".*gres/gpu=.*", "stock leaves the sum of the GPUs of all nodes as it was"),
    Known(ANY, "requeue", r"^job \S+ ResizeTime$", TIME, "", "stock goes on showing when the job's last run became smaller"),
    Known(ANY, "^conf .*DefCpuPerGPU=", r"^job \S+ CpusPerTres$", "", r"gpu:\d", "stock shows the default when it has looked for nodes for the job", "PENDING"),
    Known(ANY, r"sbatch (?!.*job\.sh)", "^command err$", ".*(Job violates accounting/QOS policy|Required node not available|Requested reservation is in use).*",
          ".*Requested node configuration is not available", "both refuse: ours names the obstacle that will not go away"),
    Known(ANY, r"sbatch (?!.*job\.sh)", "^command err$", ".*Immediate execution impossible, insufficient priority", ".*Requested reservation is in use",
          "it cannot start at once for two reasons: either is told"),
    Known(ANY, r"sbatch (?!.*job\.sh)(?=.*-p \w+,).*--tmp=", "^command err$", ".*Temporary disk specification.*partition configuration not available now",
          ".*partition configuration not available now", "stock adds what is wrong in another of the job's partitions"),
    Known(ANY, r"sbatch (?!.*job\.sh)", "^command err$", ".*(Requested nodes are busy|Required node not available.*|Requested reservation is in use)",
          ".*(Requested partition configuration not available now|Partition in DOWN state)",
          "both refuse: ours names the partition's time limit or state, stock what it finds on the nodes"),
    Known(ANY, r"reservationname=.* duration\+=10", r"^reservation \S+ Duration$", "00:08:00", r"\d+-.*",
          "of a reservation that was given an end, stock adds to a duration of minus two minutes"),
    Known(ANY, "--external-launcher.*gpu", "^command out$", r".* gpus=\d:: cuda= .*", r".* gpus=\d:\d: cuda=\d.*",
          "such a step has all that its job has on the node: stock hides the GPUs where it names some"),
    Known(ANY, "cancel_reboot", r"^node \S+ ResumeAfterTime$", "None", r"\d.*", "stock forgets the time for an order that it refuses"),
    Known(ANY, "reservationname=.* starttime=", r"^reservation \S+ (Duration|EndTime)$", r"49710-.*|21\d\d-.*", r"365-00:00:00|20\d\d-.*",
          "an unlimited duration overflows on stock when the start moves"),
    Known(ANY, "NumNodes=[34]", r"^job \S+ NumTasks$", "1|2", "3|4", "a job has a task on each node: stock says so only where it works its CPUs out anew"),
    Known(ANY, r"sbatch.* -p \w+,", "^command err$", r".*: Requested partition configuration not available now", r".*: Requested node configuration is not available.*",
          "no node will do: stock holds the job for that in its first partition, and then finds that the second takes no held job"),
    Known(ANY, r"sbatch.* -p \w+,.* --mem(-per-cpu)?=", "^command err$", r".*is not available\nsbatch: error: CPU count per node can not be satisfied",
          r".*is not available(\nsbatch: error: Memory specification can not be satisfied)?", "it lacks memory, and the CPUs that MaxMemPerCPU wants for that: either is told"),
    Known(ANY, r"jobid=\S+ Account=$", "^command (err|status)$", "1|Invalid account.*", "0|", "the job goes back to the default account, as scontrol(1) has it"),
    Known(ANY, r"^(?!.* -n\d).*--mincpus=.* --mem-per-cpu=", r"^job \S+ MinCPUsNode$", r"\d+", r"\d+", "where MaxMemPerCPU raises the CPUs, stock forgets --mincpus"),
    Known(ANY, "^kill ", r"^node \S+ State$", r"IDLE\+COMPLETING", r"MIXED\+COMPLETING\+NOT_RESPONDING",
          "a job has ended on a node whose daemon is dead: ours notices that at once, and " + KEEPS),
    Known(ANY, "scontrol suspend", r"^job \S+ said$", r".*exit 137\n.*task 0: Killed", r".*exit 143\n.*task 0: Terminated", "stock kills a suspended job at once, ours lets it end itself"),
    Known(ANY, r"jobid=\S+ (NumTasks|TresPerTask)=", r"^job \S+ (TresPerJob|env SLURM_GPUS)$", r"\S*\d", r"\S*\d",
          "on both the job gets the GPUs of all its tasks: stock goes on showing the old sum"),
    Known(ANY, r"jobid=\S+ (NumTasks|TresPerTask)=", r"^job \S+ NtasksPerTRES$", r"[1-9]", "",
          "on both the update overrides --ntasks-per-gpu: stock goes on showing it"),
    Known(ANY, " -L |Licenses=", r"^job \S+ Reason$", LIMIT, "Licenses", TWO, "PENDING"),
    Known(ANY, " -L |Licenses=", r"^job \S+ Reason$", "Licenses", LIMIT, "ours names a limit first: licenses that come free would not let it start", "PENDING"),
    Known(ANY, "MaxMemPerNode=", r"^job \S+ Reason$", "MaxMemPerLimit", "QOSMaxCpuPerJobLimit", TWO, "PENDING"),
    Known(ANY, " -H ", r"^job \S+ Reason$", r"Job's_QOS_not_permitted\S+", "JobHeldUser", "the job is held, and its partition refuses its QOS: either is told"),
    Known(ANY, "Priority=0|uhold ", r"^job \S+ Reason$", "JobHeldAdmin", "JobHeldUser",
          "when a limit has replaced the reason for a moment, stock forgets that the owner may release the job", "PENDING"),
    Known(ANY, "^conf .*DefMemPerGPU=", r"^job \S+ (MemPerTres|MinMemoryTRES)$", "", r"gpu:\d+|\d+M",
          "stock shows the default when it has looked for nodes for the job", "PENDING"),
    Known(ANY, "sacctmgr|Gres=gpu", r"^job \S+ Reason$", f"{LIMIT}|None", "BadConstraints", "no node can ever take it: ours has looked already", "PENDING"),
    Known(ANY, r"jobid=\S+ Partition=", r"^job \S+ Reason$", "BadConstraints", "Requested_nodes_not_in_this_partition", "ours says what is bad"),
    Known(ANY, "(?i)allow(accounts|groups)=", r"^job \S+ Reason$", f"Resources|Priority|{KEPT}", r"AccountNotAllowed|uid_\S+",
          "its account or group may not use the partition any more: stock goes on telling what it found before"),
    Known(ANY, r"jobid=\S+ Partition=", r"^job \S+ Reason$", "PartitionTimeLimit", "QOSMaxWallDurationPerJobLimit", TWO),
    Known(ANY, r" -a \S+%", r"^job j\d+(_\d+)? Reason$", "JobArrayTaskLimit", "Priority", "a task has ended, and stock has not come as far as to the next", "BEHIND"),
    Known(ANY, "TimeLimit=UNLIMITED", r"^sacct \S+ [^.]+$", r"(\S+\|){4}\d\d:\d\d:00\|.*", r"(\S+\|){4}UNLIMITED\|.*",
          "stock's accounts keep the time limit that was lifted"),
    Known(ANY, "update reservationname=", r"^reservation \S+ TRES$", r".*license/lic=0", r".*license/lic=[1-9]",
          "after an update stock shows none of the licenses that the reservation still has"),
    Known(ANY, r"scancel -s \w+ \{j\d+\+0", "^command status$", "229", "0", "another component has ended: stock fails for that, ours signals those that run"),
    Known(ANY, r"--reservation=\w+,", r"^sacct \S+ [^.]+$", r".*\|PENDING\|.*", "",
          "none of its reservations has begun: stock calls it eligible, unlike a job that names one"),
    Known(ANY, "(conf|set) .*MaxMemPerCPU=", r"^job \S+ (CPUs/Task|env SLURM_CPUS_PER_TASK)$|^sacct \S+ \S+ ReqCPUS$", "3|6", "4|8",
          "stock gives each task fewer CPUs than -c has asked for when it reckons those for the job's memory"),
    Known(ANY, "scontrol suspend", r"^node \S+ (State|AllocMem|AllocTRES)$", "IDLE|0|", r"MIXED|\d+|mem=\S+", "ours shows the memory that a suspended job keeps",
          site="select/linear"),
    Known(ANY, "State=CLOUD", r"^node \S+ GresUsed$", "", "gpu:0", "the node has no gres and is off: stock shows that once it has registered"),
    Known(ANY, "select/linear", r"^job \S+ Exclusive$", "NODE", "NO", "stock goes on showing the whole nodes of a job's last run", "PENDING"),
    Known(ANY, r"sacctmgr .*(withcoord|dump)", "^command (out|err)$", r".*(\||Coordinator=')sub\b.*", r"((?!\bsub\b).)*",
          "stock goes on naming the coordinator of an account that was deleted"),
    Known("26.05", "--reservation=", r"^job \S+ Reason$", "ReqNodeNotAvail,_Reserved_for_other_reservations", "ReqNodeNotAvail,_Reserved_for_maintenance",
          "another reservation has the nodes of the job's own: ours keeps the words of earlier releases"),
    Known(ANY, "show runawayjobs", "^command out$", ".*NOTE: Runaway jobs.*", ".*No runaway jobs found.*",
          "stock's accounts have missed the end of a job of an earlier round"),
    Known(ANY, "create reservationname=", "^command err$", ".*overlaps with another reservation", ".*Duplicate reservation name",
          "it is refused for two reasons: either is told"),
    Known(ANY, "-t 0:30", "^sacct ", r"(\S+\|){2}RUNNING\|0:0\|.*", r"(\S+\|){2}(TIMEOUT\|0:0|CANCELLED\|0:15)\|.*", "stock looks at time limits every 30 s"),
    Known(ANY, r"jobid=\S+ Licenses=", r"^job \S+ ReqTRES$", r"(?!.*license).*", r".*license/lic=\d",
          "stock leaves the figures as they were where the partition has no room for the job's size", "PENDING"),
    Known(ANY, r"sbatch.* -p \w+,(?!.*job\.sh)", "^command err$", ".*Immediate execution impossible, insufficient priority" + WARNED,
          ".*Requested nodes are busy" + WARNED, "it cannot start at once for another reason in each partition: either is told"),
    Known(ANY, "--kill-on-invalid-dep=yes", r"^job \S+ Reason$", LIMIT, "DependencyNeverSatisfied", "ours tells why the job was cancelled", "CANCELLED"),
    Known(ANY, "reconfigure|^set |^restart slurmctld", r"^job \S+ AllocTRES$", r"billing=\d+", r"\(null\)",
          "stock reads the billing of an earlier run back for a job that has nothing", "UNPLACED"),
    Known(ANY, "NumNodes=1", r"^job \S+ ReqTRES$", r"cpu=1,.*", r"cpu=[23],.*,node=1,.*",
          "stock keeps the figures of the earlier run, which had shrunk; NumCPUs is the same on both", "COMPLETING"),
    Known(ANY, "scontrol notify", "^command err$", ".*already completing or completed", ".*Invalid job id specified",
          "stock keeps a record of some jobs that it has refused"),
    Known(ANY, "delete partitionname=", r"^job \S+ Partition$", "main|short", "shared", "the partition where it has run is gone: stock names another of its list",
          "COMPLETED|FAILED"),
    Known(ANY, " -d ", r"^job \S+ Reason$", "DependencyNeverSatisfied", "Dependency",
          "it was cancelled within two seconds after the job that it waited for: ours has not looked at it again", "CANCELLED"),
    Known(ANY, "sacctmgr", r"^job \S+ Reason$", "JobHeldAdmin", "BadConstraints", "when a limit has replaced the reason for a moment, stock forgets why it holds the job"),
    Known(ANY, r"scontrol top \{j\d+\}(,|$)", "^command (err|status)$", "Job is no longer pending execution.*|1", "|0",
          "the task with the array's id has started: ours takes the id for all tasks, and some still wait"),
    Known(ANY, "scontrol suspend", r"^node \S+ Owner$", "N/A", r"\w+\(\d+\)", "a suspended job with --exclusive=user keeps its node from other users on ours"),
    Known(ANY, "state=down|requeue", r"^job \S+ NumTasks$", r"\d", "N/A", "stock counts a task for each node of the job's earlier run", "CANCELLED UNPLACED"),
    Known(ANY, PARTS, r"^job \S+ Reason$", "PartitionConfig", "Resources", "one of its partitions is too small: ours tells what it waits for in the other"),
    Known(ANY, " -q small", r"^job \S+ Reason$", KEPT, "QOSMaxCpuPerJobLimit", TWO),
    Known(ANY, r"sbatch.* -p \w+,", "^command err$", ".*Task count specification invalid", ".*(Access/permission denied|Invalid user id)",
          "the only partition that takes jobs is closed to the user: ours says so"),
    Known(ANY, "hold jobname=", "^command (err|status)$", r"j\d+_\S+: Job has already finished.*|1", "|0", "stock keeps a record of an array that it has refused"),
    Known(ANY, "sacctmgr", r"^job \S+ Reason$", LIMIT, "Priority", "what it would get is beyond a limit: ours looks for nodes when it is the first", "BEHIND"),
    Known(ANY, r"--gpus-per-task=a100:", r"^job \S+ env SLURM_TASKS_PER_NODE$", r"4,3\(x2\)", r"4\(x2\),2", "stock tells three tasks for the node with two such GPUs"),
    Known(ANY, r"jobid=\S+ Partition=", r"^job \S+ (CPUs/Task|MinMemory(CPU|TRES)|(Cpus|Mem)PerTres)$", r"2|1000M|gres/gpu:\d+|", r"1|\d+M|",
          "it has left a partition with defaults for GPUs: stock goes on showing those", "PENDING|CANCELLED UNPLACED"),
    Known(ANY, r"sbatch.* -H ", r"^job \S+ Reason$", "BadConstraints", "JobHeldUser", "an update has found no nodes for it: stock forgets who holds the job"),
    Known(ANY, " : ", "^command err$", ".*Requested operation not supported on this system", "(?s).*need SchedulerType=sched/backfill",
          "ours says why"),
    Known(ANY, r"(?=.*(-p learn|--cpus-per-gpu))(?=.* -H ).*--mincpus=", r"^job \S+ (Reason|Priority)$", r"Resources|[1-9]\d*", "BadConstraints|0",
          "it wants more CPUs than come with its GPUs, and was not looked at while it was held: stock lets it wait for ever, ours says why", "PENDING"),
    Known(ANY, r"^in .*srun(?!.*(--gres|--gpus|--tres))", "^command out$", r"(\d[^\n]* gpus=1:1: cuda= [^\n]*\n?)+", r"(\d[^\n]* gpus=1:1:\d cuda=\d [^\n]*\n?)+",
          "the step inherits another gres for each task: stock counts the job's GPU for it, and does not give it"),
    Known(ANY, r"sbatch.* -p main,shared(?!.*job\.sh)", r"^job \S+ Priority$", "500", "50",
          "it has started at its submission, in its second partition: stock shows its priority in the first", "RUNNING"),
    Known(ANY, r"(?=.* -p \w+,short )(?=.* (-G|--gpus|--gres)).* --mem", r"^job \S+ (MemPerTres|MinMemoryTRES)$", r"(gpu:)?1200M?", "",
          "stock shows the DefMemPerGPU of a partition, though the job has named its memory"),
    Known(ANY, r"jobid=\S+ Licenses=", r"^sacct \S+ \S+$", r"(?!.*license).*", r".*,license/lic=\d+,.*",
          "an update has given a running job a license: after a start ours tells the accounts, stock never"),
    Known(ANY, r"-a \S+%", r"^job \S+ MinMemoryCPU$", "[1-5]G|3000M", r"\d+M", "MaxMemPerCPU is new: stock shows that when the array's throttle opens", "PENDING"),
    Known(ANY, r"--reservation=res,res2", r"^job \S+ Reason$", "Reservation", "Resources", "its last reservation does not admit it, and it waits "
          "for a node of the first: stock tells the last", "PENDING", "SchedulerType=sched/builtin"),
    Known(ANY, r"^alice\$ scontrol update \S+ QOS=\w+ TimeLimit=", "^command err$", "Access/permission denied.*", "Job violates accounting/QOS policy.*",
          "it is refused for two reasons: either is told"),
    Known(ANY, r"sbatch (?!.*job\.sh).*-p learn .*--mincpus=", "^command err$", ".*Requested nodes are busy", ".*node configuration is not available",
          "its GPUs bring fewer CPUs than --mincpus: both refuse it, and stock blames the load"),
    Known(ANY, " -a ", r"^job \S+_\d+ Reason$", "Reservation", "None", "stock leaves a running task the reason that its array had", "RUNNING"),
    Known(ANY, r" -n\d\d .*--mem=", "^command err$", r".*is not available\nsbatch: error: CPU count per node can not be satisfied", ".*is not available",
          "too few nodes have the CPUs that MaxMemPerCPU adds: stock blames the CPUs, too", site="MaxMemPerCPU="),
    Known(ANY, r"-p main,shared --mem=", "^command err$", ".*Invalid qos specification", ".*Memory required by task is not available",
          "it is refused for two reasons: either is told", site="AllowQos=.*MaxMemPerNode="),
    Known(ANY, r"-p shared,main --mem=", r"^job \S+ Reason$", "MaxMemPerLimit", "PartitionNodeLimit", TWO, "PENDING", "MaxMemPerNode="),
    Known(ANY, r"flags-=flex", r"^job \S+ (Ages|EligibleTime)$", f"from the first|{TIME}", "no|Unknown",
          "it could start before its reservation, and no longer can: stock keeps its age, ours counts it from the reservation's start", "PENDING"),
    Known(ANY, r"update jobid=\{j\d+\} ", "^command err$", r"j\d+_\S+: Access/permission denied", r"j\d+_\S+: Access/permission denied\nj\d+_\S+: Job has already finished",
          "stock has forgotten which tasks were cancelled while they waited"),
    Known(ANY, r"-a 1-3 -H |jobid=\S+ (TresPerNode|Features)=", r"^job \S+ Ages$", "no", "from the first",
          "tasks were released, or are held because no node has that: stock sets their age when its scheduler next comes to them", "PENDING"),
    Known(ANY, r"jobid=\S+ Dependency=", r"^sacct \S+ \S+%\d\]$", "", r".*\|PENDING\|.*",
          "an array got a dependency at its throttle: stock leaves it ineligible in the accounts, ours lists it like any such job"),
    Known(ANY, r"scontrol top \{j\d+\}$", "^command err$", "Job is in held state, pending scheduler release.*", "",
          "some tasks are held: stock looks at the last alone, ours lifts those that are released"),
    Known(ANY, r"-p short --mincpus=12 --kill-on-invalid-dep=yes ", "^command (err|out|status)$", r"|Submitted batch job \S+|0",
          r".*node configuration is not available||1", "MaxCPUsPerNode never allows so many: stock takes a job that has a dependency"),
    Known(ANY, r"^in \S+ srun --gpus=2 ", "^command out$", r".*tasks=8:3\(x2\),2 .* cuda= \S+ \S+ cpus=6:8\(x3\).*", r".*tasks=8:3\(x2\),2 .* cuda= \S+ \S+ cpus=4:8\(x3\).*",
          "three tasks of the step lie on a node where it has no GPU: stock gives each a core, ours a thread"),
    Known(ANY, ANEW, r"^job \S+ Ages$", "no", "from the first",
          "no node will do, so it is held: at a start stock forgets how long it had waited", "PENDING.* UNFIT"),
    Known(ANY, r"sbatch(?!.*job\.sh).*-p learn.* --mem=", r"^job \S+ MinMemoryNode$", r"\d+[MG]", "",
          "it was refused before stock came to its partition's defaults for GPUs, which hide this field on both", "FAILED UNPLACED"),
    Known(ANY, r"^in .* -c\d", "^command err$", r".*conflicts with allocated node count.*(nodes are busy|already completing or completed)",
          r".*conflicts with allocated node count.*More processors requested than permitted",
          "the job has lost a node, and has too few CPUs for the step: stock lets it wait for ever"),
    Known(ANY, r"--reservation=\w+,.* -t ", r"^job \S+ Reason$", "PartitionTimeLimit", "Reservation", TWO),
    Known(ANY, r"jobid=\S+ .*Partition=\w+,", "^command (err|status)$", "Requested partition configuration not available now.*|1", "0?",
          "both have moved the job: stock reports an error if one of the partitions will not have it, ours if none will", site="EnforcePartLimits=ANY"),
    Known(ANY, r"sbatch (?!.*job\.sh)", "^command err$", ".*insufficient priority", ".*partition configuration not available now",
          "it cannot start at once for two reasons: either is told"),
    Known(ANY, r"sbatch (?!.*job\.sh)", "^command err$", ".*partition configuration not available now", ".*violates accounting/QOS policy.*", "the same"),
    Known(ANY, r"srun --jobid=\S+ --overlap (?!.*(--gres|--gpus|-G))", "^command out$", r"(?s)(?!.* gpus=\w*:[2-9]).* gpus=\w*:1:.*", r"(?s).* gpus=\w*:[2-9].*",
          "the job's nodes have unequal numbers of GPUs: stock gives a step that overlaps only some of them"),
    Known(ANY, r"jobid=\S+ MemPerTres=", r"^job \S+ ReqTRES$|^sacct \S+ [^.]+$", r"(?=.*gres/gpu=).*mem=\d+M.*", r"(?=.*gres/gpu=).*mem=\d00M.*",
          "stock goes on counting the memory that the job asked for before that update"),
    Known(ANY, r"srun .*\./task", "^command out$", r"0 on (a1|a2|b1) [^\n]* cpus=(1:2|2:3)\n?", r"0 on (a1|a2|b1) [^\n]* cpus=(2:2|3:3)\n?",
          "the node's CPUs are its sockets: stock tells a step of fewer than it has", site="NodeName=.* CPUs=4"),
    Known(ANY, r"sbatch.* -p \w+,|sacctmgr .*GrpTRES=node=", r"^job \S+ Reason$", r"(QOS|Assoc)GrpNodeLimit", "Resources",
          "it can wait for nodes that its group has already: stock counts new ones", "PENDING"),
    Known(ANY, r"sbatch.* (-G|--gpus|--gres=gpu)", r"^job \S+ Reason$", r"ReqNodeNotAvail,_UnavailableNodes:[ab]\d", KEPT,
          "stock blames a node that is down, though that has no GPUs"),
    Known(ANY, SEVERAL, r"^step \S+\+\d+\.\d+ TRES$", r"cpu=\d+,mem=\w+,node=\d+", r"cpu=\d+,mem=\w+,node=\d+", LAST),
    Known(ANY, r"srun (?=.*--ntasks-per-core=1).*--mem-per-cpu=", r"^sacct \S+ \S+\.\d+$", r".*\|cpu=\d+,mem=\d+M.*", r".*\|cpu=\d+,mem=\d+M.*",
          "stock gives the step memory for idle threads, too, where that is more than its job has"),
    Known(ANY, r"srun .*--ntasks-per-core=1", r"^sacct \S+ \S+\.\d+$", r".*\|cpu=\d*[02468],.*", r".*\|cpu=\d*[13579],.*",
          "the job has an odd number of threads: stock counts one more for its step", site="CR_CPU"),
    Known(ANY, r"jobid=\S+ NumNodes=1$", r"^job \S+ ReqTRES$", r"cpu=1,mem=8G,node=1,.*", r"cpu=1,mem=4G,node=1,.*",
          "stock goes on counting the memory of two nodes"),
    Known(ANY, r"call get_job_steps", "^command out$", r"(?s)(?=.*\.-3 on ).*", r"(?s)(?!.*\.-3 on ).*",
          "stock goes on listing a step that waited, though its srun has given up"),
    Known(ANY, r"jobid=\S+ Partition=short", r"^job \S+ Priority$", r"25\d{4}", r"12\d{4}",
          "under NO_NORMAL_ALL stock weighs the default memory of the job's former partition until its scheduler looks at the job", "UNPLACED"),
    Known(ANY, "^set .*MaxMemPerCPU=800", r"^job \S+ Priority$", r"5\d\d|600", "639",
          "a new MaxMemPerCPU has given the job more CPUs: stock weighs them only after its scheduler has looked at it", "UNPLACED"),
    Known(ANY, "srun --external-launcher .*--gpu-bind=", "^command out$", r"(?s).* gpus=:: cuda= .*", r"(?s).* cuda=\d.*",
          "a launcher has all that its job has on the node: stock hides the GPUs from it when a binding is named"),
    Known(ANY, r"^root# scontrol update jobid=\S+ QOS=\w+ TimeLimit=", "^command (err|status)$", "0?", "Requested partition configuration not available.*|1",
          "its partition denies that QOS: beside a time beyond MaxTime stock does not say so", site="DenyQos="),
    Known(ANY, ANEW, r"^job \S+ AllocTRES$", r"cpu=.*", r"\(null\)", "after a start stock shows resources of a job that never had any",
          "(DEADLINE|TIMEOUT) UNPLACED"),
    Known(ANY, r"sbatch (?=.*--gpus=).* -L ", "^command err$", ".*Licenses currently unavailable", ".*node configuration is not available",
          "its licenses are in use and no nodes will ever do: ours tells the latter"),
    Known(ANY, "--reservation=.* :", r"^job \S+\+\d+ Reason$", "Reservation", "BadConstraints", "the reservation has begun, and no node of it suits a component"),
    Known(ANY, "(?=.* -L ).*--reservation=", r"^job \S+ Reason$", "BadConstraints", "Licenses", TWO),
    Known(ANY, r"--reservation=\w+,", r"^job \S+ Reason$", "Reservation", "Priority", "one of its reservations has begun, and it waits behind others there"),
    Known(ANY, "^set PartitionName=.* MaxMemPerCPU=", r"^job \S+ (CPUs/Task|MinCPUsNode)$", r"[2-9]|\d\d", r"\d",
          "an update makes stock show a running job with the CPUs that the new limit would give it", "RUNNING"),
    Known(ANY, "rootonly=yes", r"^job \S+ Reason$", "PartitionConfig", "None", "an update gives a running job on stock the reason of one that waits", "RUNNING"),
    Known(ANY, "ReqResv=YES", r"^job \S+ Reason$", "PartitionConfig", "ReqNodeNotAvail,_Reserved_for_maintenance",
          "one of its partitions wants a reservation, and the nodes of the other are reserved: either is told"),
    Known(ANY, "--test-only .*--reservation=", "^command err$", "allocation failure: Invalid time specified", ".*node configuration is not available",
          "its reservation has not begun, and cannot hold it: ours tells the latter"),
    Known(ANY, r"sbatch.* -p \w+,.* -w ", r"^job \S+ Reason$", "None", "PartitionDown", "the partition that has its node is down: stock gives no reason"),
    Known(ANY, r"sbatch --test-only.* -p (main,gpu|gpu,short)", "^command err$", r"sbatch: Job ID to start at .* (main|short)", r"sbatch: Job ID to start at .* gpu",
          "stock names the first partition of the list that has such nodes, ours the one where both would start the job"),
    Known(ANY, r"(sbatch|srun|salloc).* -p (\w+,)*learn\b", r"^job \S+ MinMemory(CPU|Node)$", r"(0|\d+M)?", r"(0|\d+M)?",
          "a partition without default memory gives whole nodes; stock shows the default of the partition that it looked at last", "PENDING|UNPLACED"),
    Known(ANY, r"sbatch (?!.*job\.sh).*(--begin=now\+|-d )", "^command err$", r".*Job dependency problem", r"(?s).*Requested node configuration is not available.*",
          "a job that may not wait is early and fits no nodes: stock tells the first, ours what waiting would not cure"),
    Known(ANY, r"sbatch.* -q \w+,", r"^job \S+ Reason$", "QOSMaxWallDurationPerJobLimit", "Resources|Priority",
          "one of its QOS does not allow its time: stock tells that, ours what it waits for in the other"),
    Known(ANY, r"sbatch (?!.*job\.sh)", "^command err$", r".*: Requested partition configuration not available now" + WARNED,
          r".*: Requested node configuration is not available" + WARNED, "no node will do, and its partition does not allow its size or time: either is told",
          site="EnforcePartLimits=ANY"),
    Known(ANY, r"sbatch (?!.*job\.sh).*singleton", r"^job \S+ Dependency$", r"[^,]+", r"\S+,singleton\(unfulfilled\)",
          "ours has refused a job that may not wait before it looked for namesakes", "FAILED"),
    Known(ANY, r"scontrol (u?hold|release) \{j\d+\}_", "^command err$", r"j\d+_\S+: Invalid job id specified", r"ID_\S+: Invalid job id specified",
          "the job was refused: the id has no name on ours, where no job has had it"),
    Known(ANY, r"sbatch.* -d \S+,", r"^job \S+ StartTime$", "Unknown", TIME, "stock's backfill clears the start of a job that it has just cancelled for its dependency",
          "CANCELLED", "kill_invalid_depend"),
    Known(ANY, FLOATS, r"^job \S+ Reason$", r"Nodes_required_for_job\S*", "ReqNodeNotAvail,_Reserved_for_maintenance", TWO),
    Known(ANY, r"sbatch (?!.*job\.sh).*--reservation=", r"^job \S+ EligibleTime$", "Unknown", TIME, "a job that may not wait was refused for a reservation "
          "that is to come", "FAILED"),
    Known(ANY, r"--gpus|-G\d|--tres-per-task", "^command err$", r"(?s).*Requested GRES option unsupported by configured SelectType.*", r"(?s).*error.*",
          "stock refuses these options under select/linear; ours serves them, and refuses the job for something else", site="select/linear"),
    Known(ANY, r"sbatch (?!.*job\.sh).*--mem-per-cpu=", "^command err$", r"(?s).*Requested nodes are busy", r"(?s).*Requested node configuration is not available",
          "no node has that much for all its CPUs: stock finds out only when it would start the job", site="select/linear"),
    Known(ANY, r"--mem=0\b", r"^job \S+ (MinMemoryNode|env SLURM_MEM_PER_NODE)$", r"\d+M?", "0?",
          "under select/linear stock writes the memory of its smallest node into the job; ours shows what it does under cons_tres", site="select/linear"),
    Known(ANY, r"--mem=0 .*--tmp=", "^command err$", r"(?s).*CPU count per node can not be satisfied.*", r"(?s).*Temporary disk specification can not.*",
          "no node has its disk, nor the CPUs that MaxMemPerCPU asks for all memory: either is told", site="MaxMemPerCPU="),
    Known(ANY, r"sbatch (?!.*job\.sh).* -q \w+,", "^command err$", r".*violates accounting/QOS policy.*", r".*Requested reservation is in use",
          "one of its QOS does not allow its time: stock tells that, ours what it would wait for in the other"),
    Known(ANY, rf"{ONE_THREAD}|-B \d:\d:1", r"^node \S+ AllocMem$", r"\d+", r"\d+", "under select/linear stock books memory on the node for threads "
          "that the job leaves unused, and does not give it to the job", site="select/linear"),
    Known(ANY, r"sbatch (?!.*job\.sh)(?=.* -N\d -c\d)(?!.* -n\d).*--mem=", "^command out$", r"(?s).* cpt=\d .*", r"(?s).* cpt=\d\d .*",
          "MaxMemPerCPU brings more CPUs: stock makes further tasks of them, ours gives them to the tasks that were asked for", site="MaxMemPerCPU="),
    Known(ANY, r"sbatch (?!.*job\.sh)(?=.* -N\d -c\d)(?!.* -n\d).*--mem=", r"^sacct \S+ \S+\.0$", r".*\|cpu=\d+,.*", r".*\|cpu=\d+,.*",
          "MaxMemPerCPU brings more CPUs: on stock the step has those that whole tasks fill", site="MaxMemPerCPU="),
    Known(ANY, r"(?=.*--ntasks-per-core=1 ).*--threads-per-core=2|(?=.*--ntasks-per-core=2 ).*--threads-per-core=4", "^command out$", r"(?s).* tasks=\d+:\d\(x\d\) .*",
          r"(?s).* tasks=\d+:\d,\d .*", "stock spreads tasks evenly though a core then has more than --ntasks-per-core", site="ThreadsPerCore=4"),
    Known(ANY, r"sbatch (?!.*job\.sh).*--ntasks-per-core=1", "^command out$", r"(?s).* tasks=4:2\(x2\) .*cpus=\d:3,1.*", r"(?s).* tasks=4:3,1 .*",
          "stock puts two tasks on a node where the job has one CPU", site="CR_CPU"),
    Known(ANY, r"^in .*srun -n(8|16) ", "^command (err|out|status)$", r"0?|(\d+ on .* tasks=(8|16):\d+ .* cpus=[1-7]:\d\n?)+", ".*More processors requested.*|1|",
          "a step with one task for each core of the node: stock runs it on the few CPUs of its job, and refuses one task more or less"),
    Known(ANY, r"^in .*srun -n(8|16) ", r"^sacct \S+ \S+\.\d+$", r".*\|COMPLETED\|0:0\|\|\|cpu=(8|16),gres/gpu=.*", "", "the same"),
    Known(ANY, "scontrol resume", r"^node \S+ State$", "MIXED", "ALLOCATED", "a job was resumed on the cores of another: all CPUs are taken, and stock's sum is not the node's"),
    Known(ANY, "scontrol suspend", r"^node \S+ MCS_label$", "N/A", r"\w+", "when stock starts anew it forgets the label that a suspended job has given its node"),
    Known(ANY, "^set AccountingStorageEnforce=associations$", r"^job \S+ Reason$", LIMIT, "Priority|Resources", "limits hold no more: stock keeps the words of one"),
    Known(ANY, r"jobid=\S+ Deadline=", r"^job \S+ EligibleTime$", "Unknown", TIME, "tasks that waited for their array's throttle have missed their deadline", "DEADLINE"),
    Known(ANY, "# kill -TERM", r"^job \S+ StartTime$", TIME, "Unknown", "it has ended while it waited: stock goes on showing the start that it had expected", "CANCELLED UNPLACED"),
    Known(ANY, "--deadline=", r"^sacct \S+ j\d+$", r".*\|DEADLINE\|[^|]*\|[^|]*\|[^|]*\|billing=[^|]*\|0\|.*", r".*\|DEADLINE\|[^|]*\|[^|]*\|[^|]*\|\|.*",
          "stock books CPUs for a job that has missed its deadline and never had a node"),
)
UNBILLED = "stock does not bill parts of heterogeneous jobs"
IDLE: tuple[Idle, ...] = (
    Idle(r"^sacct \S+ \S+\.(batch|\d+)$", r"\bcpu=\d+|mem=\w+", "where threads are CPUs of their own, stock gives a step more than its job has, or takes idle ones off twice",
         ONE_THREAD + "|--ntasks-per-core=1", site="CR_CPU"),
    Idle("^command err$", r"error: _get_single_usable_gres .*|\n", "more tasks than --gpu-bind=single has room for get the same GPUs; stock calls that an error",
         "single:"),
    Idle(r"^job \S+ output$", r"(^|\n)error: Unable to unlink domain socket .*", "stock's slurmstepd finds its socket removed already", "^pass |^end "),
    Idle(r"^node \S+ Reason$", "(ResumeTimeout reached : )+(?=ResumeTimeout)", "stock adds these words each time"),
    Idle(r"^sacct ", r"(?<=\|)(365-00:00:00|UNLIMITED)(?=\|)", "stock's backfill gives a year to a job without a limit", "DefaultTime=NONE"),
    Idle(r"^job \S+ TresPerTask$", r"^cpu=\d+(?=,|$)", "ours also shows there the CPUs that come with memory", "MaxMemPerCPU="),
    Idle(r"^job \S+ env SLURM_TRES_PER_TASK$", r"^cpu=\d+(?=,|$)",
         "MaxMemPerCPU has raised -c: stock leaves the old number here, and the job's srun ends at the contradiction", r" -c\d.* --mem="),
    Idle(r"^job \S+ ReqTRES$", r"\bmem=[\w.]+,", "stock counts the memory of one type of GPU", r"a100:\d,(gpu:)?v100"),
    Idle(r"^sacct ", r"mem=[\w.]+,(?=node=\d+\|[^|]*\|\d+\|\w+\|\w+\|\w+\|\w+$)", "stock's accounts have the memory of one type of GPU as asked for",
         r"a100:\d,(gpu:)?v100"),
    Idle(r"^node \S+ State$", r"\+BLOCKED", "in a tree stock shows nodes as blocked that it gives to anybody", "conf .*topology/tree"),
    Idle(r"^command err$|^job \S+ said$", r"\nsalloc: Waiting for resource configuration", "the nodes may be ready when salloc first asks",
         "conf PrologFlags"),
    Idle(r"^job \S+ said$", r"\n|s(run|alloc): Licenses currently unavailable", "behind another job stock has not looked at its licenses", " -L "),
    Idle("^command out$", r"\w+\|(?!PENDING)[A-Z][^\n]*|\n", "a job counts as one that waited if it began a second after it came", "sacct .* -s PD"),
    Idle(r"^job \S+ ReqTRES$", r"\b(mem|billing)=[\w.]+,?", "stock reckons these for the new partition when its scheduler looks at the job", "Partition="),
    Idle(r"^job \S+ said$", r"\n|s(run|alloc): (Pending job allocation \w+|job \w+ queued and waiting for resources|job \w+ has been allocated resources)",
         "stock queues a job with a deadline, that one of its partitions refuses, or whose nodes another's queue wants, before it looks for nodes",
         r"--deadline|-p (\w+,|shared)"),
    Idle(r"^job \S+ said$", r"\n|salloc: Job allocation \w+ has been revoked\.|srun: Force Terminated JobId=\w+",
         "a client that gives up may be gone before it hears that its job has ended", r"kill -"),
    Idle(r"^job \S+ said$", r"\n|s(run|alloc): (Partition in DOWN state|Required node not available \(.*?\)|Job is in held state, pending scheduler release)",
         "each tells another of the things that the job waits for", r"partitionname=\w+ state=down|sacctmgr|--deadline"),
    Idle(r"^job \S+ output$", r"(?<=REASON: ).*", "each has its own words for a limit that is used up", "GrpWall|GrpTRESMins|MinsPerJob"),
    Idle("^command err$", r"(?<=_)\[|\](?=:)", THEIRS, "scontrol", OLDER),
    Idle("^command out$", r"DIR/shared/(?=slurm-)", THEIRS, "(?i)stdout", OLDER),
    Idle("^command out$", r"(?m)^\w+\|[^|\n]*\|[^|\n]*\|{20,}$|\n", "26.05 also lists the accounts that the user has not",
         "show account withassoc where user="),
    Idle("^command out$", r"\w+\|\w+\|\|Account has no users|\n", "stock counts users who were deleted", "show problems"),
    Idle(r"^job \S+ (JOB_GRES|on \S+ GRES)$", ":a100", "stock leaves out a type that the node has got since", "^set NodeName=.* Gres="),
    Idle("^command err$", r"\n?sacctmgr: error: Getting response to message type: DBD_FINI", "stock's service may hang up first", "sacctmgr"),
    Idle(r"^sacct \S+ \S+\.", r"mem=0,", "where memory is not counted"),
    Idle("^command err$", r"error: _get_single_usable_gres [^\n]*\n?", "stock's node tells that tasks share a GPU", "srun"),
    Idle(r"^job \S+ JOB_GRES$|^job \S+ on \S+ GRES$", r",?gpu:\w+:0(\(IDX:(N/A)?\))?(?!\w)",
         "stock also names the types of GPU of which a job has none"),
    Idle(r"^job \S+\+\d+ (Alloc)?TRES$", r",billing=\d+", UNBILLED),
    Idle(r"^sacct \S+ \S+\+\d+\.extern$", r"\bbilling=\d+,", UNBILLED),
    Idle(r"^sacct \S+ \S+\+\d+$", r"\b(billing|mem)=\w+,?|(?<=\|)(\d+-)?\d\d:\d\d:\d\d(?=\|)",
         "the same as for the fields of these jobs: memory, bill, time"),
    Idle(r"^job \S+ ReqTRES$", r"\bmem=[\w.]+,", "stock reckons the memory anew only in an update that names it or adds CPUs: "
         "it keeps the sum for the old number of nodes, also when the job runs", r"(?i)numnodes="),
    Idle(r"^sacct \S+ [^.]+$", r"\bmem=[\w.]+,(?=[^|]*(\|[^|]*){6}$)", "the same in the accounts", r"(?i)numnodes="),
    Idle(r"^job \S+ ReqTRES$", r"\bmem=\w+,", "stock leaves the memory there as it was until its scheduler looks at the job",
         r"(?i)(numcpus|reqprocs|numtasks|taskspernode|cpuspertask|mincpusnode|partition|defmempercpu)="),
    Idle(r"^sacct ", r"\bmem=\w+,(?=[^|]*(\|[^|]*){6}$)", "the same in the accounts, of a task that begins before its scheduler has looked again",
         r"(?i)(numcpus|numtasks|taskspernode|cpuspertask|mincpusnode|partition|defmempercpu|defmempernode)="),
    Idle(r"^job \S+ ReqTRES$", r"\bmem=[\w.]+,", "26.05 reckons memory that comes with GPUs", r"sbatch.* (-G|--gpus|--gres|--ntasks-per-gpu)",
         "22.05|24.11"),
    Idle(r"^sacct ", r"\bmem=\w+,(?=[^|]*(\|[^|]*){6}$)", "the same in the accounts", r"sbatch.* (-G|--gpus|--gres|--ntasks-per-gpu)",
         "22.05|24.11"),
    Idle(r"^job \S+ ReqTRES$", r"\bmem=\w+,", "stock leaves the memory that came with the GPUs as they were", GPUS_UPDATED),
    Idle(r"^sacct ", r"\bmem=\w+,(?=[^|]*(\|[^|]*){6}$)", "the same in the accounts", GPUS_UPDATED),
    Idle(r"^sacct ", r"(?<=\|)(high|normal|small)(?=(\|\w+){2}$)", "of a job's several QOS stock tells the one that it has tried last", r" -q \w+,"),
    Idle(r"^sacct ", r"(?<=\|main),main", "ours names a partition once", "-p main,main"),
    Idle(r"^sacct ", r"(?<=\|0:)(9|15)(?=\|)", "stock kills a suspended job at once, ours lets it end itself"),
    Idle("^command out$", r"(?<= )(0|1000M)(?= (N/A|gres/\S+) )", "stock shows DefMemPerGPU only when it has looked for nodes", "-p learn"),
    Idle("^command out$", r"\b(OK|NO)(?=/)", "OverSubscribe is compared job by job, where the table can tell why it differs", "squeue.*OverSubscribe"),
    Idle("^command out$", r"(?<=_GROUP_\d=)(main|short|shared|gpu)(,\w+)*", "stock names all partitions that were asked for, not the one where it runs", r" -p \w+,.* : "),
    Idle("^command out$", r"C = linux A = \w+ U = (alice|carol)\n", "stock also lists a user whose own limit hides the change", "modify account .*TRES"),
    Idle("^command err$", r"error: Not enough gres to bind 2 per task\n?", "stock's node binds by the job's number, not by the step's",
         "srun .*(--gpus-per-task=|--tres-per-task=gres/gpu:|--gres=gpu:)1"),
    Idle(r"^job \S+ output$", r"error: \*\*\* JOB \S+ ON \w+ CANCELLED AT [^\n]*|\n", "stock kills a suspended job at once, ours lets it end itself",
         "scontrol suspend|SUSPEND,GANG"),
    Idle(r"^job \S+ output$", r"error: (_handle_signal_container|.*DUE TO TIME LIMIT).*|\n",
         "when the clock jumps the signal and the limit are due together: either ends the script", "--signal=B:(USR1|CONT)"),
    Idle("^command err$", r"\nsalloc: Nodes \S+ are ready for job", "the job's NodeList is compared by itself"),
    Idle("^command err$", r"s(run|alloc): error: (CPU count per node|Socket, core and/or thread specification) can not be satisfied\n",
         "of a job for several partitions stock tells what the nodes of one lack, though it is refused for the busy nodes of another", PARTS),
    Idle("^command err$", r"\nsbatch: error: (CPU count per node|(Memory|Temporary disk|Socket, core and/or thread) specification) can not be satisfied", "ours says why",
         "--tmp=|--reservation|CR_ONE_TASK_PER_CORE"),
    Idle(r"^job \S+ said$", r"\n|srun: error: a\d: task \d: Terminated", "ours also ends the tasks on the node that was set down", "state=down"),
    Idle(r"^sacct \S+ [^.]+$", r"(?<=\|)billing=[^|]+(?=\|\|)", "stock's accounts keep what a waiting job asked for before an update; "
         "scontrol's ReqTRES is compared", r"jobid=\S+ (NumNodes|Partition|TresPerTask)="),
    Idle(r"^sacct \S+ [^.]+$", r"billing=\d+,(?=[^|]*gres/gpu=[^|]*(\|[^|]*){6}$)", "stock's accounts bill the request of a job for the GPUs "
         "of its old number of nodes; what it has is billed alike", r"jobid=\S+ NumNodes=", site="TRESBillingWeights=.*GRES/gpu"),
    Idle(r"^sacct \S+ [^.]+$", r"gres/gpu=\d+,(?=[^|]*(\|[^|]*){6}$)", "stock's accounts keep the GPUs that a job asked for on its old "
         "number of nodes", r"jobid=\S+ NumNodes="),
    Idle(r"^sacct \S+ [^.]+$", r"(?<=\|\|)\d(?=(\|[\w,]+){4}$)", GUESS, "update jobid=|release |^set |reconfigure"),
    Idle("^command (out|err)$", ":Coordinator='sub'", "stock dumps who coordinates by UsersAreCoords only after a restart of slurmdbd", "(?i)UsersAreCoords"),
    Idle("^command out$", r"((?<=\|cat\|)|(?<=\|true\|))(CANCELLED\|0:53|FAILED\|1:0)", "stock notes the number of an error as a signal", "srun .*/proc/nosuch"),
    Idle(r"^sacct \S+ [^.]+$", r"(?<=\|\|\d\|)[\w,]+", "stock's accounts keep a deleted partition in a waiting job's list; scontrol's is compared",
         "delete partitionname="),
    Idle(r"^job \S+ ReqTRES$|^sacct \S+ [^.]+$", r"mem=\d+M(?=[^|]*((\|[^|]*){6})?$)", "stock goes on showing the default memory of a job's partition that is gone",
         "delete partitionname="),
    Idle(r"^job \S+ said$", r"s(run|alloc): (Insufficient resources in topology unit|No suitable topology unit found[^\n]*|Exceeded maximum node[^\n]*)\n",
         "the nodes are busy: stock tells where its search has ended, also for a job behind others", site="topology/"),
    Idle("^command out$", r"(?<= mem=)\d+(?=:)", "the memory that stock writes into a job with --mem=0 under select/linear", r"--mem=0\b", site="select/linear"),
    Idle("^command err$", r"(?<=bind_type:)threads,|,one_thread(?=\))", "neither node can bind the tasks; stock's words for it have more flags", "--hint=nomultithread"),
)
ORDER: tuple[Order, ...] = (
    Order(r"^job \S+ (JOB_GRES|on \S+ GRES)$", "stock names gres as they were asked for, ours as slurm.conf has them"),
    Order(r"^job \S+ Dependency$", "stock turns the list round whenever it reads its state"),
    Order(r"^job \S+ Partition$|^sacct ", "stock sorts a job's partitions by tier when it has found room for it, ours always"),
)
BETTER: tuple[Better, ...] = (
    Better(ANY, r"^alice\$ scontrol update jobid=\{(j\d+)\} TresPer(?:Task|Node)=gres/gpu:1$", "Access/permission denied", r"\1",
           "stock refuses the owner GPUs for each task beside those for each node", "--gres=gpu:|--gpus-per-task="),
    Better(ANY, r"sbatch -J (\w+) .*--gpus=a100:1,v100:1 ", "node configuration is not available", r"\1",
           "stock refuses GPUs of two types beside DefCpuPerGPU, though a node has room", earlier="DefCpuPerGPU="),
    Better(ANY, r"^alice\$ scontrol update jobid=\{(j\d+)\} (QOS=\w+ )?TimeLimit=\d+$", "Access/permission denied", r"\1",
           "a waiting job may have the longest MaxTime among its partitions; stock goes by one of them", r" -p \w+,"),
    Better(ANY, r"sbatch -J (\w+) (?=.*--reservation=).*-w ", "Required nodes outside of the reservation", r"\1",
           "a job for reserved licenses names a node that is in another reservation now: here it waits for that", earlier="flags=license_only"),
    Better(ANY, r"sbatch -J (\w+) (?=.*(-G|--gpus)).*--spread-job", "Requested node configuration is not available", r"\1",
           "with --spread-job stock finds no way to share out GPUs that do not divide by the nodes"),
    Better(ANY, r"in \{(j\d+)\}: srun -n2 --gpus-per-task", "Unspecified error", r"\1", "stock fails on a step that has fewer tasks than its job has nodes", " -N3 "),
    Better(ANY, r"in \{(j\d+)\}: srun -w \w+ \./task", "Cancelled pending job step", r"\1",
           "a step with -c names one of its job's nodes and is to have all: on stock it waits for ever", r"-w 'a\[1-3\]' -c\d"),
    Better(ANY, r"-J (j\d+) .*(min_cpus=|-n)\d.* -p learn ", "CPU count per node can not", r"\1",
           "a program names more CPUs than DefCpuPerGPU comes to: stock refuses what it grants to sbatch"),
    Better(ANY, r"in \{(j\d+)\S*\}: srun ", "More processors requested|Requested nodes are busy", r"\1",
           "stock takes idle threads off CPUs that are whole cores already, and refuses a job's own tasks", f"(CR_CPU|b1 CPUs=8).*{ONE_THREAD}"),
    Better(ANY, rf"in \{{(j\d+)\S*\}}: srun .*{ONE_THREAD}", "More processors requested|Requested nodes are busy", r"\1", "the same", "b1 CPUs=8"),
    Better(ANY, r"in \{(j\d+)\S*\}: srun (?!.* -n\d).*-c\d", "More processors requested", r"\1",
           "without -n stock makes a task for each thread, and then finds too few cores", "--ntasks-per-core=1"),
    Better(ANY, r"in \{(j\d+)\S*\}: srun (?!.* -n\d).*-c\d.* --ntasks-per-core=1", "More processors requested", r"\1", "the same"),
    Better(ANY, r"in \{(j\d+)\S*\}: srun --immediate .*(-c|-G|--cpus-per-gpu=|--gpus-per-task=|--gres=gpu:)\d.*cpus\.sh", "Requested nodes are busy", r"\1",
           "the job has too few cores near the step's GPUs: stock waits for ever, ours takes its others", "enforce-binding"),
    Better(ANY, r"in \{(j\d+)\S*\}: \S+ -r\d .*(-G|--gpus=)\d", "Requested nodes are busy|Cancelled pending job step", r"\1",
           "stock chooses a step's node for its GPUs before it looks at --relative, and waits for ever"),
    Better(ANY, r"sbatch -J (\w+)(?!.* -N)(?=.* -n(?:[5-9]|\d\d) ).* --spread-job", "Requested partition configuration not available now", r"\1",
           "with more tasks than MaxNodes of the partition stock takes the job for too wide"),
    Better(ANY, r"update jobid=\{(j\d+)\S* (Partition|Account)=", "Resource temporarily unavailable", r"\1",
           "without a database stock answers with the error that its thread has had last"),
    Better("26.05", r"update partitionname=(\w+) (?:\S+ )?((?:allow|deny)?qos)=(high|small)$", "Invalid qos specification",
           r"root# scontrol update partitionname=\1 \2=", "without a database ours takes any name, as 24.11 does"),
    Better(ANY, rf"sbatch -J (\w+) (?=.*--gpus-per-task){LAST_NODE_SHORT}", "Requested node configuration is not available", r"\1",
           "with GPUs for each task the last node may not have fewer tasks on stock"),
    Better(ANY, r"sbatch -J (\w+) (?=.*--spread-job)(?=.*--gpus-per-task).*--ntasks-per-node=[2-9]", "Requested nodes are busy", r"\1",
           "stock never starts a job that is spread and has GPUs for several tasks a node"),
    Better(ANY, r"sbatch -J (\w+) (?=.*--gpus=a100:1,v100:1)(?=.* -n\d).*--mincpus=", "Requested node configuration is not available", r"\1",
           "--mincpus says which nodes will do: stock refuses where it is more than the tasks need"),
    Better(ANY, r"sbatch -J (\w+) (?=.*-w a2 ).*-C '\[ib\*1&big\*1\]'", "Requested node configuration is not available", r"\1",
           "the node that is named has one of the counted features, and a second the other: stock does not count the first"),
    Better(ANY, r"sbatch -J (\w+) (?=.*-m arbitrary)(?=.*(--cpus-per-gpu|--mincpus))", "Requested node configuration is not available", r"\1",
           "the named nodes have these CPUs: stock offers no more than one for each task there"),
    Better(ANY, r"sbatch -J (\w+) ", "Requested GRES option unsupported by configured SelectType", r"\1", "ours serves --gpus under select/linear, too"),
    Better(ANY, r"sbatch -J (\w+) -p short (?=.*-G[3-9])(?=.* -n1\d)", "Requested node configuration is not available", r"\1",
           "stock finds no way to share out so few GPUs among the nodes that MaxCPUsPerNode makes necessary"),
    Better(ANY, r"sbatch -J (\w+) (?=.*-n\d).* -C '\[?\w+\*\d", "Requested nodes are busy", r"\1",
           "stock takes one CPU of each node that has a counted feature, and finds no more for a job that may not wait"),
    Better(ANY, rf"sbatch -J (\w+) (?=.*(-G ?|--gpus=)){LAST_NODE_SHORT}", "Requested node configuration is not available", r"\1",
           "with GPUs for the whole job the last node may not have fewer tasks on stock"),
    Better(ANY, r"in \{(j\d+)\S*\}: \S+ .*--gpus=0", "More processors requested", r"\1",
           "stock refuses a step that wants no GPUs where the job has its CPUs by GPUs"),
    Better(ANY, r"sbatch -J (\w+) (?=.*(--gpus-per-task|--tres-per-task=gres|--ntasks-per-gpu| -n\d+ -G\d)).*--mincpus=", "Requested node configuration is not available", r"\1",
           "--mincpus says which nodes will do: stock refuses where it is more than the tasks that the GPUs allow"),
    Better(ANY, r"sbatch -J (\w+) (?=.* -N\d -G\d)(?=.*--threads-per-core).*--mincpus=", "Requested node configuration is not available", r"\1",
           "the same: beside -N, --threads-per-core makes sbatch count the tasks"),
    Better(ANY, r"sbatch -J (\w+) .*-C '\w+\*\d' .*-n\d\d", "Requested node configuration is not available", r"\1",
           "stock takes the first nodes that have the feature, though only larger ones have room for the tasks"),
    Better(ANY, r"sbatch -J (\w+) -C '\[ib\*1&big\*1\]' -w 'a\[1-3\]'", "Requested node configuration is not available", r"\1",
           "the nodes that it names have the counted features: stock looks for these among the others"),
    Better(ANY, r"in \{(j\d+)\S*\}: \S+ .*--gres=none", "cpus_per_gres also requires", r"\1",
           "stock refuses a step that wants no GPUs where the job has its CPUs by GPUs"),
    Better(ANY, r"sbatch -J (\w+) (?=.* -G1 )(?=.* -n\d).*enforce-binding", "Requested node configuration is not available", r"\1",
           "both give a GPU on each node that a job's CPUs need; stock not where it has asked for a single bound one"),
    Better(ANY, r"sbatch -J (\w+)", "Immediate execution impossible, insufficient priority|Job can not start immediately", r"\1",
           "stock lets nobody start at once behind a job that waits, though that one has no use for the nodes"),
    Better("26.05", r"sbatch -J (\w+) .* : ", "accounting/QOS policy", r"\1",
           "26.05 holds against MinTRESPerJob what a component asks for, not what it will get"),
    Better(ANY, r"in \{(j\d+)\S*\}: \S+ (?!.*(--gres|--gpus|-G))", "Invalid generic resource", r"\1",
           "stock refuses any step of a job that has shards of a named type"),
    Better(ANY, r"sbatch -J (\w+) -p gpu (?=.*-G[3-9])(?=.* -n[34]\d)", "Requested node configuration is not available", r"\1",
           "stock finds no way to share out so few GPUs among the nodes whose CPUs the job needs"),
    Better(ANY, r"sbatch -J (\w+) -p gpu,short(?!.* -t )", "Requested partition configuration not available now", r"\1",
           "with EnforcePartLimits=ALL stock holds the default time of one partition against the limit of another"),
    Better(ANY, r"sbatch -J (\w+) (?=.*a100:\d,(gpu:)?v100)(?=.*(-p learn|--cpus-per-gpu|--ntasks-per-gpu))",
           "Requested node configuration is not available", r"\1", "stock wants the CPUs of the GPUs of both types, and offers those of one"),
    Better(ANY, r"update jobid=\{(j\d+)\S* (\S+ )*NumNodes=", "no longer pending", r"\1",
           "stock does not shrink a job with --ntasks-per-node, since the number of its tasks would change"),
    Better(ANY, r"sbatch -J (\w+) .*-d \w+:\{j\d+\}_\d", "Job dependency problem", r"\1",
           "stock has forgotten which tasks a cancelled array had; ours lets the job wait, and says that it is for ever"),
    Better(ANY, r"sbatch -J (\w+) (?=.*--ntasks-per-socket)(?=.*(--exclusive| -c\d))", "Requested node configuration is not available", r"\1",
           "stock counts the sockets of too few nodes"),
    Better(ANY, r"in \{(j\d+)\S*\}: \S+ .*--overlap", "Memory required by task is not available", r"\1",
           "stock wants free memory for a step that overlaps, where it may not wait"),
    Better(ANY, r"sbatch -J (\w+) (?=.*--ntasks-per-gpu)(?=.*(--gres=disk|--spread-job))", "Requested node configuration is not available", r"\1",
           "stock finds no node for such tasks"),
    Better(ANY, r"sbatch -J (\w+) -p learn (?=.*--gpus-per-node=1 )(?=.*--ntasks-per-node=[3-9])", "Requested node configuration is not available",
           r"\1", "stock offers no more CPUs than come with the GPU by default"),
    Better("26.05", r"sbatch -J (\w+) -p \w+,", "Task count specification invalid", r"\1",
           "where the first of several partitions is closed to the user, stock wants a task for each of 4294967295 nodes"),
    Better(ANY, r"sbatch -J (\w+) .*(-G ?|--gpus=)\S*\d(?=.* --ntasks-per-node)(?!.* (-N|-n|--nodes|--ntasks[= ]))",
           "Requested node configuration is not available|Requested nodes are busy", r"\1", "stock keeps the job to the one node that its tasks fill, though none can hold it"),
    Better(ANY, r"sbatch -J (\w+) .*-G\d -n1 --ntasks-per-node=1 --cpus-per-gpu=", "Requested node configuration is not available", r"\1",
           "the same: ours cannot tell a -n of one node's tasks from what srun sends without -n"),
    Better("24.11|26.05", r"create reservationname=(\w+) (?!.*partitionname=).*(corecnt|tres)=", "Requested nodes are busy",
           r"root# scontrol delete reservationname=\1",
           "stock wants all memory of a node for some of its cores, unless a partition with DefMemPerCPU is named"),
    Better("24.11|26.05", r"create reservationname=(\w+) .*nodecnt=", "Requested nodes are busy", r"root# scontrol delete reservationname=\1",
           "stock reserves no whole nodes of a partition that has MaxCPUsPerNode", earlier=r"(?i)partitionname=main maxcpuspernode=\d"),
    Better(ANY, r"sbatch -J (\w+) (?!.*job\.sh).*-n\d\d", "Requested nodes are busy", r"\1",
           "under FORCE stock finds no row that has room on all nodes; ours counts the jobs of each core", earlier="oversubscribe=force"),
    Better("24.11|26.05", r"create reservationname=(\w+) .*tres(pernode)?=gres/gpu=\d ", "Requested nodes are busy", r"root# scontrol delete reservationname=\1",
           "stock reserves no free GPU of a node that has a job; ours does when idle nodes have too few"),
    Better("22.05|24.11", r"sbatch -J (\w+) .*-L '[^']*\|", "Invalid license specification", r"root# scancel -n \1",
           "a choice of licenses came with 25.05"),
    Better(ANY, r"sbatch -J (\w+) (?!.*job\.sh).*--prefer=", "Requested nodes are busy|Required node not available", r"\1",
           "the nodes that it prefers are busy, reserved or down: stock does not try the others for a job that may not wait"),
    Better(ANY, r"sbatch -J (\w+) -p main,shared (?!.*job\.sh).*--prefer=big", "Requested node configuration is not available", r"\1",
           "the same where they are in the partition that is closed to it", earlier="partitionname=main (allow|deny)"),
    Better(ANY, r"sbatch -J (\w+) (?=.* (-G|--gpus=\w+:)\d -n\d).*--mincpus=", "Requested node configuration is not available", r"\1",
           "--mincpus says which nodes will do: stock refuses where it is more than the tasks of a node need"),
    Better(ANY, r"sbatch -J (\w+) (?!.*job\.sh)(?=.*a100:\d,(gpu:)?v100)(?=.*(-p learn|--cpus-per-gpu))", "Requested nodes are busy", r"\1",
           "stock wants the CPUs of the GPUs of both types and offers those of one, also to a job that may not wait"),
    Better(ANY, r"sbatch -J (\w+) (?=.* -O )(?=.* -c\d)", "Requested nodes are busy", r"\1", "with -O and -c stock finds no node, though all are idle"),
    Better(ANY, r"sbatch -J (\w+)(?=.* -O )(?=.*--gpus-per-task)", "Requested node configuration is not available", r"\1",
           "with -O stock gives a node the GPUs of one task alone"),
    Better(ANY, r"in \{(j\d+)\S*\}: \S+ --overlap (?!.*(--gres|--gpus|-G))", "Insufficient GRES available in allocation", r"\1",
           "stock cannot give a step that overlaps the job's GPUs where its nodes have unequal numbers"),
    Better(ANY, r"^bob\$ sacctmgr -i modify user bob set DefaultAccount=phys", "sacctmgr: No error", "root# sacctmgr -i modify user bob set DefaultAccount=chem",
           "stock does not let a user make an account his default that he has left and joined again"),
    Better(ANY, r"sbatch -J (\w+) -p \w+,\w+ --reservation=", "Requested node configuration is not available", r"\1",
           "with EnforcePartLimits=ALL stock wants the reservation's nodes in each of the job's partitions"),
    Better(ANY, r"in \{(j\d+)\S*\}: srun(?!.* -n\d).* -c\d.* --(gpus|tres)-per-task", "More processors requested", r"\1",
           "without -n stock counts tasks by CPUs and then lacks their GPUs; ours starts as many as have both"),
    Better(ANY, r"in \{(j\d+)\S*\}: srun -N\d .*--(gres=gpu:|gpus-per-node=)\d", "More processors requested", r"\1",
           "the step names GPUs for each of its nodes: stock wants the CPUs of all the job's GPUs there", r"(?=.* (-G|--gpus=)).*--cpus-per-gpu"),
    Better(ANY, r"in \{(j\d+)\S*\}: srun \./task", "More processors requested", r"\1",
           "the job has more tasks than CPUs come with its GPUs, and CPUs for them: stock refuses it its own tasks", r"(?=.*--ntasks-per-node).*--cpus-per-gpu=1"),
    Better(ANY, r"in \{(j\d+)\S*\}: srun -c1 --exact", "More processors requested", r"\1", "stock counts the tasks of a core twice in a job with --ntasks-per-core"),
    Better(ANY, r"sbatch -J (\w+) (?=.*--gpus-per-task=a100:1)(?=.*--cpus-per-gpu=1).* -n(9|1\d)", "Requested node configuration is not available", r"\1",
           "stock does not go on to the node that has GPUs of two types"),
    Better(ANY, r"sbatch -J (\w+) .*-n1 -c\d --ntasks-per-node=[2-9]", "Requested node configuration is not available", r"\1",
           "stock wants a node for as many tasks as it may have, not for the single one"),
    Better(ANY, r"sbatch -J (\w+) (?!.*job\.sh).* -q \w+,", "accounting/QOS policy", r"\1", "stock does not try the next QOS of a job that may not wait"),
    Better(ANY, r"in \{(j\d+)\S*\}: ", "cpus-per-task set by two different environment variables", r"\1",
           "MaxMemPerCPU has raised -c: stock leaves the old number in one variable"),
    Better(ANY, r"sbatch -J (\w+) -p shared(?!.* -t )", "Requested partition configuration not available now", r"\1",
           "with EnforcePartLimits stock refuses a job for a time that it has given it itself"),
    Better(ANY, r"sbatch -J (\w+)(?!.* -t )(?!.* -p (?!main ))", "Requested partition configuration not available now", r"\1",
           "the same in main", r"(?=.*EnforcePartLimits=A).*PartitionName=main (\w+=\S+ )*DefaultTime=NONE"),
    Better(ANY, r"sbatch -J (\w+) -p learn(?!.* --mem(=|-per-cpu))", "Requested partition configuration not available now", r"\1",
           "with EnforcePartLimits stock holds all memory of a node against MaxMemPerNode; the job asks for that of its GPUs"),
    Better(ANY, r"in \{(j\d+)\S*\}: srun .* -G1 ", "Cancelled pending job step", r"\1", "the job has what this step wants, and no other step: on stock it waits for ever"),
    Better(ANY, r"in \{(j\d+)\S*\}: srun (?!.*--mem).*(--gpus-per-task|--gres=gpu)", "Memory required by task is not available", r"\1",
           "the step asks for no memory of its own: stock tells of memory whenever it cannot lay out the tasks"),
    Better(ANY, r"in \{(j\d+)\S*\}: srun (?!.*(--gres|--gpus|-G))", "Insufficient GRES available in allocation", r"\1",
           "the step inherits its job's GPUs, and fits: stock puts tasks on nodes that have too few of them"),
    Better(ANY, r"in \{(j\d+)\S*\}: srun (?!.*(--gres|--gpus-per|-G)).*--gpus=0", "Insufficient GRES available in allocation", r"\1",
           "the same: with --gpus=0 srun still sends the job's GPUs for each task", job=r"(?=.*--cpus-per-gpu=).*--gpus-per-task="),
    Better(ANY, r"sbatch -J (\w+) (?=.*(--gpus-per-task|--ntasks-per-gpu)).*=plane=", "Requested node configuration is not available", r"\1",
           "stock wants room for whole planes on each node"),
    Better(ANY, r"in \{(j\d+)\S*\}: srun (?!.* -n\d)(?=.* -c\d).* -w", "Requested nodes are busy|Cancelled pending job step", r"\1",
           "without -n stock counts a step's tasks by the nodes that it has not named, finds too few of these, and waits for ever"),
    Better(ANY, r"sbatch -J (\w+) (?=.*-p \w+,).*--time-min", "Invalid time-min specification", r"\1",
           "stock's first partition is closed to the job, and it overlooks the MaxTime of those behind that", "ReqResv=YES"),
    Better(ANY, rf"create reservationname=(\w+) .*{FLOATS}", "overlaps with another", r"root# scontrol delete reservationname=\1",
           "a floating reservation never begins: stock allows it over others, too, unless these repeat"),
    Better(ANY, r"in \{(j\d+)\S*\}: srun .*--gpus-per-task=1 --exact", "Unspecified error", r"\1", "the job has these GPUs and their CPUs: stock refuses without a reason"),
    Better(ANY, r"in \{(j\d+)\S*\}: srun .*-n2 (--tres-per-task=gres/gpu:1|--gpus-per-node=1)",
           r"(?s)(?=.*2 processes on 3 nodes).*(Unspecified error|Memory required by task)", r"\1",
           "each node of the job has a GPU and room for a task: stock refuses a step on fewer of them"),
    Better(ANY, r"in \{(j\d+)\S*\}: srun -N2 -n2 --gpus-per-node=1 ", "Memory required by task", r"\1", "the same where -N asks for fewer",
           r"-G6 .*--mem="),
    Better(ANY, r"sbatch -J (\w+) (?!.*job\.sh).*-p \w+,", "Partition in DOWN state", r"\1",
           "one of its partitions is down: stock does not try the next for a job that may not wait", earlier=r"partitionname=\w+ state=down"),
    Better(ANY, r"sbatch -J (\w+) (?!.*job\.sh)-p shared -s ", "Requested nodes are busy", r"\1",
           "stock keeps jobs that share off nodes with jobs that do not, also one that may not wait", earlier=r"-p (main,)?shared (?!.*-s )"),
    Better(ANY, r"sbatch -J (\w+) .*-N2 -G4 -w g1,g3 -n4", "Requested node configuration is not available", r"\1",
           "stock refuses the job, though each of its nodes has the GPUs"),
    Better(ANY, r"\$ timeout \d+ srun --jobid=\{(j\d+)\} --overlap (?!.*(--gres|--gpus|-G))", "Insufficient GRES available in allocation", r"\1",
           "stock cannot give a step that overlaps the job's GPUs where its nodes have unequal numbers"),
    Better(ANY, r"sbatch -J (\w+)(?!.* -t ).* -p main,shared", "Requested partition configuration not available now", r"\1",
           "it has named no time: stock gives it a MaxWall above one partition's MaxTime, and refuses it", r"EnforcePartLimits=ALL.*DefaultTime=NONE MaxTime=40"),
    Better(ANY, r"sbatch -J (\w+) -p short .*gres/disk=\d+ -n\d --mincpus=12", "Requested node configuration is not available", r"\1",
           "beside -n, --mincpus only says which nodes will do: with gres stock holds it against MaxCPUsPerNode"),
    Better(ANY, r"sbatch -J (\w+)(?=.* -O )(?=.* -c\d).* --ntasks-per-node=[2-9]", "Requested node configuration is not available", r"\1",
           "with -O, -c and several tasks a node stock finds no node, however large"),
    Better(ANY, r"sbatch -J (\w+) -p learn (?=.*--gpus-per-task=a100:1)(?=.*--cpus-per-gpu=1).* -n[5-8] ", "Requested node configuration is not available",
           r"\1", "with a type, and fewer CPUs for a GPU than the partition's default, stock puts too few tasks on a node"),
    Better(ANY, r"sbatch -J (\w+) -p main,\w+ .*-N[3-9]", "Requested node configuration is not available", r"\1",
           "both partitions are too small and the first is down: stock queues the job for either alone", earlier="partitionname=main state=down"),
    Better(ANY, r"update jobid=\{(j\d+)\} (TresPerNode|Gres)=\S*gpu:1$", "Invalid generic resource", r"\1",
           "the job has one GPU, on a node: stock takes a job without -N for one that may have no node", r"(?!.* -N).* -G1 "),
    Better(ANY, r"update reservationname=(\w+) duration\+=10$", "Requested nodes are busy", r"root# scontrol update reservationname=\1 duration-=10",
           "a job for several reservations runs in this one: stock takes it for a stranger there", earlier=r"--reservation=\w+,"),
    Better(ANY, r"in \{(j\d+)\S*\}: \S+ -N1 .*--exact", "Requested nodes are busy", r"\1",
           "stock chooses a node that has the CPUs and not the cores, and tries the next when srun asks again", r"-N[2-9] .*--ntasks-per-core=1"),
    Better(ANY, r"sbatch -J (\w+) (?=.*-G3 )(?=.*-N2 ).*--segment=1", "Requested topology configuration is not available", r"\1",
           "stock finds no way to share out GPUs that do not divide by the segments"),
    Better(ANY, r"sbatch -J (\w+) -p shared (?=.*-G2)(?=.* -n\d).* -c\d", "Requested node configuration is not available", r"\1",
           "the tasks need cores far from the GPUs, too: stock offers only the near ones", "gres.conf=near"),
    Better(ANY, r"sbatch -J (\w+) -p learn (?=.*-G2)(?=.* -n\d).*-C '\[amd\*1&intel\*1\]'", "Requested node configuration is not available", r"\1",
           "with counted features stock finds no CPUs beyond those of DefCpuPerGPU"),
    Better(ANY, r"sbatch -J (\w+) .*--reservation=res,res2", "Requested node configuration is not available", r"\1",
           "one of its reservations is still to come, and may change: ours looks at the nodes when that begins", earlier=r"starttime=now\+"),
    Better(ANY, r"scontrol update jobid=\{(j\d+)", "Requested partition configuration not available now", r"\1",
           "one of its partitions has become RootOnly: stock refuses a change that has nothing to do with that", r"-p \w+,", "rootonly=yes"),
    Better(ANY, r"sbatch -J (\w+) .*-w \w+ .*--reservation=", "Required nodes outside of the reservation", r"\1",
           "its node is in its reservation, and in another that overlaps that: ours lets it wait", earlier=r"(?i)create reservation.* flags=\S*overlap"),
    Better(ANY, r"sbatch -J (\w+) (?!.*job\.sh).*-p \w+,", "Requested partition configuration not available now", r"\1",
           "one of its partitions wants a reservation: stock does not try the next for a job that may not wait", "ReqResv=YES"),
    Better(ANY, r"sbatch -J (\w+) (?=.*--reservation=\w+ )(?=.*(-N[2-9]|-w ))", "Requested node configuration is not available", r"\1",
           "another reservation overlaps the job's: ours lets it wait until that one ends", earlier=r"create reservation.* [Ff]lags=\S*(maint|overlap)"),
    Better(ANY, r"in \{(j\d+)\S*\}: srun .*--cpu-bind=\S*_ldom", "Entire node must be allocated", r"\1",
           "the job has too few cores near the step's GPUs: stock lays several tasks on each of them, ours takes its others", "--exclusive.*enforce-binding"),
)
APART: tuple[Apart, ...] = (
    Apart(ANY, "sbatch", "NumNodes", r"\d", r"\d", "of a range that an administrator has set stock gives the least; ours as many as it can, as at a submission",
          updated=r"NumNodes=\d-", lately=r"root# .*NumNodes=\d-"),
    Apart(ANY, r"sbatch.* (--gpus|--gres|-G)", "Priority", r"\d+", r"\d+", "the size of a waiting job: ours counts the CPUs that come with its GPUs "
          "after a reconfigure, stock only if it has found nodes for the job since", r"^set (DefCpuPerGPU|PriorityWeightJobSize)=",
          waited=WAITS, site="DefCpuPerGPU=", more="ours"),
    Apart(ANY, r"sbatch(?!.* -p \w+,).* -q high,normal", "Reason", "Resources", "Priority", "its partition denies its best QOS: stock gives it the "
          "weight of that in a QOS of Priority=0, too, so it passes the jobs that are ahead of it there", site="DenyQos=high"),
    Apart(ANY, " --exclusive", "Priority", r"\d+", r"\d+", "the size of a job of whole nodes: stock counts those that it has tried last, ours those of an empty partition",
          site="PriorityWeightJobSize"),
    Apart(ANY, "sbatch", "NumCPUs", r"\d+", r"\d+", "the update leaves a job with GPUs more CPUs than its tasks take: stock never starts it", "MinCPUsNode=",
          updated="MinCPUsNode=", lately="TresPer|Gres=| -G|--gpus|--gres"),
    Apart(ANY, r"(?=.* min_cpus=).* -O( |$)", "AllocTRES", ".+", ".+", "a program names CPUs and overcommits: stock gives one a node, ours those that were named"),
    Apart(ANY, f"(-wa2,b1|-N[2-9]) --exclusive .*{ONE_THREAD}", r"on \w+ Mem|env SLURM_CPUS_ON_NODE|JobState", r"\d+|PENDING", r"\d+|RUNNING",
          "on whole nodes with unequal cores stock counts twice the CPUs of one, and half those of the other"),
    Apart(ANY, r"^(?!.* -n\d).* -c[3-7] ", r"on \w+ Mem", r"\d+", r"\d+", "the job has whole sockets: stock gives memory for its tasks alone where these fill the node",
          site="CR_Socket"),
    Apart(ANY, "sbatch", "NumCPUs", r"\d+", r"\d+", "stock refuses an owner's TasksPerNode= and gives the job those CPUs all the same",
          lately=r"(alice|bob)\$ scontrol update .*TasksPerNode=", updated="TasksPerNode="),
    Apart(ANY, r"-p short .*-t ", "TimeLimit", "00:30:00", r"[\d:-]+", "an administrator's deadline lets a job pass MaxTime: stock cuts its "
          "time if backfill starts it, and else does not", updated="Deadline="),
    Apart(ANY, "-t UNLIMITED", "TimeLimit", "00:30:00", "02:00:00", "an administrator's deadline lets a job without a limit start: stock's backfill "
          "gives it MaxTime, as ours, and its other scheduler DefaultTime", updated="Deadline="),
    Apart(ANY, " -k ", "JobState", "RUNNING|STOPPED", "FAILED", "the node of its script was set down and has registered again: both kill "
          "the script, and on stock the job keeps its other nodes until its time is over", "reconfigure|^set |^restart |state=resume"),
    Apart(ANY, "-p short|^conf PartitionName=main MaxCPUsPerNode=", "NumCPUs", r"\d+", r"\d+",
          "stock lays tasks on both sockets of a node, far beyond MaxCPUsPerNode; ours on as few as it can", site="CR_Socket",
          more="stock"),
    Apart(ANY, r"(?=.* -N[2-9])(?!.* -n\d)", "NumCPUs", "2", "[4-9]", "stock counts the CPUs of one task for all nodes together", updated="CPUsPerTask=2"),
    Apart(ANY, r"-p [\w,]*learn", "Reason", "MaxMemPerLimit", r"\S+",
          "its memory goes by its GPUs, and its partition has no other default: stock takes it for a whole node's, and never starts it"),
    Apart(ANY, r"(?=.*\*\d)(?=.* -N\d-\d)", "NumNodes", r"\d", r"\d", "beside counted features stock takes the least of a range of nodes, ours the most, as elsewhere"),
    Apart(ANY, "conf SelectType=select/linear", "JOB_GRES", r"(gpu:(\w+:)?\d,?)*", r"(gpu:\w+:\d,?)+", "here a job has the GPUs of its whole nodes"),
    Apart(ANY, r"(?=.*--gpus=\w+:\d,)(?=.*--exclusive)", "AllocTRES", r".*mem=8000M.*", r".*mem=4000M.*",
          "stock charges the memory of a whole node's GPUs once for each type that was named"),
    Apart(ANY, r"-N\d-\d.*=plane=", "env SLURM_JOB_CPUS_PER_NODE", r"\S+,0\S*", r"\S+", "stock leaves the last node of such a job without a CPU"),
    Apart(ANY, "sbatch", "TimeLimit", "00:35:00", "04:10:00", "an administrator has given a waiting job more time than MaxWall of its "
          "association: stock takes that back when it looks at the job's limits again",
          r"jobid=\S+ .*(Partition|QOS|Account)=|sacctmgr -i modify |requeue", updated="TimeLimit=250"),
    Apart(ANY, r"sbatch(?!.* (-t|--time)).* -p shared,main", "TimeLimit", "00:40:00|02:00:00", "00:30:00", "its first partition has no default "
          "time: stock's backfill gives it the MaxTime of the other, its other scheduler and ours the DefaultTime",
          site="PartitionName=shared .*DefaultTime=NONE"),
    Apart(ANY, "^conf PartitionName=.*OverSubscribe=EXCLUSIVE", "Reason", "QOSMaxCpuPerJobLimit", "Resources", "while the nodes are busy stock "
          "counts more CPUs than the node has on which it will start the job", site="SchedulerType=sched/builtin"),
    Apart(ANY, "conf .*DefaultTime=NONE", "Reason|TimeLimit", r"PartitionTimeLimit|0[1-5]:\d\d:00", "None|00:40:00|02:00:00",
          "it has named no time: stock gives it a MaxWall above MaxTime and lets it wait for ever, ours the smaller one"),
    Apart(ANY, r"sbatch(?!.* -t ).* -a ", "Reason", "PartitionTimeLimit", "", "the same of an array, whose tasks all start here", site="DefaultTime=NONE"),
    Apart(ANY, "sbatch", "JobState", "RUNNING", "COMPLETED", "its script ended while slurmctld was away: stock's node tells that later", r" away \{"),
    Apart(ANY, r"(?=.*(-G|--gpus|--gres)).* -w [ab]\d", "JobState", "PENDING", "",
          "it names a node without GPUs: while that is FUTURE stock takes the job, and lets it wait for ever"),
    Apart(ANY, r"(?=.*-C '\w+\*\d').*--sockets-per-node", "JobState", "PENDING", "RUNNING",
          "with a count of features and of sockets stock does not take a node that has a job, and room"),
    Apart(ANY, r" -n\d", "JobState", "PENDING", "RUNNING", "that update leaves the job fewer CPUs than its tasks need: stock never starts it",
          updated="MinCPUsNode="),
    Apart(ANY, r" -a \S+%", "JobState", "PENDING", "CANCELLED", "stock starts the next task while scancel goes through its list, "
          "and the rest of the array is missed", "scancel -"),
    Apart(ANY, r"(?=.*(-per-task=gres|--gpus-per-task))(?=.* -n[357] ).*--ntasks-per-node=[24]", "JobState", "PENDING", "RUNNING",
          "with gres for each task the last node may not have fewer tasks: stock takes the job, and lets it wait for ever"),
    Apart(ANY, "SUSPEND,GANG", "JobState", "SUSPENDED", "PENDING|", "stock gives cores that are in use to a job that cannot preempt, "
          "and suspends it at once; here it waits"),
    Apart(ANY, r"sbatch.* (-n\d\d|-c\d\d|-G[5-9]|-p short -n[5-9])", "JobState", "|FAILED", "PENDING",
          "its CPUs need more nodes than a limit allows: stock says that there are no such nodes, "
          "ours lets it wait for the limit, as any job that asks for too much", waits=r"(Assoc|QOS|Max)[A-Z]"),
    Apart("26.05", " : ", "JobState", "RUNNING|PENDING", "PENDING|", TOGETHER + ", with the jobs that are there: 26.05 lets them pass, "
          "earlier releases and ours do not", limit=True),
    Apart("22.05|24.11", " : ", "JobState", "PENDING", "", TOGETHER + ": 26.05 and ours refuse them, earlier releases let them wait", limit=True),
    Apart(ANY, " -k", "JobState", "RUNNING|SUSPENDED", "FAILED", "its script was on a node that it has lost, and is killed when that comes back: "
          "stock keeps the job without a script", "state=resume|^boot |^pass "),
    Apart(ANY, "--gres=shard:5|--gres=mps:101", "JobState", "PENDING", "", "no GPU has so many parts: stock takes the job, and lets it wait for ever"),
    Apart(ANY, r"(?=.*-t (0:30|5 )).* --signal=B:USR1@(60|400)", "JobState", "RUNNING", "FAILED", "the signal is due at once: stock looks every 30 seconds"),
    Apart(ANY, "-G|--gpus|--gres|--tres-per|--ntasks-per-gpu", r"on \w+ GRES", r"\S+", r"\S+", "stock before 26.11 takes the GPUs with the fewest links first",
          site="gres.conf=links"),
    Apart(ANY, TYPED_UNRESERVED, r"NodeList|on \w+ GRES", r"g\S+", r"g\S+", "stock gives a job that names a type the GPUs of a reservation that names none",
          earlier=UNTYPED_RESERVED),
    Apart(ANY, TYPED_UNRESERVED, "JobState", "RUNNING", "PENDING", "the same", earlier=UNTYPED_RESERVED),
    Apart(ANY, r"(?=.*--reservation).*[av]100", "JobState", "PENDING", "RUNNING", "stock gives a job that names a type none of the GPUs of its own "
          "reservation, where that names none", earlier=UNTYPED_RESERVED),
    Apart(ANY, "sbatch", "NodeList|JobState", r"g\S+|PENDING", r"g\S+|RUNNING", "a MAINT reservation of devices keeps only these here, for their "
          "calibration; stock keeps the node's cores, too", earlier=r"create reservation.* tres(pernode)?=gres/.*flags=\S*maint"),
    Apart(ANY, r" -a \S+%", "JobState", "PENDING", "", "a task that waits for its throttle may age: stock gives it a record of its own, ours "
          "keeps it with the others", r"JobsAccrue\w*=\d"),
    Apart(ANY, ANY, "JobState", "", "CANCELLED|PREEMPTED|NODE_FAIL", "it has ended while it was suspended: stock counts MinJobAge from the suspension",
          "^pass ", site="MinJobAge=290", earlier="scontrol suspend |SUSPEND"),
    Apart(ANY, ANY, "JobState", "PENDING", "CONFIGURING", "a node that is forced up while it powers down takes jobs on stock only when it has booted",
          earlier="power up force"),
    Apart(ANY, r"(?=.*--gpus-per-task).*--ntasks-per-socket=1", "JobState", "PENDING", "RUNNING",
          "where GPUs have cores stock takes one socket of a node for it, and waits"),
    Apart(ANY, r"(?=.*shard).*--exclusive", "JobState", "PENDING", "RUNNING", "stock wants all GPUs and all their parts, and waits for ever"),
    Apart(ANY, r"^(?=.*(-G ?|--gpus=)(\w+:)?[5-9])(?=.* --ntasks-per-node)(?!.* (-N|-n|--nodes|--ntasks[= ]))", "JobState", "PENDING", "RUNNING",
          "no node has so many GPUs: stock keeps the job to the one node that its tasks fill, and waits for ever"),
    Apart(ANY, r"(?=.* -[Nn]1 ).* (-G ?|--gpus=)(\w+:)?[5-9]", "JobState", "PENDING", "|FAILED",
          "no node has so many GPUs: stock takes the job, and lets it wait for ever"),
    Apart(ANY, r"(?=.* -n1 ).*--ntasks-per-node=[2-9]", "JobState", "PENDING", "RUNNING",
          "with fewer tasks than a node may have stock waits for ever"),
    Apart(ANY, "-N2 .*--tres-per-task=gres/(qpu|nvme)", "NodeList", r"a\[2-3\]", r"a\[1,3\]", "the first nodes have too few units: stock leaves out the first, ours the last of them"),
    Apart(ANY, r"(-G ?|--gpus=)(\w+:)?[5-9]", "Reason", WAITS, "BadConstraints", "no node has so many GPUs: stock lets the job wait for ever", updated="NumNodes=1"),
    Apart(ANY, r"-t 0:30", "JobState", "RUNNING", "TIMEOUT", "stock looks at time limits every 30 s"),
    Apart(ANY, "sbatch", "JobState", "RUNNING", "TIMEOUT", "the same", r"TimeLimit=(0|-\d+)$"),
    Apart(ANY, "sbatch", "ExitCode", "0:15", "0:0", "it starts with no time at all: ours may end it before its script has begun", "TimeLimit=0$",
          "PartitionTimeLimit"),
    Apart(ANY, r"(?=.* -O ).*--mincpus=", "NumCPUs", r"\d+", r"\d+", "with -O stock gives fewer CPUs than --mincpus", more="ours"),
    Apart(ANY, r" -d afterok:\{j\d+\}_\d", "JobState", "RUNNING", "PENDING",
          "stock starts a job that waits for the success of a task which was cancelled with its array", "scancel"),
    Apart(ANY, r" -p \w+,\w+(?!.*--mem)", r"on \w+ Mem", r"\d+", r"\d+", "stock gives it the default memory of the first partition, "
          "where it does not run"),
    Apart(ANY, r"sbatch(?!.* -p (gpu|learn|short|shared|gpu,short) )", r"JobState|NodeList|on \w+ CPUs", r"RUNNING|[abg]\S+|\d+",
          r"PENDING|[abg]\S+|\d+|", "stock lets each job have so many CPUs of a socket, as long as the others of the partition have fewer",
          site="PartitionName=main MaxCPUsPerSocket"),
    Apart(ANY, "conf PartitionName=gpu .*MaxCPUsPerSocket", "NodeList", r"g\d", r"g\[\S+\]", "the same: here such a job takes a second node"),
    Apart(ANY, r"( -c3|--ntasks-per-node=3) .*--mem-per-cpu=5G", "JobState", "PENDING", "|FAILED",
          "three threads are charged as two cores, and no node has their memory: stock takes such a job while nodes are busy, and never starts it"),
    Apart(ANY, r" -N2 -c3 .*--mem-per-cpu=5G", "JobState", "PENDING", "RUNNING",
          "stock's main scheduler takes nodes without the memory of one task, and waits; its backfill finds the others"),
    Apart(ANY, r"(?=.* -C '\S*\*\d)(?=.* -n\d)", "JobState", "PENDING", "RUNNING",
          "stock takes the first nodes that have counted features, and waits for ever where these lack the CPUs"),
    Apart(ANY, r"--(core|thread)-spec=", r"on \w+ Mem", r"\d+", r"\d+", "the job has whole nodes: ours gives it the memory of all their CPUs, "
          "as with --exclusive, stock of those that it asked for", more="ours"),
    Apart(ANY, "--thread-spec=", "env SLURM_CPUS_ON_NODE", r"\d+", r"\d+", "the same of the CPUs", more="ours"),
    Apart(ANY, "--thread-spec=", "JobState|env SLURM_(CPUS_ON_NODE|JOB_CPUS_PER_NODE)", r"PENDING|RUNNING|[\d,]+", r"PENDING|[\d,]*",
          "on a node with CpuSpecList ours leaves those CPUs to the system, and these threads, too", site="CpuSpecList="),
    Apart(ANY, "conf MaxMemPerNode=", "Reason", "MaxMemPerLimit", "None",
          "stock holds the memory of the largest node against the limit; the job has less where it runs"),
    Apart(ANY, "conf PartitionName=main ReqResv", "JobState", "PENDING", "RUNNING", "stock does not go on to its other partition"),
    Apart(ANY, "--deadline=", "JobState", "PENDING", "DEADLINE", "stock finds that out when its scheduler looks at the job", "TimeLimit="),
    Apart(ANY, r"--kill-on-invalid-dep=yes.* -H", "JobState", "PENDING", "CANCELLED", "stock looks once a minute at what a held job waits for"),
    Apart(ANY, "--kill-on-invalid-dep=yes", "JobState", "PENDING", "CANCELLED", "the same of one that comes back held", "requeuehold "),
    Apart(ANY, "--kill-on-invalid-dep=yes", "JobState", "PENDING", "CANCELLED", "the same of one that was held later", waited=r"JobHeld\w+"),
    Apart(ANY, r"(?=.*--gpus-per-task).*--gpus-per-socket", "JobState", "PENDING", "RUNNING", "stock takes such a job and never starts it"),
    Apart(ANY, r"-t 15 --time-min=20", "JobState", "PENDING|RUNNING", "", "with the flag PartitionTimeLimit stock takes a least time "
          "that is above the job's own limit"),
    Apart(ANY, "sbatch", "Reason", "JobHeldAdmin", "BeginTime", "stock holds a job that was suspended when it is requeued",
          r"requeue |state=(down|future)|rm -f on\.wait", lately="requeue |state=(down|future)"),
    Apart(ANY, "--spread-job", "Reason", r"PartitionNodeLimit|(QOS|Assoc)\w+Node\w*Limit", "None",
          "with more tasks than the partition or a limit allows nodes stock waits for ever"),
    Apart(ANY, r"-p short(,main)? .*-c[3-9] .*--spread-job -N2 -n4", "JobState", "RUNNING|PENDING", "",
          "MaxCPUsPerNode has no room for it on two nodes: stock gives it more nodes than it has asked for"),
    Apart(ANY, "--spread-job -N2 ", "NumNodes", "[3-8]", "", "no two nodes can hold the job: stock starts it on more than it has asked for"),
    Apart(ANY, r"-p short(?![^:]* -n\d).*--mincpus=", "Partition", "short", ".+", "it does so in one of several partitions, too"),
    Apart(ANY, r"(-G ?|--gpus=)[2-9].* --gpus-per-socket=1", "JobState", "PENDING", "RUNNING", "stock gives one GPU a socket, and waits where these are too few"),
    Apart(ANY, r"(-G ?|--gpus=)[2-9].* --gpus-per-socket=1", "JOB_GRES", r"(gpu:\w+:\d,)+gpu:\w+:0", r"(gpu:\w+:[1-9],?)+",
          "stock starts such a job with no GPU on one of its nodes, and so with fewer than it asked for"),
    Apart(ANY, r"(?=.* -N1 )(?=.* (-G ?|--gpus=)\S*[2-9])(?=.*(-p learn|--cpus-per-gpu))", "JobState", "PENDING", "RUNNING",
          "stock takes the first node that has the CPUs of the GPUs, and waits until that has these, too"),
    Apart(ANY, r"(?=.*a100:\d,(gpu:)?v100)(?=.*(-p learn|--cpus-per-gpu|--ntasks-per-gpu))", "JobState", "PENDING|", "RUNNING",
          "stock wants the CPUs of the GPUs of both types and offers those of one: such a job never starts"),
    Apart(ANY, r"(?=.*(--cpus-per-gpu|-p \S*learn)).*--ntasks-per-core=1", "JobState", "PENDING", "RUNNING",
          "with fewer CPUs for its GPUs than tasks stock holds such a job as impossible, or runs it, by the number of GPUs"),
    Apart(ANY, r"(?=.* (-G|--gpus|--gres)).*--ntasks-per-core=1", "JobState", "PENDING", "RUNNING", "the same", site="DefCpuPerGPU="),
    Apart(ANY, r" -a \S+%\d", "NodeList", ".+", ".+", "where its throttle lets a task begin because others go, stock does so at once: "
          "whether their nodes are clean by then is a matter of time", "^end|requeue|scancel"),
    Apart(ANY, r"(?=.* -p \w+,).*--time-min", "Partition", r"\w+", r"\w+", "stock's backfill takes the first partition, with "
          "less time; its other scheduler, as ours, one that gives all: which of them comes first is chance"),
    Apart(ANY, r"(?=.* -c\d)(?!.* -n\d).*--mincpus=", "NumCPUs", r"\d+", r"\d+",
          "stock gives fewer CPUs than --mincpus where these are no whole number of tasks", more="ours"),
    Apart(ANY, r"(?=.* -O )(?=.*( -c\d|--cpus-per-gpu))", "JobState", "PENDING", "RUNNING|",
          "with -O and several CPUs a task stock neither starts such a job nor refuses it"),
    Apart(ANY, r"(?=.* -O )(?=.*--gpus-per-task)", "JobState", "PENDING", "RUNNING", "with -O stock gives a node the GPUs of one task alone, and waits"),
    Apart(ANY, r"(?=.* -O )(?=.*--gpus-per-task).*--ntasks-per-node=[2-9]", "NodeList", r".*[,[].*", ".+", "the same, where it takes more nodes for that"),
    Apart(ANY, r"--reservation=\w+,", "Partition", r"\w+", r"\w+",
          "in a reservation without a partition stock takes that of the reservation which it has looked at before"),
    Apart("22.05", r"--mem-per-cpu.* -N[2-9]| -N[2-9].*--mem-per-cpu", "NodeList", ".+", ".+",
          "nodes that are too small for their part of the tasks are left out all at once there, later one by one"),
    Apart(ANY, " -a | : ", r"QOS|TresPer\w+", ANY, ANY, "stock changes one record, and has forgotten the text when it comes to the other "
          "components or tasks", r"jobid=\{j\d+(_\d+)?\} (QOS|Gres|TresPer\w+)="),
    Apart(ANY, r"(?=.* : ).* -p \w+,", "JobState", "PENDING", "RUNNING",
          "what one component takes may be all that another could have: ours lets that one choose first, stock waits for ever"),
    Apart(ANY, r"(?=.* -c\d)(?!.* -n\d).*--mincpus=", "JobState", "PENDING", "RUNNING",
          "with a range of nodes, and --mincpus that is no whole number of tasks, stock waits for ever", r" -N\d-"),
    Apart(ANY, r"--core-spec=.*--mem=", "env SLURM_CPUS_ON_NODE", "[1-4]", r"[5-9]|1\d",
          "the job has the whole node but for those cores; with --mem stock gives it only the CPUs of its tasks"),
    Apart(ANY, r"(?=.* -c\d)(?=.*--mem=).*--core-spec=", "env SLURM_CPUS_ON_NODE", r"\d+", r"\d+",
          "the job has the whole node but for those cores; stock leaves out the CPUs that make no whole task", more="ours"),
    Apart(ANY, r"sbatch.* -p \w+,", "Reason", "PartitionNodeLimit", "None",
          "its first partition is closed to the user (RootOnly, AllocNodes): stock takes no number of nodes for the job, and lets it wait for ever"),
    Apart(ANY, "slow.sh", "programs", r".*(\w+_slurmctld) \1.*", ANY, "with a reconfigure stock runs EpilogSlurmctld of a completing job once more", "reconfigure|^set "),
    Apart(ANY, "log_slurmctld", "JobState|held by", ANY, ANY, "with a reconfigure stock kills PrologSlurmctld and takes that for success, and "
          "kills EpilogSlurmctld; ours lets them finish", "reconfigure|^set "),
    Apart(ANY, "prolog_slurmd", "Reason", "Prolog", "None", "stock waits for the Prolog of a node that the job has given up", "NumNodes="),
    Apart(ANY, "prolog_slurmd", "JobState", "PENDING", "CANCELLED", "stock requeues a cancelled job when its Prolog fails after that", r"\.fail"),
    Apart(ANY, r"(?=.* : ).* -J ", "JobState", "PENDING", "RUNNING", "stock's backfill plans a heterogeneous job on nodes that run an "
          "Epilog, and waits for these though others are free", waits="None", cleaning=True),
    Apart(ANY, r"slow.sh", "JobState", "RUNNING", "PENDING|", "the next task of an array waits up to ten seconds for the nodes of the last",
          waits="JobArrayTaskLimit", cleaning=True),
    Apart(ANY, r"-d after:\{j\d+\}( |$)", "JobState", "PENDING|", "RUNNING|", "it waits for the start of an array that was cancelled: "
          "stock has not counted the tasks that never ran", lately="scancel"),
    Apart(ANY, "Alternate=shared", "Partition", "shared,shared", "shared", "the alternate is one of the job's own: ours names it once"),
    Apart(ANY, r"sbatch(?![^:]* -n\d)(?=.* -p short ).*--mincpus=([7-9]|\d\d)", "JobState", "PENDING|RUNNING|COMPLETED", "|FAILED", BEYOND_PARTITION),
    Apart(ANY, r"sbatch(?![^:]* -n\d).*--mincpus=", "JobState", "PENDING|RUNNING|COMPLETED", "|FAILED", BEYOND_PARTITION, site="MaxCPUsPerNode="),
    Apart(ANY, r"sbatch(?![^:]* -n\d).*--mincpus=", "JobState", "PENDING|RUNNING|COMPLETED", "|FAILED", BEYOND_PARTITION, lately="maxcpuspernode="),
    Apart(ANY, r"-p main,shared(?![^:]* -n\d).*--mincpus=12", "Partition", "main", "shared", "the same, where another partition would do"),
    Apart(ANY, "conf .*OverSubscribe=FORCE", r"on \w+ CPUs", r"\d+", r"\d+", "stock lays tasks by the free cores of one layer of jobs, ours by all that may be shared"),
    Apart(ANY, r"-p short (?=.*-O ).*--mincpus=12", "JobState", "PENDING|RUNNING", "|FAILED",
          "MaxCPUsPerNode never allows so many: stock starts the job with fewer than --mincpus"),
    Apart(ANY, r"-p learn (?=.*--cpus-per-gpu=3).*--gpus-per-task", r"on \w+ GRES", r"\S+", r"\S+",
          "stock lays tasks by DefCpuPerGPU and CPUs by the option, so the job's srun finds too few GPUs on a node"),
    Apart(ANY, r"(?=.*(-p learn|--cpus-per-gpu)).*--mincpus=", "JobState", "PENDING", "RUNNING", "stock offers no more CPUs than come with the GPUs, and waits for ever"),
    Apart(ANY, "--reservation=res", "JobState", "RUNNING", "TIMEOUT", "stock moves a reservation that repeats before it has ended its jobs", " away"),
    Apart(ANY, "--reservation=res", "JobState", "RUNNING", "TIMEOUT", "the same, where the clock jumps and no limit ends them", "^pass ",
          site="OverTimeLimit=", earlier="flags=hourly"),
    Apart(ANY, "--time-min", "TimeLimit", "0[23]:00:00", "01:42:00|00:51:00", "ours holds the CPUs that a job gets against MaxTRESMins, stock those that it asked for, and ends it early"),
    Apart(ANY, "prolog_slurmd", "JobState", "RUNNING", "FAILED", "a signal for a script that has not begun: ours sends it then, stock never", lately=r"rm .*on\.wait"),
    Apart(ANY, " -k", "JobState", "RUNNING", "STOPPED", "the node of its script is down: stock does not note the signal", "-s STOP"),
    Apart(ANY, r"-d afternotok:\S+ \./job\.sh", "JobState", "RUNNING", "", "it waits for a job that was refused, of which stock alone keeps a record"),
    Apart(ANY, " -q small -t 2:00:00", "JobState", "PENDING", "RUNNING", "with a least time the job fits its MaxWall: stock takes that into account at submission alone",
          updated="TimeMin="),
    Apart(ANY, r"sbatch(?!.* -n\d)| -a ", r"on \w+ CPUs", "[0-4]", r"[2-9]|1\d", "stock gives the job its old CPUs, fewer than it shows for a task",
          updated="CPUsPerTask="),
    Apart(ANY, "sbatch", "Reason", "BadConstraints", f"None|{WAITS}", STALE, updated="(CPUsPerTask|TasksPerNode|MinCPUsNode|NumNodes|TresPerTask)="),
    Apart(ANY, r"(?=.* -N[2-9])(?=.* -c\d)(?!.* -n\d)", "NumCPUs", r"\d\d", r"\d+", STALE, r"jobid=\S+ NumNodes="),
    Apart(ANY, r"(?=.* -n\d).* (-G|--gpus|--gres)", "NumCPUs|ReqTRES", r"(cpu=)?4\b.*", r"(cpu=)?[1-3]\b.*", STALE, r"jobid=\S+ MinCPUsNode=4"),
    Apart(ANY, "sbatch", "JobState", "TIMEOUT", "COMPLETED", "its script has succeeded while slurmctld was away, and its limit is over: stock looks at that first",
          r" away \{"),
    Apart(ANY, "sbatch", "JobState", "TIMEOUT", "COMPLETED", "its script ends just after slurmctld is back, beyond its limit: ours cannot tell that "
          "from an end while it was away", "^end ", lately=r"^pass \d+ away"),
    Apart(ANY, "prolog_slurmd", "JobState", "CANCELLED", "PENDING", "the Prolog of a run that was requeued fails: stock holds that against the next run",
          r"\.fail", updated="Requeue=0"),
    Apart(ANY, " -c16", "Reason", "Resources|JobArrayTaskLimit", "BadConstraints", "too few nodes have the CPUs of such a task: stock lets "
          "the job wait for ever", updated="NumTasks=3"),
    Apart(ANY, r"--reservation=\w+,", "NodeList", r"\S+", r"\S+", "several of its reservations have room: ours takes the oldest, and for stock one "
          "is new after an update", earlier="update reservationname="),
    Apart(ANY, r"--mem(-per-cpu)?=|-p short .*(--exclusive|-n\d -c\d)", "Reason", "BadConstraints", LIMIT, "a limit kept both from looking for nodes, of which none will do: stock "
          "finds that out when the limit has room for a moment, ours names the next limit", waited=LIMIT),
    Apart(ANY, r"(?=.* -c16)(?=.*--mem-per-cpu=[35])", "NumCPUs", "16", "2", STALE, r"jobid=\S+ CPUsPerTask=2"),
    Apart(ANY, r"sbatch(?=.* -O ).* (-G|--gpus|--gres)", "NumCPUs", r"\d+", r"\d+", "-O means one CPU a node: beside GPUs stock may give one for each task",
          more="stock"),
    Apart(ANY, "--ntasks-per-node=", "MinCPUsNode", r"\d+", r"\d+", STALE, r"jobid=\S+ (CPUsPerTask|TasksPerNode)="),
    Apart(ANY, r"(?=.* -c[2-9])(?!.* -n\d)", "NumCPUs", r"\d+", r"\d+", STALE, r"^root# .*jobid=\S+ TasksPerNode=[2-9]",
          waited=r"JobHeld\w+|PartitionTimeLimit", updated="TasksPerNode=", more="ours"),
    Apart(ANY, "--ntasks-per-gpu=", "NumTasks|NumCPUs|ReqTRES", r"\S+", r"\S+", "at this update stock forgets --ntasks-per-gpu: the job gets "
          "too few CPUs, or no GPU", updated="(NumTasks|NumNodes|Gres|TresPerJob)="),
    Apart(ANY, "--gpus-per-task=", "NumTasks|NumCPUs", r"\d+", r"\d+", "stock takes this update and gives the job its old GPUs; here the tasks follow",
          r"jobid=\S+ TresPerJob="),
    Apart(ANY, r" -n\d", "JobState", "PENDING", "RUNNING", "that update leaves the job fewer CPUs than tasks: stock never starts it", updated="NumCPUs="),
    Apart(ANY, r"(?=.* -c\d)(?=.*--threads-per-core=1).*--ntasks-per-socket=1", "JobState", "PENDING", "RUNNING", "stock wants a node more than the sockets need, and waits"),
    Apart(ANY, r"(?=.*--gpus-per-task).*=plane=", "JobState", "PENDING", "RUNNING", "stock wants room for whole planes on each node, and waits"),
    Apart(ANY, r"-d after:\{j\w+\}\+1", "JobState", "RUNNING|PENDING|", "RUNNING|PENDING|", "ours looks every 15 seconds whether that minute is over", waited="Dependency"),
    Apart(ANY, r"(?=.*--gpus-per-task).*=plane=", "NumNodes", "3", "2", "stock wants room for whole planes on each node"),
    Apart(ANY, r"(?=.*--gpus-per-task).*=plane=", "NumNodes", "2", "1", "the same"),
    Apart(ANY, "conf .*CR_ONE_TASK_PER_CORE", "Reason", "JobHeldAdmin", "None", "stock chooses nodes, does not find the cores there, and holds the job", " sbatch "),
    Apart(ANY, "conf SchedulerType=sched/builtin", "JobState", "PENDING", "RUNNING", "stock keeps the nodes of a job's first partition "
          "for the job, and so from it in the second; only its backfill would start it there", r" -p \w+,"),
    Apart(ANY, "conf SchedulerType=sched/builtin", "JobState", "PENDING", "RUNNING", "of stock's schedulers only backfill counts with --time-min", "--time-min"),
    Apart(ANY, "--time-min", "TimeLimit", "00:40:00|02:00:00", "03:00:00", "its QOS lifts MaxTime: stock's backfill cuts the job to that, its other scheduler does not"),
    Apart(ANY, "conf .*enable_stepmgr", "processes", r".*task:.*", r"script\S+( task\S+)*", "a node of a step has failed: stock's controller ends that step, "
          "as ours does; its step manager does not", "state=down"),
    Apart(ANY, " : ", "JobState", "RUNNING", "PENDING", "the leader has lost its node: stock requeues it alone, and the other components run on without a script",
          "state=down", waits="BeginTime"),
    Apart(ANY, " -k", "NodeList", "", r"\w+", "stock leaves a job without any node when it is made smaller after it has lost one", "NumNodes="),
    Apart(ANY, "conf .*MaxMemPerCPU=", "NumCPUs", r"\d+", r"\d+", "where MaxMemPerCPU raises the CPUs, stock forgets --mincpus",
          r"^(?!.* -n\d).*--mincpus=.* --mem-per-cpu=", more="ours"),
    Apart(ANY, "conf .*MaxMemPerCPU=", "NumCPUs", "6|9", "8|12", "stock gives some node fewer CPUs than MaxMemPerCPU wants for the job's memory there",
          r" -n\d.* --mem="),
    Apart(ANY, r"-p learn (?!.*job\.sh)", "NodeList", r"g\d", r"g\d",
          "for a job that may not wait stock wants all memory of a node, not that of DefMemPerGPU, and passes over nodes that are in use"),
    Apart(ANY, r"-p learn (?!.*job\.sh)", "NodeList", r"g\[(2-3|1,3)\]", r"g\[(1-2|1,3)\]", "the same"),
    Apart(ANY, r"-p learn (?!.*(job\.sh|--mem))((?=.* -n\d).* -c\d|-G4 )", "NodeList", "g[23]", r"g\[1-2\]",
          "the same: ours begins with the node that is in use, as both do for a batch job"),
    Apart(ANY, "sbatch", "JobState", "COMPLETED|FAILED", "COMPLETED|FAILED", "salloc gets SIGHUP, and may or may not see its command die of it first", "kill -HUP"),
    Apart(ANY, "--signal=(TERM|B:USR1)@400", "JobState", "RUNNING", "FAILED", "the signal is due at once: stock looks every 30 seconds", "TimeLimit=5$"),
    Apart(ANY, "--signal=B:USR1@400", "JobState", "TIMEOUT", "FAILED", "the signal and the limit have both come due while slurmctld was away: "
          "ours hears the nodes before it ends a job, and the script dies of the signal meanwhile", r"^pass \d+ away"),
    Apart(ANY, " -k .*prolog_slurmd", "JobState", "RUNNING", "COMPLETING|PENDING",
          "the node of its script is lost before the script has begun: ours requeues the job, stock keeps it without one", "state=down"),
    Apart(ANY, "-p short -w a1 --exclusive", "JobState", "PENDING", "", "MaxCPUsPerNode never allows it: stock does not look while the node is down"),
    Apart(ANY, "sbatch", r"NodeList|on \w+ CPUs", ".+", ".+", "nodes that are resumed together answer one after the other: ours starts the job "
          "as soon as there are enough", "nodename=ALL state=resume", WAITS),
    Apart(ANY, " -a ", "JobState", "RUNNING|", "CANCELLED|", "stock cannot cancel a task beyond a MaxArraySize that was lowered", "scancel", site="MaxArraySize="),
    Apart(ANY, r" -c(8|16) ", "NumCPUs", "4", "8|16", "after that update stock gives the job fewer CPUs than its task has asked for", updated="MinCPUsNode=4"),
    Apart(ANY, "sbatch", "JobState|NodeList", r"PENDING|[abg]\S+", r"RUNNING|[abg]\S+",
          "a partition has begun to share under running jobs: stock keeps other jobs from their nodes, ours only from their cores",
          lately="oversubscribe=force:2"),
    Apart(ANY, r"-p gpu.*(--gpus-per-task| -G)", "JobState", "RUNNING", "PENDING", "stock gives its GPUs CPUs beyond MaxCPUsPerSocket",
          site="MaxCPUsPerSocket", waits="Resources"),
    Apart(ANY, r"-p gpu.*--gres=gpu", "NodeList", "g[12]", "g[23]", "the same: here it takes the next node", site="DefCpuPerGPU=3 MaxCPUsPerSocket"),
    Apart(ANY, r"sbatch(?!.*(-G|--gpus|--gres)).* -n[12] .*--ntasks-per-gpu=3", "JobState", "PENDING|RUNNING", "",
          "its tasks are too few for one GPU: stock says that it cannot add any, and takes the job without"),
    Apart(ANY, r"--core-spec=.* -c\d.*--mem-per-cpu=", "JobState", "PENDING|RUNNING", "|FAILED",
          "no node has that memory for all its other CPUs; stock counts only those that whole tasks fill"),
    Apart(ANY, "sbatch", "Reason", f"None|Licenses|{WAITS}", "InvalidQOS", "its QOS was taken from its owner: after any update stock lets "
          "the job go on without one, free of its limits", r"scontrol update jobid=(?!.*(?i:qos|account|partition)=)", "InvalidQOS", updated="="),
    Apart(ANY, "sbatch", "Reason", "JobHeldAdmin", "JobHeldUser", "a new limit has replaced the reason for a moment: stock forgets that the "
          "owner may release the job", "^(?!.*(hold|(?i:priority=0)))", "JobHeldUser", lately=r"sacctmgr -i modify .* set (Max|Grp)"),
    Apart(ANY, rf"(?=.*{ONE_THREAD})(?=.*--ntasks-per-core=1).*--mem-per-cpu=", "NodeList", "g3", "b[12]",
          "stock gives such a job the memory of one thread, but passes a node that has not that of two"),
    Apart(ANY, r"sbatch -J \w+ -p \w+,.* -n\d", "JobState", "PENDING", "RUNNING", STALE, updated="CPUsPerTask="),
    Apart(ANY, "--time-min", "TimeLimit", "00:2[45]:00", "0[123]:00:00", "cores of its node will be reserved, and it has others: stock's backfill cuts "
          "its time all the same", earlier=r"create reservation.* starttime=now\+25minutes .*corecnt="),
    Apart(ANY, "sbatch", "TimeLimit", "00:35:00|03:20:00", "00:20:00", "it had its time of MaxWall: when stock looks at its limits again it "
          "gives it that, whatever an administrator has set since", "Partition=|QOS=|sacctmgr -i modify ", updated="TimeLimit=20"),
    Apart(ANY, " -a ", "TimeLimit", "04:10:00", "00:30:00", "a task that runs cannot have another QOS: stock gives it the rest of the array's update, ours none of it",
          "QOS=\\w+ TimeLimit=250"),
    Apart(ANY, r"--gpus=a100:\d,v100:\d", "JobState", "PENDING", "RUNNING", "stock wants the CPUs of the GPUs of both types, offers those of one, "
          "and waits for ever", site="DefCpuPerGPU="),
    Apart(ANY, r"(?=.* -N[2-9]).* --mem-per-cpu=1G", "JobState", "PENDING", "RUNNING", "a node lacks the memory for both its sockets: "
          "stock waits, though one socket of it would do", site="CR_Socket_Memory"),
    Apart(ANY, r"(?=.*-p learn).*--mincpus=", "JobState", "PENDING", "", "its GPUs bring fewer CPUs than --mincpus: stock takes the job, and lets it wait for ever"),
    Apart(ANY, "--contiguous", "JobState", "PENDING", "RUNNING", "neighbours have unlike weights, and a later reservation has a node: stock finds no run of nodes",
          site="NodeName=a1 Weight=8", earlier="create reservation"),
    Apart("26.05", r"-p short -G[5-9] ", "JobState", "PENDING", "RUNNING", "one block has the GPUs free, beside a job: stock waits for its end", site="topology/block"),
    Apart(ANY, f"(?=.*--exclusive).*{ONE_THREAD}", "NumNodes", "2", "1", "stock takes a second node, though the first has a core for each task",
          site="RestrictedCoresPerGPU="),
    Apart(ANY, r"salloc.* -N2", "NodeList", r"a\[1-2\]", r"a\[2-3\]", "a job ahead of it waits for that node in its second partition: "
          "ours keeps the node, stock only in the first", earlier="-p short,main -w a1 --exclusive"),
    Apart(ANY, "sbatch", "Reason", "Resources", "Priority", "a job ahead of it is beyond a limit in one of its partitions, and is first in the other: "
          "stock does not count it there", earlier=r"-p main,shared --exclusive .*-q small"),
    Apart(ANY, " -L lic", "JobState", "RUNNING", "PENDING", "an update of a reservation was refused: stock forgets to keep its licenses from then on",
          waits="Licenses", earlier=r"create reservation.* groups=.* licenses=", lately=r"update reservationname=\w+ users="),
    Apart(ANY, r"-q high,normal -p main,shared", "Partition", "main", "shared", "its first partition denies its best QOS: stock gives it the weight of "
          "that there all the same; ours starts it where it has that QOS", site="PartitionName=main .*DenyQos=high"),
    Apart(ANY, "sbatch", "Reason", "Resources", "None", "Slurm's controller has taken over from ours, and gives no reason for a job whose update "
          "it has not seen", "^restart slurmctld moved", updated="(CPUsPerTask|TimeMin)="),
    Apart(ANY, "sbatch", "Reason", r"Reservation|ReqNodeNotAvail,_May_be\S+", "BadConstraints", "after that update no node will do: while its nodes "
          "are reserved stock does not find that out", r"jobid=\S+ (TresPerNode|Features)=", earlier="create reservation"),
    Apart(ANY, "--time-min=", "TimeLimit", "01:40:00", "01:00:00", "stock replaces the time that the job has named with GrpWall", "sacctmgr -i modify ",
          earlier="GrpWall=100"),
    Apart(ANY, "--ntasks-per-socket=", "JobState", "PENDING", "RUNNING", STALE, updated="CPUsPerTask="),
    Apart(ANY, r"-p learn .*-n9 --ntasks-per-gpu=2", "NumCPUs", "8", "10", "stock gives nine tasks eight CPUs"),
    Apart(ANY, "-p gpu ", "JobState", "RUNNING", "PENDING", "a job of a higher tier fits its MaxTime by --time-min alone: stock's main scheduler does not "
          "count it, and gives its nodes away", waits="Nodes_required", earlier=r"-p short .*-G\d .*-t 60 --time-min="),
    Apart(ANY, "sbatch", "Reason", "Priority", "Resources", "a job ahead of it needs nodes that are drained: stock waits for them as for busy ones",
          earlier=r"-C '\[amd\|intel\]' -N2"),
    Apart(ANY, "-p shared ", "Reason", r"Nodes_required_for_job\S*", "Resources", "a job of a higher tier waits at a limit of its QOS: stock keeps "
          "nodes for it all the same", earlier="-p short,main .*-q small"),
    Apart(ANY, r"(?!.* -w ).* -N2 ", "NodeList", r"[abg]\d,[abg]\d", r"[abg]\[\d-\d\]", "two neighbours have room for it: stock leaves them "
          "for a later node that has more free CPUs than both, and is one node too few", site="NodeName=a1 Weight=1"),
    Apart(ANY, "prolog_slurmctld", "JobState", "RUNNING", "CONFIGURING", "it was suspended and resumed while its PrologSlurmctld runs: stock "
          "forgets that it waits for that", "scontrol resume"),
    Apart(ANY, r"(?!.* --mem)", "AllocTRES", r"cpu=1,mem=500M,.*", r"cpu=1,mem=250M,.*", "it was moved while it could not start: stock's backfill "
          "gives it the default memory of its former partition", earlier=r"jobid=\S+ Partition=short"),
    Apart(ANY, " -a .*--bb=", "StdOut", r"\S+_\d+\.out", r"\S+_4294967294\.out",
          "stock gives a waiting task a record of its own for a burst buffer, also where there is none"),
    Apart(ANY, "--time-min=", "JobState", "RUNNING", "TIMEOUT", "stock has given it more time than MaxTRESMinsPerJob allows", earlier="MaxTRESMinsPerJob="),
    Apart(ANY, r"-C '\[amd\*1&intel\*1\]' -N1 ", "JobState", "PENDING", "", "no one node has both features: stock takes the job, and lets it wait for ever"),
    Apart(ANY, r"-q high(,normal)? --reservation=res2? ", "JobState", "PENDING", "", "no QOS of the job is open in both its partition and its "
          "reservation: stock takes the job, and lets it wait for ever", site="AllowQos=high,small|conf .*DenyQos=high"),
    Apart(ANY, "-p short,main ", "NodeList", r"\S+", r"\S+", "main has got OverSubscribe=FORCE: on stock its running jobs share at once, and keep "
          "others off their nodes", earlier="(?i)PartitionName=main OverSubscribe=FORCE"),
    Apart(ANY, r"(?!.* -t ).*-p shared,main ", "JobState", "PENDING", "RUNNING", "it has named no time: stock holds the DefaultTime of one partition "
          "against the MaxTime of both", site="PartitionName=shared .*MaxTime=40", waits="None"),
    Apart(ANY, r"sbatch.* -p \w+,", "JobState", r"\w+", "", "of its partitions only one takes jobs, and that only from root: stock lets a user in "
          "who names a list", earlier="rootonly=yes"),
    Apart(ANY, r"sbatch.* -n\d.* -a ", "JobState", "", "RUNNING", STALE, updated="CPUsPerTask="),
    Apart(ANY, r"-p learn,gpu", "NumCPUs", r"\d+", r"\d+", "stock gives it the CPUs for each GPU of the partition that it names first, ours of the one where it runs",
          more="stock"),
    Apart(ANY, r"(?=.* -p (\w+,)*shared)(?=.* -N\d-).* --mem=", "NumCPUs|NodeList|AllocTRES", r"\S+", r"\S+", "stock leaves a further node of a range fewer CPUs than "
          "MaxMemPerCPU asks for its memory", site="MaxMemPerCPU="),
    Apart(ANY, r"sbatch.* -N ?\d,\d", "NumNodes", r"\d", r"\d", "under select/linear stock reads a list of sizes as a range", site="select/linear"),
    Apart(ANY, "sbatch", "NumNodes", r"\d", r"\d", "of nodes that differ in size select/linear takes the fewest; ours chooses as cons_tres, by weight",
          site="select/linear", more="ours"),
    Apart(ANY, r"sbatch (?!.* job\.sh).* -q \w+,.*--tmp=", "JobState", "PENDING", "", "no node has its disk, and one of its QOS does not allow its time: "
          "stock keeps it for ever, ours refuses it"),
    Apart(ANY, r"-p short .*(-c16|--mem=40G)", "Priority", r"[1-9]\d*", "0", "a limit kept both from looking for nodes, of which none will do: ours "
          "has found that out when the limit had room for a moment", "^end ", LIMIT),
    Apart(ANY, r" -G\d .*--mem-per-gpu=8G", r"on \w+ Mem", "32768", "24576", "stock gives four GPUs of a node, and with them more memory than it has"),
    Apart(ANY, "--mem=", r"on \w+ CPUs", r"\d+", "4|8|16", "MaxMemPerCPU has raised its CPUs: ours gives the whole sockets that both charge for",
          site="PartitionName=.*CR_Socket", earlier="MaxMemPerCPU=", more="ours"),
    Apart(ANY, "sbatch", "JobState", "RUNNING", "PENDING", "when stock starts anew it forgets whose node a suspended job has made it",
          earlier="scontrol suspend", lately=ANEW, site="MCSParameters=", waits="Resources"),
)

# Nodes that differ so go their own ways, and the jobs after them: the round is over.  `typed` is about the last line.
PARTED: tuple[Known, ...] = (
    Known(ANY, r"^restart [a-z]\d", r"^job \S+ JobState$", "COMPLETING", "PENDING|RUNNING|COMPLETED", "a job was on a dead node: when that is back, stock repeats "
          "the job's end only with its next round", site=r"^kill [a-z]\d"),
    Known(ANY, "^pass ", r"^node \S+ State$", r"(IDLE|MIXED|ALLOCATED)(\+COMPLETING)?(\+DRAIN)?(\+NOT_RESPONDING)?", r"DOWN(\+DRAIN)?\+NOT_RESPONDING",
          "stock gives a silent node up by the time of its last round of pings, which the clock has jumped over"),
    Known(ANY, "reconfigure|^set |^restart slurmctld", r"^node \S+ Reason$", "", "ResumeTimeout reached.*",
          "when stock starts anew it forgets why a node that is powered down has failed"),
    Known(ANY, "^restart slurmctld| away", r"^partition \S+ (State|PriorityTier)$", "UP|10?", "DOWN|DRAIN|INACTIVE|5|",
          "what scontrol has done to a partition outlives a start of ours, as one of stock with -R"),
    Known(ANY, "^restart slurmctld| away", r"^partition \S+ MaxNodes$", "UNLIMITED", r"\d+",
          "a MaxNodes that scontrol has set outlives a start of ours, as one of stock with -R", site=r"(?i)update partitionname=\S+ maxnodes="),
    Known(ANY, "^pass ", r"^reservation \S+ Flags$", r".*PURGE_COMP.*", "", "stock counts its idle time from the next scan, which the clock has jumped over"),
    Known(ANY, "reconfigure|^set |^restart slurmctld", r"^node \S+ State$", r"(?!.*POWER_DOWN)\S+", r"\S+POWER_DOWN\S*",
          "when stock starts anew it forgets that a node is to be powered down after its jobs"),
    Known(ANY, "reconfigure|^set |^restart slurmctld", r"^node \S+ State$", r"UNKNOWN\S*", r"\S+NOT_RESPONDING\S*",
          "when stock starts anew it forgets the state of a node that does not answer"),
    Known(ANY, "state=down", r"^node \S+ State$", "IDLE|MIXED|ALLOCATED", "DOWN", "with ReturnToService=2 the node is back when its daemon happens to be asked"),
    Known(ANY, r"\.fail", r"^node \S+ Reason$", "", "Epilog error.*", "stock overlooks that an Epilog has failed when the node was set down meanwhile"),
    Known(ANY, r"\.fail", r"^node \S+ State$", "DOWN", r"DOWN\+DRAIN", "the same, where the node keeps the administrator's reason",
          site=r"nodename=\S+ state=down"),
    Known(ANY, ANY, r"^node \S+ State$", r"(MIXED|ALLOCATED)\+REBOOT_ISSUED", r"DOWN\+REBOOT_ISSUED",
          "when stock starts anew it gives jobs a node that is rebooting with nextstate=resume", site=ANEW),
    Known(ANY, "^pass ", r"^node \S+ State$", r"(IDLE|MIXED|ALLOCATED|DOWN)(\+DRAIN)?\+POWERING_UP", r"DOWN\+POWERED_DOWN",
          "when stock starts anew it forgets that a node which is powering up has not answered, and ResumeTimeout does not end the wait",
          site=ANEW),
    Known(ANY, r"duration\+=", r"^reservation \S+ Duration$", r"00:\d9:00", r"365-\S+", "stock adds to its number for infinite, which runs over"),
    Known(ANY, " -N2 ", r"^node \S+ State$", r"IDLE\+COMPLETING", "IDLE", "a job was sent to a dead node and to this one: stock is done with this one "
          "only with its next round", site=r"^kill [a-z]\d"),
    Known(ANY, r"(?i)reservation.* nodecnt=", r"^reservation \S+ Nodes$", r"\S+", r"\S+",
          "stock reserves by a node's old weight until it has looked for a job's nodes again", site=r"nodename=\S+ weight="),
)
# States of a job, stock's and ours, of which stock comes to the second with its next scan, within a minute
SCANNED = (("CONFIGURING", "RUNNING"), ("RUNNING", "TIMEOUT"), ("PENDING", "DEADLINE"))


def scans(found: Differences) -> bool:
    """May stock be behind by no more than its next scan, which also replaces the nodes of reservations, or its next ping?"""
    return any((stock, ours) in SCANNED or stock != ours == stock + "+NOT_RESPONDING" or name.startswith("reservation ") and field == "Nodes"
               for (name, field), (stock, ours) in found.items())


def still_spared(found: Differences) -> bool:
    """Has stock given up a silent node and ours not?  Ours takes a jump of the clock for a pause of its own, and after each
    pause silent nodes have one more round of pings."""
    return any(name.startswith("node ") and field == "State" and stock.startswith("DOWN") and not ours.startswith("DOWN") and
               "NOT_RESPONDING" in stock and "NOT_RESPONDING" in ours for (name, field), (stock, ours) in found.items())


def answered_late(typed: list[str], found: Differences) -> bool:
    """A node was resumed and set down at once, with ReturnToService=2.  Stock asks a resumed node to register within a second and
    books the answer up to two seconds later: that brings the node back, which ours had heard before it was set down."""
    orders = re.findall(r"nodename=(\S+) state=(resume|undrain|down)", "\n".join(typed[-4:]))
    nodes = {node for at, (down, state) in enumerate(orders) if state == "down" for asked, earlier in orders[:at] if earlier != "down"
             for node in node_names(down) & node_names(asked)}
    return "conf ReturnToService=2" in typed and not typed[-1].startswith(("pass ", "boot ", "restart ")) and any(
        re.fullmatch("(IDLE|MIXED|ALLOCATED) DOWN", " ".join(found.get((f"node {node}", "State"), ()))) for node in nodes)


def parted(typed: list[str], found: Differences) -> bool:
    """Is one of the differences in PARTED?  There a row's site may match any line of the round."""
    return answered_late(typed, found) or any(
        re.search(row.typed, typed[-1]) and re.search(row.where, " ".join(key)) and re.fullmatch(row.stock, stock) and
        re.fullmatch(row.ours, ours) and any(re.search(row.site, line) for line in typed) for row in PARTED for key, (stock, ours) in found.items())


def powering_down(seen: Seen) -> set[str]:
    """The nodes that are on their way down."""
    return {name[5:] for (name, field), state in seen.items() if name.startswith("node ") and field == "State" and "POWERING_DOWN" in state}


def due_together(typed: list[str], before: Seen, stock: Seen, ours: Seen) -> bool:
    """When the clock jumps, a job's begin and the powering down of a node are due together.  Stock may start the job first, and
    then counts the node's idle time anew."""
    saved = powering_down(ours) - powering_down(stock)
    return typed[-1].startswith("pass ") and any(
        (field, why) == ("Reason", "BeginTime") and stock.get((job, "JobState")) == "RUNNING" and node_names(stock.get((job, "NodeList"), "")) & saved
        for (job, field), why in before.items())


def left_by_survivor(typed: list[str], before: Seen, stock: Seen, ours: Seen) -> bool:
    """A node has failed, and a job with --no-kill goes on without it.  Stock does not note that the node was busy until now, and
    powers it down at once; ours waits for SuspendTime."""
    early = powering_down(stock) - powering_down(ours)
    jobs = [f"job {name}" for line in typed for name in re.findall(r"-J (j\d+) .*-k ", line)]
    return any(stock.get((job, "JobState")) in ("RUNNING", "CONFIGURING") and
               early & (node_names(before.get((job, "NodeList"), "")) - node_names(stock[job, "NodeList"])) for job in jobs)


def idle_anew(typed: list[str], stock: Seen, ours: Seen) -> bool:
    """When stock starts or is reconfigured, it counts the idle time of its nodes anew.  Ours counts on, as the manual says."""
    starts = [i for i, line in enumerate(typed) if re.search("reconfigure|^set |^restart slurmctld", line)]
    if not starts or not powering_down(ours) > powering_down(stock):
        return False
    limit = [int(seconds) for line in typed for seconds in re.findall(r"^conf SuspendTime=(\d+)", line)]
    passed = [60 * int(line.split()[1]) if line.startswith("pass ") else 0 for line in typed]
    return bool(limit) and sum(passed[starts[-1]:]) < limit[0] < sum(passed)


def lost_to_backfill(typed: list[str], stock: Seen, ours: Seen) -> bool:
    """Has our backfill woken a node that was powered down by force?  Stock's does not see such a node until it has been up again."""
    forced = {node for line in typed for names in re.findall(r"nodename=(\S+) state=power_down_force", line) for node in node_names(names)}
    asleep = {node for node in forced if stock.get((f"node {node}", "State")) == "IDLE+POWERED_DOWN"}
    return any((field, state) == ("JobState", "CONFIGURING") and ours.get((job, SCHEDULER)) == "Backfill" and
               node_names(ours.get((job, "NodeList"), "")) & asleep for (job, field), state in ours.items())


def powered_otherwise(typed: list[str], before: Seen, stock: Seen, ours: Seen) -> bool:
    """Has power saving taken another way with a node, for one of those reasons?  The round is over then."""
    return (due_together(typed, before, stock, ours) or left_by_survivor(typed, before, stock, ours) or idle_anew(typed, stock, ours) or
            lost_to_backfill(typed, stock, ours))


def wholly(seen: Seen, job: str) -> bool:
    """Does ours plan whole nodes for this job, too?  It does where more matters than how many CPUs are free."""
    labelled = any(field == "MCS_label" and name.startswith("node") and label != "N/A" for (name, field), label in seen.items())
    return labelled or seen.get((job, "OverSubscribe")) == "USER" or seen.get((job, "GresEnforceBind")) == "Yes" or \
        seen.get((job, "Partition")) == "short"


def rank(seen: Seen, job: str) -> tuple[int, int]:
    """A job's tier and priority."""
    parts = seen.get((job, "Partition"), "").split(",")
    return max(int(seen.get((f"partition {p}", "PriorityTier"), "1")) for p in parts), int(seen.get((job, "Priority"), "0"))


def behind(seen: Seen, job: str, other: str) -> bool:
    """Does the job come after the other in the queue?  Their names have the order of submission."""
    mine, its = ((*rank(seen, name), -int(re.match(r"\D*(\d*)", name)[1] or 0)) for name in (job, other))
    return mine < its


def kept(seen: Seen, job: str) -> set[str]:
    """The nodes that stock's backfill keeps for those who wait and come before this job, or may: of several
    partitions the priority in one is shown."""
    several = "," in seen.get((job, "Partition"), "")       # planned in one, it is in its own way in the others
    return {node for (name, field), nodes in seen.items() if field == PLANNED and (name != job or several) and not wholly(seen, name) and
            (several or rank(seen, name) >= rank(seen, job) or "," in seen.get((name, "Partition"), "")) for node in node_names(nodes)}


def passes(seen: Seen, found: Differences, job: str) -> bool:
    """Stock plans whole nodes for a job that waits, and nobody behind it gets them; ours plans CPUs, so who delays
    nobody starts there."""
    if any(field == "JobState" and states == ("RUNNING", "PENDING") and not behind(seen, name, job) for (name, field), states in found.items()):
        return False        # somebody ahead is delayed
    stock, ours = found.get((job, "NodeList"), ("", ""))
    whole = job if (job, "JobState") in seen else job.split("_")[0]     # a task that began here alone
    return bool((node_names(ours) - node_names(stock)) & kept(seen, whole))


def delays_nobody(stock: Seen, ours: Seen, job: str) -> bool:
    """Do the other jobs that wait begin here no later than stock expects them to, or than ours did before the last line?"""
    starts = [(int(at) and max(int(at), int(ours.get((k[0], PROMISED), "0"))), int(ours.get(k, "0")))
              for k, at in stock.items() if k[1] == START and re.split("[_+]", k[0])[0] != job]
    return all(here <= there + 120 for there, here in starts if there)


def still_to_run(seen: Seen, job: str) -> int:
    """The longest time limit, in seconds, of the suspended jobs on the nodes that are planned for this one."""
    limits = [re.fullmatch(r"(?:(\d+)-)?(\d+):(\d+):\d+", seen[name, "TimeLimit"]) for (name, field), state in seen.items()
              if (field, state) == ("JobState", "SUSPENDED") and node_names(seen[name, "NodeList"]) & node_names(seen.get((job, PLANNED), ""))]
    return max((int(m[1] or 0) * 86400 + int(m[2]) * 3600 + int(m[3]) * 60 for m in limits if m), default=0)


def delays_a_first(stock: Seen, ours: Seen, found: Differences, key: tuple[str, str]) -> bool:
    """A job runs here alone, on a node that stock keeps for the first of its partition, and that one begins later here.  No row
    excuses that.  Stock's plan forgets that a suspended job goes on when the others on its nodes have ended, so ours may be
    later by that job's time.  A job that is over before stock's time for the first is not to blame for what ours had planned already."""
    job, part = key[0], ours.get((key[0], "Partition"))
    if found.get((job, "JobState")) != ("PENDING", "RUNNING"):
        return False
    ahead = [name for (name, field), nodes in stock.items()
             if field == PLANNED and nodes and part in stock[name, "Partition"].split(",") and behind(stock, job, name) and behind(ours, job, name)]
    end = stamp(ours.get((job, "EndTime"), ""))
    unmoved = {name for name in ahead if 0 < end <= int(stock[name, START]) + 120 and
               int(ours.get((name, START), "0")) <= int(ours.get((name, PROMISED), "0")) + 120}
    return any(node_names(stock[name, PLANNED]) & node_names(ours[job, "NodeList"]) and not any(behind(stock, name, other) for other in ahead) and
               0 < int(stock[name, START]) < int(ours.get((name, START), "0")) - 240 - still_to_run(ours, name)
               for name in ahead if "+" not in name and name not in unmoved)


def plans_otherwise(stock: Seen, ours: Seen, found: Differences, key: tuple[str, str]) -> bool:
    """Three things that come of the two kinds of backfill, where they delay nobody.

    Stock places the components of a job one after the other, and waits when the first has taken what the next needs; ours
    lets that one choose first.  Stock's main scheduler goes on to a job's next partition before its backfill has tried the
    first.  And a job with --time-min gets the time until somebody needs its node there, its CPUs here."""
    job, field = key
    if field == "JobState":
        explained = "+" in job and found[key] == ("PENDING", "RUNNING") and stock[job, "Reason"] == "Resources" and bool(stock[job, PLANNED])
    elif field == "Partition":
        explained = ours.get((job, SCHEDULER)) == "Backfill" and stock.get((job, "JobState")) == ours.get((job, "JobState")) == "RUNNING"
    else:
        explained = field == "TimeLimit" and stock.get((job, "TimeMin"), "N/A") <= found[key][0] < found[key][1] and \
            stock.get((job, SCHEDULER)) == "Backfill" and any(f == PLANNED for _, f in stock)
        stock = {k: v for k, v in stock.items() if stock.get((k[0], "Reason")) != "Priority"}       # ours promises those nothing
    return explained and delays_nobody(stock, ours, re.split("[_+]", job)[0])


def other_victims(before: Seen, stock: Seen, ours: Seen, typed: list[str]) -> bool:
    """Both have preempted, and ours others: no more of them, and each of a QOS of which stock has taken one of no lower tier.
    Stock takes jobs in their order until there is room; ours looks for the fewest.  Or ours has started the same jobs
    without any victim."""
    running = {name for (name, field), state in before.items() if (field, state) == ("JobState", "RUNNING")}
    there, here = ({job for job in running if seen.get((job, "JobState")) in ("PENDING", "PREEMPTED", "SUSPENDED")} for seen in (stock, ours))
    kinds = [{(before[job, "QOS"], rank(before, job)[0]) for job in jobs} for jobs in (there, here)]
    return any(line.startswith("conf PreemptType") for line in typed) and here != there and len(here) <= len(there) and \
        all(any(qos == its and tier <= most for its, most in kinds[0]) for qos, tier in kinds[1]) and \
        (bool(here) or all(ours.get(k) == "RUNNING" for k, state in stock.items() if (k[1], state) == ("JobState", "RUNNING")) and
         any((k[1], state) == ("JobState", "RUNNING") and k[0] not in running for k, state in stock.items()))


def blames_working_nodes(stock: Seen, job: str) -> bool:
    """Stock calls nodes unavailable that are in service: its pass has set them aside for a job that stands before this one."""
    blamed = re.fullmatch(r"ReqNodeNotAvail,_UnavailableNodes:(\S+)", stock.get((job, "Reason"), ""))
    return bool(blamed) and all(re.fullmatch(r"(IDLE|MIXED|ALLOCATED)(\+PLANNED)?", stock.get((f"node {node}", "State"), ""))
                                for node in node_names(blamed[1]))


def overtakes(typed: list[str], stock: Seen, ours: Seen, found: Differences, key: tuple[str, str]) -> bool:
    """A job runs on one side, and on the other waits only for its turn.

    Where it runs here, our backfill has started it, and those who wait begin here no later than stock expects them to.
    Where it runs on stock, its main scheduler has passed a job whose nodes it keeps for those of another partition,
    however long that delays it; ours has a plan for that one, too."""
    if key[1] != "JobState" or not key[0].startswith("job ") or "conf SchedulerType=sched/builtin" in typed:
        return False
    whole = key[0].split("_")[0]
    if found[key] in (("PENDING", "RUNNING"), ("", "RUNNING"), ("PENDING", "CONFIGURING")):
        untold = "|None" * any("," in stock.get((name, "Partition"), "") for name in (key[0], whole))    # of several partitions stock takes its reason back
        return any(re.fullmatch(f"Priority|{KEPT}{untold}", stock.get((name, "Reason"), "")) or blames_working_nodes(stock, name)
                   for name in (key[0], whole)) and \
            ours.get((key[0], SCHEDULER)) == "Backfill" and (delays_nobody(stock, ours, whole) or beside_whole_shards(typed, stock, ours, key[0]))
    return found[key] in (("RUNNING", "PENDING"), ("RUNNING", "")) and stock.get((key[0], SCHEDULER)) != "Backfill" and \
        "Priority" in (ours.get((key[0], "Reason")), ours.get((whole, "Reason"))) and \
        any(field == "Reason" and re.fullmatch(KEPT, why) and int(ours.get((name, START), "0")) for (name, field), why in stock.items())


def beside_whole_shards(typed: list[str], stock: Seen, ours: Seen, job: str) -> bool:
    """Stock never plans a job that wants shards and whole nodes.  Ours does, so those behind that one begin later here.  A job that
    is over before stock expects any of them to begin is not to blame."""
    names = [f"job {name}" for line in typed for name in re.findall(r" -J (\w+) (?=.*shard)(?=.*--exclusive)", line)]
    end = stamp(ours.get((job, "EndTime"), ""))
    return any(int(ours.get((name, START), "0")) and stock.get((name, START)) == "0" for name in names) and \
        all(0 < end <= int(at) + 120 for (name, field), at in stock.items() if field == START and int(at) and name != job)


def passes_an_array(typed: list[str], stock: Seen, ours: Seen, found: Differences, key: tuple[str, str]) -> bool:
    """As passes(), where the job that is passed is an array: stock keeps nodes for each of its tasks, and shows only those of
    the last.  Ours promises something to one task at most, of the first array of a partition; nobody else begins later here."""
    job = key[0].split("_")[0]
    planned_task = stock.get((job, "Reason")) in ("JobArrayTaskLimit", "None") and bool(stock.get((job, PLANNED)))     # such a reason stays
    if key[1] != "JobState" or found[key] not in (("PENDING", "RUNNING"), ("", "RUNNING")) or ours.get((key[0], SCHEDULER)) != "Backfill" or \
            not ("Priority" in (stock.get((key[0], "Reason")), stock.get((job, "Reason"))) or planned_task):
        return False
    arrays = {f"job {name}" for line in typed if " -a " in line for name in re.findall(r" -J (j\d+)", line)}
    passed = {name: why for name in arrays for why in ("Priority", "Resources") if stock.get((name, "Reason")) == ours.get((name, "Reason")) == why and
              stock.get((name, PLANNED)) and behind(stock, job, name)}
    return bool(passed) and delays_nobody({k: v for k, v in stock.items() if passed.get(k[0]) != "Priority"}, ours, job)


def opened_by_backfill(stock: Seen, ours: Seen, found: Differences, key: tuple[str, str]) -> bool:
    """A job runs on both sides, behind one that waits in its partition and in another.  Stock's main scheduler closes the
    other partition's nodes, lets the job pass, and starts it on the rest.  Ours leaves it to backfill, which may choose
    from the closed nodes, too, where that delays nobody."""
    job, part = key[0], ours.get((key[0], "Partition"))
    if key[1] != "NodeList" or not all(found[key]) or (stock.get((job, SCHEDULER)), ours.get((job, SCHEDULER))) != ("Main", "Backfill") or \
            stock.get((job, "Partition")) != part:
        return False
    ahead = [stock[name, "Partition"].split(",") for (name, field), why in stock.items()
             if field == "Reason" and re.fullmatch(KEPT, why) and ours.get((name, field)) == "Resources" and behind(ours, job, name)]
    closed = {node for parts in ahead if part in parts for other in parts if other != part
              for node in node_names(stock[f"partition {other}", "Nodes"])}
    there, here = map(node_names, found[key])
    return bool(here - there) and here - there <= closed and delays_nobody(stock, ours, job.split("_")[0])


def protects(stock: Seen, ours: Seen, found: Differences, key: tuple[str, str]) -> bool:
    """Stock's backfill has started a job that waits for its turn here, where ours keeps a promise to one ahead of it.
    That one is for several partitions, and stock plans it in its first, ours where it begins first; or it is heterogeneous, and
    stock plans each component by itself; or it wants those nodes, and stock has found no plan for it at all."""
    taken = node_names(stock.get((key[0], "NodeList"), ""))
    return key[1] == "JobState" and found[key] == ("RUNNING", "PENDING") and stock.get((key[0], SCHEDULER)) == "Backfill" and \
        any(field == START and behind(ours, key[0], name) and
            (("," in stock[name, "Partition"] or "+" in name) and 0 < int(ours.get((name, START), "0")) < int(at) - 120 or
             (at, stock[name, "Reason"]) == ("0", "Resources") and taken & node_names(ours.get((name, PLANNED), "")))
            for (name, field), at in stock.items())


def planned_elsewhere(stock: Seen, ours: Seen, found: Differences, key: tuple[str, str]) -> bool:
    """Stock's backfill has started a job on a node that ours keeps for one ahead of it.  Stock plans that one on other
    nodes, and no earlier: which of several nodes a plan takes is arbitrary."""
    if key[1] != "JobState" or found[key] != ("RUNNING", "PENDING") or stock.get((key[0], SCHEDULER)) != "Backfill":
        return False
    taken = node_names(stock[key[0], "NodeList"])
    return any(field == PLANNED and behind(ours, key[0], name) and taken & node_names(nodes) and
               stock.get((name, PLANNED)) and not taken & node_names(stock[name, PLANNED]) and
               0 < int(ours[name, START]) <= int(stock[name, START]) + 120 for (name, field), nodes in ours.items())


def jumps_the_queue(stock: Seen, found: Differences, key: tuple[str, str]) -> bool:
    """A heterogeneous job runs here in place of one that stock has started, and that is ahead of a component in its partition.
    No row excuses that."""
    parts = [name for (name, field), states in found.items()
             if name.startswith(key[0].split("+")[0] + "+") and (field, states) == ("JobState", ("PENDING", "RUNNING"))]
    return any((field, states) == ("JobState", ("RUNNING", "PENDING")) and stock[name, "Partition"] == stock[part, "Partition"] and behind(stock, part, name)
               for (name, field), states in found.items() for part in parts)


def passed_for_its_time(stock: Seen, ours: Seen, found: Differences, key: tuple[str, str]) -> bool:
    """A job fits its partition's MaxTime by --time-min alone.  Of stock's schedulers only backfill counts with that, so the
    other one has given what came free to a job behind it.  Which of them comes first is chance; ours keeps the order."""
    job = key[0]
    if key[1] != "JobState" or found[key] != ("PENDING", "RUNNING") or stock.get((job, "TimeMin"), "N/A") == "N/A":
        return False
    return stock[job, "TimeLimit"] != ours[job, "TimeLimit"] == stock.get((f"partition {ours[job, 'Partition']}", "MaxTime")) and \
        any((field, states) == ("JobState", ("RUNNING", "PENDING")) and stock.get((name, SCHEDULER)) == "Main" and behind(stock, name, job)
            for (name, field), states in found.items())


def takes_memory_of_component(typed: list[str], stock: Seen, ours: Seen, key: tuple[str, str]) -> bool:
    """One side has started a job on a node that lacks the memory for it on the other, by no more than components hold there
    in excess: stock has given these the default memory of another of their partitions (LAST)."""
    if key[1] not in ("JobState", "NodeList"):
        return False
    several = {f"job {job}" for line in typed if re.search(SEVERAL, line) for job in re.findall(r" -J (j\d+)", line)}

    def lacks(one: Seen, other: Seen, node: str) -> bool:
        mem, free = f"on {node} Mem", int(other[f"node {node}", "RealMemory"]) - int(other[f"node {node}", "AllocMem"])
        excess = sum(int(other.get((name, field), mb)) - int(mb) for (name, field), mb in one.items()
                     if field == mem and name.split("+")[0] in several and one[name, "JobState"] == "RUNNING")
        free += sum(int(mb) for (name, field), mb in other.items()      # what its own components have taken instead
                    if field == mem and name.split("+")[0] == key[0].split("+")[0] and other[name, "JobState"] == "RUNNING")
        return free < int(one.get((key[0], mem), "0")) <= free + excess
    return bool(several) and any(lacks(one, other, node) for one, other in ((stock, ours), (ours, stock)) if one.get((key[0], "JobState")) == "RUNNING"
                                 for node in node_names(one[key[0], "NodeList"]) - node_names(other.get((key[0], "NodeList"), "")))


def waits_for_room(stock: Seen, job: str) -> bool:
    """Has stock looked for nodes, and found none?  In a job's second partition it blames the first, or takes its reason back."""
    return bool(re.fullmatch("Resources" + f"|None|{KEPT}" * ("," in stock.get((job, "Partition"), "")), stock.get((job, "Reason"), "")))


def stuck(stock: Seen, found: Differences, key: tuple[str, str]) -> bool:
    """Stock has taken a job that it does not start though nothing runs, and nothing is drained or reserved: it never
    will.  Ours starts it, or has refused it."""
    return key[1] == "JobState" and found[key] in (("PENDING", "RUNNING"), ("PENDING", ""), ("PENDING", "FAILED")) and \
        waits_for_room(stock, key[0]) and not any(name.startswith("reservation") for name, _ in stock) and \
        all(state == "IDLE" for (name, field), state in stock.items() if name.startswith("node") and field == "State")


def sent_to_the_silent(typed: list[str], stock: Seen, found: Differences) -> bool:
    """Stock has started a job on a node whose daemon is dead and that it shows as not responding.  An undrain or resume makes a
    node available there before it has answered, and its silence does not take that back."""
    opened = {node for line in typed for names in re.findall(r"nodename=(\S+) state=(?:undrain|resume)", line) for node in node_names(names)}
    return any(f"kill {node}" in typed and "NOT_RESPONDING" in stock.get((f"node {node}", "State"), "")
               for (name, field), (nodes, _) in found.items() if name.startswith("job ") and field == "NodeList"
               for node in opened & node_names(nodes))


def learnt_by_a_launch(typed: list[str], before: Seen, ours: Seen, found: Differences) -> bool:
    """A jump of the clock has made a job and a round of pings due at once, and nobody knew yet that a node is dead.  Ours has sent
    the job there and requeued it; stock's ping came before its scheduler."""
    dead = [f"node {line[5:]}" for line in typed if line.startswith("kill ")]
    return typed[-1].startswith("pass ") and \
        any("NOT_RESPONDING" in ours.get((node, "State"), "") and "NOT_RESPONDING" not in before.get((node, "State"), "") for node in dead) and \
        any(field == "SubmitTime" and there < here and before.get((job, "Reason")) == "BeginTime" for (job, field), (there, here) in found.items())


def sidesteps(seen: Seen, job: str, lines: list[str]) -> bool:
    """Stock's backfill has started it, and has left out the nodes that it had just planned for others, or for this
    job in another of its partitions."""
    return seen.get((job, SCHEDULER)) == "Backfill" and (any(re.search(PARTS, line) for line in lines) or
                                                        any(field == PLANNED for _, field in seen))


def shares(stock: Seen, ours: Seen, found: Differences, key: tuple[str, str]) -> bool:
    """Where cores may be shared a job starts here alone, or on other nodes, and one of two things explains it.

    Too few cores are free.  Stock sorts the jobs of a partition into layers and takes the fullest layer that
    has room, if one has; ours takes the cores that the fewest jobs use.

    Or its node has jobs that share and jobs that do not, each kind on cores of its own.  Stock keeps them on different nodes,
    and takes for one that shares also a job that has asked to in a partition that does not allow it."""
    def running(seen: Seen, node: str) -> list[str]:
        return [name for name, field in seen if field == f"on {node} CPUs" and seen.get((name, "JobState")) in ("RUNNING", "STOPPED")]

    def overfull(seen: Seen) -> bool:
        return any(sum(int(seen[job, f"on {node} CPUs"]) for job in running(seen, node)) > int(seen[f"node {node}", "CPUTot"])
                   for node in node_names(seen.get((key[0], "NodeList"), "")))

    def may(job: str) -> bool:
        return ours.get((job, "OverSubscribe")) == "YES" and ours[job, "Partition"] != "short"

    def mixed(nodes: str) -> bool:
        there = [job for node in node_names(nodes) for job in running(stock, node)]
        return any(stock[job, "OverSubscribe"] == "YES" for job in there) and \
            any(stock.get((f"partition {stock[job, 'Partition']}", "OverSubscribe"), "NO") != "NO" for job in there)

    def forced_beside_others() -> bool:
        def sharing(job: str) -> str:
            return ours.get((f"partition {ours[job, 'Partition']}", "OverSubscribe"), "")
        more = node_names(ours[key[0], "NodeList"]) - node_names(stock.get((key[0], "NodeList"), ""))
        return bool(re.fullmatch("FORCE:[2-9]", sharing(key[0]))) and not overfull(ours) and \
            any(sharing(job) == "NO" for node in more for job in running(ours, node))
    if key[1] == "NodeList" and all(found[key]):
        return forced_beside_others() or ((overfull(stock) or overfull(ours)) if may(key[0]) else mixed(found[key][1]))
    if key[1] != "JobState" or found[key] != ("PENDING", "RUNNING"):
        return False
    nodes = ours.get((key[0], "NodeList"), "")
    beside = [job for node in node_names(nodes) for job in running(ours, node)]
    return (overfull(ours) if may(key[0]) else mixed(nodes)) or len(set(map(may, beside))) > 1


def spreads(stock: Seen, ours: Seen, key: tuple[str, str]) -> bool:
    """With --spread-job stock spreads CPUs, and counts threads as such; ours spreads tasks, no less evenly, and has at most
    a thread more on each node."""
    def cpus(seen: Seen) -> list[int]:
        return [int(seen.get((key[0], f"on {node} CPUs"), "0")) for node in node_names(seen.get((key[0], "NodeList"), ""))]

    def gap(seen: Seen) -> int:
        return max(cpus(seen), default=0) - min(cpus(seen), default=0)
    return bool(re.fullmatch(r"on \w+ CPUs", key[1])) and (key[0], "SpreadJob") in stock and key in stock and key in ours and gap(ours) <= gap(stock) and \
        sum(n - 1 for n in cpus(ours)) <= sum(cpus(stock))


def spreads_further(stock: Seen, ours: Seen, key: tuple[str, str]) -> bool:
    """With --spread-job stock takes a node of each weight, if need be more than were asked for, and without a CPU.  Ours
    takes some of these: several where the job has several tasks, and GPUs for them."""
    job = key[0]
    if key[1] != "NodeList" or (job, "SpreadJob") not in stock:
        return False
    there, here = (node_names(seen.get(key, "")) for seen in (stock, ours))
    single = ours.get((job, "NumTasks")) == "1" or re.search(r"gpu:(\w+:)?1$", ours.get((job, "TresPerJob"), ""))
    return here < there and len(here) >= (1 if single else 2)


def ranked_anew(typed: list[str], stock: Seen, ours: Seen, found: Differences, key: tuple[str, str]) -> bool:
    """The priority of a QOS has changed, and a job runs here with its new one, or is not passed by a new job.  Stock has the old
    one until PriorityCalcPeriod.  A new job that may not pass here goes on to its next partition."""
    if key[1] not in ("JobState", "Partition") or not any(re.search(r"modify qos \w+ set Priority=", line) for line in typed):
        return False
    if key[1] == "Partition":
        return stock.get((key[0], "JobState")) == ours.get((key[0], "JobState")) == "RUNNING" and \
            any(field == "Reason" and why == "Resources" and ours[name, "Partition"] == found[key][0] and
                rank(stock, name)[1] < rank(stock, key[0])[1] <= rank(ours, name)[1] for (name, field), why in ours.items())
    if found[key] == ("RUNNING", "PENDING"):
        return any(field == "Reason" and why == "Resources" and rank(stock, name)[1] < rank(ours, key[0])[1] <= rank(ours, name)[1]
                   for (name, field), why in ours.items())
    return found[key] == ("PENDING", "RUNNING") and rank(stock, key[0])[1] < rank(ours, key[0])[1]


def ranked_in_last_qos(typed: list[str], stock: Seen, found: Differences, key: tuple[str, str]) -> bool:
    """A job has its turn before those that it may preempt.  While one for several QOS waits, stock asks that of the QOS that it
    has tried last, ours of the one whose turn it is: a job that is first there is behind here."""
    several = [f"job {name}" for line in typed for name in re.findall(r" -J (j\d+) .*-q \w+,", line)]
    return key[1] == "Reason" and found[key] in (("Resources", "Priority"), ("None", "Priority")) and "conf PreemptType=preempt/qos" in typed and \
        any(name != key[0] and stock.get((name, "JobState")) == "PENDING" and stock[name, "Partition"] == stock[key[0], "Partition"] for name in several)


def bills_the_request(typed: list[str], seen: Seen, key: tuple[str, str], values: tuple[str, str]) -> bool:
    """A job has started as the clock jumped or its nodes booted, with more CPUs than it asked for.  Without weights its billing is
    its CPUs; stock keeps that of its request."""
    stock, ours = (re.sub(r"billing=\d+", "", value) for value in values)
    asked = re.search(r"billing=\d+", seen.get((key[0].replace("sacct", "job"), "ReqTRES"), ""))
    return stock == ours and bool(asked) and set(re.findall(r"billing=\d+", values[0])) == {asked[0]} and \
        re.findall(r"billing=(\d+)", values[1]) == re.findall(r"cpu=(\d+)", values[1]) and \
        any(line.startswith(("pass ", "boot ")) for line in typed) and not site_has(typed, "TRESBillingWeights")


def over_reserved_cores(stock: Seen, found: Differences) -> bool:
    """Stock has chosen whole nodes for a reservation of which another has cores; ours takes such nodes last."""
    partly = {node for (name, field), nodes in stock.items() if field == "Nodes" and (name, "CoreIDs") in stock for node in node_names(nodes)}
    return any(name.startswith("reservation ") and field == "Nodes" and (name, "CoreIDs") not in stock and
               len(node_names(there)) == len(node_names(here)) and set() < node_names(there) - node_names(here) <= partly
               for (name, field), (there, here) in found.items())


def shares_socket(typed: list[str], stock: Seen, key: tuple[str, str]) -> bool:
    """Under CR_Socket stock gives a job a socket of which one of another partition, under CR_Core, has cores."""
    nodes = node_names(stock.get((key[0], "NodeList"), ""))
    return bool(re.fullmatch(r"JobState|on \w+ Mem", key[1])) and any(re.match(r"(conf|set) PartitionName=.*CR_Socket", line) for line in typed) and \
        any(field == "JobState" and state == "RUNNING" and stock[name, "Partition"] != stock.get((key[0], "Partition")) and
            nodes & node_names(stock[name, "NodeList"]) for (name, field), state in stock.items())


def counted_late(typed: list[str], found: Differences, key: tuple[str, str]) -> bool:
    """scontrol has given a partition a QOS: ours counts the jobs that are there already against its limits, stock only
    after a reconfigure."""
    return key[1] == "Reason" and found[key][1].startswith("QOS") and \
        bool(re.search(r"(?is) -J j.*update partitionname=\w+ qos=\w", "\n".join(typed)))


def second_factor(typed: list[str], found: Differences, key: tuple[str, str]) -> bool:
    """Where the partition has a QOS, stock forgets the LimitFactor of the job's own for limits on nodes, and for no others."""
    return key[1] == "Reason" and bool(re.fullmatch(r"Assoc\w+Node\w*Limit", found[key][0])) and found[key][1] == "None" and \
        all(any(re.search(words, line) for line in typed) for words in ("LimitFactor=2", "^conf PartitionName=.* QOS="))


def short_of_cpus(typed: list[str], stock: Seen, ours: Seen, found: Differences, key: tuple[str, str]) -> bool:
    """NumTasks= leaves a job of several CPUs a task one CPU for each, and stock never starts it.  Here it runs with all that
    its tasks need, or it tells the limit of its account or QOS that forbids so much."""
    job = key[0]
    limited = key[1] == "Reason" and bool(re.fullmatch(r"(QOS|Assoc|Max)\w*(Cpu|CPU|Mem|Billing|Node)\w*", found[key][1]))
    if not (limited or key[1] == "JobState" and found[key] == ("PENDING", "RUNNING")) or \
            not any(re.search(rf"jobid=\{{{job[4:]}\}} NumTasks=", line) for line in typed):
        return False
    asked, tasks, each, has = (int(value) if value.isdigit() else 0 for value in
                               (*(stock.get((job, field), "") for field in ("NumCPUs", "NumTasks", "CPUs/Task")), ours[job, "NumCPUs"]))
    return bool(re.fullmatch(f"Resources|Licenses|{KEPT}", stock.get((job, "Reason"), ""))) and 1 < asked == tasks < tasks * each and \
        (limited or tasks * each <= has)


def out_of_service(seen: Seen, part: str) -> tuple[set[str], set[str]]:
    """The nodes of a partition that take no jobs, and its others."""
    nodes = node_names(seen.get((f"partition {part}", "Nodes"), ""))
    out = {node for node in nodes if re.search("DOWN|DRAIN|FAIL", seen.get((f"node {node}", "State"), "DOWN"))}     # a FUTURE one is not shown
    return out, nodes - out


def closed_in_vain(stock: Seen, found: Differences, key: tuple[str, str]) -> bool:
    """A job runs on both sides, here on nodes of a partition where one waits whose QOS is not allowed there.  Too few nodes are
    in service for that one: stock's main scheduler finds that first, and keeps the others for it."""
    if key[1] != "NodeList" or not all(found[key]) or stock.get((key[0], SCHEDULER)) != "Main":
        return False
    there, here = map(node_names, found[key])
    refused = [(name, out_of_service(stock, stock[name, "Partition"])[1]) for (name, field), why in stock.items()
               if field == "Reason" and why.startswith("Job's_QOS_not_permitted") and behind(stock, key[0], name)]
    return any(here - there and here - there <= up and len(up) < int(stock.get((name, "NumNodes?"), "0").split("-")[0]) for name, up in refused)


def closed_for_a_reservation(stock: Seen, found: Differences, key: tuple[str, str]) -> bool:
    """A job runs on both sides, here on nodes of a reservation that has not begun and is out of its way.  A job ahead of it
    waits for that reservation, and stock's main scheduler sets the nodes aside for the rest of its pass."""
    if key[1] != "NodeList" or not all(found[key]) or stock.get((key[0], SCHEDULER)) != "Main":
        return False
    there, here = map(node_names, found[key])
    awaited = {resv for (name, field), why in stock.items() if (field, why) == ("Reason", "Reservation") and behind(stock, key[0], name)
               for resv in stock.get((name, "Reservation"), "").split(",")}
    return bool(here - there) and here - there <= {node for resv in awaited if stock.get((f"reservation {resv}", "State")) == "INACTIVE"
                                                   for node in node_names(stock[f"reservation {resv}", "Nodes"])}


def kept_in_vain(stock: Seen, ours: Seen, found: Differences, key: tuple[str, str]) -> bool:
    """A job runs here alone, on nodes that stock keeps for a component whose fellow its partition does not admit."""
    if key[1] != "JobState" or found[key] != ("PENDING", "RUNNING"):
        return False
    refused = {name.split("+")[0] for (name, field), why in stock.items() if field == "Reason" and "+" in name and re.fullmatch(REFUSED, why)}
    return any(field == PLANNED and name.split("+")[0] in refused and node_names(nodes) & node_names(ours[key[0], "NodeList"])
               for (name, field), nodes in stock.items())


def blames_others(stock: Seen, found: Differences, key: tuple[str, str]) -> bool:
    """The nodes that are in service have too few CPUs for a job, and ours names the others.  Stock says Resources as long as
    some job has one of them to itself."""
    if key[1] != "Reason" or found[key][0] != "Resources" or not found[key][1].startswith("ReqNodeNotAvail,_UnavailableNodes:"):
        return False
    out, up = out_of_service(stock, stock[key[0], "Partition"])
    cpus = stock[key[0], "NumCPUs"].split("-")[0]
    return bool(out) and sum(int(stock[f"node {node}", "CPUTot"]) for node in up) < int(cpus) and \
        any(stock[f"node {node}", "State"].startswith("ALLOCATED") for node in up)


def counted_as_new(typed: list[str], stock: Seen, key: tuple[str, str], values: tuple[str, str]) -> bool:
    """A job waits for a node that its group has already, which costs nothing under a limit on nodes.  Stock's main scheduler
    finds no node, counts a new one, tells the limit and goes on to the next job; its backfill plans the job and takes that
    reason back.  Here the job waits for Resources, and the next behind it.  If it may not wait and the nodes are reserved, both
    refuse it: stock for the limit, ours for the reservation."""
    if key[1] not in ("Reason", "err") or not any(re.search(r"sacctmgr .*TRES\w*=\S*node=\d", line) for line in typed):
        return False
    if key[1] == "err":
        return "allocate resources: Job violates accounting/QOS policy" in values[0] and "Requested reservation is in use" in values[1]
    planned = [name for (name, field), why in stock.items() if field == "Reason" and re.fullmatch(rf"None|(?=\w*Node){LIMIT}", why) and
               stock.get((name, "JobState")) == "PENDING" and stock.get((name, PLANNED))]
    if values == ("Resources", "Priority"):
        return any(behind(stock, key[0], name) for name in planned)
    return values in (("None", "Resources"), ("None", "Priority")) and key[0] in planned


def weighs_a_thread(typed: list[str], stock: Seen, key: tuple[str, str], values: tuple[str, str]) -> bool:
    """A job waits for an odd number of CPUs, in all or on each node, and its priority differs by the weight of one for each, the second
    thread of the last core.  Ours counts that from the next PriorityCalcPeriod or reconfigure on; stock unless its backfill was the
    last to look at the job, or nothing has since it was requeued."""
    weights = re.findall(r"PriorityWeightJobSize=(\d+)", " ".join(typed)) if key[1] == "Priority" else []
    if not weights or stock.get((key[0], "JobState")) != "PENDING" or not all(map(str.isdigit, values)):
        return False
    cpus = sum(int(count) for (_, field), count in stock.items() if field == "CPUTot")
    asked, nodes = int(stock[key[0], "NumCPUs"].split("-")[-1]), int((re.findall(r"node=(\d+)", stock.get((key[0], "ReqTRES"), "")) or [1])[0])
    threads = nodes if nodes and asked % (2 * nodes) == nodes else asked % 2
    return bool(threads) and "0" not in values and abs(int(values[0]) - int(values[1])) <= threads * int(weights[-1]) / cpus / 2 + 1


def weighs_a_guess(typed: list[str], stock: Seen, key: tuple[str, str], values: tuple[str, str]) -> bool:
    """A waiting job may get more CPUs than it names, for a range of nodes or whole sockets, and PriorityWeightJobSize counts these.
    Stock takes what its last look at the nodes has given, ours what the job would get of idle ones: four CPUs apart at most."""
    weights = re.findall(r"PriorityWeightJobSize=(\d+)", " ".join(typed)) if key[1] == "Priority" else []
    if not weights or stock.get((key[0], "JobState")) != "PENDING" or not all(map(str.isdigit, values)) or "0" in values:
        return False
    cpus = sum(int(count) for (_, field), count in stock.items() if field == "CPUTot")
    return any(re.search(r"-N\d-\d|CR_Socket", line) for line in about(typed, key[0])) and \
        abs(int(values[0]) - int(values[1])) <= 4 * int(weights[-1]) / cpus / 2 + 1


def mails_early(seen: Seen, key: tuple[str, str], values: tuple[str, str]) -> bool:
    """The waiting tasks of an array were cancelled while others run.  Stock mails the array's end then, and again at its end."""
    return key[1].startswith("mail-Ended ") and not values[1] and seen.get((key[0], "JobState")) == "CANCELLED" and \
        any(name.startswith(f"{key[0]}_") and (field, state) == ("JobState", "RUNNING") for (name, field), state in seen.items())


def revives_flag(typed: list[str], key: tuple[str, str], values: tuple[str, str]) -> bool:
    """Only stock shows UsersAreCoords, and nobody has set that since the account was deleted, in this round or an earlier one.
    A dump shows the flag by leaving out the account's description."""
    since = re.split(r"root# [^\n]*delete account sub\b", "\n".join(typed))[-1]
    dumped = re.sub(r"(?<=Account - 'sub'):Description='\w*':Organization='\w*'", "", values[1])
    return key[0] == "command" and "=UsersAreCoords" not in since and \
        (values[0].replace("|UsersAreCoords", "|None") == values[1] or values[0] == dumped)


def past_both_ends(typed: list[str], seen: Seen, key: tuple[str, str], values: tuple[str, str]) -> bool:
    """The clock has jumped over the end of a job's reservation, and then over its own limit.  Stock looks at the limit first."""
    limit = re.fullmatch(r"(\d\d):(\d\d):00", seen.get((key[0], "TimeLimit"), ""))
    if key[1] != "output" or not limit or seen.get((key[0], "JobState")) != "TIMEOUT" or not any(line.startswith("pass ") for line in typed):
        return False
    ran = stamp(seen.get((key[0], "EndTime"), "")) - stamp(seen.get((key[0], "StartTime"), ""))
    return ran >= (int(limit[1]) * 60 + int(limit[2])) * 60 and \
        values[0] == re.sub(r"\nerror: \*\*\* REASON: Reservation \S+ which this job was running under, has ended \*\*\*", "", values[1])


def fits_no_size(typed: list[str], seen: Seen, key: tuple[str, str], values: tuple[str, str]) -> bool:
    """A partition of the job has MinNodes above MaxNodes.  Stock says PartitionConfig at submission and PartitionNodeLimit
    when its main scheduler comes to the job, and its backfill takes either back.  A job that was cancelled keeps its reason
    when the partition changes again."""
    if key[1] != "Reason" or values[0] not in ("None", "PartitionConfig") or values[1] != "PartitionNodeLimit":
        return False
    if seen.get((key[0], "JobState")) == "CANCELLED":
        least, most = ([int(n) for line in typed for n in re.findall(rf"(?i){word}=(\d+)", line)] for word in ("minnodes", "maxnodes"))
        return bool(least and most) and max(least) > min(most)
    bounds = [[seen.get((f"partition {part}", field), "") for field in ("MinNodes", "MaxNodes")]
              for part in seen.get((key[0], "Partition"), "").split(",")]
    return any(least.isdigit() and most.isdigit() and int(least) > int(most) for least, most in bounds)


def just_ended(before: Seen, seen: Seen) -> list[str]:
    """The jobs that have just ended."""
    return [name for (name, field), state in before.items() if field == "JobState" and state in ("RUNNING", "STOPPED") and
            seen.get((name, field)) not in (state, "RUNNING")]


def just_left(before: Seen, seen: Seen) -> set[str]:
    """The nodes of jobs that have just ended."""
    return {node for name in just_ended(before, seen) for node in node_names(before.get((name, "NodeList"), ""))}


def cleaned(before: Seen, seen: Seen, stock: str, ours: str) -> bool:
    """Several jobs that have just ended become clean one after the other: ours starts the next job on the nodes of the first
    of them, or on others, stock looks at all some moments later.  Or stock starts it elsewhere while the last is cleaned,
    which may also be a single job's last node."""
    there, here, left = node_names(stock), node_names(ours), just_left(before, seen)
    return len(just_ended(before, seen)) > 1 and there - here <= left or \
        (len(just_ended(before, seen)) > 1 or len(left) > 1) and bool(here - there) and here - there <= left


def follows_allocation(before: Seen, seen: Seen, job: str, stock: str, ours: str) -> bool:
    """A job has waited at a limit for one of srun or salloc that has just ended.  Ours starts it at once, beside the nodes that
    are being cleaned; stock comes to it when they are clean, and takes them."""
    left = {node for name in just_ended(before, seen) if before.get((name, "BatchFlag")) == "0" for node in node_names(before.get((name, "NodeList"), ""))}
    only_there = node_names(stock) - node_names(ours)
    return bool(re.fullmatch(LIMIT, before.get((job, "Reason"), "")) and only_there) and only_there <= left


def other_devices(before: Seen, seen: Seen, found: Differences, job: str) -> bool:
    """As many GPUs on the same nodes, but others: of several jobs that have just ended, ours starts the next job when
    the first is clean, stock some moments later."""
    return before.get((job, "JobState")) != "RUNNING" and not {(job, "AllocTRES"), (job, "NodeList")} & set(found) and \
        len(just_ended(before, seen)) > 1 and bool(node_names(seen.get((job, "NodeList"), "")) & just_left(before, seen))


def other_types(typed: list[str], found: Differences, key: tuple[str, str]) -> bool:
    """Where GPUs have cores a job for several nodes has as many GPUs on each, but of other types, and has named none.  GPUs
    follow the cores.  Ours keeps those of the last socket; stock, with a number for the whole job, some of both."""
    lines = [line for line in typed if f" -J {key[0][4:]} " in line]
    counts = [{sum(map(int, re.findall(r"gpu:\w+:(\d+)", text))) for text in texts}
              for (name, field), texts in found.items() if name == key[0] and re.fullmatch(r"on \w+ GRES", field)]
    return key[1] == "JOB_GRES" and site_has(typed, "(RestrictedCoresPerGPU=|gres.conf=near)") and not {(key[0], "AllocTRES"), (key[0], "NodeList")} & set(found) and \
        any(re.search(r"(?=.* -N[2-9]).* (-G ?|--gpus=)\d+ ", line) for line in lines) and bool(counts) and all(len(both) == 1 for both in counts)


def trade_devices(before: Seen, seen: Seen, found: Differences, key: tuple[str, str]) -> bool:
    """As many GPUs of the same types on a node that a job has just left, but others, and another job starts there too, or is ahead.
    Ours starts one of them on a GPU that was free, before those of the job that has ended are clean; stock waits for the node."""
    job, field = key
    counts = {tuple(re.findall(r"([\w:]+:[1-9]\d*)\(IDX:", had)) or had for had in found[key]}     # stock names types of which it has none
    starts = {name for name, other in (*seen, *found) if other == field and before.get((name, "JobState")) == "PENDING"}
    return len(counts) == 1 and job in starts and (len(starts) > 1 or before.get((job, "Reason")) == "Priority") and \
        field.split()[1] in just_left(before, seen) and not {(job, "AllocTRES"), (job, "NodeList")} & set(found)


def taken_back(release: str, typed: list[str], stock: str) -> str:
    """The command that takes the last one back where it was carried out though stock refused it."""
    for row in BETTER:
        match = re.search(row.typed, typed[-1])
        if match and re.search(row.releases, release) and re.search(row.stock, stock) and \
                any(re.search(row.earlier, line) for line in typed) and \
                re.search(row.job, " ".join(line for line in typed if line.startswith("conf ") or f" -J {match.expand(row.back)} " in line)):
            return match.expand(row.back)
    return ""


def granted_nothing(line: str, seen: Seen, stock: str) -> str:
    """With --immediate 26.05 grants a job that it has only queued (for a deadline, or a partition that refuses it): its name."""
    job = re.search(r" -I .*-J (j\d+) ", line)
    return job[1] if job and re.search("has been revoked|Granted job", stock) and \
        (not node_names(seen.get((f"job {job[1]}", "NodeList"), "")) or seen[f"job {job[1]}", SCHEDULER] != "Submit" and "revoked" in stock) else ""


def skipped_number(line: str, stock: str, ours: str) -> str:
    """Stock uses up a number for some steps that it refuses.  The name of a job whose step differs in nothing else."""
    job, there, here = re.match(r"in \{(j\d+)", line), *(re.search(r"(?: step=|StepId=\d+\.)(\d+) ", text) for text in (stock, ours))
    return job[1] if job and there and here and int(there[1]) > int(here[1]) and \
        sorted(stock.replace(there[0], here[0]).splitlines()) == sorted(ours.splitlines()) else ""


def keeps_memory(typed: list[str], stock: str) -> str:
    """The job of a step that has just run with --mem-per-gpu, and with GPUs on only some of its nodes.  Stock never gives the memory
    of those GPUs back to the job, so that later steps avoid their nodes or wait."""
    step = re.match(r"in \{(j\d+)\}: srun ", typed[-1])
    lines = [line for line in typed if step and f" -J {step[1]} " in line] + typed[-1:]
    nodes, with_gpus = (set(re.findall(rf"\d on (\w+) .* cuda={gpus}", stock)) for gpus in ("", r"\d"))
    return step[1] if step and set() < with_gpus < nodes and any("--mem-per-gpu" in line for line in lines) else ""


def left_over(release: str, line: str, stock: str) -> str:
    """Of a heterogeneous job that it refuses for a limit 26.05 keeps a component, as a job of its own: its name."""
    job = re.search(r" -J (j\d+) .*: ", line)
    return job[1] if job and release.startswith("26.05") and "accounting/QOS policy" in stock else ""


def first_of_parts(typed: list[str], stock: str, ours: str) -> bool:
    """Of an update of a heterogeneous job stock tells only how its last component took it; ours that one refused."""
    job = re.search(r"scontrol (?:update jobid=|u?hold |release )\{(j\d+)\}(?: |$)", typed[-1])
    return bool(job and not stock and ours and any(f" -J {job[1]} " in line and " : " in line for line in typed))


@functools.lru_cache(4096)
def concerns(line: str, job: str) -> bool:
    """Is the command about this job, or about none?"""
    return job in re.findall(r"\bj\d+", line) or not re.search(r" -J |\{j\d", line)


def about(typed: list[str], name: str) -> list[str]:
    """The commands that may have made an object what it is: those about other jobs did not."""
    match = re.match(r"(?:job|step|sacct) (j\d+)", name)
    if not match:
        return typed
    return [line for line in typed if concerns(line, match[1])]


def site_has(typed: list[str], site: str) -> bool:
    """Is a row's pattern for slurm.conf met, or has it none?"""
    return not site or any(re.match(f"conf .*{site}", line) for line in typed)


def has_more(side: str, stock: str, ours: str) -> bool:
    """Has that side the larger number, or is none named?"""
    return not side or (int(ours) > int(stock)) == (side == "ours")


def apart(release: str, typed: list[str], before: Seen, seen: Seen, found: Differences, key: tuple[str, str]) -> bool:
    """May the job go its own way from here on?  before: what was to be seen when the last line was typed."""
    if not key[0].startswith("job "):
        return False
    if counted_late(typed, found, key) or second_factor(typed, found, key) or shares_socket(typed, seen, key) or closed_in_vain(seen, found, key) or \
            closed_for_a_reservation(seen, found, key) or blames_others(seen, found, key) or ranked_in_last_qos(typed, seen, found, key):
        return True
    stock, ours = found[key]
    waits = stock == "PENDING" or not stock and "_" in key[0]
    if (key[1] == "JobState" and waits and ours == "RUNNING" or key[1] == "NodeList" and stock and ours) and \
            passes(seen, found, key[0]):
        return True
    if topped_otherwise(typed, found, key) or other_types(typed, found, key):
        return True
    job = re.split(r"[_+x]", key[0][4:])[0]
    lines = [re.sub("^set ", "conf ", line) for line in typed if f" -J {job} " in line or line.startswith(("conf ", "set "))]
    ends = re.match(r"end |pass |.*(scancel|requeue|nodename=\S+ state=down|# kill -)", typed[-1])
    if key[1] == "NodeList" and stock and ours and typed[-1].startswith("pass ") and just_left(before, seen):
        return True         # ends and starts are due in one moment
    if key[1] == "NodeList" and stock and ours and (sidesteps(seen, key[0], lines) or ends and cleaned(before, seen, stock, ours)):
        return True
    if key[1] == "NodeList" and stock and ours and ends and follows_allocation(before, seen, key[0], stock, ours):
        return True
    if re.fullmatch(r"on \w+ CPUs", key[1]) and stock and ours and ends and \
            (cleaned(before, seen, key[1].split()[1], "") or int(ours) < int(stock) and cleaned(before, seen, "", key[1].split()[1])):
        return True
    if re.fullmatch(r"on \w+ GRES|JOB_GRES", key[1]) and ends and other_devices(before, seen, found, key[0]):
        return True
    if re.fullmatch(r"on \w+ GRES", key[1]) and ends and trade_devices(before, seen, found, key):
        return True
    limit = any(re.search(r"(^|error: )(Assoc|QOS|Max)[A-Z]", found.get(k, ("", ""))[1]) for k in ((key[0], "Reason"), ("command", "err")))
    cleaning = any(field == "State" and "COMPLETING" in state for (_, field), state in seen.items())
    return any(re.search(row.releases, release) and re.fullmatch(row.field, key[1]) and limit >= row.limit and cleaning >= row.cleaning and
               (not row.updated or any(re.search(rf"jobid=\{{{job}\D.*{row.updated}", line) for line in typed)) and
               any(re.search(row.lately, line) for line in typed[-5:]) and any(re.search(row.earlier, line) for line in typed) and
               site_has(lines, row.site) and
               re.match(row.waits, found.get((key[0], "Reason"), ("", ""))[1]) and
               (not row.waited or re.fullmatch(row.waited, before.get((key[0], "Reason"), ""))) and re.fullmatch(row.stock, stock) and
               re.fullmatch(row.ours, ours) and has_more(row.more, stock, ours) and re.search(row.last, typed[-1]) and
               any(re.search(row.typed, line) for line in lines) for row in APART)


def state_of(seen: Seen, job: str) -> str:
    """Its state; BEHIND where others wait for nodes as well, and PASSED where the main scheduler passes one of these
    by; UNLICENSED where it is held for licenses that are gone; UNPLACED where it waits, or has ended without nodes;
    HOPELESS where its dependency can never be satisfied; UNFIT where no node will do."""
    others = any(field == "Reason" and name != job and re.fullmatch(WAITS, why) for (name, field), why in seen.items())
    state = seen.get((job, "JobState")) or seen.get((job, "State"), "")
    passed = any(field == "Reason" and name != job and (re.fullmatch(KEPT, why) or "+" in name and why == "Resources") for (name, field), why in seen.items())
    unlicensed = state == "PENDING" and seen.get((job, "Reason"), "").startswith("License_request_")
    return state + (" BEHIND" + " PASSED" * passed) * (state == "PENDING" and others) + \
        " UNPLACED" * (not node_names(seen.get((job, "NodeList"), ""))) + " UNLICENSED" * unlicensed + \
        " HOPELESS" * (seen.get((job, "Reason")) == "DependencyNeverSatisfied") + " UNFIT" * (seen.get((job, "Reason")) == "BadConstraints")


def thought_hopeless(typed: list[str], seen: Seen, job: str) -> bool:
    """Does another job with one thread a core and --cpus-per-gpu wait on stock, without a plan?"""
    names = [f"job {name}" for line in typed for name in re.findall(r" -J (\w+) (?=.*--hint=compute_bound)(?=.*--cpus-per-gpu)", line)]
    return any(name != job and seen.get((name, "JobState")) == "PENDING" and seen.get((name, START)) == "0" for name in names)


def misses_reconfigure(typed: list[str], key: tuple[str, str], values: tuple[str, str]) -> bool:
    """Has ours pulled more triggers than stock, but at most one more for each --reconfig trigger and reconfigure?"""
    if key != ("cluster", "programs") or not all(re.fullmatch("(Trigger ?)*", value) for value in values):
        return False
    most = sum("--set --reconfig" in line for line in typed) * sum(bool(re.search(ANEW, line)) for line in typed)
    return 0 < values[1].count("Trigger") - values[0].count("Trigger") <= most


def topped_together(typed: list[str], seen: Seen) -> bool:
    """Has `scontrol top` named a job that has several records?"""
    named = {job for line in typed if "scontrol top " in line for job in re.findall(r"\{(j\d+)", line)}
    records = [re.split("[_+]", name[4:])[0] for name, field in seen if field == "JobState"] if named else []
    return any(records.count(job) > 1 for job in named)


def topped_over_tasks(typed: list[str], key: tuple[str, str], values: tuple[str, str]) -> bool:
    """Do only tasks of one array differ in their order, after a start and `scontrol top`?"""
    among_tasks = key[1] in ("Nice", "Priority") and "_" in key[0] or \
        key == ("queue", "order") and len({re.sub(r"_\d+", "", order) for order in values}) == 1
    return among_tasks and any("scontrol top " in line for line in typed) and any(re.search(ANEW, line) for line in typed)


def topped_otherwise(typed: list[str], found: Differences, key: tuple[str, str]) -> bool:
    """Tasks of an array have each other's nodes after `scontrol top` has named the array.  Stock lifts only the record that
    has the array's id, which is the last task; ours lifts all tasks in their order."""
    array = key[0].split("_")[0]
    return key[1] == "NodeList" and array != key[0] and any("scontrol top " in line and f"{{{array[4:]}}}" in line for line in typed) and \
        any(field == "NodeList" and name.startswith(f"{array}_") and nodes[0] == found[key][1] for (name, field), nodes in found.items())


def same_but_for(queues: tuple[str, str], submissions: list[str]) -> bool:
    """Have both queues the same order without the jobs of these lines?"""
    jobs = {job for line in submissions for job in re.findall(r" -J (j\d+)", line)}
    stock, ours = ([name for name in queue.split() if re.split("[_+x]", name)[0] not in jobs] for queue in queues)
    return bool(jobs) and stock == ours


def licenses(text: str) -> list[list[str]]:
    """Each license as often as it is asked for, in each of the choices."""
    return [sorted(name for name, count in re.findall(r"([a-z]\w*)[:=]?(\d*)", choice) for _ in range(int(count or 1))) for choice in text.split("|")]


@functools.cache
def rows_at(release: str, where: str) -> tuple[list[Idle], list[Order], list[Known]]:
    """The rows about a field."""
    return ([row for row in IDLE if compiled(row.where).search(where) and re.search(row.releases, release)],
            [row for row in ORDER if compiled(row.where).search(where)],
            [row for row in TABLE if compiled(row.where).search(where) and re.search(row.releases, release)])


@functools.lru_cache(4096)
def rows_for(release: str, where: str, stock: str, ours: str) -> list[Known]:
    """The rows that fit a difference, whatever was typed."""
    return [row for row in rows_at(release, where)[2] if compiled(row.stock, re.S).fullmatch(stock) and compiled(row.ours, re.S).fullmatch(ours)]


def a_second_apart(spans: tuple[str, str]) -> bool:
    """Are two spans of time, such as 1-03:00:07, no more than that apart?"""
    parts = [re.fullmatch(r"(?:(\d+)-)?(\d+):(\d+):(\d+)", span) for span in spans]
    seconds = [sum(int(n or 0) * unit for n, unit in zip(part.groups(), (86400, 3600, 60, 1))) for part in parts if part]
    return len(seconds) == 2 and abs(seconds[0] - seconds[1]) <= 1


def only_column(line: str, column: str, tables: tuple[str, str]) -> list[list[str]]:
    """Stock's rows of an answer of `sacct -o` or `squeue -O` that ours has not, if they differ in that column alone."""
    asked = re.search(r"(?:sacct .* -o|squeue .* -O) (\S+)$", line)
    names = asked[1].replace(":0/", "").split(",") if asked else []
    if column not in names:
        return []
    at, sign = names.index(column), "|" if "sacct " in line else "/"
    # squeue's "N/A" has the sign that parts its columns
    stock, ours = ([row.split(sign) for row in table.replace("N/A", "NA").splitlines()] for table in tables)
    if sorted(row[:at] + row[at + 1:] for row in stock) != sorted(row[:at] + row[at + 1:] for row in ours):
        return []
    return [row for row in stock if row not in ours]


def loose_column(typed: list[str], seen: Seen, tables: tuple[str, str]) -> str:
    """Why one column of the last answer may differ."""
    if (rows := only_column(typed[-1], "Priority", tables)) and \
            (all(row[0] == "PENDING" for row in rows) or any(re.search(r"jobid=\S+ Priority=", line) for line in typed)):
        return "stock's accounts keep the priority that they heard of first, or at the start; ours have that which scontrol shows"
    waiting = sum(field == "JobState" and state == "PENDING" for (_, field), state in seen.items())
    return GUESS if 0 < len(only_column(typed[-1], "MaxNodes", tables)) <= waiting else ""


def without_shared_warnings(said: tuple[str, str]) -> tuple[str, str]:
    """Two answers without the warnings that the client gives by itself on both sides."""
    stock, ours = (text.split("\n") for text in said)
    shared = {line for line in stock if line in ours and re.match(r"s(run|alloc|batch): warning: |\w+: error: \w+ ignored, ", line)}
    return "\n".join(line for line in stock if line not in shared), "\n".join(line for line in ours if line not in shared)


def reason(release: str, typed: list[str], seen: Seen, key: tuple[str, str], values: tuple[str, str]) -> str:
    """Why these two values may differ; empty: they may not.  seen: what stock shows."""
    rest, where = values, re.sub(r"\bj\d+", "j1", " ".join(key))       # no row is about a certain job
    idles, orders, _ = rows_at(release, where)
    for idle in idles:
        if not site_has(typed, idle.site):
            continue
        if not idle.typed or any(map(compiled(idle.typed).search, about(typed, key[0]))):
            alone, rest = ({re.sub(idle.words, "", v).strip(",") for v in some} for some in (values, rest))
            if 1 in (len(alone), len(rest)):
                return idle.reason
    if key == ("command", "err") and (bare := without_shared_warnings(values)) != values and (why := reason(release, typed, seen, key, bare)):
        return why
    if key == ("command", "out") and (why := loose_column(typed, seen, values)):
        return why
    if key[1] in ("Nice", "Priority", "order") and topped_together(typed, seen):
        return "tasks or components that come to the top together: stock gives them priorities in another order, and some the same"
    if topped_over_tasks(typed, key, values):
        return "tasks of an array that have to make room at the top: after a start stock has them in another order"
    if key[1] == "Reason" and values[1] == "Priority" and blames_working_nodes(seen, key[0]):
        return "stock calls the nodes unavailable that it has set aside for a job before this one"
    if key == ("queue", "order") and same_but_for(values, [line for line in typed if re.search(r"--reservation=\w+,", line)]):
        return "a job for several reservations: ours shows its priority in the best of their partitions, stock in the first"
    if key[1] in ("Licenses", "env SLURM_JOB_LICENSES") and licenses(values[0]) == licenses(values[1]) and \
            any(re.search(r"(?i)^set |restart|reconf|requeue| away|state=down|preempt|^kill |^boot |=license", line) for line in typed):
        return "stock writes the list in its own way when it has read it again"
    if counted_as_new(typed, seen, key, values):
        return "stock's two schedulers disagree on whether a job that waits for a node of its group is beyond a limit on nodes"
    if mails_early(seen, key, values):
        return "stock mails the end of an array of which tasks still run; ours waits for these"
    if past_both_ends(typed, seen, key, values):
        return "the clock has jumped over the end of the reservation and the job's limit: ours names the earlier, stock the limit"
    if key[1] == "Reason" and values == ("Resources", "Priority") and thought_hopeless(typed, seen, key[0]):
        return "stock takes a job ahead of it for one that can never run, until its GPUs are free, and does not count it"
    if misses_reconfigure(typed, key, values):
        return "stock starts anew for a reconfigure, and pulls no trigger for it, against its manual"
    if key[1] == "Duration" and a_second_apart(values) and any("endtime=now" in line for line in typed):
        return "the two clients have read their clocks in different seconds"
    if revives_flag(typed, key, values):
        return "an account that had jobs is deleted and added again: stock gives it its old flags, ours those that are named"
    if fits_no_size(typed, seen, key, values):
        return "MinNodes is above MaxNodes: stock's reason depends on what has looked at the job last"
    if "billing=" in values[0] and bills_the_request(typed, seen, key, values):
        return "stock bills a job that has just started by its request"
    if weighs_a_thread(typed, seen, key, values):
        return "the priority of a waiting job counts the second thread of its last core or not, by what has looked at it last"
    if weighs_a_guess(typed, seen, key, values):
        return "the priority of a waiting job counts the CPUs that it may get, which is a guess"
    for order in orders:
        if sorted(re.split("[,|]", values[0])) == sorted(re.split("[,|]", values[1])):
            return order.reason
    for row in rows_for(release, where, *values):
        if any(map(compiled(row.typed).search, typed[-1:] if key[0] == "command" else about(typed, key[0]))) and \
                (not row.job or re.search(row.job, state_of(seen, key[0]))) and site_has(typed, row.site):
            return row.reason
    return ""
