package trial_test

import (
	"testing"
	"time"

	"nines/analysis"
	"nines/bench"
	"nines/bench/trial"
)

// One node's links are so slow that no response arrives within an election timeout. Its clients wait
// longer, but all get a response.
func TestResponsesSlowerThanElections(t *testing.T) {
	if testing.Short() {
		t.Skip("adds no coverage for the race detector")
	}
	const (
		oneWay = 300 * time.Millisecond
		at     = time.Second
		lasts  = 9 * time.Second
		// The worst case is three round trips: one to the leader, one to a quorum, and the previous
		// quorum round, which a read may have to wait for.
		most = 6*oneWay + 100*time.Millisecond
	)
	for system, fault := range map[string]string{"etcdraft": "delay(leader, 300ms)", "2pc": "delay(n1, 300ms)"} {
		t.Run(system, func(t *testing.T) {
			f := run(t, func(t *testing.T) trial.Config {
				return ready(t, system, three, nil, step(t, fault, at, lasts))
			})
			if !f.Valid || f.Verdict != analysis.VerdictOK {
				t.Errorf("valid %t, verdict %s: %+v", f.Valid, f.Verdict, f.Checks)
			}
			slow := make([]int, len(three))
			for _, s := range f.samples {
				if s.Outcome != bench.OK {
					t.Fatalf("an operation due at %v on n%d ends %v after %v", s.Due, s.Node+1, s.Outcome, s.Done-s.Due)
				}
				if s.Due < at+time.Second || s.Due > at+lasts-most {
					continue
				}
				if took := s.Done - s.Due; took > most {
					t.Fatalf("an operation due at %v on n%d took %v, want %v at most", s.Due, s.Node+1, took, most)
				} else if took > timing.Election {
					slow[s.Node]++
				}
			}
			for node, n := range slow {
				if n < 100 {
					t.Errorf("%d operations on n%d took longer than an election timeout: the links were not slow", n, node+1)
				}
			}
		})
	}
}
