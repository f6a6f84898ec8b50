name: quickstart-txn
description: Bank transfers under 2PC, 3PC and Paxos Commit. The coordinator is killed for 5 s between the votes and the decision. 2PC stays in doubt until it returns. The others decide without it, and pay for that with latency. Takes about a minute.
systems: [2pc, 3pc, paxoscommit]
nodes: 3
# With these links and disks, latency shows a protocol's message delays instead of the speed of this machine.
links:
  - [0ms, 10ms, 10ms]
  - [10ms, 0ms, 10ms]
  - [10ms, 10ms, 0ms]
disk: {kind: memory, sync: 500us}
duration: 16s
load: {arrivals: poisson, rate: 150}
# Every transaction writes on all three nodes, so it does not matter which one the fault hits.
workload: {name: bank, accounts: 3000, reads: 0, span: 3}
faults:
  - {at: 6s, for: 5s, fault: "at(voted, kill(coordinator))"}
