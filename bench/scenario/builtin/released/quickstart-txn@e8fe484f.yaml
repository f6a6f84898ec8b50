name: quickstart-txn
description: The scenario quickstart-txn as release e8fe484f defined it.
systems: [2pc, 3pc, paxoscommit]
nodes: 3
links:
  - [0ms, 10ms, 10ms]
  - [10ms, 0ms, 10ms]
  - [10ms, 10ms, 0ms]
disk: {kind: memory, sync: 500us}
duration: 16s
load: {arrivals: poisson, rate: 150}
workload: {name: bank, accounts: 3000, reads: 0, span: 3}
faults:
  - {at: 6s, for: 5s, fault: "at(voted, kill(coordinator))"}
