package verdict

import (
	"fmt"
	"math/rand/v2"
	"os"
	"path/filepath"
	"reflect"
	"slices"
	"strings"
	"testing"
	"time"

	"nines/analysis/internal/record"
	"nines/analysis/internal/recordtest"
	"nines/analysis/linear"
	"nines/bench"
	"nines/results"
	"nines/testbed/support/golden"
)

// ofKey returns the indices of the answered operations of one kind on a key.
func ofKey(ops []bench.Sample, key uint64, kind bench.Kind) (out []int) {
	for i := range ops {
		if s := &ops[i]; s.Key == key && s.Kind == kind && s.Outcome == bench.OK && s.Class == bench.Main {
			out = append(out, i)
		}
	}
	return out
}

// stale makes a late read of a key return a value that was overwritten long before.
func stale(ops []bench.Sample, key uint64) {
	reads, writes := ofKey(ops, key, bench.Read), ofKey(ops, key, bench.Write)
	ops[reads[len(reads)*2/3]].Result = ops[writes[1]].Arg
}

// Checking a history in parts gives the same verdicts, texts and witnesses as checking it whole.
func TestParts(t *testing.T) {
	messages := golden.Open(t)
	const keys = 40
	for _, tt := range []struct {
		name   string
		reads  string
		swaps  bool
		want   string // the verdicts of linearizable, durable and, for locks, exclusive
		number string // a key or a count in the reason of the first check that is not ok
		spoil  func(ops []bench.Sample) []bench.Sample
	}{
		{name: "legal", want: "ok ok"},
		{name: "stale read", want: "illegal ok", number: "17", spoil: func(ops []bench.Sample) []bench.Sample { stale(ops, 17); return ops }},
		{name: "three stale reads", want: "illegal ok", number: "3", spoil: func(ops []bench.Sample) []bench.Sample {
			stale(ops, 17)
			stale(ops, 18)
			stale(ops, keys-1)
			return ops
		}},
		{name: "lost writes", want: "illegal illegal", number: "2", spoil: func(ops []bench.Sample) []bench.Sample {
			ops[len(ops)-1].Result, ops[len(ops)-2].Result = bench.IdleValue, bench.IdleValue
			return ops
		}},
		{name: "value of another key", want: "illegal ok illegal", number: "4", spoil: func(ops []bench.Sample) []bench.Sample {
			ops[ofKey(ops, 3, bench.Read)[20]].Result = ops[ofKey(ops, 4, bench.Write)[5]].Arg
			return ops
		}},
		{name: "value of nobody", want: "illegal ok illegal", spoil: func(ops []bench.Sample) []bench.Sample {
			ops[ofKey(ops, 3, bench.Read)[20]].Result = 7
			return ops
		}},
		{name: "not read at the end", want: "ok unknown", number: "2", spoil: func(ops []bench.Sample) []bench.Sample {
			return ops[:len(ops)-2]
		}},
		{name: "reads that may be stale", reads: "local", want: "n/a ok", spoil: func(ops []bench.Sample) []bench.Sample {
			stale(ops, 17)
			stale(ops, 18)
			return ops
		}},
		{name: "locks", swaps: true, want: "ok ok ok"},
		{name: "two holders", swaps: true, want: "illegal ok illegal", number: "9", spoil: func(ops []bench.Sample) []bench.Sample {
			for _, i := range ofKey(ops, 9, bench.CAS)[10:] {
				if s := ops[i]; s.Result == s.Expect && bench.Held(s.Arg) {
					s.Sent, s.Done, s.Arg, s.Session = s.Done+1, s.Done+2, s.Arg+1000, 77 // the lock is acquired again by another session
					return append(ops, s)
				}
			}
			return nil
		}},
	} {
		t.Run(tt.name, func(t *testing.T) {
			in := record.Input{Facts: recordtest.Facts(time.Second)}
			if tt.reads != "" {
				in.Facts.Guarantees.Reads = tt.reads
			}
			if tt.swaps {
				in.Facts.Object, in.Facts.Lease = bench.Locks, time.Second
			}
			recordtest.Play(4000, keys, tt.swaps, func(r *rand.Rand) uint64 { return r.Uint64N(keys) }, func(s bench.Sample) { in.Samples = append(in.Samples, s) })
			if tt.spoil != nil {
				in.Samples = tt.spoil(in.Samples)
			}
			in.Faults = []bench.Interval{{Fault: "kill(leader)", Start: 60 * msec, Injected: 60 * msec, HealFrom: 120 * msec, End: 120 * msec, Evidence: "gone"}}
			whole, long := analyzeBothWays(t, in)
			var got, why string
			for _, c := range whole.Checks {
				if c.Name != "agreement" {
					got += " " + string(c.Verdict)
				}
				if c.Verdict != VerdictOK && why == "" && c.Name != "agreement" {
					why = c.Why
				}
			}
			if got[1:] != tt.want {
				t.Errorf("verdicts%s, want %s; %s", got, tt.want, why)
			}
			recordtest.WantNumbers(t, why, strings.Fields(tt.number)...)
			messages.Check(t, tt.name, why)
			for i, c := range whole.Checks {
				if !reflect.DeepEqual(c, long.Checks[i]) {
					t.Errorf("in parts: %+v\nwhole:    %+v", long.Checks[i], c)
				}
			}
			if fmt.Sprintf("%+v", whole.Stale) != fmt.Sprintf("%+v", long.Stale) || (whole.Stale != nil) != (tt.reads != "") {
				t.Errorf("stale reads %+v, of the whole %+v", long.Stale, whole.Stale)
			}
			if long.Checked != len(in.Samples) {
				t.Errorf("%d of %d operations were checked", long.Checked, len(in.Samples))
			}
		})
	}
}

// analyzeBothWays analyzes a trial whole and in small parts, and checks that no temporary files remain.
func analyzeBothWays(t *testing.T, in record.Input) (whole, long Result) {
	t.Helper()
	dir := recordtest.Store(t, in)
	before := filesOf(t, dir)
	in, err := record.Read(dir)
	if err != nil {
		t.Fatal(err)
	}
	part, err := record.ReadThinned(dir, record.Thinning{Whole: 1, Checks: 300}, nil)
	if err != nil {
		t.Fatal(err)
	}
	whole, long = analyze(in), analyze(part)
	if after := filesOf(t, dir); !slices.Equal(before, after) {
		t.Errorf("%q are left, there were %q", after, before)
	}
	return whole, long
}

func filesOf(t *testing.T, dir string) (names []string) {
	t.Helper()
	files, err := os.ReadDir(dir)
	if err != nil {
		t.Fatal(err)
	}
	for _, f := range files {
		names = append(names, f.Name())
	}
	return names
}

// A part that is unreadable or too large makes the verdict unknown, but violations in other parts are
// still found.
func TestPartsFail(t *testing.T) {
	messages := golden.Open(t)
	in := record.Input{Facts: recordtest.Facts(time.Second)}
	recordtest.Play(10_000, 100, false, func(r *rand.Rand) uint64 { return r.Uint64N(100) * r.Uint64N(2) }, func(s bench.Sample) { in.Samples = append(in.Samples, s) })
	stale(in.Samples, 17)
	swap := bench.Sample{Class: bench.Main, Kind: bench.CAS, Outcome: bench.Rejected}
	in.Samples = append(in.Samples, swap) // keeps the hot key from being split
	dir := recordtest.Store(t, in)
	path := filepath.Join(dir, results.SamplesFile)
	before := filesOf(t, dir)
	check := func(most int) (linear.Result, *parts) {
		p := newParts(path, int64(len(in.Samples)), 500)
		p.maxOps = most
		defer p.close()
		got, _ := p.check(func(ops []bench.Sample) linear.Result { return linear.Check(t.Context(), ops, linear.Options{}) })
		return got, p
	}
	got, p := check(3000)
	if got.Verdict != linear.Illegal || p.checked > 6000 || p.checked < 4000 {
		t.Errorf("half of the operations are on a key that is too much: %s: %s; %d checked", got.Verdict, got.Why, p.checked)
	}
	recordtest.WantNumbers(t, got.Why, "17")
	got, p = check(10)
	if got.Verdict != linear.Unknown || p.checked != 0 {
		t.Errorf("all are too much: %s: %s; %d checked", got.Verdict, got.Why, p.checked)
	}
	messages.Check(t, "all parts are too large", got.Why)
	if after := filesOf(t, dir); !slices.Equal(before, after) {
		t.Errorf("%q are left, there were %q", after, before)
	}
	if err := os.Truncate(path, 50_000); err != nil {
		t.Fatal(err)
	}
	got, p = check(3000)
	if got.Verdict != linear.Unknown || p.checked != 0 {
		t.Errorf("a record that is cut: %s: %s", got.Verdict, got.Why)
	}
	messages.Check(t, "the record is truncated", got.Why)
	if after := filesOf(t, dir); !slices.Equal(before, after) {
		t.Errorf("%q are left, there were %q", after, before)
	}
}
