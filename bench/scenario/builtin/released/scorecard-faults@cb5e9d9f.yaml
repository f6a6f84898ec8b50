name: scorecard-faults
description: The scenario scorecard-faults as release cb5e9d9f defined it.
systems: [etcdraft, hashiraft, paxos]
time: virtual
matrix:
  faults[0].fault:
    - crash(leader)
    - crash(follower)
    - stop(leader)
    - isolate(leader)
    - isolate(follower)
    - one-way(rest -> leader)
    - one-way(rest -> follower)
    - flaky(follower, 2s ± 1s)
    - loss(leader, 30%)
    - delay(leader, 200ms)
    - slow-sync(leader, 200ms)
    - stall(leader)
load: {arrivals: poisson, rate: 10}
workload: {name: ycsb-a, keys: 100}
probes: {rate: 10}
faults:
  - {at: 5s, for: 10s, fault: crash(leader), episodes: 24, recover: 20s, rest: 2s}
