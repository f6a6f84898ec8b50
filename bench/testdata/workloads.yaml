description: Key-value and transactional workloads at a fixed open-loop rate, without faults.
time: virtual
warmup: 500ms
duration: 5s
load: {rate: 500}
probes: {rate: 0}
matrix:
  workload.name: [ycsb-a, ycsb-b, transfer-skewed]
