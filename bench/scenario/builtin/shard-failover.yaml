name: shard-failover
description: Downtime and lost writes of each shard of a Redis Cluster. A primary crashes, fails over as planned, or crashes while its slots move. Takes about 1 minute.
# The default node timeout of 15 s would make each crash take about 20 s. For Valkey, add --systems valkey-cluster.
systems:
  - {system: redis-cluster, node-timeout: 3s}
matrix:
  faults[0].fault:
    - crash(leader(s2))
    - transfer-leader(follower(s2))
    - move-slots(s2, s3) + crash(leader(s2))
warmup: 2s
load: {arrivals: constant, rate: 200, deadline: 500ms}
workload: {name: ycsb-a, keys: 1000}
probes: {rate: 20, once: on}
faults:
  - {at: 4s, for: 10s, fault: crash(leader(s2)), episodes: 1, recover: 30s, rest: 1s}
