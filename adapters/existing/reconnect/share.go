package reconnect

import (
	"context"
	"slices"
	"time"

	"nines/bench"
)

// A sharedPool is the requests of one kind on the connections to a node that serves all shards. It is guarded by
// Monitor.mu.
type sharedPool struct {
	requests []*request // in flight, oldest first
	// displaced is when each shard last gave up a request for a newer one.
	displaced map[*shardState]time.Duration
}

type request struct {
	shard  *shardState
	cancel context.CancelCauseFunc
}

// admit records a request to a shard, and returns the function that takes its result.
//
// A shard that hangs would take all connections that the shards share, and the others could not be probed. So a shard
// may have only as many requests in flight as there are connections left, and a probe beyond that gets [ErrBusy].
func (m *Monitor) admit(ctx context.Context, n *node, s *shardState, kind bench.Kind) (context.Context, func(time.Duration, error), error) {
	m.mu.Lock()
	defer m.mu.Unlock()
	s.sending(m.now())
	pool := &n.reads
	if kind != bench.Read {
		pool = &n.writes
	}
	if m.sharedLimit > 0 && ctx.Value(noWaitKey{}) != nil && !m.makeRoom(pool, s) {
		return nil, nil, ErrBusy
	}
	ctx, cancel := context.WithCancelCause(ctx)
	r := &request{s, cancel}
	pool.requests = append(pool.requests, r)
	return ctx, func(latency time.Duration, err error) {
		cancel(nil)
		m.mu.Lock()
		defer m.mu.Unlock()
		pool.remove(r)
		m.completedIn(s, latency, err)
	}, nil
}

// makeRoom reports whether a shard may send another request. Requests to a shard that has gone silent may never return,
// so now and then one gives way, to notice a recovery. The oldest waits, in case the shard is only slow. The next one
// goes, as it would after a timeout: many late responses among failures would look like a second outage.
func (m *Monitor) makeRoom(pool *sharedPool, s *shardState) bool {
	var own []*request
	for _, r := range pool.requests {
		if r.shard == s {
			own = append(own, r)
		}
	}
	if len(own) == 0 || len(own) < m.sharedLimit-len(pool.requests) {
		return true
	}
	now := m.now()
	if now-s.lastServed < 2*s.latency+hurriedInterval || now-pool.displaced[s] < hurriedInterval+s.latency {
		return false
	}
	if pool.displaced == nil {
		pool.displaced = make(map[*shardState]time.Duration)
	}
	pool.displaced[s] = now
	old := own[min(1, len(own)-1)]
	old.cancel(ErrCanceled)
	pool.remove(old)
	return true
}

func (p *sharedPool) remove(r *request) {
	p.requests = slices.DeleteFunc(p.requests, func(other *request) bool { return other == r })
}
