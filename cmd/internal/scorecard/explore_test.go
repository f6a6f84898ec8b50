package scorecard

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	"nines/analysis/scorecard"
	"nines/cmd/internal/attempt"
	"nines/cmd/internal/explore"
	"nines/results"
)

func TestSearchGetsTheFieldsOfTheSystemButNotOfTheLoad(t *testing.T) {
	sets := []string{"timing.election=2s", "load.deadline=1s", "faults[0].episodes=1", "duration=1s"}
	plans, _ := planned(t, Command{Systems: []string{"paxos", "etcd"}, Seed: new("7"), Set: sets})
	for i, want := range []string{"--seed 7 --set timing.election=2s --set time=virtual --for 30m --shrink 10s --trials ", "--seed 7 --set timing.election=2s --for 5m"} {
		last := plans[i].Runs[len(plans[i].Runs)-1]
		if last.exploration == nil {
			t.Fatalf("the last step of %s is %s", plans[i].System, last.Name)
		}
		if got := strings.Join(last.exploration.request.Command, " "); !strings.Contains(got, want) {
			t.Errorf("the command is %q, want %q in it", got, want)
		}
	}
	if !plans[0].virtual() {
		t.Error("the search of paxos is not in virtual time")
	}
}

func TestOnlyLargeClustersOfShardsGetFewerTrials(t *testing.T) {
	plans, _ := planned(t, Command{Systems: []string{"2pc", "2pc-raft"}})
	for i, want := range []uint64{exploredTrials, shardedTrials} {
		if got := plans[i].Runs[len(plans[i].Runs)-1].exploration.request.Trials; got != want {
			t.Errorf("%s gets %d trials, want %d", plans[i].System, got, want)
		}
	}
}

// leaveSearch writes the record of a search of ten trials.
func leaveSearch(t *testing.T, card, state string) (file string) {
	t.Helper()
	file = filepath.Join(card, "raft", scorecard.ExploreStep, explore.RecordFile)
	if err := os.MkdirAll(filepath.Dir(file), 0o755); err != nil {
		t.Fatal(err)
	}
	record := `{"schema": 1, "budget_ns": 1000, "trials": 10, "first": true, "searches": [{"system": "raft", "coverage": {"trials": 5}, ` + state + `}]}`
	if err := os.WriteFile(file, []byte(record), 0o644); err != nil {
		t.Fatal(err)
	}
	return file
}

func TestOutcomeOfAnAttemptAtASearch(t *testing.T) {
	const ignored = `"started": 10, "findings": [{"dir": "x", "class": "allowed", "allowed": "only safety was asked for", "kind": `
	card := &scorecard.Card{Rows: []scorecard.Row{{System: "raft", Planned: []string{scorecard.ExploreStep}}}}
	for _, c := range []struct {
		record  string
		state   attempt.State
		finding bool
	}{
		{`"started": 10`, attempt.Valid, false},
		{`"started": 10, "pending": [9]`, attempt.Unfinished, false},
		{`"started": 5`, attempt.Unfinished, false},
		{`"started": 5, "spent_ns": 1000`, attempt.Valid, false},
		{`"started": 5, "findings": [{"dir": "x", "class": "safety"}]`, attempt.Valid, true},
		{ignored + `"allowed-exit"}]`, attempt.Valid, true},
		{ignored + `"allowed-no-convergence"}]`, attempt.Valid, false},
	} {
		dir := t.TempDir()
		leaveSearch(t, dir, c.record)
		got, err := outcomeOf(t.Context(), dir, card, []stepID{{0, scorecard.ExploreStep}})
		if err != nil || got.State != c.state || got.Violation != c.finding {
			t.Errorf("%s: got %+v (%v), want the state %d, and a finding: %t", c.record, got, err, c.state, c.finding)
		}
	}
}

func TestSliceKeepsItsSearch(t *testing.T) {
	plans, groups := planned(t, Command{Systems: []string{"raft"}})
	card, own := divided(t, plans, groups, results.Slice{Index: 1, Count: 1})
	r := scoreRun{dir: t.TempDir(), card: card}
	file := leaveSearch(t, r.dir, `"started": 5`)
	left, err := r.remaining(t.Context(), plans, own)
	if _, gone := os.Stat(file); err != nil || gone != nil || len(stepNames(left)) != len(stepNames(plans)) {
		t.Errorf("the steps %v remain (%v, %v)", stepNames(left), err, gone)
	}
}
