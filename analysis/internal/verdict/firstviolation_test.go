package verdict

import (
	"fmt"
	"math/rand/v2"
	"testing"
	"time"

	"nines/analysis/internal/recordtest"
	"nines/bench"
	"nines/testbed/support/golden"
)

// firstFinding describes the violation that was complete first.
func firstFinding(t *testing.T, r Result) string {
	t.Helper()
	first, others := FirstIllegal(r.Checks)
	if first == nil || len(others) > 0 {
		t.Fatalf("want one failed check: %+v", r.Checks)
	}
	return fmt.Sprintf("%s %s: %s", first.Name, first.Verdict, first.Why)
}

// With repeated values, the checker searches all orders and reports the same violation.
func TestFirstViolationAmongValuesThatRepeat(t *testing.T) {
	messages := golden.Open(t)
	samples := []bench.Sample{recordtest.OperationAt(0, bench.Write, 1), recordtest.OperationAt(10, bench.Write, 2), recordtest.OperationAt(20, bench.Write, 1), recordtest.OperationAt(30, bench.Read, 1), recordtest.OperationAt(40, bench.Read, 2), recordtest.OperationAt(50, bench.Read, 1)}
	s := analyze(recordtest.Imported(samples))
	why := firstFinding(t, s)
	if s.Verdict != VerdictIllegal {
		t.Errorf("verdict %s: %s", s.Verdict, why)
	}
	recordtest.WantNumbers(t, why, "1000040")
	messages.Check(t, "the read at 40 ms", why)
}

// With repeated values, each excluded response makes the search harder. Counting then stops early, and
// always at the same lower bound.
func TestCountingViolationsIsBounded(t *testing.T) {
	messages := golden.Open(t)
	rng := rand.New(rand.NewPCG(1, 2))
	var samples []bench.Sample
	for i := range 300 {
		s := recordtest.OperationAt(10*i, []bench.Kind{bench.Read, bench.Write, bench.CAS, bench.CAS}[rng.IntN(4)], 1+rng.Uint64N(5))
		s.Done = s.Sent + 15*time.Millisecond
		if s.Kind == bench.CAS {
			s.Expect = 1 + rng.Uint64N(5)
			s.Result = s.Expect
		}
		samples = append(samples, s)
	}
	first, second := analyze(recordtest.Imported(samples)), analyze(recordtest.Imported(samples))
	if why := firstFinding(t, first); first.Verdict != VerdictIllegal || why != firstFinding(t, second) {
		t.Errorf("%s\n%s", why, firstFinding(t, second))
	}
	messages.Check(t, "300 random operations", firstFinding(t, first))
}
