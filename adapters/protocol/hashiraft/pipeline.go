package hashiraft

import (
	"fmt"
	"sync"
	"time"

	"github.com/hashicorp/raft"
)

// pipeline implements [raft.AppendPipeline] for one follower.
//
// A response says whether the follower has all entries up to the last one in the request, so it also
// covers earlier requests whose responses were lost. The library receives only responses that actually
// arrived, in order, because it counts even a failed future as contact with the follower.
type pipeline struct {
	t         *transport
	id        raft.ServerID
	to        string
	responded chan struct{} // capacity 1; wakes awaitRoom
	ready     chan raft.AppendFuture
	closedCh  chan struct{} // closed by Close

	mu       sync.Mutex
	inflight []*appendFuture // in ID order
	closed   bool
}

// appendFuture implements [raft.AppendFuture].
type appendFuture struct {
	id    uint64
	start time.Time
	args  *raft.AppendEntriesRequest
	resp  *raft.AppendEntriesResponse
	done  chan struct{}
}

// Error implements [raft.Future]. A rejected append is not an error.
func (a *appendFuture) Error() error {
	<-a.done
	return nil
}

func (a *appendFuture) Start() time.Time                      { return a.start }
func (a *appendFuture) Request() *raft.AppendEntriesRequest   { return a.args }
func (a *appendFuture) Response() *raft.AppendEntriesResponse { return a.resp }

// readyAppends is the number of responses that can be queued for the library. Further ones are dropped,
// as if lost.
const readyAppends = maxRequests

func newPipeline(t *transport, id raft.ServerID, to string) *pipeline {
	return &pipeline{
		t:         t,
		id:        id,
		to:        to,
		responded: make(chan struct{}, 1),
		ready:     make(chan raft.AppendFuture, readyAppends),
		closedCh:  make(chan struct{}),
	}
}

// Consumer implements [raft.AppendPipeline].
func (p *pipeline) Consumer() <-chan raft.AppendFuture { return p.ready }

// AppendEntries implements [raft.AppendPipeline]. Like the library's own transport, it sends first and then
// blocks while the pipeline is full, so that the next append has the entries that arrived in the meantime.
//
// An error ends the pipeline, and the library falls back to one append at a time. The library calls it at
// least every two CommitTimeouts, so it also detects an unresponsive follower.
func (p *pipeline) AppendEntries(args *raft.AppendEntriesRequest, resp *raft.AppendEntriesResponse) (raft.AppendFuture, error) {
	a := &appendFuture{start: time.Now(), args: args, resp: resp, done: make(chan struct{})}
	r := &request{to: p.id, call: args}
	p.t.register(call{request: r, node: p.to, pipe: p, term: args.Term})
	a.id = r.id
	p.mu.Lock()
	p.inflight = append(p.inflight, a)
	p.mu.Unlock()
	p.t.transmit(p.to, r)
	if err := p.awaitRoom(); err != nil {
		return nil, fmt.Errorf("append to %s: %w", p.to, err)
	}
	return a, nil
}

// awaitRoom waits until one more append may be in flight.
func (p *pipeline) awaitRoom() error {
	for {
		inFlight, oldest := p.load()
		if oldest >= p.t.timeout {
			return errTimeout
		}
		if inFlight < p.t.pipeline {
			return nil
		}
		select {
		case <-p.responded:
		case <-time.After(p.t.timeout - oldest):
		case <-p.closedCh:
			return raft.ErrPipelineShutdown
		case <-p.t.stop:
			return errStopped
		}
	}
}

// load returns the number of appends in flight, and the age of the oldest.
func (p *pipeline) load() (inFlight int, oldest time.Duration) {
	p.mu.Lock()
	defer p.mu.Unlock()
	if len(p.inflight) == 0 {
		return 0, 0
	}
	return len(p.inflight), time.Since(p.inflight[0].start)
}

// handleResponse completes the append that m responds to, and discards earlier ones.
func (p *pipeline) handleResponse(m *response) {
	p.mu.Lock()
	n := 0
	for n < len(p.inflight) && p.inflight[n].id <= m.id {
		n++
	}
	if p.closed || n == 0 || p.inflight[n-1].id != m.id {
		p.mu.Unlock()
		return
	}
	lost, a := p.inflight[:n-1], p.inflight[n-1]
	p.inflight = p.inflight[n:]
	if r, ok := m.body.(*raft.AppendEntriesResponse); ok {
		*a.resp = *r
	}
	close(a.done)
	select {
	case p.ready <- a:
	default:
	}
	p.mu.Unlock()
	for _, l := range lost {
		p.t.forget(l.id)
	}
	select {
	case p.responded <- struct{}{}:
	default:
	}
}

// Close implements [raft.AppendPipeline].
func (p *pipeline) Close() error {
	p.mu.Lock()
	if p.closed {
		p.mu.Unlock()
		return nil
	}
	p.closed = true
	flying := p.inflight
	p.inflight = nil
	p.mu.Unlock()
	close(p.closedCh)
	for _, a := range flying {
		p.t.forget(a.id)
	}
	return nil
}
