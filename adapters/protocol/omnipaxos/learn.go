package omnipaxos

import (
	"bytes"
	"fmt"
	"slices"

	"nines/adapters/replica/step"
)

// apply applies decided entries to the state machine, and replies to the calls waiting for them.
func (n *node) apply() {
	for i := n.kv.Applied() + 1; i <= n.decided; i++ {
		n.env.Meter.Commands(1)
		_, reply, err := n.kv.Apply(i, n.log.At(i))
		if c, ok := n.lead.waiting.Pop(i); ok {
			n.out.Answer(c, reply, err)
		}
	}
}

// fetch requests the entries up to index decided from a server, at most once per heartbeat interval.
func (n *node) fetch(from int, decided uint64) {
	if n.decided >= decided || n.now < n.fetchAt {
		return
	}
	n.fetchAt = n.now + uint64(n.env.HeartbeatTicks)
	n.out.Post(from, &fetch{After: n.decided}, step.Numbers(1))
}

func (n *node) onFetch(from int, m *fetch) {
	switch {
	case m.After >= n.decided:
	case m.After < n.log.Base:
		n.sendSnapshot(from)
	default:
		values := n.log.After(m.After)[:n.decided-m.After]
		values = slices.Clone(values[:n.env.Batch.Fit(values)])
		n.out.Post(from, &learn{n.promised, m.After + 1, n.decided, values}, step.Numbers(3)+step.SizeOf(values))
	}
}

// onLearn stores decided entries and requests more. Once the server has them all, a leader can
// synchronize the rest of its log.
//
// An entry decided in some ballot is in the log of that ballot's leader and of all later leaders, but
// may be missing from earlier ones. A server that stores it must therefore promise that ballot.
// Otherwise it could tell an earlier leader that their logs match.
func (n *node) onLearn(from int, m *learn) {
	n.raisePromise(m.Ballot)
	before := n.decided
	for i, v := range m.Values {
		n.learn(m.First+uint64(i), v)
	}
	if n.decided == before {
		return
	}
	n.fetchAt = 0
	n.fetch(from, m.Decided)
	if n.decided >= m.Decided {
		n.prepareReqAt = 0
	}
}

// learn stores the next decided entry, and ignores other indexes.
//
// A conflicting entry in the log was accepted before the ballot in which this one was decided. A
// majority has promised at least that ballot, so nothing from this index on in the old log has been or
// will be decided. Nor will the old log be adopted, because every majority includes a log that was
// accepted later. The log can therefore be truncated and keep its ballot.
func (n *node) learn(i uint64, value []byte) {
	if i != n.decided+1 {
		return
	}
	if i > n.log.Last() || !bytes.Equal(n.log.At(i), value) {
		if n.role == leading { // reached only if the protocol is violated
			n.out.Failed = fmt.Errorf("omnipaxos: entry %d was decided, but the leader of ballot %v has a different one", i, n.lead.ballot)
			return
		}
		n.log.Truncate(i - 1)
		n.extend([][]byte{value})
	}
	n.decided++
}
