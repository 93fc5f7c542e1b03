#!/usr/bin/env python3
# SPDX-License-Identifier: Apache-2.0
"""What sstat and sacct say of memory and time where control groups measure them, and of memory that was given back."""
# own
# once
# takes 30
import os
import sys

sys.path.insert(0, os.path.join(os.path.dirname(os.path.realpath(__file__)), "..", "lib"))
from slgroups import end, needed, node, staying  # noqa: E402
from sltest import *  # noqa: E402,F403

# A file in /dev/shm that no process has mapped, or memory of the process.  It is given back when told.
TAKE = """
my ($chunks, $file, @held) = $ENV{SLURM_PROCID} == $ARGV[1] ? 60 : 0;
open $file, ">", "/dev/shm/take.$$" and unlink "/dev/shm/take.$$" or die;
$ARGV[0] eq "file" ? syswrite $file, "x" x 2**20 : push @held, chr($_) x 2**20 for 1 .. $chunks;
select undef, undef, undef, .1 until -e "$ENV{SLURM_JOB_ID}.less";
exec "sleep", 900;
"""
# Children that nobody waits for leave their time to nobody.
UNWAITED = """
$SIG{CHLD} = "IGNORE";
for (1 .. 25) {
    fork or do { 1 while (times)[0] + (times)[1] < .1; exit };
    wait;
}
"""


def site(**conf):
    c = node(**conf)
    for name, text in ("take.pl", TAKE), ("unwaited.pl", UNWAITED):
        with open(shared(name, c), "w") as f:
            f.write(text)
    return c


def told(c, step, field, command="sstat"):
    return run(f"{command} -nP --noconvert -j {step} -o {field}", c=c).out.strip()


def megabytes(c, step, field, low, high, name, command="sstat"):
    ok(wait_for(lambda: low <= int(told(c, step, field, command) or -1) >> 20 <= high, 20), name, told(c, step, field, command))


def given_back(c):
    j = staying(c, "-n2", "srun sh -c '[ $SLURM_PROCID = 1 ] || exec perl take.pl own 0' &")
    megabytes(c, f"{j}.0", "AveRSS", 60, 90, "AveRSS is what the tasks have that still run")
    same(told(c, f"{j}.0", "NTasks"), "1", "and NTasks counts those")
    open(shared(f"{j}.less", c), "w").close()
    megabytes(c, f"{j}.0", "AveRSS", 0, 30, "it falls when memory is given back")
    megabytes(c, f"{j}.0", "MaxRSS", 60, 90, "MaxRSS stays")
    end(c, j)


def by_processes():
    given_back(site(JobAcctGatherType="jobacct_gather/linux"))


def by_groups():
    c = site(accounts=True, TaskEpilog="{dir}/shared/after")
    site_program("after", "cat /proc/self/cgroup > $SLURM_JOB_ID.after", c)
    given_back(c)
    j = staying(c, "-n2", "srun perl take.pl file 1 &")
    if OURS or VER >= (24, 11):
        megabytes(c, f"{j}.0", "MaxRSS", 60, 90, "a file in memory counts")
        same(told(c, f"{j}.0", "MaxRSSTask"), "1", "for the task that wrote it")
    end(c, j)
    j = staying(c, "-n2", "srun sh -c '(perl take.pl own 1 &); exec sleep 900' &")
    megabytes(c, f"{j}.0", "MaxRSS", 60, 90, "a process without parents counts")
    same(told(c, f"{j}.0", "MaxRSSTask"), "1", "for the task that started it")
    end(c, j)
    j = sbatch("-o none", wrap="srun perl unwaited.pl; srun dd if=/dev/zero of=cached bs=1M count=100; rm cached", c=c)
    wait_end(j, 90, c)
    ok(wait_for(lambda: told(c, f"{j}.0", "AveCPU", "sacct") >= "00:00:02", 20), "the time of children that nobody waited for counts",
       told(c, f"{j}.0", "AveCPU", "sacct"))
    if OURS:
        like(slurp(shared(f"{j}.after", c)), f"/job_{j}/step_", "TaskEpilog is in the step's groups")
    if OURS and run("stat -f -c %T .", c=c).out != "tmpfs\n":
        megabytes(c, f"{j}.1", "MaxRSS", 0, 30, "the cache of files does not count", "sacct")
    r = run("srun -n2 --mem=100 sh -c '[ $SLURM_PROCID = 0 ] || head -c 300M /dev/zero | tail -n 1'", c=c, timeout=90)
    if OURS:        # Slurm 26.05 misses it in groups of version 1
        like(r.err, "task.* .*1: Out Of Memory", "the end of a task for want of memory is told", r)
    ok(wait_for(lambda: not job_groups("c1", c), 20), "no group is left", job_groups("c1", c))


def unconstrained():
    c = site(TaskPlugin="task/none", ProctrackType="proctrack/linuxproc")
    j = staying(c, "--mem=30", "srun perl take.pl file 0 &")
    megabytes(c, f"{j}.0", "MaxRSS", 60, 90, "groups that only measure set no limit")
    end(c, j)
    if OURS:
        run("srun -n2 sh -c 'setsid -f sleep 90 > /dev/null 2>&1; sleep .5'", c=c)
        ok(wait_for(lambda: not job_groups("c1", c), 20) and processes("sleep 90 ", c), "and go, though processes outlive the step", job_groups("c1", c))


needed()
main(by_processes, by_groups, *[unconstrained] * (OURS or VER >= (24, 11)))
