# Redis with Sentinel, written as a system file. Unlike the built-in redis, its client finds the master without Sentinel.
# To change only options, use the built-in system with its settings, args, env and config.
format: 1
name: redis-file
description: Redis with Sentinel, started from a system file
version: redis-server --version
install: on Debian, apt-get install redis-server
settings:
  down_after: 5000  # Milliseconds without a response, after which a Sentinel takes the master for dead
  appendfsync: everysec  # always, everysec or no
files:
  # Both servers rewrite their files, so that a restarted node remembers a failover.
  redis.conf: |
    bind {{.Host}}
    requirepass {{.Secret}}
    masterauth {{.Secret}}
    appendonly yes
    appendfsync {{.Settings.appendfsync}}
    repl-diskless-sync-delay 0
    {{if .Index}}replicaof {{index .Hosts 0}} 6379{{end}}
  sentinel.conf: |
    bind {{.Host}}
    requirepass {{.Secret}}
    sentinel monitor nines {{index .Hosts 0}} 6379 2
    sentinel auth-pass nines {{.Secret}}
    sentinel down-after-milliseconds nines {{.Settings.down_after}}
    sentinel failover-timeout nines 10000
processes:
  - {name: redis, command: redis-server redis.conf, ports: [6379], data: [appendonlydir/*.aof]}
  - {name: sentinel, command: redis-server sentinel.conf --sentinel, ports: [26379]}
env: {REDISCLI_AUTH: "{{.Secret}}"}
client: {protocol: redis, password: "{{.Secret}}"}
# A failover needs Sentinels that know each other and the replicas.
ready:
  command: redis-cli -h {{.Host}} -p 26379 info sentinel
  match: 'status=ok,.*slaves=[1-9]\d*,sentinels=[2-9]'
leader: {query: INFO replication, match: '^role:master'}
position: {query: INFO replication, match: '^master_repl_offset:(\d+)'}
state_transfer: {begins: "Full resync from "}
quorum: majority  # that of the Sentinels
guarantees: {convergence: eventual}
