name: replication-cost
description: The scenario replication-cost as release ccfdddda defined it.
systems: [etcdraft, hashiraft, paxos]
time: virtual
matrix:
  workload.reads: [0, 1]
  load.rate: [20, 5000]
duration: 10s
warmup: 1s
load: {arrivals: constant, policy: leader}
workload: {name: ycsb-a, keys: 100}
timing: {heartbeat: 20s, election: 100s}
batch: {snapshot_every: 1000000}
probes: {rate: 0}
settle: 300s
