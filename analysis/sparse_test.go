package analysis

import (
	"runtime"
	"testing"
	"time"

	"nines/analysis/internal/availability"
	"nines/analysis/internal/record"
	"nines/bench"
)

func TestTimelineBinFollowsTheData(t *testing.T) {
	for _, c := range []struct {
		period     time.Duration
		operations int64
		want       time.Duration
	}{{time.Hour, 2, TimelineBin}, {2 * time.Hour, 2, time.Second}, {24 * time.Hour, 1e6, TimelineBin}, {6 * availability.day, 1e9, time.Second}, {6 * availability.day, 2, 100 * time.Second}} {
		if got := record.timelineBinOf(c.period, c.operations); got != c.want {
			t.Errorf("%d operations in %v: bins of %v, want %v", c.operations, c.period, got, c.want)
		}
	}
}

// A few operations that are days apart take little memory, also with a fault and a failure among them.
func TestSparseHistory(t *testing.T) {
	failed := operationAt(300_000_000, bench.Write, 2)
	failed.Outcome = bench.Rejected
	in := importedHistory([]bench.Sample{operationAt(0, bench.Write, 1), failed, operationAt(500_000_000, bench.Read, 1)})
	in.Facts.Duration = 6 * availability.day
	in.Faults = []bench.Interval{{Fault: "kill(n1)", Start: 3 * availability.day, HealFrom: 4 * availability.day, End: 4 * availability.day}}
	var before, after runtime.MemStats
	runtime.ReadMemStats(&before)
	s := Analyze(in, Options{})
	runtime.ReadMemStats(&after)
	if allocated := after.TotalAlloc - before.TotalAlloc; allocated > 100<<20 {
		t.Errorf("allocated %d MB", allocated>>20)
	}
	if s.BinMS != 100_000 || len(s.Timeline) != 5184 || s.Timeline[5000].Good != 1 || s.Verdict != VerdictOK {
		t.Errorf("%d bins of %v ms, verdict %s", len(s.Timeline), s.BinMS, s.Verdict)
	}
}
