name: scorecard-commit
description: The scenario scorecard-commit as release e8fe484f defined it.
systems: [2pc, 3pc, paxoscommit]
time: virtual
matrix:
  faults[0].fault:
    - crash(leader)
    - isolate(leader)
    - crash(follower)
    - isolate(follower)
    - "at(voted, kill(coordinator))"
    - "at(voted, partition(coordinator | rest))"
load: {arrivals: poisson, rate: 20}
workload: {name: bank, accounts: 1000, reads: 0, initial: 1000000}
probes: {rate: 25}
faults:
  - {at: 10s, for: 30s, fault: crash(leader), episodes: 8, recover: 20s, rest: 10s}
