systems:
  - {system: patroni, route: haproxy, ttl: 20s, loop_wait: 2s, retry_timeout: 3s}
application:
  command: /usr/bin/python3 orders.py
  instances: 2
  write: {put: "/orders/{{.Key}}", body: "{{.Value}}"}
  read: {get: "/orders/{{.Key}}", absent: 404}
matrix:
  application.env.RECONNECT_TIMEOUT: [300, 2]
faults:
  - {at: 10s, for: 90s, fault: crash(leader), episodes: 1, hold: 3s, recover: 1m}
