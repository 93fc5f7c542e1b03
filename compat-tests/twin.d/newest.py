# SPDX-License-Identifier: Apache-2.0
"""Where the releases of Slurm differ, ours does as the newest one.  Beside an older release a third cluster, of the
newest, gets the same commands: a difference is none when ours shows what that cluster shows."""
import collections

import known
import slcluster
from sight import Seen

RELEASE = slcluster.RELEASES[-1]


def value(newest: Seen, key: tuple[str, str]) -> str:
    """What the newest release shows for a key of an older one."""
    name, field = key
    if field == "TRES" and name.startswith("job "):         # one field up to 22.05
        had = newest.get((name, "AllocTRES"), "")
        return had if had not in ("", "(null)") else newest.get((name, "ReqTRES"), "")
    return newest.get(key, "")


def same_lines(stock: str, ours: str, newest: str) -> bool:
    """Has the newest release the lines that ours has instead of stock's?  Its clients may word the other lines otherwise."""
    old, mine, new = (collections.Counter(text.splitlines()) for text in (stock, ours, newest))
    return mine.total() == new.total() and mine - old <= new and not (old - mine) & (new - mine)


def agrees(newest: Seen, typed: list[str], key: tuple[str, str], values: tuple[str, str]) -> bool:
    """Does ours show what the newest release does, or differ from it as the table allows?  values: stock's and ours."""
    there = value(newest, key)
    if not values[1] and newest.get((key[0], "JobState")) == "FAILED" and not newest.get((key[0], "NodeList")):
        return True         # refused there as well: stock keeps a record of some such jobs
    return there != values[0] and (same_lines(*values, there) or bool(known.reason(RELEASE, typed, newest, key, (there, values[1]))))
