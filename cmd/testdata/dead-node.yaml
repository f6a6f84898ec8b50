format: 1
name: dead-node
processes: [{command: "python3 dead-node.py {{.Host}} {{index .Hosts 0}}"}]
ready: {get: /unused, status: 404}
client:
  protocol: http
  port: 18081
  read: {get: "/{{.Key}}", absent: 404}
  write: {put: "/{{.Key}}", body: "{{.Value}}"}
