name: quickstart-txn
description: The scenario quickstart-txn as release cb5e9d9f defined it.
systems:
  - 2pc
  - 3pc
  - paxoscommit
  - 2pc-raft
  - {system: 2pc-raft, parallel: true, label: 2pc-raft-par}
links: 10ms
disk: {kind: memory, sync: 500us}
warmup: 1s
duration: 10s
load: {arrivals: poisson, rate: 150, policy: owner}
workload: {name: bank, accounts: 3000, reads: 0, span: 3}
faults:
  - {at: 2s, for: 4s, fault: "at(voted, kill(coordinator))"}
