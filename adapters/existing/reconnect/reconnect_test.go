package reconnect

import (
	"context"
	"errors"
	"fmt"
	"strings"
	"testing"
	"testing/synctest"

	"nines/bench"
)

func TestReason(t *testing.T) {
	for err, want := range map[error]string{
		fmt.Errorf("get: %w", context.Canceled):                                       TimedOut,
		fmt.Errorf("status 503: %w", bench.ErrRejected):                               "status 503",
		fmt.Errorf("%w: node is down", bench.ErrRejected):                             "node is down",
		errors.New("read tcp 10.0.0.1:51234->10.0.0.2:6379: read: connection reset"):  "connection reset",
		errors.New("bad \x1b[2J\tscreen"):                                             "bad [2J screen",
		errors.New(strings.Repeat("x", 500)):                                          strings.Repeat("x", 240) + "…",
		errors.New("rpc error: code = Unavailable desc = etcdserver: leader changed"): "etcdserver: leader changed",

		errors.New(`rpc error: code = Unavailable desc = connection error: desc = "transport: Error while dialing: dial tcp 10.0.0.2:2379: connect: connection refused"`): "connection refused",
		errors.New("failed to connect to `user=u database=d`:\n\t10.0.0.2:5432 (db): tls error: refused\n\t10.0.0.2:5432 (db): server error: FATAL: too many clients"):    "FATAL: too many clients",
	} {
		if got := Reason(t.Context(), err); got != want {
			t.Errorf("%v: %q, want %q", err, got, want)
		}
	}
}

func TestLimiter(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var l Limiter
		var held []func()
		acquire := func(pool string, kind bench.Kind, want error) {
			t.Helper()
			release, err := l.Acquire(t.Context(), pool, kind, 1)
			if !errors.Is(err, want) {
				t.Errorf("%v on pool %s: %v, want %v", kind, pool, err, want)
			}
			if err == nil {
				held = append(held, release)
			}
		}
		acquire("a", bench.Write, nil)
		acquire("a", bench.CAS, ErrBusy)
		acquire("a", bench.Read, nil)
		acquire("b", bench.Write, nil)
		for _, release := range held {
			release()
		}
		if len(l.lanes) != 0 {
			t.Errorf("%d lanes are left", len(l.lanes))
		}
	})
}
