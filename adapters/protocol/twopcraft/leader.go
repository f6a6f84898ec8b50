package twopcraft

import (
	"slices"

	"nines/adapters/commit"
	"nines/adapters/disk"
	"nines/adapters/protocol/raft"
	"nines/adapters/protocol/raftshard"
	"nines/adapters/protocol/twopc"
	"nines/adapters/replica"
	"nines/adapters/replica/step"
	"nines/bench"
)

// A leader drives the commit protocol of its shard for one term, with the Raft log in place of a disk.
type leader struct {
	node     *raftshard.Node
	protocol *commit.Node
	inbox    []step.Message // for the protocol, whose peers are shards
	out      step.Output

	records []disk.Record // not proposed yet
	next    withheld      // what waits for those records
	waiting []withheld    // what waits for earlier ones, oldest first
}

// withheld is output of the protocol that counts only once a barrier has passed.
type withheld struct {
	barrier  raft.Barrier
	messages []step.Message
	events   []bench.Event
}

func (l *leader) Receive(shard int, body any) {
	l.inbox = append(l.inbox, step.Message{Peer: shard, Body: body})
}

// Ready reports whether the protocol can assign transaction IDs.
func (l *leader) Ready() bool { return l.protocol.Epoch() != 0 }

func (l *leader) Step() {
	l.release()
	l.run()
	for l.release() { // a shard of one node confirms its leadership at once
		l.run()
	}
}

// run steps the protocol, and executes its output.
func (l *leader) run() {
	n := l.node
	in := step.Input{Ticks: n.Now() - l.protocol.Now(), Messages: l.inbox, Calls: n.StartCalls()}
	l.out.Reset()
	l.protocol.Step(in, &l.out)
	l.inbox = l.inbox[:0]

	for _, p := range l.out.Points {
		n.Out().Points = append(n.Out().Points, l.withNodeNames(p))
	}
	for _, m := range l.out.Send {
		l.send(m)
	}
	for i := range l.out.Replies {
		r := &l.out.Replies[i]
		r.Call.Complete(r.Reply, r.Err)
	}
	l.records = append(l.records, l.out.Records...)
	l.next.messages = append(l.next.messages, l.out.After...)
	l.next.events = append(l.next.events, l.out.Events...)
	l.propose()
}

// propose replicates the new records as one entry.
func (l *leader) propose() {
	log := l.node.Log()
	switch {
	case log.Transferring():
		return
	case len(l.records) > 0:
		l.next.barrier = log.Propose(l.protocol.Entry(l.records))
	case len(l.next.messages) > 0:
		l.next.barrier = log.Confirm()
	default:
		return
	}
	l.waiting = append(l.waiting, l.next)
	l.next = withheld{}
	l.records = l.records[:0]
}

// release executes the output whose barrier has passed, and reports whether the protocol has input.
func (l *leader) release() bool {
	n := l.node
	for len(l.waiting) > 0 && n.Log().Passed(l.waiting[0].barrier) {
		for _, m := range l.waiting[0].messages {
			l.send(m)
		}
		n.Out().Events = append(n.Out().Events, l.waiting[0].events...)
		l.waiting = l.waiting[1:]
	}
	return len(l.inbox) > 0
}

// send delivers a message of the protocol, or drops it if its shard has no known leader. The protocol retransmits.
func (l *leader) send(m step.Message) {
	n := l.node
	switch {
	case m.Peer == n.Shard():
		l.inbox = append(l.inbox, m)
	case twopc.IsInquiry(m.Body): // the decision is overdue, so the known leader may be the wrong one
		n.SendToAnyLeader(m.Peer, m.Body, m.Size)
	default:
		n.SendToLeader(m.Peer, m.Body, m.Size)
	}
}

// withNodeNames replaces the shards of a protocol point by their leaders, which faults can target.
func (l *leader) withNodeNames(p replica.Point) replica.Point {
	p.Coordinator = l.leaderOf(p.Coordinator)
	for i, shard := range p.Participants {
		p.Participants[i] = l.leaderOf(shard)
	}
	return p
}

// leaderOf returns "" if no leader is known.
func (l *leader) leaderOf(name string) string {
	return l.node.LeaderName(slices.Index(l.node.Shards(), name))
}
