package scorecard

import (
	"strings"
	"testing"

	"nines/internal/redact"
)

func TestProbesFollowAShortElectionTimeout(t *testing.T) {
	for sets, want := range map[string]float64{
		"":                   10,
		"timing.election=5s": 10,
		"timing.election=100ms timing.heartbeat=10ms":               100,
		"timing.election=10ms timing.heartbeat=1ms":                 maxProbeRate,
		"systems[0].election=250ms..500ms":                          40,
		"timing.election=100ms timing.heartbeat=10ms probes.rate=7": 7,
	} {
		c := Command{Systems: []string{"raft"}, Quick: true, Set: strings.Fields(sets), Secrets: new(redact.Secrets)}
		plans, err := c.Plans()
		if err != nil {
			t.Fatal(err)
		}
		for _, step := range plans[0].Runs {
			if got := step.Plan.Scenario.Probes.Rate; len(step.Plan.Scenario.Faults) > 0 && got != want {
				t.Errorf("%q: %s has %v probes/s, want %v", sets, step.Name, got, want)
			}
		}
	}
}
