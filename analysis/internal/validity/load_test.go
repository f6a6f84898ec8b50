package validity

import (
	"slices"
	"testing"
	"time"

	"nines/analysis/internal/number"
	"nines/analysis/internal/record"
	"nines/analysis/internal/recordtest"
	"nines/analysis/internal/speed"
	"nines/bench"
)

// The check of dropped requests covers the 5000 operations that are due before the fault at 5 s.
func TestSentGate(t *testing.T) {
	for _, c := range []struct {
		name         string
		before, then int
		want         string
	}{{"all sent", 0, 0, passes}, {"dropped in the fault", 0, 500, warns}, {"one in a hundred", 50, 0, warns}, {"one more", 51, 0, fails}} {
		in := recordtest.UncheckedTrial()
		for i := range in.Samples {
			s := &in.Samples[i]
			n := &c.before
			if s.Due >= 5*time.Second {
				n = &c.then
			}
			if s.Class == bench.Main && s.Due >= 0 && *n > 0 {
				s.Outcome, s.Sent, s.Done = bench.Dropped, bench.Never, bench.Never
				*n--
			}
		}
		tr := newTrial(in)
		s := Measured{Counts: tr.Counts()}
		g, _ := tr.sent(&s)
		wants(t, c.name, g, c.want)
	}
	tr := newTrial(record.Input{Facts: recordtest.Facts(time.Second)})
	g, _ := tr.sent(&Measured{})
	wants(t, "nothing", g, passes)
}

func TestLagAgainstResponse(t *testing.T) {
	for _, c := range []struct {
		lag, response number.MS
		want          string
	}{{1, 2, passes}, {1.1, 2, warns}, {number.NaN(), 2, passes}, {1, number.Inf(), passes}, {1, number.NaN(), passes}} {
		g, _ := lagging(&Measured{Lag: speed.Quantiles{P99: c.lag}, Response: speed.Quantiles{P99: c.response}}, nil)
		wants(t, "lag", g, c.want)
	}
}

func TestNoRequestsAreTooFewButNotMissing(t *testing.T) {
	in := recordtest.StallTrial()
	in.Samples = slices.DeleteFunc(in.Samples, func(s bench.Sample) bool { return s.Class == bench.Main })
	in.Facts.Offered = 0
	passed := map[string]bool{}
	for _, g := range analyze(in).Gates {
		passed[g.Name] = g.Pass
	}
	if enough, checked := passed[GateEnough]; !passed[GateAccounting] || enough || !checked {
		t.Errorf("passed: %v", passed)
	}
}
