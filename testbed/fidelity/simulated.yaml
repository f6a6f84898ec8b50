name: simulated
description: The faults of the other scenarios in this directory, simulated as in the scorecard.
systems: [{system: etcdraft, async: false}, hashiraft]
time: virtual
transport: tcp
load: {arrivals: poisson, rate: 10}
workload: {name: ycsb-a, keys: 100}
probes: {rate: 10}
matrix:
  faults[0].fault:
    - crash(leader)
    - stop(leader)
    - isolate(leader)
    - one-way(rest -> leader)
    - slow-sync(leader, 200ms)
    - stall(leader)
    - loss(leader, 10%)
    - loss(leader, 30%)
    - delay(leader, 200ms)
    - crash(follower)
    - isolate(follower)
    - one-way(rest -> follower)
    - flaky(follower, 2s ± 1s)
    - loss(follower, 30%)
    - delay(follower, 200ms)
    - slow-sync(follower, 200ms)
    - stall(follower)
faults:
  - {at: 5s, for: 10s, fault: crash(leader), episodes: 48, recover: 20s, rest: 2s}
