# SPDX-License-Identifier: Apache-2.0
"""Words for the processors that tasks are bound to.  With task/affinity nodes have the machine that their line describes."""
from rarer import rows

CONF = {"TaskPlugin": "task/affinity"}
SITES = rows("""
KillWait=2\nKillWait=2\nTaskPluginParam=Cores\nTaskPluginParam=Threads\nTaskPluginParam=Sockets\nTaskPluginParam=None
TaskPluginParam=Autobind=threads\nTaskPluginParam=Autobind=cores\nTaskPluginParam=Verbose
SelectTypeParameters=CR_Core_Memory,CR_CORE_DEFAULT_DIST_BLOCK\nSelectTypeParameters=CR_Core_Memory,CR_ONE_TASK_PER_CORE
SelectTypeParameters=CR_CPU_Memory\nSelectTypeParameters=CR_Socket_Memory\nAllowSpecResourcesUsage=YES
NodeName=b1 CPUs=8\nNodeName=b1 CpuBind=socket\nPartitionName=main CpuBind=ldom\nNodeName=b1 CoreSpecCount=2
NodeName=b1 Sockets=2 CoresPerSocket=2 ThreadsPerCore=4\nNodeName=b1 Sockets=1 CoresPerSocket=8 ThreadsPerCore=2""")
OPTIONS = {
    "host": rows("-wb1 -wb1 -wb2 -wa1 -wb1,b2 -wa2,b1"),
    "width": rows("""
--exclusive\n--exclusive\n--exclusive -n8 -c1\n--exclusive --ntasks-per-node={1-4} -c{1-4}\n-n{2-8}\n-n{2-8}\n-n{2-4} -c{2-4}\n-c{2-8}"""),
    "gpuhost": ["-p gpu -wg1", "-p gpu -wg1", "-p gpu -wg3", "-p gpu -wg1,g2"],
    "gpucount": rows("--gres=gpu:4 --gres=gpu:4 --gres=gpu:{1-3} --gpus-per-node={1-4}"),
    "percpu": rows("--mem-per-cpu=900 --mem-per-cpu=1900 --mem=1000"),
    "enforced": ["--gres-flags=enforce-binding"],
    "threads": rows("""--hint=nomultithread --hint=compute_bound --hint=memory_bound --threads-per-core=1 --ntasks-per-core=1 --ntasks-per-socket=2 \
-mblock:block -mblock:cyclic -mcyclic:fcyclic""")}
# Options of a step, each with this chance
OF_STEP = {
    "-n{1-4} -n{1-8} -n8": .65, "-c{1-4}": .4, "--exact --exclusive --overlap -O": .25,
    " ".join(OPTIONS["threads"]) + " --hint=multithread --ntasks-per-core=2 -mplane=2 -m*:*:fcyclic": .45,
    " ".join("--cpu-bind=" + word for word in "threads cores cores sockets ldoms none verbose verbose,cores".split()): .4}
WITH_GPUS = {
    "--gpus-per-task=1 --gpus-per-task=1 --gres=gpu:{1-2} -G{1-4} --ntasks-per-gpu={1-2} --cpus-per-gpu={1-4}": .45,
    " ".join("--gpu-bind=" + word for word in "closest closest closest single:1 single:2 per_task:1 none map_gpu:1,0".split()): .65}
# The end of the line.  A node may refuse a list, and how far the tasks of another have come by then is chance.
LAST = ["./cpus.sh"] * 24 + [f"-N1 --cpu-bind=verbose,{word} ./cpus.sh" for word in
                             "rank_ldom map_ldom:1,0 mask_ldom:0x3,0xc map_cpu:0,4 map_cpu:0*2,1 mask_cpu:0x1,0 mask_cpu:0xF*2,0xf0".split()]
