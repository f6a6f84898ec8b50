# An attempt that was aborted and then repeated must not count as a second outcome.
systems: [3pc]
nodes: 3
seed: 39
duration: 16s
probes: {rate: 2}
load: {rate: 13, abandon: 1.9s}
warmup: 0s
settle: 1m0s
time: virtual
workload: {name: append}
faults:
  - {at: 0s, for: 16s, fault: "crash-loop(leader, 430ms)"}
