name: checkpoint
description: Snapshot frequency against throughput and recovery time. Takes about 13 minutes.
# 32 closed-loop sessions write 1 KiB values to 2,000 keys, so a snapshot is about 2 MB. The log and the
# snapshots share 4 MB/s of disk bandwidth. A follower is killed for 2 s. It then reads its snapshot and its
# log, and catches up from the other nodes. The time before that fault includes two of the rarest snapshots.
systems: [etcdraft, hashiraft, paxos]
repeat: 3
matrix:
  batch.snapshot_every: [250, 1000, 4000, 16000]
duration: 20s
warmup: 2s
disk: {kind: memory, sync: 1ms, bandwidth: 4MB}
load: {arrivals: closed, sessions: 32, policy: leader, deadline: 500ms}
workload: {name: ycsb-a, keys: 2000, reads: 0, value_size: 1KiB}
faults:
  - {at: 14s, for: 2s, fault: kill(follower)}
