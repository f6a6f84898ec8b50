package replica

import (
	"context"
	"errors"
	"testing"
	"testing/synctest"
	"time"

	"pgregory.net/rapid"

	"nines/bench"
	"nines/testbed/support/property"
)

// TestCallers compares callers with an unbounded model. A call is submitted for each request that is
// newer than all earlier ones of its session, unless a call for the same attempt is in flight or has
// succeeded.
func TestCallers(t *testing.T) {
	type key struct{ attempt, number int }
	type known struct {
		newest   key
		call     *caller
		requests requests // the requests in flight
	}
	property.Check(t, func(t *rapid.T) {
		var a callers
		all := make(map[int]*known)
		for range rapid.IntRange(1, 50).Draw(t, "requests") {
			session := rapid.IntRange(0, 4).Draw(t, "session")
			k := key{rapid.IntRange(1, 4).Draw(t, "attempt"), rapid.IntRange(0, 3).Draw(t, "number")}
			was := all[session]
			if was == nil {
				was = new(known)
				all[session] = was
			}
			newer := k.attempt > was.newest.attempt || k.attempt == was.newest.attempt && k.number > was.newest.number
			joins := newer && k.attempt == was.newest.attempt && was.requests != 0
			c := newCaller(nil, "", request{session: uint64(session), attempt: uint64(k.attempt), number: uint8(k.number)})
			again := newer && k.attempt == was.newest.attempt && !joins && was.call.known
			want := c
			switch {
			case again:
				want = was.call
			case !newer || joins:
				want = nil
			}
			if got := a.dedup(c); got != want {
				t.Fatalf("%v of session %d is answered by %+v, want %+v after %v", k, session, got, want, was.newest)
			}
			if newer {
				was.newest = k
			}
			switch {
			case joins:
				was.requests |= 1 << k.number
			case newer && !again:
				was.call, was.requests = c, 1<<k.number
			}
			if was.requests != 0 && rapid.Bool().Draw(t, "answered") {
				was.call.known = rapid.Bool().Draw(t, "succeeded")
				if got := was.call.close(); got != was.requests {
					t.Fatalf("session %d: the answer is to %b, want %b", session, got, was.requests)
				}
				was.requests = 0
			}
		}
	})
}

// At least minSessionsKept sessions are remembered, and at most twice as many.
func TestCallersAreBounded(t *testing.T) {
	var a callers
	first := func(session uint64) bool {
		return a.dedup(newCaller(nil, "", request{session: session, attempt: 1})) != nil
	}
	for s := range uint64(5 * minSessionsKept) {
		if !first(s) {
			t.Fatalf("the first attempt of session %d is not new", s)
		}
		if s >= minSessionsKept && first(s-minSessionsKept+1) {
			t.Fatalf("session %d is forgotten when %d others have come", s-minSessionsKept+1, minSessionsKept-1)
		}
	}
	if n := len(a.current) + len(a.previous); n > 2*minSessionsKept {
		t.Errorf("%d sessions are remembered", n)
	}
}

// duplicate delivers every message between servers twice, the second time after a delay.
func (w *world) duplicate(late time.Duration) {
	w.setDrop(func(from, to string, payload any) bool {
		handle := w.nodes[to].handle
		time.AfterFunc(late, func() { handle(from, payload) })
		return false
	})
}

// Duplicate requests and responses are handled once, however late they arrive.
func TestDuplicateMessages(t *testing.T) {
	for _, late := range []time.Duration{0, timing.Heartbeat, 3 * timing.Election} {
		t.Run(late.String(), func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				w := newWorld(t, ServerConfig{}, "n1", "n2")
				w.nodes["n1"].follow("n2")
				w.nodes["n2"].lead()
				w.duplicate(late)
				s := w.nodes["n1"].server.Session(1)
				value := uint64(bench.IdleValue)
				for i := range uint64(10) {
					if got := do(t, s, cas(7, value, 100+i)).Value; got != value {
						t.Errorf("a compare-and-swap found %d, want %d", got, value)
					}
					value = 100 + i
					if got := do(t, s, read(7)).Value; got != value {
						t.Errorf("read %d after writing %d", got, value)
					}
					time.Sleep(timing.Heartbeat)
				}
				synctest.Sleep(10 * timing.Election)
				if n := len(w.nodes["n2"].accepted()); n != 20 {
					t.Errorf("the leader took %d calls of 20", n)
				}
				if n := w.nodes["n1"].pending(); n != 0 {
					t.Errorf("%d calls are remembered", n)
				}
			})
		})
	}
}

// Once one copy of a request is rejected, no other copy may take effect, because the client may already
// have seen the rejection.
func TestDuplicateOfRejectedRequestHasNoEffect(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		w := newWorld(t, ServerConfig{}, "n1", "n2")
		n2 := w.nodes["n2"]
		w.nodes["n1"].follow("n2") // n2 is not the leader yet
		w.duplicate(timing.Election)
		ctx, cancel := context.WithTimeout(t.Context(), timing.Heartbeat/2)
		defer cancel()
		_, err := w.nodes["n1"].server.Session(1).Do(ctx, write(7, 100))
		if !errors.Is(err, bench.ErrRejected) {
			t.Errorf("the client got %v, want a rejection", err)
		}
		n2.lead()
		synctest.Sleep(10 * timing.Election)
		if calls := n2.accepted(); len(calls) != 0 {
			t.Errorf("it took effect: %+v", calls)
		}
	})
}
