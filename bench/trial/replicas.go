package trial

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"hash/maphash"
	"slices"
	"sync"
	"time"

	"nines/bench"
	"nines/internal/sleep"
	"nines/results"
	"nines/results/measure/shard"
	"nines/workloads/readback"
)

// compareReplicas compares the replicas of the cluster, or those of each shard.
func (t *trial) compareReplicas(ctx context.Context, c serverCluster, in bench.Inspector, converged bool) (*results.Replicas, []results.Final) {
	f := &t.result.Facts
	if !f.Guarantees.Partitioned {
		return t.compareSet(ctx, c, in, converged, func() ([]string, int) { return t.listReplicas(ctx, in) })
	}
	all := new(results.Replicas)
	statuses := t.statuses(in)
	for _, nodes := range shard.ReplicaSets(f) {
		r, after := t.compareSet(ctx, c, in, converged, func() ([]string, int) { return nodes, bench.Leads(in, nodes) })
		if r == nil {
			return nil, nil
		}
		all.Reference = cmp.Or(all.Reference, r.Reference)
		for _, replica := range r.Nodes {
			replica.Reference = r.Reference
			all.Nodes = append(all.Nodes, replica)
			at := slices.Index(f.Nodes, replica.Node)
			statuses[at] = after[at]
		}
	}
	return all, statuses
}

// compareSet reads every key from the replicas that list returns with the index of their leader, and compares them.
// It also returns the nodes' statuses after the last scan, or nothing if the replicas cannot be read one by one.
// A write that its client abandoned
// may still be applied between two scans, so a difference counts only if it persists: for the settle time, or
// for one more scan if the nodes have already used that time without converging.
//
// A replica that catches up during a scan is read again. Its old data and its new log position would
// otherwise look like divergence.
func (t *trial) compareSet(ctx context.Context, c serverCluster, in bench.Inspector, converged bool, list func() ([]string, int)) (*results.Replicas, []results.Final) {
	const pause = 500 * time.Millisecond
	began := time.Now()
	caughtUp := make(map[string]bool) // the nodes that had the reference's log position before a scan
	for attempt := 1; ; attempt++ {
		nodes, leader := list()
		if len(nodes) < 2 {
			return nil, nil
		}
		before := t.statuses(in)
		scans := t.scanReplicas(ctx, c, nodes)
		if errors.Is(scans[0].Err, errors.ErrUnsupported) {
			return nil, nil
		}
		after := t.statuses(in)
		r := readback.Compare(nodes, scans, leader)
		same, outdated := true, false
		for _, n := range r.Nodes {
			same = same && !n.Differs() && n.Error == ""
			caughtUp[n.Node] = caughtUp[n.Node] || samePosition(before, n.Node, r.Reference)
			if n.Differs() && !caughtUp[n.Node] && samePosition(after, n.Node, r.Reference) {
				outdated = true
				caughtUp[n.Node] = true
			}
		}
		persists := attempt > 1 && !outdated && (!converged || time.Since(began) >= t.Settle)
		if same || persists || !sleep.For(ctx, pause) {
			return r, after
		}
	}
}

// samePosition reports whether two nodes have applied the same part of the log.
func samePosition(statuses []results.Final, a, b string) bool {
	applied := make(map[string]uint64)
	for _, s := range statuses {
		applied[s.Node] = s.Applied
	}
	return applied[a] == applied[b]
}

// A replicaLister is a cluster whose replicas need not be its nodes, which may be only entry points.
type replicaLister interface {
	// ListReplicas returns names for ScanReplica, the leader first, or nil if the nodes are the replicas.
	ListReplicas(ctx context.Context) []string
}

// listReplicas returns the replicas to compare, and the index of the leader or -1.
func (t *trial) listReplicas(ctx context.Context, in bench.Inspector) (names []string, leader int) {
	if c, ok := t.cluster.(replicaLister); ok {
		if names := c.ListReplicas(ctx); names != nil {
			return names, 0
		}
	}
	return t.cluster.Nodes(), bench.Leads(in, t.cluster.Nodes())
}

// scanReplicas reads the nodes concurrently.
func (t *trial) scanReplicas(ctx context.Context, c serverCluster, nodes []string) []readback.Scan {
	scans := make([]readback.Scan, len(nodes))
	seed := maphash.MakeSeed()
	var all sync.WaitGroup
	for i, n := range nodes {
		all.Go(func() { scans[i] = t.scanReplica(ctx, c, n, seed) })
	}
	all.Wait()
	return scans
}

// scanReplica reads one node. It fails if the node stops delivering keys, however many it has.
func (t *trial) scanReplica(ctx context.Context, c serverCluster, node string, seed maphash.Seed) readback.Scan {
	const idleTimeout = 10 * time.Second
	ctx, cancel := context.WithCancelCause(ctx)
	defer cancel(nil)
	idle := time.AfterFunc(idleTimeout, func() { cancel(fmt.Errorf("no response for %v", idleTimeout)) })
	defer idle.Stop()
	values := make(map[string]uint64)
	err := c.ScanReplica(ctx, node, func(key string, value []byte) {
		values[key] = maphash.Bytes(seed, value)
		idle.Reset(idleTimeout)
		t.Alive()
	})
	if err != nil && ctx.Err() != nil {
		err = context.Cause(ctx)
	}
	return readback.Scan{Values: values, Err: err}
}
