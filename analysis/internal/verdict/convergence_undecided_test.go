package verdict

import (
	"testing"

	"nines/results"
)

func TestDigestsProveNothingWhileCommandsAreUndecided(t *testing.T) {
	for undecided, want := range []Verdict{VerdictIllegal, VerdictUnknown} {
		facts := results.Facts{Nodes: []string{"n1", "n2"}, Statuses: []results.Final{
			{Node: "n1", Up: true, Applied: 5, Digest: 1},
			{Node: "n2", Up: true, Applied: 5, Digest: 2, InDoubt: undecided},
		}}
		facts.Guarantees.Replicated = true
		if got := new(trial).agreement(facts); got.Verdict != want {
			t.Errorf("with %d undecided commands: %+v, want %s", undecided, got, want)
		}
	}
}
