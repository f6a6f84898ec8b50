name: power-loss
description: The scenario power-loss as release cb5e9d9f defined it.
systems:
  - etcd
  - {system: nats, version: v2.15.3}
  - {system: nats, label: nats-always, version: v2.15.3, sync: always}
  - redis
  - {system: redis, label: redis-everysec, append-only: everysec}
  - {system: redis, label: redis-always, append-only: always}
  - zookeeper
  - {system: patroni, label: patroni-pinned, route: nodes}
nodes: 3
warmup: 8s
links: none
load: {arrivals: poisson, rate: 100}
workload: {name: ycsb-a}
probes: {rate: 30, once: on}
faults:
  - {at: 6s, for: 2s, fault: host-down(all) + kill(all), episodes: 1, recover: 40s, rest: 2s}
