description: A node of a sharded system is killed.
time: virtual
warmup: 1s
duration: 25s
load: {rate: 200, abandon: 5s}
workload: {name: bank, accounts: 60, reads: 0}
probes: {rate: 50, once: true}
matrix:
  faults[0].fault: [kill(n1)]
faults:
  - {at: 3s, jitter: 1s, for: 10s, fault: kill(n1)}
