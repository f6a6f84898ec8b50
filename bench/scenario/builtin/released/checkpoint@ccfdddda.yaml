name: checkpoint
description: The scenario checkpoint as release ccfdddda defined it.
systems: [etcdraft, hashiraft, paxos]
repeat: 3
matrix:
  batch.snapshot_every: [250, 1000, 4000, 16000]
duration: 14s
warmup: 2s
disk: {kind: memory, sync: 1ms, bandwidth: 4MB}
load: {arrivals: closed, sessions: 32, policy: leader, deadline: 500ms}
workload: {name: ycsb-a, keys: 2000, reads: 0, value_size: 1KiB}
faults:
  - {at: 8s, for: 2s, fault: kill(follower)}
