name: planned
description: The scenario planned as release 67eee934 defined it.
systems: [etcd]
nodes: 3
matrix:
  faults[0].fault: [crash(leader), stop(leader), transfer-leader(follower), "restart(rolling, graceful)"]
warmup: 3s
links: none
load: {arrivals: poisson, rate: 200}
workload: {name: ycsb-a}
probes: {rate: 50, once: on}
faults:
  - {at: 4s, for: 15s, fault: crash(leader), episodes: 1, recover: 20s, rest: 2s}
