package replica

import (
	"context"
	"errors"
	"fmt"
	"sync"
	"sync/atomic"
	"time"
)

var (
	errRPCTimeout    = errors.New("timed out")
	errPeerRestarted = errors.New("the peer has restarted")
	errNodeStopped   = errors.New("this node has stopped")
)

// Request sends a request to the handler that another node has set with [Node.HandleRequests], and waits for the response.
// The size is the request's length on the wire, in bytes. Requests and responses are immutable once sent, and can have the
// methods Appends and Connection like any other message.
//
// The rules are those of an RPC over TCP, and the same for every library:
//
//   - A request or response that may be lost is retransmitted after one heartbeat interval. If the peer usually takes longer
//     to respond, the wait grows accordingly, up to one election timeout. A message of more than 1,460 bytes is sent again
//     only once its receiver has reported it missing.
//   - The peer handles a request at most once. The request fails if the peer has restarted without responding.
//   - A request times out after 10 s or one election timeout, whichever is longer. That time is added again for each
//     256 KiB of the request or the response. Use ctx only for a deadline or a cancellation that the library itself supplies.
//
// Unlike TCP, a crashed process refuses no connections. A request to it waits for the timeout or for the peer's restart,
// where TCP would fail at once.
//
// After any error, the peer may have handled the request, or may still do so.
func (n *Node) Request(ctx context.Context, to string, request any, size int) (response any, err error) {
	if response, err = n.client.roundTrip(ctx, to, request, size); err != nil {
		return nil, fmt.Errorf("request to %s: %w", to, err)
	}
	return response, nil
}

// An rpcClient sends the requests of one incarnation of a node.
type rpcClient struct {
	node *Node

	mu    sync.Mutex // never held while sending
	peers map[string]*rpcPeer
}

// An rpcPeer has the requests to one node.
type rpcPeer struct {
	awaited map[uint64]*rpcCall // by number, all from oldest up to next
	oldest  uint64
	next    uint64
	pace    Pace
}

type rpcCall struct {
	request      rpcRequest
	responseSize atomic.Int64     // 0 unless the peer has announced a large response
	done         chan rpcResponse // has capacity 1
}

func newRPCClient(n *Node) *rpcClient {
	return &rpcClient{node: n, peers: make(map[string]*rpcPeer)}
}

func (c *rpcClient) roundTrip(ctx context.Context, to string, body any, size int) (any, error) {
	if err := ctx.Err(); err != nil {
		return nil, err
	}
	call := &rpcCall{done: make(chan rpcResponse, 1)}
	request := c.register(to, call, body, size)
	defer c.forget(to, request.number)
	c.node.Send(to, request, size)

	timeout := time.NewTimer(c.timeout(size))
	defer timeout.Stop()
	overdue := time.NewTimer(c.retransmissionDelay(to))
	defer overdue.Stop()
	for {
		select {
		case r := <-call.done:
			if r.outcome == rpcPeerRestarted {
				return nil, errPeerRestarted
			}
			return r.body, nil
		case <-overdue.C:
			c.remind(to, call, 0)
			overdue.Reset(c.retransmissionDelay(to))
		case <-timeout.C:
			left := c.timeout(size+int(call.responseSize.Load())) - time.Since(request.began)
			if left <= 0 {
				return nil, errRPCTimeout
			}
			timeout.Reset(left)
		case <-ctx.Done():
			return nil, ctx.Err()
		case <-c.node.alive.Done():
			return nil, errNodeStopped
		}
	}
}

// timeout returns the time limit of an RPC that transfers so many bytes.
func (c *rpcClient) timeout(bytes int) time.Duration {
	return ExtendedTimeout(RPCTimeout(c.node.env.Timing.Election), bytes)
}

// register gives the call its request, and returns a copy.
func (c *rpcClient) register(to string, call *rpcCall, body any, size int) rpcRequest {
	connection := connectionOf(body)
	c.mu.Lock()
	defer c.mu.Unlock()
	p := c.peers[to]
	if p == nil {
		p = &rpcPeer{awaited: make(map[uint64]*rpcCall)}
		c.peers[to] = p
	}
	header := rpcHeader{caller: c.node.self, number: p.next, connection: connection}
	call.request = rpcRequest{rpcHeader: header, body: body, size: size, began: time.Now(), oldest: p.oldest, copies: 1}
	p.awaited[p.next] = call
	p.next++
	return call.request
}

func (c *rpcClient) forget(to string, number uint64) {
	c.mu.Lock()
	defer c.mu.Unlock()
	p := c.peers[to]
	delete(p.awaited, number)
	for p.oldest < p.next && p.awaited[p.oldest] == nil {
		p.oldest++
	}
}

// retransmissionDelay returns the time until the next reminder. It is bounded, because one stalled disk or large
// snapshot would otherwise delay the repair of later losses.
func (c *rpcClient) retransmissionDelay(to string) time.Duration {
	timing := c.node.env.Timing
	c.mu.Lock()
	defer c.mu.Unlock()
	return min(c.peers[to].pace.Patience(timing.Heartbeat, timing.Heartbeat), timing.Election)
}

func (c *rpcClient) remind(to string, call *rpcCall, lostResponses int) {
	c.mu.Lock()
	reminder := rpcReminder{call.request, lostResponses}
	c.mu.Unlock()
	c.node.Send(to, reminder, ReminderSize(reminder.size))
}

func (c *rpcClient) onResponse(from string, r rpcResponse) {
	call := c.match(from, r)
	if call == nil {
		return
	}
	switch r.outcome {
	case rpcRequestMissing:
		c.retransmit(from, call, r.copies)
	case rpcResponseFollows:
		call.responseSize.Store(int64(r.announced))
	case rpcResponseSent:
		c.remind(from, call, r.copies)
	default:
		call.done <- r
	}
}

// match returns the call that awaits a response, or nil. After a final response, the call awaits no other.
func (c *rpcClient) match(from string, r rpcResponse) *rpcCall {
	if r.caller != c.node.self {
		return nil
	}
	c.mu.Lock()
	defer c.mu.Unlock()
	p := c.peers[from]
	call := p.awaited[r.number]
	if call == nil {
		return nil
	}
	if r.outcome == rpcHandled && !r.resent {
		p.pace.Took(time.Since(call.request.began))
	}
	if r.outcome == rpcHandled || r.outcome == rpcPeerRestarted {
		delete(p.awaited, r.number)
	}
	return call
}

// retransmit sends a large request again, unless a later copy than the lost ones is on its way.
func (c *rpcClient) retransmit(to string, call *rpcCall, lostCopies int) {
	c.mu.Lock()
	allLost := lostCopies == call.request.copies
	if allLost {
		call.request.copies++
	}
	request := call.request
	c.mu.Unlock()
	if allLost {
		c.node.Send(to, request, request.size)
	}
}
