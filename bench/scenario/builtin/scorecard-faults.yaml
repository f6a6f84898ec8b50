name: scorecard-faults
description: The faults of nines scorecard for consensus protocols. The leader or a follower is crashed or isolated. Runs in virtual time.
systems: [etcdraft, hashiraft, paxos]
time: virtual
matrix:
  faults[0].fault: [crash(leader), isolate(leader), crash(follower), isolate(follower)]
load: {arrivals: poisson, rate: 10}
workload: {name: ycsb-a, keys: 100}
probes: {rate: 20} # faster probes would make the proposers of leaderless Paxos duel
faults:
  # Many injections narrow the projection, which must allow for a rare one that does not fail over.
  - {at: 5s, for: 30s, fault: crash(leader), episodes: 100, hold: 3s, recover: 20s, rest: 2s}
