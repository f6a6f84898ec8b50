package epaxos

import (
	"slices"

	"nines/adapters/replica"
	"nines/adapters/replica/step"
)

type kind uint8

// The paper's messages, and three that lost messages and restarts make necessary.
const (
	msgPreAccept kind = iota
	msgPreAcceptOK
	msgAccept
	msgAcceptOK
	msgCommit
	msgRecover
	msgRecoverOK
	msgValidate
	msgValidateOK
	msgWaiting // sent only if the instance is backed, because it has no effect otherwise

	msgRefuse  // the sender has promised a higher ballot
	msgQuery   // requests the decision, with its command
	msgDurable // to the sender itself: its decision for the fast path is on disk
)

// A message concerns one instance.
type message struct {
	kind kind
	id
	ballot  step.Ballot
	deps    deps
	payload []byte  // left out if the receiver should have it
	report  *report // of msgRecoverOK and msgValidateOK
}

type report struct {
	vote     vote
	invalid  bool
	suspects []id
}

func (m *message) size() int {
	size := step.Numbers(2+len(m.deps)) + step.LengthSize + len(m.payload)
	if r := m.report; r != nil {
		size += step.Numbers(1 + len(r.vote.deps) + len(r.vote.proposed) + len(r.suspects))
	}
	return size
}

// A batch has the messages of one step for one node. Commands share messages and fsyncs but never an instance, because
// they would then share their conflicts.
type batch []message

// Appends reports whether the batch carries log entries.
func (b batch) Appends() bool {
	return slices.ContainsFunc(b, func(m message) bool { return len(m.payload) > 0 })
}

// Connection keeps all batches in order, so that a decision does not overtake its command.
func (batch) Connection() uint8 { return replica.EntryConnection }

// An outbox collects the messages for each node.
type outbox []batch

func (o outbox) add(to int, m message) { o[to] = append(o[to], m) }

// broadcast adds a message for all nodes but one.
func (o outbox) broadcast(except int, m message) {
	for to := range o {
		if to != except {
			o.add(to, m)
		}
	}
}

// flush empties the outbox, and appends its batches to out.
func (o outbox) flush(out []step.Message, limits replica.Batch) []step.Message {
	for to, rest := range o {
		for len(rest) > 0 {
			count, size := 0, 0
			for count < len(rest) && !limits.Full(count, size+rest[count].size()) {
				size += rest[count].size()
				count++
			}
			out = append(out, step.Message{Peer: to, Body: slices.Clone(rest[:count]), Size: size})
			rest = rest[count:]
		}
		o[to] = slices.Delete(o[to], 0, len(o[to]))
	}
	return out
}

// A heartbeat goes from every node to every other.
type heartbeat struct {
	rows     []progress
	hearsYou bool
	quorate  bool // the sender is connected to a majority
}

// progress has the fields of a [row] that other nodes need.
type progress struct{ dropped, lastCommitted, top uint64 }

// A fetch requests decisions, or the snapshot.
type fetch struct {
	missing  []id
	snapshot bool
}

// fetched ends the response to a fetch.
type fetched struct{ snapshot []byte }

// Connection keeps a snapshot from delaying commands.
func (f *fetched) Connection() uint8 {
	if f.snapshot != nil {
		return replica.SnapshotConnection
	}
	return replica.EntryConnection
}

// reserved tells a node that its own reservation up to this index is on disk.
type reserved uint64
