#!/usr/bin/env python3
# SPDX-License-Identifier: Apache-2.0
"""slurmd hands on only what a known user has sent, and answers whatever the header says of the tree."""
# own
# once
import os
import select
import socket
import struct
import sys

sys.path.insert(0, os.path.join(os.path.dirname(os.path.realpath(__file__)), "..", "lib"))
from slframe import MUNGE, NODE, NUMBER, RC, Header, ask, frame, text, types  # noqa: E402
from sltest import DAEMONS, check, main, new_cluster, same, shared, skip  # noqa: E402

VERSION = NUMBER["26.05"]
NO_CREDENTIAL = 0x40
DATA = types()["REQUEST_FORWARD_DATA"][0]


def tree(nodes: bytes, count: int = 1, width: int = 16, depth: int = 1) -> bytes:
    return struct.pack(">H", count) + text(nodes + b"\0") + struct.pack(">IHH", 10000, width, depth)


def forwarding() -> None:
    if DAEMONS != "ours":
        return skip("bad headers", "they end or hang stock before 26.05.7")
    c = new_cluster()
    doors = {node: socket.socket(socket.AF_UNIX) for node in ("c1", "c2", "c3", "c4")}
    for node, door in doors.items():
        door.bind(shared(node, c))
        door.listen()
    address = text(shared("%n", c).encode() + b"\0")
    letter = address + struct.pack(">I", 1) + text(b"x")

    def send(body: bytes = letter, **how) -> tuple[bool, str]:
        """Send data for the socket of each node to c1: does it say yes, and which nodes deliver it?"""
        got, end = ask(c, frame(c, VERSION, DATA, body, **how), NODE, wait=8)
        assert end != "open", "no answer"
        ready = select.select(doors.values(), [], [], 0.2)[0]
        for door in ready:
            door.accept()[0].close()
        return bool(got) and Header(got).rc == 0, ",".join(node for node in doors if doors[node] in ready)

    same(send(forward=tree(b"c2")), (True, "c1,c2"), "a request is handed on")
    same(send(forward=tree(b"c2", depth=0)), (True, "c1,c2"), "also in a tree without depth")
    same(send(forward=tree(b"c[2-4]", 3, width=1, depth=0)), (True, "c1,c2,c3,c4"), "along a chain, too")
    same(send(forward=tree(b"c[2-4]", 3, width=0)), (True, "c1,c2,c3,c4"), "and in one without width")
    same(send(forward=tree(b"c2", 9)), (True, "c1,c2"), "a list with fewer nodes than it says")
    same(send(forward=tree(b"c2,c2", 2)), (True, "c1,c2"), "with one node twice")
    for nodes in (b"c[2-4]", b"", b"c[2-", b"switch{c2}"):
        same(send(forward=tree(nodes)), (True, "c1"), f"{nodes} is no list of one node")

    answers = struct.pack(">HIH", 1, 0, RC) + text(b"c3\0") + struct.pack(">I", 0)
    for what, how in (("no credential", {"cred": b"", "flags": NO_CREDENTIAL}),
                      ("a bad credential", {"cred": struct.pack(">I", MUNGE) + text(b"MUNGE:bad:\0")}),
                      ("answers in its header", {"ret": answers}),
                      ("no address", {"body": text(b"") + letter[len(address):]}),
                      ("less data than it says", {"body": address + struct.pack(">II", 1 << 20, 1 << 20) + b"x"})):
        same(send(forward=tree(b"c2"), **how), (False, ""), f"a request with {what} is served nowhere")
    check("srun -p normal -w c[1-2] echo runs", "the nodes go on", out="runs\nruns\n", c=c)


main(forwarding)
