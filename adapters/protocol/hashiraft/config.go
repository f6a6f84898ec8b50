// Package hashiraft runs github.com/hashicorp/raft as a system under test.
//
// The library runs its own goroutines and needs four components, which this package provides: a log and
// stable store (logStore), a snapshot store (snapshotStore), a transport over package link, and a state
// machine (fsm) that wraps package kv. A node turns calls into proposals, completes them when they are
// applied, and confirms its leadership for linearizable reads.
//
// These properties of the library affect results:
//
//   - A leader fsyncs entries before it replicates them.
//   - Heartbeats are sent at random intervals of 10% to 20% of the election timeout, so
//     replica.Timing.Heartbeat only caps CommitTimeout.
//   - A follower checks for its leader's silence only every one to two election timeouts, and refuses
//     votes until then.
//   - A follower learns the commit index from the next append, or after CommitTimeout.
//   - Appends are limited by entry count, not by size.
//   - Timeouts are drawn from the global source of math/rand.
//   - After failures, replication to a follower backs off from 10 ms up to 10 s. This is not
//     configurable.
//
// In place of TCP, the transport retransmits any request after a heartbeat interval. On a link that models TCP, it does
// so only if the connection has discarded the message. Only heartbeats of the current term bypass a follower's disk,
// whereas all heartbeats do in the library's own transport.
//
// This package is an implementation detail of nines.
package hashiraft

import (
	"fmt"
	"log/slog"
	"math"
	"time"

	"github.com/hashicorp/raft"

	"nines/adapters/replica"
	"nines/results"
)

// Reads selects how a node serves reads.
type Reads string

const (
	// ReadVerify confirms leadership with a quorum once per batch of reads. It is linearizable.
	ReadVerify Reads = "linearizable"
	// ReadLocal serves reads from the node's own state, which may be stale.
	ReadLocal Reads = "local"
)

// Config holds the library options that nines exposes.
type Config struct {
	Reads Reads // default ReadVerify
	// PreVote makes a node check that it could win before it starts an election (Ongaro's thesis,
	// section 9.6), so that a node that was isolated does not depose a healthy leader.
	PreVote bool
	// LeaderLease is how long a leader stays in office without hearing from a quorum. Zero means half
	// the election timeout, as in the library's defaults.
	LeaderLease time.Duration
	// RPCTimeout is how long a node waits for a response. Lost messages are retransmitted during that
	// time. Zero means 10 s, or the election timeout if that is longer.
	RPCTimeout time.Duration
	// Pipeline is the maximum number of appends in flight to one follower.
	Pipeline int
}

// DefaultPipeline is the pipeline depth of the library's own network transport. Deeper pipelines were
// found to increase latency and to help only over long distances (hashicorp/raft pull request 541).
const DefaultPipeline = 2

// DefaultConfig returns the library's default options.
func DefaultConfig() Config {
	return Config{Reads: ReadVerify, PreVote: true, Pipeline: DefaultPipeline}
}

// Validate returns an error if the configuration is invalid.
func (c Config) Validate() error {
	switch {
	case c.Reads == "lease":
		return fmt.Errorf("reads: lease is not supported: the library starts its leader lease when a response arrives, not when the request was sent, so the lease does not make reads safe: want linearizable or local")
	case c.Reads != ReadVerify && c.Reads != ReadLocal:
		return fmt.Errorf("reads: %q is not a read mode: want linearizable or local", c.Reads)
	case c.LeaderLease < 0:
		return fmt.Errorf("leader lease: %v is negative", c.LeaderLease)
	case c.RPCTimeout < 0:
		return fmt.Errorf("rpc timeout: %v is negative", c.RPCTimeout)
	case c.Pipeline < 1:
		return fmt.Errorf("pipeline: %d appends in flight: want at least 1", c.Pipeline)
	}
	return nil
}

const (
	// snapshotCheck is how often the library checks whether a snapshot is due; it waits one to two times
	// this long. It limits how far the log grows beyond Batch.SnapshotEvery.
	snapshotCheck = 100 * time.Millisecond
	// commitTimeout is the library's default.
	commitTimeout = 50 * time.Millisecond
	// maxEntries is the most entries per append and per leader fsync that the library accepts. Fewer would
	// limit the throughput, because the leader fsyncs one batch at a time. The library allocates room for a
	// full batch each time, so a lower batch.max_entries saves CPU time if there are few sessions.
	maxEntries = 1024
)

// raftConfig returns the library's configuration for a node.
func (c Config) raftConfig(env replica.Env) *raft.Config {
	conf := raft.DefaultConfig()
	conf.LocalID = serverID(replica.Member{Node: env.ID, Life: env.Life})
	conf.HeartbeatTimeout = env.Timing.Election
	conf.ElectionTimeout = env.Timing.Election
	conf.LeaderLeaseTimeout = c.LeaderLease
	if c.LeaderLease == 0 {
		conf.LeaderLeaseTimeout = env.Timing.Election / 2
	}
	// An idle leader waits one to two times this long before it sends the commit index to followers.
	conf.CommitTimeout = min(commitTimeout, env.Timing.Heartbeat)
	conf.PreVoteDisabled = !c.PreVote
	conf.MaxAppendEntries = maxEntries
	if n := env.Batch.MaxEntries; n > 0 {
		conf.MaxAppendEntries = min(n, maxEntries)
	}
	conf.BatchApplyCh = true
	conf.SnapshotInterval = snapshotCheck
	conf.SnapshotThreshold = env.Batch.SnapshotEvery
	if env.Batch.SnapshotEvery == 0 {
		conf.SnapshotThreshold = math.MaxUint64
	}
	conf.TrailingLogs = env.Batch.Trailing
	conf.ShutdownOnRemove = false // the host stops a removed node
	conf.NoLegacyTelemetry = true
	conf.Logger = newLogger(env.Log)
	return conf
}

// Departures returns the options in which a node differs from the defaults of the library and its network transport.
func (c Config) Departures(timing replica.Timing, batch replica.Batch) []results.Departure {
	conf := c.raftConfig(replica.Env{Timing: timing, Batch: batch, Log: slog.New(slog.DiscardHandler)})
	conf.LocalID, conf.Logger = "", nil
	ofTransport := results.Departures(
		raft.NetworkTransportConfig{MaxRPCsInFlight: c.Pipeline},
		raft.NetworkTransportConfig{MaxRPCsInFlight: raft.DefaultMaxRPCsInFlight},
	)
	all := append(results.Departures(*conf, *raft.DefaultConfig()), ofTransport...)
	if c.Reads == ReadVerify { // see verifyLimiter
		all = append(all, results.Departure{Option: "VerifyLeader", Value: "rate-limited", Default: "unlimited"})
	}
	return all
}

// Open returns a function that opens nodes with this configuration.
func Open(cfg Config) (replica.Open, error) {
	if err := cfg.Validate(); err != nil {
		return nil, fmt.Errorf("hashiraft: %w", err)
	}
	return func(env replica.Env) (replica.Replica, error) {
		n, err := open(env, cfg)
		if err != nil {
			return nil, fmt.Errorf("hashiraft: %w", err)
		}
		return n, nil
	}, nil
}
