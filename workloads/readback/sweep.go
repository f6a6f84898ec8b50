package readback

import (
	"context"
	"errors"
	"fmt"
	"sync/atomic"
	"time"

	"nines/bench"
	"nines/internal/sleep"
)

// readAt reads every key from one of the nodes, with a time limit: in an unhealthy cluster every read may
// run into the client timeout, and there may be many keys. Unread keys make the durability check
// inconclusive.
func (r *Reader) readAt(ctx context.Context, nodes []int) error {
	began := time.Now()
	bounded, cancel := context.WithTimeout(ctx, r.longest())
	defer cancel()
	var failures atomic.Int64
	dialer := r.dialer(func() {
		if time.Duration(failures.Add(1))*r.Timeout >= time.Duration(r.Clients)*r.Limit {
			cancel()
		}
	})
	unread := &unreadKeys{to: r.Recorder}
	sweep := func(sources func(n int) func(i int) bench.Source) error {
		_, err := bench.Run(bounded, bench.Config{
			Cluster: r.Cluster, Base: r.Base, Abandon: r.Timeout, Recorder: unread, Txns: r.Txns, Sessions: r.Sessions,
			OnError: func(s bench.Sample, err error) { r.reportError(s.Key, err) },
			Closed: []bench.Closed{{
				Class: bench.Final, Sessions: r.Clients, Until: bench.Never, Source: sources(r.Clients), Dialer: dialer,
				Picker: func(i int) bench.Picker { return bench.Pinned(nodes[i%len(nodes)]) },
			}},
		})
		return err
	}
	err := sweep(r.Sources)
	defer time.AfterFunc(r.Limit, cancel).Stop() // only reads that have failed are left
	// Nodes can look settled just after healing, while the effects of a fault still make reads time out.
	for pause := time.Second; err == nil && r.Converged && len(unread.keys) > 0 && pause < r.Settle/2; pause *= 2 {
		if sleep.For(bounded, pause) {
			err = sweep(unread.again(r.Sources))
		}
	}
	if err == nil {
		return nil
	}
	if bounded.Err() == nil || ctx.Err() != nil {
		return fmt.Errorf("read back: %w", err)
	}
	if r.Facts.Notes == nil {
		r.Facts.Notes = make(map[string]string)
	}
	took := min(time.Since(began).Round(time.Millisecond), r.longest())
	r.Facts.Notes["read back"] = fmt.Sprintf("not every key was read within %v", took)
	return nil
}

func (r *Reader) reportError(key uint64, err error) {
	if r.OnError != nil {
		r.OnError(key, err)
	}
}

// longest returns how long reading every key may take while the reads succeed. An existing cluster may be slow or
// far away, so it also gets the time in which the keys were written.
func (r *Reader) longest() time.Duration {
	if r.existing() {
		return r.Limit + r.Facts.Duration
	}
	return r.Limit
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
	return Only(all, func(key uint64) bool { return keys[key] })
}

// Only returns the part of the final reads whose keys are wanted.
func Only(all func(n int) func(i int) bench.Source, wanted func(key uint64) bool) func(n int) func(i int) bench.Source {
	return func(n int) func(i int) bench.Source {
		source := all(n)
		return func(i int) bench.Source { return keyFilter{source(i), wanted} }
	}
}

type keyFilter struct {
	source bench.Source
	wanted func(key uint64) bool
}

// Next implements [bench.Source].
func (f keyFilter) Next(op *bench.Op) bool {
	for f.source.Next(op) {
		if f.wanted(op.Key) {
			return true
		}
	}
	return false
}

// A DialFunc is a [bench.Dialer].
type DialFunc func(ctx context.Context, node string, session uint64) (bench.Client, error)

// Dial implements [bench.Dialer].
func (f DialFunc) Dial(ctx context.Context, node string, session uint64) (bench.Client, error) {
	return f(ctx, node, session)
}

// dialer returns the dialer of all reads. Sessions that retry call timedOut when they give up a read.
func (r *Reader) dialer(timedOut func()) bench.Dialer {
	if !r.Retry {
		return r.Dialer
	}
	return DialFunc(func(_ context.Context, node string, session uint64) (bench.Client, error) {
		return &retryingClient{reader: r, node: node, session: session, timedOut: timedOut}, nil
	})
}

// A retryingClient repeats a failed read until the client timeout. A client library may still be reconnecting when
// its server is back, and that must not look like a service that is gone.
type retryingClient struct {
	reader   *Reader
	node     string
	session  uint64
	timedOut func()
	current  bench.Client // nil at first, and after a failure
}

// Do implements [bench.Client].
func (c *retryingClient) Do(ctx context.Context, op *bench.Op) (bench.Reply, error) {
	const pause = 200 * time.Millisecond
	defer c.reader.alive()
	for {
		reply, err := c.try(ctx, op)
		if err == nil || errors.Is(err, bench.ErrFatal) {
			return reply, err
		}
		c.reader.reportError(op.Key, err)
		_ = c.Close() // a session must not be used after an unknown outcome
		if !sleep.For(ctx, pause) {
			c.timedOut()
			return reply, err
		}
	}
}

func (c *retryingClient) try(ctx context.Context, op *bench.Op) (bench.Reply, error) {
	if err := c.reader.pace(ctx); err != nil {
		return bench.Reply{}, err
	}
	if c.current == nil {
		next, err := c.reader.Dialer.Dial(ctx, c.node, c.session)
		if err != nil {
			return bench.Reply{}, err
		}
		c.current = next
	}
	return c.current.Do(ctx, op)
}

// Close implements [bench.Client].
func (c *retryingClient) Close() error {
	if c.current == nil {
		return nil
	}
	err := c.current.Close()
	c.current = nil
	return err
}
