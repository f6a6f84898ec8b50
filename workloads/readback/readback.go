// Package readback performs the final reads of trials and watches.
//
// A write that a final read does not find is lost only if the read came from the current leader, or from
// replicas that have converged. Otherwise Facts.MayLag is set, and the analysis reports a bound.
//
// This package is an implementation detail of nines.
package readback

import (
	"context"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"nines/bench"
	"nines/internal/sleep"
	"nines/results"
	"nines/results/measure/shard"
)

// A Reader has the access to one cluster after its load has ended.
type Reader struct {
	Facts     *results.Facts
	Cluster   bench.Cluster
	Status    bench.Inspector // nil if the nodes report no status
	Dialer    bench.Dialer    // of the final reads; nil means Cluster, unless Retry is set
	Retry     bool            // repeat a failed read until Timeout
	Servers   bool            // the nodes are real servers
	Opaque    bool            // the nodes are no real servers, but only reads show whether they have caught up
	Converged bool            // the nodes look healthy, and report the same log if they report any

	// These are as in [bench.Config].
	Base     time.Time
	Recorder bench.Recorder
	Txns     bench.TxnRecorder
	Sessions *atomic.Uint64

	Sources func(n int) func(i int) bench.Source // n sources that together read every key once
	Clients int                                  // how many reads may be in flight
	Timeout time.Duration                        // of one read with its retries, and of the wait for a leader
	Limit   time.Duration                        // of reading every key; on an existing cluster, of the reads that fail
	Settle  time.Duration                        // how long replicas may take to converge
	Pace    func(context.Context) error          // waits until a server may get another request; nil unless Retry is set
	Alive   func()                               // is called while a long wait makes progress; may be nil
	OnError func(key uint64, err error)          // is called concurrently for each failed read or attempt; may be nil
}

// Polled is a cluster whose statuses may be seconds old. It implements this by embedding a [Refresh].
type Polled interface {
	refresh(ctx context.Context, node string)
}

// A Refresh requests the status of a node, and waits for the outcome.
type Refresh func(ctx context.Context, node string)

func (f Refresh) refresh(ctx context.Context, node string) { f(ctx, node) }

// Read reads every key, at the nodes whose data is evidence of a loss. It sets Facts.MayLag. If it finds replicas
// that differ, it also sets Facts.Replicas, unless the caller has compared them.
func (r *Reader) Read(ctx context.Context) error {
	f := r.Facts
	if r.Opaque && len(f.Nodes) > 1 && !f.Guarantees.Linearizable() {
		return r.readAt(ctx, r.caughtUp(ctx))
	}
	if !r.Servers || r.Status == nil || !shard.Replicates(f) && !r.existing() {
		return r.readAt(ctx, r.byLogPosition())
	}
	r.refresh(ctx)
	g := f.Guarantees
	routed := f.Shards != nil && !g.Leaderless && (g.LeaderReads || g.Linearizable()) // to the leader of the key's shard
	if !routed && !g.Led() {
		return r.readAt(ctx, r.withoutLeader(ctx))
	}
	sets := shard.ReplicaSets(f)
	leaders, current := r.awaitLeaders(ctx, sets)
	f.MayLag = !current
	nodes := r.up()
	if !routed {
		if at := slices.Index(f.Nodes, leaders[0]); at >= 0 && r.Status.Status(leaders[0]).Up {
			nodes = []int{at}
		} else if current && !g.LeaderReads { // the leader is no endpoint, and reads need not reach it
			nodes = r.converge(ctx)
		}
	}
	err := r.readAt(ctx, nodes)
	r.refresh(ctx)
	for i, set := range sets {
		if later, ok := r.leader(set); ok && later != leaders[i] { // a deposed leader may have served the reads
			f.MayLag = true
		}
	}
	return err
}

// caughtUp waits for opaque nodes whose reads may be stale, and returns those that serve the final reads. Even a
// leader may be too new to have applied its log.
func (r *Reader) caughtUp(ctx context.Context) []int {
	nodes := r.converge(ctx)
	if !r.Facts.Guarantees.Led() {
		return nodes
	}
	r.Facts.Replicas = nil // without a log position, a follower that lags looks like one that has diverged
	return r.byLogPosition()
}

// refresh brings the statuses of a [Polled] cluster up to date.
func (r *Reader) refresh(ctx context.Context) {
	polled, ok := r.Status.(Polled)
	if !ok {
		return
	}
	var all sync.WaitGroup
	for _, node := range r.Facts.Nodes {
		if r.pace(ctx) == nil {
			all.Go(func() { polled.refresh(ctx, node) })
		}
	}
	all.Wait()
	r.alive()
}

// byLogPosition returns the nodes that serve the final reads, if they are not real servers that replicate each
// other. A lagging follower would make writes look lost, so followers are used only if they report that they
// have applied the same log.
func (r *Reader) byLogPosition() []int {
	f := r.Facts
	hasPosition := func(node string) bool { return r.Status.Status(node).Applied != 0 }
	switch {
	case !f.Guarantees.Led() || len(f.Nodes) == 1:
		f.MayLag = !r.Converged
		return r.all()
	case r.Status == nil:
		f.MayLag = true
		return r.all()
	case r.Converged && slices.ContainsFunc(f.Nodes, hasPosition):
		return r.all()
	}
	leader, current := r.leader(f.Nodes)
	f.MayLag = !current
	if at := slices.Index(f.Nodes, leader); at >= 0 {
		return []int{at}
	}
	return r.all()
}

func (r *Reader) withoutLeader(ctx context.Context) (nodes []int) {
	f := r.Facts
	if f.Guarantees.Linearizable() {
		return r.up()
	}
	if differ(f.Replicas) {
		f.MayLag = true
		return r.reference(f.Replicas)
	}
	return r.converge(ctx)
}

// awaitLeaders is like leader for each replica set, but allows for an election, or a status request that fails.
func (r *Reader) awaitLeaders(ctx context.Context, sets [][]string) (names []string, current bool) {
	const poll = 10 * time.Millisecond
	began := time.Now()
	current = true
	for _, nodes := range sets {
		name, ok := r.leader(nodes)
		for !ok && time.Since(began) < r.Timeout && sleep.For(ctx, poll) {
			r.alive()
			name, ok = r.leader(nodes)
		}
		names = append(names, name)
		current = current && ok
	}
	return names, current
}

// leader returns the newest leader of a replica set, or "", and whether it has every write that survived.
func (r *Reader) leader(nodes []string) (name string, current bool) {
	if !r.existing() {
		at := bench.Leads(r.Status, nodes)
		if at < 0 {
			return "", false
		}
		return nodes[at], isCurrent(r.Status, nodes, nodes[at])
	}
	// The endpoints need not be all members, so a majority of them means nothing, and none may be the leader.
	var newest bench.Status
	for _, n := range nodes {
		if s := r.Status.Status(n); s.Up && s.Leader != "" && (newest.Leader == "" || s.Term > newest.Term) {
			newest = s
		}
	}
	if slices.Contains(nodes, newest.Leader) {
		return newest.Leader, r.Status.Status(newest.Leader).Leader == newest.Leader
	}
	return newest.Leader, newest.Leader != ""
}

// isCurrent reports whether a majority of the nodes follow a leader, and it has applied all that it has
// committed.
func isCurrent(in bench.Inspector, nodes []string, leader string) bool {
	followers := 0
	for _, n := range nodes {
		if in.Status(n).Leader == leader {
			followers++
		}
	}
	s := in.Status(leader)
	return followers > len(nodes)/2 && s.Applied >= s.Committed
}

// up returns the indexes of the nodes that are up, or of all nodes if none is. A client of a node that is
// down would leave its keys unread.
func (r *Reader) up() []int {
	down := func(i int) bool { return !r.Status.Status(r.Facts.Nodes[i]).Up }
	if up := slices.DeleteFunc(r.all(), down); len(up) > 0 {
		return up
	}
	return r.all()
}

func (r *Reader) all() (nodes []int) {
	for i := range r.Facts.Nodes {
		nodes = append(nodes, i)
	}
	return nodes
}

// reference returns the replica that has the most keys. The others may lack writes that it has.
func (r *Reader) reference(compared *results.Replicas) (nodes []int) {
	if at := slices.Index(r.Facts.Nodes, compared.Reference); at >= 0 {
		return []int{at}
	}
	return r.up()
}

func (r *Reader) alive() {
	if r.Alive != nil {
		r.Alive()
	}
}

func (r *Reader) pace(ctx context.Context) error {
	if r.Pace == nil {
		return nil
	}
	return r.Pace(ctx)
}

func (r *Reader) existing() bool { return results.KindOf(r.Facts).OnExistingCluster() }
