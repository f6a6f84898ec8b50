name: loss
description: Packet loss at the leader, which varies so much that it needs more injections than the other faults.
systems:
  - {system: etcd, args: [--pre-vote=true]} # the default since 3.5
  - ./stockraft.yaml
links: none
disk: {kind: memory} # concurrent trials would otherwise wait for each other's fsyncs
load: {arrivals: poisson, rate: 10}
workload: {name: ycsb-a, keys: 100}
probes: {rate: 10}
repeat: 3
matrix:
  faults[0].fault:
    - loss(leader, 10%)
    - loss(leader, 30%)
faults:
  - {at: 3s, for: 10s, fault: crash(leader), episodes: 6, recover: 20s, rest: 2s}
