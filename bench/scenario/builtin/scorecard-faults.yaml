name: scorecard-faults
description: The faults of nines scorecard for consensus protocols. They are crashes, partitions, and slow or unreliable links and disks. Runs in virtual time.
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
    - loss(follower, 30%)
    - delay(follower, 200ms)
    - slow-sync(follower, 200ms)
    - stall(follower)
load: {arrivals: poisson, rate: 10}
workload: {name: ycsb-a, keys: 100}
probes: {rate: 10}
faults:
  - {at: 5s, for: 10s, fault: crash(leader), episodes: 24, recover: 20s, rest: 2s}
