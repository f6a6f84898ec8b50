name: procedures
description: A careless and a careful rolling restart of five products at their defaults.
systems: [etcd, {system: patroni, route: nodes}, redis, mongodb, galera]
repeat: 3
matrix:
  faults[0].fault:
    - restart(rolling, graceful, order=leader-first, wait=process)
    - restart(rolling, graceful, order=followers-first, switchover=auto)
# The default timing is also etcd's default. The other systems have their own.
warmup: 2s
links: none
load: {arrivals: constant, rate: 40, deadline: 500ms}
workload: {name: ycsb-a, keys: 20}
probes: {rate: 10, once: on}
faults:
  - {at: 8s, for: 80s, hold: 2s, fault: restart(rolling), episodes: 1, recover: 30s, rest: 1s}
