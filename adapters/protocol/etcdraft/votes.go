package etcdraft

import (
	"slices"

	pb "go.etcd.io/raft/v3/raftpb"
)

// pendingVotes tracks a candidate's unanswered vote requests for retransmission.
//
// In Raft, a server retries RPCs that get no response (Ongaro and Ousterhout, section 5.1). The library
// leaves that to the transport, which in etcd is TCP. Here messages can be lost, and the candidate would
// otherwise wait for its next election timeout. Vote requests are idempotent.
type pendingVotes struct {
	requests []*pb.Message // all from the same election round
	resendAt int           // tick at which the requests are retransmitted
}

// onSend records m if it is a vote request.
func (q *pendingVotes) onSend(m *pb.Message, tick, heartbeat int) {
	if t := m.GetType(); t != pb.MsgPreVote && t != pb.MsgVote {
		return
	}
	if len(q.requests) > 0 && (q.requests[0].GetType() != m.GetType() || q.requests[0].GetTerm() != m.GetTerm()) {
		q.requests = nil
	}
	q.requests, q.resendAt = append(q.requests, m), tick+heartbeat
}

// onReceive removes the request that m responds to. A rejection may carry a different term.
func (q *pendingVotes) onReceive(m *pb.Message) {
	if t := m.GetType(); t == pb.MsgPreVoteResp || t == pb.MsgVoteResp {
		q.requests = slices.DeleteFunc(q.requests, func(asked *pb.Message) bool {
			return asked.GetTo() == m.GetFrom() && (m.GetReject() || asked.GetTerm() == m.GetTerm())
		})
	}
}

// overdue returns the requests to retransmit at the given tick.
func (q *pendingVotes) overdue(tick, heartbeat int) []*pb.Message {
	if tick < q.resendAt {
		return nil
	}
	q.resendAt = tick + heartbeat
	return q.requests
}
