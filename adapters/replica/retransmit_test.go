package replica

import (
	"errors"
	"fmt"
	"slices"
	"testing"
	"testing/synctest"
	"time"

	"nines/bench"
)

// delay delivers every message after the given latency.
func (w *world) delay(late time.Duration) {
	w.setDrop(func(from, to string, payload any) bool {
		handle := w.nodes[to].handle
		time.AfterFunc(late, func() { handle(from, payload) })
		return true
	})
}

// On links slower than an election timeout, every operation completes as soon as the links allow, and is
// proposed once despite retransmissions.
func TestSlowLink(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		w := newWorld(t, ServerConfig{}, "n1", "n2")
		w.nodes["n1"].follow("n2")
		w.nodes["n2"].lead()
		const oneWay = 2 * time.Second // four election timeouts
		w.delay(oneWay)
		w.nodes["n2"].set(func(f *fake) {
			f.instead = func(c Call) { time.AfterFunc(2*oneWay, func() { c.Complete(f.perform(&c)) }) }
		})
		s := w.nodes["n1"].server.Session(1)
		began := time.Now()
		for i := range uint64(3) {
			if got, want := do(t, s, cas(7, i, i+1)).Value, i; got != want {
				t.Errorf("a compare-and-swap found %d, want %d", got, want)
			}
		}
		if took := time.Since(began); took != 3*4*oneWay {
			t.Errorf("three operations took %v, want %v each", took, 4*oneWay)
		}
		if n := len(w.nodes["n2"].accepted()); n != 3 {
			t.Errorf("%d calls were made for three operations", n)
		}
	})
}

// Retransmissions back off up to a limit. A new leader gets the request immediately, even if it is the
// previous leader again.
func TestRequestsBackOff(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		w := newWorld(t, ServerConfig{}, "n1", "n2")
		n1 := w.nodes["n1"]
		n1.follow("n2")
		began := time.Now()
		var at []time.Duration
		w.setDrop(func(string, string, any) bool {
			at = append(at, time.Since(began).Round(timing.Election))
			return true
		})
		go n1.server.Session(1).Do(t.Context(), write(7, 100))
		time.Sleep(12 * timing.Election)
		n1.follow("")
		n1.follow("n2")
		time.Sleep(2 * timing.Election)
		w.setDrop(nil)
		var want []time.Duration
		for _, n := range []time.Duration{0, 1, 3, 5, 7, 9, 11, 12, 13} {
			want = append(want, n*timing.Election)
		}
		if !slices.Equal(at, want) {
			t.Errorf("requests at %v, want them at %v", at, want)
		}
	})
}

// A rejection applies only to its own request. The operation is rejected only if every request was, and
// its outcome is unknown if one was lost.
func TestRefusals(t *testing.T) {
	refused := fmt.Errorf("no room: %w", bench.ErrRejected)
	for _, tc := range []struct {
		name          string
		first, second error // responses of n2 and n3
		want          bench.Outcome
	}{
		{"both refuse", refused, refused, bench.Rejected},
		{"one does not know", ErrLost, refused, bench.Unknown},
		{"the other does not know", refused, ErrLost, bench.Unknown},
		{"the first succeeds", nil, refused, bench.OK},
		{"the second succeeds", refused, nil, bench.OK},
	} {
		for _, reverse := range []bool{false, true} {
			t.Run(fmt.Sprintf("%s, reverse=%t", tc.name, reverse), func(t *testing.T) {
				synctest.Test(t, func(t *testing.T) {
					w := newWorld(t, ServerConfig{}, "n1", "n2", "n3")
					n1, n2, n3 := w.nodes["n1"], w.nodes["n2"], w.nodes["n3"]
					for _, n := range []*fake{n2, n3} {
						n.set(func(f *fake) { f.leads, f.silent = true, true })
					}
					done := make(chan error, 1)
					go func() {
						_, err := n1.server.Session(1).Do(t.Context(), write(7, 100))
						done <- err
					}()
					n1.follow("n2")
					synctest.Wait()
					n1.follow("n3")
					synctest.Wait()
					answers := []func(){
						func() { n2.accepted()[0].Complete(bench.Reply{}, tc.first) },
						func() { n3.accepted()[0].Complete(bench.Reply{}, tc.second) },
					}
					if reverse {
						slices.Reverse(answers)
					}
					answers[0]()
					synctest.Wait()
					ended := (tc.first == nil) != reverse && tc.first == nil || (tc.second == nil) && reverse
					if got := len(done) == 1; got != ended {
						t.Fatalf("ended with the first answer: %t, want %t", got, ended)
					}
					for _, n := range []*fake{n2, n3} { // reject any further requests
						n.set(func(f *fake) { f.refuse = refused })
					}
					answers[1]()
					if err := <-done; bench.OutcomeOf(err) != tc.want {
						t.Errorf("%v (%v), want %v", bench.OutcomeOf(err), err, tc.want)
					}
				})
			})
		}
	}
}

// A node that becomes leader submits the calls that it had forwarded, and still accepts the old leader's
// response.
func TestForwarderBecomesLeader(t *testing.T) {
	for _, other := range []bool{false, true} {
		synctest.Test(t, func(t *testing.T) {
			w := newWorld(t, ServerConfig{}, "n1", "n2")
			n1, n2 := w.nodes["n1"], w.nodes["n2"]
			for _, n := range []*fake{n1, n2} {
				n.set(func(f *fake) { f.silent = true })
			}
			n2.lead()
			n1.follow("n2")
			done := make(chan uint64, 1)
			go func() { done <- do(t, n1.server.Session(1), read(7)).Value }()
			synctest.Wait()
			n1.lead()
			synctest.Wait()
			if len(n1.accepted()) != 1 || len(done) != 0 {
				t.Fatalf("the new leader has %d calls, %d are answered", len(n1.accepted()), len(done))
			}
			answers, want := n1, uint64(1)
			if other {
				answers, want = n2, 2
			}
			answers.accepted()[0].Complete(bench.Reply{Value: want}, nil)
			if got := <-done; got != want || n1.pending() != 0 {
				t.Errorf("answered with %d, want %d; %d calls are remembered", got, want, n1.pending())
			}
		})
	}
}

// A restarted leader treats a retransmission as a new request, but the command takes effect only once.
func TestLeaderRestarts(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		w := newWorld(t, ServerConfig{}, "n1", "n2")
		n1, n2 := w.nodes["n1"], w.nodes["n2"]
		n1.follow("n2")
		n2.lead()
		n2.set(func(f *fake) { f.silent = true })
		began := time.Now()
		done := make(chan error, 1)
		go func() {
			_, err := n1.server.Session(1).Do(t.Context(), cas(7, bench.IdleValue, 100))
			done <- err
		}()
		synctest.Wait()
		c := n2.accepted()[0]
		if _, err := n2.perform(&c); err != nil {
			t.Fatal(err)
		}
		w.setDrop(func(from, _ string, _ any) bool { return from == "n2" }) // n2's responses are lost in the crash
		n2.server.Close()
		w.setDrop(nil)
		n2.set(func(f *fake) { f.refuse, f.silent = nil, false })
		w.start("n2", ServerConfig{})
		if err := <-done; err != nil {
			t.Error(err)
		}
		if took := time.Since(began); took < timing.Election || took > timing.Election+2*timing.Heartbeat {
			t.Errorf("it took %v, want an election timeout of %v", took, timing.Election)
		}
		if got := n2.kv.Read(7).Value; got != 100 {
			t.Errorf("the key is %d, want 100", got)
		}
	})
}

// While the presumed leader rejects calls, only a few of the held calls probe it per tick. Once it
// answers one, all are released.
func TestHeldCallsProbeTheLeader(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		w := newWorld(t, ServerConfig{}, "n1", "n2")
		n1, n2 := w.nodes["n1"], w.nodes["n2"]
		n1.follow("n2")
		const sessions, ticks = 500, 10
		done := make(chan error, sessions)
		for i := range uint64(sessions) {
			go func() {
				_, err := n1.server.Session(i+1).Do(t.Context(), write(i, i+1))
				done <- err
			}()
		}
		time.Sleep(ticks*timing.Heartbeat + 1)
		if got := len(w.requests()); got != sessions+ticks*probeCalls || n1.pending() != sessions {
			t.Errorf("%d requests, %d calls wait; want %d and %d", got, n1.pending(), sessions+ticks*probeCalls, sessions)
		}
		n2.set(func(f *fake) { f.leads = true }) // n2 becomes leader without notifying n1
		synctest.Sleep(timing.Heartbeat)
		if len(done) != sessions {
			t.Errorf("%d of %d are answered a heartbeat after there is a leader", len(done), sessions)
		}
		for range len(done) {
			if err := <-done; err != nil {
				t.Error(err)
			}
		}
	})
}

// When an attempt runs out of request numbers, the session starts another attempt.
func TestManyRequests(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		w := newWorld(t, ServerConfig{}, "n1", "n2")
		n1 := w.nodes["n1"]
		w.setDrop(func(string, string, any) bool { return true })
		n1.follow("n2")
		done := make(chan error, 1)
		go func() {
			_, err := n1.server.Session(1).Do(t.Context(), write(7, 100))
			done <- err
		}()
		for range 3 * maxRequests {
			synctest.Wait()
			n1.follow("n2")
		}
		synctest.Wait()
		got := w.requests()
		for i, r := range got {
			if int(r.attempt) != 1+i/maxRequests || int(r.number) != i%maxRequests {
				t.Fatalf("request %d is number %d of attempt %d", i, r.number, r.attempt)
			}
		}
		if len(got) < 3*maxRequests {
			t.Errorf("%d requests", len(got))
		}
		w.setDrop(nil)
		w.nodes["n2"].lead()
		n1.follow("n2")
		if err := <-done; err != nil {
			t.Error(errors.Unwrap(err))
		}
	})
}
