name: leases
description: How long a lease should be. An application elects its leader through etcd or ZooKeeper, while that holder or the servers' leader crashes or is paused. Takes about 8 minutes.
# Servers that are not installed are skipped.
systems: [etcd, zookeeper]
nodes: 3
matrix:
  workload.lease: [5s, 15s]
links: none # no added latency, so packets bypass the relay in nines
timing: {heartbeat: 100ms, election: 1s} # etcd's defaults
warmup: 3s
duration: 105s
workload: {name: leader-election}
load: {arrivals: constant, rate: 50, deadline: 250ms}
probes: {rate: 10}
faults:
  - {at: 5s, for: 20s, fault: crash(holder)}
  - {at: 30s, for: 8s, fault: pause(holder)} # longer than one lease, and shorter than two thirds of the other
  - {at: 45s, for: 8s, fault: crash(leader)}
  - {at: 65s, for: 15s, fault: pause(leader)}
