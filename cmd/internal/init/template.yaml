# A system file tells nines how to start a server and how to send it requests. The server here, mydb, is
# made up: edit the parts marked EDIT, then run "nines check" on this file.
# Guide: docs/guides/test-your-own-system.md. All fields: docs/system-files.md.
format: 1
name: mydb
install: this is the template; put your own server's command line under processes

# Defaults that a scenario can override.
settings:
  timeout: 1000

# EDIT or remove: files to write into each node's directory.
files:
  mydb.conf: |
    peers = {{join .Hosts ","}}
    election_timeout_ms = {{.Settings.timeout}}

# Commands that run once per node, before its first start.
# init:
#   - command: mydb format --data data

# EDIT: the server. It must stay in the foreground, listen on {{.Host}}, and keep its data in the
# working directory. There is no shell.
processes:
  - name: mydb
    command: mydb --id {{.Name}} --listen {{.Host}}:8080 --data data --config mydb.conf
    # bootstrap: --new-cluster    # added for the first start of the first node only
    # options:                    # what nines does with a scenario's args, env and config
    #   controlled: [id, listen, data, peers]
    #   weaken: {option: fsync, is: off, durability: crash}

# EDIT: the wire protocol: http, postgres, mysql, mongodb, redis or etcd. Only http needs the requests.
# For any other protocol, replace this section by: client: {driver: python3 driver.py}
client:
  protocol: http
  port: 8080
  read: {get: "/kv/{{.Key}}", absent: 404}
  write: {put: "/kv/{{.Key}}", body: "{{.Value}}"}
  delete: {delete: "/kv/{{.Key}}"}    # lets nines watch remove its keys

# EDIT or remove: passes when the cluster has formed and can lose a node.
ready: {get: /status, match: '"members":3'}

# EDIT: passes on the leader only. For a system without a leader: leader: none
leader: {get: /status, match: '"role":"leader"'}

# EDIT: what the system promises. Other anomalies are counted, but do not fail a run.
guarantees: {reads: linearizable, durability: crash}
