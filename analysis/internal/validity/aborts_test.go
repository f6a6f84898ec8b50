package validity

import (
	"testing"
	"time"

	"nines/analysis/internal/record"
	"nines/analysis/internal/recordtest"
	"nines/bench"
)

// Aborted transactions before a fault give a warning of their own. They do not make the baseline unhealthy,
// unless nothing else happened.
func TestAbortsAreNotAnUnhealthyBaseline(t *testing.T) {
	for _, c := range []struct {
		abortEvery     int
		warns, healthy bool
	}{{1000, false, true}, {4, true, true}, {1, true, false}} {
		in := record.Input{Facts: recordtest.Facts(2 * time.Second)}
		for i := range 1000 {
			at := time.Duration(i) * 2 * msec
			s := bench.Sample{Due: at, Sent: at, Done: at + msec, Kind: bench.Transact, Outcome: bench.OK, Class: bench.Main}
			if i%c.abortEvery == 0 {
				s.Outcome = bench.Rejected
			}
			in.Samples = append(in.Samples, s)
		}
		tr := newTrial(in)
		list := tr.checklist(&Measured{})
		tr.checkAborts(list)
		if baseline, _ := tr.baselineHealth(tr.Facts.Deadline); baseline.Pass != c.healthy || (len(list.Gates) == 1 && list.Gates[0].Warn) != c.warns {
			t.Errorf("one abort in %d: %+v, %+v", c.abortEvery, baseline, list.Gates)
		}
	}
}
