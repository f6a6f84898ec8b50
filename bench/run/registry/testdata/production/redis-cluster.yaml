nodes: 6
kept: [cluster-replica-validity-factor 0]
processes:
  redis:
    config: |
      cluster-replica-validity-factor 0
      cluster-config-file prod.conf
      cluster-announce-ip prod
      cluster-announce-hostname prod
      cluster-announce-bus-port 19999
      replicaof 127.0.0.1 19999
    args: [--cluster-port, "19999"]
