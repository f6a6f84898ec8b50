package bench

import "time"

// A Repeater is a [Router] whose attempts are operations of their own, so that it may repeat a write whose outcome is
// unknown. Its Do gives every further attempt new IDs, and leaves the last attempt in op.
//
// The history then has one sample of class [Attempt] for each attempt that was repeated. The operation's own sample has
// the IDs of the last attempt and the send time of the first. An interval that is too long never causes a false violation.
type Repeater interface {
	Router
	// Repeated returns the attempts of the last operation, except its last one. They are valid until the next Do.
	Repeated() []FailedAttempt
}

// A FailedAttempt is an attempt that a [Repeater] has repeated.
type FailedAttempt struct {
	Op   Op
	Node int
	Err  error
	Sent time.Time
	Done time.Time // when the next attempt was sent, which is after the back-off
}

// recordAttempts records the repeated attempts of the operation that has the sample s.
func (p *slot) recordAttempts(client Repeater, s *Sample) {
	attempts := client.Repeated()
	if len(attempts) == 0 {
		return
	}
	r := p.run
	// Checkers take a session for a sequential process that ends at an unknown outcome, so each attempt needs its own.
	s.Session = r.sessions.Add(1)
	var samples sampleBuffer
	for i := range attempts {
		a := &attempts[i]
		failed := Sample{Due: s.Due, Sent: a.Sent.Sub(r.base), Done: a.Done.Sub(r.base)}
		p.fill(&failed, &a.Op, r.sessions.Add(1), OutcomeOf(a.Err))
		failed.Class = Attempt
		failed.Node = NodeAt(a.Node)
		if a.Op.Txn != nil {
			p.recordTxn(&a.Op, Reply{}, a.Err)
		}
		r.submit(samples.add(r, &failed))
	}
	r.submit(samples.take())
}

// An attemptKeeper is a [Dialer] whose clients leave attempts open after their operation is done.
type attemptKeeper interface {
	// EndAttempts cancels them, and waits until they have returned.
	EndAttempts() error
}

// endAttempts ends the attempts that are still open after the last operation.
func (r *run) endAttempts() {
	end := func(d Dialer) {
		if keeper, ok := d.(attemptKeeper); ok {
			if err := keeper.EndAttempts(); err != nil {
				r.fail(err)
			}
		}
	}
	for _, s := range r.open {
		end(s.cfg.Dialer)
	}
	for _, s := range r.closed {
		end(s.cfg.Dialer)
	}
}
