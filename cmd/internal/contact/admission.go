package contact

import (
	"context"
	"sync"
	"time"

	"nines/bench"
)

// An Admission finishes the first contact during the measurement, for a target that may have been down at
// the start. Such a target can refuse nines only once it is back, and that is no outage of the target.
type Admission struct {
	target    *Target
	ctx       context.Context
	cancel    context.CancelFunc
	stop      func()
	diagnoses sync.WaitGroup

	mu        sync.Mutex
	served    map[bench.Kind]bool
	refusing  map[stream]refusing // the streams whose latest probe was refused, while their kind has had no success
	diagnosed map[int]bool        // by node
	verdict   error
}

// A stream is the probes of one kind to one node.
type stream struct {
	node int
	kind bench.Kind
}

type refusing struct {
	since time.Time
	err   error
}

// Admit returns an admission that calls stop if the target refuses nines before any probe of that kind has
// succeeded. The caller must call [Admission.End].
func (t *Target) Admit(ctx context.Context, stop func()) *Admission {
	a := &Admission{
		target: t, stop: stop,
		served:   map[bench.Kind]bool{bench.Read: t.Responded() && !t.Messages}, // the first read was no delivery
		refusing: make(map[stream]refusing), diagnosed: make(map[int]bool),
	}
	a.ctx, a.cancel = context.WithCancel(ctx)
	return a
}

// Observe takes the result of a probe. A refusal must last for [RetryTime], because a service that is starting
// may not know its users yet.
func (a *Admission) Observe(node int, kind bench.Kind, err error) {
	a.mu.Lock()
	defer a.mu.Unlock()
	if a.served[kind] = a.served[kind] || err == nil; a.served[kind] || a.ctx.Err() != nil {
		return
	}
	at, s := a.target.endpoint(node), stream{node, kind}
	refused := at.Match(a.ctx, err)
	switch first, ok := a.refusing[s]; {
	case refused == nil:
		delete(a.refusing, s)
	case !ok:
		a.refusing[s] = refusing{time.Now(), refused}
	case time.Since(first.since) >= RetryTime:
		a.refuse(refused)
	}
	if refused == nil && !a.served[bench.Read] && !a.target.Responded() && !a.diagnosed[node] && at.Inconclusive(err) {
		a.diagnosed[node] = true
		a.diagnoses.Go(func() { a.diagnose(node, err) })
	}
}

// diagnose finds out whether a connection was lost because of a mismatch in the use of TLS.
func (a *Admission) diagnose(node int, err error) {
	refused := a.target.explain(a.ctx, node, err)
	a.mu.Lock()
	defer a.mu.Unlock()
	if refused != nil && !a.served[bench.Read] {
		a.refuse(refused)
	}
}

// refuse ends the measurement. The caller holds the lock.
func (a *Admission) refuse(err error) {
	if a.verdict == nil {
		a.verdict = err
		a.stop()
	}
}

// End is called after the last probe. It returns the refusal that ended the measurement, or that was still in
// force at its end.
func (a *Admission) End() error {
	a.cancel()
	a.diagnoses.Wait()
	for s, r := range a.refusing {
		if a.verdict == nil && !a.served[s.kind] {
			a.verdict = r.err
		}
	}
	return a.verdict
}
