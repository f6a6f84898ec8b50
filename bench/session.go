package bench

import (
	"context"
	"errors"
	"math"
	"sync/atomic"
	"time"
)

// A session is one connection to one node. Checkers treat its ID as one sequential process. Only the
// field deadline changes after the dial.
type session struct {
	id       uint64
	ctx      context.Context
	cancel   context.CancelFunc
	client   Client
	router   Router       // the client, if it implements Router
	repeater Repeater     // the client, if it implements Repeater
	timer    requestTimer // the client, if it implements requestTimer
	// deadline is when the operation in flight times out, in nanoseconds since the base time, or one of
	// the marks below. The sweeper sets markAbandoned with a compare-and-swap before it cancels, so it
	// never cancels the wrong operation.
	deadline atomic.Int64
}

// A requestTimer is a client that timestamps its own requests, on the clock of the run. The samples then
// have exactly the times that the client acted on. Both are [Never] if it could not send the request.
type requestTimer interface {
	LastRequestTimes() (sent, done time.Duration)
}

const (
	markIdle      = math.MaxInt64     // no operation in flight
	markAbandoned = math.MinInt64     // the sweeper has canceled the session
	markClosed    = math.MinInt64 + 1 // the session will not be used again
)

// A slot holds a worker's current session with one node, and dials a new one when needed. It is used by
// one goroutine.
type slot struct {
	run     *run
	count   *counter
	observe Observer // nil if the source is not an Observer
	dialer  Dialer
	class   Class
	node    int
	session *session // if nil, the next operation dials
}

func newSlot(r *run, count *counter, class Class, source Source, dialer Dialer, node int) slot {
	observe, _ := source.(Observer)
	if dialer == nil {
		dialer = r.cluster
	}
	return slot{run: r, count: count, observe: observe, dialer: dialer, class: class, node: node}
}

// perform runs op and writes its sample to s. It writes s only at the end, because s may be in another
// core's cache, and an atomic operation waits for all earlier writes.
func (p *slot) perform(op *Op, due, sent time.Duration, s *Sample) {
	if !p.ensureSession(op, due, sent, s) {
		return
	}
	reply, err := p.session.client.Do(p.session.ctx, op)
	p.complete(op, due, sent, s, reply, err)
}

// ensureSession dials if necessary and sets op's deadline. If the dial fails, it records op as rejected
// in s and returns false.
func (p *slot) ensureSession(op *Op, due, sent time.Duration, s *Sample) bool {
	deadline := int64(due + p.run.abandon)
	if p.session != nil {
		p.session.deadline.Store(deadline)
	} else if id, err := p.dial(deadline); err != nil {
		// The dial failed, so the operation was never sent.
		s.Due, s.Sent, s.Done = due, sent, p.run.now()
		p.fill(s, op, id, Rejected)
		if op.Txn != nil {
			s.SetReason(ReasonRefused)
			p.recordTxn(op, Reply{}, ErrRejected)
		}
		p.reportError(s, err)
		return false
	}
	return true
}

// complete records the result of op, and retires the session if it cannot be reused.
func (p *slot) complete(op *Op, due, sent time.Duration, s *Sample, reply Reply, err error) {
	c, done := p.session, p.run.now()
	if c.timer != nil {
		sent, done = c.timer.LastRequestTimes()
	}
	outcome := OutcomeOf(err)
	if sent == Never {
		outcome = Dropped
	}
	gaveUp := c.deadline.Swap(markIdle) == markAbandoned
	if op.Txn != nil {
		p.recordTxn(op, reply, err)
	}
	s.Due, s.Sent, s.Done = due, sent, done
	p.fill(s, op, c.id, outcome)
	if c.router != nil {
		s.setRoute(c.router.Route())
	}
	if c.repeater != nil {
		p.recordAttempts(c.repeater, s)
	}
	if err == nil {
		s.Result = reply.Value
		if p.observe != nil {
			p.observe.Observe(op, reply)
		}
		if p.run.onSuccess != nil {
			p.run.onSuccess(*s)
		}
	} else if errors.Is(err, ErrFatal) {
		p.run.fail(err)
	}
	if err != nil {
		s.SetReason(reasonOf(c.ctx, err))
		p.reportError(s, err)
	}
	if gaveUp || outcome == Unknown {
		p.retire()
	}
}

// reportError passes a failed operation to [Config.OnError].
func (p *slot) reportError(s *Sample, err error) {
	if p.run.onError != nil {
		p.run.onError(*s, err)
	}
}

// reasonOf returns why an operation failed. Only a rejected transaction can be aborted or refused, so
// [Sample.SetReason] ignores those reasons for any other operation.
func reasonOf(ctx context.Context, err error) Reason {
	switch {
	case IsCanceled(ctx, err):
		return ReasonCanceled
	case errors.Is(err, ErrAborted):
		return ReasonAborted
	case errors.Is(err, ErrFenced):
		return ReasonFenced
	}
	return ReasonRefused
}

// recordTxn records a transaction and its reply.
func (p *slot) recordTxn(op *Op, reply Reply, err error) {
	rec := TxnRecord{ID: op.Arg, Txn: op.Txn}
	if err == nil {
		rec.Reply = reply.Txn
	}
	if err := p.run.txns.RecordTxn(rec); err != nil {
		p.run.fail(err)
	}
}

// fill sets all fields of s except its times, and clears its result.
func (p *slot) fill(s *Sample, op *Op, session uint64, outcome Outcome) {
	s.Session, s.Key, s.Arg, s.Expect, s.Result = session, op.Key, op.Arg, op.Expect, 0
	s.User, s.Size, s.Kind = op.User, op.Size, op.Kind
	s.Node, s.Class, s.Outcome = uint16(p.node), p.class, outcome
	s.Tries, s.Hedges = 1, 0
	s.Queued = 0
}

func (s *Sample) setRoute(r Route) {
	s.Node, s.Tries, s.Hedges = NodeAt(r.Node), r.Tries, r.Hedges
}

var errClientPanic = errors.New("the client panicked")

// recordPanic writes the sample of an operation during which the client panicked. It does not close the
// session, because the client may hold locks.
func (p *slot) recordPanic(op *Op, due, sent time.Duration, s *Sample) {
	var id uint64
	if p.session != nil {
		id = p.session.id
	}
	s.Due, s.Sent, s.Done = due, sent, p.run.now()
	p.fill(s, op, id, Unknown)
	if op.Txn != nil {
		p.recordTxn(op, Reply{}, errClientPanic)
	}
	if p.session != nil && p.session.repeater != nil {
		p.recordAttempts(p.session.repeater, s)
	}
	p.session = nil
}

// dial opens a session for an operation with the given deadline.
func (p *slot) dial(deadline int64) (id uint64, err error) {
	r := p.run
	c := &session{id: r.sessions.Add(1)}
	c.ctx, c.cancel = context.WithCancel(r.ctx)
	if r.timeline != nil {
		c.cancel = c.withGiveUp(c.cancel)
	}
	c.deadline.Store(deadline)
	r.sweeper.add(c, p.count)
	p.count.sessions.Add(1)
	p.session = c
	client, err := p.dialer.Dial(c.ctx, r.nodes[p.node], c.id)
	if err == nil {
		c.client = client
		c.router, _ = client.(Router)
		c.repeater, _ = client.(Repeater)
		c.timer, _ = client.(requestTimer)
		if c.deadline.Load() != markAbandoned {
			return c.id, nil
		}
		err = context.DeadlineExceeded
	} else if errors.Is(err, ErrFatal) {
		r.fail(err)
	}
	p.count.dialsFailed.Add(1)
	p.retire()
	return c.id, err
}

// retire closes the session, if there is one. The slot's next operation gets a new session ID, so that a
// checker does not order it after an operation whose outcome is unknown.
func (p *slot) retire() {
	c := p.session
	if c == nil {
		return
	}
	p.session = nil
	c.deadline.Store(markClosed)
	c.cancel()
	if c.client != nil {
		// An error from Close does not affect any measurement.
		_ = c.client.Close()
	}
}
