package validity

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"nines/analysis/internal/record"
	"nines/analysis/internal/recordtest"
	"nines/bench"
	"nines/results"
	"nines/testbed/support/golden"
)

// An election timeout is too short if an operation takes longer on fault-free links.
func TestShortElection(t *testing.T) {
	messages := golden.Open(t)
	const ms = time.Millisecond
	for _, c := range []struct {
		election, trip time.Duration
		want           string // the timeout in the remedy; empty if there is no warning
	}{
		{130 * ms, 60 * ms, "600ms"},
		{179 * ms, 60 * ms, "600ms"},
		{180 * ms, 60 * ms, ""},
		{time.Second, 500 * time.Microsecond, ""},
		{time.Second, 400 * ms, "4s"},
		{time.Second, 0, ""},
		{0, 0, ""},       // an older file without these values
		{0, 60 * ms, ""}, // the system has its own timeout, which is not known
	} {
		g, ok := ShortElection(c.election, c.trip)
		if ok != (c.want != "") || ok && (!g.Pass || !g.Warn || !strings.Contains(g.Do, c.want)) {
			t.Errorf("%v over a round trip of %v: %t, %+v", c.election, c.trip, ok, g)
		}
		if ok {
			messages.Check(t, fmt.Sprint(c.election, " over ", c.trip), g.Do)
		}
	}
}

// Messages that the links themselves drop invalidate a trial.
func TestLinkOverflow(t *testing.T) {
	messages := golden.Open(t)
	in := record.Input{Facts: results.Facts{Cost: bench.Cost{Messages: 100, Overflow: 7}}}
	g := gateOf(t, analyze(in).Gates, GateQueues)
	wants(t, "overflow", g, fails)
	recordtest.WantNumbers(t, g.Saw, "7", "100")
	messages.Check(t, "7 of 100", g.Saw)
}
