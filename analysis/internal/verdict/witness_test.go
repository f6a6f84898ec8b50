package verdict

import (
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"nines/analysis/internal/recordtest"
	"nines/results"
	"nines/testbed/support/golden"
)

// The explanation of a stale read names the deposed leader and the latest of many active faults.
func TestStaleReadIsExplained(t *testing.T) {
	s := recordtest.NewScript(results.Guarantees{Reads: "linearizable", Survives: results.DurableOnPowerLoss})
	for i := range 6 {
		s.Fault("delay(rest -> leader, 400ms)", 2+float64(i)/2, 10)
	}
	s.Fault("one-way(leader -> rest)", 6, 9).Elect(7, 2, "n2", "n3")
	s.Write(5, 1, 0, 1)
	s.Write(7.1, 2, 0, 2)
	s.Read(7.2, 1, 0, 1)
	s.Final(0, 2)
	c := checkNamed(t, analyze(s.Input), "linearizable")
	read := c.Witness[len(c.Witness)-1]
	if c.Anomaly != AnomalyStaleRead || read.Role != "deposed leader" {
		t.Errorf("%q at a %q, leaders %q", c.Anomaly, read.Role, c.Leaders)
	}
	recordtest.WantNumbers(t, c.Leaders, "7.000")
	golden.Open(t).Check(t, "leaders", c.Leaders)
	for _, text := range []string{c.Fault, c.Under, read.Under} {
		if !strings.Contains(text, "fault 7 one-way") {
			t.Errorf("%q does not name the latest fault", text)
		}
	}
}

// A paused leader that takes its successor's lock reports only that it leads, in a later term than before.
func TestLeadersOfALockThatWasTakenBack(t *testing.T) {
	s := recordtest.NewScript(results.Guarantees{Reads: "local"}).Elect(29, 43, "n3", "n2").Elect(45, 43, "n1")
	for i := range s.Events {
		s.Events[i].Within = 20 * msec
	}
	got := trialOf(s.Input).describeLeaders(0, time.Minute)
	if nodes := regexp.MustCompile(`n\d`).FindAllString(got, -1); !slices.Equal(nodes, []string{"n1", "n3", "n1"}) {
		t.Errorf("the leaders are %q, want n1, n3 and n1 again", got)
	}
	golden.Open(t).Check(t, "leaders", got)
}
