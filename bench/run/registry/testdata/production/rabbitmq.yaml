nodes: 1
kept: [heartbeat = 30, "+S 2:2", -rabbit consumer_timeout 900000, -kernel net_ticktime 20]
durability: crash
processes:
  rabbitmq:
    config: |
      cluster_name = prod
      listeners.tcp.default = 19999
      listeners.ssl.default = prod:5671
      cluster_formation.classic_config.nodes.9 = rabbit@prod
      definitions.import_backend = https
      definitions.https.url = https://127.0.0.1:19999/definitions.json
      default_user = prod
      log.syslog = true
      log.syslog.transport = tcp
      log.syslog.ip = 127.0.0.1
      log.syslog.port = 19999
      raft.data_dir = prod
      include prod.conf
      heartbeat = 30 # see https://example.org
    args: [-kernel, net_ticktime, "20", -config, prod, -s, prod, start, -ra, wal_sync_method, none, data_dir, prod]
    env:
      RABBITMQ_NODENAME: rabbit@prod
      CONFIG_FILES: prod
      ERL_EPMD_PORT: "19999"
      RABBITMQ_SERVER_ADDITIONAL_ERL_ARGS: +S 2:2 -setcookie prod -rabbit consumer_timeout 900000 cluster_nodes {[rabbit@prod],disc}
