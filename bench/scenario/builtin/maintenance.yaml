name: maintenance
description: A careful rolling restart, and the replacement of a node. Takes under a minute for etcd. Choose another server with --systems.
systems: [etcd]
matrix:
  faults[0].fault:
    - restart(rolling, graceful, order=followers-first, switchover=auto)
    - replace(follower)
warmup: 3s
links: none
load: {arrivals: poisson, rate: 100, deadline: 500ms} # a starting server competes with the load for the CPUs
workload: {name: ycsb-a}
probes: {rate: 50, once: on}
faults:
  # With hold, the fault ends when the operation has finished, so for is only its timeout.
  - {at: 4s, for: 3m, hold: 1s, fault: replace(follower), episodes: 1, recover: 1m, rest: 1s}
