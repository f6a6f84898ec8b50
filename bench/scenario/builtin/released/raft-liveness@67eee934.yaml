name: raft-liveness
description: The scenario raft-liveness as release 67eee934 defined it.
family: literature
systems:
  - {system: etcdraft, label: raft, prevote: false, checkquorum: false}
  - {system: etcdraft, label: raft-prevote, prevote: true, checkquorum: false}
  - {system: etcdraft, label: raft-checkquorum, prevote: false, checkquorum: true}
  - {system: etcdraft, label: raft-both}
  - hashiraft
  - {system: raft, label: textbook}
nodes: 5
time: virtual
timing: {heartbeat: 100ms, election: 500ms}
matrix:
  faults[0]:
    - {at: 5s, for: 60s, stage: transfer-leader(n3), fault: "links(n1-n2-n3, n2-n4, n3-n5)", episodes: 4, recover: 15s, rest: 500ms}
    - {at: 5s, for: 60s, stage: [kill(n5), transfer-leader(n4)], fault: "links(n1-n2-n3, n2-n4)", episodes: 4, recover: 15s, rest: 500ms}
load: {arrivals: constant, rate: 50, abandon: 2s}
workload: {name: ycsb-a, keys: 100, reads: 0, value_size: 8}
probes: {rate: 10}
faults:
  - {at: 5s, for: 60s, fault: "links(n1-n2-n3, n2-n4, n3-n5)", episodes: 4, recover: 15s, rest: 500ms}
reported:
  - {source: Howard and Abraham (2020), system: raft, fault: "links(n1-n2-n3, n2-n4, n3-n5)", outcome: no stable leader}
  - {source: Howard and Abraham (2020), system: raft-prevote, fault: "links(n1-n2-n3, n2-n4, n3-n5)", outcome: a stable leader}
  - {source: Howard and Abraham (2020), system: raft-prevote, fault: "links(n1-n2-n3, n2-n4)", outcome: no new leader}
  - {source: Howard and Abraham (2020), system: raft-both, outcome: a stable leader}
