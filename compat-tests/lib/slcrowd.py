# SPDX-License-Identifier: Apache-2.0
"""What the people of compat-tests/crowd type: lines for sh -e, which have to succeed.

$A and $B are short random times in seconds, $N is a random node, $U a name that nobody else uses."""

# Nobody disturbs these jobs.
WORK = (
    'test "$(srun -N4 -l printenv SLURM_PROCID | sort | xargs)" = "0: 0 1: 1 2: 2 3: 3"',
    'test "$(seq 20000 | srun -N2 cat | wc -l)" = 40000',
    'srun -N3 -n6 --mpi=pmi2 sleep $A',
    'sbatch -W -N2 --wrap "srun --mpi=pmi2 sleep $A"',
    'test "$(srun -n1 echo a : -n2 echo b | sort | xargs)" = "a b b"',
    'srun -N2 sh -c "exit 3" || e=$?; test $e = 3',
    'test "$(salloc -Q -N2 sh -c "for i in 1 2 3; do srun -Q --exact -N1 -n1 echo x & done; wait" | xargs)" = "x x x"',
    'salloc -N3 sh -ec "sbcast -f /bin/sh $U; srun true"',
    'sbatch -W -N2 -o $U --open-mode=append --wrap "srun echo x; srun echo x"; test "$(grep -c ^x $U)" = 4',
    'sbatch -W -a 1-4%2 --wrap "echo x >>$U"; test "$(xargs <$U)" = "x x x x"',
    'j=$(sbatch --parsable --wrap "sleep $A; echo x >>$U"); test "$(srun -d afterany:$j cat $U)" = x',
    'srun -L lic:2 --gres=qpu:1 true',
    'srun -w $N --gres=qpu:3 flock -n $N.lock sleep $A',
    'srun -K -N3 sh -c "test \\$SLURM_PROCID = 1 && exit 1; sleep 600" || true',
    'test "$(srun -N3 head -c 3000000 /dev/zero | (sleep $A; wc -c))" = 9000000',
    'test "$(head -c 2000000 /dev/zero | srun -N2 -i 1 sh -c "sleep $A; wc -c" | sort -n | xargs)" = "0 2000000"',
    'srun --no-kill -N4 sleep 1 $A',
    'sbatch -W --no-kill -N3 --wrap "srun --no-kill sleep 1 $A; srun -N1 -n1 true"',
    'sbatch -W -N3 --wrap "srun sleep 1 $A; srun sleep $B"',
    'sbatch -W --wrap "srun --mpi=pmi2 sleep 1 : sleep 1 $A; srun true : true" -N1 : -N2',
    'sleep 2 | script -qec "srun --pty -N2 sleep $A" /dev/null',
    'yes | srun -N2 head -1',
    'srun -N3 -o $U.%t echo x; test "$(cat $U.* | xargs)" = "x x x"',
    'srun -N3 --bcast=$PWD/$U.%n /bin/true',
    'srun -N2 --task-prolog=/bin/true --task-epilog=/bin/true true',
    'srun -N2 -W1 sh -c "test \\$SLURM_PROCID = 1 || sleep 600" || true',
    'sbatch -W -N2 -n2 --wrap "for i in 1 2 3 4 5 6; do srun --exact -N1 -n1 echo x >>$U & done; wait"; test "$(grep -c x $U)" = 6',
    'for i in 1 2; do sbatch -d singleton --wrap "flock -n $U.lock sleep $A && echo x >>$U"; done; test "$(srun -d singleton xargs -a $U)" = "x x"',
    'j=$(sbatch --parsable -a 1-3 --wrap "touch $U.\\$SLURM_ARRAY_TASK_ID");'
    'sbatch -W -a 1-3 --kill-on-invalid-dep=yes -d aftercorr:$j --wrap "rm $U.\\$SLURM_ARRAY_TASK_ID"',
    'sbatch -W -N2 --wrap "test \\$SLURM_RESTART_COUNT || { scontrol requeue \\$SLURM_JOB_ID; sleep 600; }; srun true"',
)

# Jobs that would run for long, and what is done to job $j at some moment of its start.  They end by a scancel.
JOBS = (
    '--wrap "sleep 600"',
    '-N4 --wrap "srun sleep 600"',
    '-N2 --wrap "while :; do srun true; sleep .1; done"',
    '-N3 --wrap "srun --overlap --mpi=pmix sleep 600 & srun --overlap sleep 600"',
    '-N2 -a 1-3 --wrap "srun sleep 600"',
    '-N2 -L lic:1 --gres=qpu:1 --wrap "srun sleep $B"',
    '--wrap "srun sleep 600 : sleep 600" -N1 : -N2',
    '--wrap true',
)
BLOWS = (
    'true',
    'scontrol requeue $j; scontrol update job=$j starttime=now',
    'scontrol requeuehold $j; scontrol release $j',
    'scontrol suspend $j',
    'scontrol suspend $j; scontrol resume $j',
    'timeout 9 scancel -s KILL $j.0',
    'timeout 9 scancel -f -s STOP $j',
    'timeout 9 scancel -b -s TERM $j',
    'scontrol update job=$j numnodes=1',
    'scontrol update job=$j timelimit=5; scontrol notify $j hello',
    'scontrol suspend $j; scontrol requeue $j',
    'timeout 9 scancel -s STOP $j && scancel -s CONT $j',
    'scontrol update step=$j.0 timelimit=1; scontrol listpids $j',
    'timeout -s KILL $B sbcast -f -j $j /bin/bash $U',
    'sstat -a -j $j',
    'timeout -s KILL $B sattach $j.0',
    'timeout -s KILL $B srun --jobid=$j --overlap sleep 600',
)
MISHAPS = tuple(f'j=$(sbatch --parsable {job}); sleep $A; ({blow}) || true; sleep $B; scancel $j' for job in JOBS for blow in BLOWS)
# Orders that have to take effect, however early they come.
AWAIT = 'is() { until squeue -h -t all -j $j -o %T | grep -q $1; do sleep .05; done; }; '
TICKS = '-N2 --wrap "srun sh -c \'while :; do echo >>$U; sleep .1; done\'"'
FOLLOWED = tuple(AWAIT + line for line in (
    'j=$(sbatch --parsable -N3 --wrap "srun sh -c \'until test -e $U; do sleep .1; done\'"); is RUNNING; sleep $A;'
    'scontrol suspend $j; sleep $B; scontrol resume $j; touch $U; is COMPLETED',
    f'touch $U; j=$(sbatch --parsable {TICKS}); is RUNNING; sleep $A; scontrol suspend $j; while rm -f $U; sleep 1; test -e $U; do :; done; scancel $j',
    f'j=$(sbatch --parsable {TICKS}); sleep $A; scancel $j; is CANCELLED; rm -f $U; sleep .5; test ! -e $U',
    'j=$(sbatch --parsable -N2 --wrap "test \\$SLURM_RESTART_COUNT || srun sleep 600; srun true"); is RUNNING; sleep $A;'
    'scontrol requeue $j; is COMPLETED; scontrol show job $j | grep -q Restarts=1',
    'j=$(sbatch --parsable -N3 --wrap "srun sleep 600; true"); until scontrol show step $j | grep -q "$j\\.0"; do :; done; scancel $j.0; is COMPLETED',
    'j=$(sbatch --parsable --wrap "sleep 600"); is RUNNING; sleep $A; scancel -f -s USR1 $j; is FAILED',
    'j=$(sbatch --parsable -N3 --wrap "until test -e $U; do sleep .1; done; srun -N1 -n1 true"); is RUNNING; sleep $A;'
    'scontrol update job=$j numnodes=1; touch $U; is COMPLETED',
))
# srun and salloc lose their job, or their life.  salloc's command outlasts its job: when both end in the
# same moment, one thread of salloc takes the exit status and another waits for it for ever.
LOSSES = tuple(f'set +e; {client} & sleep $A; {blow}; while kill -0 $!; do scancel -n $U; sleep .3; done; sleep 1; scancel -n $U'
               for client in ('srun -J $U -N3 sleep 600', 'srun -J $U sleep 600 : sleep 600',
                              'salloc -K9 -J $U -N2 sh -c "srun sleep 600; exec sleep 6"')
               for blow in ('scancel -n $U', 'kill -KILL $!', 'kill -TERM $!', 'kill -STOP $!; scancel -n $U; sleep $B; kill -CONT $!'))

QUESTIONS = ('squeue -l; squeue -s; squeue --start', 'sinfo -Nl; scontrol -d show node', 'scontrol -d show job', 'sdiag; sprio; sshare -a',
             'sacct -a -l -S now-10', 'scontrol show config | grep ClusterName; scontrol show assoc_mgr', 'sreport cluster utilization', 'sacctmgr list assoc')
PAGES = ('/metrics', '/readyz', '/api/cluster', '/api/nodes', '/api/queue', '/api/usage')

ORDERS = (
    'scontrol update node=$N state=drain reason=crowd; sleep $A; scontrol update node=$N state=undrain',
    'scontrol create partition=$U nodes=ALL; sleep $A; scontrol delete partition=$U',
    'scontrol create reservation=$U nodes=$N users=root starttime=now duration=1 flags=ignore_jobs; sleep $A; scontrol delete reservation=$U',
    'scontrol create nodename=$U state=future; sleep $A; scontrol delete nodename=$U',
    'sacctmgr -i add account $U; sacctmgr -i add user bob account=$U; sacctmgr -i delete user bob account=$U; sacctmgr -i delete account $U',
    'sacctmgr -i add qos $U; sacctmgr -i modify user alice set qos+=$U; sacctmgr -i delete qos $U',
    'scontrol setdebug debug; sleep $A; scontrol setdebug info',
)
# These wait for the jobs of a node.
BOOTS = {
    "reboots": ('scontrol reboot asap nextstate=resume $N', 'scontrol reboot $N', 'scontrol reboot asap $N; sleep $A; scontrol cancel_reboot $N || true',
                'test "$(srun --reboot -w $N echo x)" = x', 'j=$(sbatch --parsable --reboot -N2 --wrap "srun true"); sleep 2; sleep $A; scancel $j'),
    "saving": ('scontrol update node=$N state=power_down_asap reason=saving', 'scontrol update node=$N state=power_down reason=saving',
               'scontrol update node=$N state=power_up || true'),
}
BOOTS["cloud"] = BOOTS["saving"]
# These hit whichever jobs are there.
OUTAGES = (
    'scontrol update node=$N state=down reason=crowd; sleep $A; scontrol update node=$N state=resume',
    'srun -p first -w $N --exclusive sleep $A',
    'j=$(sbatch --parsable -p first -N2 --exclusive --wrap "srun sleep $B"); sleep $A; scancel $j',
    'scancel -w $N',
)
# Keys of slurm.conf that change under the jobs.
EDITS = {"JobAcctGatherFrequency": ("1", "30"), "TreeWidth": ("2", "16"), "LogTimeFormat": ("iso8601_ms", "rfc5424_ms"),
         "AcctGatherEnergyType": ("acct_gather_energy/none", "acct_gather_energy/gpu"), "Licenses": ("lic:4", "other:1,lic:5"),
         "JobSubmitPlugins": (None, "lua"), "PriorityWeightAge": ("0", "1000"), "HealthCheckInterval": ("0", "1")}
