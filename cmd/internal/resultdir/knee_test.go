package resultdir

import (
	"strings"
	"testing"
	"time"

	"nines/analysis/saturation"
	"nines/results"
	"nines/testbed/support/clitest"
	"nines/testbed/support/golden"
)

func TestKneeYAML(t *testing.T) {
	r := saturation.Report{Search: results.Search{SLO: 50 * time.Millisecond}, Systems: []saturation.System{
		{Name: "etcdraft", Knee: saturation.Knee{State: saturation.Confirmed, Rate: 12_000, Limit: saturation.BySystem}},
		{Name: "null", Knee: saturation.Knee{State: saturation.Confirmed, Rate: 200_000, Limit: saturation.ByMaximum, Held: 3, Tried: 3}},
		{Name: "1e3", Knee: saturation.Knee{State: saturation.Confirmed, Rate: 7.5, Limit: saturation.BySystem, Held: 3, Tried: 4, Unverified: true}},
		{Name: "paxos", Knee: saturation.Knee{State: saturation.None, Above: 167, Limit: saturation.BySystem}},
	}}
	if got := kneeYAML(r); !strings.HasSuffix(got, "\nknee: {etcdraft: 12000, \"null\": 200000, \"1e3\": 7.5}\n") {
		t.Errorf("wrong knees in:\n%s", got)
	}
	golden.Open(t).Check(t, results.KneeFile, kneeYAML(r))
	// The YAML file of knees can be pasted into a scenario unchanged.
	s := clitest.Scenario(t, "systems: [etcdraft, \"null\"]\nload:\n  rate: 60% of knee\n  "+strings.ReplaceAll(kneeYAML(r), "\n", "\n  "))
	for _, y := range s.Systems {
		if rate := s.For(y).Load.Rate; rate != map[string]float64{"etcdraft": 7200, "null": 120_000}[y.Name] {
			t.Errorf("%s: 60 %% of the knee is %g", y.Name, rate)
		}
	}
}
