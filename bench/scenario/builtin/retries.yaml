name: retries
description: Whether retries keep a system down after a short fault. Compares one attempt, plain retries, back-off and a budget, by load and by how long the leader is short of CPU time. Takes under a minute.
systems: [etcdraft]
time: virtual
nodes: 3
duration: 40s
# A node serves about 750 writes per second. The limit is that low so that the same scenario can overload real etcd
# without overloading the machine.
cpu: {limit: 0.06, model: go-tcp, per_request: 65us}
# The fault is shorter than the election timeout, so the leader keeps its role.
timing: {heartbeat: 500ms, election: 5s}
workload: {name: ycsb-a, reads: 0, keys: 100}
probes: {rate: 2}
load: {rate: 300, deadline: 1s}
settle: 2m # the leader has to work off its queue before the final reads
matrix:
  load.policy:
    - leader + retry(timeout=1s, to=same, writes=all, tries=1)
    - leader + retry(timeout=1s, to=same, writes=all, tries=4, budget=none, backoff=0s)
    - leader + retry(timeout=1s, to=same, writes=all, tries=4, budget=none, backoff=500ms)
    - leader + retry(timeout=1s, to=same, writes=all, tries=4, budget=10%, backoff=0s)
  load.rate: [150, 300, 450]
  faults[0].for: [1s, 2s, 4s]
faults:
  - {at: 5s, for: 4s, fault: "throttle(leader, 0.006)"}
