package benchtest

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"nines/bench/run/protocols"
	"nines/testbed/support/golden"
)

// A recordingT keeps the failures of a test.
type recordingT struct {
	*testing.T
	failures []string
}

func (r *recordingT) Error(args ...any) { r.failures = append(r.failures, fmt.Sprint(args...)) }

func TestExplore(t *testing.T) {
	t.Setenv("TMPDIR", t.TempDir())
	t.Chdir(t.TempDir())
	all := protocols.Controls()
	control := all[slices.IndexFunc(all, func(c protocols.Control) bool { return c.Name == "broken-reads" })]
	r := &recordingT{T: t}
	Explore(r, "systems: [broken, right]\nnodes: 3", Search{Trials: 8, Faults: []string{"isolate"}},
		System{Name: "broken", Open: control.Open(true)}, System{Name: "right", Open: control.Open(false)})
	if len(r.failures) != 1 || !strings.Contains(r.failures[0], "systems: [broken]") {
		t.Fatalf("want a finding of the broken system with its scenario, and no other failure: %q", r.failures)
	}
	headline, _, _ := strings.Cut(r.failures[0], "\n")
	golden.Values(t, headline, "broken 1")
}
