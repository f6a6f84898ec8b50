# The built-in patroni, written as a system file. It lacks the setting route and the application's pool: each session
# belongs to one node. To change only options, use the built-in system with its settings, args, env and config.
format: 1
name: patroni-file
description: PostgreSQL with Patroni and etcd, started from a system file
version: patroni --version
install: on Debian, apt-get install patroni postgresql etcd-server
settings:
  ttl: 30  # Seconds for which the leader lock lives. Current releases of Patroni raise it to at least 20
  loop_wait: 10  # Seconds between Patroni's checks
  retry_timeout: 10  # Seconds for which a leader continues without etcd
  synchronous_mode: "false"  # With true, a commit waits for a standby
user: unprivileged  # PostgreSQL refuses to run as root
files:
  patroni.yml: |
    scope: nines
    name: {{.Name}}
    restapi: {listen: "{{.Host}}:8008", connect_address: "{{.Host}}:8008"}
    etcd3: {hosts: [{{range .Hosts}}"{{.}}:2379", {{end}}]}
    watchdog: {mode: "off"}  # it would reboot the machine when a fault pauses Patroni
    bootstrap:
      initdb: [{encoding: UTF8}, {locale: C}, data-checksums]
      dcs:
        ttl: {{.Settings.ttl}}
        loop_wait: {{.Settings.loop_wait}}
        retry_timeout: {{.Settings.retry_timeout}}
        synchronous_mode: {{.Settings.synchronous_mode}}
        postgresql: {use_pg_rewind: true}
    postgresql:
      listen: {{.Host}}:5432
      connect_address: {{.Host}}:5432
      data_dir: {{json (print .Dir "/postgresql")}}
      pgpass: {{json (print .Dir "/pgpass")}}
      authentication:
        superuser: {username: postgres, password: "{{.Secret}}"}
        replication: {username: replicator, password: "{{.Secret}}"}
      pg_hba: [local all all trust, host all all all md5, host replication all all md5]
      parameters: {unix_socket_directories: /tmp}
processes:
  - command: patroni patroni.yml
    # Debian keeps the binaries of PostgreSQL off the PATH.
    wrapper: sh -c 'PATH=$PATH:$(ls -dv /usr/lib/postgresql/*/bin 2>/dev/null | tail -n 1); exec "$@"' sh
    restart: on-failure  # like patroni.service
    ports: [5432, 8008]
    data: ["postgresql/pg_wal/0???????????????????????", "postgresql/base/*/1[6-9][0-9][0-9][0-9]"]
  # The ports of etcd and of Patroni's API have no password, which matters over SSH.
  - command: etcd --name {{.Name}} --data-dir etcd --logger zap --log-outputs stderr
      --listen-client-urls http://{{.Host}}:2379 --advertise-client-urls http://{{.Host}}:2379
      --listen-peer-urls http://{{.Host}}:2380 --initial-advertise-peer-urls http://{{.Host}}:2380
      --initial-cluster '{{range $i, $n := .Nodes}}{{if $i}},{{end}}{{$n.Name}}=http://{{$n.Host}}:2380{{end}}'
    ports: [2379, 2380]
client: {protocol: postgres, user: postgres, database: postgres, password: "{{.Secret}}", options: {isolation: read-committed}}
ready: {query: "select count(*) = {{len .Peers}} from pg_stat_replication where state = 'streaming'", nodes: leader, match: '^t'}
leader: {query: select pg_is_in_recovery(), match: '^f'}
position:
  query: select case when pg_is_in_recovery() then pg_last_wal_replay_lsn() else pg_current_wal_lsn() end - '0/0'
  match: '^(\d+)'
switchover: {post: "http://{{.Host}}:8008/switchover", body: '{"leader": "{{.Leader.Name}}", "candidate": "{{.Target.Name}}"}'}
state_transfer: {begins: "trying to bootstrap from "}
quorum: majority  # that of etcd
guarantees:
  isolation: read-committed
  durability: '{{if eq .Settings.synchronous_mode "true"}}power-loss{{else}}none{{end}}'
  convergence: eventual
