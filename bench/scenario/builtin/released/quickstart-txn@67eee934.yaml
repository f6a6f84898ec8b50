name: quickstart-txn
description: The scenario quickstart-txn as release 67eee934 defined it.
systems: [2pc, 3pc, paxoscommit]
nodes: 3
duration: 20s
load: {arrivals: poisson, rate: 300}
workload: {name: bank, accounts: 60, reads: 5%}
faults:
  - {at: 4s, for: 2s, fault: "at(voted, kill(coordinator))"}
  - {at: 9s, for: 2s, fault: kill(n2)}
  - {at: 14s, for: 3s, fault: partition(n1 | rest)}
