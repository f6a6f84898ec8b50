package record

import (
	"testing"
	"time"

	"nines/bench"
	"nines/results"
)

func TestLeaderChanges(t *testing.T) {
	polled := func(at time.Duration, node string, term uint64) bench.Event {
		return bench.Event{At: at, Node: node, Kind: bench.EventLeader, Term: term, Within: 1}
	}
	first := polled(-10, "n1", 1)
	for _, c := range []struct {
		name   string
		events []bench.Event
		want   int
	}{
		{"the first leader", []bench.Event{first}, 0},
		{"an election", []bench.Event{first, polled(50, "n2", 2)}, 1},
		{"the term comes later", []bench.Event{first, polled(50, "n2", 1), polled(60, "n2", 2)}, 1},
		{"the old leader takes the lock back", []bench.Event{first, polled(50, "n2", 43), polled(60, "n1", 43)}, 2},
		{"after the end", []bench.Event{first, polled(100, "n2", 2)}, 0},
		{"no events", nil, -1},
	} {
		trial := New(Input{Facts: results.Facts{Duration: 100, Guarantees: results.Guarantees{Replicated: true}}, Events: c.events})
		got := -1
		if n := trial.LeaderChanges(0, trial.End); n != nil {
			got = *n
		}
		if got != c.want {
			t.Errorf("%s: %d changes, want %d", c.name, got, c.want)
		}
	}
}
