package replica

import (
	"context"
	"errors"
	"fmt"
	"sync/atomic"

	"nines/adapters/kv"
	"nines/bench"
	"nines/internal/eventloop"
)

// errRetry completes an attempt that certainly had no effect and should be retried, such as one rejected
// by a former leader.
var errRetry = errors.New("no leader accepted the operation")

// A Session performs the operations of one sequential client on one node. It retries until the context
// ends. Reads are simply repeated, and commands carry a sequence number by which the state machine
// applies each only once (Ongaro's thesis, section 6.3). If it does not, see [ServerConfig.AtMostOnce].
type Session struct {
	id     uint64
	server *Server
	seq    uint64 // sequence number of the last command
	last   uint64 // number of the last attempt

	watched *watched

	waiting  atomic.Uint64     // attempt being awaited, or 0
	answers  chan answer       // has capacity 1, so Complete never blocks
	answered *eventloop.Signal // on an event loop: signals an answer
	async    *asyncOp          // nil unless Ask is used instead of Do
}

type answer struct {
	reply bench.Reply
	err   error
}

// Session opens a session.
func (s *Server) Session(id uint64) *Session {
	return &Session{id: id, server: s, answers: make(chan answer, 1), answered: s.loop.NewSignal()}
}

// On moves the session to its node's new Server after a restart. The sequence and attempt numbers carry
// over, so that neither the state machine nor a late response confuses a new operation with an old one.
func (s *Session) On(next *Server) *Session {
	s.Close()
	o := next.Session(s.id)
	o.seq, o.last = s.seq, s.last
	return o
}

// Close ends the session. It must not be used afterwards.
func (s *Session) Close() {
	if s.watched != nil {
		s.watched.stop()
	}
}

// Complete implements [Completer].
func (s *Session) Complete(attempt uint64, r bench.Reply, err error) {
	switch {
	case !s.waiting.CompareAndSwap(attempt, 0):
	case s.async != nil:
		s.onAttemptDone(s.outcome(s.async.ctx, answer{r, err}))
	default:
		s.answers <- answer{r, err}
		s.answered.Notify()
	}
}

// answer waits for the result that Complete delivers.
func (s *Session) answer() answer {
	s.answered.Wait()
	return <-s.answers
}

// Do performs op as specified by [bench.Client].
func (s *Session) Do(ctx context.Context, op *bench.Op) (bench.Reply, error) {
	var e operation
	if err := s.begin(&e, op); err != nil {
		return bench.Reply{}, err
	}
	for ctx.Err() == nil {
		reply, err := s.try(ctx, &e)
		if over, err := s.finished(&e, err); over {
			return reply, err
		}
	}
	return bench.Reply{}, e.abandoned(ctx)
}

// operation is a call and what is known about its attempts.
type operation struct {
	call Call
	lost error // set if an attempt may have taken effect, regardless of later attempts
	// arrived means that an attempt has been made. Later ones start within the node, so they do not wait in its queue.
	arrived bool
}

// begin resets e for a new operation.
func (s *Session) begin(e *operation, op *bench.Op) error {
	if op.Kind == bench.Transact { // an invalid transaction must not reach a log
		if err := kv.ValidateTxn(op.Txn, op.Size); err != nil {
			return fmt.Errorf("%w: %w", bench.ErrRejected, err)
		}
	}
	if op.Kind != bench.Read {
		s.seq++
	}
	*e = operation{call: Call{Session: s.id, Seq: s.seq, Op: *op, Done: s}}
	return nil
}

// finished reports whether an attempt that ended with err is the last one, and if so returns the
// operation's error.
func (s *Session) finished(e *operation, err error) (over bool, result error) {
	switch {
	case err == nil:
		return true, nil
	case s.server.worthRetrying(&e.call, err):
		if errors.Is(err, ErrLost) && e.call.Op.Kind != bench.Read {
			e.lost = err
		}
		return false, nil
	case e.lost != nil && !errors.Is(err, bench.ErrAborted): // an abort is the command's outcome, whichever attempt reports it
		return true, e.lost
	default:
		return true, err
	}
}

// abandoned returns the error of an operation whose context ended between two attempts.
func (e *operation) abandoned(ctx context.Context) error {
	if e.lost != nil {
		return fmt.Errorf("%w: %w", abandonedError(ctx), e.lost)
	}
	return fmt.Errorf("%w: no leader was found: %w", bench.ErrRejected, abandonedError(ctx))
}

func abandonedError(ctx context.Context) error {
	return fmt.Errorf("abandoned by the client: %w", context.Cause(ctx))
}

// errAbandoned completes the current attempt when its context ends.
var errAbandoned = errors.New("abandoned by the client")

// try makes one attempt. If ctx ends first and the attempt certainly had no effect, the error is
// errRetry.
func (s *Session) try(ctx context.Context, e *operation) (bench.Reply, error) {
	if err := s.attempt(ctx, e); err != nil {
		return bench.Reply{}, err
	}
	return s.outcome(ctx, s.answer())
}

// attempt starts an attempt. An error means that it was not started.
func (s *Session) attempt(ctx context.Context, e *operation) error {
	c := &e.call
	s.watch(ctx)
	s.last++
	c.Attempt = s.last
	s.waiting.Store(c.Attempt)
	if ctx.Err() != nil { // ctx may have ended before abandon could see this attempt
		s.withdraw()
		return errRetry
	}
	isFirst := !e.arrived
	e.arrived = true
	if isFirst && s.server.queuesRequests() {
		s.enqueue(*c)
		return nil
	}
	if err := s.server.start(*c); err != nil {
		s.withdraw()
		return err
	}
	return nil
}

// outcome converts an answer into the result of the attempt.
func (s *Session) outcome(ctx context.Context, a answer) (bench.Reply, error) {
	if a.err != errAbandoned {
		return a.reply, a.err
	}
	if s.server.forget(s.id) {
		return bench.Reply{}, errRetry
	}
	return bench.Reply{}, abandonedError(ctx)
}

// withdraw ends an attempt that was not started. If it was abandoned concurrently, withdraw drains that
// answer so that the next attempt does not receive it.
func (s *Session) withdraw() {
	if !s.waiting.CompareAndSwap(s.last, 0) {
		s.answer()
	}
}

// watch arranges for the current attempt to be abandoned when ctx ends. A session usually has one ctx
// for all its operations, so this costs nothing per operation, whereas a select on both channels took a
// tenth of the CPU time.
//
// On an event loop the context is not watched; see [Session.GiveUp].
func (s *Session) watch(ctx context.Context) {
	if s.server.loop != nil {
		return
	}
	if s.watched != nil {
		if s.watched.ctx == ctx {
			return
		}
		s.watched.last.Store(s.last)
		s.watched.stop()
	}
	w := &watched{ctx: ctx}
	w.stop = context.AfterFunc(ctx, func() { s.abandon(w) })
	s.watched = w
}

// watched is a context whose cancellation abandons the session's attempt in progress.
type watched struct {
	ctx  context.Context
	stop func() bool
	last atomic.Uint64 // last attempt under this context once another has replaced it; otherwise 0
}

// abandon ends the current attempt if it was made under w. A context may end long after its operations
// have finished.
func (s *Session) abandon(w *watched) {
	attempt := s.waiting.Load()
	last := w.last.Load() // load this after s.waiting: w.last is set before a later context starts an attempt
	if attempt != 0 && (last == 0 || attempt <= last) {
		s.Complete(attempt, bench.Reply{}, errAbandoned)
	}
}
