package speed

import (
	"math"
	"testing"

	"nines/analysis/internal/recordtest"
)

func TestPerOp(t *testing.T) {
	s := analyze(recordtest.UncheckedTrial())
	// There are 10,000 operations and 2,000 probes, minus the few that are due in the last millisecond
	// and complete at 10 s.
	n := 12000.0
	if p := s.PerOp; p.CPU < 12e6/n || p.CPU > 12e6/(n-3) || p.Messages < 2 || p.Messages > 2.001 || p.Bytes < 200 || p.Bytes > 200.1 || p.Syncs < 0.5 || p.Syncs > 0.501 {
		t.Errorf("%+v, want 1000 µs, 2 messages, 200 bytes, half a sync", p)
	}
	for _, host := range []string{"endpoints", "kubernetes"} { // the load generator's CPU time alone is not a metric of the system
		in := recordtest.UncheckedTrial()
		in.Facts.Host = host
		if p := analyze(in).PerOp; !math.IsNaN(p.CPU) {
			t.Errorf("on %s an operation takes %v µs", host, p.CPU)
		}
	}
}
