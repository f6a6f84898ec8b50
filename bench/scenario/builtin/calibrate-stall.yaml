name: calibrate-stall
description: A known stall of 80 ms, to check the measurement. The report must show one outage of 80 ms ± one probe period.
systems: [{system: null, stalls: 5s+80ms}]
nodes: 3
duration: 10s
warmup: 1s
load: {arrivals: constant, rate: 1000, deadline: 75ms} # a silence within the deadline would be latency
workload: {name: ycsb-a}
probes: {rate: 100}
