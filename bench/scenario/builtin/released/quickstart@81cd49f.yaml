name: quickstart
description: The scenario quickstart as release 81cd49f defined it.
systems: [single, etcdraft, hashiraft, paxos]
nodes: 3
duration: 20s
load: {arrivals: poisson, rate: 2000}
workload: {name: ycsb-a}
faults:
  - {at: 5s, for: 4s, fault: kill(leader)}
  - {at: 12s, for: 4s, fault: partition(leader | rest)}
