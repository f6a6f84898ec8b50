name: scorecard-commit
description: The scenario scorecard-commit as release cb5e9d9f defined it.
systems: [2pc, 3pc, paxoscommit]
time: virtual
matrix:
  faults[0].fault:
    - crash(leader)
    - crash(follower)
    - isolate(leader)
    - isolate(follower)
    - stall(leader)
    - "at(voted, kill(coordinator))"
    - "at(voted, partition(coordinator | rest))"
load: {arrivals: poisson, rate: 20}
workload: {name: bank, accounts: 1000, reads: 0, initial: 1000000}
probes: {rate: 25}
faults:
  - {at: 5s, for: 10s, fault: crash(leader), episodes: 12, recover: 20s, rest: 2s}
