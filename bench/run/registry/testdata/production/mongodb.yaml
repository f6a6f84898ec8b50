nodes: 1
kept: ['"cacheSizeGB": 0.3', --oplogSize 100, ttlMonitorEnabled=false]
processes:
  mongod:
    config: |
      storage:
        dbPath: prod
        wiredTiger: {engineConfig: {cacheSizeGB: 0.3}}
      systemLog: {destination: file, path: prod.log, logAppend: true}
      processManagement: {fork: true, pidFilePath: prod.pid}
      net:
        port: 19999
        bindIp: prod
        tls: {mode: requireTLS, certificateKeyFile: prod.pem}
      replication.replSetName: prod
      security: {authorization: enabled, keyFile: prod.key}
      setParameter: {mongotHost: "127.0.0.1:19999", searchIndexManagementHostAndPort: prod}
    args: [--replSet, prod/127.0.0.1:19999, -f, prod.conf, --oplogSize, "100", --setParameter, ttlMonitorEnabled=false, --setParameter=mongotHost=prod]
