package replica

import (
	"context"
	"sync"
)

// HandleRequests sets the handler for the requests of [Node.Request]. Until then, they count as lost. The handler returns
// the response and its length on the wire, in bytes. It runs in a goroutine of its own for each request, so it may block,
// but it must return once the node has stopped, which ends ctx.
func (n *Node) HandleRequests(fn func(ctx context.Context, from string, request any) (response any, size int)) {
	n.server.mu.Lock()
	defer n.server.mu.Unlock()
	n.server.handler = fn
}

// An rpcServer handles each request to one incarnation of a node at most once.
type rpcServer struct {
	node *Node

	mu      sync.Mutex // never held while sending
	handler func(ctx context.Context, from string, request any) (any, int)
	callers map[*incarnation]*rpcCaller
}

// An rpcCaller has the requests that one caller may still await.
type rpcCaller struct {
	oldest   uint64                  // requests with lower numbers are ignored
	received map[uint64]*rpcResponse // by number; a response has no copies while the handler runs
}

func newRPCServer(n *Node) *rpcServer {
	return &rpcServer{node: n, callers: make(map[*incarnation]*rpcCaller)}
}

func (s *rpcServer) onRequest(from string, r rpcRequest) {
	s.mu.Lock()
	isNew := s.isWanted(r) && s.responseTo(r) == nil
	var reply *rpcResponse
	if isNew {
		reply = s.start(from, r, r.copies > 1)
	}
	s.mu.Unlock()
	s.send(from, reply)
}

func (s *rpcServer) onReminder(from string, r rpcReminder) {
	s.mu.Lock()
	reply := s.replyTo(from, r)
	s.mu.Unlock()
	s.send(from, reply)
}

// replyTo returns the immediate reply to a reminder, or nil. s.mu must be held.
func (s *rpcServer) replyTo(from string, r rpcReminder) *rpcResponse {
	if !s.isWanted(r.rpcRequest) {
		return nil
	}
	switch response := s.responseTo(r.rpcRequest); {
	case response == nil && (r.carriesRequest() || s.startedAfter(r.rpcRequest)):
		return s.start(from, r.rpcRequest, true)
	case response == nil:
		return new(r.control(rpcRequestMissing, r.copies))
	case response.copies == 0:
		return nil
	case !FitsPacket(response.size) && r.lostResponses < response.copies: // the last copy may still be on its way
		return new(r.control(rpcResponseSent, response.copies))
	default:
		response.copies++
		response.resent = true
		return new(*response)
	}
}

// isWanted reports whether a request can be handled, and its caller may still await it. It discards the responses that the
// caller no longer awaits. s.mu must be held.
func (s *rpcServer) isWanted(r rpcRequest) bool {
	c := s.callers[r.caller]
	if c == nil {
		c = &rpcCaller{oldest: r.oldest, received: make(map[uint64]*rpcResponse)}
		s.callers[r.caller] = c
	}
	for ; c.oldest < r.oldest; c.oldest++ {
		delete(c.received, c.oldest)
	}
	return s.handler != nil && r.number >= c.oldest
}

// responseTo returns nil if a wanted request has not arrived before. s.mu must be held.
func (s *rpcServer) responseTo(r rpcRequest) *rpcResponse {
	return s.callers[r.caller].received[r.number]
}

// startedAfter reports whether the first transmission of a request may have gone to an earlier incarnation. All nodes share
// the clock of package time, which stands in for the state of a TCP connection here.
func (s *rpcServer) startedAfter(r rpcRequest) bool { return !s.node.self.started.Before(r.began) }

// start runs the handler for a new request, or returns the reply that refuses it. s.mu must be held.
func (s *rpcServer) start(from string, r rpcRequest, resent bool) (refusal *rpcResponse) {
	if resent && s.startedAfter(r) {
		return new(r.control(rpcPeerRestarted, 0))
	}
	response := &rpcResponse{rpcHeader: r.rpcHeader, resent: resent}
	s.callers[r.caller].received[r.number] = response
	handler := s.handler
	s.node.Go(func(ctx context.Context) {
		body, size := handler(ctx, from, r.body)
		s.mu.Lock()
		response.body, response.size, response.copies = body, size, 1
		first := *response
		s.mu.Unlock()
		s.send(from, &first)
	})
	return nil
}

func (s *rpcServer) send(to string, r *rpcResponse) {
	if r == nil {
		return
	}
	if r.size >= BytesPerTimeout { // over TCP, the caller would see the first bytes arrive
		notice := r.control(rpcResponseFollows, 0)
		notice.announced = r.size
		s.node.Send(to, notice, notice.size)
	}
	s.node.Send(to, *r, r.size)
}
