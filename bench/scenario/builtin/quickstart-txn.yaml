name: quickstart-txn
description: Bank transfers under five commit protocols. The coordinator is killed for 4 s between the votes and the decision. 2PC stays in doubt until it returns, 3PC and Paxos Commit decide without it, and only replicated shards stay available. Each pays with latency. Takes about 90 seconds.
systems:
  - 2pc
  - 3pc
  - paxoscommit
  - 2pc-raft
  - {system: 2pc-raft, parallel: true, label: 2pc-raft-par}
# With these links and disks, latency shows a protocol's message delays instead of the speed of this machine.
links: 10ms
disk: {kind: memory, sync: 500us}
warmup: 1s
duration: 16s
load: {arrivals: poisson, rate: 150, policy: owner}
# Every transaction writes on all three shards, so it does not matter which one the fault hits.
workload: {name: bank, accounts: 3000, reads: 0, span: 3}
faults:
  # The first 6 s have enough requests for a p99.
  - {at: 6s, for: 4s, fault: "at(voted, kill(coordinator))"}
