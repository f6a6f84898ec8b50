package analysis

import (
	"cmp"
	"math"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"
	"time"

	"nines/analysis/internal/availability"
	"nines/analysis/internal/recordtest"
	"nines/analysis/internal/verdict"
	"nines/bench"
	"nines/testbed/support/golden"
)

// There is an operation every second for 100 s, and those of the last 45 s are bad. The one-minute
// window is included although it is not a power of the bin width.
func TestWorstMinute(t *testing.T) {
	in := Input{Facts: recordtest.Facts(100 * time.Second)}
	for _, due := range recordtest.Every(time.Second, 0, in.Facts.Duration) {
		s := bench.Sample{Due: due, Sent: due, Done: due + msec, User: 1, Class: bench.Main, Kind: bench.Read, Outcome: bench.OK}
		if due >= 55*time.Second {
			s.Done = due + time.Second
		}
		in.Samples = append(in.Samples, s)
	}
	s := Analyze(in, Options{})
	ops, ok := WorstAt(s.Windows.Ops, time.Minute)
	users := func(length time.Duration) float64 {
		w, _ := availability.WorstAt(s.Windows.Users, length)
		return w.Ratio
	}
	// The worst minute has 15 good operations of 60. For user-uptime it has 15 s up of 59 s, because the
	// last operation starts no stretch.
	if !ok || ops.Start != 39_010 || ops.Ratio != 15.0/60 || math.Abs(users(time.Minute)-15.0/59) > 1e-3 {
		t.Errorf("operations %+v (%v), users %v", ops, ok, users(time.Minute))
	}
	if users(time.Second) != 0 || users(10*time.Second) != 0 {
		t.Errorf("users: %v in 1 s, %v in 10 s", users(time.Second), users(10*time.Second))
	}
	in.Facts.Duration = time.Minute
	if s := Analyze(in, Options{}); !slices.IsSortedFunc(s.Windows.Ops, func(a, b availability.Worst) int { return cmp.Compare(a.Length, b.Length) }) || s.Windows.Ops[len(s.Windows.Ops)-1].Length != 60_000 {
		t.Errorf("%+v", s.Windows.Ops)
	}
}

// Without leader events, the number of leader changes is nil, not 0.
func TestNoLeaderEvents(t *testing.T) {
	in := recordtest.LeaderFailure(bench.Event{At: 5100 * msec, Node: "n2", Kind: bench.EventLeader, Term: 2})
	if s := Analyze(in, Options{}); s.Changes == nil || *s.Changes != 1 {
		t.Errorf("with leader events: %v changes, want 1", s.Changes)
	}
	in.Events = nil
	s := Analyze(in, Options{})
	if s.Changes != nil {
		t.Errorf("%v changes, want none", *s.Changes)
	}
}

// TestStaleReads covers reads that lag by 100 ms, and reads that do not lag.
func TestStaleReads(t *testing.T) {
	f := recordtest.Facts(10 * time.Second)
	f.Guarantees.Reads = "local"
	op := func(kind bench.Kind, class bench.Class, value uint64, at time.Duration) bench.Sample {
		return bench.Sample{Kind: kind, Class: class, Key: 1, Arg: value, Result: value, Outcome: bench.OK, Due: at, Sent: at, Done: at + msec}
	}
	in := Input{Facts: f, Samples: []bench.Sample{
		op(bench.Write, bench.Preload, 5, -time.Second),
		op(bench.Write, bench.Main, 6, time.Second),
		op(bench.Read, bench.Main, 6, 2*time.Second),
		op(bench.Read, bench.Main, 5, 1101*msec),
		op(bench.Read, bench.Main, 5, 1401*msec),
		op(bench.Read, bench.Probe, 5, 2*time.Second), // not part of the workload
		op(bench.Read, bench.Main, 5, 20*time.Second), // after the measured period
	}}
	s := Analyze(in, Options{})
	if s.Stale == nil || *s.Stale != (verdict.Stale{Reads: 3, Stale: 2, Median: 250, Max: 400}) {
		t.Errorf("%+v", s.Stale)
	}
	in.Samples = in.Samples[:3]
	s = Analyze(in, Options{})
	if s.Stale == nil || s.Stale.Reads != 1 || s.Stale.Stale != 0 || !math.IsNaN(float64(s.Stale.Max)) {
		t.Errorf("none is stale: %+v", s.Stale)
	}
	for _, reads := range []string{"linearizable", "none", ""} {
		in.Facts.Guarantees.Reads = reads
		if s := Analyze(in, Options{}); s.Stale != nil {
			t.Errorf("reads that are declared %q: %+v", reads, s.Stale)
		}
	}
}

// The first of several violations is reported and all are counted, whatever the order of the file.
func TestFirstViolation(t *testing.T) {
	messages := golden.Open(t)
	samples := []bench.Sample{
		recordtest.OperationAt(0, bench.Write, 1), recordtest.OperationAt(10, bench.Write, 2), recordtest.OperationAt(20, bench.Read, 2), recordtest.OperationAt(30, bench.Read, 1), recordtest.OperationAt(40, bench.Write, 3),
		recordtest.OperationAt(50, bench.Read, 0), recordtest.OperationAt(60, bench.Read, 2), recordtest.OperationAt(70, bench.Read, 3), recordtest.OperationAt(80, bench.Read, 9),
	}
	for seed := range uint64(20) {
		rand.New(rand.NewPCG(seed, 0)).Shuffle(len(samples), func(i, j int) { samples[i], samples[j] = samples[j], samples[i] })
		s := Analyze(recordtest.Imported(samples), Options{})
		why := s.WhyVerdict()
		if strings.Count(why, "1000030") != 1 {
			t.Errorf("the read at 30 ms is not named exactly once: %s", why)
		}
		recordtest.WantNumbers(t, why, "4")
		messages.Check(t, "four violations", why)
	}
}
