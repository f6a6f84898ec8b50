package validity

import (
	"testing"
	"time"

	"nines/analysis/internal/recordtest"
	"nines/testbed/support/golden"
)

// A system that settles after the warm-up gets a warning, and one that settles too late or never fails.
func TestSteadyGate(t *testing.T) {
	for _, c := range []struct {
		name string
		took func(time.Duration) time.Duration
		want string
	}{
		{"settled at -1 s", recordtest.SlowUntil(-time.Second), passes},
		{"settled at 1 s", recordtest.SlowUntil(time.Second), warns},
		{"settled at 1.6 s", recordtest.SlowUntil(1600 * msec), fails},
		{"ever slower", recordtest.EverSlower, fails},
	} {
		wants(t, c.name, gateOf(t, analyze(recordtest.SettlingTrial(c.took)).Gates, GateSteady), c.want)
	}
}

func TestTooFewBins(t *testing.T) {
	in := recordtest.SettlingTrial(func(time.Duration) time.Duration { return msec })
	in.Faults[0].Start = 1490 * msec // this leaves 349 bins, one fewer than MSER-5 needs
	g := gateOf(t, analyze(in).Gates, GateSteady)
	wants(t, "349 bins", g, passes)
	golden.Open(t).Check(t, "349 bins", g.Saw)
}
