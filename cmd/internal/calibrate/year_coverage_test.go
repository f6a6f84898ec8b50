package calibrate

import (
	"testing"

	"nines/analysis/stats"
	"nines/internal/testenv"
)

// For every synthetic system, the projected range contains the true downtime in at least 93% of the
// campaigns, and is at most three times as wide as the oracle's. The confidence interval covers the truth too, and a
// system ties with its copy.
func TestRangesCoverTrueDowntime(t *testing.T) {
	campaigns := testenv.Seeds(15, 200)
	for i, s := range syntheticSystems() {
		r, err := measureCoverage(s, campaigns, uint64(i+1))
		if err != nil {
			t.Fatal(err)
		}
		t.Logf("%-44s truth %8.2f s a year, held %5.1f %%, width %8.1f s, oracle's %8.1f s (%.2f times), which held %5.1f %%",
			r.System, r.Downtime, 100*r.Share(), r.Width, r.OracleWidth, r.Times(), 100*float64(r.OracleHeld)/float64(campaigns))
		t.Logf("the confidence interval held in %d of %d, and %d differed from a copy", r.Covered, r.Representative, r.Beaten)
		want := 0.95
		if s.LongTail { // a documented limitation
			want = 0.8
		}
		if stats.Proportion(r.Covered, r.Representative, 0.99).Hi < want {
			t.Errorf("%s: the confidence interval held the truth in %d of %d campaigns", r.System, r.Covered, r.Representative)
		}
		if stats.Proportion(r.Beaten, campaigns, 0.99).Lo > 0.05 {
			t.Errorf("%s: %d of %d campaigns differed significantly from a copy", r.System, r.Beaten, campaigns)
		}
		if r.Share() < 0.93 {
			t.Errorf("%s: the range held the truth in %.1f %% of %d campaigns", r.System, 100*r.Share(), campaigns)
		}
		if !(r.Times() <= 3) {
			t.Errorf("%s: the range is %.2f times as wide as the oracle's", r.System, r.Times())
		}
	}
}
