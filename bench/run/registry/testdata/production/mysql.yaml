nodes: 1 # it would contact the other cluster's seeds
kept: [max_connections = 300, group_replication_member_expel_timeout=7, --lower-case-table-names=1]
durability: crash
processes:
  mysqld:
    config: |
      [client]
      host = prod
      [mysqld]
      user = prod
      server_id = 19999
      max_connections = 300
      lower_case_table_names = 1
      log_bin = /srv/prod/binlog
      relay_log = /srv/prod/relay
      sync_binlog = 0
      report_host = prod-1
      plugin_load_add = group_replication.so
      group_replication_group_name = prod
      group_replication_group_seeds = 127.0.0.1:19999
      loose-group-replication-local-address = prod-1:33061
      group_replication_bootstrap_group = ON
      group_replication_member_expel_timeout = 7
      group_replication_recovery_ssl_ca = prod.pem
    args: [--group-replication-force-members=127.0.0.1:19999, --init-file=prod.sql]
    env: {MYSQL_HOME: prod}
