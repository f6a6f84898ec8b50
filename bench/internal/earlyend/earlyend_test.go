package earlyend

import (
	"testing"
	"time"

	"nines/bench"
	"nines/results"
)

func TestProgressNeedsTheWorkloadIfItWrites(t *testing.T) {
	acknowledged := func(class bench.Class, kind bench.Kind, at time.Duration) bench.Sample {
		return bench.Sample{Class: class, Kind: kind, Outcome: bench.OK, Sent: at, Done: at}
	}
	const early, late = time.Second, 12 * time.Second
	for name, c := range map[string]struct {
		workload []bench.Sample
		want     bool
	}{
		"it only reads":     {[]bench.Sample{acknowledged(bench.Main, bench.Read, early)}, true},
		"it is stuck":       {[]bench.Sample{acknowledged(bench.Main, bench.Write, early)}, false},
		"it writes in time": {[]bench.Sample{acknowledged(bench.Main, bench.Write, late)}, true},
	} {
		m := New(Rule{ProgressTimeout: 20 * time.Second, Linger: time.Second}, nil, &results.Facts{Duration: 30 * time.Second})
		if err := m.Record(append(c.workload, acknowledged(bench.Probe, bench.Write, late))); err != nil {
			t.Fatal(err)
		}
		if got := m.MayEnd(0, 15*time.Second); got != c.want {
			t.Errorf("%s: the trial may end: %v", name, got)
		}
	}
}
