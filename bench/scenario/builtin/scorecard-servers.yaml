name: scorecard-servers
description: The faults of nines scorecard for real servers. The leader or a follower is crashed, stopped or partitioned. It has 36 trials per system, so use --jobs auto.
# As in failover-table, every injection gets a fresh cluster, and is healed 2 s after the other nodes accept
# writes again. Six are the fewest that give a 95% confidence interval.
systems: [etcd]
repeat: 6
matrix:
  faults[0].fault: [crash(leader), crash(follower), stop(leader), isolate(leader), isolate(follower), one-way(rest -> leader)]
links: none # no added latency, so packets bypass the relay in nines
load: {arrivals: constant, rate: 40, deadline: 500ms}
workload: {name: ycsb-a, keys: 20}
probes: {rate: 10, once: on}
faults:
  # The jitter spreads the faults over Patroni's 10 s loop, the longest cycle of the built-in servers.
  - {at: 8s, jitter: 10s, for: 70s, fault: crash(leader), episodes: 1, hold: 2s, recover: 60s, rest: 2s}
