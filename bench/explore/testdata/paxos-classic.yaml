# A leader that learns the value of a higher ballot must not answer its own client with the result.
systems: [paxos-classic]
nodes: 5
seed: 658951
duration: 5s
probes: {rate: 0}
load: {rate: 10, abandon: 1.5s}
warmup: 0s
settle: 1m0s
time: virtual
workload: {name: ycsb-e, keys: 8}
faults:
  - {at: 3.239s, for: 460ms, fault: "at(elected, isolate(n1))"}
