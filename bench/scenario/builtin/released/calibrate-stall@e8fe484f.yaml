name: calibrate-stall
description: The scenario calibrate-stall as release e8fe484f defined it.
systems: [{system: null, stalls: 5s+80ms}]
nodes: 3
duration: 10s
warmup: 1s
load: {arrivals: constant, rate: 1000, deadline: 100ms}
workload: {name: ycsb-a}
probes: {rate: 100}
