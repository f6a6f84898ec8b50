package compare

import (
	"strings"
	"testing"
	"time"

	"nines/analysis"
	"nines/analysis/internal/worsetest"
	"nines/analysis/threshold"
)

func TestRowsSayWhatAThresholdProves(t *testing.T) {
	known := recorder{}
	side := func(dir string, step time.Duration) Run {
		var all []worsetest.Behavior
		for i := range 6 {
			all = append(all, worsetest.Behavior{Repeat: i + 1, Latency: time.Millisecond, Outage: time.Duration(3+i) * step, Verdict: analysis.VerdictOK})
		}
		return known.run(dir, all)
	}
	fast := side("fast", 200*time.Millisecond)
	slow := side("slow", 260*time.Millisecond)
	for _, c := range []struct {
		a, b      Run
		threshold string
		want      Says
	}{
		{fast, slow, "gap_max < baseline + 10%", Worse},
		{slow, fast, "gap_max < baseline - 10%", Better},
		{fast, slow, "gap_max < baseline + 50%", Nothing},
	} {
		both, err := Usual().Runs(c.a, c.b)
		if err != nil {
			t.Fatal(err)
		}
		gate, err := threshold.Parse(c.threshold)
		if err != nil {
			t.Fatal(err)
		}
		both.Adopt(gate)
		if row := find(t, &both.Pairs[0], "gap_max_ms"); row.Says != c.want || c.want != Nothing && !row.Chosen {
			t.Errorf("%s: want %s, got %+v", c.threshold, c.want, row)
		} else if namesProof := strings.Contains(row.ProvedBy, "paired by seed"); namesProof != (c.want != Nothing) {
			t.Errorf("%s: the row is proved by %q", c.threshold, row.ProvedBy)
		}
	}
}
