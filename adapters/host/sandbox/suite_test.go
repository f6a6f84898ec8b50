//go:build linux

package sandbox

import (
	"strings"
	"sync"
	"testing"

	"nines/testbed/support/hosttest"
)

// Each fault has the same effect in a sandbox as on in-process nodes. Each gets its own three nodes, so
// that all can run concurrently.
func TestFaultsMatchInProcessHost(t *testing.T) {
	needsSandbox(t)
	const nodes = 3
	faults := hosttest.Faults(t, nodes)
	s := open(t, nodes*len(faults))
	var all sync.WaitGroup
	for i, f := range faults {
		all.Go(func() { f.Try(t, s, s.Places()[nodes*i:nodes*(i+1)]) })
	}
	all.Wait()
	if active := s.Hurts(); len(active) > 0 {
		t.Errorf("after healing: %v", active)
	}
	for _, p := range s.Places() { // no link is diverted any more
		table, err := s.Command(t.Context(), p.Name, "cat", "/proc/net/arp").Output()
		if err != nil || strings.Count(string(table), " 06:") != len(s.Places()) {
			t.Errorf("neighbours of %s: %v\n%s", p.Name, err, table)
		}
	}
}
