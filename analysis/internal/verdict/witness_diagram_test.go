package verdict

import (
	"slices"
	"strings"
	"testing"

	"nines/analysis/internal/recordtest"
	"nines/bench"
	"nines/testbed/support/golden"
)

// The diagram shows the witness together with nearby operations.
func TestWitnessContextDiagram(t *testing.T) {
	messages := golden.Open(t)
	long := recordtest.OperationAt(5, bench.Write, 3)
	long.Done, long.Outcome = bench.Never, bench.Unknown
	other := recordtest.OperationAt(12, bench.Read, 0)
	other.Key = 5
	s := analyze(recordtest.Imported([]bench.Sample{recordtest.OperationAt(0, bench.Write, 1), recordtest.OperationAt(10, bench.Write, 2), recordtest.OperationAt(20, bench.Read, 1), long, other}))
	c, _ := FirstIllegal(s.Checks)
	bars := []string{
		"* |-|           ",
		"      |---------",
		"*       |-|     ",
		"*           |-| ",
	}
	if !slices.EqualFunc(c.Around, bars, strings.HasPrefix) {
		t.Errorf("got %q, want the bars %q", c.Around, bars)
	}
	messages.Check(t, "diagram", strings.Join(c.Around, "\n"))
}
