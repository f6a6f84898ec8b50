package twopc

import (
	"slices"

	"nines/adapters/commit"
	"nines/adapters/disk"
	"nines/adapters/replica/step"
)

// CommitsOnTimeout returns machines with a deliberate bug, to calibrate the checkers: a participant that
// has been in doubt for the given number of ticks commits unilaterally.
func CommitsOnTimeout(machine step.New, ticks int) step.New {
	return func(cfg step.Config) (step.Machine, error) {
		m, err := machine(cfg)
		return &commitsOnTimeout{Machine: m, timeout: ticks}, err
	}
}

type commitsOnTimeout struct {
	step.Machine
	timeout int
	now     int
	votes   []pendingVote // oldest first
}

type pendingVote struct {
	id commit.ID
	at int // tick at which the participant voted
}

// Step implements [step.Machine].
func (m *commitsOnTimeout) Step(in step.Input, out *step.Output) {
	for _, msg := range in.Messages {
		if d, ok := msg.Body.(decision); ok {
			m.votes = slices.DeleteFunc(m.votes, func(v pendingVote) bool { return v.id == d.ID })
		}
	}
	m.now += in.Ticks
	var forged []step.Message
	m.votes = slices.DeleteFunc(m.votes, func(v pendingVote) bool {
		if m.now-v.at < m.timeout {
			return false
		}
		forged = append(forged, step.Message{Peer: v.id.Node, Body: decision{ID: v.id, Commit: true}})
		return true
	})
	if len(forged) > 0 {
		in.Messages = append(slices.Clone(in.Messages), forged...)
	}
	m.Machine.Step(in, out)
	for _, msg := range out.Send {
		if v, ok := msg.Body.(*commit.Vote); ok && v.Refused == "" {
			m.votes = append(m.votes, pendingVote{v.ID, m.now})
		}
	}
}

// ForgetsDecision returns machines with a deliberate bug: the coordinator's decision is written to
// neither the log nor a snapshot, so after a restart it answers every inquiry with "aborted".
func ForgetsDecision(machine step.New) step.New {
	return func(cfg step.Config) (step.Machine, error) {
		m, err := machine(cfg)
		return forgetful{m}, err
	}
}

type forgetful struct{ step.Machine }

// Step implements [step.Machine].
func (m forgetful) Step(in step.Input, out *step.Output) {
	m.Machine.Step(in, out)
	out.Records = slices.DeleteFunc(out.Records, func(r disk.Record) bool { return r.Kind == recordDecided })
	out.Snapshot = nil
}

// AbortsFromMemory is like [Variant.Rules], with a deliberate bug: a coordinator answers "aborted" for a transaction
// that it does not know, without confirming that it is still the leader of its shard.
func (c Variant) AbortsFromMemory(n *commit.Node) commit.Rules {
	return abortsFromMemory{c.newRules(n)}
}

type abortsFromMemory struct{ *rules }

// Message implements [commit.Protocol].
func (m abortsFromMemory) Message(from int, body any) {
	if q, ok := body.(inquiry); ok && m.Opened(q.ID.Seq) == nil {
		m.Send(from, decision{ID: q.ID}, commit.AboutSize)
		return
	}
	m.rules.Message(from, body)
}

// VotesEarly is like [Variant.Rules], with a deliberate bug: a participant votes before its prepare record is durable.
func (c Variant) VotesEarly(n *commit.Node) commit.Rules { return votesEarly{c.newRules(n)} }

type votesEarly struct{ *rules }

// Granted implements [commit.Protocol].
func (m votesEarly) Granted(l *commit.Local) { m.prepared(l) }
