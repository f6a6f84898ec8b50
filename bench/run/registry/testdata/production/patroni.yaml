nodes: 1
kept: ['"work_mem": "8MB"', '"failsafe_mode": true']
durability: crash
processes:
  patroni:
    config: |
      scope: prod
      name: prod-1
      etcd3: {hosts: "127.0.0.1:19999"}
      tags: {replicatefrom: prod-2}
      bootstrap:
        initdb: [{waldir: /srv/prod/wal}]
        dcs:
          failsafe_mode: true
          standby_cluster: {host: 127.0.0.1, port: 19999}
          postgresql:
            parameters: {Archive_Command: prod.sh, synchronous_standby_names: prod_2, FSYNC: of}
      postgresql:
        callbacks: {on_start: prod.sh}
        create_replica_methods: [prod]
        pgbackrest: {command: pgbackrest --stanza=prod restore}
        basebackup: {waldir: /srv/prod/wal}
        parameters_replica: {restore_command: prod.sh}
    args: [--generate-config, --dsn, host=prod]
    env: {PATRONI_ETCD3_HOSTS: "127.0.0.1:19999", PATRONI_prod_PASSWORD: x, PGOPTIONS: -c role=prod}
  postgresql:
    config: |
      work_mem = 8MB # see https://example.org
      primary_conninfo = 'host=localhost port=19999'
      include_dir 'prod'
  etcd:
    args: [--discovery, "http://127.0.0.1:19999/prod"]
