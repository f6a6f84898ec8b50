package hashiraft

import (
	"cmp"
	"errors"
	"fmt"
	"io"
	"sync"
	"sync/atomic"
	"time"

	"github.com/hashicorp/raft"

	"nines/adapters/replica"
)

var (
	errTimeout      = errors.New("request timed out")
	errStopped      = errors.New("the node has stopped")
	errOverload     = errors.New("too many pending requests")
	errWrongMember  = errors.New("this address now belongs to another member")
	errStaleRequest = errors.New("a newer request has already been received")
)

// transport implements [raft.Transport] as RPCs over one-way messages that may be lost. A node's address
// is its name. A request is addressed to one member, and a later incarnation at the same address rejects
// it.
//
// The library's own transport relies on TCP to retransmit lost packets. Here, reminders do that; see
// remind. [replica.Node.Request] cannot, because the pipeline needs ordered requests that do not block.
//
// The transport also tracks accepted appends for linearizable reads; see confirmed.
type transport struct {
	id               string
	member           raft.ServerID
	port             replica.Port
	timeout          time.Duration // RPC timeout; extended for large snapshots
	minReminderDelay time.Duration
	pipeline         int

	requests     chan raft.RPC   // consumed by the library
	pending      chan pendingRPC // requests that await a response, in order
	heartbeat    func(raft.RPC)  // the library's heartbeat handler; set before serve is called
	isFollowerIn func(term uint64) bool
	stop         chan struct{} // closed to stop all traffic
	stopOnce     sync.Once
	running      sync.WaitGroup

	last      atomic.Uint64 // ID of the latest request
	ackCh     chan struct{} // capacity 1; signals a change of acks
	responses responseCache

	mu    sync.Mutex // never held while sending
	calls map[uint64]call
	paces map[string]*replica.Pace // response times, by node
	acks  map[raft.ServerID]ack
	taken ack // the newest append or snapshot request received
}

// A call is an outgoing request in flight, from either a blocked goroutine or a pipeline.
type call struct {
	*request
	node         string
	sent         time.Time // when the request was first sent
	lastReminded time.Time // time of the last reminder; initially the send time
	reply        chan *response
	pipe         *pipeline
	term         uint64 // the request's Raft term; set only for appends
}

// An ack identifies a request by its term and ID. transport.acks holds the newest one that each member
// accepted.
type ack struct{ term, id uint64 }

func newTransport(env replica.Env, cfg Config) *transport {
	t := &transport{
		id:               env.ID,
		member:           serverID(replica.Member{Node: env.ID, Life: env.Life}),
		port:             env.Link,
		timeout:          cmp.Or(cfg.RPCTimeout, replica.RPCTimeout(env.Timing.Election)),
		minReminderDelay: env.Timing.Heartbeat,
		pipeline:         cfg.Pipeline,
		requests:         make(chan raft.RPC, maxRequests),
		pending:          make(chan pendingRPC, 2*maxRequests),
		stop:             make(chan struct{}),
		ackCh:            make(chan struct{}, 1),
		calls:            make(map[uint64]call),
		paces:            make(map[string]*replica.Pace),
		acks:             make(map[raft.ServerID]ack),
	}
	// Start IDs at a random value, so that a restarted node does not match responses to requests from
	// before the restart.
	t.last.Store(env.Rand.Uint64() >> 1)
	t.running.Go(t.respondLoop)
	t.running.Go(t.remind)
	return t
}

// serve starts handling incoming messages. The callback reports whether the node is a follower in a
// given term.
func (t *transport) serve(steady func(term uint64) bool) {
	t.isFollowerIn = steady
	t.port.Handle(t.receive)
}

// shutdown stops all traffic immediately.
func (t *transport) shutdown() { t.stopOnce.Do(func() { close(t.stop) }) }

func (t *transport) stopped() bool {
	select {
	case <-t.stop:
		return true
	default:
		return false
	}
}

// Close implements [raft.WithClose].
func (t *transport) Close() error {
	t.shutdown()
	t.running.Wait()
	return nil
}

// register assigns the request an ID and records it as in flight.
func (t *transport) register(c call) {
	t.mu.Lock()
	defer t.mu.Unlock()
	now := time.Now()
	c.id, c.sent, c.lastReminded = t.last.Add(1), now, now
	t.calls[c.id] = c
}

func (t *transport) transmit(to string, r *request) {
	if !t.stopped() {
		t.port.Send(to, r, r.size(t.id))
	}
}

func (t *transport) forget(id uint64) {
	t.mu.Lock()
	delete(t.calls, id)
	t.mu.Unlock()
}

// roundTrip sends a request and waits for the response. The library reuses some request structs, so
// r.call must be a copy.
func (t *transport) roundTrip(to raft.ServerAddress, r *request, term uint64, timeout time.Duration) (any, error) {
	c := call{request: r, node: string(to), reply: make(chan *response, 1), term: term}
	t.register(c)
	t.transmit(string(to), r)
	select { // without network delay the response has already arrived, and no timer is needed
	case m := <-c.reply:
		return m.result()
	default:
	}
	timer := time.NewTimer(timeout)
	defer timer.Stop()
	select {
	case m := <-c.reply:
		return m.result()
	case <-timer.C:
		t.forget(r.id)
		return nil, fmt.Errorf("RPC to %s: %w", to, errTimeout)
	case <-t.stop:
		t.forget(r.id)
		return nil, fmt.Errorf("RPC to %s: %w", to, errStopped)
	}
}

func (m *response) result() (any, error) {
	if m.err != "" {
		return nil, errors.New(m.err)
	}
	return m.body, nil
}

// copyResponse copies body into the library's response struct.
func copyResponse[T any](dst *T, body any, err error) error {
	if err != nil {
		return err
	}
	r, ok := body.(*T)
	if !ok {
		return fmt.Errorf("response has type %T, want %T", body, dst)
	}
	*dst = *r
	return nil
}

// receive handles a message from the network.
func (t *transport) receive(from string, payload any) {
	if t.stopped() {
		return
	}
	switch m := payload.(type) {
	case *request:
		switch {
		case m.to != t.member:
			t.respond(pendingRPC{from: from, request: m}, raft.RPCResponse{Error: errWrongMember})
		case t.responses.begin(m.id):
			t.handleRequest(from, m)
		}
	case *response:
		t.handleResponse(m)
	case *reminder:
		t.handleReminder(from, m)
	case *missing:
		t.retransmit(m.id)
	}
}

// handleResponse delivers a response to its caller or pipeline.
func (t *transport) handleResponse(m *response) {
	t.mu.Lock()
	c, ok := t.calls[m.id]
	delete(t.calls, m.id)
	if ok && !m.resent { // the round-trip time of a retransmission is ambiguous
		t.paceOf(c.node).Took(time.Since(c.sent))
	}
	if r, appended := m.body.(*raft.AppendEntriesResponse); ok && appended && r.Success {
		if old := t.acks[c.to]; c.term > old.term || c.term == old.term && m.id > old.id {
			t.acks[c.to] = ack{c.term, m.id}
		}
	}
	t.mu.Unlock()
	switch {
	case !ok:
		return
	case c.pipe != nil:
		c.pipe.handleResponse(m)
	default:
		c.reply <- m
	}
	select {
	case t.ackCh <- struct{}{}:
	default:
	}
}

// confirmed reports whether a majority of the voters have accepted an append of the given term whose
// request ID is greater than mark. This node always counts as having accepted.
func (t *transport) confirmed(term, mark uint64, c raft.Configuration) bool {
	t.mu.Lock()
	defer t.mu.Unlock()
	voters, agree := 0, 0
	for _, s := range c.Servers {
		if s.Suffrage != raft.Voter {
			continue
		}
		voters++
		if a := t.acks[s.ID]; s.ID == t.member || a.term == term && a.id > mark {
			agree++
		}
	}
	return agree > voters/2
}

// Consumer implements [raft.Transport].
func (t *transport) Consumer() <-chan raft.RPC { return t.requests }

// LocalAddr implements [raft.Transport].
func (t *transport) LocalAddr() raft.ServerAddress { return raft.ServerAddress(t.id) }

// EncodePeer implements [raft.Transport].
func (t *transport) EncodePeer(_ raft.ServerID, addr raft.ServerAddress) []byte { return []byte(addr) }

// DecodePeer implements [raft.Transport].
func (t *transport) DecodePeer(b []byte) raft.ServerAddress { return raft.ServerAddress(b) }

// SetHeartbeatHandler implements [raft.Transport].
func (t *transport) SetHeartbeatHandler(cb func(raft.RPC)) { t.heartbeat = cb }

// AppendEntries implements [raft.Transport].
func (t *transport) AppendEntries(id raft.ServerID, to raft.ServerAddress, args *raft.AppendEntriesRequest, resp *raft.AppendEntriesResponse) error {
	c := *args
	body, err := t.roundTrip(to, &request{to: id, call: &c}, c.Term, t.timeout)
	return copyResponse(resp, body, err)
}

// RequestVote implements [raft.Transport].
func (t *transport) RequestVote(id raft.ServerID, to raft.ServerAddress, args *raft.RequestVoteRequest, resp *raft.RequestVoteResponse) error {
	c := *args
	body, err := t.roundTrip(to, &request{to: id, call: &c}, 0, t.timeout)
	return copyResponse(resp, body, err)
}

// RequestPreVote implements [raft.WithPreVote].
func (t *transport) RequestPreVote(id raft.ServerID, to raft.ServerAddress, args *raft.RequestPreVoteRequest, resp *raft.RequestPreVoteResponse) error {
	c := *args
	body, err := t.roundTrip(to, &request{to: id, call: &c}, 0, t.timeout)
	return copyResponse(resp, body, err)
}

// TimeoutNow implements [raft.Transport].
func (t *transport) TimeoutNow(id raft.ServerID, to raft.ServerAddress, args *raft.TimeoutNowRequest, resp *raft.TimeoutNowResponse) error {
	c := *args
	body, err := t.roundTrip(to, &request{to: id, call: &c}, 0, t.timeout)
	return copyResponse(resp, body, err)
}

// InstallSnapshot implements [raft.Transport]. It sends the snapshot as one message, and the link
// derives the transfer time from its size.
func (t *transport) InstallSnapshot(id raft.ServerID, to raft.ServerAddress, args *raft.InstallSnapshotRequest, resp *raft.InstallSnapshotResponse, data io.Reader) error {
	state, err := io.ReadAll(data)
	if err != nil {
		return fmt.Errorf("read the snapshot for %s: %w", to, err)
	}
	c := *args
	timeout := replica.ExtendedTimeout(t.timeout, len(state))
	body, err := t.roundTrip(to, &request{to: id, call: &c, state: state}, 0, timeout)
	return copyResponse(resp, body, err)
}

// AppendEntriesPipeline implements [raft.Transport].
func (t *transport) AppendEntriesPipeline(id raft.ServerID, to raft.ServerAddress) (raft.AppendPipeline, error) {
	if t.stopped() {
		return nil, fmt.Errorf("pipeline to %s: %w", to, errStopped)
	}
	return newPipeline(t, id, string(to)), nil
}
