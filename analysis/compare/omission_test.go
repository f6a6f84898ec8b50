package compare

import (
	"testing"
	"time"

	"nines/analysis"
	"nines/analysis/internal/flaws"
	"nines/analysis/internal/worsetest"
)

func TestNoSideIsBetterForTheRequestsThatItOmitted(t *testing.T) {
	p50, err := FindMetric("latency_p50")
	if err != nil {
		t.Fatal(err)
	}
	// stall is by how much the omitted requests would raise the median.
	run := func(dir string, latency time.Duration, stall analysis.MS) Run {
		r := Run{Dir: dir}
		for i := range 6 {
			s := worsetest.Behavior{Repeat: i + 1, Latency: latency, Verdict: analysis.VerdictOK}.Summary()
			s.Gates = []analysis.Gate{{Name: "coordinated omission", Pass: true, Warn: true}}
			s.Impacts = []flaws.Impact{{Metrics: flaws.P50, Error: stall, Omitted: 1000, Hides: true}}
			r.Trials = append(r.Trials, NewTrial(s, nil))
		}
		return r
	}
	for stall, want := range map[analysis.MS]Says{500: Better, 5000: Nothing} {
		both, err := Chosen{p50}.Runs(run("a", 20*time.Millisecond, 500), run("b", 2*time.Millisecond, stall))
		if err != nil {
			t.Fatal(err)
		}
		if row := find(t, &both.Pairs[0], p50.Name); row.Says != want {
			t.Errorf("with a stall of %v ms, B is %s, want %s: %+v", stall, row.Says, want, row)
		}
	}
}
