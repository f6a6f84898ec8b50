name: quickstart
description: The scenario quickstart as release ccfdddda defined it.
systems: [single, etcdraft, hashiraft, paxos]
nodes: 3
duration: 11s
restart_invalid: on
load: {arrivals: poisson, rate: 2000, policy: round-robin + avoid + retry}
workload: {name: ycsb-a}
faults:
  - {at: 4s, for: 3s, fault: kill(leader)}
  - {at: 7500ms, for: 3s, fault: partition(leader | rest)}
