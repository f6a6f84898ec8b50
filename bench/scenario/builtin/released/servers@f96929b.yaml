name: servers
description: The scenario servers as release f96929b defined it.
systems:
  - etcd
  - redis
  - patroni
  - {system: patroni, label: patroni-sync, replication: synchronous}
nodes: 3
matrix:
  faults[0].fault: [crash(leader), isolate(leader), pause(leader), stop(leader)]
warmup: 3s
links: none
load: {arrivals: poisson, rate: 100}
workload: {name: ycsb-a}
probes: {rate: 25, once: on}
faults:
  - {at: 4s, for: 70s, fault: crash(leader), episodes: 1, hold: 5s, recover: 40s, rest: 2s}
