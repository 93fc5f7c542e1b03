# SPDX-License-Identifier: Apache-2.0
"""Words of the areas in which time passes.  The marks are those of words.py.

Clocks jump by tens of minutes, and all times are fives: nothing is due within the minutes that a round really takes."""
from rarer import rows

PASS = rows("pass 10\npass 10\npass 10\npass 10\npass 20\npass 30\npass 60")
AWAY = rows("pass 10 away\npass 10 away {J}\npass 30 away\npass 60 away")
OPTIONS = rows("""
-t 5\n-t 15\n-t 15\n-t 25\n-t 25 --signal=B:USR1@400\n-t 25 --signal=B:CONT@400\n-t 45 --time-min=15\n--begin=now+15minutes\n--begin=now+5minutes -t 15
--deadline=now+35minutes -t 15\n--deadline=now+25minutes -t 15 -H\n-d after:{J}+15\n-d afterany:{J}\n-d afternotok:{J}\n-d afterok:{J}\n-t 15 -a 1-3%1
-t 15 --requeue\n-d singleton -J {J:name}\n-t 5 -a 1-3\n-a 1-3 -d aftercorr:{J}\n--reservation=res -t 15\n--reservation=res -t 45\n--reservation=res""")
ORDERS = ["scontrol " + row for row in rows("""
update jobid={J} TimeLimit=+10\nupdate jobid={J} TimeLimit=5\nupdate jobid={J} TimeLimit=45\nupdate jobid={J} StartTime=now+15minutes
update jobid={J} Deadline=now+15minutes\nsuspend {J}\nresume {J}\nresume {J}\nrequeue {J}\nrequeue {J}\nhold {J}\nrelease {J}\nreconfigure
update jobid={J} Dependency=afterok:{K}\nupdate nodename={N} state=drain reason=x resumeafter=900\nupdate nodename={N} state=down reason=x resumeafter=900
create reservationname=res starttime=now+15minutes duration=20 nodes=a1,a2 users=alice,root
create reservationname=res starttime=now duration=25 nodecnt=1 users=alice,root
create reservationname=res starttime=now+5minutes duration=20 nodes=a3 users=alice flags=hourly
create reservationname=res starttime=now duration=15 nodes=b1 users=alice flags=no_hold_jobs_after
create reservationname=res starttime=now duration=95 nodes=b2 users=alice flags=purge_comp=15
create reservationname=res starttime=now duration=25 nodes=b1 users=alice flags=flex
create reservationname=res2 starttime=now+26minutes duration=20 nodes=ALL users=root flags=maint,ignore_jobs
create reservationname=res2 starttime=now+25minutes duration=20 nodes=a1 users=root flags=time_float
create reservationname=res2 starttime=now+15minutes duration=20 licenses=lic:3 users=root flags=license_only
delete reservationname=res\ndelete reservationname=res2\nupdate reservationname=res duration+=20""")]
SITES = rows("""
JobRequeue=1\nJobRequeue=1\nMinJobAge=290\nMinJobAge=290\nOverTimeLimit=10\nPartitionName=main OverTimeLimit=UNLIMITED\nResvOverRun=10
PreemptType=preempt/partition_prio; PreemptMode=REQUEUE; PartitionName=main GraceTime=300
PreemptType=preempt/partition_prio; PreemptMode=CANCEL; PreemptExemptTime=15\nRequeueExit=1""")

# -- power saving and reboots: nothing is switched, "boot a1" is what would come of it -----------------------------------
PROGRAMS = ("Suspend", "Resume", "ResumeFail", "Reboot")
POWER = {"SuspendTime": "900", "SuspendTimeout": "290", "ResumeTimeout": "900", "SuspendRate": "0", "ResumeRate": "0",
         "SlurmctldParameters": "power_save_interval=1,reboot_from_controller",
         **{f"{name}Program": f"{{dir}}/shared/{name}.sh" for name in PROGRAMS}}
POWER_SITES = rows("""
JobRequeue=1\nJobRequeue=1\nJobRequeue=0\nReturnToService=2\nSuspendExcNodes=a[1-3]:1\nSuspendExcParts=gpu\nSuspendExcStates=drain,down
PartitionName=main PowerDownOnIdle=YES\nPartitionName=main SuspendTime=1500\nPrologFlags=Alloc
SlurmctldParameters=power_save_interval=1,reboot_from_controller,idle_on_node_suspend""")
OF_POWER = ["boot {off}"] * 8 + ["restart slurmctld"] + ["root# scontrol " + row for row in rows("""
update nodename={a} state=power_down\nupdate nodename={a} state=power_down_asap reason=x\nupdate nodename={a} state=power_down_force reason=x
update nodename={a} state=power_up\nupdate nodename={a} state=resume\nupdate nodename={a} state=resume\nupdate nodename={a} state=drain reason=x
update nodename={a} state=down reason=x\nreboot {a}\nreboot asap {a}\nreboot nextstate=resume {a}\nreboot asap nextstate=down reason=x {a}
cancel_reboot {a}\nrequeue {J}\nreconfigure\nupdate suspendexcnodes=a1\npower up force {a}\nupdate nodename={a} state=undrain
update nodename={a} activefeatures=amd""")]
WAKING = rows("-t 95\n-t 95 -w {a}\n-t 95 -N2\n-t 95 -N2 --wait-all-nodes=1\n-t 95 --exclusive\n-t 15\n-t 95 --no-requeue\n-t 95 -N2 -k")

# -- srun and salloc that wait and run while other commands are typed -------------------------------------------------
OF_CLIENTS = ["root# " + row for row in rows("""
kill -INT $(cat j.{J:name}.pid)\nkill -TERM $(cat j.{J:name}.pid)\nkill -HUP $(cat j.{J:name}.pid)\nscancel {J}\nscancel {J}\nscancel {J}.0
scontrol hold {J}\nscontrol release {J}\nscontrol suspend {J}\nscontrol resume {J}\nscontrol requeue {J}\nscontrol notify {J} hello
scontrol update jobid={J} NumNodes=1\nscontrol update jobid={J} Partition=short\nscontrol update jobid={J} TimeLimit=5\nscontrol reconfigure
scontrol update nodename={a} state=down reason=x\nscontrol update nodename={a} state=resume\nscontrol update partitionname=main state=down
scontrol update partitionname=main state=up\nscontrol delete partitionname=shared\nsacctmgr -i modify user alice set MaxJobs=1""")] + ["restart slurmctld"]
OF_WAITING = rows("""
-N3 --exclusive\n-N3 --exclusive -t 15\n-N2 -k\n-N2 -t 15\n-H\n--begin=now+15minutes\n-d afterok:{J}\n-d afternotok:{J} \n-w a1 --exclusive\n-L lic:3
-w a1 --exclusive --deadline=now+25minutes -t 15\n-t 25 --signal=TERM@400\n-q small -t 95""")

# -- nodes that fail --------------------------------------------------------------------------------------------------
FAILURES = rows("""
kill {a}\nkill {a}\nkill {a}\nrestart {a}\nrestart {a}\nrestart {a}\nboot {off}\nroot# scontrol update nodename={a} state=resume
root# scontrol update nodename={a} state=drain reason=x\nroot# scontrol update nodename={a} state=down reason=x\nroot# scontrol reconfigure
root# scontrol update nodename={a} state=undrain""")
FAILURE_SITES = rows("ReturnToService=0 ReturnToService=1 ReturnToService=2 JobRequeue=0")

# -- triggers ---------------------------------------------------------------------------------------------------------
TRIGGERS = ["root# setpriv --reuid slurm strigger --program=$PWD/Trigger.sh --set " + row for row in rows("""
--node={a} --down\n--node={a} --drained\n--node={a} --up\n--node={a} --fail\n--node={a} --resume\n--node={a} --draining\n--node={a} --idle --offset=900
--node --down --flags=perm\n--node --drained --offset=900\n--node --up --flags=perm\n--jobid={J} --fini\n--jobid={J} --time --offset=-600
--jobid={J} --down\n--jobid={J} --fail\n--jobid={J} --fini --offset=900\n--reconfig\n--reconfig --flags=perm""")] + ["root# " + row for row in rows("""
scontrol update nodename={a} state=down reason=x\nscontrol update nodename={a} state=drain reason=x\nscontrol update nodename={a} state=fail reason=x
scontrol update nodename={a} state=resume\nscontrol update nodename={a} state=resume\nscontrol reconfigure\nstrigger --clear --jobid={J}
scontrol requeue {J}\nscontrol update jobid={J} TimeLimit=45""")]

# -- limits on what is used -------------------------------------------------------------------------------------------
MINUTES = ["root# sacctmgr -i modify " + row for row in rows("""
account {A} set GrpTRESMins=cpu=55\naccount {A} set GrpWall=35\naccount {A} set MaxTRESMinsPerJob=cpu=35\naccount {A} set GrpTRESRunMins=cpu=75
account {A} set GrpTRESMins=cpu=-1 GrpWall=-1\naccount {A} set RawUsage=0\nqos {Q} set GrpTRESMins=cpu=55\nqos {Q} set GrpWall=35\nqos {Q} set RawUsage=0
qos {Q} set MaxTRESMinsPerJob=cpu=35\nqos {Q} set MaxWall=15\nuser alice set MaxWall=15\nqos {Q} set UsageFactor=2\nqos {Q} set GrpTRESRunMins=cpu=75""")]
MINUTE_SITES = rows("AccountingStorageEnforce=associations,limits,qos AccountingStorageEnforce=associations,limits,qos,safe")
