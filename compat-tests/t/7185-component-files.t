#!/usr/bin/env python3
# SPDX-License-Identifier: Apache-2.0
"""sbcast to a whole heterogeneous job, whose components each have a /tmp of their own."""
# own
import os
import sys

sys.path.insert(0, os.path.join(os.path.dirname(os.path.realpath(__file__)), "..", "lib"))
from sltest import DAEMONS, check, main, new_cluster, ok, same, sbatch, shared, skip, slurp, wait_end, wait_state  # noqa: E402

os.environ["SLUICE_TMP"] = "/var/tmp"           # for the jobs have another /tmp
FILE = f"/tmp/slurm-test-{os.getpid()}"
SCRIPT = f"""\
srun --mpi=none true : true
echo yes > ready
until [ -e go ]; do sleep .1; done
srun --mpi=none cat {FILE} : cat {FILE} > found
"""


def whole_job() -> None:
    if DAEMONS != "ours":
        return skip("sbcast to all components", "stock needs an sbcast of 25.05 or later")
    c = new_cluster(start=False, conf={"JobContainerType": "job_container/tmpfs", "PrologFlags": "Alloc,Contain"})
    c.write_beside_conf("job_container.conf", f"AutoBasePath=true\nBasePath={c.path('own')}\n")
    c.start(nodes=("c1", "c2"))
    with open(shared("sent", c), "w") as f:
        f.write("arrived\n")
    small = "-p normal -n1 --mem=10 -o none"
    earlier = sbatch(f"{small} -w c2", wrap="sleep 100", c=c, user="alice")
    j = sbatch(f"{small} -w c1 : {small} -w c2", script=SCRIPT, c=c, user="alice")
    later = sbatch(f"{small} -w c2", wrap="sleep 100", c=c, user="alice")
    for job in earlier, later:
        wait_state(job, "RUNNING", c=c)
    slurp(shared("ready", c), 30)
    check(f"sbcast -j {j} sent {FILE}", "sbcast to the job", c=c, user="alice")
    outside = os.path.exists(FILE)
    if outside:
        os.unlink(FILE)
    ok(not outside, "nothing is written to the node's own /tmp")
    open(shared("go", c), "w").close()
    wait_end(j, c=c)
    same(slurp(shared("found", c)), "arrived\n" * 2, "each component has the file")
    for job in earlier, later:
        check(f"srun --jobid={job} --overlap -n1 test ! -e {FILE}", "another job of the user has not", c=c, user="alice")


main(whole_job)
