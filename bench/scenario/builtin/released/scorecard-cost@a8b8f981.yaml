name: scorecard-cost
description: Messages, fsyncs and latency per write for nines scorecard. The rate is so low that no protocol can batch. Runs in virtual time.
systems: [etcdraft, hashiraft, paxos]
time: virtual
warmup: 1s
duration: 12s
load: {arrivals: constant, rate: 100}
workload: {name: ycsb-a, reads: 0, keys: 1000, distribution: uniform}
probes: {rate: 0}
