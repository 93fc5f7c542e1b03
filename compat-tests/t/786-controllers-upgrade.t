#!/usr/bin/env python3
# SPDX-License-Identifier: Apache-2.0
# own
# once
# takes 90
# limit 900
"""Controllers without a shared disk are replaced one after the other, by newer ones and by older ones
again, while jobs are submitted."""
import os
import re
import shutil
import sys

sys.path.insert(0, os.path.join(os.path.dirname(os.path.realpath(__file__)), "..", "lib"))
import slold  # noqa: E402
from slgroup import Group, Load, check_history  # noqa: E402
from sltest import STOCK, main, ok, run, same, sbatch, skip, wait_for  # noqa: E402

BEFORE = os.environ.get("SLUICE_OLD_CONTROLLER", "d83dccd")


def begin() -> tuple[Group, str, list[str]]:
    """Three controllers of the version before, and the newest layout of rows of both versions."""
    g = Group(3)
    old = g.c.path("sbin", "slurmctld-before")
    shutil.copy(os.path.join(slold.programs(BEFORE, slold.CONTROLLER), "slurmctld"), old)
    layouts = []
    for g.programs in ({"slurmctld": old}, {}):
        layouts.append(newest(g, "slurmctld"))
    g.programs = dict.fromkeys(g.names, old)
    g.start_engine()
    g.found("slurmctld")
    for n in g.names:
        g.start(n)
    ok(g.wait_answer(), "the older ones lead", *(g.log(n) for n in g.names))
    for n in ("c1", "c2", "c3", "c4"):
        g.c.start_node(n)
    g.c.wait_idle(90, ("c1", "c2", "c3", "c4"))
    return g, old, layouts


def newest(g: Group, name: str) -> str:
    text = g.command(name, "--layout", "9999")[1]
    found = re.search(r"layouts \d+ to (\d+)", text)
    ok(found, "the layouts of rows that it reads", text)
    return found[1] if found else ""


def replace(g: Group, load: Load, names: list[str], program: str | None) -> None:
    """Followers first, then the leader, after another one took its place."""
    names = sorted(names, key=lambda n: n == g.leader())
    for n in names:
        if n == g.leader():
            g.take_over(but=n)
            ok(g.wait_leader(but=n) not in ("", n), f"{n} lets another lead", *(g.log(x)[-2000:] for x in g.names))
        seen = len(g.log(n))
        g.c.kill(n)
        g.programs.pop(n, None)
        if program:
            g.programs[n] = program
        g.start(n)
        ok(wait_for(lambda: "running in background mode" in g.log(n)[seen:], 60) and load.more(2) and
           up_to_date(g, n), f"{n} follows with {'the older' if program else 'the newer'} version",
           load.refused[-3:], *(g.log(x)[-3000:] for x in g.names))


def up_to_date(g: Group, name: str) -> bool:
    """The copy of this controller goes on growing."""
    def entry() -> int:
        m = re.search(rf"(?m)^{name} .* entry (\d+)", g.command(name, "--members")[1])
        return int(m[1]) if m else 0
    before = entry()
    return bool(wait_for(lambda: entry() > before, 60, 1))


def more_steps(g: Group, farm: str, count: int) -> None:
    """The job begins steps until so many run side by side."""
    with open(g.c.path("shared", "steps"), "w") as f:
        f.write(str(count))
    ok(wait_for(lambda: len(re.findall(r"\.\d", run(f"squeue -hs -j {farm} -o %i", c=g.c).out)) == count, 60), f"{count} steps run")


def upgrade() -> None:
    if STOCK:
        return skip("controllers without a shared disk", "stock has none")
    if not slold.known(BEFORE):
        return skip("an upgrade", f"this checkout does not have {BEFORE}")
    g, old, layouts = begin()
    kept = sbatch("-p normal -H -o none", wrap="true", c=g.c)
    farm = sbatch("-p normal --mem=10 -o none", c=g.c, wrap=f"n=0; while sleep .5; do [ $n -lt 0$(cat {g.c.path('shared', 'steps')}) ] || continue; "
                  "n=$((n + 1)); srun --overlap sleep 900 & done")
    more_steps(g, farm, 2)
    load = Load(g)
    load.start()
    try:
        ok(load.more(3), "jobs are submitted", load.refused)
        replace(g, load, list(g.names[:2]), None)
        if g.leader() == g.names[2]:
            g.take_over(but=g.names[2])
            g.wait_leader(but=g.names[2])
        more_steps(g, farm, 4)
        replace(g, load, list(g.names[:2]), old)
        replace(g, load, list(g.names), None)
    finally:
        load.ending = True
        load.join()
    run(f"scontrol release {kept}", c=g.c)
    if layouts[0] != layouts[1]:
        ok(wait_for(lambda: any("the state is rewritten" in g.log(n) for n in g.names), 60),
           "when all are newer, the state is, too", *(g.log(n)[-3000:] for n in g.names))
    check_history(g, load, farm)
    more_steps(g, farm, 6)
    back(g, old, {int(kept), *load.ids})
    more_steps(g, farm, 7)


def back(g: Group, old: str, ids: set[int]) -> None:
    """All have the newer layout: the way back is to rewrite the state."""
    last = g.leader()
    for n in sorted(g.names, key=lambda n: n == last):
        g.c.kill(n)
    g.programs = dict.fromkeys(g.names, old)
    good, text = g.command(last, "--found")
    if not good:
        want = re.search(r"this slurmctld reads up to (\d+)", text)
        ok(want, "the older version says which layout it reads", text)
        g.programs = {}
        for n in g.names:
            good, text = g.command(n, "--layout", want[1] if want else "0")
            ok(good, f"the state of {n} is rewritten", text)
        g.programs = dict.fromkeys(g.names, old)
        g.found(last)
    for n in g.names:
        g.start(n)
    ok(g.wait_answer(), "the older ones lead again", *(g.log(n) for n in g.names))
    same(ids - {int(j) for j in run("squeue -h -t all -o %i", c=g.c).out.split()}, set(), "with all jobs")


main(upgrade)
