package explore

import (
	"strings"
	"testing"
)

func TestKnownFindingDoesNotUseUpTheSearch(t *testing.T) {
	t.Parallel()
	for _, cause := range []string{"delay(", "nodes: 5", "name: register"} {
		s := newSearch(t, "paxos", &fakeRunner{needs: []string{cause}})
		s.Trials, s.ShrinkBudget = 200, 0
		if err := s.Run(t.Context()); err != nil {
			t.Fatal(err)
		}
		unguided := 0
		for n := range s.Trials {
			if strings.Contains(s.Space.Scenario(s.Space.Plan(1, n+1)), cause) {
				unguided++
			}
		}
		if seen := s.State.Findings[0].Seen; 2*seen > unguided {
			t.Errorf("%s: %d trials showed the finding, and %d would have without a preference", cause, seen, unguided)
		}
	}
}

func TestKnownStallHidesNoViolationOfSafety(t *testing.T) {
	o := Outcome{Symptoms: []Symptom{{Class: Safety, Kind: "durable"}, {Class: Liveness, Kind: noRecovery}}}
	if j := (Job{Known: []string{noRecovery}}); j.Keeps(&o) != &o.Symptoms[0] {
		t.Error("the lost write is not kept")
	}
}
