description: A node of a consensus protocol without a leader is killed.
time: virtual
warmup: 1s
duration: 35s
load: {rate: 20, deadline: 2s, abandon: 5s} # concurrent proposals preempt each other and back off
probes: {rate: 10, once: true}
matrix:
  faults[0].fault: [kill(n1)]
faults: # late, so that the light load gives enough requests before the fault
  - {at: 20s, jitter: 1s, for: 10s, fault: kill(n1)}
