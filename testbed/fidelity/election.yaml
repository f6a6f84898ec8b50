name: election
description: The scorecard's faults that may cause an election, with its load, on the real counterparts of etcdraft and hashiraft.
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
    - crash(leader)
    - stop(leader)
    - isolate(leader)
    - one-way(rest -> leader)
    - slow-sync(leader, 200ms)
    - stall(leader)
faults:
  - {at: 3s, for: 10s, fault: crash(leader), episodes: 6, recover: 20s, rest: 2s}
