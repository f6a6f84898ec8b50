nodes: 3
kept: ['"max_payload": 2097152', '"max_connections": 5000']
processes:
  nats:
    config: |
      PASSWORD: prod
      LIMIT = 2MB
      server_name: $POD_NAME
      max_payload: $LIMIT
      max_connections: $CONNECTIONS
      INCLUDE	"prod/accounts.conf"
      authorization { user: prod, password: $PASSWORD }
      JetStream { include prod.conf; store_dir: prod }
      Cluster {
        name: prod
        Routes: ["nats-route://127.0.0.1:19999"]
      }
      leafnodes { remotes: [{url: "nats-leaf://127.0.0.1:19999"}] }
    args: [-routes, "nats-route://127.0.0.1:19999", --cluster_name=prod]
    env: {CONNECTIONS: "5000"}
