// Package etcdraft runs etcd's Raft library (go.etcd.io/raft/v3) as a system under test.
//
// The library does no I/O, so this package drives it. One goroutine owns the RawNode and applies
// committed entries. Another writes the log with group commit, by default using the
// library's asynchronous storage writes. Snapshots are saved in the background. By default, reads are
// linearizable through ReadIndex (Ongaro's thesis, section 6.4).
//
// So that a seed fixes the history in virtual time, the election timeouts are drawn from that seed, with the library's
// distribution.
//
// The library has no default for HeartbeatTick, ElectionTick and MaxInflightMsgs. This package uses 10 and 100 ticks of
// 10 ms, and 256 messages. The etcd server uses 1 and 10 ticks of 100 ms, and 512 messages. In place of TCP, this
// package retransmits requests for votes after a heartbeat interval.
//
// In a cluster of one node, the library's ReadIndex can be too low after a restart, so a read waits for an entry of the
// new term.
//
// This package is an implementation detail of nines.
package etcdraft

import (
	"fmt"

	"nines/adapters/replica"
)

// Reads selects how a node serves reads.
type Reads string

const (
	// ReadIndex confirms leadership with a quorum once per batch of reads. It is linearizable.
	ReadIndex Reads = "linearizable"
	// ReadLease uses the library's lease: a leader serves reads until CheckQuorum, which is required,
	// makes it step down. CheckQuorum runs once per election timeout, so an isolated leader continues
	// for one to two election timeouts, while the others elect a new leader after one to two. Reads may
	// therefore be stale for up to one election timeout, even with perfect clocks.
	ReadLease Reads = "lease"
	// ReadLocal serves reads from the node's own state, which may be stale.
	ReadLocal Reads = "local"
)

// Config holds the library options that nines exposes.
type Config struct {
	Reads Reads // default ReadIndex
	// PreVote makes a node check that it could win before it starts an election (Ongaro's thesis,
	// section 9.6), so that a node that was isolated does not depose a healthy leader.
	PreVote bool
	// CheckQuorum makes a leader step down if it has not heard from a quorum for an election timeout.
	CheckQuorum bool
	// SyncWrites turns the library's AsyncStorageWrites off, as in the etcd server. A node then sends nothing
	// while it waits for an fsync, so a leader whose disk stalls is replaced.
	SyncWrites bool
}

// DefaultConfig returns the options that etcd itself uses, except that storage writes are asynchronous.
func DefaultConfig() Config {
	return Config{Reads: ReadIndex, PreVote: true, CheckQuorum: true}
}

// Validate returns an error if the configuration is invalid.
func (c Config) Validate() error {
	switch c.Reads {
	case ReadIndex, ReadLocal:
	case ReadLease:
		if !c.CheckQuorum {
			return fmt.Errorf("reads: lease needs checkquorum: true, because without it a deposed leader does not notice that its lease has expired")
		}
	default:
		return fmt.Errorf("reads: %q is not a read mode: want linearizable, lease or local", c.Reads)
	}
	return nil
}

// Open returns a function that opens nodes with this configuration. On an event loop, the nodes run as
// step machines; see [NewMachine].
func Open(cfg Config) (replica.Open, error) {
	if err := cfg.Validate(); err != nil {
		return nil, fmt.Errorf("etcdraft: %w", err)
	}
	return func(env replica.Env) (replica.Replica, error) {
		if env.Agenda != nil {
			return openOnLoop(env, cfg)
		}
		return open(env, cfg)
	}, nil
}
