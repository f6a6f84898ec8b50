package report

import (
	"math"
	"testing"

	"nines/analysis"
)

// TestOutageWithoutProbes: where no probe asked, nobody knows whether there was an
// outage, and that must not read as if there was none.
func TestOutageWithoutProbes(t *testing.T) {
	all := manyEpisodes()
	unknown := analysis.Stretches{Total: analysis.MS(math.NaN()), Longest: analysis.MS(math.NaN())}
	for i := range all {
		all[i].Gaps.Measured = false
		for j := range all[i].Episodes {
			all[i].Episodes[j].Out, all[i].Episodes[j].OutSLO = unknown, unknown
		}
	}
	short := newCampaign(all).short()
	if len(short.Rows) == 0 {
		t.Fatal("no system")
	}
	for _, r := range short.Rows {
		if out := r[5]; out != "not measured" {
			t.Errorf("%s: %s: %q, want it not measured", r[0], short.Columns[5].Name, out)
		}
	}
}
