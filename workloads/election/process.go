package election

import (
	"context"
	"sync"
)

// A process has the faults of one contender. They are counted, because they can overlap.
type process struct {
	mu      sync.Mutex
	now     processState
	changed chan struct{}      // closed and replaced at each change
	kill    context.CancelFunc // ends the current incarnation; nil before the first
}

type processState struct {
	crashes, pauses, isolations int // the active faults
	resumptions                 int // how often a pause has ended
}

func (s processState) running() bool { return s.crashes == 0 && s.pauses == 0 }

func (s processState) connected() bool { return s.running() && s.isolations == 0 }

func newProcess() *process { return &process{changed: make(chan struct{})} }

// state returns the state, and a channel that is closed when it changes.
func (p *process) state() (processState, <-chan struct{}) {
	p.mu.Lock()
	defer p.mu.Unlock()
	return p.now, p.changed
}

func (p *process) update(change func(*processState)) {
	p.mu.Lock()
	defer p.mu.Unlock()
	change(&p.now)
	if p.now.crashes > 0 && p.kill != nil {
		p.kill()
	}
	close(p.changed)
	p.changed = make(chan struct{})
}

// inject applies a fault, and returns the function that heals it.
func (p *process) inject(apply, undo func(*processState)) (heal func()) {
	p.update(apply)
	return sync.OnceFunc(func() { p.update(undo) })
}

// await waits for a condition, and reports false if ctx is done.
func (p *process) await(ctx context.Context, holds func(processState) bool) bool {
	for ctx.Err() == nil {
		state, changed := p.state()
		if holds(state) {
			return ctx.Err() == nil
		}
		select {
		case <-changed:
		case <-ctx.Done():
		}
	}
	return false
}

// start returns the context of a new incarnation, which the next crash cancels. The caller must call end.
func (p *process) start(ctx context.Context) (alive context.Context, end context.CancelFunc) {
	p.mu.Lock()
	defer p.mu.Unlock()
	alive, p.kill = context.WithCancel(ctx)
	if p.now.crashes > 0 {
		p.kill()
	}
	return alive, p.kill
}
