name: scorecard-faults
description: The scenario scorecard-faults as release e8fe484f defined it.
systems: [etcdraft, hashiraft, paxos]
time: virtual
matrix:
  faults[0].fault: [crash(leader), isolate(leader), crash(follower), isolate(follower)]
load: {arrivals: poisson, rate: 10}
workload: {name: ycsb-a, keys: 100}
probes: {rate: 20}
faults:
  - {at: 5s, for: 30s, fault: crash(leader), episodes: 100, hold: 3s, recover: 20s, rest: 2s}
