name: failover
description: The scenario failover as release 81cd49f defined it.
systems: [etcdraft, hashiraft, paxos]
nodes: 3
matrix:
  faults[0].fault:
    - kill(leader)
    - isolate(leader)
    - one-way(leader -> rest)
    - kill(follower)
    - slow-sync(leader, 20ms)
    - loss(leader, 20%)
  faults[0].for: [3s, 6s]
load: {arrivals: poisson, rate: 500}
workload: {name: ycsb-a}
faults:
  - {at: 3s, for: 3s, fault: kill(leader), episodes: 6, recover: 10s, rest: 1s}
