#!/usr/bin/env python3
# SPDX-License-Identifier: Apache-2.0
"""Everything that a job_submit.lua can read and set, here and under stock slurmctlds of two releases."""
import os
import re
import sys

sys.path.insert(0, os.path.join(os.path.dirname(os.path.realpath(__file__)),
                                "..", "lib"))
from sltest import *  # noqa: E402,F403
import sldbd  # noqa: E402

# own
# once
# limit 200
JOB = """account acctg_freq admin_comment alloc_node argc argv array_inx assoc_comment assoc_qos batch_features
begin_time bitflags boards_per_node burst_buffer clusters comment container contiguous core_spec cores_per_socket
cpu_freq_gov cpu_freq_max cpu_freq_min cpus_per_task cpus_per_tres cron_job default_account default_qos delay_boot
dependency end_time exc_nodes extra features gres group_id het_job_offset immediate licenses mail_type mail_user
max_cpus max_nodes mcs_label mem_per_tres min_cpus min_mem_per_cpu min_mem_per_node min_nodes name network nice
ntasks_per_board ntasks_per_core ntasks_per_gpu ntasks_per_node ntasks_per_socket ntasks_per_tres num_tasks
oversubscribe pack_job_offset partition pn_min_cpus pn_min_memory pn_min_tmp_disk prefer priority qos reboot
req_context req_nodes req_switch requeue reservation script segment_size selinux_context shared site_factor
sockets_per_board sockets_per_node spank_job_env spank_job_env_size std_err std_in std_out thread_spec
threads_per_core time_limit time_min tres_bind tres_freq tres_per_job tres_per_node tres_per_socket tres_per_task
user_id user_name wait4switch wckey work_dir"""
SET_TEXT = """account acctg_freq admin_comment array_inx batch_features burst_buffer clusters comment container
cpus_per_tres dependency exc_nodes extra features gres licenses mail_user mcs_label mem_per_tres name partition
prefer qos req_nodes reservation script selinux_context std_err std_in std_out tres_bind tres_freq tres_per_job
tres_per_node tres_per_socket tres_per_task wckey work_dir"""
SET_NUMBER = """begin_time bitflags contiguous core_spec cores_per_socket cpu_freq_gov cpu_freq_max cpu_freq_min
cpus_per_task delay_boot end_time immediate mail_type max_cpus max_nodes min_cpus min_mem_per_cpu min_mem_per_node
min_nodes nice ntasks_per_gpu ntasks_per_node ntasks_per_socket ntasks_per_tres num_tasks oversubscribe pn_min_cpus
pn_min_memory pn_min_tmp_disk priority reboot req_switch requeue segment_size shared site_factor sockets_per_node
thread_spec threads_per_core time_limit time_min wait4switch"""
RECORD = """account admin_comment alloc_node argv array_job_id array_task_cnt array_task_id batch_features batch_host
best_switch burst_buffer comment container core_spec cpus_per_tres curr_dependency delay_boot derived_ec
direct_set_prio end_time exit_code extra features gres gres_req gres_used group_id het_job_id het_job_id_set
het_job_offset job_id job_state licenses max_cpus max_nodes mcs_label mem_per_tres min_cpus min_mem_per_cpu
min_mem_per_node min_nodes name nice nodes orig_dependency origin_cluster original_sluid pack_job_id pack_job_id_set
pack_job_offset partition pn_min_cpus pn_min_memory priority qos reboot req_switch resizing restart_cnt resv_name
script segment_size selinux_context site_factor sluid spank_job_env spank_job_env_size start_time std_err std_in
std_out submit_time thread_spec time_limit time_min total_cpus total_nodes tres_alloc_str tres_bind
tres_fmt_alloc_str tres_fmt_req_str tres_freq tres_per_job tres_per_node tres_per_socket tres_per_task tres_req_str
user_id user_name wait4switch wait4switch_start wckey work_dir"""
PARTITION = """allow_accounts allow_alloc_nodes allow_groups allow_qos alternate billing_weights_str def_mem_per_cpu
def_mem_per_node default_time deny_accounts deny_qos flag_default flags max_cpus_per_node max_cpus_per_socket
max_mem_per_cpu max_mem_per_node max_nodes max_nodes_orig max_oversubscribe max_share max_time min_nodes
min_nodes_orig name nodes priority_job_factor priority_tier qos state_up total_cpus total_nodes"""
# slurm.jobs: what clients are shown as well
OTHERS = """account comment curr_dependency extra group_id job_id job_state licenses min_cpus min_mem_per_cpu name nice
partition priority qos restart_cnt std_err std_in std_out time_limit user_id wckey work_dir"""
RESERVATION = """accounts assoc_list duration end_time features flags flags_set_node full_nodes licenses node_cnt
node_list partition start_time users"""
SCRIPT = r"""
local function text(v)
	if type(v) == "number" then return string.format("%.0f", v) end
	if type(v) ~= "table" then return type(v):sub(1, 1) .. ":" .. tostring(v) end
	local t = {}
	for k, x in pairs(v) do t[#t + 1] = text(k) .. "=" .. text(x) end
	table.sort(t)
	return "{" .. table.concat(t, " ") .. "}"
end

local function show(what, names, record)
	local f = io.open("FILE", "a")
	for name in names:gmatch("%S+") do
		f:write(what, " ", name, " ", (text(record[name]):gsub("\n", "\\n")), "\n")
	end
	f:close()
end

local function tried(f, ...)
	local good, x = pcall(f, ...)
	return good and text(x) or "an error"
end

-- lists with numbers are left out, for they are an error of Debian's builds of Slurm
local function conversions()
	local function there_and_back(to, from, v) return from(to(v)) end
	local values = { a = "a \"text\"", b = { a = 1.5, b = { c = "d e" } }, c = {}, d = print }
	for k, v in pairs(values) do
		show("json", k, { [k] = tried(there_and_back, slurm.to_json, slurm.from_json, v) })
		show("yaml", k, { [k] = tried(there_and_back, slurm.to_yaml, slurm.from_yaml, v) })
	end
	show("json", "A B C D", { A = tried(slurm.from_json, '{"a":[1,2.5,null,true,{"b":"c\\u00e9\\n"}],"d":{},"e":[]}'),
		B = tried(slurm.from_json, "{"), C = tried(slurm.from_json, ""), D = tried(slurm.from_json, '"x"') })
	show("own", "json yaml", { json = tried(there_and_back, slurm.to_json, slurm.from_json, { 1, 2.5, { true } }),
		yaml = tried(there_and_back, slurm.to_yaml, slurm.from_yaml, { 1, 2.5, { true } }) })
	show("yaml", "A B C D", { A = tried(slurm.from_yaml, "a: 1\nb: [x, 'y', 2.5]\nc:\n  - d: true\n    e: ~\n  - |\n    f\n"),
		B = tried(slurm.from_yaml, "{"), C = tried(slurm.from_yaml, ""), D = tried(slurm.from_yaml, "yes") })
end

function slurm_job_submit(job_desc, part_list, uid)
	local name = job_desc.name
	if not name:match("^het") then
		show(name, "JOB", job_desc)
	else
		show(name, "name het_job_offset", job_desc)
	end
	show(name .. " environment", "WISH NOSUCH", job_desc.environment)
	if name == "set" then
		for w in ("SET_TEXT"):gmatch("%S+") do
			job_desc[w] = "gpu:1"
			show("text", w, job_desc)
			job_desc[w] = ""
			show("no text", w, job_desc)
		end
		for w in ("SET_NUMBER"):gmatch("%S+") do
			job_desc[w] = 3
			show("number", w, job_desc)
		end
		show("all set", "JOB", job_desc)
		for k, v in pairs(slurm) do
			if type(v) == "number" then show("constant", k, slurm) end
			if type(v) == "function" then show("function", k, { [k] = type(v) }) end
		end
		show("time", "a b c d e", { a =  slurm.time_str2mins("1-2:3"), b = slurm.time_str2mins("90"),
			c = slurm.time_str2mins("1:30:01"), d = slurm.time_str2mins("infinite"), e = slurm.time_str2mins("x") })
		show("priority", "a", { a = slurm.get_qos_priority("normal") })
		slurm.user_msg("one"); slurm.log(0, "two"); slurm.error("three")
		if slurm.to_json then conversions() end
	end
	for p, part in pairs(part_list) do show("partition " .. p, "PARTITION", part) end
	for r, resv in pairs(slurm.reservations) do show("reservation " .. r, "RESERVATION", resv) end
	return (name == "full" or name:match("^het")) and slurm.SUCCESS or slurm.ERROR
end

function slurm_job_modify(job_desc, job_rec, part_list, uid)
	show("modify", "JOB", job_desc)
	show("record", "RECORD", job_rec)
	for _, job in pairs(slurm.jobs) do
		if job.name == "full" then show("others", "OTHERS", job) end
	end
	return slurm.SUCCESS
end
"""
FULL = """sbatch -J full -H -A phys --acctg-freq=30 --comment=c -c2 -n3 --nodes=1-2 --mem-per-cpu=10 --time=1:00
--time-min=1 --begin=now+1hour --mail-type=END,FAIL --mail-user=m --nice=5 --ntasks-per-node=2 --tmp=1 --exclude=c2
--extra=x --switches=1@5 --no-requeue --contiguous --distribution=block
--licenses=mat:1 -o out%j -e err%j -i /dev/null --chdir=/tmp --priority=7 --sockets-per-node=1 --cores-per-socket=1
--threads-per-core=1 --oversubscribe --cpu-freq=low --wckey=w --signal=B:1@9 {script} one two"""


# numbers that the accounting service gave, a plugin that nobody has, and what 24.11 does not tell
OTHERWISE = r"(tres_req_str|assoc_list|sluid|original_sluid)$"
SINCE_25 = r"(core_spec|thread_spec|segment_size)$"


def read(release, client):
    """What a script finds under that slurmctld: values by their places."""
    c = new_cluster(daemons=release, start=False, conf={**sldbd.ACCT, "JobSubmitPlugins": "lua", "Licenses": "mat:4"})
    path, text = c.path("shared", "fields"), SCRIPT
    open(path, "w").close()
    os.chmod(path, 0o666)
    for word in ("JOB", "SET_TEXT", "SET_NUMBER", "RECORD", "OTHERS", "PARTITION", "RESERVATION"):
        text = text.replace(f'"{word}"', f'"{" ".join(globals()[word].split())}"')
    with open(c.path("etc", release, "job_submit.lua"), "w") as f:
        f.write(text.replace('"FILE"', f'"{path}"'))
    sldbd.accounted(c, "ours", nodes=("c1",))
    ask = dict(c=c, rel=client)
    user = dict(user="alice", env={"WISH": "a pony"}, cwd="/tmp", **ask)
    check("sacctmgr -i add account phys,bio", out=None, **ask)
    check("sacctmgr -i add user alice account=phys,bio", out=None, **ask)
    check("scontrol create reservation=r start=now+100 duration=5 users=alice nodes=c1 flags=ignore_jobs", out=None, **ask)
    job_sh = c.path("shared", "job.sh")
    with open(job_sh, "w") as f:
        f.write("#!/bin/sh\nexit 0\n")
    run("sbatch -J plain --wrap true", **user)
    run("srun -J srun true", **user)
    said = run("sbatch -J set --wrap true", **user).err
    ok("one" in said, "a word to who submits", said)
    run("sbatch -H -p normal -J het1 : -p normal -J het2 --wrap true", **user)
    r = run(FULL.format(script=job_sh).replace("\n", " "), **user)
    ok(r.rc == 0, f"a job under {release}", r)
    run(f"scontrol update jobid={r.out.split()[-1]} timelimit=5 comment=d", **ask)
    out = {}
    for line in slurp(path).splitlines():
        m = re.match(r"((?:\w+ environment|no text|all set|partition \w+|reservation \w+|\w+) \S+) (.*)", line)
        out[m[1]] = "a time" if re.search(r"_time \d{9,}$", line) else norm(m[2], c=c)
    c.stop()
    return out


def beside():
    releases = [r for r in ("24.11", "26.05") if sldbd.slcluster.installed(r, "slurmctld")]
    if STOCK or not releases:
        return skip("two controllers", "one of them is not here")
    for release in releases:
        ours, stock = read("ours", release), read(release, release)
        skipped = OTHERWISE if release != "24.11" else OTHERWISE + "|" + SINCE_25
        same([ours["own json"], ours["own yaml"]], ["s:{1=1 2=2 3={1=b:true}}"] * 2, "lists as JSON and YAML")
        bad = [f"{k}: ours {ours.get(k)}, stock {v}" for k, v in stock.items()
               if ours.get(k) != v and not re.search(skipped, k) and not k.startswith("own")]
        ok(len(stock) > 900 and not bad, f"{len(stock)} values as in {release}", "\n".join(bad))


main(beside)
