name: maelstrom
description: The scenario maelstrom as release ccfdddda defined it.
systems: [raft]
nodes: 3
duration: 40s
load: {arrivals: poisson, rate: 12, deadline: 1s, abandon: 3s, max_in_flight: 100}
workload: {name: register, keys: 5, cas: 50%}
probes: {rate: 3}
faults:
  - {at: 6s, for: 8s, fault: partition(leader | rest)}
  - {at: 24s, for: 8s, fault: pause(leader)}
