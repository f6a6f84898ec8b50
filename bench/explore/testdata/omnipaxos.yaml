# A follower that needs no snapshot must tell the leader, whose acknowledgements were lost.
systems: [omnipaxos]
nodes: 5
seed: 78
duration: 16s
probes: {rate: 3}
load: {rate: 5, abandon: 1.6s}
warmup: 0s
settle: 1m0s
time: virtual
workload: {name: append}
batch: {snapshot_every: 40, trailing: 5}
faults:
  - {at: 13.967s, for: 1.6s, fault: one-way(n1 -> rest)}
