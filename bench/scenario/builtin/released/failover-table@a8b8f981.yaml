name: failover-table
description: Write downtime and lost writes of seven products at their defaults. They are etcd, ZooKeeper, NATS, Valkey, Patroni, MongoDB and Galera. It has 192 trials, so use --jobs auto.
# Every injection gets a fresh cluster, and is healed 2 s after the other nodes accept writes again. Six
# are the fewest that give a 95% confidence interval. The servers are those on the PATH.
systems:
  - etcd
  - zookeeper
  - nats
  - valkey
  # With route: nodes, each client is pinned to one node, as for the other systems.
  - {system: patroni, route: nodes}
  - {system: patroni, label: patroni-sync, replication: synchronous, route: nodes}
  - mongodb
  - galera
nodes: 3
repeat: 6
matrix:
  faults[0].fault: [crash(leader), host-down(leader), isolate(leader), transfer-leader(follower)]
timing: {heartbeat: 100ms, election: 1s} # etcd's defaults; the other systems ignore timing
warmup: 2s
links: none # no added latency, so packets bypass the relay in nines
load: {arrivals: constant, rate: 40, deadline: 500ms}
workload: {name: ycsb-a, keys: 20}
probes: {rate: 10, once: on}
faults:
  # The jitter spreads the faults over Patroni's 10 s loop, the longest cycle of any of the systems.
  - {at: 8s, jitter: 10s, for: 70s, fault: crash(leader), episodes: 1, hold: 2s, recover: 60s, rest: 2s}
