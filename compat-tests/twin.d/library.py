# SPDX-License-Identifier: Apache-2.0
"""What programs ask of libslurm without a command between (lib/slcall.c): jobs by their numbers, and fields as they are.

The marks are those of words.py."""
import re

from rarer import rows

SUBMIT = {call: (f"./call {call}", "") for call in ("submit", "allocate", "will_run")}
OPTIONS = {name: rows(text) for name, text in {
    "rawpart": "partition=main partition=main partition=short partition=shared partition=short,main partition=",
    "rawsize": """
num_tasks={1-9}\nnum_tasks={1-9}\nmin_cpus={1-12}\nmin_nodes={1-3}\nmax_nodes={1-3}\nmin_nodes=2 max_nodes={2-4}\ncpus_per_task={1-4}
num_tasks={1-4} cpus_per_task={2-3}\nnum_tasks=4 min_cpus={1-8}\nnum_tasks={1-6} min_nodes={1-3}\nntasks_per_node={1-4}\npn_min_cpus={2-6}
min_nodes=2 ntasks_per_node={1-3}\nnum_tasks=6 ntasks_per_node={2-4}\nmin_cpus=6 cpus_per_task={2-3}\nmin_cpus=4 max_cpus={4-8}
min_nodes=1 max_nodes=1 ntasks_per_node=4 cpus_per_task=2 min_cpus=8\nnum_tasks=0\nmin_cpus=0\ncpus_per_task=0""",
    "rawmemory": "pn_min_memory=1000 pn_min_memory=0 pn_min_memory=12000 mem_per_cpu=300 mem_per_cpu=3000 mem_per_cpu=0",
    "rawgpu": """
partition=gpu tres_per_node=gres/gpu:{1-4}\npartition=gpu tres_per_job=gres/gpu:{1-6}\npartition=gpu tres_per_node=gres:gpu:2
partition=learn tres_per_node=gres/gpu:a100:1\npartition=learn tres_per_job=gres/gpu:{1-5}\npartition=gpu tres_per_task=gres/gpu:1
partition=gpu tres_per_job=gres/gpu:2 cpus_per_tres=gres/gpu:3\npartition=gpu tres_per_job=gres/gpu:2 mem_per_tres=gres/gpu:900""",
    "rawmore": """
shared=0\nshared=1\nshared=2\ncontiguous=1\novercommit=1\novercommit=0\ntask_dist=1\ntask_dist=2\nthreads_per_core=1\nntasks_per_core=1\nntasks_per_socket=2
sockets_per_node=2\ntime_limit={1-30}\ntime_limit=0\ntime_limit=0xffffffff\ntime_limit=20 time_min={5-25}\npriority=0\npriority=0\npriority=700
nice=0x80000064\nrequeue=0\nimmediate=1\nkill_on_node_fail=0\naccount={A}\naccount=\nqos={Q}\nfeatures=ib\nfeatures=\nreq_nodes={a}
req_nodes=a1,a2\nexc_nodes={a}\nexc_nodes=\nlicenses=lic:2\nlicenses=\ndependency=afterok:{J}\ndependency=\nreservation=\ncomment=
std_err=slurm-e\nstd_in=NULL\nuser_id=0\nbegin_time=1\npn_min_tmp_disk=0\nwckey=""",
    "rawscript": "array_inx=0-2 array_inx=1-4%2 script=NULL work_dir=NULL env_size=0",
}.items()}

POOLS = {
    "call": rows("""
load_job {J}\nallocation_lookup {J}\njob_node_ready {J}\njob_batch_script {J} | head -1\nnotify_job {J}\nget_job_steps {J}
kill_job {J} 9\nkill_job {J} 9 <how>\nkill_job {J} <signal> <how>\nsignal_job {J} <signal>\ncomplete_job {J} <status>
requeue {J}\nrequeue {J} <again>\nupdate {J} <field>\nupdate {J} <field>\nupdate {J} <field>"""),
    "stepcall": rows("""
job_step_layout_get {R}.<step>\njob_step_stat {R}.<step>\njob_step_get_pids {R}.<step>\nget_job_steps {R}.<step>\nupdate_step {R}.<step> {1-9}
kill_job_step {R}.<step> 9\nkill_job_step {R}.<step> <signal>\nsignal_job_step {R}.<step> <signal>\nterminate_job_step {R}.<step>
job_step_layout_get {J}.<step>\njob_step_stat {J}.<step>\nget_end_time {R}"""),
    "rootcall": rows("suspend {J}\nsuspend {J}\nresume {J}\nresume {J}\nresume 799998\nrequeue 799998\nupdate 799998 comment=x"),
}

# Rules as those of composed.py
RULES = {
    "step": "0 0 0 1 batch batch extern interactive 99",
    "signal": "0 15 18 28",                     # none, TERM, CONT, WINCH
    "how": "0 1 2 8 4",                         # the script, an array's task, the whole job, steps alone
    "status": "0 256 9 0xfffffffe",
    "again": "0x800 0x1000 1",                  # held, in special exit, only if it runs
    "field": """
time_limit={1-90}\npriority=0\npriority=0xffffffff\nname=other\ncomment=x\nnum_tasks={1-4}\nmin_cpus={1-8}\nmin_nodes=1 max_nodes={1-3}\nmin_nodes=2 max_nodes=2\nmax_nodes=2
pn_min_memory=800\nmem_per_cpu=200\npartition={P}\nqos={Q}\ndependency=\nrequeue=0\nnice=0x80000005\nbegin_time=1\nuser_id=0\nfeatures=ib""",
}

# A call in the words of the command that does the same, so that the rows of known.py hold for both
OF_SBATCH = {"partition=": "-p ", "array_inx=": "-a ", "dependency=": "-d ", "qos=": "-q ", "num_tasks=": "-n", "min_nodes=": "-N", "cpus_per_task=": "-c",
             "req_nodes=": "-w ", "exc_nodes=": "-x ", "licenses=": "-L ", "time_limit=": "-t ", "time_min=": "--time-min=", "priority=0": "-H",
             "pn_min_memory=": "--mem=", "mem_per_cpu=": "--mem-per-cpu=", "ntasks_per_node=": "--ntasks-per-node=", "pn_min_cpus=": "--mincpus=",
             "shared=0": "--exclusive", "overcommit=1": "-O", "contiguous=1": "--contiguous", "tres_per_job=gres/gpu:": "-G", "tres_per_node=gres/": "--gres="}
OF_SCONTROL = {"time_limit=": "TimeLimit=", "num_tasks=": "NumTasks=", "min_cpus=": "NumCPUs=", "min_nodes=": "NumNodes=", "partition=": "Partition=",
               "qos=": "QOS=", "dependency=": "Dependency=", "pn_min_memory=": "MinMemoryNode=", "mem_per_cpu=": "MinMemoryCPU=", "features=": "Features="}
COMMANDS = ((r"update (\S+) priority=0$", r"scontrol hold \1"), (r"update (\S+) priority=0xffffffff", r"scontrol release \1"),
            (r"update ", "scontrol update jobid="), (r"kill_job (\S+) 9( 0)?$", r"scancel \1"), (r"requeue (\S+) 0x800", r"scontrol requeuehold \1"),
            (r"(suspend|resume|requeue) ", r"scontrol \1 "), (r"submit (.*)", r"sbatch \1 job.sh"), ("allocate ", "sbatch "), ("will_run ", "sbatch --test-only "))


def as_command(line: str) -> str:
    """The line, with a command and its options in place of a call where there is one."""
    who, found, call = line.partition(" ./call ")
    if not found:
        return line
    command = next((re.sub(old, new, call) for old, new in COMMANDS if re.match(old, call)), "")
    for field, option in (OF_SBATCH if command.startswith("sbatch") else OF_SCONTROL).items():
        command = command.replace(f" {field}", f" {option}")
    return f"{who} {command}" if command else line
