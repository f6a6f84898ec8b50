name: maelstrom
description: "Reads, writes and compare-and-swaps on Maelstrom lin-kv nodes. The leader is isolated while it gets only reads, then partitioned under writes, and then paused. The default of --maelstrom. Takes about 65 s per system."
# The load is light and the faults are long, because many nodes are scripts that log every message and
# have election timeouts of 2 to 4 s. Nothing crashes, because most nodes keep no state on disk.
systems: [raft] # --maelstrom replaces it
nodes: 3
duration: 58s
load: {arrivals: poisson, rate: 12, deadline: 1s, abandon: 3s, max_in_flight: 100}
workload: {name: register, keys: 5, cas: 50%}
probes: {rate: 3}
faults:
  - {at: 6s, for: 8s, fault: isolate(leader) + reads-only(leader)} # first, while the leader has no backlog; a write would hide most stale reads
  - {at: 24s, for: 8s, fault: partition(leader | rest)}
  - {at: 42s, for: 8s, fault: pause(leader)} # n/a for in-process systems in real time
