package calvin

import (
	"fmt"

	"nines/adapters/commit"
	"nines/adapters/replica"
	"nines/adapters/replica/step"
	"nines/bench"
)

var errBacklog = fmt.Errorf("a shard has stopped executing, or is too far behind: %w", bench.ErrRejected)

// A leader seals the epochs of its shard for one term. It implements [nines/adapters/protocol/raftshard.Leader].
type leader struct {
	node     *node
	term     uint64
	proposed uint64 // the last epoch
	notified uint64 // the last epoch whose commit the followers were told
	alignAt  int
	calls    calls
	entry    []byte // reused for encoding
}

func (l *leader) Ready() bool { return true }

func (l *leader) Step() {
	l.notify()
	l.calls.answer()
	l.seal()
	l.align()
}

// seal proposes the batch of an epoch that has ended. Other shards wait for it even if it is empty.
func (l *leader) seal() {
	n := l.node
	log := n.group.Log()
	epoch := n.clock.lastEpoch()
	// Seals that cannot commit would fill the log.
	stuck := n.peers.backlogged() && l.proposed > n.sequencer.sealed
	if epoch <= l.proposed || log.Transferring() {
		return
	}
	for _, c := range n.group.StartCalls() {
		if err := l.propose(c, epoch); err != nil {
			c.Complete(bench.Reply{}, err)
		}
	}
	if !stuck {
		l.proposed = epoch
		l.entry = appendNumber(append(l.entry[:0], entrySeal), epoch)
		log.Propose(l.entry)
	}
}

func (l *leader) propose(c replica.Call, epoch uint64) error {
	n := l.node
	micros, err := commit.MicrosOf(&c.Op)
	if err != nil {
		return fmt.Errorf("%w: %w", bench.ErrRejected, err)
	}
	if n.peers.backlogged() {
		return errBacklog
	}
	serial := l.calls.add(newCall(c, micros, n.shards, epoch, n.clock.now))
	r := request{ticket: ticket{n.env.Self, l.term, serial}, micros: micros, size: c.Op.Size}
	l.entry = appendRequest(append(l.entry[:0], entryRequest), &r)
	n.group.Log().Propose(l.entry)
	return nil
}

// notify tells the followers about newly committed epochs, which their replicas are waiting for.
func (l *leader) notify() {
	n := l.node
	if l.notified == n.sequencer.sealed {
		return
	}
	for _, c := range l.calls.pending.after(l.notified) {
		if c.inEpoch > n.sequencer.sealed {
			break
		}
		if c.missing > 1 { // the failpoints of the commit protocols also need several shards
			l.reachDecided(c)
		}
	}
	l.notified = n.sequencer.sealed
	n.group.Log().AnnounceCommit()
}

func (l *leader) reachDecided(c *call) {
	n := l.node
	p := replica.Point{Name: pointDecided, Txn: c.Op.Arg, Coordinator: n.env.Members[n.env.Self]}
	for shard, from := range c.shards {
		if from.awaited {
			p.Participants = append(p.Participants, n.env.Members[n.counterpart(shard)])
		}
	}
	out := n.group.Out()
	out.Points = append(out.Points, p)
}

// align requests the clocks of the other leaders.
func (l *leader) align() {
	n := l.node
	if n.clock.now < l.alignAt {
		return
	}
	l.alignAt = n.clock.now + n.roundTicks
	for shard := range n.shards {
		if shard != n.shard {
			n.group.SendToLeader(shard, clockRequest{n.clock.now}, step.Numbers(1))
		}
	}
}

func (l *leader) Receive(shard int, body any) {
	n := l.node
	switch m := body.(type) {
	case clockRequest:
		n.group.SendToLeader(shard, clockResponse{m.SentAt, n.clock.read()}, step.Numbers(2))
	case clockResponse:
		// An implausible round trip means a pause, or a response to the request of another leader.
		if roundTrip := n.clock.now - m.SentAt; roundTrip >= 0 && roundTrip < n.env.ElectionTicks {
			n.clock.advanceTo(m.Clock + roundTrip/2)
		}
	}
}
