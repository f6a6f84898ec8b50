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
	"nines/analysis/internal/speed"
	"nines/analysis/internal/verdict"
	"nines/bench"
	"nines/internal/test/golden"
	"nines/results"
)

// TestRow reads single cells by their column's name.
func TestRow(t *testing.T) {
	in := recordtest.StallTrial()
	for i := range in.Samples {
		if s := &in.Samples[i]; s.Class == bench.Main && i%50 == 0 {
			s.Outcome = bench.Unknown
		}
	}
	s := Analyze(in, Options{})
	row := Row(&s)
	cells := row.Cells()
	for name, want := range map[string]string{
		"trial": "x-1", "nodes": "2", "due": "10000", "ok": "9800", "unknown": "200", "response_p50_ms": "1", "response_p99_ms": "inf", "response_max_ms": "inf",
		"service_p99_ms": "inf", "lag_p99_ms": "0", "success_ratio": "0.98", "gaps": "1", "gap_max_ms": "78", "slo_outage_total_ms": "78", "resolution_ms": "10",
		"valid": "false", "verdict": "ok", "goodput_ops_s": "980",
	} {
		i := slices.IndexFunc(results.Columns(), func(c results.Column) bool { return c.Name == name })
		if cells[i] != want {
			t.Errorf("%s is %q, want %q", name, cells[i], want)
		}
	}
	if !strings.Contains(row.InvalidReasons[0], "healthy baseline") {
		t.Errorf("reasons %q", row.InvalidReasons)
	}

	none := Analyze(Input{Facts: recordtest.Facts(time.Second)}, Options{})
	for i, cell := range func() []string { r := Row(&none); return r.Cells() }() {
		name := results.Columns()[i].Name
		if ms := strings.HasSuffix(name, "_ms") || strings.HasSuffix(name, "_per_op") || name == "gaps" || name == "success_ratio"; ms && cell != "" {
			t.Errorf("without samples %s is %q", name, cell)
		}
	}
}

// Operations fail for half a second out of ten.
func TestRowOfWindows(t *testing.T) {
	in := recordtest.StallTrial()
	for i := range in.Samples {
		if s := &in.Samples[i]; s.Class == bench.Main && s.Due >= 7*time.Second && s.Due < 7500*msec {
			s.Outcome = bench.Unknown
		}
	}
	s := Analyze(in, Options{})
	r := Row(&s)
	if r.Worst100ms != 0 || r.Worst1s != 0.5 || r.Worst10s != 0.95 || !(r.SuccessLo < 0.95 && r.SuccessHi > 0.95) {
		t.Errorf("%v %v %v, interval from %v to %v", r.Worst100ms, r.Worst1s, r.Worst10s, r.SuccessLo, r.SuccessHi)
	}
	if len(r.Warnings) != 1 || !strings.HasPrefix(r.Warnings[0], "independent operations (") || len(r.InvalidReasons) != 0 {
		t.Errorf("warnings %q, reasons %q", r.Warnings, r.InvalidReasons)
	}
	none := Analyze(Input{Facts: recordtest.Facts(time.Second)}, Options{})
	if r := Row(&none); r.Worst1s == r.Worst1s || r.SuccessLo == r.SuccessLo {
		t.Errorf("of nothing: %v, %v", r.Worst1s, r.SuccessLo)
	}
}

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
	r := Row(&s)
	ops, ok := WorstAt(s.Windows.Ops, time.Minute)
	// The worst minute has 15 good operations of 60. For user-uptime it has 15 s up of 59 s, because the
	// last operation starts no stretch.
	if !ok || ops.Start != 39_010 || ops.Ratio != 15.0/60 || r.Worst60s != ops.Ratio || math.Abs(r.WorstUser60s-15.0/59) > 1e-3 {
		t.Errorf("operations %+v (%v), users %v", ops, ok, r.WorstUser60s)
	}
	if r.WorstUser1s != 0 || r.WorstUser10s != 0 {
		t.Errorf("users: %v in 1 s, %v in 10 s", r.WorstUser1s, r.WorstUser10s)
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
	if s.Changes != nil || Row(&s).LeaderChanges != -1 {
		t.Errorf("%v changes, in summary.csv %d", s.Changes, Row(&s).LeaderChanges)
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
	if r := Row(&s); r.StaleReads != 2 || r.StaleP50 != 250 || r.StaleMax != 400 {
		t.Errorf("%+v", r)
	}
	in.Samples = in.Samples[:3]
	s = Analyze(in, Options{})
	if s.Stale == nil || s.Stale.Reads != 1 || s.Stale.Stale != 0 || !math.IsNaN(float64(s.Stale.Max)) {
		t.Errorf("none is stale: %+v", s.Stale)
	}
	for _, reads := range []string{"linearizable", "none", ""} {
		in.Facts.Guarantees.Reads = reads
		if s := Analyze(in, Options{}); s.Stale != nil || Row(&s).StaleReads != -1 {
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
		why := whyVerdict(&s)
		if strings.Count(why, "1000030") != 1 {
			t.Errorf("the read at 30 ms is not named exactly once: %s", why)
		}
		recordtest.WantNumbers(t, why, "4")
		messages.Check(t, "four violations", why)
	}
}

func TestRowMarksAWeakPercentile(t *testing.T) {
	firm := Analyze(recordtest.StallTrial(), Options{})
	firm.Independent = nil
	weak := firm
	weak.Independent = []speed.Independent{{Of: "response", Q: 0.99, N: 20, Need: 368}, {Of: "service", Q: 0.999, N: 20, Need: 3688}, {Of: "response", Q: 0.5, N: 900, Need: 6}}
	if r := Row(&weak); !slices.Equal(r.Weak, []string{"response_p99_ms"}) || r.ResponseP99 != r.ResponseP99 {
		t.Errorf("weak %q, p99 %v", r.Weak, r.ResponseP99)
	}
	if r := Row(&firm); len(r.Weak) > 0 {
		t.Errorf("weak %q", r.Weak)
	}
}
