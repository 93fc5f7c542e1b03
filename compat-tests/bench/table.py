#!/usr/bin/env python3
# SPDX-License-Identifier: Apache-2.0
"""The table of run, from the result lines of the four systems.

usage: table.py RESULTS_DIR

A figure is the median of its repetitions.  Ratios are ours / stock with the
clients of the same release; below 1 is better, except for rates.

Behind the table stands which of our figures are worse than in README.md: processor time
and memory by a quarter, others, which move with the load of the machine, by two.
"""
import json
import os
import statistics
import sys

RELEASES = ("22.05", "26.05")
# of the row `large`
REQUESTS = ("squeue", "squeue of a user", "sinfo", "scontrol show node", "scontrol show partition", "sprio",
            "scancel by name", "scontrol update node", "scontrol update partition", "scontrol reconfigure")

POWER_MOST = 1.2

# text, which lines, which figure, format, and how repetitions become one number
# (median; min for CPU too, to which other processes only ever add)
ROWS = [
    ("acknowledged jobs lost, kill -9 at once (of 500)",
     dict(bench="durable", delay_s=0.0), "lost", "%d"),
    ("... 3 s later", dict(bench="durable", delay_s=3.0), "lost", "%d"),
    ("job ids issued again (1: yes)", dict(bench="durable"), "id_reused", "%d", max),
    ("controller CPU s per 1,000 submits, median", dict(bench="submit", clients=1),
     "cpu_s_per_1k_rpc", "%.2f"),
    ("... quietest", dict(bench="submit", clients=1), "cpu_s_per_1k_rpc", "%.2f", min),
    ("... 8 clients", dict(bench="submit", clients=8), "cpu_s_per_1k_rpc", "%.2f"),
    ("... 32 clients", dict(bench="submit", clients=32), "cpu_s_per_1k_rpc", "%.2f"),
    ("a submission beside its floor, CPU us", dict(bench="floor"), "cpu_us", "%.0f"),
    ("... the floor", dict(bench="floor"), "floor_us", "%.0f"),
    ("... times the floor", dict(bench="floor"), "times", "%.1f"),
    ("submits/s, 32 clients", dict(bench="submit", clients=32), "jobs_per_s", "%.0f"),
    ("submit p99 ms, 32 clients poll 10,000 jobs every 4 s",
     dict(bench="storm", pause=4.0), "submit_p99_ms", "%.0f"),
    ("... p50 ms", dict(bench="storm", pause=4.0), "submit_p50_ms", "%.1f"),
    ("submit p99 ms, 32 clients poll without a pause",
     dict(bench="storm", pause=0.0), "submit_p99_ms", "%.0f"),
    ("... p50 ms", dict(bench="storm", pause=0.0), "submit_p50_ms", "%.1f"),
    ("... submits/s", dict(bench="storm", pause=0.0), "submits_per_s", "%.1f"),
    ("... polls/s", dict(bench="storm", pause=0.0), "polls_per_s", "%.0f"),
    ("sbatch to the script's first line, p50 ms, back to back",
     dict(what="sbatch-to-script-start", gap_s=0.2), "p50_ms", "%.0f"),
    ("... 5 s apart", dict(what="sbatch-to-script-start", gap_s=5.0), "p50_ms", "%.0f"),
    ("instant jobs/s, 6 nodes of 4, default",
     dict(bench="e2e", nodes=6, tuning="default", real=None), "jobs_per_s", "%.0f"),
    ("... stock tuned for it", dict(bench="e2e", nodes=6, tuning="fast", real=None),
     "jobs_per_s", "%.0f"),
    ("... six real node daemons", dict(bench="e2e", nodes=6, real=1), "jobs_per_s", "%.0f"),
    ("instant jobs/s, 100 nodes, tuned", dict(bench="e2e", nodes=100), "jobs_per_s", "%.0f"),
    ("... controller CPU s per 1,000 jobs", dict(bench="e2e", nodes=100),
     "cpu_s_per_1k_jobs", "%.2f"),
    ("instant jobs/s, 1,000 nodes, tuned", dict(bench="e2e", nodes=1000), "jobs_per_s",
     "%.0f"),
    ("... controller CPU s per 1,000 jobs", dict(bench="e2e", nodes=1000),
     "cpu_s_per_1k_jobs", "%.2f"),
    ("whole queue of 50,000 jobs, controller CPU ms",
     dict(bench="query", what="jobs", jobs=50000), "ctld_cpu_ms_per_call", "%.0f"),
    ("memory per pending job, kB", dict(bench="memory", when="before-query", jobs=50000),
     "kb_per_job", "%.2f"),
    ("... right after 16 whole queries", dict(bench="memory", when="after-query", jobs=50000),
     "kb_per_job", "%.2f"),
    ("... 6 s after them", dict(bench="memory", when="after-query-6s", jobs=50000),
     "kb_per_job", "%.2f"),
    ("resident MB: slurmctld, 6 nodes idle", dict(bench="slurmd-rss"), "ctld_rss_kb", "MB"),
    ("... slurmd", dict(bench="slurmd-rss"), "rss_kb", "MB"),
    ("... slurmd right after jobs", dict(bench="slurmd-rss-after"), "rss_kb", "MB"),
    ("... of it private", dict(bench="slurmd-rss-after"), "private_kb", "MB"),
    ("srun hostname, 1 node, p50 ms", dict(what="srun-1node"), "p50_ms", "%.0f"),
    ("... the fastest", dict(what="srun-1node"), "min_ms", "%.0f"),
    ("srun hostname, 4 nodes, p50 ms", dict(what="srun-4node"), "p50_ms", "%.0f"),
    ("... the fastest", dict(what="srun-4node"), "min_ms", "%.0f"),
    ("srun step inside an allocation, mean ms", dict(what="srun-step-in-alloc"), "mean_ms",
     "%.0f"),
    ("... of it waiting for daemons, p50 ms", dict(what="srun-daemons-share"), "p50_ms", "%.1f"),
    *[(f"step in an allocation, {t} task{'s'[:t > 1]} on {n} node{'s'[:n > 1]}"
       f"{', control groups' if g else ''}, ms",
       dict(what="launch", nodes=n, tasks=t, groups=g), "ms", "%.0f")
      for g in (False, True) for n, t in ((1, 1), (1, 4), (1, 64), (4, 4), (4, 64))],
    ("srun --mpi=pmix, 4 nodes, ms", dict(what="pmix"), "ms", "%.0f"),
    ("... PMIx_Init to the end of the first fence, ms", dict(bench="pmix"), "init_ms", "%.0f"),
    ("... a fence, ms", dict(bench="pmix"), "fence_ms", "%.1f"),
    ("1 GB through srun's standard output, s", dict(what="stdout"), "s_per_gb", "%.1f"),
    ("sbcast of 1 GB to a node, s", dict(what="sbcast"), "s_per_gb", "%.1f"),
    ("slurmstepd of a step, resident MB", dict(bench="stepd", groups=False), "rss_kb", "MB"),
    ("... with control groups", dict(bench="stepd", groups=True), "rss_kb", "MB"),
    ("salloc true, p50 ms", dict(what="salloc-true"), "p50_ms", "%.0f"),
    ("... 0.25 s apart", dict(what="salloc-apart"), "p50_ms", "%.1f"),
    ("sbatch, p50 ms", dict(what="sbatch-submit"), "p50_ms", "%.0f"),
    ("... 0.25 s apart", dict(what="sbatch-apart"), "p50_ms", "%.1f"),
    ("50,000 jobs on disk: files", dict(bench="recover", jobs=50000), "state_files", "%d"),
    ("... restart, CPU s to the first answer", dict(bench="recover", jobs=50000),
     "start_cpu_s", "%.2f"),
    ("... lost", dict(bench="recover", jobs=50000), "lost", "%d"),
    ("20,000 nodes register, controller CPU s", dict(bench="large"), "register_s", "%.1f"),
    ("a job over 20,000 nodes, start to end, CPU s", dict(bench="large"), "wide_s", "%.2f"),
    ("... memory on top, MB", dict(bench="large"), "wide_mb", "%.0f"),
    ("a job over 10,000 nodes that each report prolog and epilog, CPU s", dict(bench="tree-batch", nodes=10000),
     "ctld_cpu_ms", "s"),
    ("a submission on 20,000 nodes, CPU ms", dict(bench="large"), "submit_ms", "%.2f"),
    ("memory per job that waits there, kB", dict(bench="large"), "job_kb", "%.2f"),
    ("first whole queue of 50,000 jobs there, main thread s", dict(bench="large"), "queue_first_main_s", "%.2f"),
    *[(f"{w}, 20,000 nodes and 50,000 jobs, CPU ms", dict(bench="large-request", what=w), "cpu_ms", "%.0f")
      for w in REQUESTS],
    ("a submission on 5,000 nodes, CPU ms", dict(bench="large-quarter"), "submit_ms", "%.2f"),
    ("a job over 5,000 nodes, start to end, CPU s", dict(bench="large-quarter"), "wide_s", "%.2f"),
    ("50,000 users: from the start to the first job taken, s", dict(bench="users"), "first_s", "%.2f"),
    ("... sacctmgr list users, s", dict(bench="users"), "list_s", "%.2f"),
    ("232,568 jobs on 1,152 nodes in sluice-sim, CPU s", dict(bench="sim"), "cpu_s", "%.0f"),
    ("... scheduler, ms a job", dict(bench="sim"), "job_ms", "%.2f"),
    ("backfill, 10,000 jobs on 1,000 full nodes: ms a pass", dict(bench="backfill"),
     "bf_mean_us", "ms"),
    ("... jobs tested in it", dict(bench="backfill"), "bf_last_depth_try", "%d"),
    ("... us per job tested", dict(bench="backfill"), "bf_mean_us/bf_last_depth_try", "%.0f"),
    ("... submit p99 ms meanwhile", dict(bench="storm", mode="with-backfill"),
     "submit_p99_ms", "%.0f"),
    ("... submit max ms meanwhile", dict(bench="storm", mode="with-backfill"),
     "submit_max_ms", "%.0f"),
]


def grown(d):
    """Row `grow`: what costs more than its share when there is more of everything"""
    for (who, r), lines in d.items():
        for x in lines:
            if x.get("bench") == "grow" and (x.get("power") or 0) > POWER_MOST:
                print(f"{who}-{r}: {x['what']} grows with the power {x['power']:.1f}: {max(x['quarter_ms']):.1f} ms, "
                      f"with four times as much {max(x['cpu_ms']):.1f}")


def load(d):
    out = {}
    for who in ("stock", "ours"):
        for r in RELEASES:
            try:
                with open(f"{d}/{who}-{r}.jsonl") as f:
                    out[who, r] = [json.loads(x) for x in f if x.startswith("{")]
            except FileNotFoundError:
                out[who, r] = []
    return out


def values(lines, match, fig):
    fig, _, per = fig.partition("/")
    return [float(x[fig]) / (x[per] if per else 1) for x in lines
            if all(x.get(k) == v for k, v in match.items()) and
            x.get(fig) is not None and (not per or x.get(per))]


def show(v, fmt):
    if v is None:
        return "-"
    if fmt == "MB":
        return "%.1f" % (v / 1024)
    if fmt == "s":
        return "%.2f" % (v / 1000)
    if fmt == "ms":
        return "%.0f" % (v / 1000) if v >= 10000 else "%.1f" % (v / 1000)
    return fmt % v


def number(cell):
    try:
        return float(cell)
    except ValueError:
        return None


def named(rows):
    """Rows with what their "..." stands for: [((row above, row), cells)]"""
    above = ""
    for text, *cells in rows:
        above = above if text.startswith("...") else text
        yield (above, text), cells


def told():
    """The figures of README.md, by the names of their rows; those of the first table count"""
    rows = []
    with open(os.path.join(os.path.dirname(os.path.realpath(__file__)), "README.md")) as f:
        for line in f:
            cells = [x.strip() for x in line.strip().strip("|").split("|")]
            if line.startswith("|") and len(cells) == 7:
                rows.append(cells)
    known = {}
    for name, cells in named(rows):
        known.setdefault(name, cells)
    return known


def is_steady(name):
    return any(w in " ".join(name) for w in ("CPU", "memory", "resident", "main thread", "files", "lost"))


def worse(rows):
    """Our figures that grew, or rates that fell, since README.md was written"""
    known = told()
    for name, cells in named(rows):
        for r, at in zip(RELEASES, (1, 4)):
            now, was = number(cells[at]), number(known.get(name, [""] * 7)[at])
            if now is None or was is None:
                continue
            a, b = (was, now) if "/s" in name[1] else (now, was)
            if a > b * (1.25 if is_steady(name) else 2):
                yield f"{name[0]}{' ' + name[1] if name[1] != name[0] else ''}, clients of {r}: {was:g} -> {now:g}"


def main():
    d, rows = load(sys.argv[1]), []
    print("| figure | stock 22.05 | ours | ratio | stock 26.05 | ours | ratio |")
    print("|---|---:|---:|---:|---:|---:|---:|")
    for text, match, fig, fmt, *how in ROWS:
        cells = []
        for r in RELEASES:
            v = {}
            for who in ("stock", "ours"):
                x = values(d[who, r], match, fig)
                v[who] = (how[0] if how else statistics.median)(x) if x else None
            ratio = "-"
            if "main thread" in text:   # stock answers in other threads: its first one is idle
                v["stock"] = None
            if v["stock"] and v["ours"] is not None:
                q = v["ours"] / v["stock"]
                ratio = "%.0f" % q if q >= 10 else "%.2f" % q if q >= 0.01 else "%.4f" % q
            cells += [show(v["stock"], fmt), show(v["ours"], fmt), ratio]
        rows.append([text, *cells])
        if set(cells) != {"-"}:         # a row of another run
            print(f"| {text} | " + " | ".join(cells) + " |")
    for line in worse(rows):
        print("worse than in README.md:", line)
    grown(d)


if __name__ == "__main__":
    main()
