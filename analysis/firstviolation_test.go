package analysis

import (
	"math/rand/v2"
	"slices"
	"strings"
	"testing"
	"time"

	"nines/bench"
	"nines/internal/test/golden"
	"nines/results"
)

// importedHistory returns an imported history of writes and reads of one register.
func importedHistory(samples []bench.Sample) Input {
	return Input{Samples: samples, Facts: results.Facts{
		Nodes: []string{"n1"}, Duration: time.Second, Deadline: time.Second, SLOBin: time.Second, SLOTarget: 0.95,
		Guarantees: results.Guarantees{Reads: "linearizable"},
		Elsewhere: &results.Elsewhere{Due: true, Names: &bench.Names{
			Values: bench.Named{First: 1, List: []string{"apples", "pears", "plums"}}, Absent: "nil", Clock: bench.Clock{Base: 1000 * time.Second, Unit: "ms"},
		}},
	}}
}

// operationAt returns an operation that takes one millisecond.
func operationAt(at int, kind bench.Kind, value uint64) bench.Sample {
	s := bench.Sample{Due: time.Duration(at) * time.Millisecond, Kind: kind, Outcome: bench.OK, Class: bench.Main, Session: uint64(at)}
	s.Sent, s.Done = s.Due, s.Due+time.Millisecond
	if kind == bench.Read {
		s.Result = value
	} else {
		s.Arg = value
	}
	return s
}

// The first of several violations is reported and all are counted, whatever the order of the file.
func TestFirstViolation(t *testing.T) {
	messages := golden.Open(t)
	samples := []bench.Sample{
		operationAt(0, bench.Write, 1), operationAt(10, bench.Write, 2), operationAt(20, bench.Read, 2), operationAt(30, bench.Read, 1), operationAt(40, bench.Write, 3),
		operationAt(50, bench.Read, 0), operationAt(60, bench.Read, 2), operationAt(70, bench.Read, 3), operationAt(80, bench.Read, 9),
	}
	for seed := range uint64(20) {
		rand.New(rand.NewPCG(seed, 0)).Shuffle(len(samples), func(i, j int) { samples[i], samples[j] = samples[j], samples[i] })
		s := Analyze(importedHistory(samples), Options{})
		why := whyVerdict(&s)
		if strings.Count(why, "1000030") != 1 {
			t.Errorf("the read at 30 ms is not named exactly once: %s", why)
		}
		wantNumbers(t, why, "4")
		messages.Check(t, "four violations", why)
	}
}

// With repeated values, the checker searches all orders and reports the same violation.
func TestFirstViolationAmongValuesThatRepeat(t *testing.T) {
	messages := golden.Open(t)
	samples := []bench.Sample{operationAt(0, bench.Write, 1), operationAt(10, bench.Write, 2), operationAt(20, bench.Write, 1), operationAt(30, bench.Read, 1), operationAt(40, bench.Read, 2), operationAt(50, bench.Read, 1)}
	s := Analyze(importedHistory(samples), Options{})
	why := whyVerdict(&s)
	if s.Verdict != VerdictIllegal {
		t.Errorf("verdict %s: %s", s.Verdict, why)
	}
	wantNumbers(t, why, "1000040")
	messages.Check(t, "the read at 40 ms", why)
}

// The diagram shows the witness together with nearby operations.
func TestWitnessContextDiagram(t *testing.T) {
	messages := golden.Open(t)
	long := operationAt(5, bench.Write, 3)
	long.Done, long.Outcome = bench.Never, bench.Unknown
	other := operationAt(12, bench.Read, 0)
	other.Key = 5
	s := Analyze(importedHistory([]bench.Sample{operationAt(0, bench.Write, 1), operationAt(10, bench.Write, 2), operationAt(20, bench.Read, 1), long, other}), Options{})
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

// With repeated values, each excluded response makes the search harder. Counting then stops early, and
// always at the same lower bound.
func TestCountingViolationsIsBounded(t *testing.T) {
	messages := golden.Open(t)
	rng := rand.New(rand.NewPCG(1, 2))
	var samples []bench.Sample
	for i := range 300 {
		s := operationAt(10*i, []bench.Kind{bench.Read, bench.Write, bench.CAS, bench.CAS}[rng.IntN(4)], 1+rng.Uint64N(5))
		s.Done = s.Sent + 15*time.Millisecond
		if s.Kind == bench.CAS {
			s.Expect = 1 + rng.Uint64N(5)
			s.Result = s.Expect
		}
		samples = append(samples, s)
	}
	first, second := Analyze(importedHistory(samples), Options{}), Analyze(importedHistory(samples), Options{})
	if why := whyVerdict(&first); first.Verdict != VerdictIllegal || why != whyVerdict(&second) {
		t.Errorf("%s\n%s", why, whyVerdict(&second))
	}
	messages.Check(t, "300 random operations", whyVerdict(&first))
}
