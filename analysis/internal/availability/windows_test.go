package availability

import (
	"math"
	"math/rand/v2"
	"slices"
	"testing"
	"time"

	"pgregory.net/rapid"

	"nines/analysis/internal/number"
	"nines/analysis/internal/record"
	"nines/analysis/internal/recordtest"
	"nines/bench"
	"nines/testbed/support/property"
)

// sumsOf puts counts on a grid of bins of 10 ms.
func sumsOf(good, total []int64) sums {
	b := record.Grid{End: time.Duration(len(good)) * windowBin, Bin: windowBin}
	return newSums(b, append(slices.Clone(good), 0), append(slices.Clone(total), 0))
}

// TestWorstByHand has bins with 2, 2, 0, 2 and 2 operations, of which 2, 0, 0, 1
// and 2 are good.
func TestWorstByHand(t *testing.T) {
	s := sumsOf([]int64{2, 0, 0, 1, 2}, []int64{2, 2, 0, 2, 2})
	for _, c := range []struct {
		n, at int
		ratio float64
	}{
		{1, 1, 0},       // the empty third bin is skipped
		{2, 1, 0},       // the worst window has 0 good operations of 2
		{3, 1, 1.0 / 4}, // the three windows have the ratios 2/4, 1/4 and 3/4
		{4, 0, 3.0 / 6}, // two windows have 3/6, and the first is reported
		{5, 0, 5.0 / 8}, // the whole period
	} {
		ratio, at, ok := s.worst(c.n)
		if !ok || ratio != c.ratio || at != c.at {
			t.Errorf("%d bins: %v at %d (%v), want %v at %d", c.n, ratio, at, ok, c.ratio, c.at)
		}
	}
	if _, _, ok := s.worst(6); ok {
		t.Error("a window longer than the period")
	}
	if _, _, ok := sumsOf(make([]int64, 3), make([]int64, 3)).worst(1); ok {
		t.Error("windows without demand count")
	}
}

// A longer window can be worse. For the bins bad, good, bad, the worst window of two has the ratio 1/2,
// and the window of three has 1/3.
func TestNotMonotone(t *testing.T) {
	s := sumsOf([]int64{0, 1, 0}, []int64{1, 1, 1})
	two, _, _ := s.worst(2)
	three, _, _ := s.worst(3)
	if two != 0.5 || three != 1.0/3 {
		t.Errorf("%v and %v, want 1/2 and 1/3", two, three)
	}
}

// There is an operation every 10 ms for 2 s, and those due in [500, 700) are bad. All belong to one
// user, so a bin is down if the operation at its start was bad.
func TestWindowsByHand(t *testing.T) {
	in := requestsTrial()
	in.Facts.Duration = 2 * time.Second
	for due := 0; due < 2000; due += 10 {
		in.Samples = append(in.Samples, requestsTrial(request{1, due, due < 500 || due >= 700}).Samples...)
	}
	s := analyze(in)
	for _, c := range []struct {
		length     time.Duration
		start      number.MS
		ops, users float64
	}{
		{10 * msec, 500, 0, 0},
		{160 * msec, 500, 0, 0},
		{320 * msec, 380, 12.0 / 32, 12.0 / 32}, // the first window that holds all 20 bad bins
		{time.Second, 0, 0.8, 0.8},
		{2 * time.Second, 0, 0.9, 179.0 / 199}, // the last operation opens no stretch
	} {
		for _, l := range []struct {
			name  string
			list  []Worst
			ratio float64
		}{{"operations", s.Windows.Ops, c.ops}, {"users", s.Windows.Users, c.users}} {
			w, ok := WorstAt(l.list, c.length)
			if !ok || w.Start != c.start || math.Abs(w.Ratio-l.ratio) > 1e-12 {
				t.Errorf("%s, %v: %+v (%v), want %v from %v", l.name, c.length, w, ok, l.ratio, c.start)
			}
		}
	}
	if w, _ := WorstAt(s.Windows.Ops, 2*time.Second); w.Ratio != s.SuccessRatio {
		t.Errorf("of the whole period %v, success ratio %v", w.Ratio, s.SuccessRatio)
	}
	if _, ok := WorstAt(s.Windows.Ops, 30*msec); ok {
		t.Error("30 ms is no window of the curve")
	}
	// The downtime is a tenth of the 2 s trial, which extrapolates to a tenth of a year.
	if math.Abs(float64(s.Downtime)-200) > 1e-9 || math.Abs(float64(s.DowntimeYear)-36.5*24*3600*1000) > 1e-3 {
		t.Errorf("downtime %v, a year %v", s.Downtime, s.DowntimeYear)
	}
}

// In a 25 ms period, the last 5 ms are a partial bin, which counts only toward the whole period.
func TestEndsWithinABin(t *testing.T) {
	in := requestsTrial(request{1, 0, true}, request{1, 10, true}, request{1, 22, false})
	in.Facts.Duration = 25 * msec
	s := analyze(in)
	want := []Worst{{10, 0, 1}, {20, 0, 1}, {25, 0, 2.0 / 3}}
	if !slices.Equal(s.Windows.Ops, want) {
		t.Errorf("%+v, want %+v", s.Windows.Ops, want)
	}
}

// history generates a trial whose operation times are whole milliseconds.
func history(t *rapid.T) record.Input {
	in := record.Input{Facts: recordtest.Facts(time.Duration(rapid.IntRange(1, 300).Draw(t, "ms")) * msec)}
	n := rapid.IntRange(0, 60).Draw(t, "n")
	for i := range n {
		due := time.Duration(rapid.Int64Range(0, int64(in.Facts.Duration/msec)-1).Draw(t, "due")) * msec
		s := bench.Sample{Due: due, Sent: due, Done: due + msec, Class: bench.Main, User: rapid.Uint32Range(1, 4).Draw(t, "user"),
			Node: uint16(rapid.IntRange(0, 1).Draw(t, "node")), Kind: rapid.SampledFrom([]bench.Kind{bench.Read, bench.Write}).Draw(t, "kind"),
			Arg: uint64(i + 1), Outcome: rapid.SampledFrom([]bench.Outcome{bench.OK, bench.Unknown}).Draw(t, "outcome")}
		in.Samples = append(in.Samples, s)
	}
	return in
}

// TestWindowsOfAnyHistory compares the prefix sums with direct counting, the whole period with the plain
// ratios, and the parts with the whole.
func TestWindowsOfAnyHistory(t *testing.T) {
	property.Check(t, func(t *rapid.T) {
		in := history(t)
		tr := newTrial(in)
		b := tr.Grid()
		ops := tr.requestSums(b, tr.Requests)
		n := rapid.IntRange(1, 10).Draw(t, "bins")
		ratio, at, ok := ops.worst(n)
		wantRatio, wantAt, wantOK := counted(tr, n)
		if ok != wantOK || ok && (ratio != wantRatio || at != wantAt) {
			t.Fatalf("%d bins: %v at %d (%v), counted %v at %d (%v)", n, ratio, at, ok, wantRatio, wantAt, wantOK)
		}
		c := tr.Counts()
		whole := ops.curve(nil)
		if len(whole) != min(1, int(c.Due)) || c.Due > 0 && whole[0].Ratio != float64(c.Good)/float64(c.Due) {
			t.Fatalf("whole period %+v of %+v", whole, c)
		}
		stretches := tr.stretches(tr.Requests, 0)
		users := userTimeSums(b, stretches).curve(nil)
		if up := userUptime(stretches, 0); math.IsNaN(up) != (len(users) == 0) || len(users) > 0 && math.Abs(users[0].Ratio-up) > 1e-9 {
			t.Fatalf("users' whole period %+v, user-uptime %v", users, up)
		}
		// Summing reads and writes separately and merging them equals summing all operations.
		reads := tr.requestSums(b, tr.Requests.Where(func(s *bench.Sample) bool { return s.Kind == bench.Read }))
		writes := tr.requestSums(b, tr.Requests.Where(func(s *bench.Sample) bool { return s.Kind != bench.Read }))
		for i := range ops.total {
			if reads.total[i]+writes.total[i] != ops.total[i] || reads.good[i]+writes.good[i] != ops.good[i] {
				t.Fatalf("edge %d: reads and writes do not add up", i)
			}
		}
		var due, good uint64
		for _, s := range tr.shares() {
			if s.Node != "" && s.Phase == "" {
				due, good = due+s.Due, good+s.Good
			}
		}
		if due != c.Due || good != c.Good {
			t.Fatalf("nodes add up to %d of %d, want %d of %d", good, due, c.Good, c.Due)
		}
	})
}

// counted finds the worst window by brute force, counting the operations of every window.
func counted(tr *trial, n int) (ratio float64, at int, ok bool) {
	for i := 0; time.Duration(i+n)*windowBin <= tr.End; i++ {
		good, due := 0, 0
		for s := range tr.Requests.All {
			if s.Due >= time.Duration(i)*windowBin && s.Due < time.Duration(i+n)*windowBin {
				due++
				if s.Good(tr.Facts.Deadline) {
					good++
				}
			}
		}
		if r := float64(good) / float64(due); due > 0 && (!ok || r < ratio) {
			ratio, at, ok = r, i, true
		}
	}
	return ratio, at, ok
}

// TestBinSpreader compares each bin's total with the overlap of the stretches.
func TestBinSpreader(t *testing.T) {
	property.Check(t, func(t *rapid.T) {
		const bin, n = 10, 12
		d, want := newBinSpreader(n+1), make([]int64, n+1)
		for range rapid.IntRange(0, 8).Draw(t, "stretches") {
			from := time.Duration(rapid.IntRange(0, bin*n-1).Draw(t, "from"))
			to := time.Duration(rapid.IntRange(int(from), bin*n-1).Draw(t, "to"))
			d.add(from, to, bin)
			for i := range want {
				want[i] += int64(max(0, min(to, time.Duration(i+1)*bin)-max(from, time.Duration(i)*bin)))
			}
		}
		if got := d.bins(bin); !slices.Equal(got, want) {
			t.Fatalf("%v, want %v", got, want)
		}
	})
}

// A fault isolates n2 from 2 s to 3 s, which fails its 50 writes in that second. The trial has 1000
// operations, and half of each node's load is writes.
func TestShares(t *testing.T) {
	in := record.Input{Facts: recordtest.Facts(5 * time.Second)}
	for i, due := range recordtest.Every(5*msec, 0, 5*time.Second) {
		s := bench.Sample{Due: due, Sent: due, Done: due + msec, Class: bench.Main, Outcome: bench.OK, Node: uint16(i % 2), Arg: uint64(i + 1)}
		if s.Kind = bench.Read; i%4 < 2 {
			s.Kind = bench.Write
		}
		if s.Node == 1 && due >= 2*time.Second && due < 3*time.Second && s.Kind == bench.Write {
			s.Outcome = bench.Unknown
		}
		in.Samples = append(in.Samples, s)
	}
	in.Faults = []bench.Interval{
		{Fault: "f", NA: "not this one"},
		{Fault: "cut", Start: 2 * time.Second, HealFrom: 3 * time.Second, End: 3 * time.Second},
		// This fault overlaps the previous one, and is never healed.
		{Fault: "late", Start: 2500 * msec},
	}
	got := newTrial(in).shares()
	want := []Share{
		{Kind: "read", Due: 500, Good: 500, Ratio: 1},
		{Kind: "write", Due: 500, Good: 450, Ratio: 0.9},
		{Node: "n1", Due: 500, Good: 500, Ratio: 1},
		{Node: "n2", Due: 500, Good: 450, Ratio: 0.9},
		{Node: "n1", Phase: "during 2 cut", Due: 100, Good: 100, Ratio: 1},
		{Node: "n2", Phase: "during 2 cut", Due: 100, Good: 50, Ratio: 0.5},
		{Node: "n1", Phase: "during 3 late", Due: 250, Good: 250, Ratio: 1},
		{Node: "n2", Phase: "during 3 late", Due: 250, Good: 225, Ratio: 0.9},
	}
	if len(got) != len(want) {
		t.Fatalf("%d shares, want %d: %+v", len(got), len(want), got)
	}
	for i, w := range want {
		g := got[i]
		g.Worst = nil
		if g.Kind != w.Kind || g.Node != w.Node || g.Phase != w.Phase || g.Due != w.Due || g.Good != w.Good || g.Ratio != w.Ratio {
			t.Errorf("%+v, want %+v", g, w)
		}
	}
	// n2 gets one operation every 10 ms, and every second one is a write.
	if w, ok := WorstAt(got[3].Worst, time.Second); !ok || w.Start != 1990 || w.Ratio != 0.5 {
		t.Errorf("worst second of n2: %+v (%v), want 1/2 from 1990 ms, where a read precedes the first loss", w, ok)
	}
}

// BenchmarkWindows1M finds the worst window of every power of two and of ten in a million bins.
func BenchmarkWindows1M(b *testing.B) {
	grid := record.Grid{End: 1_000_000 * windowBin, Bin: windowBin}
	r := rand.New(rand.NewPCG(1, 2))
	good, total := make([]int64, 1_000_001), make([]int64, 1_000_001)
	for i := range 1_000_000 {
		total[i] = r.Int64N(20)
		good[i] = r.Int64N(total[i] + 1)
	}
	s := newSums(grid, good, total)
	var lengths []time.Duration
	for n := windowBin; n < grid.End; n *= 2 {
		lengths = append(lengths, n)
	}
	for b.Loop() {
		if got := s.curve(lengths); len(got) != len(lengths)+1 {
			b.Fatal(len(got))
		}
	}
}
