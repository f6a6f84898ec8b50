package mongosharded

import (
	"context"
	"errors"
	"fmt"
	"sync"
	"time"

	"nines/chaos"
	"nines/internal/sleep"
)

const (
	// Voted is the name that nines has for serverFailpoint: the coordinator has all votes and has not decided.
	Voted           = "voted"
	serverFailpoint = "hangBeforeWritingDecision"

	// hitInterval bounds how long a coordinator is held before the fault is injected.
	hitInterval = 10 * time.Millisecond
	// controlTimeout limits a request about the failpoint.
	controlTimeout = time.Second
)

// A failpoint is the state of serverFailpoint on one member.
type failpoint struct {
	mu     sync.Mutex // held during the requests that change it
	wanted bool
	dirty  bool // it may be on
}

// on turns the failpoint on, and returns how often it was entered before.
func (f *failpoint) on(ctx context.Context, a admin) (entered int64, err error) {
	f.mu.Lock()
	defer f.mu.Unlock()
	f.wanted = true
	f.dirty = true
	var result struct {
		Count int64 `json:"count"`
	}
	err = a.run(ctx, &result, `{"configureFailPoint": %q, "mode": "alwaysOn"}`, serverFailpoint)
	return result.Count, err
}

// off turns the failpoint off. If the member does not respond, as when it is paused, retryOff does so later.
func (f *failpoint) off(a admin) {
	f.mu.Lock()
	f.wanted = false
	f.mu.Unlock()
	ctx, cancel := context.WithTimeout(context.Background(), controlTimeout)
	defer cancel()
	f.retryOff(ctx, a)
}

// retryOff turns the failpoint off, unless that has succeeded or a fault waits for it.
func (f *failpoint) retryOff(ctx context.Context, a admin) {
	f.mu.Lock()
	defer f.mu.Unlock()
	if f.dirty && !f.wanted {
		f.dirty = a.run(ctx, nil, `{"configureFailPoint": %q, "mode": "off"}`, serverFailpoint) != nil
	}
}

// awaitHit turns the failpoint on whenever the member is a primary. It reports whether the member reached it before
// ctx ended.
func (m *member) awaitHit(ctx context.Context) bool {
	before := int64(-1) // the count when it was turned on, or -1
	for ; ctx.Err() == nil; sleep.For(ctx, hitInterval) {
		// A request that was canceled could turn the failpoint on after the one that turns it off.
		request, cancel := context.WithTimeout(context.WithoutCancel(ctx), controlTimeout)
		entered, err := before, error(nil)
		if before >= 0 {
			entered, err = m.timesEntered(request)
		} else if m.primary.Load() {
			before, err = m.failpoint.on(request, m.local)
			entered = before
		}
		cancel()
		if err != nil { // it may restart, and lose the failpoint
			before = -1
			m.failpoint.off(m.local)
		} else if entered > before {
			return true
		}
	}
	return false
}

func (m *member) timesEntered(ctx context.Context) (int64, error) {
	var result struct {
		Failpoint struct {
			Entered int64 `json:"timesEntered"`
		} `json:"failpoint.hangBeforeWritingDecision"`
	}
	err := m.local.run(ctx, &result, `{"getParameter": 1, "failpoint.%s": 1}`, serverFailpoint)
	return result.Failpoint.Entered, err
}

// Points implements [chaos.Pointer].
func (*Server) Points() []string { return []string{Voted} }

// AtPoint implements [chaos.Pointer]. The primary of either shard may coordinate. The first that is found at the
// failpoint stays there during strike, and the others are released at once.
func (s *Server) AtPoint(point string, strike func(chaos.Point)) (disarm func(), err error) {
	if point != Voted {
		return nil, fmt.Errorf("the system has no failpoint %q; it has %v", point, s.Points())
	}
	if !s.world.Txns {
		return nil, errors.New("only transactions across shards reach it: use a workload such as bank or append")
	}
	if s.armed.Swap(true) {
		return nil, errors.New("another fault is waiting for it")
	}
	ctx, cancel := context.WithCancel(context.Background())
	var (
		all   sync.WaitGroup
		first sync.Once
	)
	for _, m := range s.members {
		all.Go(func() {
			defer m.failpoint.off(m.local)
			if !m.awaitHit(ctx) {
				return
			}
			won := false
			first.Do(func() { won = true })
			if cancel(); won {
				strike(s.pointAt(m))
			}
		})
	}
	return sync.OnceFunc(func() {
		first.Do(func() {})
		cancel()
		all.Wait()
		s.armed.Store(false)
	}), nil
}

// pointAt describes the failpoint that a coordinator has reached.
func (s *Server) pointAt(coordinator *member) chaos.Point {
	p := chaos.Point{Name: Voted, Node: coordinator.Name, Coordinator: coordinator.Name}
	for _, m := range s.members {
		if m == coordinator || m.shard != coordinator.shard && m.primary.Load() {
			p.Participants = append(p.Participants, m.Name)
		}
	}
	ctx, cancel := context.WithTimeout(context.Background(), controlTimeout)
	defer cancel()
	if all, _ := coordinator.local.prepared(ctx); len(all) > 0 {
		p.Txn = all[0].id() // the oldest
	}
	return p
}
