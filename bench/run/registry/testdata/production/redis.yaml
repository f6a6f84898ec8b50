nodes: 3
kept: [maxmemory 1gb, failover-timeout mymaster 9000]
processes:
  redis:
    config: "\ufeffREPLICAOF 127.0.0.1 19999\r\nbind prod\r\nmaxmemory 1gb\r\ninclude prod.conf\r\nloadmodule prod.so\r\ndbfilename prod.rdb\r\n\
      masterauth prod\r\nrename-command CONFIG prod\r\n\t\"slaveof\" localhost 19999\r\n"
    args: [--replicaof, localhost, "19999", --dir, prod]
  sentinel:
    config: |
      sentinel myid 0123456789012345678901234567890123456789
      SENTINEL MONITOR prod 127.0.0.1 19999 2
      sentinel "known-sentinel" prod localhost 19999 0123456789012345678901234567890123456780
      sentinel known-replica prod 127.0.0.1 19999
      sentinel failover-timeout prod 9000
      sentinel rename-command prod CONFIG secret
      sentinel client-reconfig-script prod move-vip.sh
