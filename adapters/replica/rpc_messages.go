package replica

import (
	"time"
)

// An incarnation is one run of a node, from a start to a stop. It is compared by its address, so no two are ever equal.
type incarnation struct{ started time.Time }

// rpcHeader is part of every message of an RPC.
type rpcHeader struct {
	caller     *incarnation
	number     uint64 // among the caller's requests to this peer
	connection uint8
}

// Connection puts all messages of an RPC on the TCP connection that its request chose.
func (h rpcHeader) Connection() uint8 { return h.connection }

// An rpcRequest is one transmission of a request.
type rpcRequest struct {
	rpcHeader
	body   any
	size   int
	began  time.Time // of the first transmission
	oldest uint64    // the caller no longer awaits the requests with lower numbers
	copies int       // how often it has been sent in full, including this time
}

// OverConnection keeps a transmission from reaching a node that started after it was sent.
func (rpcRequest) OverConnection() {}

// Appends passes on what the body tells the fault append-loss.
func (r rpcRequest) Appends() bool { return appends(r.body) }

// An rpcReminder asks for an overdue response. It carries the request only if that fits in one packet.
type rpcReminder struct {
	rpcRequest
	lostResponses int // the copies of a large response that the caller is known to have missed
}

// RedundantOverTCP makes a link drop the reminder while TCP is still retransmitting the request or its response.
func (rpcReminder) RedundantOverTCP() {}

func (r rpcReminder) carriesRequest() bool { return FitsPacket(r.size) }

// Appends is false for a reminder without its request.
func (r rpcReminder) Appends() bool { return r.carriesRequest() && appends(r.body) }

// An rpcOutcome is what the peer says about a request.
type rpcOutcome uint8

const (
	rpcHandled         rpcOutcome = iota // the body is the response
	rpcRequestMissing                    // none of the copies of a large request has arrived
	rpcResponseFollows                   // a response of announced bytes follows, which extends the timeout
	rpcResponseSent                      // copies of a large response were sent before this message
	rpcPeerRestarted                     // an earlier incarnation may have handled the request
)

// An rpcResponse is any message from the peer to the caller.
type rpcResponse struct {
	rpcHeader
	outcome   rpcOutcome
	body      any
	size      int
	copies    int  // see the outcomes
	announced int  // see the outcomes
	resent    bool // the request or the response was retransmitted, so the round trip is no sample of its usual time
}

// Appends passes on what the body tells the fault append-loss.
func (r rpcResponse) Appends() bool { return appends(r.body) }

// control returns a response without a body.
func (h rpcHeader) control(outcome rpcOutcome, copies int) rpcResponse {
	return rpcResponse{rpcHeader: h, outcome: outcome, size: ControlSize, copies: copies}
}

// The optional methods of a message, which package link looks for.
type (
	appender    interface{ Appends() bool }
	multiplexed interface{ Connection() uint8 }
)

func appends(body any) bool {
	a, tells := body.(appender)
	return tells && a.Appends()
}

func connectionOf(body any) uint8 {
	if m, chooses := body.(multiplexed); chooses {
		return m.Connection()
	}
	return 0
}
