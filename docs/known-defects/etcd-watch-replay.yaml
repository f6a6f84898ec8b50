name: etcd-watch-replay
description: A follower of etcd catches up from a snapshot, and repeats old events to its watcher
systems:
  - {system: etcd, label: affected, args: [--snapshot-count=1000]} # the etcd on PATH, which is 3.4.23 on Debian 12
  - {system: etcd, label: fixed, version: v3.5.8, args: [--snapshot-count=1000]}
links: none
warmup: 1s
duration: 21s
workload: {name: watchers}
# The follower repeats the events since its watcher last fell behind. So the messages that wait for it during the pause
# must be mostly probes, whose keys are not watched.
probes: {rate: 200}
load: {arrivals: constant, policy: leader, schedule: [{at: 0s, rate: 10}, {at: 6s, rate: 1000}, {at: 18s, rate: 10}]}
faults:
  # The leader keeps 5,000 entries behind its snapshot, so the follower must miss more. A pause leaves its watch open.
  - {at: 1s, for: 18s, fault: pause(follower)}
