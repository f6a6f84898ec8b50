package downtime

import (
	"math"
	"testing"

	"nines/analysis/internal/recordtest"
)

// The fault begins at 4 s, and the only outage lasts from 7 s to 7.2 s.
func TestFirstWriteBeforeALateOutage(t *testing.T) {
	for fault, want := range map[string]float64{"slow-sync(leader, 30ms)": 1, "isolate(leader)": 3200} {
		in := recordtest.WithOutages(nil, recordtest.Sec(7, 7.2))
		in.Faults[0].Fault = fault
		if got := analyze(in).Episodes[0].Failover.Write.After; !(math.Abs(float64(got)-want) <= 20) {
			t.Errorf("%s: first write after %v ms, want %v", fault, got, want)
		}
	}
}
