package remote

import (
	"cmp"
	"context"
	"errors"
	"math/rand/v2"
	"reflect"
	"slices"
	"strings"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"nines/analysis"
	"nines/bench"
	"nines/internal/testenv"
	"nines/results"
	"nines/testbed/support/golden"
)

// shared returns the history of one register, as observed by fake agents and the trial itself.
func shared(t *testing.T, seed uint64) analysis.Input {
	streams := uint64(0)
	random := func() *rand.Rand {
		streams++
		return rand.New(rand.NewPCG(seed, streams))
	}
	const lasts = time.Second
	reg, got := &register{}, &record{}
	use := func(r *rand.Rand, now func() time.Duration, to bench.Recorder) error {
		takes := between(r, time.Microsecond, 100*time.Microsecond)
		for now() < lasts {
			if err := to.Record([]bench.Sample{reg.do(now, r.IntN(2) == 0, takes)}); err != nil {
				return err
			}
			time.Sleep(time.Duration(r.ExpFloat64() * float64(2*time.Millisecond)))
		}
		return nil
	}
	var all []fakeAgent
	r := random()
	for range 1 + r.IntN(3) {
		own, trip := random(), time.Duration(50+r.IntN(2000))*time.Microsecond
		there := time.Duration(r.Float64() * float64(trip)) // the two directions are usually asymmetric
		all = append(all, fakeAgent{
			skew: anySkew(r), outbound: between(random(), there, there+trip/10), back: between(random(), trip-there, trip-there+trip/10),
			work: func(_ context.Context, now func() time.Duration, s Session) error {
				time.Sleep(-now())
				return use(own, now, s.Samples)
			},
		})
	}
	c, err := startPool(t, all)
	if err != nil {
		t.Fatal(err)
	}
	base := time.Now().Add(100 * time.Millisecond)
	var beside sync.WaitGroup
	beside.Go(func() {
		time.Sleep(time.Until(base))
		if err := use(r, func() time.Duration { return time.Since(base) }, got); err != nil {
			t.Error(err)
		}
	})
	reports, err := c.Work(t.Context(), base, got, got)
	if err != nil {
		t.Fatal(err)
	}
	beside.Wait()
	in := analysis.Input{Samples: got.samples, Facts: results.Facts{
		Nodes: []string{"n1"}, Duration: lasts, Deadline: time.Second, Guarantees: results.Guarantees{Reads: "linearizable"},
	}}
	for _, r := range reports {
		in.Facts.Agents = append(in.Facts.Agents, results.Agent{Error: r.Error})
	}
	return in
}

func verdict(t *testing.T, in analysis.Input) analysis.Check {
	t.Helper()
	for _, c := range analysis.Analyze(in, analysis.Options{}).Checks {
		if c.Name == "linearizable" {
			return c
		}
	}
	t.Fatal("nobody has checked it")
	return analysis.Check{}
}

// A correct register observed through skewed clocks is never reported as a violation. Without the error
// bound it often is, which shows that the test can fail. A read that is stale by more than the bound is
// detected.
func TestSkewedClocks(t *testing.T) {
	seeds := testenv.Seeds[uint64](4, 12)
	wrongly := 0
	for seed := range seeds {
		synctest.Test(t, func(t *testing.T) {
			in := shared(t, seed)
			if c := verdict(t, in); c.Verdict != analysis.VerdictOK {
				t.Errorf("seed %d, errors %v: %s: %s", seed, in.Facts.Agents, c.Verdict, c.Why)
			}
			blind := in
			blind.Facts.Agents = make([]results.Agent, len(in.Facts.Agents))
			if verdict(t, blind).Verdict == analysis.VerdictIllegal {
				wrongly++
			}
			in.Samples = append(in.Samples, stale(t, in))
			if c := verdict(t, in); c.Verdict != analysis.VerdictIllegal {
				t.Errorf("seed %d: a stale read is %s", seed, c.Verdict)
			}
		})
	}
	if wrongly < int(seeds)/4 {
		t.Errorf("%d of %d histories seem illegal without the errors of the clocks: they are too small to tell", wrongly, seeds)
	}
	t.Logf("%d of %d would have been illegal", wrongly, seeds)
}

// Two agents whose clocks are hours off and drifting locate an 80 ms stall correctly, and report their
// skew.
func TestKnownStall(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		const from, until = 300 * time.Millisecond, 380 * time.Millisecond
		base := time.Now().Add(100 * time.Millisecond)
		skews := []skew{{ahead: time.Hour, rate: 100e-6}, {ahead: -3 * time.Hour, rate: -100e-6}}
		var all []fakeAgent
		for _, s := range skews {
			a := quick(func(_ context.Context, now func() time.Duration, s Session) error {
				for time.Sleep(-now()); now() < time.Second; time.Sleep(time.Millisecond) {
					at := now()
					if is := time.Since(base); is >= from && is < until {
						time.Sleep(until - is)
					}
					if err := s.Samples.Record([]bench.Sample{{Due: at, Sent: at, Done: now(), Outcome: bench.OK}}); err != nil {
						return err
					}
				}
				return nil
			})
			a.skew = s
			all = append(all, a)
		}
		c, err := startPool(t, all)
		if err != nil {
			t.Fatal(err)
		}
		var got record
		reports, err := c.Work(t.Context(), base, &got, &got)
		if err != nil {
			t.Fatal(err)
		}
		var off time.Duration
		for i, r := range reports {
			off = max(off, r.Error)
			if wrong := r.Ahead - skews[i].ahead; wrong.Abs() > 100*time.Microsecond {
				t.Errorf("agent %d is said to be %v ahead, and is %v", i+1, r.Ahead, skews[i].ahead)
			}
		}
		slices.SortFunc(got.samples, func(a, b bench.Sample) int { return cmp.Compare(a.Done, b.Done) })
		var before, after time.Duration
		for i, s := range got.samples[1:] {
			if last := got.samples[i].Done; s.Done-last > after-before {
				before, after = last, s.Done
			}
		}
		if early, late := from-before, after-until; off > 200*time.Microsecond || early < -off || early > time.Millisecond+off || late.Abs() > off {
			t.Errorf("nothing was done from %v to %v, to ±%v; want from %v to %v", before, after, off, from, until)
		}
	})
}

// stale returns a read by the first agent of a value that was overwritten slightly longer ago than the
// sum of the clock errors.
func stale(t *testing.T, in analysis.Input) bench.Sample {
	t.Helper()
	var off time.Duration
	for _, a := range in.Facts.Agents {
		off = max(off, a.Error)
	}
	var writes []bench.Sample
	for _, s := range in.Samples {
		if s.Kind == bench.Write {
			writes = append(writes, s)
		}
	}
	slices.SortFunc(writes, func(a, b bench.Sample) int { return int(a.Arg) - int(b.Arg) })
	for i, old := range writes {
		for _, next := range writes[i+1:] {
			if next.Sent-off > old.Done+off { // next is later than old even allowing for clock error
				at := next.Done + 2*off + time.Microsecond
				return bench.Sample{Kind: bench.Read, Outcome: bench.OK, Class: bench.Main, Key: 1, Result: old.Arg, Agent: 1, Due: at, Sent: at, Done: at + time.Microsecond}
			}
		}
	}
	t.Fatal("no write came certainly after another")
	return bench.Sample{}
}

// quick returns an agent with a short round trip and a correct clock.
func quick(work func(context.Context, func() time.Duration, Session) error) fakeAgent {
	soon := func() time.Duration { return 10 * time.Microsecond }
	return fakeAgent{outbound: soon, back: soon, work: work}
}

// Samples and transactions arrive unchanged, and agents learn the length of the measured period.
func TestSamplesArrive(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		txn := bench.TxnRecord{ID: 7, Txn: &bench.Txn{Micros: []bench.Micro{{Kind: bench.List, Key: 3}}}, Reply: &bench.TxnReply{Found: []bench.Found{{List: []uint64{1, 2}}}}}
		sample := bench.Sample{Due: time.Second, Sent: 2 * time.Second, Done: 3 * time.Second, Session: 4, Key: 5, Arg: 7, Kind: bench.Transact, Outcome: bench.OK, Class: bench.Main, Tries: 1}
		dropped := bench.Sample{Due: 4 * time.Second, Sent: bench.Never, Done: bench.Never, Outcome: bench.Dropped, Class: bench.Main}
		var ended time.Duration
		c, err := startPool(t, []fakeAgent{quick(func(_ context.Context, _ func() time.Duration, s Session) error {
			found := []uint64{1, 2}
			own := txn
			own.Reply = &bench.TxnReply{Found: []bench.Found{{List: found}}}
			err := s.Txns.RecordTxn(own)
			found[0] = 9 // the caller may reuse the slice
			ended = <-s.Ends
			return errors.Join(err, s.Samples.Record([]bench.Sample{sample, dropped}))
		})})
		if err != nil {
			t.Fatal(err)
		}
		var got record
		time.AfterFunc(time.Second, func() { c.End(5 * time.Second) })
		reports, err := c.Work(t.Context(), time.Now().Add(time.Millisecond), &got, &got)
		if err != nil {
			t.Fatal(err)
		}
		sample.Agent, dropped.Agent = 1, 1
		if !slices.Equal(got.samples, []bench.Sample{sample, dropped}) || !reflect.DeepEqual(got.txns, []bench.TxnRecord{txn}) {
			t.Errorf("%+v and %+v have arrived", got.samples, got.txns)
		}
		if r := reports[0]; string(r.Text) != "did it" || r.Operations != 2 || r.Error <= 0 || r.Error > 50*time.Microsecond || ended != 5*time.Second {
			t.Errorf("it ended after %v with %+v", ended, r)
		}
	})
}

// A lost agent fails the pool's work with an error that names it.
func TestLostAgent(t *testing.T) {
	messages := golden.Open(t)
	rest := func(ctx context.Context, _ func() time.Duration, _ Session) error {
		<-ctx.Done()
		return nil
	}
	for name, tc := range map[string]struct {
		second fakeAgent
		spoil  func(c *Pool)
		unripe bool
	}{
		"it cannot":  {second: fakeAgent{fails: errors.New("no such system")}, unripe: true},
		"it fails":   {second: quick(func(context.Context, func() time.Duration, Session) error { return errors.New("out of sessions") })},
		"it is gone": {second: quick(rest), spoil: func(c *Pool) { c.members[1].stream.Close() }},
		"it is mute": {second: fakeAgent{work: rest}},
	} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				soon := quick(rest)
				if tc.second.outbound == nil {
					began := time.Now()
					tc.second.back = soon.back
					tc.second.outbound = func() time.Duration { // requests stop arriving after a while
						if time.Since(began) > time.Second {
							return 20 * time.Second
						}
						return soon.outbound()
					}
				}
				c, err := startPool(t, []fakeAgent{soon, tc.second})
				if err == nil {
					if tc.spoil != nil {
						time.AfterFunc(time.Second, func() { tc.spoil(c) })
					}
					_, err = c.Work(t.Context(), time.Now(), &record{}, &record{})
				} else if !tc.unripe {
					t.Fatal(err)
				}
				if err == nil {
					t.Fatal("no error")
				}
				golden.Values(t, err.Error(), "2")
				text := err.Error()
				if tc.spoil != nil { // the cause depends on which end notices the closed stream first
					text, _, _ = strings.Cut(text, ": ")
				}
				messages.Check(t, name, golden.Words(text))
			})
		})
	}
}

func TestFailureKeepsItsKind(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		fails := quick(func(context.Context, func() time.Duration, Session) error { return bench.ErrFatal })
		c, err := startPool(t, []fakeAgent{fails})
		if err != nil {
			t.Fatal(err)
		}
		_, err = c.Work(t.Context(), time.Now(), &record{}, &record{})
		if got := results.FailureOf(err); got != results.ClientFailed {
			t.Errorf("%v has the kind %q", err, got)
		}
	})
}
