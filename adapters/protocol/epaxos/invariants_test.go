package epaxos

import (
	"bytes"
	"fmt"
	"slices"

	"nines/adapters/replica/step"
	"nines/bench"
)

// An audit checks the paper's invariants on every decision that a node logs.
type audit struct {
	decisions map[id]storedInstance
	commands  []*instance // the decisions that are no no-ops
	sent      map[kind]int
	nodes     map[int]*node // the latest incarnations
	afterStep func(*node, *step.Output)
}

func newAudit() *audit {
	return &audit{decisions: map[id]storedInstance{}, sent: map[kind]int{}, nodes: map[int]*node{}}
}

type audited struct {
	*node
	audit *audit
}

func (a *audit) machines(planted bug) step.New {
	return func(env step.Config) (step.Machine, error) {
		a.nodes[env.Self] = newNode(env, planted)
		return audited{a.nodes[env.Self], a}, nil
	}
}

func (m audited) Step(in step.Input, out *step.Output) {
	m.node.Step(in, out)
	for _, sent := range slices.Concat(out.Send, out.After) {
		messages, _ := sent.Body.(batch)
		for _, each := range messages {
			m.audit.sent[each.kind]++
		}
	}
	for _, record := range out.Records {
		r := newReader(record.Data, len(m.rows))
		if record.Kind != recordInstance || out.Failed != nil {
			continue
		}
		s := r.instance()
		if decided := m.rows[s.row].instances[s.index]; s.phase == committed && decided != nil {
			out.Failed = m.audit.check(decided)
		}
	}
	if m.audit.afterStep != nil {
		m.audit.afterStep(m.node, out)
	}
}

func (a *audit) check(in *instance) error {
	if first, ok := a.decisions[in.id]; ok {
		sameCommand := in.deps.noop() || bytes.Equal(first.payload, in.payload())
		if !sameCommand || !slices.Equal(first.deps, in.deps) {
			return fmt.Errorf("agreement: %v is committed with %v and with %v", in.id, first.deps, in.deps)
		}
		return nil
	}
	a.decisions[in.id] = in.stored()
	if in.deps.noop() {
		return nil
	}
	for _, other := range a.commands {
		if !in.deps.has(other.id) && !other.deps.has(in.id) && conflict(in.command, other.command) {
			return fmt.Errorf("visibility: %v depends on %v, and %v on %v", in.id, in.deps, other.id, other.deps)
		}
	}
	a.commands = append(a.commands, in)
	return nil
}

// conflict is the definition that the lanes implement.
func conflict(a, b *command) bool {
	affects := func(write, m bench.Micro) bool {
		inRange := m.Kind == bench.Scan && write.Key >= m.Key && write.Key < m.Key+m.Arg
		return modifies(write) && (write.Key == m.Key || inRange)
	}
	for _, x := range a.micros {
		for _, y := range b.micros {
			if affects(x, y) || affects(y, x) {
				return true
			}
		}
	}
	return false
}
