package paxos

import (
	"slices"

	"nines/adapters/disk"
	"nines/adapters/replica/step"
	"nines/bench"
)

// The variants in this file each have one deliberate bug, and serve only to calibrate the checkers. Each
// wraps the correct machine and alters its input or output so that acknowledged writes can be lost. A
// fourth variant needs no code: ReadLocal, declared to be linearizable.

// Forgetful returns machines whose acceptors forget their promises on restart. They can then accept a
// ballot that their own quorum has ruled out.
func Forgetful(newMachine step.New) step.New {
	return wrapped(newMachine, func(m step.Machine) step.Machine { return forgetful{m} })
}

// Omitting returns machines whose phase 1b responses omit committed values. A new leader that lacks
// those values fills their slots with different ones.
func Omitting(newMachine step.New) step.New {
	return wrapped(newMachine, func(m step.Machine) step.Machine { return omitting{m} })
}

// Hasty returns machines whose leaders acknowledge a write when they propose it, before a quorum has
// accepted it.
func Hasty(newMachine step.New) step.New {
	return wrapped(newMachine, func(m step.Machine) step.Machine {
		return &earlyAck{Machine: m, answered: make(map[attempt]bool)}
	})
}

func wrapped(newMachine step.New, wrap func(step.Machine) step.Machine) step.New {
	return func(env step.Config) (step.Machine, error) {
		m, err := newMachine(env)
		if err != nil {
			return nil, err
		}
		return wrap(m), nil
	}
}

type forgetful struct{ step.Machine }

// Recover drops the promise records before recovering.
func (f forgetful) Recover(s step.Stable) error {
	s.Records = slices.DeleteFunc(slices.Clone(s.Records), func(r disk.Record) bool { return r.Kind == recordPromise })
	if err := f.Machine.Recover(s); err != nil {
		return err
	}
	if n, ok := f.Machine.(*node); ok {
		n.promised = 0 // also forget the promise that the accepted values imply
	}
	return nil
}

type omitting struct{ step.Machine }

// Step removes committed values from outgoing promises.
func (o omitting) Step(in step.Input, out *step.Output) {
	o.Machine.Step(in, out)
	for i := range out.Send {
		p, ok := out.Send[i].Body.(*promise)
		if !ok {
			continue
		}
		bare := &promise{Ballot: p.Ballot, After: p.After, To: p.To}
		for _, v := range p.Values {
			if v.Slot > p.Commit {
				bare.Values = append(bare.Values, v)
			}
		}
		out.Send[i].Body, out.Send[i].Size = bare, bare.size()
	}
}

// attempt identifies a call.
type attempt struct{ session, number uint64 }

type earlyAck struct {
	step.Machine
	answered map[attempt]bool // calls acknowledged early that the wrapped machine has not yet answered
}

// Step acknowledges every write that the wrapped machine did not answer immediately.
func (h *earlyAck) Step(in step.Input, out *step.Output) {
	h.Machine.Step(in, out)
	refused := make(map[attempt]bool)
	out.Replies = slices.DeleteFunc(out.Replies, func(r step.Reply) bool {
		a := attempt{r.Call.Session, r.Call.Attempt}
		late := h.answered[a]
		delete(h.answered, a)
		refused[a] = !late
		return late
	})
	for i := range in.Calls {
		c := &in.Calls[i]
		a := attempt{c.Session, c.Attempt}
		if c.Op.Kind == bench.Write && !refused[a] {
			h.answered[a] = true
			out.Replies = append(out.Replies, step.Reply{Call: *c})
		}
	}
}
