#!/usr/bin/env python3
# SPDX-License-Identifier: Apache-2.0
"""A site with GPUs and accounts swaps its controller, in and back, and then its slurmdbd.  Its nodes stay stock's."""
# own
# takes 150
# limit 1200
import os
import pathlib
import subprocess
import sys
import tempfile

HERE = pathlib.Path(__file__).resolve().parents[1]
sys.path[:0] = [str(HERE / "lib"), str(HERE / "twin.d")]
import sldbd  # noqa: E402
from half import Half  # noqa: E402
from sltest import DAEMONS, REL, main, same, skip, wait_for  # noqa: E402

MOVE = "restart slurmctld moved"


def scenes():
    there = [scene for scene in (HERE / "twin.d/swaps").read_text().split("\n\n") if MOVE in scene]
    with tempfile.NamedTemporaryFile("w") as f:
        print(*there, *(f"{MOVE}\n{scene}" for scene in there), sep="\n\n", file=f, flush=True)
        twin = subprocess.run(["./twin", f"--beside={REL}", f"--play={f.name}", "--jobs=3"], cwd=HERE, capture_output=True, text=True)
    same(twin.returncode, 0, "a move shows no more than a restart of stock", twin.stdout, twin.stderr)


def accounts(site):
    def shows(command, want, what):
        def got():
            return sorted(site.type(f"root# {command}").out.split())
        wait_for(lambda: got() == want, 30, .5)
        same(got(), want, what)

    def submit(options):
        return site.type(f"alice$ sbatch --parsable -p gpu {options} job.sh").out.strip()

    site.sacctmgr("modify user alice set GrpTRES=gres/gpu=4")
    tasks = submit("-J tasks -H -a 1-3")
    by_tasks = submit("-J by_tasks -H -n2 --ntasks-per-gpu=1")
    submit("-J first -G2")
    submit("-J beyond -G3")
    shows("squeue -h -t R -o %j", ["first"], "a job waits for a limit on GPUs")
    site.kill("slurmdbd")
    pathlib.Path(site.path("etc", "ours", "slurmdbd.conf")).touch()     # or slurmctld would keep the accounts itself
    same(site.type(MOVE).err, "", "the state is imported")
    site.type(f"root# scontrol release {tasks},{by_tasks}")
    running = ["by_tasks", "first", "tasks", "tasks", "tasks"]
    shows("squeue -h -t R -o %j", running, "the limit holds though slurmdbd is away")
    shows(f"grep -cx CUDA_VISIBLE_DEVICES=.,. j.{by_tasks}.env", ["1"], "a job gets its GPUs")
    site.kill("slurmctld")
    site.dbd.start_dbd()
    site.dbd.wait()
    same(site.type(MOVE).err, "", "the state is exported, with what slurmdbd has not heard")
    shows("sacct -anPX -s R -o jobname", running, "the accounts have each job and task")
    shows("sacct -anP -o alloctres | grep -o gpu=.", ["gpu=2"] * 4, "and the GPUs of jobs and their scripts")


def database(site):
    def books():
        return site.type("root# sacct -aP -o ALL; sacct -a --json | grep -A3 memory_per; sacctmgr -P list assoc; sacctmgr -P list qos").out.splitlines()

    site.type("root# scancel -t PD -u alice; scancel -u alice")
    wait_for(lambda: not site.type("root# squeue -h; sacct -an -o state | grep ING").out, 30, .5)
    site.kill("slurmctld")
    before = books()
    site.kill("slurmdbd")
    dump, ours = site.path("dump.sql"), sldbd.Dbd(site, "ours")
    subprocess.run(["mariadb-dump", "--no-defaults", f"--socket={site.dbd.sock}", f"--result-file={dump}", "slurm_acct_db"], check=True)
    ours.write_conf()
    os.waitpid(site.spawn("import", "ours", "a", "slurmctld", [site.program("ours", "slurmdbd"), "--import", dump], user="slurm"), 0)
    ours.start_dbd()
    ours.wait()
    same(books(), before, "our slurmdbd shows every field of stock's dump", site.said("import"))


def swaps():
    if DAEMONS != "ours":
        return skip("a move", "it is made with our slurmctld")
    with tempfile.TemporaryDirectory(dir=os.environ.get("SLUICE_TMP")) as directory:
        os.chmod(directory, 0o755)
        site = Half(f"{directory}/site", REL, REL, REL)
        site.moves = True
        try:
            site.up()
            accounts(site)
            database(site)
        finally:
            site.stop()
    if REL == "26.05":
        scenes()


main(swaps)
