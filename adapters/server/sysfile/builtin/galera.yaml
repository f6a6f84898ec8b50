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
    [ ! -s rsync.secrets ] || export RSYNC="$(command -v rsync)" BASH_ENV="$PWD/rsync.env"
    if [ -e data/grastate.dat ]; then
      log=$("$@" --wsrep-recover --disable-log-error 2>&1)
      status=$?
      printf '%s\n' "$log"
      [ $status = 0 ] || exit $status
      position=$(printf '%s\n' "$log" | sed -n 's/.*WSREP: Recovered position: *//p')
      [ -z "$position" ] || set -- "$@" --wsrep-start-position="$position"
    fi
    exec "$@"
  # During a full state transfer, the joiner runs an rsync daemon that would let anyone write to its data directory.
  rsync: |
    #!/bin/sh
    secrets=${0%/*}/rsync.secrets
    [ "$1" != --daemon ] || set -- "$@" --dparam=authusers=nines --dparam=secretsfile="$secrets"
    USER=nines RSYNC_PASSWORD=$(cut -d: -f2 "$secrets") exec "$RSYNC" "$@"
  rsync.env: PATH=${BASH_ENV%/*}:$PATH # mariadbd puts its own directory first on the PATH of its transfer script
  rsync.secrets: "{{if .Remote}}nines:{{.Secret}}\n{{end}}"
  init.sql: |
    create user nines identified by '{{.Secret}}';
    grant all on nines.* to nines;
  # The last value of an option counts: first the defaults, then the scenario's config, then what nines controls.
  my.cnf: |
    [mysqld]
    innodb_autoinc_lock_mode=2
    innodb_log_file_size=16M
    wsrep_sync_wait={{.Settings.wsrep_sync_wait}}
    {{.Config}}
    [mysqld]
    datadir="{{.Dir}}/data"
    socket=mysqld.sock
    bind_address={{.Host}}
    skip_name_resolve
    binlog_format=ROW
    wsrep_on=ON
    wsrep_provider={{.Settings.provider}}
    # A node can join only if it knows the name.
    wsrep_cluster_name={{.Secret}}
    wsrep_cluster_address=gcomm://{{join .Hosts ","}}
    wsrep_node_name={{.Name}}
    wsrep_node_address={{.Host}}
    wsrep_provider_options="gcache.size=16M;{{.Option "wsrep_provider_options"}}gmcast.listen_addr=tcp://{{.Host}}:4567;evs.suspect_timeout={{.Settings.suspect_timeout}}"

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
    options:
      syntax: mysql
      controlled: [
        # addresses and membership
        bind_address, port, extra_port, socket, skip_networking, skip_name_resolve, report_*, proxy_protocol_networks,
        wsrep_on, wsrep_provider, wsrep_provider_*, plugin_wsrep_provider, wsrep_cluster_*, wsrep_new_cluster, wsrep_node_*,
        wsrep_allowlist, wsrep_recover, wsrep_start_position, binlog_format, master_host, master_port,
        base_host, base_port, base_dir, gmcast.listen_addr, gmcast.mcast_*, gmcast.group, gmcast.peer_addr, ist.recv_*, pc.bootstrap,
        # files and logs
        defaults_*, no_defaults, basedir, datadir, chroot, user, pid_file, tmpdir, log_error, log_basename,
        innodb_data_home_dir, innodb_data_file_path, innodb_log_group_home_dir, innodb_undo_directory, aria_log_dir_path,
        wsrep_data_home_dir, gcache.dir, gcache.name,
        # credentials and keys
        ssl*, require_secure_transport, skip_grant_tables, "*_key_management*", encrypt_*, innodb_encrypt*, aria_encrypt_tables,
        innodb_default_encryption_key_id, "*_password_check*", "*password_reuse_check*", "*gssapi*",
        # hooks, and plugins that contact other systems
        init_file, init_connect, init_slave, wsrep_notify_cmd, wsrep_sst_*,
        "*feedback*", "*server_audit*", ha_s3, s3*, ha_spider, spider*, handlersocket*]
      controlled_env: [MYSQL*, MARIADB*, WSREP_*]
      allowed: [wsrep_sst_donor_rejects_queries, socket.checksum, socket.*_buf_size]
      settings: {wsrep_sync_wait: wsrep_sync_wait, suspect_timeout: evs.suspect_timeout}
      weaken:
        # With 2 a commit is written but not fsynced. With 0 it is not even written.
        - {option: innodb_flush_log_at_trx_commit, unless: [1, 3], durability: crash}
        - {option: innodb_flush_log_at_trx_commit, unless: [1, 2, 3], durability: no-restart}
        - {option: innodb_flush_method, is: [nosync, littlesync, 2, 3], durability: crash}
        - {option: innodb_doublewrite, is: off, durability: crash}
        - {option: debug_no_sync, unless: off, durability: crash}
        - {option: innodb_force_recovery, unless: 0, durability: no-restart}
        - {option: wsrep_dirty_reads, unless: off, reads: none}
        - {option: repl.commit_order, unless: 3, reads: none}
        - {option: transaction_isolation, is: [READ-UNCOMMITTED, 0], reads: none, isolation: none}
        # Both sides of a partition accept writes.
        - {option: pc.ignore_*, unless: off, reads: none, durability: none, isolation: none, convergence: none}

health: {query: do 1, interval: 100ms}
ready:
  query: show status where variable_name in ('wsrep_local_state_comment', 'wsrep_cluster_size')
  match: 'Synced\s+wsrep_cluster_size\s+{{len .Nodes}}$'
leader: none
position: {query: show status like 'wsrep_last_committed', match: '(\d+)$'}
# Only a node without a position logs the beginning. Otherwise only the donor knows in advance whether its cache suffices.
state_transfer: {begins: Prepared IST receiver for 0-, ends: SST completed on joiner}

# An empty node gets all data, also the system tables, by a full state transfer from a running node.
replace: {init: mkdir data}

client: {protocol: mysql, user: nines, password: "{{.Secret}}"}

quorum: majority

guarantees:
  reads: '{{if eq .Settings.wsrep_sync_wait "1" "3" "5" "7" "9" "11" "13" "15"}}linearizable{{end}}'
  durability: power-loss # with innodb_flush_log_at_trx_commit=1, the default
  isolation: read-committed
  convergence: eventual
