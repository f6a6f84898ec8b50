name: cloudflare-2020
description: The scenario cloudflare-2020 as release f96929b defined it.
family: literature
systems:
  - {system: etcdraft, label: etcd-3.4, prevote: false}
  - {system: etcdraft, label: etcd-3.5}
  - {system: etcdraft, label: raft, prevote: false, checkquorum: false}
  - paxos
nodes: 3
time: virtual
load: {arrivals: constant, rate: 50, abandon: 2s}
workload: {name: ycsb-a, keys: 100, value_size: 8}
probes: {rate: 10}
faults:
  - {at: 5s, for: 6m, fault: chained(follower), episodes: 4, recover: 15s, rest: 1s}
reported:
  - {source: Howard and Abraham (2020) on Cloudflare's outage, system: etcd-3.4, outcome: no stable leader for six hours}
