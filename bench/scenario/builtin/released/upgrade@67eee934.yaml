name: upgrade
description: The scenario upgrade as release 67eee934 defined it.
systems:
  - {system: etcd, version: v3.6.7, upgrade-to: v3.7.4}
nodes: 3
warmup: 3s
links: none
load: {arrivals: poisson, rate: 200}
workload: {name: ycsb-a}
probes: {rate: 50, once: on}
faults:
  - {at: 4s, for: 40s, fault: "restart(rolling, graceful)", episodes: 1, recover: 20s, rest: 2s}
