package raftshard

import (
	"nines/adapters/kv"
	"nines/adapters/replica/step"
	"nines/bench"
)

// The messages of Raft are sent as they are. These are the others.
type (
	// announcement says that its sender leads its shard and accepts requests.
	announcement struct{ Term uint64 }
	// ShardMessage carries a message of the protocol to the leader of a term, or with anyTerm to any leader.
	ShardMessage struct {
		Term  uint64
		Body  any
		relay *relayHeader // nil if it is sent directly
	}
	// request asks the leader of a term to coordinate an operation.
	request struct {
		requestID
		Low uint64 // the router no longer waits for requests to this shard with a lower Seq
		Op  bench.Op
	}
	// Response answers a request.
	Response struct {
		requestID
		Reply bench.Reply
		Err   error
		// Resend means that the term is over, and that the request had no effect.
		Resend bool
	}
	// TransferRequest is a local message that starts a leadership transfer.
	TransferRequest struct{ To int }
)

const anyTerm = 0

type requestID struct {
	Router uint64 // differs for each start of a node
	Seq    uint64 // counts the router's requests to one shard
	Term   uint64
}

func (r *request) size() int {
	const fixed = step.KindSize + 8*step.NumberSize
	switch r.Op.Kind {
	case bench.Read:
		return fixed
	case bench.Transact:
		return fixed + kv.MicrosSize(r.Op.Txn.Micros, r.Op.Size)
	}
	return fixed + int(r.Op.Size)
}

func (r *Response) size() int {
	size := step.Numbers(5)
	if r.Reply.Txn != nil {
		size += kv.FoundSize(r.Reply.Txn.Found)
	}
	return size
}
