#!/usr/bin/env python3
# SPDX-License-Identifier: Apache-2.0
"""A user's directory in ProfileHDF5Dir that another node has made and not given away."""
# own
# once
import os
import sys

sys.path.insert(0, os.path.join(os.path.dirname(os.path.realpath(__file__)), "..", "lib"))
from sltest import DAEMONS, check, main, new_cluster, run, same, shared, skip  # noqa: E402


def unfinished() -> None:
    if DAEMONS != "ours":
        return skip("an unfinished directory", "stock takes it over from 26.11.2 on")
    c = new_cluster(start=False, conf={"AcctGatherProfileType": "acct_gather_profile/hdf5", "MpiDefault": "none"})
    top = shared("h5", c)
    c.write_beside_conf("acct_gather.conf", f"ProfileHDF5Dir={top}\n")
    os.mkdir(top)
    for user in "alice", "bob":
        os.mkdir(f"{top}/{user}", 0o700)
    open(f"{top}/bob/of-root", "w").close()
    c.start(nodes=("c1", "c2"))
    check("srun -p normal -w c[1-2] --profile=task true", "a step on two nodes", c=c, user="alice")
    same(sorted(f.split("_")[-1] for f in os.listdir(f"{top}/alice")), ["c1.h5", "c2.h5"], "has its files in an empty directory that was root's")
    run("srun -p normal -w c1 --profile=task true", c=c, user="bob")
    same(os.stat(f"{top}/bob").st_uid, 0, "one that holds files stays root's")


main(unfinished)
