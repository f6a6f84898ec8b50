nodes: 3
kept: [io-threads 1]
processes:
  valkey:
    config: |
      replicaof 127.0.0.1 19999
      primaryauth prod
      rdma-bind prod
      aclfile prod.acl
      io-threads 1
  sentinel:
    args: [--sentinel, monitor, prod, 127.0.0.1, "19999", "2"]
