package record

import (
	"testing"

	"nines/bench"
	"nines/results"
)

func TestWriteWithoutHolderGoesToNoNode(t *testing.T) {
	in := Input{Facts: results.Facts{Object: bench.Election, Nodes: []string{"n1"}}}
	trial := New(in)
	for name, c := range map[string]struct {
		class bench.Class
		token uint64
		sent  bool
	}{
		"no holder":        {bench.Main, 0, false},
		"a fenced holder":  {bench.Main, 7, true},
		"a rejected probe": {bench.Probe, 0, true},
	} {
		s := &bench.Sample{Kind: bench.Write, Outcome: bench.Rejected, Class: c.class, Expect: c.token}
		if trial.SentTo(s, 0) != c.sent || trial.SentToAny(s, in.Facts.Nodes) != c.sent {
			t.Errorf("%s: want that it was sent to a node: %t", name, c.sent)
		}
	}
}
