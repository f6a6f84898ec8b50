name: 3-region
description: Two Raft libraries across three regions, with the leader isolated. The round trips between regions are 32, 75 and 113 ms. Takes about 50 s per system.
systems: [etcdraft, hashiraft]
nodes: 3
links: 3-region
timing: {heartbeat: 300ms, election: 3s}
duration: 40s
load: {arrivals: poisson, rate: 500, deadline: 1s}
workload: {name: ycsb-b}
faults:
  - {at: 10s, for: 15s, fault: isolate(leader)}
