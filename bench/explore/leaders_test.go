package explore

import (
	"slices"
	"testing"
	"time"

	"nines/analysis"
	"nines/bench"
	"nines/testbed/support/golden"
)

func TestDescribeLeaders(t *testing.T) {
	messages := golden.Open(t)
	elected := func(node string, at time.Duration) bench.Event {
		return bench.Event{Kind: bench.EventLeader, Node: node, At: at}
	}
	hit := func(node string) bench.Target { return bench.Target{Name: "leader", Nodes: []string{node}} }
	for name, in := range map[string]analysis.Input{
		"reported":  {Events: []bench.Event{elected("n3", -2*time.Second), elected("n1", -time.Second), elected("n2", time.Second), elected("n2", 2*time.Second)}},
		"estimated": {Faults: []bench.Interval{{Leaders: []string{"n1"}, Targets: []bench.Target{hit("n1"), hit("n3")}}, {Leaders: []string{"n1"}}}},
		"many":      {Faults: slices.Repeat([]bench.Interval{{Leaders: []string{"n1"}, Targets: []bench.Target{hit("n2")}}}, 6)},
		"shards":    {Faults: []bench.Interval{{Start: time.Second, Leaders: []string{"n1", "n4"}}}},
	} {
		messages.Check(t, name, describeLeaders(&in))
	}
	commit := analysis.Input{Faults: []bench.Interval{{Leaders: []string{"n1"}}}}
	commit.Facts.Guarantees.Partitioned = true
	if got := describeLeaders(&commit); got != "" {
		t.Errorf("a commit protocol: %s", got)
	}
	if got := describeLeaders(&analysis.Input{Faults: []bench.Interval{{Targets: []bench.Target{hit("n1")}}}}); got != "" {
		t.Errorf("a cluster without a leader: %s", got)
	}
}
