name: power-loss
description: Lost writes and downtime when every node of a server loses power. Takes about 6 minutes.
# The machines go silent, and writes that were not fsynced are dropped. A process crash would do neither.
# Servers that are not installed are skipped.
systems:
  - etcd
  - {system: nats, version: v2.15.3}
  - {system: nats, label: nats-always, version: v2.15.3, sync: always}
  - redis
  - {system: redis, label: redis-everysec, append-only: everysec}
  - {system: redis, label: redis-always, append-only: always}
  - zookeeper
  # Each client is pinned to one node, as for the other systems. On the default route, new connections would slow the recovery.
  - {system: patroni, route: nodes}
nodes: 3
warmup: 8s # ZooKeeper stalls while its JVM warms up
links: none # no added latency, so packets bypass the relay in nines
load: {arrivals: poisson, rate: 100}
workload: {name: ycsb-a}
probes: {rate: 30, once: on}
faults:
  - {at: 6s, for: 2s, fault: host-down(all) + kill(all), episodes: 1, recover: 40s, rest: 2s}
