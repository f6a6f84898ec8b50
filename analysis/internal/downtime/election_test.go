package downtime

import (
	"math"
	"testing"
	"time"

	"pgregory.net/rapid"

	"nines/analysis/internal/record"
	"nines/analysis/internal/recordtest"
	"nines/bench"
	"nines/testbed/support/property"
)

// The servers fail twice while the application has no holder, and serve some probes in between. That is still one outage,
// and a full one, whichever nodes the writes are recorded for.
func TestTimeWithoutAHolderIsOneOutage(t *testing.T) {
	property.Check(t, func(t *rapid.T) {
		h := newHistory(rapid.Uint64().Draw(t, "seed"), "crash(n1)")
		h.Facts.Object = bench.Election
		served := rapid.Float64Range(0.02, 1).Draw(t, "seconds between the servers' outages")
		h.changeProbes(recordtest.Sec(13, 14), reject)
		h.changeProbes(recordtest.Sec(14+served, 16), reject)
		h.changeProbes(record.Period{From: faultStart, To: faultEnd}, func(s *bench.Sample) {
			if s.Node == 0 {
				reject(s)
			}
		})
		h.send(msec, steadily(rapid.SampledFrom([]float64{20, 100}).Draw(t, "rate")), func(s *bench.Sample) {
			if during(record.Period{From: faultStart, To: faultStart + 10*time.Second}, s) {
				s.Node = 0
				reject(s)
			}
		})

		for name, got := range map[string]Outages{"write": h.writes().Gaps, "full": analyze(h.Input).Gaps} {
			if got.Count != 1 || math.Abs(float64(got.Total)-10_000) > 1000 {
				t.Errorf("want one %s outage of 10 s: %+v", name, got.List)
			}
		}
	})
}
