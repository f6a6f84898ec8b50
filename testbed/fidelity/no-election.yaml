name: no-election
description: The scorecard's other three-node faults, whose results hardly vary.
systems:
  - {system: etcd, args: [--pre-vote=true]} # the default since 3.5
  - ./stockraft.yaml
links: none
disk: {kind: memory} # concurrent trials would otherwise wait for each other's fsyncs
load: {arrivals: poisson, rate: 10}
workload: {name: ycsb-a, keys: 100}
probes: {rate: 10}
matrix:
  faults[0].fault:
    - crash(follower)
    - isolate(follower)
    - one-way(rest -> follower)
    - flaky(follower, 2s ± 1s)
    - delay(leader, 200ms)
    - loss(follower, 30%)
    - delay(follower, 200ms)
    - slow-sync(follower, 200ms)
    - stall(follower)
faults:
  - {at: 3s, for: 10s, fault: crash(leader), episodes: 3, recover: 20s, rest: 2s}
