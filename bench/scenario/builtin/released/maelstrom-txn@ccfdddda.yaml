name: maelstrom-txn
description: The scenario maelstrom-txn as release ccfdddda defined it.
systems: [raft]
nodes: 3
duration: 40s
load: {arrivals: poisson, rate: 12, deadline: 1s, abandon: 3s, max_in_flight: 100}
workload: {name: append, micros: 4, max_writes_per_key: 16}
probes: {rate: 3}
faults:
  - {at: 6s, for: 8s, fault: partition(leader | rest)}
  - {at: 24s, for: 8s, fault: pause(leader)}
