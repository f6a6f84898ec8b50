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

func TestRequestOnARouteMayHaveNoNode(t *testing.T) {
	for name, c := range map[string]struct {
		route  string
		sample bench.Sample
		want   int
	}{
		"failed at a known node":  {"hosts", bench.Sample{Outcome: bench.Unknown}, 0},
		"failed somewhere":        {"hosts", bench.Sample{Outcome: bench.Unknown, Node: bench.NoNode}, bench.NoNode},
		"dropped":                 {"hosts", bench.Sample{Outcome: bench.Dropped}, bench.NoNode},
		"dropped without a route": {"", bench.Sample{Outcome: bench.Dropped}, 0},
	} {
		trial := New(Input{Facts: results.Facts{Route: c.route, Nodes: []string{"n1"}}})
		c.sample.Class = bench.Main
		if !trial.SentTo(&c.sample, c.want) || trial.SentToAny(&c.sample, trial.Facts.Nodes) != (c.want == 0) {
			t.Errorf("%s: want the node %d", name, c.want)
		}
	}
}
