package commit

import (
	"fmt"
	"slices"

	"nines/adapters/disk"
	"nines/adapters/replica/step"
)

// An Audit inspects the log records that a cluster's machines write, and finds transactions that one
// participant committed and another aborted. It is meant for tests and simulations. The zero value is
// ready to use. It is not safe for concurrent use.
type Audit struct {
	outcomes map[ID]*outcome
	order    []ID // the keys of outcomes
}

// outcome is what the participants have logged for a transaction.
type outcome struct {
	committed bool
	abortedBy []int // nodes
}

// Watch returns a constructor whose machines are audited.
func (a *Audit) Watch(machine step.New) step.New {
	return func(cfg step.Config) (step.Machine, error) {
		m, err := machine(cfg)
		return &audited{Machine: m, audit: a, cfg: cfg}, err
	}
}

// Committed returns the number of multi-participant transactions that a participant has committed.
func (a *Audit) Committed() (n int) {
	for _, f := range a.outcomes {
		if f.committed {
			n++
		}
	}
	return n
}

// Err returns an error that lists the transactions with conflicting outcomes, or nil.
func (a *Audit) Err() error {
	var conflicts []ID
	for _, id := range a.order {
		if o := a.outcomes[id]; o.committed && len(o.abortedBy) > 0 {
			conflicts = append(conflicts, id)
		}
	}
	if len(conflicts) == 0 {
		return nil
	}
	return fmt.Errorf("%d transactions were committed by one participant and aborted by another: %v", len(conflicts), conflicts)
}

type audited struct {
	step.Machine
	audit   *Audit
	cfg     step.Config
	started bool
}

// Step implements [step.Machine].
func (m *audited) Step(in step.Input, out *step.Output) {
	if n, ok := m.Machine.(*Node); ok && !m.started { // it has just replayed its log
		m.audit.forgetLostAborts(n)
	}
	m.started = true
	m.Machine.Step(in, out)
	for _, r := range out.Records {
		m.audit.record(m.cfg, r)
	}
}

// forgetLostAborts forgets a restarted node's aborts of the transactions that are in doubt there again. Their
// records were not durable, so the node may still commit them. A lost commit counts, because it made writes visible.
func (a *Audit) forgetLostAborts(n *Node) {
	for l := range n.InDoubt {
		if o := a.outcomes[l.Txn.ID]; o != nil {
			o.abortedBy = slices.DeleteFunc(o.abortedBy, func(node int) bool { return node == n.cfg.Self })
		}
	}
}

func (a *Audit) record(cfg step.Config, r disk.Record) {
	if r.Kind != recordCommitted && r.Kind != recordAborted {
		return
	}
	read := NewReader(r.Data, len(cfg.Members))
	id := read.ID()
	if read.Byte() != 0 {
		return // a read-only participant is only released, and may be given either outcome
	}
	if a.outcomes == nil {
		a.outcomes = make(map[ID]*outcome)
	}
	o := a.outcomes[id]
	if o == nil {
		o = new(outcome)
		a.outcomes[id] = o
		a.order = append(a.order, id)
	}
	if r.Kind == recordCommitted {
		o.committed = true
	} else {
		o.abortedBy = append(o.abortedBy, cfg.Self)
	}
}
