name: controls
description: The scenario controls as release 81cd49f defined it.
host: sim
nodes: 3
systems:
  - broken-promise
  - {system: broken-promise, planted: false, label: promise-right-paxos-classic}
  - broken-phase1b
  - {system: broken-phase1b, planted: false, label: phase1b-right-paxos}
  - broken-quorum
  - {system: broken-quorum, planted: false, label: quorum-right-paxos}
  - broken-reads
  - {system: broken-reads, planted: false, label: reads-right-paxos}
  - broken-vote
  - {system: broken-vote, planted: false, label: vote-right-etcdraft}
  - broken-timeout
  - {system: broken-timeout, planted: false, label: timeout-right-2pc}
  - broken-decision
  - {system: broken-decision, planted: false, label: decision-right-2pc}
  - broken-partition
  - {system: broken-partition, planted: false, label: partition-right-3pc}
  - broken-phase1b-queue
  - {system: broken-phase1b-queue, planted: false, label: queue-right-paxos}
  - broken-phase1b-lock
  - {system: broken-phase1b-lock, planted: false, label: lock-right-paxos}
  - broken-quorum-scan
  - {system: broken-quorum-scan, planted: false, label: scan-right-paxos}
  - broken-reads-counter
  - {system: broken-reads-counter, planted: false, label: counter-right-paxos}
