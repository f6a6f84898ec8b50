package wire

import (
	"context"
	"errors"
	"fmt"
	"sync"
	"time"

	"nines/adapters/host"
	"nines/bench"
	"nines/internal/sleep"
)

// A Poller requests the status of nodes in the background. A client whose sessions follow the primary needs
// that, because a system file may check health and leadership without the client.
type Poller struct {
	status func(context.Context, host.Place) (bench.Status, error)
	ctx    context.Context
	cancel context.CancelFunc
	all    sync.WaitGroup

	mu     sync.Mutex
	polled map[string]bool // by node name
}

const (
	pollInterval = 50 * time.Millisecond // bounds how late sessions find a new primary
	pollTimeout  = 2 * time.Second
)

// NewPoller returns a poller that polls no node yet.
func NewPoller(status func(context.Context, host.Place) (bench.Status, error)) *Poller {
	p := &Poller{status: status, polled: make(map[string]bool)}
	p.ctx, p.cancel = context.WithCancel(context.Background())
	return p
}

// Add starts polling a node, unless it is polled already.
func (p *Poller) Add(at host.Place) {
	p.mu.Lock()
	defer p.mu.Unlock()
	if p.polled[at.Name] || p.ctx.Err() != nil {
		return
	}
	p.polled[at.Name] = true
	p.all.Go(func() {
		for p.ctx.Err() == nil {
			ctx, cancel := context.WithTimeout(p.ctx, pollTimeout)
			_, _ = p.status(ctx, at) // the client records the result itself
			cancel()
			sleep.For(p.ctx, pollInterval)
		}
	})
}

// FindPrimary starts polling the nodes, and returns an error unless one of them accepts writes now.
func (p *Poller) FindPrimary(ctx context.Context, nodes []host.Place) error {
	for _, at := range nodes {
		p.Add(at)
	}
	err := errors.New("every node is a read-only replica")
	for _, at := range nodes {
		switch s, failed := p.status(ctx, at); {
		case failed != nil:
			err = fmt.Errorf("node %s: %w", at.Name, failed)
		case s.Leader != "":
			return nil
		}
	}
	return err
}

// Stop ends the polling, and waits for the requests in flight.
func (p *Poller) Stop() {
	p.mu.Lock()
	p.cancel()
	p.mu.Unlock()
	p.all.Wait()
}
