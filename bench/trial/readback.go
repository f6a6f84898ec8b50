package trial

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"nines/bench"
	"nines/results"
	"nines/results/measure/shard"
	"nines/workloads/readback"
)

// A serverCluster is a cluster of real servers. Their nodes report no digest, so their data is read and
// compared instead.
type serverCluster interface {
	// ScanReplica calls visit for each key in the node's own storage, or returns [errors.ErrUnsupported].
	ScanReplica(ctx context.Context, node string, visit func(key string, value []byte)) error
	// DialLeader opens a session with the leader, whose reads no other replica serves.
	DialLeader(ctx context.Context, node string, session uint64) (bench.Client, error)
}

// An opaqueCluster runs in this process, but its nodes report no log position.
type opaqueCluster interface {
	Opaque()
}

// A polledCluster reports the status of its nodes from periodic requests, so a status describes the past.
type polledCluster interface {
	// StatusTime returns when the node's latest status was requested.
	StatusTime(node string) time.Time
}

// settledSince is like settled, but accepts only statuses that were requested after a time. Older ones may
// agree although a follower has yet to apply the last writes, which would then look lost.
func (t *trial) settledSince(since time.Time) func(bench.Inspector) bool {
	polled, ok := t.cluster.(polledCluster)
	if !ok {
		return t.settled
	}
	outdated := func(node string) bool { return !polled.StatusTime(node).After(since) }
	return func(in bench.Inspector) bool {
		return !slices.ContainsFunc(t.cluster.Nodes(), outdated) && t.settled(in)
	}
}

// readBack waits for the cluster to converge, compares the replicas, reads every key, and records each
// node's final status. The comparison comes first, because it waits for replicas that only lag.
func (t *trial) readBack(ctx context.Context) error {
	t.Progress(Settling)
	f, loadEnded := &t.result.Facts, time.Now()
	in, inspectable := t.cluster.(bench.Inspector)
	servers, real := t.cluster.(serverCluster)
	timeout := t.Settle
	if real { // a server may need a multiple of its own timeout to rejoin
		timeout = max(timeout, 2*f.Election)
	}
	took, converged := t.awaitFor(ctx, timeout, t.settledSince(loadEnded))
	if !converged {
		t.note(results.NoteConverged, fmt.Sprintf("not within %v: %s", took, t.describe()))
	} else if inspectable {
		t.note(results.NoteConverged, fmt.Sprintf("%v after the load had ended", took))
	}
	unhealed := t.checkHealed()
	replicated := real && inspectable && shard.Replicates(f) && !t.usesBroker()
	if replicated {
		_, converged = t.await(ctx, t.settledSince(loadEnded))
		if f.Replicas, f.Statuses = t.compareReplicas(ctx, servers, in, converged); f.Replicas != nil {
			f.Replicas.Waited = time.Since(loadEnded)
		}
	}
	var err error
	if t.usesBroker() {
		err = t.drain(ctx)
	} else if t.Sources.Final != nil {
		err = t.readEveryKey(ctx, converged)
	}
	if t.hasWatchers() && err == nil { // their markers are writes, which would hide a lost one from the final reads
		_, err = t.Consumers.Drain(ctx, t.Sources.Main(0), 0) // the cluster has had its time to settle
	}
	if inspectable && f.Statuses == nil {
		if converged || !replicated { // otherwise the nodes have had the settle time twice
			t.await(ctx, t.settled) // the reads may have added log entries
		}
		f.Statuses = t.statuses(in)
	}
	return errors.Join(results.LoadFailed.Mark(err), unhealed)
}

// statuses returns the status of every node.
func (t *trial) statuses(in bench.Inspector) (all []results.Final) {
	for _, n := range t.cluster.Nodes() {
		all = append(all, results.Final{Node: n, Status: in.Status(n)})
	}
	for _, replicas := range shard.ReplicaSets(&t.result.Facts) {
		results.TraceDivergence(t.cluster, all, replicas)
	}
	return all
}

func (t *trial) hasWatchers() bool {
	return t.Consumers != nil && t.result.Facts.Object == bench.Watches
}
func (t *trial) usesBroker() bool { return t.Consumers != nil && !t.hasWatchers() }

func (t *trial) drain(ctx context.Context) error {
	t.Progress(Reading)
	m, err := t.Consumers.Drain(ctx, t.Sources.Final(1)(0), t.Settle)
	if t.result.Facts.Messages = &m; m.DrainError != "" {
		t.note(results.NoteReadBackError, m.DrainError)
	}
	if err != nil {
		return fmt.Errorf("read back: %w", err)
	}
	return nil
}

// readEveryKey performs the final reads.
func (t *trial) readEveryKey(ctx context.Context, converged bool) error {
	t.Progress(Reading)
	f := &t.result.Facts
	var errs errorLog
	r := readback.Reader{
		Facts: f, Cluster: t.loadTarget, Dialer: t.finalDialer(), OnError: errs.add, Converged: converged,
		Base: t.base, Recorder: t.Recorder, Txns: t.Txns, Sessions: &t.sessions, Sources: t.Sources.Final,
		Clients: loaders, Timeout: t.sweepTimeout(bench.Final), Limit: t.Settle + f.Abandon, Settle: t.Settle, Alive: t.Alive,
	}
	r.Status, _ = t.cluster.(bench.Inspector)
	_, r.Servers = t.cluster.(serverCluster)
	_, r.Opaque = t.cluster.(opaqueCluster)
	_, retriesItself := t.cluster.(serverFinder)
	r.Retry = r.Servers && !retriesItself
	var err error
	if t.application != nil {
		err = t.readThroughApplication(ctx, r)
	} else {
		err = r.Read(ctx)
	}
	if errs.first != nil && ctx.Err() == nil {
		t.note(results.NoteReadBackError, errs.first.Error())
	}
	return err
}

// finalDialer returns the dialer of the final reads.
func (t *trial) finalDialer() bench.Dialer {
	if c, ok := t.cluster.(serverFinder); ok {
		return readback.DialFunc(c.DialAny)
	}
	if servers, real := t.cluster.(serverCluster); real {
		return readback.DialFunc(servers.DialLeader)
	}
	return t.ownDialer()
}
