name: quickstart
description: Two Raft libraries and Multi-Paxos under leader faults. The leader is killed and later partitioned. Takes about a minute.
systems: [etcdraft, hashiraft, paxos]
nodes: 3
duration: 15s
restart_invalid: on # once, if a trial is invalid before its first fault
# Like an application's clients, these skip an unhealthy node and retry on another.
load: {arrivals: poisson, rate: 500, policy: round-robin + avoid + retry}
workload: {name: ycsb-a}
faults:
  - {at: 4s, for: 3s, fault: kill(leader)}
  - {at: 10s, for: 3s, fault: partition(leader | rest)}
