# SPDX-License-Identifier: Apache-2.0
"""Where ours has found nodes for a job and stock has not, stock is asked again, and told those nodes.

If it takes them, ours has broken none of its rules: stock's search has only missed them.  That needs no row of the table."""
import re
import time

from half import Half
from known import Differences
from sight import Seen

PATIENCE = 5.0          # seconds for stock's schedulers


def takes_job(stock: Half, ours: Half, line: str, refusal: str) -> bool:
    """Stock has refused this submission for lack of nodes: would it take the job on those that ours gives it?"""
    if "Requested node configuration is not available" not in refusal or not re.search(r" sbatch (?!.* (:|-w) ).* job\.sh$", line):
        return False
    trial = line.replace(" sbatch ", " sbatch --test-only ")
    nodes = re.search(r"on nodes (\S+)", ours.type(trial).err)
    return bool(nodes) and not stock.type(trial.replace(" job.sh", f" -w '{nodes[1]}' job.sh")).status


def starts_job(stock: Half, seen: Seen, ours: Seen, found: Differences, key: tuple[str, str]) -> bool:
    """A job waits for resources on stock and runs here: does stock start it on the same nodes?  If not, the job
    names none again."""
    job = key[0]
    if key[1] != "JobState" or found[key] != ("PENDING", "RUNNING") or not re.fullmatch(r"job j\d+", job) or \
            (seen[job, "Reason"], seen.get((job, "ReqNodeList"))) != ("Resources", "(null)"):
        return False
    update, limit = f"root# scontrol update jobid={{{job[4:]}}} ReqNodeList=", time.monotonic() + PATIENCE
    stock.type(f"{update}'{ours[job, 'NodeList']}'")
    while stock.look().get(key) == "PENDING":
        if time.monotonic() > limit:
            stock.type(update)
            return False
        time.sleep(.5)
    return True
