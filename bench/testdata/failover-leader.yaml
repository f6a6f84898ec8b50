description: The leader of a consensus protocol is killed or isolated.
time: virtual
warmup: 1s
duration: 16s
load: {rate: 200, abandon: 5s}
probes: {rate: 50, once: true}
matrix:
  faults[0].fault: [kill(leader), isolate(leader)]
faults: # long enough for a failover with twice the default election timeout
  - {at: 2s, jitter: 1s, for: 10s, fault: kill(leader)}
