name: scorecard-partial
description: The partial partitions of nines scorecard, which need five nodes. Only one follower still reaches a majority. Runs in virtual time.
systems: [etcdraft, hashiraft, paxos]
nodes: 5
time: virtual
matrix:
  faults[0].fault:
    - quorum-loss(follower)
    - constrained(follower, 0.5T)
load: {arrivals: poisson, rate: 10}
workload: {name: ycsb-a, keys: 100}
probes: {rate: 10}
faults:
  - {at: 5s, for: 10s, fault: quorum-loss(follower), episodes: 24, recover: 20s, rest: 2s}
