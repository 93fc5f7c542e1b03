#!/usr/bin/env python3
# SPDX-License-Identifier: Apache-2.0
"""sacctmgr: accounts, users, limits, QOS, and who may change them."""
import os
import sys

sys.path.insert(0, os.path.join(os.path.dirname(os.path.realpath(__file__)),
                                "..", "lib"))
from sltest import *  # noqa: E402,F403
import sldbd  # noqa: E402

# own
c = None


def do(args, rc=0, user=None, out=None, name=None):
    check("sacctmgr -i " + args, name, rc=rc, user=user, out=out, err=None, c=c)


def rows(args, user=None):
    r = run(["sacctmgr", "-n", "-P"] + words(args), c=c, user=user)
    return r.out.splitlines() if r.rc == 0 else [str(r)]


def has(args, want, name=None, **kw):
    got = rows(args, **kw)
    same(sorted(got), sorted(want), name or args)


def known(what, pattern):
    """A controller learns of changes at once."""
    def there():
        return re.search(pattern, run(f"scontrol show assoc_mgr {what}", c=c).out, re.S)
    ok(wait_for(there, 10), f"the controller knows: {what}",
       run(f"scontrol show assoc_mgr {what}", c=c))


def start():
    global c
    c = new_cluster(daemons=sldbd.beside(REL, DAEMONS), conf=sldbd.ACCT, start=False)
    sldbd.accounted(c, "ours" if OURS else REL, nodes=("c1",))
    ok(sldbd.registered(c, REL), "the controller registers its cluster")
    has("list assoc format=cluster,account,user", ["linux|root|", "linux|root|root"])
    has("list cluster format=cluster,controlport", ["linux|6817"])
    has("list user format=user,defaultaccount,adminlevel", ["root|root|Administrator"])
    has("list qos format=name", ["normal"])
    has("list tres format=type,name,id", ["cpu||1", "mem||2", "energy||3", "node||4", "billing||5",
                                          "fs|disk|6", "vmem||7", "pages||8"] + ["pids||9"] * (VER >= (26, 11)))


def accounts():
    do("add account phys description=physics organization=uni")
    do("add account opt,nano parent=phys fairshare=5")
    do("add account bad parent=nothere", rc=1)
    do("add account phys", rc=1, name="an account that is there is not added again")
    has("list account format=account,description,organization",
        ["nano|nano|phys", "opt|opt|phys", "phys|physics|uni", "root|default root account|root"])
    do("add user alice,bob account=phys")
    do("add user alice account=opt maxjobs=3 grptres=cpu=4")
    do("add user carol account=nothere", rc=1)
    has("list user format=user,defaultaccount,adminlevel",
        ["alice|phys|None", "bob|phys|None", "root|root|Administrator"])
    has("list assoc tree format=account,user,fairshare,maxjobs,grptres",
        ["root||1||", " root|root|1||", " phys||1||", "  phys|alice|1||", "  phys|bob|1||",
         "  nano||5||", "  opt||5||", "   opt|alice|1|3|cpu=4"])
    known("users=alice flags=users", r"UserName=alice\(20001\) DefAccount=phys")
    known("users=alice flags=assoc", r"Account=opt UserName=alice.*MaxJobs=3")
    do("modify account opt set description=optics organization=lab")
    has("list account opt format=description,organization", ["optics|lab"])


def limits():
    do("modify account phys set maxjobs=7 maxwall=1:00:00 grpjobs=100")
    has("list assoc where account=phys user=bob format=maxjobs,maxwall,grpjobs", ["7|01:00:00|"],
        "a user has his account's limits, not those of the group")
    has("list assoc where account=opt user=alice format=maxjobs,maxwall", ["3|01:00:00"],
        "or his own")
    has("list assoc where account=opt user=alice format=maxjobs,maxwall wopl", ["3|"], "wopl")
    known("users=bob flags=assoc", r"UserName=bob.*MaxJobs=7")
    do("modify user alice where account=opt set maxjobs=-1 maxtresperjob=cpu=4,node=2")
    has("list assoc where account=opt user=alice format=maxjobs,maxtresperjob", ["7|cpu=4,node=2"])
    do("modify user alice where account=opt set maxtresperjob=cpu=-1")
    has("list assoc where account=opt user=alice format=maxtresperjob", ["node=2"])
    do("modify user nosuch set maxjobs=1", rc=1)
    do("modify user alice set defaultaccount=opt")
    has("list user alice format=defaultaccount", ["opt"])
    do("modify user alice set defaultaccount=nano", rc=1)
    has("list user alice format=defaultaccount", ["opt"], "nothing changed")
    do("modify account opt set parent=nano")
    has("list assoc where account=opt user= format=account,parentname", ["opt|nano"])
    do("modify account opt set parent=phys")


def qos():
    do("add qos high priority=100 flags=denyonlimit gracetime=10 maxjobsperuser=3 preempt=normal")
    do("add qos high", rc=1)
    do("add qos low preemptmode=requeue maxtresperuser=cpu=10 usagefactor=0.5")
    has("list qos format=name,priority,gracetime,maxjobsperuser,preempt,flags,usagefactor",
        ["normal|0|00:00:00||||1.000000", "high|100|00:00:10|3|normal|DenyOnLimit|1.000000",
         "low|0|00:00:00||||0.500000"])
    do("modify qos high set priority=50 flags-=denyonlimit maxwall=2-0 preempt+=low")
    has("list qos high format=priority,flags,maxwall,preempt", ["50||2-00:00:00|low,normal"])
    do("modify qos low set preempt=high", rc=1, name="no circle of preemption")
    known("qos=high flags=qos", r"QOS=high\(2\).*MaxWallPJ=2880")
    do("modify account phys set qos=normal,high,low defaultqos=high")
    do("modify user alice set qos-=low")
    has("list assoc where account=phys format=user,qos,defaultqos",
        ["|high,low,normal|high", "alice|high,normal|high", "bob|high,low,normal|high"])
    do("modify user bob set qos=nosuch", rc=1)
    j = sbatch("-p normal -o /dev/null", c=c, user="bob", wrap="true")
    same(job(j, c).get("QOS"), "high", "a job gets its account's default QOS")
    do("remove qos low")
    has("list assoc where account=phys user=bob format=qos", ["high,normal"])


def order(cmd, why, user="bob"):
    """What bob hears about alice's job."""
    check(cmd, f"{why}: {cmd}", rc=0 if why == "coordinator" else None, user=user, out=None,
          err="" if why == "coordinator" else rx("denied|Invalid user id"), c=c)


def coordinators():
    j = sbatch("-A phys -p normal -H -o /dev/null", c=c, user="alice", wrap="sleep 100")
    order(f"scontrol update jobid={j} comment=x", "not yet")
    do("add coordinator account=phys names=bob")
    has("list account phys withcoord format=account,coordinators", ["phys|bob"])
    order(f"scontrol update jobid={j} comment=x timelimit=5", "coordinator")
    order(f"scontrol update jobid={j} account=root", "of one account only")
    order(f"scontrol update jobid={j} partition=normal nice=-5", "no operator")
    order(f"scontrol write batch_script {j} -", "not the script")
    order(f"scontrol release {j}", "coordinator")
    same(wait_state(j, "RUNNING", c=c), "RUNNING", "it runs")
    if VER < (26, 0):       # the controller of 26.05 lets an owner, against its manual
        order(f"scontrol suspend {j}", "not its owner", user="alice")
    if VER > (22, 5):       # nor does that of 22.05 know coordinators here
        order(f"scontrol suspend {j}", "coordinator")
        order(f"scontrol resume {j}", "coordinator")
    order(f"scancel {j}", "coordinator")
    do("add user dave account=opt", user="bob")
    do("add account mine parent=phys", user="bob")
    do("add account mine2", rc=1, user="bob", name="elsewhere he may not")
    do("add qos foo", rc=1, user="bob")
    do("modify user alice set adminlevel=operator", rc=1, user="bob")
    do("add user erin account=opt", rc=1, user="alice", name="nor may others")
    do("modify user alice where account=opt set maxjobs=100", rc=1, user="alice")
    has("list user where user=erin format=user", [])
    do("remove user dave", rc=0, user="bob")
    do("remove coordinator account=phys names=bob")
    do("modify user bob set adminlevel=operator")
    do("add account bobs", user="bob", name="an operator may")
    do("modify user alice set adminlevel=admin", rc=1, user="bob", name="but not make others one")
    do("remove account bobs", user="bob")


def others():
    do("add wckey nosuch", rc=1)
    for what in ("user nosuch set maxjobs=1", "account nosuch set maxjobs=1"):
        r = run(f"sacctmgr -i modify {what}", c=c)
        like(r.out + r.err, "Request didn't affect anything" if REL == "24.11" else "Nothing modified", f"modify {what}", r)
    do("add user bob wckey=wk")
    has("list wckey format=wckey,user,cluster", ["wk|bob|linux"])
    do("add resource name=mat server=flex count=50 type=license percentallowed=50 cluster=linux")
    has("list resource withclusters format=name,server,count,allowed,cluster",
        ["mat|flex|50|50|linux"])
    do("modify resource name=mat server=flex cluster=linux set "
       + ("allowed=600" if VER > (23, 0) else "percentallowed=600"), rc=1)
    do("remove resource mat")
    got = rows(["list", "transaction", "action=Add Users", "format=actor,where"])
    ok("root|alice" in got, "transactions", got)
    has("list problem format=account", ["mine", "nano"], "accounts without users")
    r = run("sacctmgr -i list runawayjobs", c=c)
    like(r.out, "Runaway Jobs: No runaway jobs found", "no runaway jobs")
    r = run("sacctmgr show stats", c=c)
    like(r.out, r"Remote Procedure Call statistics by message type", "statistics")
    r = run("sacctmgr show configuration", c=c)
    like(r.out, r"DbdPort\s+= 6819", "configuration of the service", r)
    do("add cluster other")
    do("add account phys cluster=other")
    has("list assoc cluster=other format=account,user", ["root|", "root|root", "phys|"])
    do("remove cluster other")
    has("list cluster format=cluster", ["linux"])


def dump():
    f = c.path("shared", "new.cfg")
    with open(f, "w") as o:
        o.write("Cluster - 'linux'\nParent - 'root'\n"
                "Account - 'bio':Description='biology':Organization='uni':MaxJobs=5\n"
                "Parent - 'bio'\nUser - 'frank':DefaultAccount='bio'\n")
    r = run(f"sacctmgr -i load {f}", c=c)
    same(r.rc, 0, "load", r)
    has("list assoc where account=bio format=account,user,maxjobs", ["bio||5", "bio|frank|5"],
        "what the file says is there")
    f = c.path("shared", "linux.cfg")
    r = run(f"sacctmgr dump linux file={f}", c=c)
    text = slurp(f)
    ok(r.rc == 0 and "Account - 'phys':" in text and "User - 'frank'" in text, "dump", r, text)
    if STOCK:               # loses what comes back after its removal, and says that it has it
        return
    what = "list assoc format=account,user,maxjobs,maxwall,qos,fairshare,parentname"
    before = rows(what)
    do("remove user alice,frank")
    names = [r for r in rows("list account format=account") if r != "root"]
    check(["sacctmgr", "-i", "remove", "account"] + names, "remove them all", out=None, c=c)
    has("list assoc format=account,user", ["root|", "root|root"], "all are gone")
    r = run(f"sacctmgr -i load {f}", c=c)
    same(r.rc, 0, "load", r)
    same([r for r in rows(what) if "drop" not in r], [r for r in before if "drop" not in r],
         "everything is as it was")


def injections():
    bad = "x'; DROP TABLE assoc; --"
    run(["sacctmgr", "-i", "add", "account", bad, f"description={bad}", f"organization={bad}"], c=c)
    run(["sacctmgr", "-i", "modify", "account", "phys", "set", f"description={bad}"], c=c)
    r = run(["sacctmgr", "-n", "-P", "list", "account", "phys", "format=description"], c=c)
    ok("drop table" in r.out.lower(), "a quote is a quote", r)
    ok(len(rows("list assoc")) > 4, "and all tables are there")


def removal():
    j = sbatch("-p normal -o /dev/null", c=c, user="bob", wrap="sleep 300")
    wait_for(lambda: run(f"sacct -n -X -P -o state -j {j}", c=c).out.strip(), 30, .3)
    do("remove user bob", rc=1, name="not while he has jobs")
    check(f"scancel {j}", c=c)
    wait_for(lambda: "CANCELLED" in run(f"sacct -n -X -P -o state -j {j}", c=c).out, 30, .3)
    do("remove user bob")
    do("remove user bob", rc=1)
    has("list user format=user", ["alice", "root"])
    r = run(f"sacct -n -X -P -o account,user -j {j}", c=c)
    same(r.out, "phys|bob\n", "what he ran stays his")


main(start, accounts, limits, qos, coordinators, others, injections, removal, dump)
