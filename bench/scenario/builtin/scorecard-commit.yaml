name: scorecard-commit
description: The faults of nines scorecard for commit protocols. A node is crashed or isolated, at random times and between a coordinator's votes and its decision. 3PC violates atomicity. Runs in virtual time.
systems: [2pc, 3pc, paxoscommit]
time: virtual
matrix:
  # These systems have no leader, so both roles are random nodes. The fault rates of nines project need both.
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
  - {at: 10s, for: 30s, fault: crash(leader), episodes: 8, recover: 20s}
