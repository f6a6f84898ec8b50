// Package explore searches for fault schedules that break a system, and shrinks those that do.
//
// A [Space] generates random trials, each of which is an ordinary scenario. A [Runner] runs them, and
// [Judge] finds the symptoms in their histories. A [Search] ties these together. docs/guides/find-faults.md
// describes its use.
//
// # Method
//
// Each trial has one workload, and three or five nodes. Lengths and severities are drawn on a logarithmic scale.
//
// The first trials are the simplest. The leader or one follower is isolated, crashed or paused, and the others must
// acknowledge a write within the progress timeout. If the leader is not known, each node has its own trials.
// In a leaderless system in virtual time, a node also crashes while all clients write one key.
// --safety-only skips these trials.
//
// A replicated system then gets eight standard schedules. The next few trials inject every kind of fault once. Most
// later trials follow a pattern with random parameters:
//
//   - Rounds. In each of six to nine rounds, the leader gets requests while it reaches nobody, one node in one
//     direction, or a bare majority. Then another bare majority elects a leader. That leader is isolated at once, at
//     its first acknowledged write, or after it has replicated its log. At the end, each majority serves reads of all
//     written keys.
//   - Chain of leader changes. Under load, each leader is isolated, paused or stopped until another is elected.
//   - Contested voter. In virtual time, the two sides of a partition compete for a node that keeps restarting.
//   - Node far behind. A node misses so many writes that it needs a snapshot, and fails while it installs the snapshot
//     with slow fsyncs.
//   - Deposed leader. An isolated leader gets only reads, while its successor accepts writes.
//   - Deposed participants. The leaders of shards are replaced during transactions.
//
// With the workload leader-election, two in five later trials are handovers instead, and none has rounds. The holder of the
// lock is crashed, paused or isolated, and nodes may fail at that time or while its lease runs out. The other trials get
// up to two such faults. If the search has no other workload, its first trials take the holder away.
//
// Most trials with rounds have no other load and no probes, because later writes can repair the damage. A quarter hold
// messages back for several elections. Over TCP, such data arrives as soon as its link is healed. A system with long
// timeouts gets fewer rounds and final reads, and a sharded one gets no rounds. If the leader is not known, the rounds
// have fixed times.
//
// The summary says in how many trials a node received a snapshot, and in how many it failed during the installation.
// The in-process protocols and the logs of etcd, ZooKeeper, Redis and Valkey show both. A Maelstrom node shows only the
// transfer, by a message that is named like a snapshot.
//
// The other trials have up to 16 overlapping faults of one to four kinds. A few kinds find more than all at once,
// because faults suppress each other (swarm testing; Groce et al., ISSTA 2012).
//
// Every second trial ends with a check of progress, or every fourth in virtual time or with thresholds, unless it has
// no probes. All faults are healed, and in most checks another fault stays until the end. Clients then wait for at
// least a third of the progress timeout, so that slow writes count as progress.
//
// After a finding, the search avoids kinds of fault, workloads and cluster sizes in proportion to how often their
// trials had a finding. Once a healthy majority has made no progress, the checks of progress have no fault of their
// own.
//
// A new finding is confirmed by up to 17 runs of its trial, which miss a bug that shows in a quarter of the runs less than
// once in 100 times. If it rarely shows in virtual time, as many runs with other seeds follow. Shrinking then removes
// faults, settings and nodes, and shortens the trial, as long as the same check finds the same anomaly. Unless the seed
// fixes the history, each candidate must show it twice. The rarer the symptom, the more attempts a candidate gets.
//
// # Slices
//
// A plan depends only on the seed, the trial's number and the time scale, so slices divide the numbers. Until
// a slice has confirmed a finding, it runs exactly the whole search's trials with those numbers. Afterwards it avoids what
// it has found itself, as described above, and so may run other plans than the whole search would, but still none of
// another slice. A slice that has to measure the time scale does so alone.
//
// # When a trial ends
//
// With regression.linger, a trial shortens these waits once every fault has been injected:
//
//   - A fault, or the time after the last one, that lasts the progress timeout or longer ends the linger time after a
//     probe's write has shown progress in every shard, and so has a write of the workload if it has any.
//   - A sequence whose elections were fast skips the time that it has left. The time after the last fault keeps its
//     length.
//   - Requests without a response get an unknown outcome, the linger time after the cluster has formed again.
//
// In virtual time, a trial is stopped if its nodes flood each other with messages after they have broken a guarantee.
//
// # Checks of progress
//
// If the workload's attempts have a timeout, only the probes must make progress. A lack of progress is inconclusive if
// threads waited for a CPU for over 60% of the trial. In a sharded cluster, the progress of each shard is checked while
// all shards can elect a leader and no router has a fault. For a sharded system file, it is checked only while no fault
// is active. No progress is due while a node is throttled, because an overloaded leader can keep its role.
//
// With the workload leader-election, the lease is the shortest of 2 s, 4 s, 8 s and so on that the server grants,
// unless workload.lease is set. Above 5 s, three leases replace the 15 s in the progress timeout.
//
// If a system declares no timeout, the first trials measure its failover, which is rounded down to 250 ms, 500 ms, 1 s
// and so on. A trial in virtual time is given up as inconclusive after 20 s of real time.
//
// # Maintenance
//
// One trial in five runs a maintenance operation, or one in two if --include or --faults names its kind. Up to two
// faults overlap it, and one of its steps can trigger a third. A restarted node counts as failed until it has caught
// up, and an empty node until it is also a full member. The absence of one node alone never counts as the loss of the
// quorum.
//
//   - A lack of progress is no finding while the operation and other faults leave no quorum. Only thresholds on wrong
//     results, such as lost writes, then apply.
//   - If a real server's node was wiped while no quorum of its cluster or shard was running and connected, nothing that
//     the trial shows is a violation.
//   - It is a finding if a server refuses a change of membership for the progress timeout, with no other fault active.
//   - If the operation ran out of time or a switchover failed, thresholds are not applied. The cluster must still
//     recover, unless a node was left outside it.
//
// This package is an implementation detail of nines.
package explore
