name: scorecard-cost
description: Messages, fsyncs and latency per write for nines scorecard. The rate is so low that no protocol can batch. Runs in virtual time.
systems: [etcdraft, hashiraft, paxos]
time: virtual
warmup: 1s
duration: 12s
# At a round rate, every request would meet the heartbeats and epochs in the same phase.
load: {arrivals: constant, rate: 97.3}
workload: {name: ycsb-a, reads: 0, keys: 1000, distribution: uniform}
probes: {rate: 0}
