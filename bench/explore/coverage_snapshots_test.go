package explore

import (
	"strings"
	"testing"
	"time"

	"nines/analysis"
	"nines/bench"
)

// eventsOf parses words such as n1:killed. The load begins at the word |.
func eventsOf(text string) (events []bench.Event) {
	at := -time.Second
	for word := range strings.FieldsSeq(text) {
		node, kind, ok := strings.Cut(word, ":")
		if !ok {
			at = time.Second
			continue
		}
		events = append(events, bench.Event{At: at, Node: node, Kind: bench.EventKind(kind)})
	}
	return events
}

func TestSnapshotCoverage(t *testing.T) {
	for events, want := range map[string][2]int{
		"| n1:snapshot n1:killed":                           {0, 0},
		"n1:installing | n1:installed":                      {0, 0},
		"n1:installing | n1:killed":                         {0, 0},
		"| n1:installed n1:killed":                          {1, 0},
		"| n1:installing n2:killed n1:installed n1:killed":  {1, 0},
		"| n1:installing n1:install-aborted n1:killed":      {1, 0},
		"| n1:installing n1:left n1:joined n1:killed":       {1, 0},
		"| n1:installing n2:installed n1:failed":            {1, 1},
		"| n1:installing n1:killed n1:installing n1:killed": {1, 1},
	} {
		if c := snapshotCoverageOf(eventsOf(events)); [2]int{c.Received, c.Interrupted} != want {
			t.Errorf("%s: got %+v, want %v", events, c, want)
		}
	}
}

func TestSummarySaysWhatSnapshotsShow(t *testing.T) {
	for _, c := range []struct{ system, events, want string }{
		{"nats", "", "does not show whether a node received"},
		{"etcd", "", "No node reported"},
		{"raft", "", "No node reported"},
		{"raft", "| n1:installed n1:killed", "1 of 2 trials. The system does not show"},
		{"raft", "| n1:installing n1:installed", "1 of 2 trials, but none failed"},
		{"etcd", "| n1:installing n1:killed", "1 of 2 trials, and failed during the installation in 1."},
	} {
		var state State
		state.Coverage.add(coverageOf(&analysis.Input{Events: eventsOf(c.events)}))
		state.Coverage.add(coverageOf(&analysis.Input{}))
		if got := strings.Join(spaceOf(t, c.system).Covered(&state), "\n"); !strings.Contains(got, c.want) {
			t.Errorf("%s with %q: want %q in:\n%s", c.system, c.events, c.want, got)
		}
	}
}
