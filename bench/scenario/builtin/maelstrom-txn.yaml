name: maelstrom-txn
description: "List-append transactions on Maelstrom nodes. Use it with --maelstrom and nodes for txn-list-append. It has the faults of the scenario maelstrom. Takes about 65 s per system."
# The load is light, because nodes that keep all data under one key retry every conflict.
systems: [raft] # --maelstrom replaces it
nodes: 3
duration: 58s
load: {arrivals: poisson, rate: 12, deadline: 1s, abandon: 3s, max_in_flight: 100}
workload: {name: append, micros: 4, max_writes_per_key: 16}
probes: {rate: 3}
faults:
  - {at: 6s, for: 8s, fault: isolate(leader) + reads-only(leader)} # first, while the leader has no backlog; a write would hide most stale reads
  - {at: 24s, for: 8s, fault: partition(leader | rest)}
  - {at: 42s, for: 8s, fault: pause(leader)} # n/a for in-process systems in real time
