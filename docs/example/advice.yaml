# Each sentence of "What to choose" in the README, as a claim. Run them with: nines claims docs/example/advice.yaml
claims:
  - claim: After a leader crashes, etcd's Raft library fails over sooner than HashiCorp's with the same election timeout.
    scenario:
      name: crash
      systems: [etcdraft, hashiraft]
      time: virtual
      transport: tcp
      load: &light {rate: 10}
      workload: &keys {name: ycsb-a, keys: 100}
      probes: &probes {rate: 10}
      faults:
        - {at: 5s, for: 8s, hold: 1s, fault: crash(leader), episodes: 40, recover: 20s, rest: 2s}
    holds: median(write_downtime(etcdraft)) < median(write_downtime(hashiraft))

  - claim: >-
      If the leader's disk stalls, etcd's library replaces the leader only with synchronous storage writes (async: false),
      and HashiCorp's does not replace it.
    scenario:
      name: stall
      systems: [{system: etcdraft, label: sync, async: false}, {system: etcdraft, label: async, async: true}, hashiraft]
      time: virtual
      transport: tcp
      load: *light
      workload: *keys
      probes: *probes
      faults:
        - {at: 5s, for: 10s, fault: stall(leader), episodes: 8, recover: 20s, rest: 2s}
    holds:
      - median(outcome(sync)) = recovered
      - median(write_downtime(async)) > 9s
      - median(write_downtime(hashiraft)) > 9s

  - claim: Turn on both pre-vote and CheckQuorum in Raft, or a leader that can send but not receive causes a longer outage.
    scenario:
      name: one-way
      systems:
        - {system: raft, label: both, prevote: true, checkquorum: true}
        - {system: raft, label: prevote, prevote: true, checkquorum: false}
        - {system: raft, label: checkquorum, prevote: false, checkquorum: true}
        - {system: raft, label: neither, prevote: false, checkquorum: false}
      time: virtual
      transport: tcp
      load: *light
      workload: *keys
      probes: *probes
      faults:
        - {at: 5s, for: 10s, fault: one-way(rest -> leader), episodes: 12, recover: 20s, rest: 2s}
    holds:
      - median(outcome(both)) = recovered
      - median(write_downtime(neither)) > 9s
      - median(write_downtime(prevote)) > 9s
      - median(write_downtime(checkquorum)) > median(write_downtime(both))

  - claim: >-
      Even with both, Raft stops if the only node that reaches a majority has a stale log, whereas our Multi-Paxos and Omni-Paxos recover.
    scenario:
      name: stale-log
      systems: [{system: raft, prevote: true, checkquorum: true}, etcdraft, hashiraft, paxos, omnipaxos]
      nodes: 5
      time: virtual
      transport: tcp
      load: *light
      workload: *keys
      probes: *probes
      faults:
        - {at: 5s, for: 10s, fault: "constrained(follower, 0.5T)", episodes: 8, recover: 20s, rest: 2s}
    holds:
      - median(write_downtime(raft)) > 9s
      - median(write_downtime(etcdraft)) > 9s
      - median(write_downtime(hashiraft)) > 9s
      - median(outcome(paxos)) = recovered
      - median(outcome(omnipaxos)) = recovered

  - claim: >-
      EPaxos needs no failover when a node crashes, but writes to a contended key wait about an election timeout for the commands that
      the node had in flight. Across regions, its latency grows with the share of conflicting commands.
    parts:
      - statement: A crash needs no failover.
        scenario:
          name: leaderless
          systems: [epaxos]
          time: virtual
          transport: tcp
          load: *light
          workload: *keys
          probes: *probes
          faults:
            - {at: 5s, for: 5s, fault: crash(n1), episodes: 8, recover: 20s, rest: 2s}
        holds: median(write_downtime) < 500ms
      - statement: A contended key waits about an election timeout, which is 1 s.
        scenario:
          name: contended
          systems: [epaxos]
          time: virtual
          links: 3-region
          load: {rate: 100, policy: round-robin}
          workload: {name: register, reads: 0}
          probes: *probes
          faults:
            - {at: 5s, for: 3s, fault: crash(follower), episodes: 24, recover: 20s, rest: 2s}
        holds:
          - median(write_downtime) > 800ms
          - median(write_downtime) < 2s
      - statement: Conflicts raise the latency.
        scenario:
          name: conflicts
          systems: [epaxos]
          nodes: 5
          time: virtual
          links: 5-region
          duration: 5s
          matrix: {workload.conflicts: [0%, 100%]}
          load: {rate: 100, policy: round-robin}
          workload: {name: ycsb-a, reads: 0, keys: 20000, distribution: uniform, preload: off}
          probes: {rate: 0}
        holds: median(latency_p50(conflicts=100%)) > median(latency_p50(conflicts=0%))

  - claim: If transactions must stay available, replicate the shards as 2pc-raft does, because plain 2PC waits until a crashed node is back.
    scenario:
      name: shards
      systems: [2pc, 2pc-raft]
      time: virtual
      transport: tcp
      load: {rate: 20}
      workload: &bank {name: bank, accounts: 100, reads: 0, initial: 1000000}
      probes: *probes
      faults:
        - {at: 5s, for: 10s, fault: crash(leader), episodes: 8, recover: 20s, rest: 2s}
    holds:
      - median(write_downtime(2pc)) > 9s
      - median(outcome(2pc-raft)) = recovered

  - claim: Do not use 3PC if the network can partition, because it then violates atomicity.
    scenario:
      name: atomicity
      systems: [3pc]
      time: virtual
      load: {rate: 20}
      workload: *bank
      probes: *probes
      faults:
        - {at: 5s, for: 5s, fault: "at(voted, partition(coordinator | rest))", episodes: 6, recover: 20s, rest: 2s}
    holds: verdict(3pc) = illegal
