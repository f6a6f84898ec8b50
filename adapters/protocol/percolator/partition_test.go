package percolator

import (
	"fmt"
	"testing"
	"time"

	"nines/bench"
	"nines/testbed/support/localtrial"
)

// The leaders are n1, n4 and n7, and all clients are at n5, which reaches all of them.
func TestWritesSurviveBrokenLinksToTheOracle(t *testing.T) {
	const format = "{systems: [percolator], time: virtual, leader: n1, duration: 4s, probes: {rate: 0}, " +
		"load: {arrivals: constant, rate: 20, policy: pinned(n5)}, workload: {name: bank, accounts: 100, reads: 0, initial: 1000000}, " +
		"faults: [{at: 500ms, for: 3s, fault: %q}]}"
	for _, fault := range []string{
		"partition(n1 | n7)", "one-way(n1 -> n4)", "one-way(n4 -> n1)",
		"partition(n1 | {n7, n8, n9}) + partition(n7 | {n2, n3})",
	} {
		good := 0
		for _, s := range localtrial.Requests(t, fmt.Sprintf(format, fault), System()) {
			during := s.Due >= 2*time.Second && s.Due < 3*time.Second
			if during && s.Outcome == bench.OK && s.Done-s.Due < 50*time.Millisecond {
				good++
			}
		}
		if good != 20 {
			t.Errorf("%s: %d of 20 transfers committed promptly", fault, good)
		}
	}
}
