# hashicorp/raft with its own TCP transport. make reference builds the directory stockraft, and puts it on PATH.
format: 1
name: stockraft
processes:
  - command: stockraft {{.Host}}{{range .Hosts}} {{.}}{{end}}
    ports: [28300, 28400, 28500]
client:
  protocol: http
  port: 28500
  read: {get: "/kv/{{.Key}}", absent: 404}
  write: {put: "/kv/{{.Key}}", body: "{{.Value}}"}
  rejected: [{status: 503, match: no leader}]
leader: {get: /leader, address: 'leader=(.+):28300', term: 'term=(\d+)', interval: 100ms}
