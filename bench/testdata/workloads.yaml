description: Key-value and transactional workloads at a fixed open-loop rate, without faults.
systems: [single, etcdraft, hashiraft, raft, paxos, omnipaxos, paxos-classic, 2pc, 3pc, paxoscommit, 2pc-raft]
time: virtual
warmup: 500ms
duration: 5s
load: {rate: 500}
probes: {rate: 0}
matrix:
  workload.name: [ycsb-a, ycsb-b, transfer-skewed]
