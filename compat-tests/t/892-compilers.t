#!/usr/bin/env python3
# SPDX-License-Identifier: Apache-2.0
"""GCC 16 of Debian forky and clang 22 of Debian 12 and 13 have nothing to say about any program, and it all works on 64-bit ARM.

The programs for ARM are made by clang, as in the image for the Pis; their unit tests run under an emulator.  SLUICE_DEBIAN chooses the
releases, SLUICE_COMPILERS="gcc clang arm" what is tried."""
import os
import re
import sys

sys.path.insert(0, os.path.join(os.path.dirname(os.path.realpath(__file__)),
                                "..", "lib"))
from sltest import *  # noqa: E402,F403
import sltap  # noqa: E402
import sltree  # noqa: E402

# own
# once
# long
# limit 5400
WANTED = os.environ.get("SLUICE_COMPILERS", "gcc clang arm").split()
ARM = "aarch64-linux-gnu"
CROSS = (f"CC='clang-22 --target={ARM}' AR={ARM}-ar PKG_CONFIG='env PKG_CONFIG_LIBDIR=/usr/lib/{ARM}/pkgconfig:/usr/share/pkgconfig "
         "pkg-config'")


def libraries():
    with open(f"{TOP}/contrib/debian/control") as f:
        return re.findall(r",\s+([\w.+-]+-dev)\b", f.read())


def install(tree, *packages):
    return tree.well(f"apt-get -qq -y install --no-install-recommends {' '.join(packages)}", "what it needs")


def compiled(tree, name, words, targets="all man unit-programs"):
    rc, said = tree.sh(f"cd /src && rm -rf build && make -s -j$(nproc) {words} {targets}")
    said = re.sub(r".*`protoc-c` is deprecated.*", "", said)        # its successor would be one more package to install
    return ok((rc, said.strip()) == (0, ""), f"{tree.release}: {name} compiles all without a word", f"exit {rc}",
              *re.findall(r".*warning: .*", said)[:50], *said.splitlines()[-20:])


def emulated(tree):
    """The unit tests.  Nothing else can be started: the kernel is not of that kind."""
    rc, said = tree.sh("cd /src && find build -name 't_*' -type f -perm -100 | sort")
    programs = said.split()
    ok(len(programs) > 40, "the unit tests are there", said)
    for p in programs:
        t = sltap.run_program(["chroot", tree.path, "sh", "-c", f"cd /src && SLUICE_EMULATED=1 exec qemu-aarch64-static {p}"], p, limit=600)
        ok(not t.failed, f"{tree.release}: ARM: {p}")


for release in sltree.RELEASES + ["forky"] * ("gcc" in WANTED and "forky" not in sltree.RELEASES):
    if not os.path.exists(f"{sltree.CACHE}/{release}/usr/sbin/slurmctld"):
        skip(f"compilers of {release}", "there is no copy of it")
        continue
    with sltree.Tree(release) as tree:
        if not tree.lists() or not install(tree, "make", "pkg-config", "gcc", "libc6-dev", "protobuf-c-compiler", *libraries()):
            continue
        tree.source()
        if release == "forky":
            compiled(tree, "gcc", "CC=gcc")
            continue
        like(tree.sh("cd /src && make -s")[1], "^Sluice needs GCC 16", f"{release}: its own gcc is refused, in words")
        if install(tree, "clang-22") and "clang" in WANTED:
            compiled(tree, "clang", "")
        if "arm" in WANTED and release == sltree.RELEASES[0] and \
                tree.well("dpkg --add-architecture arm64 && apt-get -qq update", "packages for ARM") and \
                install(tree, f"gcc-{ARM}", "qemu-user-static", "libc6-dev:arm64", *(f"{l}:arm64" for l in libraries())) and \
                compiled(tree, "the cross compiler", CROSS, "all unit-programs"):
            emulated(tree)
done()
