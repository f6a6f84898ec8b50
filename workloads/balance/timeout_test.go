package balance

import (
	"context"
	"fmt"
	"math/rand/v2"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"pgregory.net/rapid"

	"nines/bench"
	"nines/testbed/support/property"
)

func TestAttemptTimeout(t *testing.T) {
	hangs, refused := behavior{after: time.Hour}, behavior{err: errRefused}
	readOnly := bench.Op{Kind: bench.Transact, Arg: 8, Txn: &bench.Txn{Micros: []bench.Micro{{Kind: bench.List}}}}
	for _, c := range []struct {
		name, settings string
		op             bench.Op
		script         []behavior
		outcome        bench.Outcome
		tries          uint8
		took           time.Duration
	}{
		{"a response in time", "", *aWrite, []behavior{{after: 999 * ms}}, bench.OK, 1, 999 * ms},
		{"a read is repeated", "", *aRead, []behavior{hangs, hangs}, bench.OK, 3, 2 * time.Second},
		{"so is a transaction that only reads", "", readOnly, []behavior{hangs}, bench.OK, 2, time.Second},
		{"a write is not", "", *aWrite, []behavior{hangs}, bench.Unknown, 1, time.Second},
		{"except on request", ", writes=all", *aWrite, []behavior{hangs}, bench.OK, 2, time.Second},
		{"one try", ", tries=1", *aRead, []behavior{hangs}, bench.Unknown, 1, time.Second},
		{"all tries time out", ", writes=all", *aWrite, []behavior{hangs, hangs, hangs}, bench.Unknown, 3, 3 * time.Second},
		{"an earlier attempt may have had an effect", ", writes=all", *aWrite, []behavior{hangs, refused, refused}, bench.Unknown, 3, time.Second},
		{"none had", ", writes=all", *aWrite, []behavior{refused, refused, refused}, bench.Rejected, 3, 0},
	} {
		t.Run(c.name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				f := newFake(t, scripted(map[int][]behavior{0: c.script}))
				b := f.balancer("round-robin + retry(timeout=1s, backoff=0s, to=same" + c.settings + ")")
				client, start := dial(t, b).(bench.Repeater), time.Now()
				_, err := client.Do(t.Context(), &c.op)
				if got, took := bench.OutcomeOf(err), time.Since(start); got != c.outcome || took != c.took {
					t.Errorf("%v after %v, want %v after %v", got, took, c.outcome, c.took)
				}
				if tries, repeated := client.Route().Tries, len(client.Repeated()); tries != c.tries || repeated != int(tries)-1 {
					t.Errorf("%d tries of which %d were repeated, want %d tries", tries, repeated, c.tries)
				}
				endAttempts(t, b)
				idle(t, f, b, client)
			})
		})
	}
}

func endAttempts(t *testing.T, b *Balancer) {
	t.Helper()
	if err := b.EndAttempts(); err != nil {
		t.Error(err)
	}
}

func TestWorkOfAnAttemptThatTimedOut(t *testing.T) {
	for _, c := range []struct {
		cancel  string
		takes   time.Duration
		applied int
	}{{"off", 2 * time.Second, 1}, {"on", 2 * time.Second, 0}, {"off", bench.DefaultAbandon + ms, 0}} {
		synctest.Test(t, func(t *testing.T) {
			f := newFake(t, scripted(map[int][]behavior{0: {{after: c.takes}}}))
			b := f.balancer("pinned(n1) + retry(tries=1, timeout=1s, cancel=" + c.cancel + ")")
			ctx, cancel := context.WithCancel(t.Context())
			client := dial(t, b)
			_, err := client.Do(ctx, aWrite)
			cancel() // as the engine does after an unknown outcome
			time.Sleep(time.Minute)
			idle(t, f, b, client)
			endAttempts(t, b)
			if bench.OutcomeOf(err) != bench.Unknown || f.applied[aWrite.Arg] != c.applied {
				t.Errorf("%+v: the write took effect %d times, and ended with %v", c, f.applied[aWrite.Arg], err)
			}
		})
	}
}

func TestPanicAfterTheTimeout(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		f := newFake(t, func(int, *bench.Op) behavior {
			time.Sleep(2 * time.Second)
			panic("a bug")
		})
		b := f.balancer("pinned(n1) + retry(tries=1, timeout=1s)")
		if _, err := dial(t, b).Do(t.Context(), aWrite); err == nil {
			t.Error("the write succeeded")
		}
		if err := b.EndAttempts(); err == nil || !strings.Contains(err.Error(), "a bug") {
			t.Errorf("got %v, want the panic", err)
		}
	})
}

func TestTimeoutExcludesNode(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		f := newFake(t, scripted(map[int][]behavior{0: {{after: time.Hour}}}))
		b := f.balancer("pinned(n1) + avoid + retry(tries=1, timeout=10ms, cancel=on)")
		client := dial(t, b)
		if _, err := client.Do(t.Context(), aRead); err == nil || !b.breaker.avoids(0) {
			t.Errorf("the node is still used after the error %v", err)
		}
		idle(t, f, b, client)
	})
}

// Whatever the nodes do, the history has each attempt once, with its own ID and session, and with an outcome that
// allows for its effect.
func TestEveryAttemptIsRecorded(t *testing.T) {
	property.Check(t, func(rt *rapid.T) {
		budget := rapid.SampledFrom([]string{"none", "10%"}).Draw(rt, "budget")
		tries, cancel := rapid.IntRange(2, 6).Draw(rt, "tries"), rapid.SampledFrom([]string{"off", "on"}).Draw(rt, "cancel")
		policy := fmt.Sprintf("random + retry(tries=%d, timeout=15ms, cancel=%s, budget=%s, writes=all)", tries, cancel, budget)
		policy += rapid.SampledFrom([]string{"", " + avoid", " + hedge(after=5ms)"}).Draw(rt, "with")
		seed, closed := rapid.Uint64().Draw(rt, "seed"), rapid.Bool().Draw(rt, "closed")
		synctest.Test(t, func(t *testing.T) {
			f := newFake(t, flaky(rand.New(rand.NewPCG(seed, 1)), 5*ms, 0.3))
			got := underLoad(t, f, f.balancer(policy), seed, closed)
			var attempts, retries int
			outcomes := map[uint64]bench.Outcome{}
			for _, s := range got {
				if s.Class == bench.Attempt {
					attempts++
				} else if s.Outcome != bench.Dropped {
					retries += int(s.Tries-s.Hedges) - 1
				}
				if s.Kind != bench.Write {
					continue
				}
				if _, twice := outcomes[s.Arg]; twice || s.Outcome == bench.OK && f.applied[s.Arg] != 1 {
					t.Fatalf("%s: %+v took effect %d times, and its ID is repeated: %v", policy, s, f.applied[s.Arg], twice)
				}
				outcomes[s.Arg] = s.Outcome
			}
			for id, n := range f.applied {
				if o := outcomes[id]; n != 1 || o != bench.OK && o != bench.Unknown {
					t.Fatalf("%s: the write %d took effect %d times, with the outcome %v", policy, id, n, o)
				}
			}
			if attempts == 0 || attempts != retries || f.open.Load() != 0 {
				t.Errorf("%s: %d samples for %d retries, and %d open sessions", policy, attempts, retries, f.open.Load())
			}
		})
	})
}

func TestCanStorm(t *testing.T) {
	for policy, want := range map[string]bool{
		"random":                                 false,
		"random + retry(tries=100, budget=100%)": false,
		"random + retry(timeout=1s, writes=all)": false,
		"random + retry(tries=1, budget=none)":   false,
		"random + retry(timeout=1s, budget=11%)": true,
		"random + retry(writes=all, budget=50%)": true,
		"random + retry(budget=none)":            true,
	} {
		p, err := Parse(policy)
		if got := p.Retry().CanStorm(); err != nil || got != want {
			t.Errorf("%s: %v, %v, want %v", policy, got, err, want)
		}
	}
}
