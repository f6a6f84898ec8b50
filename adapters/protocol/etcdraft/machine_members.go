package etcdraft

import (
	"context"
	"fmt"
	"slices"
	"time"

	"nines/adapters/replica"
	"nines/adapters/replica/step"
	"nines/bench"
)

// loopNode is a raftMachine on an event loop, with leadership transfers and membership changes. Nothing
// runs concurrently on the loop, so it accesses the machine directly.
type loopNode struct {
	replica.Replica
	machine *raftMachine
}

func openOnLoop(env replica.Env, cfg Config) (replica.Replica, error) {
	var n loopNode
	tick, _ := tickResolution(env.Timing)
	open := step.Open(
		func(c step.Config) (step.Machine, error) {
			n.machine = newMachine(c, cfg, env)
			return n.machine, nil
		},
		step.Serves(func(c *replica.Call) bool { return cfg.Reads == ReadLocal && c.Op.Kind == bench.Read }),
		step.Transfers(func(to int) any { return transferRequest(to) }),
		step.Tick(tick),
	)
	peers := env // the driver delivers messages between all nodes, whether or not they are voters
	peers.Members = slices.Concat(env.Members, env.Spares)
	var err error
	n.Replica, err = open(peers)
	return n, err
}

// transferRequest asks the leader to transfer leadership to the node with this index.
type transferRequest int

// TransferLeader implements [replica.Transferrer].
func (n loopNode) TransferLeader(to string) error {
	if _, err := n.machine.membership().transferee(to); err != nil {
		return err
	}
	return n.Replica.(replica.Transferrer).TransferLeader(to)
}

// Reconfigure implements [replica.Reconfigurer]. The machine starts the change at its next step.
func (n loopNode) Reconfigure(ctx context.Context, c replica.Change) ([]replica.Member, error) {
	pending, withdraw := context.WithCancel(context.WithoutCancel(ctx))
	defer withdraw()
	w := &change{Change: c, ctx: pending, done: make(chan changeResult, 1)}
	n.machine.changes = append(n.machine.changes, w)
	for len(w.done) == 0 {
		if !n.Status().Up {
			return nil, replica.ErrLost
		}
		if err := n.machine.env.Agenda.SleepContext(ctx, time.Millisecond); err != nil {
			return nil, fmt.Errorf("change the configuration: %w", err)
		}
	}
	r := <-w.done
	return r.members, r.err
}

// receive handles the body of a message. It drops messages addressed to a previous incarnation of this
// node.
func (m *raftMachine) receive(body any, out *step.Output) error {
	switch body := body.(type) {
	case transferRequest:
		if id, err := m.membership().transferee(m.cfg.Members[body]); err == nil {
			m.rn.TransferLeader(id)
		}
	case envelope:
		if body.GetTo() == m.id {
			return m.stepMessage(body.Message, out)
		}
	}
	return nil
}

// reconfigure advances the pending membership changes.
func (m *raftMachine) reconfigure() {
	if len(m.changes) > 0 {
		m.changes = m.membership().advance(m.changes, m.ticks, m.cfg.ElectionTicks)
	}
}

func (m *raftMachine) membership() membership {
	return membership{env: m.env, rn: m.rn, conf: m.conf, lead: m.lead, isLeader: m.isLeader}
}

// Reentrant tells package replica that the node only queues what it receives.
func (loopNode) Reentrant() {}
