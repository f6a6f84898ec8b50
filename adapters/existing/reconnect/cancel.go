package reconnect

import (
	"context"

	"nines/bench"
)

// The monitor bounds its connections by ending requests before their timeout. It keeps the oldest ones where it can,
// because their results tell a slow service from one that hangs.

// ErrCanceled is the cause with which nines cancels the context of a request before its timeout.
var ErrCanceled = Mark(context.Canceled, bench.ErrCanceled)

// markIfCanceled marks the error of a request whose context was canceled with [ErrCanceled]. Client libraries report
// that in many ways.
func markIfCanceled(ctx context.Context, err error) error {
	if bench.IsCanceled(ctx, err) {
		return Mark(err, bench.ErrCanceled)
	}
	return err
}

// retire takes the current generation out of use. It ends that or the one before it, so that at most two are open.
func (n *node) retire() {
	n.current.slow = n.current.inFlight.Load() > int64(n.unanswered-n.unsent)
	switch {
	case n.retired == nil:
	case (n.current.slow || n.retired.slow) && n.retired.inFlight.Load() > 0:
		// The service is slow, so the results of the oldest requests matter more than timing a recovery.
		n.current.cancel()
		return
	default:
		n.retired.cancel()
	}
	n.retired = n.current
}
