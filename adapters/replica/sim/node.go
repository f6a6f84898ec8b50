package sim

import (
	"fmt"
	"strings"

	"nines/adapters/replica"
	"nines/adapters/replica/step"
	"nines/bench"
)

// node is one member, across all its incarnations.
type node struct {
	c           *Cluster
	self        int
	name        string
	incarnation int
	up          bool
	machine     step.Machine
	leader      string
	disk        disk
	own         []step.Message // messages to self, for the next step
	out         step.Output
	inbox       inbox  // input that arrives during a step; used only by Run
	restart     func() // restarts the node after a kill; set only by Run
}

// rejects returns an error if the node does not accept the call.
func (n *node) rejects(call *replica.Call) error {
	if !n.up {
		return fmt.Errorf("node %s is down: %w", n.name, bench.ErrRejected)
	}
	if leader := n.leader; leader != n.name && (n.c.cfg.Serves == nil || !n.c.cfg.Serves(call)) {
		return &bench.NotLeaderError{Leader: leader}
	}
	return nil
}

// stop crashes the node.
func (n *node) stop() {
	n.up, n.machine, n.own = false, nil, nil
	n.inbox = inbox{}
	keep := n.disk.durable
	if n.c.crash != nil {
		keep = n.c.crash(n, len(n.disk.log))
	}
	n.c.Drop(n.disk.syncing)
	n.c.Drop(n.disk.saving)
	n.disk.crash(keep)
}

// wake passes an input to the node's state machine, through the cluster's arrive hook if one is set.
func (n *node) wake(in step.Input) {
	if n.c.arrive != nil {
		n.c.arrive(n, in)
		return
	}
	n.step(in)
}

// step steps the machine, and repeats while it has messages to itself.
func (n *node) step(in step.Input) {
	for more := true; more && n.up; more = len(n.own) > 0 {
		n.own, in.Messages = nil, append(n.own, in.Messages...)
		n.out.Reset()
		n.machine.Step(in, &n.out)
		n.c.steps++
		n.do(&n.out)
		in = step.Input{}
	}
}

// do executes a step's output.
func (n *node) do(out *step.Output) {
	c := n.c
	if out.Failed != nil {
		n.fail(out.Failed)
		return
	}
	n.publish()
	for _, p := range out.Points {
		c.logf("%s is at %s", n.name, pointText(&p))
		n.fireTrap(p)
		if c.onPoint != nil && n.up {
			c.onPoint(n, p)
		}
		if !n.up {
			return
		}
	}
	for _, e := range out.Events {
		n.report(e)
	}
	n.send(out.Send)
	for i := range out.Replies {
		c.replied(n, &out.Replies[i])
	}
	n.persist(&job{
		records: out.Records, force: out.Force, after: out.After, compact: out.Compact,
	})
	n.save(out.Snapshot)
}

func (n *node) fail(err error) {
	n.c.logf("%s fails: %v", n.name, err)
	if n.c.failed == nil {
		n.c.failed = fmt.Errorf("node %s: %w", n.name, err)
	}
	n.c.events = append(n.c.events, bench.Event{At: n.c.now, Node: n.name, Kind: bench.EventFailed, Detail: err.Error()})
	n.stop()
}

func pointText(p *replica.Point) string {
	s := fmt.Sprintf("%s(%d)", p.Name, p.Txn)
	if p.Coordinator != "" {
		s += " of " + p.Coordinator
	}
	return s
}

// report records and traces an event.
func (n *node) report(e bench.Event) {
	e.At, e.Node = n.c.now, n.name
	n.c.events = append(n.c.events, e)
	switch e.Kind {
	case bench.EventLeader:
		n.c.logf("%s leads in term %d", n.name, e.Term)
	case bench.EventFollows:
		n.c.logf("%s follows %s in term %d", n.name, e.Detail, e.Term)
	case bench.EventNoLeader:
		n.c.logf("%s knows no leader in term %d", n.name, e.Term)
	case bench.EventInDoubt:
		n.c.logf("%s: transaction %d was in doubt, %d locks: %s", n.name, e.Txn, e.Locks, e.Detail)
	default:
		n.c.logf("%s: %s %s", n.name, e.Kind, e.Detail)
	}
}

// publish reports a leader change, as package step does.
func (n *node) publish() {
	s := n.machine.Status()
	if s.Leader != n.leader {
		n.leader = s.Leader
		n.report(step.LeaderEvent(n.name, s))
	}
	if n.c.onStatus != nil {
		n.c.onStatus(n, s)
	}
}

func (n *node) send(ms []step.Message) {
	for _, m := range ms {
		if m.Peer == n.self {
			n.own = append(n.own, m)
			continue
		}
		n.c.cost.Messages++
		n.c.cost.Bytes += uint64(m.Size)
		a := n.c.addPending(&Action{Kind: Deliver, Node: m.Peer, Message: step.Message{Peer: n.self, Body: m.Body, Size: m.Size}})
		if !n.c.quiet {
			n.c.logf("#%d %s -> %s: %s", a.ID, n.name, n.c.names[m.Peer], describe(m.Body))
		}
	}
}

func (c *Cluster) replied(n *node, r *step.Reply) {
	if c.onReply != nil {
		c.onReply(n, r)
		return
	}
	c.replies = append(c.replies, *r)
	c.logf("%s answers session %d: %s", n.name, r.Call.Session, replyText(r))
}

func replyText(r *step.Reply) string {
	switch {
	case r.Err != nil:
		return r.Err.Error()
	case r.Reply.Txn == nil:
		return fmt.Sprintf("ok %d", r.Reply.Value)
	}
	var s strings.Builder
	s.WriteString("ok")
	for i, f := range r.Reply.Txn.Found {
		k := bench.Kind(0)
		if r.Call.Op.Txn != nil {
			k = r.Call.Op.Txn.Micros[i].Kind
		}
		if k == bench.List || k == bench.Scan {
			fmt.Fprintf(&s, " %v", f.List)
		} else {
			fmt.Fprintf(&s, " %d", int64(f.Value))
		}
	}
	return s.String()
}
