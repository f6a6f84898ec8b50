package validity

import (
	"testing"
	"time"

	"nines/analysis/internal/recordtest"
)

func TestStalledProberFails(t *testing.T) {
	in := recordtest.Probed(1, time.Second, msec)
	for i := range in.Samples {
		if s := &in.Samples[i]; s.Due >= 400*msec && s.Due < 500*msec {
			s.Sent, s.Done = 500*msec, 501*msec
		}
	}
	wants(t, "probes sent 100 ms late", gateOf(t, analyze(in).Gates, GateProbes), fails)
}

func TestNothingIsLateInVirtualTime(t *testing.T) {
	in := recordtest.Sharded(func(int, time.Duration) bool { return false })
	in.Facts.Virtual = true
	gates := analyze(in).Gates
	for _, name := range []string{GateLag, GateProbes} {
		if g := gateOf(t, gates, name); !g.Pass || g.Saw != notLate {
			t.Errorf("gate %+v", g)
		}
	}
}
