# SPDX-License-Identifier: Apache-2.0
"""What the table lets pass.  A row that is too wide hides faults, and one that applies often is a difference that users meet."""
import re

import known
from known import Differences
from pair import Pair, either, whole
from shorten import HARD


class Excused:
    """Prints it while a pair works."""

    def __init__(self, pair: Pair) -> None:
        self.pair = pair
        self.last: Differences = {}     # what differed after the line before

    def lines_about(self, jobs: set[str]) -> list[str]:
        """The lines of this round that name one of these jobs."""
        return [line for line in self.pair.typed if any(re.search(rf"\b{whole(job)[4:]}(?!\d)", line) for job in jobs)]

    def jobs(self, apart: Differences) -> None:
        """Jobs that are let go their own way, with all that differs about their place."""
        pair, jobs = self.pair, {name for name, _ in apart}
        said = [f"#   {name} {field}: stock {stock}, ours {ours}" for (name, field), (stock, ours) in sorted(either(pair.seen, pair.ours).items())
                if name in jobs and (field in HARD or field.startswith("on ") or (name, field) in apart)]
        print("# excused:", *pair.site(), *self.lines_about(jobs), *said, "", sep="\n", flush=True)

    def fields(self, differs: Differences) -> None:
        """One line for each value that has begun to differ, with tabs between field, reason, both values and the commands."""
        pair = self.pair
        for key, values in differs.items() - self.last.items():
            name, field = key
            reason = known.reason(pair.release, pair.told(), pair.seen, key, values)
            on_both = not name.startswith("job ") or (name, "JobState") not in differs
            if reason and on_both and (whole(name), "*") not in pair.muted:
                lines = dict.fromkeys((self.lines_about({name}) if name.startswith("job ") else []) + pair.typed[-1:])
                print(f"# excused {name.split()[0]} {field}", reason, *map(repr, values), "; ".join(lines), sep="\t", flush=True)
        self.last = differs
