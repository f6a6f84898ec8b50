nodes: 2
kept: [snapCount=50000, -Xmx200m, -Dzookeeper.forceSync=no]
durability: crash
processes:
  zookeeper:
    config: |
      ! prod ensemble
      dataDir : prod
      snapCount=50000
      server.3=127.0.0.1:19999:19999
      server.4=\
        localhost:19999:19999
      dynamicConfig\
        File=prod.dynamic
      metricsProvider.className=prod.Provider
    args: [-Xmx200m, "-javaagent:prod.jar=7071:prod.yaml", "@prod.options", -Dcom.sun.management.jmxremote.port=19999]
    env:
      JVMFLAGS: -XX:OnError=prod.sh -Dzookeeper.superUser=prod -Xlog:gc:file=/srv/prod/gc.log
      JAVA_TOOL_OPTIONS: -Dzookeeper.forceSync=no -agentlib:prod
      ZOOMAIN: prod.Main
