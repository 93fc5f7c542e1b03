#!/usr/bin/env python3
# SPDX-License-Identifier: Apache-2.0
"""docs/guides/two-pis.md under real Docker engines: the image is built, and each compose file gives a cluster that
outlasts restarts and power cuts.  SLUICE_IMAGE=FILE takes an image that `docker save` has written."""
import json
import os
import re
import shutil
import sys
from collections.abc import Callable

sys.path.insert(0, os.path.join(os.path.dirname(os.path.realpath(__file__)),
                                "..", "lib"))
import slcluster  # noqa: E402
from sldocker import IMAGE, SYSTEM, Machine, Site  # noqa: E402
from sltest import Result, like, main, ok, same, skip, slurp, wait_for  # noqa: E402

# own
# once
# long
# limit 5400

ONE = "docker compose -f contrib/docker/compose.yml"
TWO = "docker compose -f contrib/docker/two-hosts/compose.yml"
OWN = "docker compose -f own/compose.yml"
FIRST, SECOND, WITNESS = "192.168.4.160", "192.168.4.164", "192.168.4.170"
RANKS = "from mpi4py import MPI; c = MPI.COMM_WORLD; print('rank', c.rank, 'on', MPI.Get_processor_name(), 'sum', c.allreduce(c.rank))"


def well(machine: Machine, text: str, name: str = "", timeout: float = 180) -> Result:
    """What follows makes no sense without it."""
    said = machine.sh(text, timeout)
    if not ok(said.rc == 0, name or f"{machine.name}: {text}", f"exit {said.rc}", said.out[-1500:], said.err[-3000:]):
        raise RuntimeError("given up")
    return said


def edit(machine: Machine, name: str, change: Callable[[str], str]) -> None:
    text = change(slurp(machine.path(name)))
    with open(machine.path(name), "w") as f:
        f.write(text)


class User:
    """Somebody in a container of a cluster."""

    def __init__(self, machine: Machine, compose: str, service: str = "login") -> None:
        self.machine, self.prefix = machine, f"{compose} exec -T {service} "

    def run(self, command: str) -> Result:
        return self.machine.sh(self.prefix + command)

    def sees(self, command: str, want: list[str], name: str, seconds: float = 60) -> bool:
        """Sooner or later the command prints these lines, in any order."""
        wait_for(lambda: sorted(self.run(command).out.splitlines()) == want, seconds, step=1)
        said = self.run(command)
        return same(sorted(said.out.splitlines()), want, name, said)

    def sees_idle(self, nodes: list[str], name: str, seconds: float = 60) -> bool:
        return self.sees("sinfo -hN -o '%N %T'", [f"{node} idle" for node in nodes], name, seconds)

    def submit(self, options: str) -> str:
        said = self.run(f"sbatch --parsable {options}")
        if said.rc:
            raise RuntimeError(str(said))
        return said.out.strip()

    def sees_job(self, job: str, state: str, name: str, seconds: float = 60) -> bool:
        return self.sees(f"sacct -nXP -j {job} -o State", [state], name, seconds)


def image(site: Site) -> None:
    """Step 1, up to the file that the second Pi gets."""
    if os.environ.get("SLUICE_IMAGE"):
        shutil.copy(os.environ["SLUICE_IMAGE"], f"{site.dir}/shared/image.tar")
        return skip("docker build", "SLUICE_IMAGE is set")
    builder = site.machine("builder")
    well(builder, "docker import /debian.tar debian:trixie-slim")
    well(builder, f"docker build --network host -f contrib/docker/Dockerfile -t {IMAGE} .", timeout=3000)
    well(builder, f"docker save {IMAGE} > /shared/image.tar", timeout=600)
    builder.power_cut()


def one_machine(pi: Machine) -> None:
    user = User(pi, ONE)
    well(pi, f"docker tag {IMAGE} sluice:latest && {ONE} up -d")
    user.sees_idle(["c1", "c2"], "one machine: both nodes are idle")
    user.sees("srun -N2 hostname", ["c1", "c2"], "srun runs on both")
    user.sees("sh -c 'ps ax -o stat= | grep -c Z'", ["0"], "and leaves no zombie in the container login", 5)
    page = pi.sh("""bash -c 'exec 3<>/dev/tcp/127.0.0.1/9090; printf "GET / HTTP/1.0\\r\\nAccept: text/html\\r\\n\\r\\n" >&3; cat <&3'""")
    like(page.out, r"\AHTTP/1\.\d 200 (?s:.*)<html", "the page is on localhost:9090")
    held, running = user.submit("-H --wrap true"), user.submit("--wrap 'test $SLURM_RESTART_COUNT || sleep 900'")
    user.sees_job(running, "RUNNING", "sacct knows a job, without a database")
    well(pi, f"{ONE} down && {ONE} up -d")
    user.sees(f"squeue -h -j {held} -o %r", ["JobHeldUser"], "a waiting job is there in new containers")
    user.sees_job(running, "COMPLETED", "the job that ran has run again", 240)
    user.sees("srun -N2 hostname", ["c1", "c2"], "both nodes are found at their new addresses")
    well(pi, f"{ONE} down -v")


def two_hosts(pi1: Machine, pi2: Machine) -> None:
    user = User(pi1, TWO)
    for pi, profile in ((pi1, "first"), (pi2, "second")):
        well(pi, "echo OMPI_MCA_btl_tcp_if_include=192.168.4.0/24 >> contrib/docker/two-hosts/.env")
        well(pi, f"{TWO} --profile {profile} up -d")
    user.sees_idle(["c1", "c2"], "two hosts: both nodes are idle")
    user.sees("srun -N2 hostname", ["c1", "c2"], "srun runs on both")
    user.sees(f'srun -N2 -t1 --mpi=pmix python3 -c "{RANKS}"', ["rank 0 on c1 sum 1", "rank 1 on c2 sum 1"], "MPI works between them", 5)
    job = user.submit("-w c2 --wrap 'until test -e go; do sleep 1; done'")
    user.sees_job(job, "RUNNING", "a job runs on the second")
    pi1.power_cut()
    well(pi2, f"{TWO} exec -T c2 touch go")
    pi1.boot()
    user.sees_job(job, "COMPLETED", "it has ended while the first had no power, and is accounted", 120)
    user.sees_idle(["c1", "c2"], "both nodes serve again by themselves")
    job = user.submit("-w c2 --wrap 'test $SLURM_RESTART_COUNT || sleep 900'")
    user.sees_job(job, "RUNNING", "another one runs there")
    pi2.power_cut()
    pi2.boot()
    user.sees_job(job, "COMPLETED", "it runs again after a power cut of the second", 300)


def with_witness(pi1: Machine, pi2: Machine, witness: Machine) -> None:
    """On top of two_hosts(), whose queue is kept."""
    user, other = User(pi1, TWO), User(pi2, TWO, "c2")
    held = user.submit("-H --wrap true")
    for machine in (pi1, pi2, witness):
        edit(machine, "contrib/docker/two-hosts/slurm.conf",
             lambda text: re.sub(r"^#(?=\w+=)", "", re.sub(r"^SlurmctldParameters=.*\n", "", text, flags=re.M), flags=re.M))
    well(pi1, "cd contrib/docker && SLUICE_ENGINE_CONF=two-hosts/engine.conf ../sluice-engine keys first second witness && cp -a engine-keys /shared")
    for machine in (pi2, witness):
        well(machine, "cp -a /shared/engine-keys contrib/docker")
    for machine in (pi1, pi2, witness):
        well(machine, f"{TWO} --profile engine up -d")
    well(pi1, f"{TWO} stop slurmctld && {TWO} run -T --rm slurmctld slurmctld --found")
    well(pi1, f"{TWO} --profile first up -d")
    well(pi2, f"{TWO} --profile second --profile standby up -d")
    user.sees("sh -c 'scontrol ping | grep -c \"is UP\"'", ["2"], "with a witness: both controllers are UP")
    ok(wait_for(lambda: len(re.findall(r"entry [1-9]", User(pi2, TWO, "slurmctld2").run("slurmctld --members").out)) == 2, 60, step=1),
       "the second has its copy", User(pi2, TWO, "slurmctld2").run("slurmctld --members"))
    late = user.submit("-H -w c2 --wrap true")
    pi1.power_cut()
    other.sees("squeue -h -o %i", sorted([held, late]), "the second goes on with the queue when the first has no power")
    other.run(f"scontrol release {late}")
    other.sees_job(late, "COMPLETED", "it starts a job, and keeps the accounts")
    pi1.boot()
    user.sees_job(late, "COMPLETED", "the first is back, and knows of that", 120)
    user.sees("srun -N2 hostname", ["c1", "c2"], "srun runs on both")
    for machine in (pi1, pi2, witness):
        well(machine, f"{TWO} --profile first --profile second --profile standby --profile engine down -v")


def own_file(pi: Machine, host: str, slurmdbd: bool) -> None:
    """A site's own compose file for one of the two hosts of slcluster.  Controller and accounts are in Docker's network, behind
    published ports; all others have the network of their host, and no name of a node is known to any."""
    def service(name: str, *command: str, **more: object) -> dict:
        return {name: {"image": IMAGE, "command": command, "hostname": name, "restart": "unless-stopped", "working_dir": "/shared",
                       "volumes": ["./etc:/etc/slurm:ro", "/shared:/shared", *more.pop("volumes", [])], **more}}
    outside = {"network_mode": "host", "extra_hosts": [f"{name}:{FIRST}" for name in ("slurmctld", "slurmdbd")],
               "environment": [f"OMPI_MCA_{layer}_tcp_if_include=eth0" for layer in ("btl", "oob")]}
    services = {}
    for node in (node for node, (where, _) in slcluster.NODES.items() if where == host):
        services |= service(node, "slurmd", "-N", node, **outside)
    if host == "a":
        services |= service("login", "login", **outside)
        services |= service("slurmctld", "slurmctld", ports=["6817:6817"], volumes=["state:/var/lib/slurmd"])
        services |= service("slurmdbd", "slurmdbd", ports=["6819:6819"]) if slurmdbd else {}
    conf = slcluster.CONF | {"AuthInfo": None, "StateSaveLocation": "/var/lib/slurmd", "SlurmdSpoolDir": "/var/spool/slurmd",
                             "AccountingStorageType": "accounting_storage/slurmdbd", "AccountingStorageHost": FIRST}
    keys = "".join(f"{key}={value}\n" for key, value in conf.items() if value).replace("{dir}/run", "/run/slurmd").replace("{dir}/log", "/var/log/slurm")
    os.makedirs(pi.path("own/etc"), exist_ok=True)
    for name, text in (("compose.yml", json.dumps({"services": services, "volumes": {"state": None}})),
                       ("etc/slurm.conf", keys + slcluster.NODE_LINES + slcluster.PART_LINES), ("etc/gres.conf", slcluster.GRES),
                       ("etc/cgroup.conf", slcluster.CGROUP.format(plugin="CgroupPlugin=cgroup/v1")),
                       ("etc/slurmdbd.conf", "DbdHost=slurmdbd\nSlurmUser=slurm\nPidFile=/run/slurmdbd/slurmdbd.pid\n"
                        "StorageType=accounting_storage/mysql\nStorageHost=mysql\nStorageUser=slurm\nStoragePass=secret\n")):
        edit(pi, f"own/{name}", lambda _: text)
    os.chown(pi.path("own/etc/slurmdbd.conf"), 990, 990)
    os.chmod(pi.path("own/etc/slurmdbd.conf"), 0o600)


def own_files(pi1: Machine, pi2: Machine) -> None:
    user, nodes = User(pi1, OWN), sorted(slcluster.NODES)
    ranks = [f"rank {n} on c{n + 1} sum 6" for n in range(4)]
    for pi, host in ((pi1, "a"), (pi2, "b")):
        own_file(pi, host, True)
        well(pi, f"{OWN} up -d")
    user.sees_idle(nodes, "a site's own files: six nodes are idle")
    user.sees("srun -p normal -N4 hostname", nodes[:4], "srun runs on four")
    user.sees("srun -N2 --gres=qpu:1 hostname", nodes[4:], "and on both QPUs")
    edit(pi1, "own/ranks.py", lambda _: RANKS)
    well(pi1, "cp own/ranks.py /shared")
    user.sees("srun -p normal -N4 -t1 --mpi=pmix python3 ranks.py", ranks, "MPI by srun", 5)
    job = user.submit("-p normal -N4 -n4 -o mpi.out --wrap 'scontrol show hostnames > hostfile; "
                      "mpirun --allow-run-as-root --hostfile hostfile -np 4 python3 ranks.py'")
    user.sees_job(job, "COMPLETED", "a job with mpirun and a hostfile", 120)
    user.sees("cat mpi.out", ranks, "its ranks have found each other", 5)
    same(user.run("python3 -m venv --without-pip pyenv").rc, 0, "the image makes environments of Python")
    user.run("sh -c 'srun -p normal -w c3 sleep 900 > srun.out 2>&1; echo ended >> srun.out' > /dev/null 2>&1 &")
    user.sees("squeue -hs -o %N", ["c3"], "an srun runs on c3")
    well(pi2, f"{OWN} restart c3")
    user.sees("tail -n1 srun.out", ["ended"], "it ends when that container is restarted")
    well(pi1, f"{OWN} down")
    own_file(pi1, "a", False)
    well(pi1, f"{OWN} up -d")
    user.sees_idle(nodes, "without the service slurmdbd: six nodes are idle")
    job = user.submit("--gres=qpu:1 -w q2 --wrap true")
    well(pi1, f"{OWN} exec -T slurmctld slurmctld --keep-accounts && {OWN} restart slurmctld")      # no name service is there
    user.sees_job(job, "COMPLETED", "and sacct works", 120)


def guide() -> None:
    if not os.path.isdir(SYSTEM):
        return skip("Docker", "setup-stock --long has not run")
    with Site() as site:
        image(site)
        pi1, pi2, witness = (site.machine(*machine) for machine in (("pi1", FIRST), ("pi2", SECOND), ("nas", WITNESS)))
        for machine in (pi1, pi2, witness):
            well(machine, "docker load < /shared/image.tar", timeout=600)
        one_machine(pi1)
        two_hosts(pi1, pi2)
        with_witness(pi1, pi2, witness)
        own_files(pi1, pi2)


main(guide)
