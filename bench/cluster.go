package bench

import (
	"context"
	"time"
)

// A Client is one session with one node. It performs one operation at a time and is not safe for
// concurrent use.
type Client interface {
	// Do performs op and returns its reply. The error wraps [ErrRejected] if op definitely had no
	// effect. After any other error the effect is unknown, and the session must not be used again.
	//
	// ctx lives as long as the session. It is canceled when the operation in flight times out, and Do
	// must then return promptly, whatever happened to the request. Do must not retain op.
	Do(ctx context.Context, op *Op) (Reply, error)
	Close() error
}

// A Cluster is a system under test that is already running.
type Cluster interface {
	// Nodes returns the node names in a fixed order. Sample.Node is an index into this slice.
	Nodes() []string
	// Dial opens a session with one node. Session IDs are unique within a trial, so systems can use them
	// to deduplicate retried commands.
	Dial(ctx context.Context, node string, session uint64) (Client, error)
	// Close stops everything that the cluster started and waits until it has stopped.
	Close() error
}

// Status is the state that a node reports about itself. The zero value means that the node is down.
type Status struct {
	Up        bool   `json:"up"`
	Leader    string `json:"leader"` // the leader according to this node; "" if unknown
	Term      uint64 `json:"term"`   // term, ballot or epoch; 0 if the system has none
	Committed uint64 `json:"committed"`
	Applied   uint64 `json:"applied"` // index of the last applied log entry
	Digest    uint64 `json:"digest"`  // hash of all commands up to Applied

	// Sharded systems set InDoubt and Locks. A replicated system without one log counts its undecided commands in InDoubt.
	InDoubt int `json:"in_doubt,omitempty"` // prepared transactions whose outcome this node does not know
	Locks   int `json:"locks,omitempty"`    // number of locked keys

	// LeaderUnanswered means that the node is up, but the request for its leader failed or timed out.
	// Leader and Term may then be out of date.
	LeaderUnanswered bool `json:"-"`
	// LeaderInferred means that the node did not say whom it follows. Leader and Term then come from other nodes.
	LeaderInferred bool `json:"-"`
}

// An Inspector is a [Cluster] whose nodes report their status.
type Inspector interface {
	Status(node string) Status
}

// Leads returns the index of the current leader, or -1 if there is none. The leader is a node that is up
// and reports itself as leader. A deposed leader behind a network partition may still do so, so the
// highest term wins.
func Leads(in Inspector, nodes []string) int {
	leads, term := -1, uint64(0)
	for i, n := range nodes {
		s := in.Status(n)
		if s.Up && s.Leader == n && (leads < 0 || s.Term > term) {
			leads, term = i, s.Term
		}
	}
	return leads
}

// Cost counts the network and disk usage of a cluster since it started.
type Cost struct {
	Messages  uint64 `json:"messages"`   // messages sent between nodes
	Bytes     uint64 `json:"bytes"`      // encoded size of the messages sent between nodes
	Syncs     uint64 `json:"syncs"`      // fsyncs
	DiskBytes uint64 `json:"disk_bytes"` // bytes written to stable storage
	// Overflow counts messages that were dropped because the simulated network's queue was full, not
	// because of a fault.
	Overflow uint64 `json:"overflow,omitempty"`
}

// Less returns c minus an earlier reading.
func (c Cost) Less(earlier Cost) Cost {
	return Cost{
		Messages:  c.Messages - earlier.Messages,
		Bytes:     c.Bytes - earlier.Bytes,
		Syncs:     c.Syncs - earlier.Syncs,
		DiskBytes: c.DiskBytes - earlier.DiskBytes,
		Overflow:  c.Overflow - earlier.Overflow,
	}
}

// A Coster is a [Cluster] that reports its [Cost].
type Coster interface {
	Cost() Cost
}

// A Pacer waits for a time, measured from the base time of a trial.
type Pacer interface {
	// Wait blocks until the given time, unless it has already passed, and returns the current time.
	Wait(until time.Duration) time.Duration
}
