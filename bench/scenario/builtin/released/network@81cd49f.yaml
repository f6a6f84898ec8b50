name: network
description: The scenario network as release 81cd49f defined it.
systems: [etcdraft, hashiraft, paxos]
nodes: 5
links: lan
duration: 137s
load: {arrivals: poisson, rate: 500}
workload: {name: ycsb-a}
faults:
  - {at: 5s, for: 4s, fault: isolate(lagging)}
  - {at: 13s, for: 4s, fault: partition(leader | rest)}
  - {at: 21s, for: 4s, fault: one-way(leader -> rest)}
  - {at: 29s, for: 4s, fault: bridge(follower)}
  - {at: 37s, for: 4s, fault: ring()}
  - {at: 45s, for: 4s, fault: quorum-loss(follower)}
  - {at: 53s, for: 4s, fault: "constrained(follower, 250ms)"}
  - {at: 61s, for: 4s, fault: chained(follower)}
  - {at: 69s, for: 4s, fault: "delay(leader -> rest, 50ms ± 10ms)"}
  - {at: 77s, for: 4s, fault: "loss(all, 10%)"}
  - {at: 85s, for: 4s, fault: "duplicate(all, 10%) + reorder(all, 20%, 10ms)"}
  - {at: 93s, for: 4s, fault: "rate(leader -> rest, 100kB/s)"}
  - {at: 101s, for: 4s, fault: "flaky(leader, 500ms ± 300ms)"}
  - {at: 109s, for: 4s, fault: "swizzle(all, 200ms)"}
  - {at: 117s, for: 4s, fault: "reset(leader, 500ms)"}
  - {at: 125s, for: 4s, fault: "reorder(leader -> rest, 50%, 50ms)"}
