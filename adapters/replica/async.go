package replica

import (
	"context"

	"nines/bench"
)

// asyncOp is a session's current operation when it uses Ask.
type asyncOp struct {
	operation
	ctx  context.Context
	done func(bench.Reply, error)
}

// Ask is the asynchronous form of Do, for callers on an event loop. It calls done with what Do would
// return, possibly before Ask returns. A session must use either Do or Ask, not both.
func (s *Session) Ask(ctx context.Context, op *bench.Op, done func(bench.Reply, error)) {
	if s.async == nil {
		s.async = &asyncOp{}
	}
	if err := s.begin(&s.async.operation, op); err != nil {
		done(bench.Reply{}, err)
		return
	}
	s.async.ctx, s.async.done = ctx, done
	s.onAttemptDone(bench.Reply{}, errRetry)
}

// onAttemptDone handles the result of an attempt. It either completes the operation or starts another
// attempt.
func (s *Session) onAttemptDone(reply bench.Reply, err error) {
	a := s.async
	for err != nil {
		over, result := s.finished(&a.operation, err)
		if !over && a.ctx.Err() != nil {
			over, result = true, a.abandoned(a.ctx)
		}
		if over {
			a.done(bench.Reply{}, result)
			return
		}
		if err = s.attempt(a.ctx, &a.operation); err == nil {
			return
		}
	}
	a.done(reply, nil)
}

// GiveUp abandons the current operation after its context has ended. A session on an event loop must
// call it, because it does not watch the context.
func (s *Session) GiveUp() {
	if attempt := s.waiting.Load(); attempt != 0 {
		s.Complete(attempt, bench.Reply{}, errAbandoned)
	}
}
