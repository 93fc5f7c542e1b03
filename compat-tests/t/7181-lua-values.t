#!/usr/bin/env python3
# SPDX-License-Identifier: Apache-2.0
"""slurm.to_json and its relatives with odd keys, and with values that are deep."""
# own
# once
import json
import os
import sys

sys.path.insert(0, os.path.join(os.path.dirname(os.path.realpath(__file__)), "..", "lib"))
from sltest import OURS, main, new_cluster, ok, run, same, skip  # noqa: E402

CONVERTED = {
    "{[1.5] = 'x'}": {"1.5": "x"},
    "{['1'] = 'x'}": {"1": "x"},
    "{'a', [4294967297] = 'b'}": {"1": "a", "4294967297": "b"},
    "{'a', nil, 'c', x = 'd'}": {"1": "a", "3": "c", "x": "d"},
    "setmetatable({'a'}, {__len = function() return 1e300 end})": ["a"],
    "slurm.from_yaml(('['):rep(20) .. (']'):rep(20))": json.loads("[" * 20 + "]" * 20),
}
REFUSED = ("slurm.to_json({a = 1, b = print, c = 2})", "slurm.to_json(nested(100000))", "slurm.to_yaml(nested(100000))",
           "slurm.from_json(('['):rep(100000) .. (']'):rep(100000))",
           "slurm.from_yaml(('['):rep(100000) .. (']'):rep(100000))", "slurm.from_yaml(('- '):rep(100000) .. 'x')",
           "slurm.from_yaml('&a [*a]')")
CASES = [f"slurm.to_json({value})" for value in CONVERTED] + list(REFUSED)
SCRIPT = """
local function nested(depth)
	local t = {}
	for _ = 1, depth do t = {t} end
	return t
end
local cases = {%s}
function slurm_job_submit(job_desc)
	local _, said = pcall(cases[tonumber(job_desc.name)])
	slurm.log_user("%%s", tostring(said):sub(1, 2000):gsub("%%s+", " "))
	return slurm.ERROR
end
function slurm_job_modify() return slurm.SUCCESS end
""" % ",\n".join(f"function() return {case} end" for case in CASES)


def conversions() -> None:
    if not OURS:
        return skip("conversions", "some of them end Slurm's controller up to 26.05.6")
    c = new_cluster(conf={"JobSubmitPlugins": "lua"}, start=False)
    for release in os.listdir(c.path("etc")):
        if os.path.isdir(c.path("etc", release)):
            with open(c.path("etc", release, "job_submit.lua"), "w") as f:
                f.write(SCRIPT)
    c.start()
    said = [run(f"sbatch -J {i + 1} --wrap true", c=c).err.splitlines()[0].removeprefix("sbatch: error: ") for i in range(len(CASES))]
    for (value, want), text in zip(CONVERTED.items(), said):
        same(json.loads(text), want, value)
    for case, text in zip(REFUSED, said[len(CONVERTED):]):
        ok("Conversion" in text and "failed" in text, f"{case} is an error of the script", text[:200])


main(conversions)
