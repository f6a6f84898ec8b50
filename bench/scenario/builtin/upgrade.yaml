name: upgrade
description: A rolling upgrade of etcd to the next minor version, under load. Takes about a minute, plus about two if the versions must be built first.
# Each node restarts with the version in upgrade-to.
systems:
  - {system: etcd, version: v3.6.7, upgrade-to: v3.7.4}
nodes: 3
warmup: 3s
links: none
load: {arrivals: poisson, rate: 200}
workload: {name: ycsb-a}
probes: {rate: 50, once: on}
faults:
  - {at: 4s, for: 1m, hold: 1s, fault: "restart(rolling, graceful, upgrade, order=followers-first, switchover)", episodes: 1, recover: 20s, rest: 2s}
