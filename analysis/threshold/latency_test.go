package threshold

import (
	"strings"
	"testing"
	"time"

	"nines/analysis/internal/record"
	"nines/analysis/internal/recordtest"
)

// A silence below 100 ms is no outage, but no bound below it may pass if the probes saw it.
func TestBoundCoversShortSilences(t *testing.T) {
	for name, c := range map[string]struct {
		pause record.Period
		below Status // of a bound of 60 ms
	}{
		"a pause of 85 ms":     {recordtest.Sec(5, 5.085), Inconclusive},
		"a pause of 30 ms":     {recordtest.Sec(5, 5.03), Pass},
		"a pause of a warm-up": {recordtest.Sec(-0.5, -0.415), Pass},
		"no pause":             {recordtest.Sec(5, 5), Pass},
	} {
		trials := analyzed(recordtest.Probed(3, 10*time.Second, time.Millisecond, c.pause))
		for _, metric := range []string{"gap_max", "gap_total", "write_downtime"} {
			got := evaluate(t, metric+" < 60ms", trials, nil)
			advises := strings.Contains(got.Detail, "load.deadline")
			if got.Status != c.below || advises != (c.below == Inconclusive) {
				t.Errorf("%s: %s < 60ms: got %+v, want %v", name, metric, got, c.below)
			}
			if got := evaluate(t, metric+" < 100ms", trials, nil); got.Status != Pass {
				t.Errorf("%s: %s < 100ms: got %+v, want a pass", name, metric, got)
			}
		}
	}
}
