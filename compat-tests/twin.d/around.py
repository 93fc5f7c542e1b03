# SPDX-License-Identifier: Apache-2.0
"""What is typed around the queue: to tasks that run, to the accounts, and to the smaller tools.  The marks are those
of words.py."""
from rarer import rows

# -- in a job's script; the files are those of site_of_both.py -----------------------------------------------------
TASKS = rows(r"""
srun -l ./env.sh
srun -l -n1 -c2 ./env.sh
srun -l -n2 -m cyclic --mem=100 ./env.sh
srun -l -n1 --export=NONE ./env.sh
srun -l -n1 --export=A=b,HOME ./env.sh
srun -l -n2 --overlap -J named -t 5 --comment=c ./env.sh
srun -l -n1 --cpu-freq=low --mem-bind=none --cpu-bind=none ./env.sh
srun -l -n2 -m plane=2 --mem-per-cpu=50 --exact ./env.sh
srun -l -n1 --mpi=pmi2 ./env.sh
srun -l -n1 --pty ./env.sh
srun -l -n1 --preserve-env ./env.sh
srun -l -n1 --propagate=NOFILE sh -c 'ulimit -n'
srun -l -n1 srun -l --overlap -n1 ./env.sh
srun -n1 false
srun -n2 -O sh -c 'exit $((SLURM_PROCID + 3))'
srun -n1 sh -c 'kill -SEGV $$'
srun -n1 sh -c 'kill -TERM $$'
srun -n1 sh -c 'kill -KILL $$'
srun -n1 sh -c 'exit 300'
srun -n2 -O -K1 sh -c '[ $SLURM_PROCID = 0 ] && exit 2; exec sleep 9'
srun -n2 -O -K0 sh -c '[ $SLURM_PROCID = 0 ] && exit 2; sleep 1; echo late'
srun -n1 nosuch
srun -n1 ./nosuch
srun -n1 ./j.$SLURM_JOB_ID.env
srun -n1 /tmp
srun -n1 -D /proc/nosuch pwd
srun -n1 -D /usr pwd
srun -n1 -o /proc/nosuch/x true
srun -n2 -O -o /proc/nosuch/x%t true
srun -n2 -O -i /proc/nosuch/x%t cat
srun -n1 -i /proc/nosuch cat
srun -n2 -O -o o.%j.%s.%t echo hi; tail o.$SLURM_JOB_ID.*; rm o.$SLURM_JOB_ID.*
srun -n2 -O -o o.%J.%N.%n.%3t.%u.%x.%%.%a.%A.%b echo hi; tail o.$SLURM_JOB_ID.*; rm o.$SLURM_JOB_ID.*
srun -n2 -O -l -o o.%j.%N -e o.%j.e%t sh -c 'echo a; echo b >&2'; tail o.$SLURM_JOB_ID.*; rm o.$SLURM_JOB_ID.*
srun -n1 -o 'o.%j.\%t' echo hi; tail o.?j.*; rm o.?j.*
srun -n1 -o d%j/e/%t echo hi; tail d$SLURM_JOB_ID/e/*; rm -r d$SLURM_JOB_ID
echo 1 > o.$SLURM_JOB_ID.0; srun -n1 --open-mode=append -o o.%j.%t echo 2; cat o.$SLURM_JOB_ID.0; rm o.$SLURM_JOB_ID.0
srun -n3 -O -o 1 sh -c 'echo $SLURM_PROCID; echo e$SLURM_PROCID >&2'
srun -n3 -O -o none -e 2 sh -c 'echo $SLURM_PROCID; echo e$SLURM_PROCID >&2'
echo text | srun -n3 -O -l cat
echo text | srun -n3 -O -l -i 1 cat
echo text | srun -n3 -O -l -i none cat
srun -n2 -O -l printf 'no end'
srun -n2 -O -l -u printf 'a\nb\n'
srun -n1 -l sh -c 'head -c 5000 /dev/zero | tr "\0" x' | wc
seq 30000 | srun -n2 -O cat | wc
srun -n1 sh -c 'umask; nice; id -un; ls /proc/self/fd; grep SigBlk /proc/self/status'
umask 027; srun -n1 sh -c umask
printf '0 echo a %%t %%o\n1-2 echo b %%t %%o\n' > m.conf; srun -n3 -O -l --multi-prog m.conf
printf '1 echo "a  b" \\x\n* echo c %%o\n' > m.conf; srun -n3 -O -l --multi-prog m.conf more
printf '0 nosuch\n' > m.conf; srun -n1 --multi-prog m.conf
srun -n2 -O -l --task-prolog=$PWD/prolog.sh sh -c 'echo $A,$HOME'
srun -n1 --task-prolog=/bin/false echo ran
srun -n1 --task-epilog=/bin/false echo ran
srun -n1 --bcast=$PWD/j.$SLURM_JOB_ID.b --compress ./task.sh; rm -f j.$SLURM_JOB_ID.b
sbcast task.sh /proc/nosuch/x
sbcast -f -p task.sh /tmp/b.$SLURM_JOB_ID.$$; stat -c %a /tmp/b.$SLURM_JOB_ID.$$; rm -f /tmp/b.$SLURM_JOB_ID.$$
sbcast task.sh prolog.sh
sbcast -j $SLURM_JOB_ID.77 task.sh /tmp/b.$SLURM_JOB_ID.$$
sattach --layout $SLURM_JOB_ID.77
sattach --layout $SLURM_JOB_ID.batch
srun -n2 -O sh -c '[ $SLURM_PROCID = 1 ] || sattach --layout $SLURM_JOB_ID.$SLURM_STEP_ID'
srun -n1 sh -c 'scontrol -d show step $SLURM_JOB_ID.$SLURM_STEP_ID | grep -vE "SrunHost|SLUID"'
srun -n1 sh -c 'scancel -s USR1 $SLURM_JOB_ID.$SLURM_STEP_ID; exec sleep 5'
srun -n1 sh -c 'scancel $SLURM_JOB_ID.$SLURM_STEP_ID; exec sleep 5'
srun -n1 sh -c 'scontrol notify $SLURM_JOB_ID hello; sleep 1'
srun -n1 sh -c 'scontrol pidinfo $$ | wc -l'
srun -n1 sh -c 'scontrol listpids $SLURM_JOB_ID.$SLURM_STEP_ID | cut -c10- | sort -u'
srun -n1 sh -c 'sstat -nP -j $SLURM_JOB_ID.$SLURM_STEP_ID -o JobID,Nodelist,AllocTRES'
scontrol show step $SLURM_JOB_ID.batch | grep -v SrunHost
scontrol wait_job $SLURM_JOB_ID
scontrol write batch_script $SLURM_JOB_ID - | wc
scontrol listjobs | grep -c $SLURM_JOB_ID
scontrol liststeps | grep $SLURM_JOB_ID
sleep 1; sacct -nP -j $SLURM_JOB_ID -o JobID,JobName,State,ExitCode,NNodes,NTasks,NodeList,AllocTRES,Layout,ReqMem,TimeLimit
sleep 1; sacct -nP -j $SLURM_JOB_ID -o JobID,Account,AllocCPUS,Partition,ReqCPUFreqGov,ReqCPUS,SubmitLine,StdOut,StdErr,User
ulimit -a; umask; nice; ls /proc/self/fd
""")

# Jobs that inherit the variables of a script or task, and steps of several components
NESTED = rows("""
sbatch -J j{900-999} job.sh\nsbatch -J j{900-999} -p gpu job.sh\nsbatch -J j{900-999} -p gpu -G{1-2} job.sh
sbatch -J j{900-999} -a 1-2 -c2 --mem=300 job.sh\nsbatch -J j{900-999} -n2 : -p shared job.sh
srun -N1 -n1 sbatch -J j{900-999} -n{1-3} job.sh\nsrun -N1 -n1 sbatch -J j{900-999} -p gpu --gres=gpu:1 job.sh
srun -l ./env.sh\nsrun -l -N1 -n1 --gres=none ./env.sh\nsrun -l -N1 -n1 srun --overlap -N1 -n1 ./task.sh
srun -l --het-group=0,1 ./task.sh\nsrun -l --het-group=1 ./env.sh\nsrun -l -N1 -n1 ./task.sh : -N1 -n1 ./task.sh
srun -N1 -n1 false : -N1 -n1 true\nid; srun -N1 -n1 id""")

# -- sacctmgr -i, of which NOBODY takes all back -------------------------------------------------------------------
BOOKS = rows("""
add account sub parent=phys description='A b' organization=O fairshare=5 maxjobs=3 grptres=cpu=9,mem=1G
add account sub parent=nosuch
add account sub,SUB2 qos=high defaultqos=high
add account sub defaultqos=small qos=normal
add account sub flags=UsersAreCoords
add account sub cluster=nosuch
add user bob account=sub,phys fairshare=parent maxwall=1-0 comment=c
add user bob account=sub partition=main,gpu defaultqos=high
add user bob account=nosuch
add user bob
add user carol account=phys adminlevel=admin
add user carol account=sub defaultaccount=phys
add user carol defaultaccount=chem wckey=w1,w2 defaultwckey=w1
add qos tmp description=D flags=NoDecay,DenyOnLimit usagefactor=2.5 gracetime=30 preempt=small preemptexempttime=1:00
add qos tmp,normal
add qos tmp maxtres=nosuch=1
add qos tmp maxtrespu=gres/gpu:a100=1
add qos tmp usagethreshold=0.5 minpriothreshold=4 grpjobsaccrue=2 maxtresmins=cpu=4
add coordinator account=sub names=bob,carol
add coordinator account=nosuch names=bob
add resource ext count=10 server=s servertype=flex type=license
add resource ext count=10 server=s type=license cluster=linux allowed=50
add resource ext count=10 server=s flags=absolute cluster=linux allowed=4
modify resource ext set count=4
modify resource ext where cluster=linux set allowed=101
modify resource ext set lastconsumed=3
delete resource ext
modify account sub set description=new organization=x
modify account sub set parent=sub
modify account sub set parent=root
modify account sub set qos-=normal
modify account sub set qos+=tmp
modify account sub set qos=
modify account sub set defaultqos=tmp
modify account sub set grptres=cpu=-1 maxjobs=-1
modify account sub set rawusage=0
modify account sub set comment=hello
modify account sub set flags=NoUsersAreCoords
modify account where parent=phys set priority=3
modify account where organization=o name=sub set maxsubmit=7
modify account nosuch set maxjobs=1
modify user carol set newname=dave
modify user carol set newname=bob
modify user carol set defaultaccount=chem
modify user carol set defaultwckey=w2
modify user carol set adminlevel=none maxjobs=4
modify user where account=sub set maxtresmins=cpu=5 grpwall=1:00
modify user bob where account=sub partition=gpu set qos+=high
modify user bob where account=sub set qos-=high
modify user where name=carol adminlevel=admin set fairshare=3
modify qos tmp set flags+=NoReserve
modify qos tmp set flags-=NoDecay
modify qos tmp set preempt+=normal
modify qos tmp set preempt=tmp
modify qos tmp set preemptmode=within,requeue
modify qos tmp set description=other maxwall=-1 usagefactor=-1
modify qos tmp set rawusage=0
modify qos tmp set name=other
modify qos nosuch set priority=1
modify job jobid={J} set comment=later derivedexitcode=3
modify job jobid={J} set admincomment=a extra=e
delete user carol
delete user dave
delete user carol account=phys
delete user bob account=chem
delete user bob partition=main
delete user bob where account=sub
delete account sub
delete account sub2
delete account root
delete account nosuch
delete qos tmp
delete coordinator account=sub names=bob
""")
# What root gives the accounts, and what bob, who coordinates one of them, then tries
GRANTS = rows("""
add coordinator account=phys names=bob\nadd coordinator account=phys names=bob\nadd coordinator account=sub names=bob
add account sub parent=phys\nadd user bob account=phys\nmodify account phys set GrpTRES=cpu=8 MaxJobs=3 MaxTRESPerJob=gres/gpu=1
modify account phys set qos=normal,small\nmodify user alice set MaxWall=10 GrpTRES=mem=1000\nmodify user bob set AdminLevel=Operator
modify account sub set GrpTRES=cpu=4 MaxJobs=2\nmodify account sub set flags=UsersAreCoords""")
TRIES = rows("""
modify user alice where account=phys set MaxJobs={1-5}
modify user alice where account=phys set MaxJobs=-1
modify user alice where account=phys set MaxWall={5-15}
modify user alice where account=phys set MaxTRESPerJob=gres/gpu={0-2}
modify user alice where account=phys set GrpTRES=cpu={7-9}
modify user alice where account=phys set GrpTRES=mem={9-11}00
modify user alice where account=phys set qos+=high
modify user alice where account=phys set qos=normal,high
modify user alice where account=phys set qos=normal
modify user alice where account=phys set DefaultQOS=small
modify user alice where account=phys set Fairshare=9 Priority={1-9}
modify user alice set MaxJobs=1
modify user alice set DefaultAccount=chem
modify user alice set AdminLevel=Operator
modify user bob set DefaultAccount=phys
modify user bob set DefaultQOS=high
modify user bob where account=chem set DefaultQOS=small
modify user bob where account=chem set MaxJobs=9
modify account phys set GrpTRES=cpu={7-9}
modify account sub set GrpTRES=cpu={3-9}
modify account sub set MaxJobs={1-4}
modify account sub set description=mine
modify account sub set parent=chem
modify account sub set RawUsage=0
modify account chem set description=mine
modify qos normal set Priority=9
modify job jobid={J} set comment=mine
modify job jobid={J} set admincomment=mine
add account sub parent=phys
add account sub2 parent=phys qos=high
add account sub2 parent=sub MaxJobs=9
add account sub2
add user carol account=phys
add user carol account=phys qos=high
add user carol account=sub MaxJobs=9 MaxTRESPerJob=gres/gpu=4
add user carol account=chem
add user carol account=phys adminlevel=operator
add user alice account=sub defaultaccount=sub
add user carol account=phys wckey=w1
add coordinator account=sub names=alice
add coordinator account=chem names=bob
add qos tmp
delete coordinator account=sub names=alice
delete user carol
delete user carol account=phys
delete user alice account=chem
delete account sub
delete account sub2
""")
SHOWN = rows("""
show assoc
show assoc tree format=account,user,share,qos,defaultqos,parentname,lineage
show assoc wopl format=account,user,partition,maxjobs,maxwall,maxtresmins,priority,comment
show assoc withrawqos format=account,user,partition,qos
show assoc where account=phys withsubaccounts format=account,user
show assoc where qos=high format=account,user
show assoc where parent=phys format=account,user
show assoc onlydefaults format=account,user
show assoc where partition=main format=account,user
show assoc where user= format=account,user
show assoc where defaultqos=high format=account,user
show account
show account withassoc where user=bob
show account withcoord format=account,descr,org,coord,flags
show account where description=d
show user
show user withassoc
show user withcoord
show user where defaultaccount=chem
show user where adminlevel=admin
show user withwckey format=user,defaultwckey
show user carol withassoc where account=phys
show qos
show qos where name=tmp format=name,description,flags,usagethreshold,minpriothreshold,grpjobsaccrue,preemptexempttime
show qos where preemptmode=requeue format=name
show resource withclusters
show resource
show tres format=type,name
show wckey format=wckey,user,cluster
show cluster format=cluster,share,qos,defaultqos,maxjobs,nodecount,tres,nodenames
show problems
show runawayjobs
dump linux file=/dev/stdout
""")
FILTERS = rows("""
-s R\n-s PD\n-s CD,F -S now-1hour -E now\n-s CA -S now-1hour -E now\n-A chem\n-u bob\n-g alice\n-r gpu,short\n-q high\n-N a1\n-N 'b[1-2]'
--name={J:name}\n-i 2\n-i 2-4\n-I 4\n-I 2-8\n-k 20\n-K 20\n-k 10 -K 40\n-C ib\n-W w\n-R Dependency\n-R JobHeldUser\n-F StartReceived
-F SchedSubmit\n-D\n-T\n--array\n--whole-hetjob=yes\n-S now+1hour -E now+2hours\n-S now-2days -E now-1day\n--units=G\n--noconvert\n-L\n-M linux
""")

# -- the smaller tools, as root ------------------------------------------------------------------------------------
TOOLS = rows(r"""
strigger --set --jobid={J} --fini --program=/bin/true
strigger --set --jobid={J} --time --offset=-60 --program=/bin/true
strigger --set --jobid=799998 --fini --program=/bin/true
strigger --set --node={N} --drained --program=/bin/true
strigger --set --node=nosuch --down --program=/bin/true
strigger --set --node --down --flags=perm --program=/bin/true
strigger --set --reconfig --program=/bin/true
strigger --clear --jobid={J}
strigger --clear --id=99
strigger --clear --user=slurm
strigger --get -n | cut -c8-
strigger --get -n --jobid={J} | cut -c8-
echo '@daily true' | scrontab -u alice -; scrontab -u alice -l
printf '#SCRON -n2 -J cron -p short\n0 3 1 1 * true\n' | scrontab -u alice -
printf '#SCRON -p nosuch\n0 3 1 1 * true\n' | scrontab -u alice -
scrontab -u alice -l
scrontab -u alice -r
scancel -n cron
scancel --cron -n cron
scontrol reboot nextstate=resume reason=r {N}
scontrol reboot asap {N}
scontrol cancel_reboot {N}
scontrol update nodename={N} state=power_down
scontrol update nodename={N} state=power_up
scontrol update nodename={N} state=noresp
scontrol update nodename={N} state=drain reason=r resumeafter=3600
scontrol update nodename={N} resumeafter=-1
scontrol update nodename={N} gres=gpu:1
scontrol update nodename={N} gres=
scontrol update nodename={N} cpubind=core
scontrol update nodename={N} instanceid=i instancetype=t
scontrol update nodename={N} availablefeatures=x activefeatures=y
scontrol update nodename={N} availablefeatures=
scontrol update nodename={N} reason=alone
scontrol update nodename={N} state=resume
scontrol update nodename=nosuch state=resume
scontrol update nodename=a1,nosuch comment=x
scontrol create nodename=n1 cpus=4 state=future
scontrol create nodename=a1 cpus=4 state=cloud
scontrol delete nodename={N}
scontrol delete nodename=nosuch
scontrol update partitionname={P} alternate=short
scontrol update partitionname={P} alternate=nosuch
scontrol update partitionname={P} default=yes
scontrol update partitionname={P} default=no
scontrol update partitionname={P} nodes+=g1
scontrol update partitionname={P} nodes-=b1
scontrol update partitionname={P} nodes=
scontrol update partitionname={P} nodes=ALL
scontrol update partitionname={P} nodes=nosuch
scontrol update partitionname={P} qos=small
scontrol update partitionname={P} qos=nosuch
scontrol update partitionname={P} qos=
scontrol update partitionname={P} allocnodes=nosuch
scontrol update partitionname={P} allocnodes=ALL
scontrol update partitionname={P} allowaccounts=ALL denyqos=high
scontrol update partitionname={P} allowgroups=nosuch
scontrol update partitionname={P} gracetime=5 overtimelimit=unlimited preemptmode=cancel
scontrol update partitionname={P} preemptmode=gang
scontrol update partitionname={P} defaulttime=9-0
scontrol update partitionname={P} maxmempernode=2000 defmempernode=100
scontrol update partitionname={P} jobdefaults=DefCpuPerGPU=3
scontrol update partitionname={P} tresbillingweights=cpu=2,mem=1G
scontrol update partitionname={P} tresbillingweights=nosuch=2
scontrol update partitionname={P} lln=yes exclusiveuser=yes disablerootjobs=yes
scontrol update partitionname={P} oversubscribe=exclusive cpubind=socket
scontrol update partitionname={P} priority=7
scontrol update partitionname={P} minnodes=3 maxnodes=2
scontrol update partitionname=nosuch state=up
scontrol create partitionname=main
scontrol create partitionname=DEFAULT
scontrol create partitionname=new
scontrol update suspendexcnodes=a1
scontrol setdebug debug2 nodes={N}
scontrol schedloglevel 1
scontrol fsdampeningfactor 2
scontrol token
scontrol takeover
scontrol completing
scontrol show topology
scontrol show burst
scontrol show federation
scontrol show bbstat
scontrol show aliases
scontrol show node nosuch
scontrol show job 799998
scontrol show step {J}.7
scontrol show res nosuch
scontrol show lic nosuch
scontrol getaddrs {N}
scontrol show assoc_mgr flags=users | grep -v root
scontrol show assoc_mgr flags=qos qos=high | grep -E 'Jobs' | cut -d' ' -f-6
scontrol requeuehold state=specialexit {J}
scontrol requeue incomplete {J}
scontrol update jobid={J} userid=bob comment=x
scontrol update jobname={J:name} comment=byname
sshare -P -a -o Account,User,RawShares,NormShares
sshare -P -U -u alice -o Account,User,Partition -m
sshare -P -A nosuch
sprio -w
sprio -l -n
sprio -u bob -p main -o '%i %r %y %j %p %q'
sdiag -r
""")
