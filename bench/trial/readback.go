package trial

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"nines/bench"
	"nines/internal/base/recorded"
	"nines/internal/base/sleep"
	"nines/internal/load/readback"
	"nines/internal/shard"
	"nines/results"
)

// A serverCluster is a cluster of real servers. Their nodes report no digest, so their data is read and
// compared instead.
type serverCluster interface {
	// ScanReplica calls visit for each key in the node's own storage, or returns [errors.ErrUnsupported].
	ScanReplica(ctx context.Context, node string, visit func(key string, value []byte)) error
	// DialLeader opens a session with the leader, whose reads no other replica serves.
	DialLeader(ctx context.Context, node string, session uint64) (bench.Client, error)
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
	replicated := real && inspectable && shard.Replicates(f) && t.Consumers == nil
	if replicated {
		_, converged = t.await(ctx, t.settledSince(loadEnded))
		if f.Replicas, f.Statuses = t.compareReplicas(ctx, servers, in, converged); f.Replicas != nil {
			f.Replicas.Waited = time.Since(loadEnded)
		}
	}
	var err error
	if t.Consumers != nil {
		err = t.drain(ctx)
	} else {
		err = t.readEveryKey(ctx, replicated, converged)
	}
	if inspectable && f.Statuses == nil {
		if converged || !replicated { // otherwise the nodes have had the settle time twice
			t.await(ctx, t.settled) // the reads may have added log entries
		}
		f.Statuses = t.statuses(in)
	}
	return errors.Join(recorded.LoadFailed.Mark(err), unhealed)
}

// statuses returns the status of every node.
func (t *trial) statuses(in bench.Inspector) (all []results.Final) {
	for _, n := range t.cluster.Nodes() {
		all = append(all, results.Final{Node: n, Status: in.Status(n)})
	}
	return all
}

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

// readEveryKey performs the final reads, at the nodes whose data is evidence of a loss. replicated means that
// the nodes are real servers which replicate each other.
func (t *trial) readEveryKey(ctx context.Context, replicated, converged bool) error {
	t.Progress(Reading)
	f := &t.result.Facts
	var errs errorLog
	dialer := t.finalDialer(&errs)
	limit := t.Settle + f.Abandon
	read := func(nodes []int) error { return t.readAt(ctx, nodes, dialer, limit, converged) }
	var err error
	if replicated {
		r := readback.Reader{
			Facts: f, Status: t.cluster.(bench.Inspector), Dialer: dialer, Sessions: &t.sessions, Sources: t.Sources.Final,
			Clients: loaders, Timeout: t.sweepTimeout(bench.Final), Limit: limit, Settle: t.Settle, Alive: t.Alive,
		}
		err = r.Read(ctx, read)
	} else {
		err = read(t.finalNodes(converged))
	}
	if errs.first != nil && ctx.Err() == nil {
		t.note(results.NoteReadBackError, errs.first.Error())
	}
	return err
}

// finalDialer returns the dialer of the final reads.
func (t *trial) finalDialer(errs *errorLog) bench.Dialer {
	if c, ok := t.cluster.(serverFinder); ok {
		return loggingDialer{dialFunc(c.DialAny), errs}
	}
	if servers, real := t.cluster.(serverCluster); real {
		return retryingDialer{loggingDialer{dialFunc(servers.DialLeader), errs}}
	}
	return errs.dialer(t.loadTarget)
}

// readAt reads every key from one of the nodes, with a time limit: in an unhealthy cluster every read may
// run into the client timeout, and there may be many keys. Unread keys make the durability check
// inconclusive.
func (t *trial) readAt(ctx context.Context, nodes []int, dialer bench.Dialer, limit time.Duration, converged bool) error {
	bounded, cancel := context.WithTimeout(ctx, limit)
	defer cancel()
	pick := func(i int) bench.Picker { return bench.Pinned(nodes[i%len(nodes)]) }
	unread := &unreadKeys{to: t.Recorder}
	err := t.sweep(bounded, bench.Final, t.Sources.Final, t.base, unread, pick, dialer)
	// Nodes can look settled just after healing, while the effects of a fault still make reads time out.
	for pause := time.Second; err == nil && converged && len(unread.keys) > 0 && pause < t.Settle/2 && sleep.For(bounded, pause); pause *= 2 {
		err = t.sweep(bounded, bench.Final, unread.again(t.Sources.Final), t.base, unread, pick, dialer)
	}
	switch {
	case err == nil:
		return nil
	case bounded.Err() != nil && ctx.Err() == nil:
		t.note("read back", fmt.Sprintf("not every key was read within %v", limit))
		return nil
	default:
		return fmt.Errorf("read back: %w", err)
	}
}

// unreadKeys is a recorder that notes the keys whose final reads failed.
type unreadKeys struct {
	to   bench.Recorder
	keys map[uint64]bool
}

// Record implements [bench.Recorder].
func (u *unreadKeys) Record(batch []bench.Sample) error {
	for i := range batch {
		if s := &batch[i]; s.Outcome != bench.OK {
			if u.keys == nil {
				u.keys = make(map[uint64]bool)
			}
			u.keys[s.Key] = true
		}
	}
	return u.to.Record(batch)
}

// again returns the part of the final reads that has failed, and forgets the failures.
func (u *unreadKeys) again(all func(n int) func(i int) bench.Source) func(n int) func(i int) bench.Source {
	keys := u.keys
	u.keys = nil
	return func(n int) func(i int) bench.Source {
		source := all(n)
		return func(i int) bench.Source { return keyFilter{source(i), keys} }
	}
}

type keyFilter struct {
	source bench.Source
	keys   map[uint64]bool
}

// Next implements [bench.Source].
func (f keyFilter) Next(op *bench.Op) bool {
	for f.source.Next(op) {
		if f.keys[op.Key] {
			return true
		}
	}
	return false
}

// finalNodes returns the nodes that serve the final reads, if they are not real servers that replicate each
// other. A lagging follower would make writes look lost, so followers are used only if they report that they
// have applied the same log. It sets Facts.MayLag if the nodes that it chooses may be behind.
func (t *trial) finalNodes(converged bool) (all []int) {
	f := &t.result.Facts
	for i := range t.cluster.Nodes() {
		all = append(all, i)
	}
	in, inspectable := t.cluster.(bench.Inspector)
	switch {
	case !f.Guarantees.Led() || len(f.Nodes) == 1:
		f.MayLag = !converged
		return all
	case !inspectable:
		f.MayLag = true
		return all
	case converged && !t.all(in, func(s bench.Status) bool { return s.Applied == 0 }):
		return all
	}
	leader := bench.Leads(in, f.Nodes)
	if leader < 0 {
		f.MayLag = true
		return all
	}
	f.MayLag = !readback.IsCurrent(in, f.Nodes, f.Nodes[leader])
	return []int{leader}
}

type dialFunc func(ctx context.Context, node string, session uint64) (bench.Client, error)

func (f dialFunc) Dial(ctx context.Context, node string, session uint64) (bench.Client, error) {
	return f(ctx, node, session)
}

// A retryingDialer opens sessions that repeat a failed read until the client timeout. A client library
// may still be reconnecting when its server is back, and that must not look like a service that is gone.
type retryingDialer struct{ bench.Dialer }

func (d retryingDialer) Dial(ctx context.Context, node string, session uint64) (bench.Client, error) {
	dial := func(ctx context.Context) (bench.Client, error) { return d.Dialer.Dial(ctx, node, session) }
	c, err := dial(ctx)
	if err != nil {
		return nil, err
	}
	return &retryingClient{c, dial}, nil
}

type retryingClient struct {
	bench.Client
	dial func(context.Context) (bench.Client, error)
}

func (c *retryingClient) Do(ctx context.Context, op *bench.Op) (bench.Reply, error) {
	const pause = 200 * time.Millisecond
	for {
		reply, err := c.Client.Do(ctx, op)
		if err == nil || errors.Is(err, bench.ErrFatal) || !sleep.For(ctx, pause) {
			return reply, err
		}
		next, dialErr := c.dial(ctx) // a session must not be used after an unknown outcome
		if dialErr != nil {
			return reply, err
		}
		_ = c.Client.Close() // the session has already failed, so its Close error adds nothing
		c.Client = next
	}
}
