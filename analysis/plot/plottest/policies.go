package plottest

import (
	"fmt"
	"math"

	"nines/analysis"
	"nines/analysis/internal/speed"
	"nines/results"
)

// Policies returns a matrix of two systems and three load-balancing policies, in which one node is first
// slow and then killed. The policies are pinned to that node, round-robin, and round-robin with retries.
func Policies() []analysis.Summary {
	var all []analysis.Summary
	for i, policy := range []string{"pinned(n1)", "round-robin", "round-robin + retry"} {
		for _, name := range []string{"paxos", "paxos-local-reads"} {
			s := Trial(Service{Name: fmt.Sprintf("%s,policy#%d", name, i+1), Median: 1.4, Spread: 0.4}, Config{Seconds: 20, Rate: 100, Seed: 1})
			s.Facts.Variant = []results.Variable{{Name: "policy", Value: policy}}
			s.Facts.Policy = policy
			on := [...]uint64{600, 200, 200}[i]
			s.Under = []speed.Under{
				countsUnder("", 0, 0, 600, 0),
				countsUnder("delay(n1, 60ms)", 1, on, 600, 0),
				countsUnder("kill(n1)", 2, on, 600, [...]uint64{0, 0, 200}[i]),
			}
			all = append(all, s)
		}
	}
	return all
}

// countsUnder returns the results of 6 s under a fault, with half of the requests being reads. The
// requests that were sent to the faulty node (on) fail unless they were retried.
func countsUnder(fault string, number int, on, due, retried uint64) speed.Under {
	good := due - on + retried
	u := speed.Under{
		Fault: fault, Number: number, Seconds: 6, Counts: analysis.Counts{Due: due, OK: good, Good: good, Rejected: due - good},
		Reads: speed.Served{Due: due / 2, Good: good / 2}, Others: speed.Served{Due: due / 2, Good: good / 2},
		P99: 4.5, Tries: due + retried, OnHit: on - retried,
	}
	if good < due {
		u.P99 = analysis.MS(math.Inf(1))
	}
	return u
}
