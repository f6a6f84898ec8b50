name: scorecard-commit
description: The faults of nines scorecard for commit protocols. A node fails at random times, or between a coordinator's votes and its decision. 3PC violates atomicity. Runs in virtual time.
systems: [2pc, 3pc, paxoscommit]
time: virtual
matrix:
  # Where shards are not replicated, both roles are random nodes. The fault rates of nines project need both.
  faults[0].fault:
    - crash(leader)
    - crash(follower)
    - isolate(leader)
    - isolate(follower)
    - stall(leader)
    - stall(follower)
    - "at(voted, kill(coordinator))"
    - "at(voted, partition(coordinator | rest))"
load: {arrivals: poisson, rate: 20}
workload: {name: bank, accounts: 1000, reads: 0, initial: 1000000}
probes: {rate: 25}
faults:
  # At this rate, the p99 without faults and the recovery times need 10 s before each injection.
  - {at: 10s, for: 10s, fault: crash(leader), episodes: 12, recover: 20s, rest: 10s}
