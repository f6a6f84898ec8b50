package livetest

import (
	"context"
	"io"
	"net"
	"os"
	"syscall"
	"testing"

	"nines/bench"
)

// WantClassified checks a client's error classification. The rejected errors must count as having had no
// effect, and the unknown ones must not. Nor must a timeout or a broken connection, whatever the product,
// because the request may have arrived.
func WantClassified(t testing.TB, classify func(error) error, rejected, unknown []error) {
	t.Helper()
	unknown = append([]error{
		io.EOF, io.ErrUnexpectedEOF, context.DeadlineExceeded, context.Canceled,
		&net.OpError{Op: "read", Net: "tcp", Err: syscall.ECONNRESET},
		&net.OpError{Op: "read", Net: "tcp", Err: os.ErrDeadlineExceeded},
		&net.OpError{Op: "read", Net: "tcp", Err: net.ErrClosed},
	}, unknown...)
	for want, errs := range map[bench.Outcome][]error{bench.Rejected: rejected, bench.Unknown: unknown} {
		for _, err := range errs {
			if got := bench.OutcomeOf(classify(err)); got != want {
				t.Errorf("the error %q is classified as %v, want %v", err, got, want)
			}
		}
	}
}
