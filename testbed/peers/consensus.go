package main

import (
	"errors"
	"fmt"
	"os"
	"sync/atomic"
	"time"

	"nines/adapters/disk"
	"nines/adapters/host/inproc"
	"nines/adapters/link"
	"nines/adapters/replica"
	"nines/bench"
	"nines/bench/run/registry"
	"nines/workloads"
)

// Settings shared by all clusters.
const (
	heartbeat = 100 * time.Millisecond
	election  = time.Second
	// Entries between snapshots, and entries kept after compaction.
	snapshotEvery, trailing = 100_000, 50_000
)

var nodes = []string{"n1", "n2", "n3"}

// consensus compares the throughput of 16-byte writes on three nodes. All clusters use package kv as
// their state machine, pass messages in-process, and acknowledge a write once a majority has fsynced it
// to one shared real disk. All sessions connect to the leader.
func consensus() comparison {
	sessions := []int{1, 64, 1024}
	c := comparison{metrics: rateMetrics(sessions, "replicated writes")}
	for _, name := range []string{"paxos", "etcdraft"} {
		c.ours = append(c.ours, candidate{name, writes(sessions, func(dir string) (*cluster, error) { return startOurs(name, dir) })})
	}
	c.theirs = []candidate{
		{"raft", writes(sessions, startRaft)},
		{"dragonboat", writes(sessions, startDragonboat)},
	}
	return c
}

// A cluster is a running cluster with a leader.
type cluster struct {
	bench.Cluster
	leader   int           // index of the leader among the nodes
	sessions atomic.Uint64 // the last session ID issued
}

// writes returns a benchmark that starts a fresh cluster and measures its write throughput.
func writes(sessions []int, start func(dir string) (*cluster, error)) func() ([]float64, error) {
	return func() (all []float64, err error) {
		dir, err := os.MkdirTemp("", "nines-peers-")
		if err != nil {
			return nil, err
		}
		defer func() { err = errors.Join(err, os.RemoveAll(dir)) }()
		c, err := start(dir)
		if err != nil {
			return nil, fmt.Errorf("start: %w", err)
		}
		defer func() { err = errors.Join(err, c.Close()) }()
		w, err := workloads.New("ycsb-a", workloads.Config{Reads: new(float64), ValueSize: 16})
		if err != nil {
			return nil, err
		}
		return rates(sessions, func(n int, d time.Duration) (float64, error) {
			return closedLoop(c, w, n, d)
		})()
	}
}

// startOurs starts a cluster of the named system that is built into nines.
func startOurs(name, dir string) (*cluster, error) {
	sys, err := registry.Lookup(name)
	if err != nil {
		return nil, err
	}
	ready, err := sys.Prepare(sys.Effective(nil))
	if err != nil {
		return nil, err
	}
	c, err := ready.Start(inproc.Config{
		Nodes: nodes, Links: link.Config{Precise: true}, Disk: disk.Config{Dir: dir}, Seed: 1,
		Timing: replica.Timing{Heartbeat: heartbeat, Election: election},
		Batch:  replica.Batch{MaxBytes: 1 << 20, MaxEntries: 1024, SnapshotEvery: snapshotEvery, Trailing: trailing},
	})
	if err != nil {
		return nil, err
	}
	return awaitLeader(c, func() int { return bench.Leads(c.(bench.Inspector), nodes) })
}

// awaitLeader polls until leader returns a node index.
func awaitLeader(c bench.Cluster, leader func() int) (*cluster, error) {
	for deadline := time.Now().Add(20 * time.Second); time.Now().Before(deadline); time.Sleep(time.Millisecond) {
		if i := leader(); i >= 0 {
			return &cluster{Cluster: c, leader: i}, nil
		}
	}
	return nil, errors.Join(errors.New("no leader after 20 s"), c.Close())
}
