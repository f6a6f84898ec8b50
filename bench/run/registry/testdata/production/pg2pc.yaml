nodes: 1
kept: [work_mem=8MB]
processes:
  postgresql:
    config: |
      Data_Directory '/srv/prod'
      work_mem = 8MB
      archive_mode = on
      archive_command = 'psql -h 127.0.0.1 -p 19999 prod'
      synchronous_standby_names = 'ANY 1 (prod_1, prod_2)'
      cron.host = prod
      repmgr.conninfo = 'host=prod'
      some_extension.sink = 'tcp://127.0.0.1:19999'
    args: [-c, port=19999, --ssl-passphrase-command=prod.sh]
    env: {PGDATA: prod}
