name: scorecard-servers
description: The scenario scorecard-servers as release e8fe484f defined it.
systems: [etcd]
repeat: 6
matrix:
  faults[0].fault: [crash(leader), isolate(leader), crash(follower), isolate(follower)]
links: none
load: {arrivals: constant, rate: 40, deadline: 500ms}
workload: {name: ycsb-a, keys: 20}
probes: {rate: 10, once: on}
faults:
  - {at: 8s, jitter: 10s, for: 70s, fault: crash(leader), episodes: 1, hold: 2s, recover: 60s, rest: 2s}
