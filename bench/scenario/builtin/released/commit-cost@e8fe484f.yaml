name: commit-cost
description: The scenario commit-cost as release e8fe484f defined it.
systems:
  - 2pc
  - {system: 2pc, label: 2pc-presume-abort, presume: abort}
  - 3pc
  - {system: paxoscommit, label: paxoscommit-f0, f: 0}
  - {system: paxoscommit, label: paxoscommit-f1, f: 1}
  - {system: paxoscommit, label: paxoscommit-f2, f: 2}
nodes: 6
time: virtual
matrix:
  workload.span: [2, 3, 4, 5, 6]
duration: 200s
warmup: 1s
load: {arrivals: constant, rate: 20, policy: owner}
workload: {name: bank, accounts: 60, reads: 0, initial: 1000000}
disk: {kind: memory, sync: 0s}
timing: {heartbeat: 20s, election: 100s}
batch: {snapshot_every: 1000000, trailing: 1000}
probes: {rate: 0}
settle: 120s
