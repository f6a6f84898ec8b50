package threshold

import (
	"errors"
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"
	"time"

	"nines/analysis"
	"nines/analysis/internal/recordtest"
	"nines/internal/testenv"
	"nines/results"
)

func TestPairedAndUnpairedComparisonsCombine(t *testing.T) {
	const (
		regression  = "write_downtime < baseline + 10%"
		improvement = "write_downtime < baseline - 10%" // the estimate alone cannot pass this
	)
	four := func(ms analysis.MS) []*analysis.Summary { return seeded(ms, ms, ms, ms) }
	// The first four seeds of this baseline decide a paired comparison, and the others an unpaired one.
	baseline := func(paired, others analysis.MS) []*analysis.Summary {
		return seeded(append([]analysis.MS{paired, paired, paired, paired}, slices.Repeat([]analysis.MS{others}, 36)...)...)
	}
	twelve := seeded(slices.Repeat([]analysis.MS{1000}, 12)...)
	oneUnfinished := func(trials []*analysis.Summary) []*analysis.Summary {
		unfinished(trials[0])
		return trials
	}
	for _, c := range []struct {
		name, bound      string
		trials, baseline []*analysis.Summary
		want             Status
		change           string
	}{
		{"both pass", regression, four(1000), baseline(1000, 3000), Pass, "-66.7%"},
		{"both fail", regression, four(3000), baseline(2000, 1000), Fail, "+200%"},
		{"only the pairs fail", regression, four(1300), baseline(1000, 3000), Fail, "+30%"},
		{"only the pairs pass", regression, four(3000), baseline(3000, 1000), Fail, "+200%"},
		{"only the pairs are undecided", improvement, seeded(500, 500, 1000, 1000), baseline(1000, 3000), Pass, "-66.7%"},
		{"only the pairs decide", improvement, seeded(700, 1400, 2100, 2800), seeded(1000, 2000, 3000, 4000), Pass, "-30%"},
		{"neither decides", improvement, seeded(700, 2000, 2100, 4000), seeded(1000, 2000, 3000, 4000), Inconclusive, ""},
		// An outage without an end withholds a pass, but not a failure.
		{"unfinished, and the rest passes", regression, oneUnfinished(twelve), baseline(1000, 3000), Inconclusive, ""},
		{"unfinished, and only the pairs fail", regression, oneUnfinished(four(1300)), baseline(1000, 3000), Fail, "+30%"},
		{"unfinished, and only the pairs do not fail", regression, oneUnfinished(four(3000)), baseline(3000, 1000), Fail, "+200%"},
	} {
		r := evaluate(t, c.bound, c.trials, c.baseline)
		if r.Status != c.want || !strings.Contains(r.Detail, c.change) {
			t.Errorf("%s: %+v, want the status %v and a change of %q", c.name, r, c.want, c.change)
		}
		if hasCaveat := strings.Contains(r.Detail, "; "); hasCaveat != (c.want == Inconclusive) {
			t.Errorf("%s: %q, want a caveat exactly if the result is inconclusive", c.name, r.Detail)
		}
	}
}

// The truth is known, because each side has one value.
func TestTheLargerMarginApplies(t *testing.T) {
	for seed := range testenv.SeedRange(100, 1000) {
		r := rand.New(rand.NewPCG(seed, 5))
		before := float64(100 + r.IntN(3000))
		change := float64(r.IntN(600)) + 0.005 // never equal to a margin
		percent, least := 1+r.IntN(30), 1+r.IntN(400)
		margin := max(before*float64(percent)/100, float64(least))
		four := func(ms float64) []*analysis.Summary {
			return seeded(slices.Repeat([]analysis.MS{analysis.MS(ms)}, 4)...)
		}
		for _, c := range []struct {
			format string
			after  float64
			holds  bool
		}{
			{"write_downtime < baseline + max(%d%%, %dms)", before + change, change < margin},
			{"write_downtime < baseline+max( %[2]d ms,%[1]d%% )", before + change, change < margin},
			{"write_downtime > baseline - max(%d%%, %dms)", before - change, change < margin},
			{"write_downtime < baseline - max(%d%%, %dms)", before - change, change > margin},
		} {
			text := fmt.Sprintf(c.format, percent, least)
			if c.after <= 0 {
				continue
			}
			if got := evaluate(t, text, four(c.after), four(before)); got.Status != statusOf(c.holds) {
				t.Fatalf("seed %d: %s from %v to %v: %+v", seed, text, before, c.after, got)
			}
		}
	}
}

func TestSyntaxOfTwoMargins(t *testing.T) {
	for _, text := range []string{"latency_p99 < baseline + max(10%, 1ms)", "error_rate(a) < error_rate(b) + max(10%, 0.1pp)", "throughput > baseline - max(5%, 20op/s)"} {
		if c, err := Parse(text); err != nil || c.Canonical() != text {
			t.Errorf("%s is read as %v: %v", text, c, err)
		}
	}
	for _, margin := range []string{"max(10%, 5%)", "max(1ms, 2ms)", "max(0%, 1ms)", "max(10%, 0)", "min(10%, 1ms)", "10% + 1ms", "10% but at least 1ms"} {
		if _, err := Parse("latency_p99 < baseline + " + margin); !errors.Is(err, errTwoMargins) {
			t.Errorf("%s: %v, want the right form", margin, err)
		}
	}
}

func TestFaultAgainstTheTimeBeforeIt(t *testing.T) {
	cell := func(axis []results.Variable, latency time.Duration) []*analysis.Summary {
		s := service{latency: latency, down: recordtest.Sec(5, 6)}.measure(false, nil, func(in *analysis.Input) { in.Facts.Variant = axis })
		return slices.Repeat(of(s), 4)
	}
	// The requests of the outage wait for up to 1 s.
	wantStatuses(t, cell(nil, 10*ms), map[string]Status{
		"fault_latency_p99 < 500% of baseline_latency_p99":           Fail,
		"fault_latency_p99 < 20000% of baseline_latency_p99":         Pass,
		"baseline_latency_p99 > 20% of fault_latency_p99":            Fail,
		"latency_p99(fault=kill(n1)) < 500% of baseline_latency_p99": Fail,
		"fault_error_rate < baseline_error_rate + 1pp":               Pass,
	})
	// In a matrix of faults, the faster baseline of another cell does not count.
	other := cell([]results.Variable{{Name: "fault", Value: "pause(n1)"}}, ms)
	other[0].Episodes[0].Fault = "pause(n1)"
	both := slices.Concat(cell([]results.Variable{{Name: "fault", Value: "each-of(kill(n1))"}}, 10*ms), other)
	expecting(t)("fault_latency_p99 < 20000% of baseline_latency_p99", both, nil, "pass a, kill(n1)", "fail a, pause(n1)")
}
