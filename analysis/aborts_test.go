package analysis

import (
	"testing"
	"time"

	"nines/bench"
)

// Aborted transactions before a fault give a warning of their own. They do not make the baseline unhealthy,
// unless nothing else happened.
func TestAbortsAreNotAnUnhealthyBaseline(t *testing.T) {
	for _, c := range []struct {
		abortEvery     int
		warns, healthy bool
	}{{1000, false, true}, {4, true, true}, {1, true, false}} {
		tr := &trial{End: 2 * time.Second}
		tr.Facts.Deadline = 100 * msec
		for i := range 1000 {
			at := time.Duration(i) * 2 * msec
			s := &bench.Sample{Due: at, Sent: at, Done: at + msec, Kind: bench.Transact, Outcome: bench.OK, Class: bench.Main}
			if i%c.abortEvery == 0 {
				s.Outcome = bench.Rejected
			}
			tr.Requests, tr.Due = append(tr.Requests, s), append(tr.Due, at)
		}
		var s Summary
		tr.checkAborts(tr.checklist(&s))
		if baseline, _ := tr.baselineHealth(); baseline.Pass != c.healthy || (len(s.Gates) == 1 && s.Gates[0].Warn) != c.warns {
			t.Errorf("one abort in %d: %+v, %+v", c.abortEvery, baseline, s.Gates)
		}
	}
}
