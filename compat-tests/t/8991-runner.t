#!/usr/bin/env python3
# SPDX-License-Identifier: Apache-2.0
"""The runner of the tests ends a program that hangs, and none that is only slow."""
import contextlib
import io
import itertools
import os
import sys

sys.path.insert(0, os.path.join(os.path.dirname(os.path.realpath(__file__)), "..", "lib"))
from sltest import *  # noqa: E402,F403
import sltap  # noqa: E402

# own
# once
STEADY = "for i in 1 2 3 4 5 6 7 8 9 10; do sleep .5; echo ok; done; echo 1..10"


def verdict(script, loads, **how):
    """What the runner prints of a script with a limit of 3 seconds, while the load is as given."""
    sltap.patience = itertools.chain(loads, itertools.repeat(1)).__next__
    with contextlib.redirect_stdout(io.StringIO()) as said:
        sltap.run_program(["sh", "-c", script], "it", limit=3, **how)
    return said.getvalue()


like(verdict(STEADY, []), "no end after", "a program that takes longer than its limit is ended")
like(verdict(STEADY, [1, 20]), "^ok it: 10 passed", "time lost under load is not charged when the load has gone")
like(verdict(STEADY, [], each_point=True), "^ok it: 10 passed", "a limit for each point lets a steady program finish")
like(verdict("echo ok; exec sleep 60", [], each_point=True), "no end after", "and ends one that has stopped")
done()
