#!/usr/bin/env python3
# SPDX-License-Identifier: Apache-2.0
"""X11 forwarding: programs of a job speak with the display that srun or salloc was started for."""
# own
import os
import socket
import sys
import threading

sys.path.insert(0, os.path.join(os.path.dirname(os.path.realpath(__file__)),
                                "..", "lib"))
from sltest import *  # noqa: E402,F403

KEY = "00112233445566778899aabbccddeeff"
HOSTS = ["c1", "c3", "c4"]
# what a program of the job finds: the display, who answers there, the key
LOOK = """\
n=${DISPLAY#localhost:}; n=${n%.0}
case $DISPLAY in localhost:*) ;; *) echo "$SLURMD_NODENAME none $DISPLAY"; exit ;; esac
exec 3<>/dev/tcp/localhost/$((6000 + n)) || exit 9
echo $SLURMD_NODENAME >&3
read said <&3
echo "$SLURMD_NODENAME $said $(xauth -f ${XAUTHORITY:-~/.Xauthority} list | grep "unix:$n " | tail -c 33)"
"""
c = None
own_nodes = False               # all of ours


def answer(s):
    """A display: whoever writes a line is greeted; 'big' is answered with three megabytes."""
    with s, s.makefile("rwb") as f:
        word = f.readline().strip()
        f.write(b"x" * 3000000 if word == b"big" else b"hello-" + word + b"\n")


def serve(door):
    while True:
        try:
            s, _ = door.accept()
        except OSError:
            return
        threading.Thread(target=answer, args=(s,), daemon=True).start()


def displays():
    """:12 is a socket file, login:11 a port of the host that clients are on."""
    d = shared("x11", c)
    os.mkdir(d)
    file = socket.socket(socket.AF_UNIX)
    file.bind(f"{d}/X12")
    os.chmod(f"{d}/X12", 0o777)
    port = []

    def inside():                   # the network of a thread
        with open(f"/run/netns/{c.netns('a')}") as f:
            slcluster.syscall("setns", f.fileno(), slcluster.CLONE_NEWNET)
        port.append(socket.create_server(("", 6011)))
        # a display that never answers: nothing on the node may wait for it
        port.append(socket.create_server(("", 6003)))
    t = threading.Thread(target=inside)
    t.start()
    t.join()
    file.listen()
    for door in (file, port[0]):
        threading.Thread(target=serve, args=(door,), daemon=True).start()
    r = run(["sh", "-c", f"mkdir -p /tmp/.X11-unix && mount --bind {d} /tmp/.X11-unix"], c=c)
    same(r.rc, 0, "a display", r)
    for name in (":12", "login:11"):
        run(["xauth", "add", name, ".", KEY], c=c, user="alice")


def at(display=":12"):
    return {"c": c, "user": "alice", "env": {"DISPLAY": display}}


def up():
    global c, own_nodes
    c = new_cluster(conf={"PrologFlags": "X11", "ProctrackType": "proctrack/pgid"}, start=False)
    own_nodes = all(c.meta["nodes"][n] == "ours" for n in HOSTS)
    c.start(nodes=HOSTS, clients=[REL], wait=60)
    displays()


def look(args, display=":12", first="srun"):
    r = run([*first.split(), *args.split(), "bash", "-c", LOOK], **at(display))
    return sorted(r.out.splitlines()), r


def look_of_two(want, *args, **kw):
    """srun and salloc forward by number of descriptor: when the connection of one node ends as that of
    the other begins, they may end both.  Then again."""
    for _ in range(9):
        got, r = look(*args, **kw)
        if got == want or "half_duplex" not in r.err:
            break
    return got, r


def talk():
    want = [f"{n} hello-{n} {KEY}" for n in ("c1", "c3")]
    for display in (":12", "login:11.0"):
        got, r = look_of_two(want, "-p normal -w c1,c3 -N2 --x11", display)
        same(got, want, f"srun --x11 for {display}: each node's programs reach the display and have its key", r)
    got, r = look_of_two(want, "", first="salloc -p normal -w c1,c3 -N2 --x11 srun")
    same(got, want, "salloc --x11: so do those of srun in it", r)
    for which, node in (("first", "c1"), ("last", "c3"), ("batch", "c1")):
        got, r = look(f"-p normal -w c1,c3 -N2 --x11={which}")
        same([l for l in got if "hello" in l], [f"{node} hello-{node} {KEY}"], f"--x11={which}: on one node", r)
    r = run(["srun", "-p", "normal", "-w", "c3", "--x11", "bash", "-c",
             "n=${DISPLAY#*:}; exec 3<>/dev/tcp/localhost/$((6000 + ${n%.0})); echo big >&3; wc -c <&3"], **at())
    same(r.out.strip(), "3000000", "much at once", r)


def ends():
    """While a job is there others get no further than its door; afterwards nothing is there."""
    p = popen(["srun", "-p", "normal", "-w", "c1", "--x11", "bash", "-c", "echo $DISPLAY $XAUTHORITY; sleep 100"], **at())
    display, file = p.stdout.readline().split()
    port = 6000 + int(display.split(":")[1].split(".")[0])
    root = slcluster.root_of(c.meta["nodes"]["c1"]).rstrip("/")
    s = os.stat(root + file)
    same((s.st_uid, s.st_mode & 0o777), (20001, 0o600), f"{file} is the user's alone")
    ask = ["bash", "-c", f"exec 3<>/dev/tcp/localhost/{port} && echo me >&3 && head -c 9 <&3"]
    same(run(ask, c=c, user="alice").out, "hello-me\n", "the user's own programs on the node get to the display")
    if own_nodes:
        same(run(ask, c=c, user="bob").out, "", "nobody else's do")
    p.send_signal(signal.SIGKILL)
    p.communicate()
    run("scancel -u alice", c=c)
    same(wait_nodes(dict.fromkeys(HOSTS, "idle"), 60, c), True, "srun is killed and the job ends")
    ok(wait_for(lambda: not os.path.exists(root + file), 20), "the file of keys is gone")
    ok(wait_for(lambda: "refused" in run(ask, c=c, user="alice").err, 20), "and the port is closed")


def home():
    c.write_conf(X11Parameters="home_xauthority")
    run("scontrol reconfigure", c=c)
    got, r = look("-p normal -w c3 --x11")
    same(got, [f"c3 hello-c3 {KEY}"], "X11Parameters=home_xauthority", r)
    r = run(["srun", "-p", "normal", "-w", "c3", "--x11", "bash", "-c", "echo $XAUTHORITY"], **at())
    same(r.out, c.path("home", "alice", ".Xauthority\n"), "the key is in the home directory", r)
    keys = lambda: run("xauth list", c=c, user="alice").out  # noqa: E731
    ok(wait_for(lambda: "c3/" not in keys(), 20), "and goes when the job ends", keys())


def old_kernel():
    if not own_nodes:
        return skip("an old kernel", "for our nodes")
    c.kill("c3")
    c.start_node("c3", confined=True)
    c.wait_idle(60, nodes=HOSTS)
    got, r = look("-p normal -w c3 --x11")
    same(got, [f"c3 hello-c3 {KEY}"], "on a node whose kernel has no close_range()", r)


def refused():
    r = run("srun -p normal --x11 true", c=c, user="alice")
    like(r.err, "^srun: error: No DISPLAY variable set, cannot setup x11 forwarding.$", "without a display")
    if own_nodes:
        pid = c.pid("c1")
        subprocess.run(["nsenter", "-t", str(pid), "-m", "mount", "--bind", "/dev/null", "/usr/bin/xauth"], check=True)
        got, r = look("-p normal -w c1 --x11")
        same(got, ["c1 none SLURM_X11_SETUP_FAILED"], "a node without xauth: the job runs", r)
        like(r.err, r"error: X11 forwarding is not there on node c1$", "its user is told", r)
        like(slurp(c.path("log", "slurmd-c1.log")), "X11 forwarding: .*xauth", "and the node's log says why")
    c.write_conf(PrologFlags="Contain")
    for n in ("slurmctld", *HOSTS):
        c.kill(n)
    c.start(nodes=HOSTS, wait=60)
    r = run("srun -p normal --x11 true", **at())
    like(r.err, "X11 forwarding not available", "without PrologFlags=X11 it is refused", r)
    ok(r.rc, "with an error")


if os.path.exists(slcluster.root_of(REL) + "/usr/bin/xauth"):
    main(up, talk, ends, home, old_kernel, refused)
skip("X11 forwarding", f"no xauth beside Slurm {REL}: compat-tests/setup-stock installs it")
done()
