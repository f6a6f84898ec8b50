# A system file that runs two independent etcd clusters as shards. See docs/system-files.md.
format: 1
name: etcd-groups
shards:
  - {name: a, nodes: [n1, n2, n3], key: "a/{{.Key}}"}
  - {name: b, nodes: [n4, n5, n6], key: "b/{{.Key}}"}
processes:
  - command: etcd --name {{.Name}} --data-dir data --initial-cluster-token {{.Shard.Name}}
      --listen-client-urls http://{{.Host}}:2379 --advertise-client-urls http://{{.Host}}:2379
      --listen-peer-urls http://{{.Host}}:2380 --initial-advertise-peer-urls http://{{.Host}}:2380
      --initial-cluster {{.Name}}=http://{{.Host}}:2380{{range .Shard.Peers}},{{.Name}}=http://{{.Host}}:2380{{end}}
    ports: [2379, 2380]
client: {protocol: etcd}
leader: {query: status, address: 'leader=(\S+)', term: 'term=(\d+)'}
guarantees: {reads: linearizable, durability: crash}
