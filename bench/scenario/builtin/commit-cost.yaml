name: commit-cost
description: Messages, fsyncs and delays per committed transaction. Transactions have 2 to 6 participants, and the results are compared with the textbook formulas. Runs in virtual time.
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
# One transaction runs at a time. Each of its accounts is on a different shard, and one of those shards
# coordinates. Heartbeats and snapshots are rare, so their cost is negligible. An fsync takes no time, so the
# latency consists of message delays. The first transactions may find locks still held by the preload and
# retry after a tenth of a heartbeat interval, which explains the maximum of 2 s.
duration: 200s
warmup: 1s
load: {arrivals: constant, rate: 20, policy: owner}
workload: {name: bank, accounts: 60, reads: 0, initial: 1000000}
disk: {kind: memory, sync: 0s}
timing: {heartbeat: 20s, election: 100s}
batch: {snapshot_every: 1000000, trailing: 1000}
probes: {rate: 0}
settle: 10m # replicated shards first elect their leaders, which takes up to 200 s per attempt
