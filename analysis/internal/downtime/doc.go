// Package downtime answers how long a system was down: the outages of the cluster, of each node and of each kind of
// operation, and the [Episode] of each fault from its injection to the recovery.
//
// # Outages of the workload
//
// docs/measurement.md states the rule. An outage of the workload begins with the first request that it affects, and
// needs enough requests that failed, or took 100 ms longer than usual:
//
//   - Chance must explain them with a probability below one in a billion, given the failures just before and after.
//     That takes 7 requests in a healthy service, and 30 if half of all requests fail anyway. In a closed loop, two
//     waiting sessions are enough.
//   - A request does not count if its node failed or delayed its own probes while another node did not. A client that
//     is pinned to a dead node therefore makes no outage, and neither does a route that is slow to leave one.
//   - If they all succeed in the end, the pause must also exceed three times their usual latency, because conflicting
//     requests complete in batches. In a closed loop, or if the probes waited too, the latency just before or after the
//     pause counts.
//   - An abort counts as a response, except after a fault that can interrupt a transaction. Even then, the outage must
//     last three times as long as contention had kept all transactions from committing before the first fault.
//
// The workload's ordinary pause excludes the time in which it is idle, and does not excuse a run of errors. A trial of
// over four million operations uses a random sample of its workload.
//
// In a leader election, an outage of the guarded writes is a full outage, but no read outage. In a sharded system,
// outages of the workload add to the downtime of the worst shard. The results by shard and by node are those of the
// probes alone.
//
// # Episodes
//
// A fault also stops the probes in flight, so an outage that appears to begin just before a fault belongs to it.
//
// The time until a new leader is a lower bound if the polls could not observe the election. With shards, it is that of
// the shard which the fault hit, or of the last to resume writes if it hit several.
//
// A fault that stops no node and cuts no link can cause a late outage. If writes were first served for longer than that
// outage lasted, the time until the first write ends at the first successful write, and not with that outage.
//
// The outcome of an episode counts a leader that wins again as a re-election.
//
// A system has recovered from a fault if no shard is in an outage when the healing begins. After three or more outages,
// the time since the last one must also exceed every interval between them. Regular pauses between batches of responses
// are slowness, if every request got a response and no leader was elected.
//
// # Nodes
//
// If one client routes the probes to their shards, a node is down while it fails its status polls. Any other node is
// down while its probes to all shards fail and another node serves.
package downtime
