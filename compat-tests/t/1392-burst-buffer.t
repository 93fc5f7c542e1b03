#!/usr/bin/env python3
# SPDX-License-Identifier: Apache-2.0
"""BurstBufferType=burst_buffer/lua: which functions of the site's script a job meets, and what their failures do."""
# own
# once
# takes 70
# limit 600
import os
import sys

sys.path.insert(0, os.path.join(os.path.dirname(os.path.realpath(__file__)), "..", "lib"))
import sldbd  # noqa: E402
from slmove import Site  # noqa: E402
from sltest import (OURS, REL, check, job, like, main, new_cluster, ok, processes, run, rx, same, sbatch, shared,  # noqa: E402
                    site_program, skip, slurp, wait_for)

# A file FUNCTION.wait, .slow, .busy or .fail in DIR says what that function does.  Each call is a line in DIR/JOBID.
LUA = r"""
local function there(name) local f = io.open("DIR/" .. name); return f and f:close() end
local function text(path) local f = io.open(path); local s = f:read("*a"); f:close(); return s end
local function put(path, s) local f = io.open(path, "a"); f:write(s); f:close() end
local function did(name, id, ...)
    put("DIR/" .. id, table.concat({name, ...}, " ") .. "\n")
    if there(name .. ".wait") then
        os.execute("for i in $(seq 1200); do [ -e DIR/" .. name .. ".wait ] || break; sleep .1; done")
    end
    if there(name .. ".slow") then os.execute("sleep 1.5") end
    if there(name .. ".fail") then return slurm.ERROR, "no luck" end
    return slurm.SUCCESS, there(name .. ".busy") and slurm.SLURM_BB_BUSY or ""
end
function slurm_bb_job_process(script, uid, gid, job)
    while text(script):find("endless") do end
    if text(script):find("secret") then return slurm.ERROR, "not for " .. job.name .. " of " .. uid end
    return slurm.SUCCESS
end
function slurm_bb_pools()
    return slurm.SUCCESS, '{"pools":[{"id":"fast","quantity":10,"granularity":1073741824},{"id":"slow","quantity":100}]}'
end
function slurm_bb_setup(id, uid, gid, pool, size, script, job) return did("setup", id, uid, gid, pool, size, job.name) end
function slurm_bb_data_in(id, script) put("DIR/script." .. id, text(script)); return did("data_in", id) end
function slurm_bb_test_data_in(id) return did("test_data_in", id) end
function slurm_bb_real_size(id) did("real_size", id); return slurm.SUCCESS, there("larger") and "5368709120" or "" end
function slurm_bb_paths(id, script, file) put(file, "SCRATCH=/fast/" .. id .. "\nMORE=a=b\n"); return did("paths", id) end
function slurm_bb_pre_run(id, script, uid, gid, job) return did("pre_run", id, job.nodes) end
function slurm_bb_post_run(id, script, uid, gid, job) return did("post_run", id, job.exit_code) end
function slurm_bb_data_out(id) slurm.log_info("out with %s", id); return did("data_out", id) end
function slurm_bb_test_data_out(id) return did("test_data_out", id) end
function slurm_bb_job_teardown(id, script, hurry) return did("teardown", id, hurry) end
function slurm_bb_get_status(uid, gid, ...) return slurm.SUCCESS, uid .. " " .. table.concat({...}, "+") .. "\n" end
"""
IN = ["setup", "data_in", "test_data_in", "real_size"]
OUT = ["post_run", "data_out", "test_data_out", "teardown"]
WHOLE = IN + ["paths", "pre_run"] + OUT
ONE = "#BB_LUA pool=fast capacity=1G"
ALICE = 20001
PATIENCE = 30 if OURS else 70
c = None


def at(name):
    return os.path.join(shared("calls", c), name)


def beside_conf(name, text):
    c.write_beside_conf(name, text.replace("DIR/", at("")))


def behave(*names):
    """From now on these files steer the script, and no others."""
    for name in names:
        open(at(name), "w").close()
    for name in os.listdir(at("")):
        if name.endswith((".wait", ".slow", ".busy", ".fail", "larger")) and name not in names:
            os.unlink(at(name))


def settings(text):
    beside_conf("burst_buffer.conf", "PollInterval=1\nDenyUsers=bob\n" + text)


def reconfigure(text=""):
    settings(text)
    run("scontrol reconfigure", c=c)


def submit(args="", lines=ONE, body="true"):
    return sbatch(f"-p normal -t5 --mem=10 -o {at('out.%j')} {args}", script=f"#!/bin/sh\n{lines}\n{body}\n", c=c, user="alice")


def calls(j):
    return [line.split()[0] for line in (slurp(at(str(j))) or "").splitlines()]


def called(j, name, times=1):
    return wait_for(lambda: calls(j).count(name) >= times, PATIENCE)


def shows(j, name, **want):
    def got():
        shown = job(j, c)
        return {key: shown.get(key, "").strip() for key in want}
    wait_for(lambda: got() == want, PATIENCE)
    same(got(), want, name, calls(j))


def ends(j, name, state="COMPLETED"):
    shows(j, name, JobState=state, BurstBufferState="complete")


def burst(user=None):
    return run("scontrol show burst", c=c, user=user).out


def refused(args, words, name, user="alice"):
    check(["sbatch", "-p", "normal", "--wrap", "true", *args], name, rc=1, err=rx(words), c=c, user=user)


def begin():
    global c
    c = new_cluster(start=False, conf={**sldbd.ACCT, "BurstBufferType": "burst_buffer/lua", "AccountingStorageTRES": "bb/lua",
                                       "AccountingStorageEnforce": "limits",
                                       "SchedulerParameters": "sched_interval=1,bf_interval=1,bb_array_stage_cnt=2,requeue_delay=1"})
    os.mkdir(at(""))
    os.chmod(at(""), 0o777)
    beside_conf("burst_buffer.lua", LUA)
    settings("")

    def before():
        for order in ("add cluster linux", "add account phys", "add user alice,bob account=phys"):
            run(f"sacctmgr -i {order}", c=c)
        c.write_conf(MailProg=site_program("mail", f'echo "$2" >>{at("mails")}\n', c))
    sldbd.accounted(c, "ours" if OURS else REL, nodes=["c1", "c2"], before=before)


def refusals():
    for line in ("capacity=1G", "pool=none capacity=1G", "pool=fast capacity=0"):
        refused([f"--bb=#BB_LUA {line}"], "Burst Buffer request invalid", f"{line} is refused")
    refused(["-Jspy", "--bb=#BB_LUA secret"], f"burst_buffer/lua: not for spy of {ALICE}", "the script refuses in its own words")
    refused([f"--bb={ONE}"], "User found in DenyUsers", "DenyUsers", "bob")
    refused([f"--bb={ONE}"], "User root can not", "root gets no buffer", None)
    check("scontrol show bbstat a b", "the script tells its status", out=f"{ALICE} a+b\n", c=c, user="alice")
    check(["sbatch", "-pnormal", "--test-only", f"--bb={ONE}", "--wrap", "true"], "--test-only", err=rx("to start at"), c=c, user="alice")
    if OURS:
        refused(["--bb=#BB_LUA pool=fast capacity=1.5T"], "a whole number", "1.5T is not taken for one byte")
        refused(["--bb=capacity=1G"], "begins with #BB_LUA", "--bb does not become a command of the script")


def life():
    behave("data_in.wait", "pre_run.wait", "data_out.wait", "teardown.wait")
    j = submit("-J first -w c1 --mail-type=STAGE_OUT", "#BB_LUA pool=fast \\\n#BB_LUA   capacity=1500M\n# words\n#BB_LUA to=%u/%x.%j",
               "echo $SCRATCH $MORE; exit 3\n#BB_LUA pool=fast capacity=5G")
    after = submit(f"-d afterburstbuffer:{j}", "")
    shows(j, "a job waits for its data", JobState="PENDING", Reason="BurstBufferStageIn", BurstBufferState="staging-in")
    like(run(f"scontrol show job {j}", c=c).out, "TRES=cpu=1,mem=10M,node=1,billing=1,bb/lua=2G\n", "which is among its resources")
    like(burst(), r"fast Granularity=1GiB TotalSpace=10GiB FreeSpace=8GiB UsedSpace=2GiB\n", "its room is taken, in whole units")
    like(burst(), rf"JobID={j} CreateTime=2\S+ Pool=fast Size=2GiB State=allocated UserID=alice.*\n.*\n +UserID=alice\S+ Used=2GiB", "by it")
    behave("pre_run.wait", "data_out.wait", "teardown.wait")
    shows(j, "with nodes it waits for pre_run", JobState="CONFIGURING", BurstBufferState="pre-run")
    same(slurp(at(f"script.{j}")), f"#!/bin/sh\n#BB_LUA pool=fast capacity=1500M\n#BB_LUA to=alice/first.{j}\n", "its lines, with values")
    behave("data_out.wait", "teardown.wait")
    shows(j, "then it stages out", JobState="STAGE_OUT", BurstBufferState="staging-out", Reason="burst_buffer/lua:_Stage-out_in_progress")
    like(run("squeue -ho %i,%t", c=c).out, f"{j},SO", "which squeue shows")
    behave("teardown.wait")
    shows(j, "teardown", JobState="FAILED", BurstBufferState="teardown", Reason="NonZeroExitCode")
    shows(after, "afterburstbuffer waits for that", Reason="Dependency")
    behave()
    shows(after, "and no longer", JobState="COMPLETED")
    same(slurp(at(j)).splitlines(), [f"setup {ALICE} {ALICE} fast 2147483648 first", *IN[1:], "paths", "pre_run c1",
                                     "post_run 768", "data_out", "test_data_out", "teardown false"], "all calls")
    same(slurp(at(f"out.{j}")), f"/fast/{j} a=b\n", "the job had the variables of slurm_bb_paths")
    like(slurp(at("mails"), 10), f"Job_id={j} Name=first StageOut/Teardown time", "mail")
    like(slurp(c.path("log", "slurmctld.log")), f"lua: out with {j}", "the script's log")
    ok(wait_for(lambda: run(f"sacct -nXPj {j} -o state,alloctres", c=c).out.startswith("FAILED|bb/lua=2G,")), "the accounts")
    like(burst(), "TotalSpace=10GiB FreeSpace=10GiB UsedSpace=0", "the room is free")


def interactive():
    r = run(["srun", "-pnormal", "--bb=#BB_LUA mine", "sh", "-c", "echo $SLURM_JOB_ID $SCRATCH"], c=c, user="alice", timeout=90)
    j = r.out.split()[0]
    same(r.out, f"{j} /fast/{j}\n", "srun has the variables")
    ends(j, "its buffer goes")
    like(slurp(at(j)), r"\(null\) 0 sh\ndata_in\ntest_data_in\npaths\n", "without a capacity there is no pool and no real size")


def room():
    behave("test_data_out.busy", "larger")
    first = submit()
    called(first, "test_data_out", 2)
    behave("test_data_out.busy")
    never, large = (submit("", f"#BB_LUA pool=fast capacity={n}G") for n in (11, 6))
    shows(large, "a job waits for the room that another really has", Reason="BurstBufferResources", BurstBufferState="pending")
    if OURS:
        small, other = submit(), submit("", "#BB_LUA pool=slow capacity=100")
        ok(called(other, "data_out") and not calls(small), "it is passed in other pools, not in its own")
    check(f"scancel --hurry {first}", "scancel --hurry", c=c, user="alice")
    ends(first, "ends a stage-out")
    like(slurp(at(first)), "teardown true\n", "and tells the script")
    behave()
    ends(large, "the next gets the room, behind one that is larger than the pool")
    run(f"scancel {never}", c=c)
    ends(never, "which is cancelled", "CANCELLED")
    same(calls(never), [], "without a call")


def reserved():
    run("scontrol create reservation=kept start=now duration=30 users=alice nodes=c2 BurstBuffer=lua:fast:8G", c=c)
    outside = submit("", "#BB_LUA pool=fast capacity=3G")
    shows(outside, "a reservation keeps room", Reason="BurstBufferResources")
    ends(submit("--reservation=kept", "#BB_LUA pool=fast capacity=8G"), "for its own jobs")
    same(calls(outside), [], "and no other")
    run("scontrol delete reservation=kept", c=c)
    ends(outside, "until it is gone")
    run("scontrol create reservation=far start=now+7days duration=30 users=alice nodes=c2", c=c)
    late = submit("--reservation=far")
    ends(submit(), "a job for next week")
    same(calls(late), [], "takes no room today")
    run(f"scancel {late}", c=c)


def cancelled_together():
    behave("data_in.wait")
    first, second = (submit("", "#BB_LUA pool=fast capacity=10G") for _ in range(2))
    called(first, "data_in")
    run(["sh", "-c", f"scancel {first}; sleep .4; scancel {second}"], c=c)
    behave()
    ends(second, "of two jobs that are cancelled in a row", "CANCELLED")
    same(calls(second), [], "the second does not get the room of the first")


def second_qos():
    run("sacctmgr -i add qos high Priority=10", c=c)
    run("sacctmgr -i modify user alice set qos+=high", c=c)
    j = submit("-q high,normal -b now+4")
    run("sacctmgr -i modify qos high set GrpJobs=0", c=c)
    ends(j, "a job that only its second QOS lets start gets its buffer")


def waiting():
    run("sacctmgr -i modify user alice set GrpTRES=bb/lua=2G", c=c)
    held, beyond = submit("-H"), submit("", "#BB_LUA pool=fast capacity=3G")
    shows(beyond, "a limit on buffers", Reason="AssocGrpBB")
    same(calls(held), [], "a held job gets no buffer")
    behave("test_data_in.busy")
    run(f"scontrol release {held}", c=c)
    called(held, "test_data_in")
    run(f"scancel {held} {beyond}", c=c)
    called(held, "teardown")
    ok("teardown true" in slurp(at(held)) and "data_out" not in calls(held), "a job that has not run stages nothing out")
    run("sacctmgr -i modify user alice set GrpTRES=bb/lua=-1", c=c)


def array():
    """Slurm 26.05 holds all tasks but the last with this script."""
    behave("data_in.wait")
    j = submit("-a 1-4", "#BB_LUA pool=slow capacity=1 task=%a", "echo $SLURM_JOB_ID $SCRATCH >>" + at("tasks"))
    after = submit(f"-d afterburstbuffer:{j}", "")
    wait_for(lambda: burst().count("Pool=slow") >= 2, PATIENCE)
    same(burst().count("Pool=slow"), 2, "bb_array_stage_cnt tasks get their data at a time")
    behave()
    shows(after, "all tasks end", JobState="COMPLETED")
    ran = dict(line.split() for line in slurp(at("tasks")).splitlines())
    same(sorted((slurp(at(f"script.{t}"))[-2], path == f"/fast/{t}") for t, path in ran.items()), [(n, True) for n in "1234"], "each its own")


def components():
    behave()
    r = run(["salloc", "-pnormal", f"--bb={ONE}", ":", "-pnormal", "sh", "-c", "echo $SCRATCH_HET_GROUP_0$SCRATCH"], c=c, user="alice", timeout=90)
    like(r.out, r"^/fast/\d+", "salloc with components has the variables")
    j = submit("", f"{ONE}\n#SBATCH hetjob\n#SBATCH -p normal --mem=10\n#BB_LUA pool=slow capacity=7")
    for k, size in ((j, "fast 1073741824"), (str(int(j) + 1), "slow 7")):
        called(k, "teardown")
        ok(calls(k) == WHOLE and size in slurp(at(k)), "a component has the buffer of its own lines", slurp(at(k)))


def requeue():
    j = submit(body='[ -n "$SLURM_RESTART_COUNT" ] || sleep 100')
    shows(j, "a job runs", JobState="RUNNING", BurstBufferState="running")
    run(f"scontrol requeue {j}", c=c)
    called(j, "teardown", 2)
    same(calls(j), WHOLE * 2, "requeued, it stages out and in again")


def failures():
    run(["strigger", "--set", "--burst_buffer", "-p", site_program("alarm", f"echo rung >{at('alarm')}\n", c)], c=c, user="slurm")
    behave("data_in.fail")
    j = submit()
    shows(j, "a failure holds the job", Priority="0", Reason="burst_buffer/lua:_JobHeldAdmin:_slurm_bb_data_in_failed:_no_luck")
    like(run(f"scontrol show job {j}", c=c).out, r"SystemComment=\d\d/\d\d/\d\d \S+ burst_buffer/lua: slurm_bb_data_in: no luck", "and is noted")
    same(slurp(at("alarm"), 30), "rung\n", "strigger --burst_buffer")
    same(calls(j), IN[:2], "the buffer stays")
    if not OURS:
        return
    behave("pre_run.fail")
    run(f"scontrol release {j}", c=c)
    called(j, "teardown", 2)
    same(calls(j)[2:10], ["teardown", *WHOLE[:6], "teardown"], "a release begins anew, and so does a failure of pre_run")
    behave("data_out.fail")
    shows(j, "data that cannot leave stays", JobState="STAGE_OUT", Priority="0")
    behave()
    reconfigure("Flags=TeardownFailure,PrivateData StageInTimeout=2")
    ends(j, "a reconfigure tries again")
    for how, words in (("data_in.wait", "data_in_failed:_killed_after_2_seconds"), ("test_data_in.busy", "test_data_in_failed:_Poll_exceeded_time_limit")):
        behave(how, "teardown.wait")
        j = submit()
        shows(j, "StageInTimeout and TeardownFailure", Reason="burst_buffer/lua:_JobHeldAdmin:_slurm_bb_" + words, BurstBufferState="teardown")
    same(("alice" in burst("alice"), "alice" in burst("bob")), (True, False), "PrivateData")
    behave("pre_run.slow", "pre_run.fail")      # at first srun asks for its job twice, and ends without listening if that is over
    reconfigure()
    r = run(["srun", "-pnormal", f"--bb={ONE}", "echo", "ran"], c=c, user="alice")
    ok(r.rc and not r.out and "slurm_bb_pre_run failed: no luck" in r.err, "srun is told of a failed pre_run", r)


def crashes():
    for name, want in (("data_in", IN[:2] + ["teardown"] + WHOLE), ("pre_run", WHOLE[:6] + WHOLE[5:]),
                       ("data_out", WHOLE[:8] + OUT), ("teardown", WHOLE + ["teardown"])):
        behave(name + ".wait")
        j = submit(body="echo $SCRATCH")
        called(j, name)
        ok(wait_for(lambda: processes(f"sh .*/{name}.wait", c)), f"{name} runs")
        c.kill("slurmctld", 9)
        ok(wait_for(lambda: not processes(f"sh .*/{name}.wait", c)), "and ends with slurmctld")
        c.start_ctld()
        called(j, name, 2)
        ok(wait_for(lambda: "FreeSpace=9GiB UsedSpace=1GiB" in burst()), "the next one knows the room", burst())
        behave()
        ends(j, "the job ends")
        same((calls(j), slurp(at(f"out.{j}"))), (want, f"/fast/{j}\n"), "with all calls, and its variables")
    same(os.listdir(c.path("state", "burst_buffer")), [], "no files are left")


def kept():
    c.write_conf(MinJobAge="2", MessageTimeout="4")
    reconfigure()
    behave("data_out.wait")
    j = submit()
    called(j, "data_out")
    refused(["--bb=#BB_LUA endless"], "killed after", "a script that does not return refuses the job before sbatch gives up")
    shows(j, "a job outlives MinJobAge while it stages out", JobState="STAGE_OUT")
    behave()
    ok(wait_for(lambda: run(f"scontrol show job {j}", c=c).rc), "and is forgotten after that")
    c.write_conf(MinJobAge=None, MessageTimeout=None)
    reconfigure()
    j = sbatch(["-pnormal", "-J", "a\n#BB_LUA secret", "--bb=#BB_LUA %x"], wrap="true", c=c, user="alice")
    called(j, "teardown")
    same(slurp(at(f"script.{j}")), "#!/bin/sh\n#BB_LUA a_#BB_LUA secret\n", "a job's name makes no line")


def moving():
    """To a controller of Slurm and back, with a job that runs and one that has its data."""
    if REL != "26.05":
        return skip("moving", "the test's script is for 26.05")
    site = Site(c)
    behave("job.wait")
    first = submit("-w c1 --exclusive", body=f"for i in $(seq 1200); do [ -e {at('job.wait')} ] && sleep .1; done; true")
    called(first, "pre_run")
    behave("job.wait", "data_in.wait")
    second = submit("-w c1")
    called(second, "data_in")
    site.stop()
    like(site.command("--export", REL, c.path("refused"))[1], f"buffer of job {second} is being filled", "no --export while data moves")
    behave("job.wait")
    site.start()
    shows(second, "a job waits with its data", BurstBufferState="staged-in")
    for move in (lambda: site.move_out(REL), site.move_in):
        site.stop()
        move()
        site.start()
        shows(first, "the running job has moved", JobState="RUNNING", BurstBufferState="running")
    ok(wait_for(lambda: "FreeSpace=8GiB UsedSpace=2GiB" in burst()), "their room is counted again", burst())
    behave()
    ends(second, "the one that waited runs")
    ends(first, "the other has staged out")
    same(calls(first), WHOLE, "once")


def other_scripts():
    beside_conf("burst_buffer.lua", LUA + """
slurm_bb_test_data_in, slurm_bb_test_data_out = nil
function slurm_bb_get_status(...) return slurm.SUCCESS, table.concat({...}, "+") end""")
    reconfigure("Directive=STAGE AllowUsers=alice")
    j = submit("", "#STAGE pool=slow capacity=1")
    ends(j, "a script for 22.05, and another Directive")
    check("scontrol show bbstat a b", "its status gets the words alone", out="a+b", c=c)
    refused(["--bb=#STAGE"], "not found in AllowUsers", "AllowUsers", "bob")
    behave("data_in.wait")
    j = submit("", "#STAGE")
    called(j, "data_in")
    beside_conf("burst_buffer.lua", "function (")
    refused(["--bb=#STAGE"], "burst_buffer.lua:1:", "a broken script takes no job")
    c.write_conf(BurstBufferType=None)
    reconfigure()
    shows(j, "without a BurstBufferType jobs go on", JobState="COMPLETED")
    like(slurp(c.path("log", "slurmctld.log")), f"JobId={j} goes on without its burst buffer", "which is logged")
    behave()


if OURS or REL == "26.05":
    main(begin, refusals, life, interactive, room, waiting, components, requeue, failures,
         *([array, reserved, cancelled_together, second_qos, crashes, kept, moving, other_scripts] if OURS else []))
else:
    main(lambda: skip("burst buffers", "the test's script is for 26.05"))
