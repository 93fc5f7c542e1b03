# SPDX-License-Identifier: Apache-2.0
"""A slurmdbd with a database of its own, in a cluster's directory: stock's or ours.

Stock's MariaDB listens on a socket only.  Everything runs in the cluster's network namespaces and ends with it."""
import fcntl
import os
import pwd
import shutil
import struct
import subprocess
import time

import slcluster
import slframe

PORT, PERSIST_INIT = 6819, 6500


AIO = ("--innodb-use-native-aio=0",)    # the kernel's queues are few


def available(release):
    if release == "ours":
        return slcluster.installed(release, "slurmdbd")
    return os.path.exists("/usr/sbin/mariadbd") and \
        slcluster.installed(release, "slurmdbd") and not without_database(release)


def without_database(release):
    """Was it built by hand where no library of the database was?"""
    prefix = slcluster.prefix_of(release)
    return prefix is not None and not os.path.exists(
        f"{prefix}/lib/slurm/accounting_storage_mysql.so")


def install_db(data):
    for _ in range(4):          # on a busy machine several at once run out of something now and then
        r = subprocess.run(["mariadb-install-db", "--no-defaults", "--user=root", f"--datadir={data}.new", "--skip-test-db",
                            *AIO, "--auth-root-authentication-method=normal"], capture_output=True, text=True)
        if r.returncode == 0:
            os.rename(f"{data}.new", data)
            return
        shutil.rmtree(f"{data}.new", ignore_errors=True)
    raise slcluster.ClusterError("mariadb-install-db: " + (r.stdout + r.stderr)[-800:])


class Dbd:
    buffer, level = "32M", "debug"      # of MariaDB's memory; what is logged

    def __init__(self, c, release):
        self.c, self.release = c, release
        self.more = {}          # of its environment
        self.conf = ""          # of slurmdbd.conf
        self.dir = c.path("db")
        self.sock = c.path("db", "sock")

    def make_db(self):
        """An empty database: a run of many tests makes it once, and copies it."""
        os.makedirs(self.dir, exist_ok=True)
        os.chmod(self.dir, 0o755)
        run = os.environ.get("SLUICE_COMMON")
        empty = f"{run}/mariadb" if run else f"{self.dir}/data"
        with open("/run/sluice-mariadb.lock", "w") as lock:
            fcntl.flock(lock, fcntl.LOCK_EX)
            if not os.path.exists(empty):
                install_db(empty)
        if run:
            subprocess.run(["cp", "-a", "--sparse=always", empty, f"{self.dir}/data"], check=True)

    def start_db(self, network=("--skip-networking",)):
        c = self.c
        c.spawn("mariadbd", "22.05", "a", "slurmctld",
                ["/usr/sbin/mariadbd", "--no-defaults", "--user=root",
                 f"--datadir={self.dir}/data", f"--socket={self.sock}",
                 f"--tmpdir={self.dir}",        # a server that starts deletes the temporary tables that it finds there
                 *network, *AIO, f"--innodb-buffer-pool-size={self.buffer}",
                 "--innodb-flush-log-at-trx-commit=0", "--innodb-lock-wait-timeout=900",
                 f"--pid-file={self.dir}/pid"])
        sql = ("create user if not exists slurm@localhost identified by 'pw';"
               "grant all on slurm_acct_db.* to slurm@localhost")
        end = time.monotonic() + 60 * slcluster.patience()
        while True:
            r = subprocess.run(["mariadb", "--no-defaults", f"--socket={self.sock}", "-uroot",
                                "-e", sql], capture_output=True, text=True)
            if r.returncode == 0:
                return
            if time.monotonic() > end or not c.pid("mariadbd"):
                raise slcluster.ClusterError("mariadbd does not start: " + r.stderr[-300:])
            time.sleep(.1)

    def write_conf(self):
        c, slurm = self.c, pwd.getpwnam("slurm")
        path = c.path("etc", self.release, "slurmdbd.conf")
        os.makedirs(os.path.dirname(path), exist_ok=True)
        with open(path, "w") as f:
            f.write(f"AuthType=auth/munge\nAuthInfo=socket={c.dir}/munge/sock\n"
                    f"DbdHost=slurmctld\nDbdPort=6819\nSlurmUser=slurm\nDebugLevel={self.level}\n"
                    f"LogFile={c.path('log', 'slurmdbd.log')}\n"
                    f"PidFile={c.path('run', 'slurmdbd.pid')}\n"
                    "StorageType=accounting_storage/mysql\nStorageHost=localhost\n"
                    "StorageUser=slurm\nStoragePass=pw\nStorageLoc=slurm_acct_db\n" + self.conf +
                    "CommunicationParameters=EnableIPv6,DisableIPv4\n" * slcluster.IPV6)
        os.chmod(path, 0o600)
        os.chown(path, slurm.pw_uid, slurm.pw_gid)

    def start_dbd(self):
        c = self.c
        self.write_conf()
        c.spawn("slurmdbd", self.release, "a", "slurmctld",
                [c.program(self.release, "slurmdbd"), "-D"],
                user="slurm", env={"MYSQL_UNIX_PORT": self.sock, **self.more})

    def wait(self, timeout=60):
        """Until sacctmgr gets an answer."""
        client = "22.05" if self.release == "ours" else self.release
        end = time.monotonic() + timeout * slcluster.patience()
        while True:
            r = self.c.run(client, ["sacctmgr", "-n", "list", "cluster"])
            if r.returncode == 0:
                return
            if time.monotonic() > end or not self.c.pid("slurmdbd"):
                raise slcluster.ClusterError(f"slurmdbd ({self.release}) does not answer: " + r.stderr[-300:])
            time.sleep(.3)

    def start(self):
        self.c.net_up()
        self.c.start_munge()
        if self.release == "ours":
            self.c.install()
        else:
            if not os.path.exists(self.dir):
                self.make_db()
            self.start_db()
        self.start_dbd()
        self.wait()
        return self


ACCT = {"AccountingStorageType": "accounting_storage/slurmdbd",
        "AccountingStorageHost": slcluster.ADDR["a"],
        "AccountingStoragePass": "socket={dir}/munge/sock", "SlurmctldTimeout": "10",
        "MpiDefault": "none"}


def beside(client, daemons):
    """The daemons for a test of our service: ours with clients of 24.11, stock ones with others'."""
    return client if "ours" in daemons and client != "24.11" else daemons


def accounted(c, release, nodes=("c1", "c3"), before=None):
    """Start c, made with conf=ACCT, and its accounting service of that release."""
    dbd = Dbd(c, release).start()
    if before:
        before()
    c.start_ctld()
    for n in nodes:
        c.start_node(n)
    c.wait_idle(60, nodes=list(nodes))
    return dbd


def registered(c, client, timeout=60):
    """Wait until the service knows the cluster and its size."""
    ask = ["sacctmgr", "-nP", "list", "cluster", "format=TRES"]
    end = time.monotonic() + timeout * slcluster.patience()
    while "cpu=" not in c.run(client, ask).stdout:
        if time.monotonic() > end:
            return False
        time.sleep(.3)
    return True


def second(c, name, ctld, port=7817, **conf):
    """Another cluster beside c, on the same hosts, with other ports."""
    d = c.dir + "-" + name
    os.makedirs(d + "/munge")
    shutil.copy(c.path("munge", "key"), d + "/munge/key")
    os.chmod(d, 0o755)
    b = slcluster.Cluster(d)
    lines = "".join(f"NodeName=d{i} NodeAddr={slcluster.ADDR[h]} Port={port + i} CPUs=4 "
                    "RealMemory=1000\n" for i, h in ((1, "a"), (2, "b")))
    b.meta["nodes"] = {}
    b.create(ctld, node_lines=lines,
             part_lines="PartitionName=other Default=YES Nodes=d[1-2] MaxTime=INFINITE\n",
             conf={**slcluster.QUICK, "ClusterName": name, "SlurmctldPort": str(port),
                   "SlurmdPort": str(port + 1), "GresTypes": None, "DebugFlags": None, **conf})
    b.meta["nodes"] = {"d1": ctld, "d2": ctld}
    b.meta["hosts"] = {"d1": "a", "d2": "b"}
    b.meta["ns"] = c.meta["ns"]
    for release in os.listdir(b.path("etc")):
        gres = b.path("etc", release, "gres.conf")
        if os.path.exists(gres):
            os.unlink(gres)
    b.save()
    return b


def persist(c, user):
    """A connection to the accounting service that has said who it is; its code, None: refused."""
    v = slframe.NUMBER["24.11"]
    body = struct.pack(">H", v) + slframe.text(b"linux\0") + struct.pack(">HH", 1, 0)
    f = struct.pack(">H", PERSIST_INIT) + slframe.frame(c, v, PERSIST_INIT, body, user=user)[4:]
    s = slframe.connect(c, "a", PORT)
    s.sendall(slframe.text(f))
    head = s.recv(4)
    got = s.recv(struct.unpack(">I", head)[0]) if len(head) == 4 else b""
    return s, struct.unpack_from(">I", got[2 + 4 + struct.unpack_from(">I", got, 2)[0] + 2:])[0] if got else None
