// Package raftshard has the parts shared by the systems whose shards are Raft groups. A [Node] runs the Raft log of its
// shard and routes requests. A [Protocol] adds the replicated state, and what the leader of a shard does.
//
// # Routing
//
// Each leader announces itself to all nodes once per heartbeat interval. Any node accepts a client's request, and
// sends it to the leader of a participant, which coordinates it. That is the node's own shard if possible, and
// otherwise the shard of the first key. A write is executed at most once: if that leader is replaced before it
// responds, the outcome is unknown.
//
// This package is an implementation detail of nines.
package raftshard
