package verdict

import (
	"slices"
	"strings"
	"testing"
	"time"

	"nines/analysis/internal/record"
	"nines/analysis/internal/recordtest"
	"nines/bench"
	"nines/testbed/support/golden"
)

// objectTrial extends one second of [recordtest.StallTrial] with a correct history of one kind of object.
func objectTrial(object bench.Object, ops func(in *record.Input)) record.Input {
	in := recordtest.StallTrial()
	in.Samples = recordtest.ReadBack(slices.DeleteFunc(in.Samples, func(s bench.Sample) bool { return s.Due < 5*time.Second || s.Due >= 6*time.Second }))
	in.Facts.Object, in.Facts.Lease = object, time.Second
	in.Facts.Txns = object != bench.Locks
	in.Facts.Guarantees.Txns = "strict-serializable"
	ops(&in)
	return in
}

// plain adds an answered operation to a trial.
func plain(in *record.Input, class bench.Class, at time.Duration, s bench.Sample) {
	s.Due, s.Sent, s.Done, s.Class, s.Outcome, s.Session = at, at, at+msec/2, class, bench.OK, 1<<50+uint64(len(in.Samples))
	in.Samples = append(in.Samples, s)
	if class == bench.Main && at >= 0 {
		in.Facts.Offered++
	}
}

func step(in *record.Input, class bench.Class, at time.Duration, m bench.Micro, found bench.Found) {
	recordtest.AddTxn(in, class, at, at+msec/2, 1<<50+uint64(len(in.Samples)), []bench.Micro{m}, found)
}

const anObject = 1 << 41

// Each kind of object has its own check, which finds its violation. The other checks pass.
func TestObjects(t *testing.T) {
	messages := golden.Open(t)
	counter := func(last uint64) func(*record.Input) {
		return func(in *record.Input) {
			for i := range uint64(3) {
				step(in, bench.Main, 5500*msec+time.Duration(i)*msec, bench.Micro{Kind: bench.Add, Key: anObject, Arg: 1}, bench.Found{Value: i})
			}
			plain(in, bench.Final, 20*time.Second, bench.Sample{Kind: bench.Read, Key: anObject, Result: last})
		}
	}
	queue := func(first uint64) func(*record.Input) {
		return func(in *record.Input) {
			for i := range uint64(3) {
				step(in, bench.Main, 5500*msec+time.Duration(i)*msec, bench.Micro{Kind: bench.Append, Key: anObject, Arg: 7 + i}, bench.Found{})
			}
			step(in, bench.Main, 5600*msec, bench.Micro{Kind: bench.Pop, Key: anObject}, bench.Found{Value: first})
			step(in, bench.Final, 20*time.Second, bench.Micro{Kind: bench.List, Key: anObject}, bench.Found{List: []uint64{8, 9}})
		}
	}
	lock := func(found uint64) func(*record.Input) {
		return func(in *record.Input) {
			plain(in, bench.Main, 5500*msec, bench.Sample{Kind: bench.CAS, Key: anObject, Arg: 3, Size: 8})
			plain(in, bench.Main, 5600*msec, bench.Sample{Kind: bench.CAS, Key: anObject, Arg: 5, Size: 8, Result: found})
			plain(in, bench.Final, 20*time.Second, bench.Sample{Kind: bench.Read, Key: anObject, Result: max(3, 5-found)})
		}
	}
	scan := func(found ...uint64) func(*record.Input) {
		return func(in *record.Input) {
			plain(in, bench.Main, 5500*msec, bench.Sample{Kind: bench.Write, Key: anObject, Arg: 7 << 40, Size: 8})
			plain(in, bench.Main, 5501*msec, bench.Sample{Kind: bench.Write, Key: anObject + 1, Arg: 8 << 40, Size: 8})
			step(in, bench.Main, 5600*msec, bench.Micro{Kind: bench.Scan, Key: anObject, Arg: 2}, bench.Found{List: found})
			plain(in, bench.Final, 20*time.Second, bench.Sample{Kind: bench.Read, Key: anObject, Result: 7 << 40})
			plain(in, bench.Final, 20*time.Second, bench.Sample{Kind: bench.Read, Key: anObject + 1, Result: 8 << 40})
		}
	}
	for _, c := range []struct {
		object bench.Object
		check  string
		right  func(*record.Input)
		wrong  func(*record.Input)
	}{
		{bench.Counters, "counters", counter(3), counter(2)},
		{bench.Queues, "queues", queue(7), queue(0)},
		{bench.Locks, "exclusive", lock(3), lock(0)},
		{bench.Ranges, "scans", scan(7<<40, 8<<40), scan(8 << 40)},
	} {
		in := objectTrial(c.object, c.right)
		s := analyze(in)
		if got := checkNamed(t, s, c.check); s.Verdict != VerdictOK || got.Verdict != VerdictOK {
			t.Errorf("%s: %s: %+v", c.object, s.Verdict, s.Checks)
		}
		in = objectTrial(c.object, c.wrong)
		s = analyze(in)
		got := checkNamed(t, s, c.check)
		if got.Verdict != VerdictIllegal || len(got.Witness) == 0 || !strings.Contains(got.Under, "stall") {
			t.Errorf("%s, wrong: %+v", c.object, got)
		}
		checkViolation(t, messages, c.check, got)
		for g, want := range map[string]Verdict{"serializable": VerdictNA, "": VerdictUnknown} {
			in.Facts.Guarantees.Txns = g
			if got := checkNamed(t, analyze(in), c.check); in.Facts.Txns && got.Verdict != want {
				t.Errorf("%s where transactions are %q: %+v", c.object, g, got)
			}
		}
		in.Facts.Guarantees.Durability = "none"
		if got := checkNamed(t, analyze(in), c.check); got.Verdict != VerdictNA {
			t.Errorf("%s where nothing is kept: %+v", c.object, got)
		}
		in.Facts.Cut = true
		if got := checkNamed(t, analyze(in), c.check); got.Verdict != VerdictUnknown {
			t.Errorf("%s of a trial that was cut off: %+v", c.object, got)
		}
	}
}

// An acknowledged element that was neither taken nor is present at the end is lost.
func TestDurableObjects(t *testing.T) {
	messages := golden.Open(t)
	in := objectTrial(bench.Queues, func(in *record.Input) {
		step(in, bench.Main, 5500*msec, bench.Micro{Kind: bench.Append, Key: anObject, Arg: 7}, bench.Found{})
		step(in, bench.Final, 20*time.Second, bench.Micro{Kind: bench.List, Key: anObject}, bench.Found{})
	})
	got := checkNamed(t, analyze(in), "durable")
	if got.Verdict != VerdictIllegal || len(got.Witness) != 2 {
		t.Errorf("%+v", got)
	}
	checkViolation(t, messages, "a lost element", got)
}
