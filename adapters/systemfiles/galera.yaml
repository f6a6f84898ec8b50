format: 1
name: galera
description: MariaDB with Galera Cluster, through go-sql-driver/mysql. Every node accepts writes
version: mariadbd --version
install: sudo apt-get install mariadb-server galera-4 rsync

settings:
  wsrep_sync_wait: 0 # With 1, a read waits until its node has applied all earlier commits. With 0, reads may be stale
  suspect_timeout: PT5S # Galera's evs.suspect_timeout: how long a node may be silent before the others exclude it. It must exceed 3 s
  provider: /usr/lib/galera/libgalera_smm.so # Path to the Galera library

user: unprivileged
start: sequential # one node at a time copies the data from the cluster
start_timeout: 4m

files:
  # As galera_recovery does in mariadb.service. Without its position, a crashed node needs a full state transfer.
  recover.sh: |
    if [ -e data/grastate.dat ]; then
      log=$("$@" --wsrep-recover --disable-log-error 2>&1)
      status=$?
      printf '%s\n' "$log"
      [ $status = 0 ] || exit $status
      position=$(printf '%s\n' "$log" | sed -n 's/.*WSREP: Recovered position: *//p')
      [ -z "$position" ] || set -- "$@" --wsrep-start-position="$position"
    fi
    exec "$@"
  init.sql: |
    create user nines;
    grant all on nines.* to nines;
  my.cnf: |
    [mysqld]
    datadir={{.Dir}}/data
    socket=mysqld.sock
    bind_address={{.Host}}
    skip_name_resolve
    binlog_format=ROW
    innodb_autoinc_lock_mode=2
    innodb_log_file_size=16M
    wsrep_on=ON
    wsrep_provider={{.Settings.provider}}
    wsrep_cluster_address=gcomm://{{join .Hosts ","}}
    wsrep_node_name={{.Name}}
    wsrep_node_address={{.Host}}
    wsrep_provider_options="gmcast.listen_addr=tcp://{{.Host}}:4567;gcache.size=16M;evs.suspect_timeout={{.Settings.suspect_timeout}}"
    wsrep_sync_wait={{.Settings.wsrep_sync_wait}}
    {{.Config}}

init:
  - mkdir data
  - command: mariadb-install-db --no-defaults --datadir={{.Dir}}/data --skip-test-db --skip-name-resolve --innodb-log-file-size=16M
    nodes: [n1]

processes:
  # The paths are relative, because Galera passes these arguments to a shell without quotes.
  - command: mariadbd --defaults-file=my.cnf
    wrapper: sh recover.sh
    bootstrap: --wsrep-new-cluster --init-file=../init.sql
    ports: [3306, 4444, 4567, 4568]
    restart: on-failure # a node exits if it cannot join the cluster
    data: [data/nines/*.ibd, data/ib_logfile0]

health: {query: do 1, interval: 100ms}
ready:
  query: show status where variable_name in ('wsrep_local_state_comment', 'wsrep_cluster_size')
  match: 'Synced\s+wsrep_cluster_size\s+{{len .Nodes}}$'
leader: none

client: {protocol: mysql, user: nines}

guarantees:
  reads: '{{if eq .Settings.wsrep_sync_wait "1" "3" "5" "7" "9" "11" "13" "15"}}linearizable{{end}}'
  durability: crash
  isolation: read-committed
  convergence: eventual
