name: planned
description: Planned maintenance of etcd, compared with a crash. It covers a graceful shutdown of the leader, a leadership transfer and a rolling restart. Takes about 2 minutes.
systems: [etcd]
nodes: 3
matrix:
  faults[0].fault: [crash(leader), stop(leader), transfer-leader(follower), "restart(rolling, graceful, order=followers-first)"]
warmup: 3s
links: none
load: {arrivals: poisson, rate: 200}
workload: {name: ycsb-a}
probes: {rate: 50, once: on}
faults:
  - {at: 4s, for: 15s, fault: crash(leader), episodes: 1, recover: 20s, rest: 2s}
