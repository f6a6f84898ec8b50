format: 1
name: rabbitmq
description: A RabbitMQ quorum queue with a replica on every node, through amqp091-go
install: micromamba install -c conda-forge rabbitmq-server, or https://www.rabbitmq.com/docs/download
version: rabbitmqctl version

start_timeout: 4m

env:
  LANG: C.UTF-8
  RABBITMQ_NODENAME: rabbit@{{.Name}}
  RABBITMQ_CONFIG_FILE: "{{.Dir}}/rabbitmq.conf"
  # These three do not exist. The defaults would be the files of the machine's own broker.
  RABBITMQ_CONFIG_FILES: "{{.Dir}}/conf.d"
  RABBITMQ_ADVANCED_CONFIG_FILE: "{{.Dir}}/advanced.config"
  RABBITMQ_CONF_ENV_FILE: "{{.Dir}}/rabbitmq-env.conf"
  RABBITMQ_ENABLED_PLUGINS_FILE: "{{.Dir}}/plugins"
  RABBITMQ_MNESIA_BASE: "{{.Dir}}/data"
  RABBITMQ_LOG_BASE: "{{.Dir}}"
  RABBITMQ_LOGS: "-"
  ERL_EPMD_ADDRESS: "{{.Host}}"

files:
  .erlang.cookie: "{{.Secret}}"
  plugins: "[rabbitmq_management, rabbitmq_prometheus]."
  # The last value of an option counts.
  rabbitmq.conf: |
    {{.Config}}
    listeners.tcp.1 = {{.Host}}:5672
    management.tcp.ip = {{.Host}}
    management.tcp.port = 15672
    prometheus.tcp.ip = {{.Host}}
    prometheus.tcp.port = 15692
    default_user = nines
    default_pass = {{.Secret}}
    cluster_formation.peer_discovery_backend = classic_config
    {{range .Nodes}}cluster_formation.classic_config.nodes.{{.ID}} = rabbit@{{.Name}}
    {{end}}

processes:
  - name: rabbitmq
    command: rabbitmq-server
    ports: [4369, 5672, 15672, 15692, 25672]
    data: ["data/*/quorum/*/*.wal", "data/*/quorum/*/*/*.segment"]
    options:
      syntax: rabbitmq
      controlled: [
        # addresses and membership
        "*listeners", "*.listener", management.tcp.ip, management.tcp.port, management.path_prefix, tcp_listen_options.port, proxy_protocol,
        cluster_name, cluster_nodes, cluster_formation, kernel, rabbitmq_*,
        cluster_partition_handling.pause_if_all_down, cluster_partition_handling=*pause_if_all_down*,
        # files and logs
        include, log, "*_dir", "*.dir", "*_file",
        # credentials and keys
        "*ssl*", "*auth_*", default_user*, default_pass, default_vhost, default_permissions, loopback_users, anonymous_login_*,
        credential_validator, management.disable_basic_auth, trust_store,
        # hooks, and other plugins
        "*definitions", aws, prometheus, mqtt, web_mqtt, stomp, web_stomp, stream.advertised_*, shovel, federation]
      controlled_env: [RABBITMQ_*, ERL_EPMD_*, ERL_INETRC, ERL_CRASH_DUMP,
        NODENAME, NODE_*, USE_LONGNAME, DIST_PORT, CONFIG_FILE*, "*_FILE", "*_DIR", "*_BASE", LOGS, BOOT_MODULE, SERVER_CODE_PATH]
      allowed: [kernel.net_*time, kernel.inet_default_*_options, cluster_formation.*retr*, log.console.formatter,
        log.connection.level, log.channel.level, log.queue.level, log.mirroring.level, log.federation.level, log.upgrade.level,
        # A higher level would hide the lines that name the leader.
        log.console.level=debug, log.console.level=info, log.console.level=notice,
        log.default.level=debug, log.default.level=info, log.default.level=notice,
        log.ra.level=debug, log.ra.level=info, log.ra.level=notice,
        RABBITMQ_SERVER_*_ARGS, RABBITMQ_MAX_*, RABBITMQ_SCHEDULER_*, RABBITMQ_*_SIZE, RABBITMQ_FEATURE_FLAGS]
      weaken:
        - {option: ra.wal_sync_method, is: none, durability: crash}
        - {option: ra.wal_write_strategy, is: sync_after_notify, durability: crash}
        # These policies discard confirmed messages.
        - {option: default_policies.*.expires, durability: none}
        - {option: default_policies.*.message_ttl, durability: none}
        - {option: default_policies.*.max_length*, durability: none}
        - {option: default_policies.*.delivery_limit, durability: none}

setup: {query: declare}
ready:
  get: http://{{.Host}}:15672/api/queues/%2F/nines?columns=online
  headers: {Authorization: 'Basic {{base64 (printf "nines:%s" .Secret)}}'}
  match: '"online":\[("[^"]+",?){ {{- len .Nodes -}} }\]'
# The management API does not respond while a node is frozen.
leader:
  log: "queue 'nines' in vhost '/': \\w+ -> \\w+ in term"
  match: -> leader in term
  term: 'in term: (\d+)'
  interval: 100ms
# Unlike the management API, the metrics come from this node alone.
position:
  get: http://{{.Host}}:15692/metrics/detailed?family=ra_metrics
  match: '(?m)^rabbitmq_detailed_raft_(?:log_)?last_applied(?:_index)?\{[^}]*queue="nines"[^}]*\} (\S+)'
  interval: 100ms

client: {protocol: amqp, user: nines, password: "{{.Secret}}"}

quorum: majority

# A quorum queue confirms a message when a majority of its replicas has written it to disk:
# https://www.rabbitmq.com/docs/quorum-queues#data-safety
guarantees: {durability: power-loss}
