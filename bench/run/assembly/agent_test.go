package assembly

import (
	"slices"
	"testing"
	"time"

	"nines/bench/scenario"
)

// TestShares checks that the agents divide the arrivals and sessions of a load among them, without gaps
// or duplicates.
func TestShares(t *testing.T) {
	for _, arrivals := range []string{"poisson", "constant"} {
		s, err := scenario.Parse("test.yaml", []byte("{systems: [null], duration: 5s, load: {agents: 3, max_in_flight: 100, arrivals: "+arrivals+"}}"), Catalog())
		if err != nil {
			t.Fatal(err)
		}
		due := func(agent int) (all []time.Duration, sessions int) {
			p := Plan(s)[0]
			p.Agent = agent
			x, err := Specify(p)
			if err != nil {
				t.Fatal(err)
			}
			l := x.Load()
			next := l.Arrivals(0, s.Duration)
			for at, ok := next(); ok; at, ok = next() {
				all = append(all, at)
			}
			return all, l.MaxInFlight
		}
		whole, most := due(0)
		var joined []time.Duration
		for agent := 1; agent <= 3; agent++ {
			own, sessions := due(agent)
			if off := 3*len(own) - len(whole); off < -3 || off > 3 {
				t.Errorf("%s: agent %d has %d of %d operations", arrivals, agent, len(own), len(whole))
			}
			joined, most = append(joined, own...), most-sessions
		}
		slices.Sort(joined)
		if !slices.Equal(joined, whole) || most != 0 {
			t.Errorf("%s: %d operations together, want the same %d; %d sessions are left", arrivals, len(joined), len(whole), most)
		}
	}
}
