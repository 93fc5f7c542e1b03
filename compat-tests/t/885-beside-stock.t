#!/usr/bin/env python3
# SPDX-License-Identifier: Apache-2.0
"""The same orders and questions to our accounting service and to a stock one: people read the same."""
import os
import re
import sys
import time

sys.path.insert(0, os.path.join(os.path.dirname(os.path.realpath(__file__)),
                                "..", "lib"))
from sltest import *  # noqa: E402,F403
import sldbd  # noqa: E402

# own
# once
# takes 80
# limit 400
STOCK_DBD = "24.11"             # the release of the service beside ours, and of both clients
ORDERS = """\
add account phys,bio description=d organization=o
add account sub parent=phys fairshare=7 grpjobs=5 grptresmins=cpu=100 grptresrunmins=cpu=50 grpwall=5 grpsubmit=6
add account phys
add user alice,bob account=phys maxwall=1-0 maxtrespernode=cpu=2 maxtresmins=cpu=300
add user alice account=bio partition=normal
add qos high,low priority=7
add qos long maxwall=7-0 maxsubmitjobspu=8 maxjobspa=3 mintresperjob=cpu=1 grpwall=100 preemptexempttime=60
modify qos long set description=text flags=denyonlimit,nodecay,overpartqos limitfactor=2
modify qos long set flags+=requiresreservation maxtresrunminsperuser=cpu=9 maxtresrunminsperaccount=cpu=8
modify qos where name=long,high set gracetime=5
modify account where cluster=linux name=bio set fairshare=parent
modify account phys set nosuch=5
modify user alice set fairshare=9 where account=phys
modify user alice set qos=high,normal
modify user alice set qos+=low
modify user alice set defaultqos=high
modify user bob set newname=bobby
add user alice wckeys=w1,w2
add user carol account=phys defaultwckey=w3 adminlevel=operator
add coordinator accounts=phys names=bobby
add resource name=mat server=flex count=20 type=license cluster=linux allowed=40 description=x servertype=flexlm
modify resource mat set count=30 lastconsumed=3
remove qos low
remove qos nosuch
remove user nosuch
remove account sub
remove account nosuch
remove user where user=carol account=phys
add user dave account=phys defaultaccount=bio
add user erin account=phys,bio
modify user erin set defaultaccount=bio
add user frank account=phys wckeys=w4
remove user frank
add account back
remove account back
add account back fairshare=3
add resource name=gone server=flex count=1 type=license
remove resource gone
remove resource nosuch
modify resource nosuch set count=7
add resource name=later server=flex count=9 type=license
add resource name=later server=flex cluster=linux allowed=20
add cluster site.one
remove cluster site.one
remove cluster nosuch
remove user where user=alice account=nosuch
modify qos high set priority=-1
modify qos high set priority=7
add user gail account=phys
add user gail account=bio partition=normal
modify user gail set defaultaccount=bio
modify user gail set qos=low
modify user frida set defaultaccount=bio
"""
QUESTIONS = """\
show account
show association
show coordinator
show qos
show resource
show resource clusters=nosuch
show tres
show user
show wckey
-P show assoc tree format=cluster,account,user,partition,share,priority,grpjobs,grptres,grptresmins,grptresrunmins
-P show assoc tree format=account,user,grpwall,grpsubmit,maxjobs,maxtresmins,maxtrespernode,maxwall,qos,defaultqos
-P show assoc where qos=high format=account,user,qos
-P show assoc where onlydefaults format=account,user,defaultqos
-P show assoc where user=alice partition=normal format=account,user,partition
-P show user withassoc
-P show user withcoord format=user,coord,adminlevel,defaultaccount,defaultwckey
-P show user where defaultaccount=phys format=user
-P show account withassoc format=account,descr,org,user,share
-P show account where organization=O format=account
-P show assoc where partition=Normal format=account,user,partition
-P show resource name=LATER format=name,server
-P show qos format=name,id,descr,priority,gracetime,preemptexempttime,flags,usagefactor,limitfactor,grpwall,maxwall
-P show qos format=name,maxtresrunminsperuser,maxtresrunminsperaccount,maxjobspa,maxsubmitpu,mintres
-P show resource withclusters format=name,server,type,count,lastconsumed,allocated,cluster,allowed,flags,description
-P show wckey where user=alice format=wckey,user
-P show tres type=node
-P show account withdeleted format=account
-P show assoc withdeleted format=account,user,partition
-P show qos withdeleted format=name
-P show resource withdeleted format=name,server
-P show user withdeleted format=user
-P show wckey withdeleted format=wckey,user
dump linux file=/dev/stdout
dump nosuch
ping
"""
LISTS = """\
-P list transaction actor=root format=action,where,info
-P list transaction account=phys format=action,where
-P list transaction user=alice format=action,where
-P list transaction withassoc user=alice format=action,cluster,account,user
show configuration
"""
# what everybody may ask and nobody may do
OTHERS = """\
add account zz
modify qos high set priority=0
add resource name=zz server=y count=1
-P list user format=user
-P list assoc format=account,user
"""


# what runs on both, and what programs say of it afterwards; no times, for those differ
JOBS = (("-J Plain -n1", "srun -J first true; srun -J second false; exit 3"), ("-J never -H", "true"),
        ("-J key --wckey=w2 --comment=c", "true"), ("-J arr -a 1-3", "exit 0"))
FIELDS = ("jobid,jobidraw,jobname,partition,account,alloccpus,alloctres,associd,cluster,comment,exitcode",
          "jobid,derivedexitcode,flags,gid,group,nnodes,nodelist,ntasks,qos,qosraw,reqcpus,reqmem,reqtres",
          "jobid,reservation,state,timelimit,uid,user,wckey,wckeyid,workdir,mcslabel,reason,layout,constraints")
REPORTS = [f"sacct -a -P -S now-1hour -E now+1hour -o {f}{o}" for f in FIELDS for o in ("", " -X", " -D")] + """\
sacct -a -X -n -P -o jobid
sacct -a -n -P -o jobid -j 1
sacct -n -P -o jobid -j 1.batch,1.1,2_2
sacct -n -P -o jobid -j 2_[1-2]
sacct -n -P -o jobid,state -j 99
sacct -n -P -o jobid -j nosuch
sacct -a -X -n -P -o jobid -S now-1hour -s F
sacct -a -X -n -P -o jobid -S now-1hour -E now -s CA,CD
sacct -a -X -n -P -o jobid -S now-1hour -s nosuch
sacct -a -X -n -P -o jobid -S now-1hour --name=arr,key
sacct -a -X -n -P -o jobid -S now-1hour --name=Plain
sacct -a -X -n -P -o jobid -S now-1hour -W w2
sacct -a -X -n -P -o jobid -S now-1hour -N c1
sacct -a -X -n -P -o jobid -S now-1hour -N c3
sacct -a -X -n -P -o jobid -S now-1hour -r normal,nosuch
sacct -a -X -n -P -o jobid -S now-1hour -q high
sacct -a -X -n -P -o jobid -S now-1hour -A phys -u alice
sacct -a -X -n -P -o jobid -S now-1hour -i 1-1 -I 1-1
sacct -a -X -n -P -o jobid -S now-1hour -g alice
sacct -a -X -n -P -o jobid -S now-1hour -k 1 -K 10
sacct -a -X -n -P -o jobid -S 00:00 -E now
sacct -a -X -n -P -o jobid -S today
sacct -a -X -n -P -o jobid -S tomorrow
sacct -a -X -n -P -o jobid -S 2001-01-01 -E 2001-01-02
sacct -a -X -n -P -o jobid -S nonsense
sacct -a -X -n -P -o nosuch
sreport -n -P user top start=now-1day end=now+1day
sreport -n -P cluster accountutilizationbyuser start=2001-01-01 end=2001-02-01
sreport -n -P cluster utilization start=2001-01-01 end=2001-02-01
sreport -n -P job sizesbyaccount start=2001-01-01 end=2001-02-01
sreport -n -P cluster nosuch
sshare -a -P -o account,user,rawshares
sshare -P -A phys -u alice -o account,user,rawshares
sstat -n -P -j 1
sprio -h""".splitlines()


def worded(text):
    """Transactions and configuration without what the two are free to say differently: the order
    of words, changes of lists and flags (stock notes its SQL), new clusters, which association of a new user is
    his default at first, and where each keeps its data; sorted, for stock has no order within a second."""
    out = []
    for line in text.splitlines():
        line = re.sub(r"mod_time=\d+", "mod_time=N", re.sub(r"is_def=\d+", "is_def=N", line))
        if re.match(r"Storage|TCPTimeout|TLSParam|PluginDir|SLURMDBD_VERSION|Remove WCKeys|MsgType=1483|Add Clusters", line) or \
                re.search(r"/0-root/|qos='?,|qos=if|max_tres_run_mins_p[au] ?=.*1=8", line):
            continue
        head, _, info = line.rpartition("|")
        out.append((head, sorted(info.split(", "))))
    return sorted(out)


def jobs(c):
    """Run them, and wait until the service knows how each has ended."""
    for options, script in JOBS:
        sbatch(f"-p normal -A phys -t 5 -o /dev/null {options}", c=c, user="alice", cwd="/tmp", wrap=script)
    check("scancel --name=never", c=c, user="alice", rel=STOCK_DBD)
    ended = lambda: run("sacct -a -n -P -S now-1hour -E now+1hour -o state,end", c=c, rel=STOCK_DBD).out  # noqa: E731
    ok(wait_for(lambda: len(ended().splitlines()) == 12 and "Unknown" not in ended(), 60, .3), "jobs end", ended())


def answers(service):
    """What programs say to each line, with that service."""
    c = new_cluster(daemons="ours", conf=sldbd.ACCT, start=False)
    sldbd.accounted(c, service, nodes=("c1",))
    ok(sldbd.registered(c, STOCK_DBD), f"a cluster with the service: {service}")
    out = []
    for user, lines in ((None, ORDERS + QUESTIONS), ("alice", OTHERS)):
        for line in lines.splitlines():
            for _ in range(5 if user and service != "ours" else 1):
                r = run("sacctmgr -i " + line, c=c, rel=STOCK_DBD, user=user)
                if r.rc != -13:         # SIGPIPE loses what sacctmgr had printed; alice's orders change nothing
                    break
            # -13: stock's service had closed the connection before all was asked
            out.append(("sacctmgr " + line, 1 if r.rc == -13 else r.rc, norm(r.out + r.err, c=c)))
    for line in LISTS.splitlines():
        r = run("sacctmgr " + line, c=c, rel=STOCK_DBD)
        out.append(("sacctmgr " + line, r.rc, worded(norm(r.out + r.err, c=c))))
    jobs(c)
    for line in REPORTS:
        r = run(line, c=c, rel=STOCK_DBD)
        # stock's database gives rows as it finds them
        out.append((line, r.rc, sorted(norm(r.out + r.err, c=c).splitlines())))
    return out


def beside():
    if STOCK or not sldbd.available(STOCK_DBD):
        return skip("two services", "one of them is not here")
    for (line, *ours), (_, *stock) in zip(answers("ours"), answers(STOCK_DBD)):
        while ours[1] and stock[1] and ours[1][0] == stock[1][0]:       # a long answer differs late
            ours[1], stock[1] = ours[1][1:], stock[1][1:]
        same(ours, stock, line)


def sizes_told(c, release, jid, state, what):
    def told():
        return sorted(run(f"sacct -nDXP -j {jid} -E now+1hour -o jobname,state,timelimit,nodelist", c=c, rel=release).out.splitlines())

    want = [f"new|{state}|00:20:00|c1", "old|RESIZING|00:10:00|c[1,3]"]
    wait_for(lambda: told() == want, 15, .3)
    same(told(), want, what)


def smaller():
    """A job that has become smaller is updated: that belongs to the record of its new size."""
    for release in ("22.05", STOCK_DBD):
        if STOCK or not sldbd.available(release):
            skip("an update after a change of size", "it takes our controller and a stock service")
            continue
        c = new_cluster(daemons="ours", conf=sldbd.ACCT, start=False, part_lines="PartitionName=all Default=YES Nodes=ALL\n")
        sldbd.accounted(c, release)
        for pause in (0, 2):        # A record is found by a time, and within one second the wrong time finds it too.
            jid = sbatch("-N2 -w c1,c3 -t 10 -J old -o /dev/null", wrap="sleep 100", c=c)
            wait_state(jid, "RUNNING", 30, c)
            time.sleep(pause)
            run(f"scontrol update jobid={jid} nodelist=c1", c=c, cwd=shared("", c))
            check(f"scontrol update jobid={jid} timelimit=20 jobname=new", c=c)
            sizes_told(c, release, jid, "RUNNING", f"each size has its own record in the service of {release}, {pause} s apart")
            run(f"scancel {jid}", c=c)
            sizes_told(c, release, jid, "CANCELLED by 0", "the job's end is that of its last size")
        c.stop()


def many_fail_together():
    """A job outlives five nodes that fail in one second: its last record does not begin five seconds later."""
    for service in ("ours", "22.05", STOCK_DBD):
        if STOCK or not sldbd.available(service):
            skip("nodes that fail together", "it takes our controller and that service")
            continue
        c = new_cluster(daemons="ours", conf=sldbd.ACCT, start=False, part_lines="PartitionName=all Default=YES Nodes=ALL\n")
        sldbd.accounted(c, service, nodes=("c1", "c2", "c3", "c4", "q1", "q2"))
        jid = sbatch("-N6 --no-kill --mem=10 -o /dev/null", wrap="sleep 100", c=c)
        wait_state(jid, "RUNNING", 30, c)
        check("scontrol update nodename=c[2-4],q[1-2] state=down reason=switch", c=c)
        failed = time.time()

        def last():
            return run(f"sacct -nXP -j {jid} -s running -S now-1hour -E now+1hour -o state,nodelist,allocnodes,start", c=c,
                       rel="22.05" if service == "22.05" else STOCK_DBD, env={"SLURM_TIME_FORMAT": "%s"}).out.split("RUNNING|")[-1].split("|")

        ok(wait_for(lambda: last()[:2] == ["c1", "1"], 15, .3), f"the last record in the service {service} has the node that is left", last())
        ok(int(last()[2]) <= failed + 1, "and begins within a second of the failure", last(), failed)
        c.stop()


def smaller_with_manager():
    """A step manager's steps reach the accounts after their job has become smaller."""
    if STOCK or not sldbd.available(STOCK_DBD):
        return skip("a managed step after a change of size", "it takes our controller and a stock service")
    c = new_cluster(daemons="ours", conf={**sldbd.ACCT, "SlurmctldParameters": "enable_stepmgr", "PrologFlags": "Contain"},
                    start=False, part_lines="PartitionName=all Default=YES Nodes=ALL\n")
    sldbd.accounted(c, STOCK_DBD)
    jid = sbatch("-N2 -w c1,c3 --mem=10 -o /dev/null", wrap="sleep 200", c=c, rel=STOCK_DBD)
    wait_state(jid, "RUNNING", 30, c)

    def step(options):
        return run(f"srun --jobid={jid} -N1 -n1 {options}", c=c, rel=STOCK_DBD)

    def told():
        return run(f"sacct -nDP -j {jid} -o jobname,state,exitcode", c=c, rel=STOCK_DBD).out.splitlines()

    same(step("-w c3 true").rc, 0, "a step on the second node")
    run(f"scontrol update jobid={jid} nodelist=c1", c=c, cwd=shared("", c))
    ok(wait_for(lambda: step("-w c3 true").rc, 30), "the step manager knows that this node has left")
    step("-J after sh -c 'exit 3'")
    ok(wait_for(lambda: "after|FAILED|3:0" in told(), 15, .3), "the accounts have a step that began since", told())
    c.stop()


main(beside, smaller, many_fail_together, smaller_with_manager)
