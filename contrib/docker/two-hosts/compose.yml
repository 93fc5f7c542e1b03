# SPDX-License-Identifier: Apache-2.0
# A cluster of two hosts, for docs/guides/two-pis.md.  slurm.conf beside this file has their
# addresses.  On the first host, and on the second:
#
#   docker compose -f contrib/docker/two-hosts/compose.yml --profile first up -d
#   docker compose -f contrib/docker/two-hosts/compose.yml --profile second up -d
#
# With two controllers and a witness on a third machine (the guide says how) the profile engine
# belongs to all three, and standby to the second host.
#
# The containers have the network of their host: jobs on both talk to each other by any port.
x-common: &common
  image: slurm-docker-cluster:25.05.3-dev
  restart: unless-stopped
  logging: { driver: local }    # rotated, which Docker's default is not
  network_mode: host
  # From .env beside this file.  Without it Open MPI also tries docker0, which has one address on both hosts, and hangs.
  environment: [OMPI_MCA_btl_tcp_if_include]
  # what jobs write is there, on the host where they run
  working_dir: /data
  volumes: ["munge:/etc/munge", ".:/etc/slurm:ro", "data:/data"]
services:
  slurmctld: &slurmctld
    <<: *common
    profiles: [first]
    command: [slurmctld]
    hostname: slurmctld
    volumes: ["munge:/etc/munge", ".:/etc/slurm:ro", "data:/data", "state:/var/lib/slurmd", "log:/var/log/slurm",
              "engine:/var/lib/sluice-engine"]
  slurmctld2:
    <<: *slurmctld
    profiles: [standby]
    hostname: slurmctld2
  engine:
    <<: *common
    profiles: [engine]
    # ENGINE=join: the first start in the place of a member that is lost
    command: [engine, "${ENGINE:-start}"]
    working_dir: /
    volumes: [".:/etc/slurm:ro", "../engine-keys:/keys:ro", "engine:/var/lib/sluice-engine"]
  c1:
    <<: *common
    profiles: [first]
    command: [slurmd, -N, c1]
    hostname: c1
  login:
    <<: *common
    profiles: [first]
    command: [login]
    hostname: login
  c2:
    <<: *common
    profiles: [second]
    command: [slurmd, -N, c2]
    hostname: c2
volumes: { munge: , data: , state: , log: , engine: }
