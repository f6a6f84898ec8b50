# Claims that articles on high availability often repeat without measurements. Each is broken
# down into statements that a run can refute. To test your own, start with a file like this:
#
#   claims:
#     - claim: our failover takes under 5 s
#       scenario: my.yaml
#       holds: median(write_downtime) < 5s
claims:
  - claim: the fault tolerance of Paxos and of Raft is f = n/(2n−1)
    source: articles on high availability
    scenario: &crashes
      name: crashes
      description: In clusters of 3 to 5 nodes, 1 to 3 nodes including the leader are killed for 16 election timeouts.
      systems: [paxos, etcdraft, {system: single, nodes: [3]}]
      nodes: 3
      time: virtual
      matrix: {nodes: [3, 4, 5]}
      timing: {heartbeat: 50ms, election: 500ms}
      duration: 277s
      load: {rate: 20, abandon: 1s}
      workload: {name: ycsb-a, keys: 100}
      probes: {rate: 20}
      faults:
        - {at: 5s, every: 45s, for: 8s, fault: kill(with-leader(1))}
        - {at: 20s, every: 45s, for: 8s, fault: kill(with-leader(2))}
        - {at: 35s, every: 45s, for: 8s, fault: kill(with-leader(3))}
    parts:
      - statement: Read as a number of nodes, f is less than one, so three nodes do not survive one failure.
        holds:
          - median(outcome(paxos, nodes=3, fault=kill(with-leader(1)))) = out until healed
          - median(outcome(etcdraft, nodes=3, fault=kill(with-leader(1)))) = out until healed
      - statement: Read as a fraction of the nodes and rounded down, f is exactly one of three and two of five.
        holds:
          - median(outcome(paxos, nodes=3, fault=kill(with-leader(1)))) = recovered
          - median(outcome(paxos, nodes=3, fault=kill(with-leader(2)))) = out until healed
          - median(outcome(paxos, nodes=5, fault=kill(with-leader(2)))) = recovered
          - median(outcome(paxos, nodes=5, fault=kill(with-leader(3)))) = out until healed
          - median(outcome(etcdraft, nodes=3, fault=kill(with-leader(1)))) = recovered
          - median(outcome(etcdraft, nodes=3, fault=kill(with-leader(2)))) = out until healed
          - median(outcome(etcdraft, nodes=5, fault=kill(with-leader(2)))) = recovered
          - median(outcome(etcdraft, nodes=5, fault=kill(with-leader(3)))) = out until healed
      - statement: Read as a fraction of the nodes, f is two of four.
        holds:
          - median(outcome(paxos, nodes=4, fault=kill(with-leader(2)))) = recovered
          - median(outcome(etcdraft, nodes=4, fault=kill(with-leader(2)))) = recovered

  - claim: the consistency of a transaction over n participants under 2PC or 3PC is T = n/(2n−1)
    source: articles on high availability
    scenario: &commit
      name: atomic-commit
      description: The coordinator is killed or isolated between the votes and the decision, with two and six participants.
      systems: [2pc, 3pc]
      nodes: 6
      time: virtual
      matrix:
        workload.span: [2, 6]
        faults[0].fault: ["at(voted, kill(coordinator))", "at(voted, partition(coordinator | rest))"]
      repeat: 6
      duration: 64s
      load: {rate: 50}
      workload: {name: bank, accounts: 120, reads: 1%}
      probes: {rate: 10}
      faults:
        - {at: 5s, every: 12s, jitter: 1s, for: 4s, fault: "at(voted, kill(coordinator))"}
    parts:
      - statement: 2PC violates atomicity in a third of transactions with two participants, and in nearly half with six.
        holds: verdict(2pc) = illegal
      - statement: So does 3PC, whether the coordinator is isolated or killed, because only n matters.
        holds:
          - verdict(3pc, fault=at(voted, partition(coordinator | rest))) = illegal
          - verdict(3pc, fault=at(voted, kill(coordinator))) = illegal

  - claim: choose Paxos for performance and low latency, Raft for availability and fault tolerance
    source: articles on high availability
    parts:
      - statement: Paxos acknowledges a write in less than 90% of the time that etcd's Raft takes.
        scenario: &writes
          name: writes
          description: Writes only, without faults.
          systems: [paxos, etcdraft, hashiraft]
          nodes: 5
          time: virtual
          duration: 20s
          load: {rate: 200, abandon: 1s}
          workload: {name: ycsb-a, keys: 100, reads: 0}
          probes: {rate: 20}
        holds: median(response_p50(paxos)) < 90% of median(response_p50(etcdraft))
      - statement: Paxos acknowledges a write in less than 90% of the time that HashiCorp's Raft takes.
        scenario: *writes
        holds: median(response_p50(paxos)) < 90% of median(response_p50(hashiraft))
      - statement: After a leader failure with equal timeouts, the downtime of each Raft library is less than 90% of the downtime of Paxos.
        scenario:
          name: failover
          description: The leader is killed repeatedly.
          systems: [paxos, etcdraft, hashiraft]
          nodes: 5
          time: virtual
          timing: {heartbeat: 50ms, election: 500ms}
          load: {rate: 20, abandon: 1s}
          workload: {name: ycsb-a, keys: 100}
          probes: {rate: 20}
          faults:
            - {at: 5s, for: 3s, fault: kill(leader), episodes: 100, recover: 10s, rest: 500ms}
        holds:
          - median(full_downtime(etcdraft)) < 90% of median(full_downtime(paxos))
          - median(full_downtime(hashiraft)) < 90% of median(full_downtime(paxos))
      - statement: With five nodes, Paxos survives two failures and Raft survives three.
        scenario: *crashes
        holds:
          - median(outcome(paxos, nodes=5, fault=kill(with-leader(2)))) = recovered
          - median(outcome(etcdraft, nodes=5, fault=kill(with-leader(3)))) = recovered
      - statement: Raft recovers whenever Paxos does, even if the only node that reaches a majority has a stale log.
        scenario:
          name: constrained
          description: The only node that reaches a majority has a stale log.
          systems: [paxos, etcdraft]
          nodes: 5
          time: virtual
          timing: {heartbeat: 50ms, election: 500ms}
          load: {rate: 50, abandon: 2s}
          workload: {name: ycsb-a, keys: 100, reads: 0}
          probes: {rate: 10}
          faults:
            - {at: 5s, for: 20s, fault: "constrained(follower, 250ms)", episodes: 8, recover: 15s, rest: 500ms}
        holds:
          - median(outcome(paxos)) = recovered
          - median(outcome(etcdraft)) = recovered

  - claim: choose 2PC for stronger consistency, 3PC for higher performance and availability
    source: articles on high availability
    scenario: *commit
    parts:
      - statement: In a partition 2PC stays atomic, and 3PC does not.
        holds:
          - verdict(2pc, fault=at(voted, partition(coordinator | rest))) = ok
          - verdict(3pc, fault=at(voted, partition(coordinator | rest))) = illegal
      - statement: 3PC has lower latency.
        scenario:
          name: calm-commit
          description: Transactions with two participants, without faults.
          systems: [2pc, 3pc]
          nodes: 3
          time: virtual
          duration: 20s
          load: {rate: 50}
          workload: {name: bank, accounts: 120, reads: 1%}
          probes: {rate: 10}
        holds: median(response_p50(3pc)) < median(response_p50(2pc))
      - statement: When the coordinator dies for 4 s, participants are in doubt for a shorter time with 3PC.
        holds: median(in_doubt_max(3pc, fault=at(voted, kill(coordinator)))) < median(in_doubt_max(2pc, fault=at(voted, kill(coordinator))))
      - statement: As a result, at least 5% more transactions succeed.
        holds: median(success_ratio(3pc, fault=at(voted, kill(coordinator)))) > 105% of median(success_ratio(2pc, fault=at(voted, kill(coordinator))))

  - claim: consistency and availability contradict each other, and one picks a balance
    source: articles on high availability
    parts:
      - statement: During a partition, more operations succeed if stale reads are allowed, and some reads are then stale.
        scenario:
          name: partition
          description: Two of five nodes, including the leader, are partitioned from the rest for 15 s.
          systems: [paxos, {system: paxos, label: paxos-local-reads, reads: local}]
          nodes: 5
          time: virtual
          duration: 40s
          load: {rate: 200, abandon: 1s}
          workload: {name: ycsb-a, keys: 100}
          probes: {rate: 20}
          faults:
            - {at: 20s, for: 15s, fault: partition(with-leader(2) | rest)}
        holds:
          - median(success_ratio(paxos)) < 95% of median(success_ratio(paxos-local-reads))
          - median(stale_max(paxos-local-reads)) > 1s
      - statement: Without a partition, allowing stale reads also makes at least 0.1% more operations succeed.
        scenario:
          name: calm
          description: The same systems and load, without faults.
          systems: [paxos, {system: paxos, label: paxos-local-reads, reads: local}]
          nodes: 5
          time: virtual
          duration: 40s
          load: {rate: 200, abandon: 1s}
          workload: {name: ycsb-a, keys: 100}
          probes: {rate: 20}
        holds: median(success_ratio(paxos)) < 99.9% of median(success_ratio(paxos-local-reads))

  - claim: load balancing (round-robin, random, weighted) raises performance and availability
    source: articles on high availability
    scenario:
      name: policies
      description: Clients use five load-balancing policies while one node is killed for 10 s.
      systems: [paxos]
      nodes: 3
      time: virtual
      matrix:
        load.policy: [pinned(n1), leader, round-robin, random, "weighted(n1=1, n2=2, n3=2)"]
      repeat: 6
      duration: 30s
      load: {rate: 200, abandon: 1s}
      workload: {name: ycsb-a, keys: 100, reads: 0}
      probes: {rate: 20}
      faults:
        - {at: 15s, for: 10s, fault: kill(n1)}
    parts:
      - statement: When a node fails, more operations succeed than if all are sent to that node.
        holds:
          - median(success_ratio(policy=round-robin)) > median(success_ratio(policy=pinned(n1)))
          - median(success_ratio(policy=random)) > median(success_ratio(policy=pinned(n1)))
          - median(success_ratio(policy=weighted(n1=1, n2=2, n3=2))) > median(success_ratio(policy=pinned(n1)))
      - statement: More operations succeed than if all are sent to the current leader.
        holds:
          - median(success_ratio(policy=round-robin)) > median(success_ratio(policy=leader))
          - median(success_ratio(policy=random)) > median(success_ratio(policy=leader))
          - median(success_ratio(policy=weighted(n1=1, n2=2, n3=2))) > median(success_ratio(policy=leader))
      - statement: Write latency is lower than if all writes are sent to the leader.
        holds:
          - median(response_p50(policy=round-robin)) < median(response_p50(policy=leader))
          - median(response_p50(policy=random)) < median(response_p50(policy=leader))
          - median(response_p50(policy=weighted(n1=1, n2=2, n3=2))) < median(response_p50(policy=leader))

  - claim: redundancy, replication and checkpoints let a system recover by itself, and so raise availability
    source: articles on high availability
    scenario: *crashes
    parts:
      - statement: Three replicas recover by themselves from a failure that stops a single server until it is repaired.
        holds:
          - median(outcome(single, fault=kill(with-leader(1)))) = out until healed
          - median(outcome(paxos, nodes=3, fault=kill(with-leader(1)))) = recovered
          - median(outcome(etcdraft, nodes=3, fault=kill(with-leader(1)))) = recovered
      - statement: They also recover by themselves from the loss of a majority.
        holds:
          - median(outcome(paxos, nodes=3, fault=kill(with-leader(2)))) = recovered
          - median(outcome(etcdraft, nodes=3, fault=kill(with-leader(2)))) = recovered
      - statement: Checkpoints shorten the downtime of a replicated system by at least 10%.
        scenario:
          name: checkpoints
          description: The leader is killed repeatedly, with a checkpoint every 100 entries and without checkpoints.
          systems: [paxos]
          nodes: 3
          time: virtual
          matrix: {batch.snapshot_every: [100, 1000000]}
          batch: {trailing: 50}
          timing: {heartbeat: 50ms, election: 500ms}
          load: {rate: 50, abandon: 1s}
          workload: {name: ycsb-a, keys: 100}
          probes: {rate: 20}
          faults:
            - {at: 5s, for: 3s, fault: kill(leader), episodes: 200, recover: 10s, rest: 500ms}
        holds: median(full_downtime(snapshot_every=100)) < 90% of median(full_downtime(snapshot_every=1000000))
