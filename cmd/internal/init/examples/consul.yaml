format: 1
name: consul
description: Consul's key-value store, through its HTTP API
version: consul version
install: see https://developer.hashicorp.com/consul/install
settings:
  multiplier: 5      # scales Raft's timeouts; 5 is Consul's default
  reads: consistent  # or stale
files:
  consul.hcl: |
    disable_update_check = true
    retry_join = {{json .Hosts}}
    retry_interval = "1s"
    limits { http_max_conns_per_client = 2000 }
    performance { raft_multiplier = {{.Settings.multiplier}} }
processes:
  - name: consul
    command: consul agent -server -bootstrap-expect {{len .Hosts}} -node {{.Name}}
      -bind {{.Host}} -client {{.Host}} -data-dir data -config-file consul.hcl
    ports: [8300, 8301, 8302, 8500, 8600]
client:
  protocol: http
  port: 8500
  read: {get: "/v1/kv/{{.Key}}?raw&{{.Settings.reads}}", absent: 404}
  write: {put: "/v1/kv/{{.Key}}", body: "{{.Value}}", match: "^true"}
  delete: {delete: "/v1/kv/{{.Prefix}}?recurse"}
ready: {get: /v1/operator/autopilot/health, match: '"FailureTolerance":[1-9]'}
leader: {get: /v1/status/leader, address: '"(.+):8300"'}
position: {get: /v1/agent/self, match: '"applied_index":"(\d+)"', interval: 100ms}
state_transfer: # the beginning looks like that of a node's own snapshot
  ends: [copied to local snapshot, failed to copy snapshot, failed to receive whole snapshot]
guarantees: {reads: linearizable, durability: power-loss}
