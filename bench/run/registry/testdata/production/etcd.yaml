nodes: 3
kept: [snapshot-count=20000, GOGC=50]
processes:
  etcd:
    config: |
      name: prod-1
      data-dir: /srv/prod/etcd
      snapshot-count: 20000
      listen-client-urls: http://127.0.0.1:19999
      initial-cluster: n1=http://127.0.0.1:19999
      initial-cluster-token: prod
      initial-cluster-state: existing
      discovery-srv: prod
      log-outputs: [prod.log]
      client-transport-security: {cert-file: prod.pem, client-cert-auth: true}
    args: [--config-file, prod.yml, -initial-cluster-token=prod]
    env: {ETCD_DISCOVERY: "http://127.0.0.1:19999/prod", HTTP_PROXY: "127.0.0.1:19999", https_proxy: prod, GOGC: "50"}
