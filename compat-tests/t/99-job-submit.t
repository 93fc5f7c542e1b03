#!/usr/bin/env python3
# SPDX-License-Identifier: Apache-2.0
"""JobSubmitPlugins: a site's job_submit.lua, require_timelimit and all_partitions."""
import os
import sys
import time

sys.path.insert(0, os.path.join(os.path.dirname(os.path.realpath(__file__)),
                                "..", "lib"))
from sltest import *  # noqa: E402,F403

# own
SCRIPT = """
function slurm_job_submit(job_desc, part_list, submit_uid)
	slurm.log_info("submit by %u of %s", submit_uid, tostring(job_desc.name))
	if job_desc.name == "refuse" then
		slurm.log_user("no jobs called %s", job_desc.name)
		return slurm.ERROR
	end
	if job_desc.name == "number" then
		return slurm.ESLURM_INVALID_TIME_LIMIT
	end
	if job_desc.name == "broken" then
		local x = nil
		return x.y
	end
	if job_desc.name == "\\255" then
		job_desc.comment = slurm.to_yaml({ job_desc.name })
	end
	if job_desc.name == "slow" then
		os.execute("sleep 6")
	end
	if job_desc.name == "older" then
		slurm.log_info("%u %d", job_desc.pn_min_memory, slurm.NO_VAL64)
		job_desc.cpus_per_task, job_desc.pn_min_memory = slurm.NO_VAL, slurm.NO_VAL64
		job_desc.comment = string.format("%d%% %d %d", 90 / 60, unpack({ 7, slurm.get_qos_priority(job_desc.qos) }))
	end
	if job_desc.name == "commands" then
		local good = 0
		for i = 1, 40 do
			local p = io.popen("grep SigBlk /proc/self/status")
			local said, a, b = p:read("*a"), os.execute("true"), p:close()
			good = good + ((a == true or a == 0) and b and said:match("%s0+%s") and 1 or 0)
		end
		job_desc.comment = tostring(good)
	end
	if job_desc.name == "parts" then
		local names = {}
		for name, part in pairs(part_list) do
			table.insert(names, name .. "=" .. string.format("%d", part.max_nodes) .. "/" .. part.flag_default)
		end
		table.sort(names)
		job_desc.comment = table.concat(names, ",")
		return slurm.SUCCESS
	end
	if job_desc.name == "jobs" then
		local n, names = 0, {}
		for id, job in pairs(slurm.jobs) do
			if job.name == "parts" then
				n = n + 1
				names[n] = id .. "=" .. string.format("%d", job.job_id) .. "/" .. job.partition
			end
		end
		job_desc.comment = table.concat(names, ",") .. " " .. tostring(slurm.jobs["1"])
	end
	if job_desc.time_limit == slurm.NO_VAL then
		job_desc.time_limit = 7
		slurm.log_user("your time limit is 7 minutes")
	end
	if job_desc.environment ~= nil and job_desc.environment.WISH ~= nil then
		job_desc.comment = job_desc.environment.WISH .. " of " .. job_desc.user_name
		job_desc.environment.ANSWER = "given"
		local n = 0
		for name in pairs(job_desc.environment) do n = n + 1 end
		slurm.log_user("a %s, a %s and %d", type(job_desc), type(job_desc.environment), n)
		job_desc.admin_comment = "the script may"
	end
	if job_desc.min_mem_per_cpu ~= nil then
		job_desc.min_mem_per_cpu = 50
	end
	return slurm.SUCCESS
end

function slurm_job_modify(job_desc, job_rec, part_list, modify_uid)
	if job_desc.comment == "secret" then
		slurm.log_user("job %d of %s stays as it is", job_rec.job_id, job_rec.name)
		return slurm.ERROR
	end
	if job_desc.comment ~= nil then
		job_desc.comment = job_desc.comment .. "!"
	end
	return slurm.SUCCESS
end
"""


def put(c, text):
    for d in os.listdir(c.path("etc")):
        if os.path.isdir(c.path("etc", d)):
            with open(c.path("etc", d, "job_submit.lua"), "w") as f:
                f.write(text)


def lua(c):
    r = run("sbatch -p normal -o /dev/null -J refuse --wrap true", c=c)
    ok(r.rc == 1 and "no jobs called refuse" in r.err, "a refusal in the site's words", r)
    r = run("sbatch -p normal -o /dev/null -J number --wrap true", c=c)
    ok(r.rc == 1 and "Requested time limit is invalid" in r.err, "or as an error code", r)
    r = run("sbatch -p normal -o /dev/null -J broken --wrap true", c=c)
    if STOCK and VER < (23, 2):
        skip("an error of the script", "22.05 takes the job")
    else:
        ok(r.rc == 1 and "job_submit.lua:" in r.err, "an error of the script reaches who can tell", r)
    r = run("sbatch --parsable -p normal -o env.out --mem-per-cpu=70 --wrap 'echo $ANSWER'", c=c, user="alice",
            env={"WISH": "a pony"}, cwd=c.path("shared"))
    j = r.out.strip()
    ok("your time limit is 7 minutes" in r.err, "a word to who submits", r)
    t = job(j, c)
    same((t.get("TimeLimit"), t.get("Comment"), t.get("MinMemoryCPU")),
         ("00:07:00", "a pony of alice", "50M"), "what the script changed", t)
    ok("a table, a table and 0" in r.err, "records are tables, and pairs() goes through them", r)
    same(t.get("AdminComment"), "the script may", "set what the user must not", t)
    r = run("sbatch -H -p normal -o /dev/null -J a : -p normal -J b --wrap true", c=c)
    ok("1: your time limit is 7 minutes" in r.err, "of several components the number is told", r)
    run(f"scancel {r.out.split()[-1]}", c=c)
    r = run("salloc -p normal -N1 : -p normal -N1 true", c=c)
    ok("your time limit is 7 minutes" in r.err, "an allocation of several, too", r)
    same(wait_end(j, 30, c=c), "COMPLETED", "it runs")
    same(open(c.path("shared", "env.out")).read(), "given\n", "with what was put into its environment")
    if STOCK:       # scripts see its jobs as they were up to a second ago
        time.sleep(1.1)
    j = run("sbatch --parsable -H -p normal -o /dev/null -J parts --wrap true", c=c).out.strip()
    same(job(j, c).get("Comment"), "normal=4/0,quantum=4294967295/1", "the partitions")
    k = run("sbatch --parsable -H -p normal -o /dev/null -J jobs --wrap true", c=c).out.strip()
    same(job(k, c).get("Comment"), f"{j}={j}/normal nil", "the other jobs")
    run(f"scancel {k}", c=c)
    r = run(f"scontrol update jobid={j} comment=secret", c=c)
    ok(r.rc == 1 and (f"job {j} of parts stays as it is" in r.err or STOCK and VER < (23, 2)),
       "a change refused", r)
    r = run(f"scontrol update jobid={j} comment=secret", c=c, user="bob")
    ok(r.rc == 1 and "stays as it is" not in r.err, "whose job it is not does not get as far as the script", r)
    if VER >= (26, 5):
        r = run(f"scontrol update jobid={fields(run(f'scontrol -d -o show job {j}', c=c).out)['SLUID']} comment=secret", c=c)
        ok(r.rc == 1 and "stays as it is" in r.err, "nor does anybody pass it by with another name of the job", r)
    run(f"scontrol update jobid={j} comment=hello", c=c)
    same(job(j, c).get("Comment"), "hello!", "a change changed")
    r = run("srun -p normal -J refuse hostname", c=c)
    ok(r.rc != 0 and "no jobs called refuse" in r.err, "srun too", r)
    run(f"scancel {j}", c=c)
    if OURS:        # a name that is no text in UTF-8
        r = run(["sbatch", "-p", "normal", "-o", "/dev/null", "-J", "\udcff", "--wrap", "true"], c=c)
        ok(r.rc == 1 and "not UTF-8" in r.err, "what cannot be converted is an error of the script", r)
    if OURS:        # the script has its time for a request, not for each job in it
        r = run("sbatch -p normal -t1 -o /dev/null -J slow : -p normal -t1 -J slow : "
                "-p normal -t1 -J slow --wrap true", c=c)
        ok(r.rc == 1 and "ran for more than 10 seconds" in r.err, "many jobs in one request", r)
    made = job(sbatch("-p normal -H -t1 -J older", wrap="true", c=c), c)
    same([made.get(k) for k in ("Comment", "CPUs/Task")], ["1% 7 0", "1"], "a script for Lua 5.1, which resets fields", made)
    same(job(sbatch("-p normal -H -t1 -J commands", wrap="true", c=c), c).get("Comment"), "40", "commands tell how they ended, and have their signals")
    if REL > "22.05":       # that package has no scrontab
        like(run("scrontab -", c=c, input="#SCRON -p normal -J refuse\n0 3 * * * /bin/true\n").out, r"lines \d-\d", "scrontab is told which lines were refused")
    run(["sh", "-c", "for i in $(seq 140); do sbatch -Q -H -p normal -t1 --wrap true; done; scontrol reconfigure"], c=c, timeout=300)
    r = run("sbatch -p normal -o /dev/null -J refuse --wrap true", c=c)
    ok(r.rc == 1 and "no jobs called refuse" in r.err, "the script is asked also when slurm.jobs takes its time", r)
    time.sleep(1.1)
    put(c, SCRIPT.replace("no jobs called", "never again"))
    r = run("sbatch -p normal -o /dev/null -J refuse --wrap true", c=c)
    ok("never again refuse" in r.err, "a new script is taken at once", r)
    time.sleep(1.1)
    put(c, "function slurm_job_submit(")
    r = run("sbatch -p normal -o /dev/null -J refuse --wrap true", c=c)
    ok("never again refuse" in r.err, "while it cannot be read the old one goes on", r)


c = new_cluster(conf={"JobSubmitPlugins": "lua", "MessageTimeout": "60", "ScronParameters": "enable"}, start=False)
put(c, SCRIPT)
c.start(nodes=["c1", "c2"], wait=0)
wait_nodes({"c1": "idle", "c2": "idle"}, 40, c)
lua(c)
c.stop()
c = new_cluster(start=False)
c.start(nodes=["c1"], wait=0)
put(c, SCRIPT)
for d in os.listdir(c.path("etc")):
    if os.path.exists(c.path("etc", d, "slurm.conf")):
        with open(c.path("etc", d, "slurm.conf"), "a") as f:
            f.write("JobSubmitPlugins=lua\n")
ok(run("scontrol reconfigure", c=c).rc == 0, "a plugin that comes later")
ok(wait_for(lambda: "no jobs called" in run("sbatch -p normal -J refuse -o /dev/null --wrap true", c=c).err, 20, .5),
   "sees jobs after scontrol reconfigure")
c.stop()
c = new_cluster(conf={"JobSubmitPlugins": "require_timelimit,all_partitions"}, start=False)
c.start(nodes=["c1"], wait=0)
r = run("sbatch -H -o /dev/null --wrap true", c=c)
ok(r.rc == 1 and "Time limit specification required, but not provided" in r.err, "require_timelimit", r)
j = run("sbatch --parsable -H -t1 -o /dev/null --wrap true", c=c).out.strip()
same(sorted(job(j, c).get("Partition", "").split(",")), ["normal", "quantum"], "all_partitions")
c.stop()
c = new_cluster(conf={"JobSubmitPlugins": "partition,throttle", "SchedulerParameters": "jobs_per_user_per_hour=2"}, start=False,
                part_lines="PartitionName=low Nodes=c1 Default=YES\nPartitionName=small Nodes=c1 PriorityTier=5 MaxMemPerNode=100\n"
                           "PartitionName=roots Nodes=c1 PriorityTier=9 RootOnly=YES\n")
c.start(nodes=["c1"], wait=0)
for memory, want in (("50", "small"), ("200", "low")):
    j = sbatch(f"-H -o /dev/null --mem={memory}", wrap="true", c=c, user="alice")
    same(job(j, c).get("Partition"), want, "partition: the highest tier that would take the job")
like(run("sbatch -H -o /dev/null --wrap true", c=c, user="alice").err, "Reached jobs per hour limit", "throttle: no third job")
same(job(sbatch("-H -o /dev/null", wrap="true", c=c, user="root"), c).get("Partition"), "roots", "others have their own number")
done()
