name: contention
description: Commits per second and aborts against the number of accounts. It runs all commit protocols in one region and in three. A protocol that holds its locks for longer commits less when transfers conflict. Runs in virtual time.
systems:
  - 2pc
  - 3pc
  - paxoscommit
  - 2pc-raft
  - {system: 2pc-raft, parallel: true, label: 2pc-raft-par}
time: virtual
disk: {kind: memory, sync: 1ms}
# A coordinator retries only attempts that took less than a heartbeat interval, so it must exceed two round trips.
timing: {heartbeat: 300ms}
warmup: 3s
duration: 5s
matrix:
  links: [lan, 3-region]
  workload.accounts: [6, 20, 60, 400, 4000]
load: {rate: 1000, deadline: 2s}
# The balances are so high that no transfer aborts for an overdraft.
workload: {name: bank, reads: 0, initial: 1000000}
probes: {rate: 0}
