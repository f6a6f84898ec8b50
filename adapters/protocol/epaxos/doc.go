// Package epaxos implements EPaxos*, the corrected Egalitarian Paxos of Ryabinin, Gotsman and Sutra ("Making Democracy
// Work", OPODIS 2025, arXiv 2511.02743). Commit and recovery follow the TLA+ specification of that paper.
//
// Each node coordinates the commands of its own clients, in its own row of consensus instances. An instance decides a
// command and its dependencies, so that two invariants hold:
//
//   - Agreement: all nodes commit the same value in an instance.
//   - Visibility: of two committed commands that conflict, at least one depends on the other.
//
// Every node executes the strongly connected components of the dependency graph in topological order. Commands that do
// not conflict thus run in different orders on different nodes.
//
// The paper assumes reliable links, unlimited memory, finitely many commands, and nodes that never restart. These files
// say what replaces each assumption:
//
//   - timers.go and catchup.go retransmit, detect failures and fetch lost decisions.
//   - instance.go and conflicts.go bound the dependency sets, and snapshot.go bounds the log.
//   - requests.go keeps a component from growing without end.
//   - coordinator.go and log.go decide what must be durable.
//
// This implementation adds to the paper:
//
//   - Batched commands share messages and fsyncs, but not conflicts.
//   - A node holds back commands that conflict with two of its committed but unexecuted ones. Otherwise a hot key's
//     dependency chain never ends.
//   - A node proposes during its own fsync, in instances that it reserved on disk. A sudden burst waits for one more
//     fsync.
//   - Dependencies are one index per node, and snapshots are merged key by key.
//
// Commands conflict if one writes a key that the other uses, and a scan over absent keys conflicts with every write. A
// node responds to a command after executing it. The failpoint decided precedes the announcement of a commit.
//
// This package is an implementation detail of nines.
package epaxos
