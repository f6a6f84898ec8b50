package record_test

import (
	"testing"
	"time"

	"nines/analysis/internal/recordtest"
	"nines/bench"
)

func TestWriteWithoutHolderGoesToNoNode(t *testing.T) {
	in := recordtest.Offered([]time.Duration{time.Second})
	in.Facts.Object = bench.Election
	trial := recordtest.Load(in)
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
