package criterion

import (
	"slices"
	"strings"
	"testing"

	"nines/analysis"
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
