name: scorecard-degraded
description: More faults of nines scorecard for real servers. Their links and disks are slow or unreliable. It has 11 trials of 3 minutes per system, so use --jobs auto.
# A server may react to these faults late, so they have a fixed length.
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
    - loss(follower, 30%)
    - delay(follower, 300ms)
    - slow-sync(follower, 600ms)
    - stall(follower)
links: none
load: {arrivals: constant, rate: 40, deadline: 500ms}
workload: {name: ycsb-a, keys: 20}
probes: {rate: 10, once: on}
faults:
  - {at: 8s, for: 20s, fault: stall(leader), episodes: 6, recover: 60s, rest: 4s}
