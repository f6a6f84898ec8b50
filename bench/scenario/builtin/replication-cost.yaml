name: replication-cost
description: Messages, bytes and fsyncs per read and per write. It runs at a low rate, and at a high rate that allows batching. Runs in virtual time.
systems: [etcdraft, hashiraft, paxos]
time: virtual
matrix:
  workload.reads: [0, 1]
  load.rate: [20, 5000]
# Requests go to the leader, so nothing is forwarded. Heartbeats and snapshots are so rare that their cost is
# negligible.
duration: 20s
warmup: 1s
load: {arrivals: constant, policy: leader}
workload: {name: ycsb-a, keys: 100}
timing: {heartbeat: 20s, election: 100s}
batch: {snapshot_every: 1000000}
probes: {rate: 0}
settle: 300s
