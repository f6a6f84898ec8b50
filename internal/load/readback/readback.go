// Package readback chooses the nodes that serve the final reads of real servers, for trials and watches.
//
// A write that a final read does not find is lost only if the read came from the current leader, or from
// replicas that have converged. Otherwise Facts.MayLag is set, and the analysis reports a bound.
package readback

import (
	"context"
	"slices"
	"sync/atomic"
	"time"

	"nines/bench"
	"nines/internal/base/sleep"
	"nines/internal/shard"
	"nines/internal/trialkind"
	"nines/results"
)

// A Reader has the access to one cluster after its load has ended.
type Reader struct {
	Facts    *results.Facts
	Status   bench.Inspector
	Dialer   bench.Dialer // of the final reads
	Sessions *atomic.Uint64
	Sources  func(n int) func(i int) bench.Source // n sources that together read every key once
	Clients  int                                  // how many reads may be in flight
	Timeout  time.Duration                        // of one read, and of the wait for a leader
	Limit    time.Duration                        // of reading every key once
	Settle   time.Duration                        // how long replicas may take to converge
	Alive    func()                               // is called while a long wait makes progress; may be nil
}

// Read calls read with the indexes of the nodes that must serve the final reads. It sets Facts.MayLag. If it
// finds replicas that differ, it also sets Facts.Replicas, unless the caller has compared them.
func (r *Reader) Read(ctx context.Context, read func(nodes []int) error) error {
	f := r.Facts
	if g := f.Guarantees; f.Shards != nil && !g.Leaderless && (g.LeaderReads || g.Linearizable()) {
		return r.readShards(ctx, read)
	}
	if !f.Guarantees.Led() {
		return read(r.withoutLeader(ctx))
	}
	leader, current := r.awaitLeader(ctx, f.Nodes)
	f.MayLag = !current
	nodes := r.up()
	if at := slices.Index(f.Nodes, leader); at >= 0 && r.Status.Status(leader).Up {
		nodes = []int{at}
	} else if current && !f.Guarantees.LeaderReads { // the leader is no endpoint, and reads need not reach it
		nodes = r.converge(ctx)
	}
	err := read(nodes)
	if later, ok := r.leader(f.Nodes); ok && later != leader { // the statuses may have been out of date
		f.MayLag = true
	}
	return err
}

// readShards reads a system whose clients send each read to the leader of the key's shard.
func (r *Reader) readShards(ctx context.Context, read func(nodes []int) error) error {
	f := r.Facts
	sets := shard.ReplicaSets(f)
	leaders := make([]string, len(sets))
	f.MayLag = false
	for i, nodes := range sets {
		var current bool
		leaders[i], current = r.awaitLeader(ctx, nodes)
		f.MayLag = f.MayLag || !current
	}
	err := read(r.up())
	for i, nodes := range sets {
		if later, ok := r.leader(nodes); ok && later != leaders[i] { // the statuses may have been out of date
			f.MayLag = true
		}
	}
	return err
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

// awaitLeader is like leader, but allows for a status request that fails.
func (r *Reader) awaitLeader(ctx context.Context, nodes []string) (name string, current bool) {
	const poll = 10 * time.Millisecond
	for began := time.Now(); ; r.alive() {
		name, current = r.leader(nodes)
		if current || time.Since(began) >= r.Timeout || !sleep.For(ctx, poll) {
			return name, current
		}
	}
}

// leader returns the newest leader of a replica set, or "", and whether it has every write that survived.
func (r *Reader) leader(nodes []string) (name string, current bool) {
	if !trialkind.Of(r.Facts).OnExistingCluster() {
		at := bench.Leads(r.Status, nodes)
		if at < 0 {
			return "", false
		}
		return nodes[at], IsCurrent(r.Status, nodes, nodes[at])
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

// IsCurrent reports whether a majority of the nodes follow a leader, and it has applied all that it has
// committed.
func IsCurrent(in bench.Inspector, nodes []string, leader string) bool {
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
func (r *Reader) up() (up []int) {
	var all []int
	for i, n := range r.Facts.Nodes {
		all = append(all, i)
		if r.Status.Status(n).Up {
			up = append(up, i)
		}
	}
	if up == nil {
		return all
	}
	return up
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
