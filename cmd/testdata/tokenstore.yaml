format: 1
name: tokenstore
x-ticket: &ticket {X-Ticket: "{{.Vars.ticket}}"}
processes: [{command: "/usr/bin/python3 tokenstore.py {{.Host}} {{index .Hosts 0}} {{.Secret}}", ports: [8080]}]
setup:
  - {post: "/login?{{.Secret}}", match: 'welcome (?P<ticket>\S+)'}
  - {get: "/primary?{{.Secret}}", headers: *ticket, nodes: leader}
health: {get: "/primary?{{.Secret}}", headers: *ticket, interval: 2s}
leader: {get: "/primary?{{.Secret}}", headers: *ticket, address: (.+), interval: 2s}
ready: {get: "/primary?{{.Secret}}", headers: *ticket}
client:
  protocol: http
  port: 8080
  read: {get: "/{{.Key}}?{{.Secret}}", headers: *ticket, absent: 404}
  write: {put: "/{{.Key}}?{{.Secret}}", headers: *ticket, body: "{{.Value}}"}
  delete: {delete: "/{{.Key}}?{{.Secret}}", headers: *ticket}
