name: degraded-leader
description: The eight products of failover-table with a leader that keeps running. Its disk stalls, its fsyncs are slow, it receives nothing, it loses packets, or it is short of CPU time. It has 90 trials of 3 minutes, so use --jobs auto.
# The systems and the load are those of failover-table. Each cell has six injections, in two clusters.
systems:
  - etcd
  - zookeeper
  - nats
  - valkey
  - {system: patroni, route: nodes}
  - {system: patroni, label: patroni-sync, replication: synchronous, route: nodes}
  - mongodb
  - galera
  - mysql
nodes: 3
repeat: 2
matrix:
  faults[0].fault:
    - stall(leader)
    - slow-sync(leader, 600ms) # longer than the deadline, so a write that waits for this fsync is late
    - one-way(rest -> leader)
    - loss(leader, 30%)
    - throttle(leader, 0.05)
timing: {heartbeat: 100ms, election: 1s} # etcd's defaults; the other systems ignore timing
warmup: 2s
links: none
load: {arrivals: constant, rate: 40, deadline: 500ms}
workload: {name: ycsb-a, keys: 20}
probes: {rate: 10, once: on}
faults:
  # A server may serve on at first and react later, so the length is fixed. It exceeds every downtime in failover-table.
  - {at: 8s, jitter: 10s, for: 45s, fault: stall(leader), episodes: 3, recover: 60s, rest: 4s}
