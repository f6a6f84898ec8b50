name: saturate
description: The default scenario of nines saturate. The search for each system's maximum sustainable throughput takes up to 2 minutes.
systems: [etcdraft, hashiraft, paxos]
duration: 3s
warmup: 1s
load: {arrivals: poisson, rate: 2000, deadline: 100ms}
workload: {name: ycsb-a}
probes: {rate: 0}
