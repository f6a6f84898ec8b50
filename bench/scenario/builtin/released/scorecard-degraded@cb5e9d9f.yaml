name: scorecard-degraded
description: The scenario scorecard-degraded as release cb5e9d9f defined it.
systems: [etcd]
matrix:
  faults[0].fault:
    - partition(leader | follower)
    - one-way(rest -> follower)
    - flaky(follower, 2s ± 1s)
    - loss(leader, 30%)
    - delay(leader, 300ms)
    - slow-sync(leader, 600ms)
    - stall(leader)
links: none
load: {arrivals: constant, rate: 40, deadline: 500ms}
workload: {name: ycsb-a, keys: 20}
probes: {rate: 10, once: on}
faults:
  - {at: 8s, for: 20s, fault: stall(leader), episodes: 6, recover: 60s, rest: 4s}
