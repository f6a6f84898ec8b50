package objects

import (
	"math/rand/v2"
	"testing"

	"nines/analysis/linear"
	"nines/bench"
	"nines/testbed/support/golden"
)

var aCounter = object{
	draw: func(r *rand.Rand, _ uint64) bench.Micro {
		if r.IntN(2) == 0 {
			return bench.Micro{Kind: bench.Read, Key: 1}
		}
		return bench.Micro{Kind: bench.Add, Key: 1, Arg: 1}
	},
	step: func(state []uint64, m bench.Micro) (bench.Found, []uint64) {
		now := uint64(0)
		if len(state) > 0 {
			now = state[0]
		}
		if m.Kind == bench.Add {
			return bench.Found{Value: now}, []uint64{now + 1}
		}
		return bench.Found{Value: now}, state
	},
	ends: bench.Micro{Kind: bench.Read, Key: 1},
}

// A history without adds has no counters, so its reads would not be checked.
func TestCountersAgainstPorcupine(t *testing.T) {
	o := aCounter
	o.check = plainly(func(s []bench.Sample, r []bench.TxnRecord, opts linear.Options) linear.Result {
		add := bench.Micro{Kind: bench.Add, Key: 1, Arg: 1} // an add that certainly had no effect
		s = append(s, bench.Sample{Kind: bench.Transact, Key: 1, Arg: 5, Outcome: bench.Rejected})
		return Counters(s, append(r, bench.TxnRecord{ID: 5, Txn: &bench.Txn{Micros: []bench.Micro{add}}}), opts)
	})
	compareWithOracle(t, &o, 20_000, 10)
	compareWithOracle(t, &o, 3_000, 20)
}

// TestAnyAddsAgainstPorcupine compares the checker with Porcupine on adds of any size. Adds of even size
// have no results.
func TestAnyAddsAgainstPorcupine(t *testing.T) {
	o := aCounter
	o.draw = func(r *rand.Rand, _ uint64) bench.Micro {
		m := aCounter.draw(r, 0)
		if m.Kind == bench.Add {
			m.Arg = []uint64{1, 2, 2, 4, 5, ^uint64(0), ^uint64(1)}[r.IntN(7)]
		}
		return m
	}
	o.step = func(state []uint64, m bench.Micro) (bench.Found, []uint64) {
		found, next := aCounter.step(state, m)
		if m.Kind == bench.Add {
			next[0] += m.Arg - 1
		}
		return found, next
	}
	o.untold = func(m bench.Micro) bool { return m.Kind == bench.Add && m.Arg%2 == 0 }
	o.check = plainly(func(s []bench.Sample, r []bench.TxnRecord, opts linear.Options) linear.Result {
		add := bench.Micro{Kind: bench.Add, Key: 1, Arg: 2} // an add that certainly had no effect
		s = append(s, bench.Sample{Kind: bench.Transact, Key: 1, Arg: 5, Outcome: bench.Rejected})
		return Counters(s, append(r, bench.TxnRecord{ID: 5, Txn: &bench.Txn{Micros: []bench.Micro{add}}}), opts)
	})
	compareWithOracle(t, &o, 20_000, 10)
	compareWithOracle(t, &o, 3_000, 16)
}

func counted(sent, done int, kind bench.Kind, found uint64) event {
	return event{Kind: kind, Key: 1, Arg: 1, sent: sent, done: done, outcome: bench.OK, found: bench.Found{Value: found}}
}

func lost(e event) event {
	e.outcome = bench.Unknown
	return e
}

func asFinal(e event) event {
	e.final = true
	return e
}

func TestCounterViolations(t *testing.T) {
	messages := golden.Open(t)
	const add, read = bench.Add, bench.Read
	two := counted(1, 2, add, 0)
	two.Arg = 2
	for _, c := range []struct {
		name    string
		events  []event
		verdict linear.Verdict
		values  string
		bad     int
	}{
		{"all is well", []event{counted(1, 2, add, 0), counted(3, 4, read, 1)}, linear.OK, "2 1", 0},
		{"an add that was lost counts", []event{lost(counted(1, 2, add, 0)), counted(3, 4, add, 1)}, linear.OK, "", 0},
		{"twice the same", []event{counted(1, 2, add, 0), counted(3, 4, add, 0)}, linear.Illegal, "", 2},
		{"too much", []event{counted(1, 2, add, 0), counted(3, 4, read, 2)}, linear.Illegal, "1", 1},
		{"far too much", []event{counted(1, 2, add, 0), counted(3, 4, read, 1<<63)}, linear.Illegal, "", 1},
		{"stale", []event{counted(1, 2, add, 0), counted(3, 4, read, 0)}, linear.Illegal, "0", 2},
		{"too late", []event{counted(1, 2, read, 1), lost(counted(3, 4, add, 0))}, linear.Illegal, "", 2},
		{"by two", []event{two, counted(3, 4, read, 2)}, linear.OK, "2 1", 0},
		{"half of it", []event{two, counted(3, 4, read, 1)}, linear.Illegal, "2", 1},
		{"more than all", []event{two, lost(two), counted(3, 4, read, 5)}, linear.Illegal, "4", 1},
		{"back again", []event{lost(two), counted(3, 4, read, 2), counted(5, 6, read, 0)}, linear.Illegal, "0", 2},
	} {
		got := Counters(func() ([]bench.Sample, []bench.TxnRecord, linear.Options) {
			s, r := records(c.events)
			return s, r, linear.Options{}
		}())
		if got.Verdict != c.verdict || len(got.Bad) != c.bad {
			t.Errorf("%s: %+v, want %s", c.name, got, c.verdict)
		}
		golden.Check(t, messages, c.name, got.Why, c.values)
	}
}

func TestDurableCounters(t *testing.T) {
	messages := golden.Open(t)
	const add, read = bench.Add, bench.Read
	for _, c := range []struct {
		name    string
		events  []event
		verdict linear.Verdict
		values  string
	}{
		{"all are there", []event{counted(1, 2, add, 0), lost(counted(1, 2, add, 0)), asFinal(counted(5, 6, read, 1))}, linear.OK, "1"},
		{"one is lost", []event{counted(1, 2, add, 0), counted(3, 4, add, 1), asFinal(counted(5, 6, read, 1))}, linear.Illegal, "1"},
		{"not one before", []event{counted(1, 5, add, 0), asFinal(counted(5, 6, read, 0))}, linear.OK, ""},
		{"nobody looked", []event{counted(1, 2, add, 0), counted(3, 4, read, 1)}, linear.Unknown, "1"},
		{"nothing to lose", []event{lost(counted(1, 2, add, 0))}, linear.OK, ""},
	} {
		s, r := records(c.events)
		got := DurableCounters(s, r, linear.Options{})
		if got.Verdict != c.verdict {
			t.Errorf("%s: %+v, want %s", c.name, got, c.verdict)
		}
		golden.Check(t, messages, c.name, got.Why, c.values)
	}
}

// The verdict is unknown if a transaction's record is incomplete.
func TestMalformedHistories(t *testing.T) {
	messages := golden.Open(t)
	s, r := records([]event{counted(1, 2, bench.Add, 0), counted(3, 4, bench.Add, 1)})
	empty := bench.TxnRecord{ID: 1001, Txn: r[1].Txn, Reply: &bench.TxnReply{}}
	for name, change := range map[string]func() ([]bench.Sample, []bench.TxnRecord){
		"no record": func() ([]bench.Sample, []bench.TxnRecord) { return s, r[:1] },
		"no result": func() ([]bench.Sample, []bench.TxnRecord) {
			return s, []bench.TxnRecord{r[0], empty}
		},
		"done before it was sent": func() ([]bench.Sample, []bench.TxnRecord) {
			odd := s[1]
			odd.Sent, odd.Done = 2, 1
			return []bench.Sample{odd}, r
		},
	} {
		samples, recs := change()
		got := Counters(samples, recs, linear.Options{})
		if got.Verdict != linear.Unknown {
			t.Errorf("%s: %+v, want unknown", name, got)
		}
		messages.Check(t, name, got.Why)
	}
}
