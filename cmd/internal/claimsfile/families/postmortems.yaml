# For each scenario of the family postmortems: the outage appears, and the remedy removes it.
claims:
  - claim: "cloudflare-elections: one bad link deposes a healthy leader"
    scenario: cloudflare-elections
    parts:
      - statement: "Outage: needless elections block writes."
        holds: median(write_downtime(outage)) > 1s
      - statement: "Remedy: with pre-vote, no write is blocked."
        holds: median(write_downtime(remedy)) < 500ms

  - claim: "consul-snapshots: a restarted follower never catches up"
    scenario: consul-snapshots
    parts:
      - statement: "Outage: it gets one snapshot after another."
        holds: median(state_transfers(case=outage, fault=crash(n3))) > 3
      - statement: "Outage: it is behind until the load ends."
        holds: median(catch_up(case=outage, fault=crash(n3))) > 40s
      - statement: "Remedy: with a longer log, it catches up."
        holds: median(catch_up(case=remedy, fault=crash(n3))) < 15s

  - claim: "dynamodb-retries: retries keep a service down"
    scenario: dynamodb-retries
    parts:
      - statement: "Outage: a fault of 3 s stops writes until the load ends."
        holds: median(write_downtime(case=outage)) > 20s
      - statement: "Remedy: with more capacity, writes return at once."
        holds: median(write_downtime(case=remedy)) < 8s

  - claim: "ebs-threads: one stuck node fills a shared pool"
    scenario: ebs-threads
    parts:
      - statement: "Outage: nearly all requests fail."
        holds: median(fault_error_rate(case=outage)) > 80%
      - statement: "Remedy: with a short timeout, only a third fail."
        holds: median(fault_error_rate(case=remedy)) < 40%

  - claim: "github-distant-leader: the new leader is far away"
    scenario: github-distant-leader
    parts:
      - statement: "Outage: writes stay slow after the partition."
        holds: median(latency_p50(case=outage)) > 100ms
      - statement: "Remedy: a leader in the same region is fast."
        holds: median(latency_p50(case=remedy)) < 20ms

  - claim: "github-power-loss: no replica boots after a power loss"
    scenario: github-power-loss
    parts:
      - statement: "Outage: writes are down until the repair."
        holds: median(write_downtime(case=outage)) > 25s
      - statement: "Remedy: replicas that boot again recover alone."
        holds: median(write_downtime(case=remedy)) < 10s

  - claim: "github-stale-standby: a standby stops replicating"
    scenario: github-stale-standby
    parts:
      - statement: "Outage: reads return values that are long outdated."
        holds: median(stale_max(case=outage)) > 10s
      - statement: "Remedy: no read from the leader is stale."
        holds: median(stale_reads(case=remedy)) < 1

  - claim: "grafana-dead-connection: clients stay on a dead machine"
    scenario: grafana-dead-connection
    parts:
      - statement: "Outage: a third of the requests keep failing."
        holds: median(fault_error_rate(case=outage)) > 30%
      - statement: "Remedy: clients that notice the silence recover."
        holds: median(fault_error_rate(case=remedy)) < 10%

  - claim: "pagerduty-quorum: two of three sites fail together"
    scenario: pagerduty-quorum
    parts:
      - statement: "Outage: writes are down as long as the fault."
        holds: median(write_downtime(case=outage)) > 15s
      - statement: "Remedy: two independent sites keep the quorum."
        holds: median(write_downtime(case=remedy)) < 8s

  - claim: "twilio-resync: returning replicas overload the leader"
    scenario: twilio-resync
    parts:
      - statement: "Outage: sending snapshots blocks writes."
        holds: median(write_downtime(case=outage)) > 7s
      - statement: "Remedy: sending the missed entries costs far less."
        holds: median(write_downtime(case=remedy)) < 5s

  - claim: "wikimedia-capacity: the survivors cannot carry the load"
    scenario: wikimedia-capacity
    parts:
      - statement: "Outage: most requests are late or fail."
        holds: median(fault_success_ratio(case=outage)) < 50%
      - statement: "Remedy: with two more nodes, they are served."
        holds: median(fault_success_ratio(case=remedy)) > 95%

  - claim: "wikimedia-restart: a rolling restart goes on too early"
    scenario: wikimedia-restart
    parts:
      - statement: "Outage: the second restart loses the quorum."
        holds: median(write_downtime(case=outage, fault=isolate(n1))) > 15s
      - statement: "Remedy: waiting for each node keeps the quorum."
        holds: median(write_downtime(case=remedy, fault=isolate(n1))) < 3s
