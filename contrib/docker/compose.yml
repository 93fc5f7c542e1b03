# SPDX-License-Identifier: Apache-2.0
# A cluster of two nodes on one machine, without a database container:
#
#   docker compose -f contrib/docker/compose.yml up -d --build
#   docker compose -f contrib/docker/compose.yml exec login srun -N2 hostname
#
# The cluster's page is on http://localhost:9090.
x-common: &common
  build: { context: ../.., dockerfile: contrib/docker/Dockerfile }
  image: sluice:latest
  restart: unless-stopped
  logging: { driver: local }    # rotated, which Docker's default is not
  # the folder that all of them see: what jobs write is there
  working_dir: /data
  volumes:
    - munge:/etc/munge
    - ./etc:/etc/slurm:ro
    - data:/data
services:
  slurmctld:
    <<: *common
    command: [slurmctld]
    hostname: slurmctld
    ports: ["127.0.0.1:9090:9090"]
    volumes: [munge:/etc/munge, ./etc:/etc/slurm:ro, data:/data, state:/var/lib/slurmd, log:/var/log/slurm]
  c1:
    <<: *common
    command: [slurmd]
    hostname: c1
  c2:
    <<: *common
    command: [slurmd]
    hostname: c2
  login:
    <<: *common
    command: [login]
    hostname: login
volumes: { munge: , data: , state: , log: }
