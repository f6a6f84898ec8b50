# An attempt that was aborted and then repeated must not count as a second outcome.
systems: [2pc]
nodes: 3
seed: 611594
duration: 10s
probes: {rate: 1}
load: {rate: 63, abandon: 1.3s}
warmup: 0s
settle: 1m0s
time: virtual
workload: {name: bank, accounts: 8}
faults:
  - {at: 0s, for: 10s, fault: "delay(rest -> leader, 10ms ± 3ms)"}
  - {at: 9.625s, for: 12ms, fault: "crash-loop(n2, 4ms)"}
