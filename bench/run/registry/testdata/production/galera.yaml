nodes: 2
kept: [max_connections = 300, gcs.fc_limit=64;, evs.suspect_timeout=PT6S, wsrep_sync_wait=1, "gmcast.listen_addr=tcp://"]
durability: no-restart
processes:
  mariadbd:
    config: |
      [client]
      host = prod
      !includedir /srv/prod/conf.d/
      [mysqld]
      user = prod
      max_connections = 300 # see https://example.org
      log_bin = /srv/prod/binlog
      innodb-flush-log-at-trx-commit = 0
      skip-networking
      [Galera]
      wsrep_cluster_name = "prod"
      loose-WSREP-cluster-addr = gcomm://127.0.0.1:19999
      wsrep_node_nam = prod-1
      wsrep_sst_method = prod
      wsrep_notify_cmd = prod.sh
      wsrep_sync_wait = "1"
      wsrep_provider_options = "gcs.fc_limit = 64; evs.suspect_timeout=PT6S; gmcast.group=prod; ist.recv_addr=prod; socket.ssl_key=prod.pem"
      [sst]
      compressor = prod.sh
    args: [--wsrep-cluster-address, "gcomm://127.0.0.1:19999", -hprod, --init-file=prod.sql]
    env: {MYSQL_HOME: prod, MYSQL_TCP_PORT: "19999"}
