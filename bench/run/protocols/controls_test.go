package protocols_test

import (
	"flag"
	"fmt"
	"reflect"
	"strings"
	"sync"
	"testing"

	"nines/adapters/replica/sim"
	"nines/analysis"
	"nines/bench/run/protocols"
	"nines/internal/testenv"
	"nines/results"
	"nines/testbed/support/golden"
)

var search = flag.Uint64("search", 0, "how many seeds to try for each control")

// A simulation is the result of [Control.Run].
type simulation struct {
	facts   results.Facts
	history sim.History
	err     error
}

func simulate(c *protocols.Control, planted bool) simulation {
	facts, history, err := c.Run(planted)
	return simulation{facts, history, err}
}

// simulations has a function from sync.OnceValue for each control and value of planted.
var simulations sync.Map

// shared returns the simulation of a control with its own seed. The caller must not modify it.
func shared(t *testing.T, c *protocols.Control, planted bool) simulation {
	t.Helper()
	once, _ := simulations.LoadOrStore(fmt.Sprint(c.Name, planted), sync.OnceValue(func() simulation { return simulate(c, planted) }))
	run := once.(func() simulation)()
	if run.err != nil {
		t.Fatal(run.err)
	}
	return run
}

// analyze analyzes the simulation like a trial.
func (s simulation) analyze() analysis.Summary {
	h := &s.history
	return analysis.Analyze(analysis.Input{Facts: s.facts, Samples: h.Samples, Txns: h.Txns, Faults: h.Faults, Events: h.Events}, analysis.Options{})
}

// failingCheck names, for each control, the check that must fail.
var failingCheck = map[string]string{
	"broken-promise":       "agreement", // two values were chosen, which shows in the applied state
	"broken-phase1b":       "durable",
	"broken-quorum":        "linearizable",
	"broken-reads":         "linearizable",
	"broken-phase1b-queue": "queues",
	"broken-quorum-scan":   "scans",
	"broken-phase1b-lock":  "exclusive",
	"broken-reads-counter": "counters",
	"broken-vote":          "durable",
	"broken-commit":        "agreement", // the client retries, so its history is legal
	"broken-timeout":       "atomic",
	"broken-decision":      "atomic",
	"broken-partition":     "atomic",
	"broken-deposed-abort": "atomic",
	"broken-early-vote":    "isolated",
}

// illegal returns the checks that found a violation.
func illegal(s *analysis.Summary) (out []analysis.Check) {
	for _, c := range s.Checks {
		if c.Verdict == analysis.VerdictIllegal {
			out = append(out, c)
		}
	}
	return out
}

// explanation returns why the named check found a violation, and fails the test if it found none.
func explanation(t *testing.T, s *analysis.Summary, check string) string {
	t.Helper()
	for _, c := range illegal(s) {
		if c.Name == check {
			return c.Why
		}
	}
	t.Fatalf("the check %s found no violation: %+v", check, s.Checks)
	return ""
}

// Every deliberate bug is detected, the correct system passes under the same schedule, and the same seed
// gives the same history.
func TestControls(t *testing.T) {
	messages := golden.Open(t)
	for _, c := range protocols.Controls() {
		t.Run(c.Name, func(t *testing.T) {
			t.Parallel()
			for _, planted := range []bool{true, false} {
				run := shared(t, &c, planted)
				s := run.analyze()
				if string(s.Verdict) != s.Facts.Expect {
					t.Errorf("planted %t: %s, want %s: %+v", planted, s.Verdict, s.Facts.Expect, s.Checks)
				}
				if planted {
					messages.Check(t, c.Name, explanation(t, &s, failingCheck[c.Name]))
				}
				if planted && testenv.Seeds(0, 1) == 0 {
					continue // the golden explanation has the history's times to the nanosecond
				}
				if again := simulate(&c, planted); !reflect.DeepEqual(run.history, again.history) {
					t.Errorf("planted %t: the same seed gave another history", planted)
				}
			}
		})
	}
}

// TestSearch searches for seeds that expose each bug: -run TestSearch/broken-vote -search 500 -v.
func TestSearch(t *testing.T) {
	for _, c := range protocols.Controls() {
		t.Run(c.Name, func(t *testing.T) {
			for seed := range *search {
				c.Seed = seed
				broken := simulate(&c, true)
				wrong := broken.analyze()
				if broken.err != nil || wrong.Verdict != analysis.VerdictIllegal {
					continue
				}
				correct := simulate(&c, false)
				if right := correct.analyze(); correct.err != nil || right.Verdict != analysis.VerdictOK {
					t.Errorf("seed %d: the correct system: %v, %s: %+v", seed, correct.err, right.Verdict, right.Checks)
				}
				var by []string
				for _, x := range illegal(&wrong) {
					by = append(by, x.Name)
				}
				t.Logf("seed %d: %s", seed, strings.Join(by, ", "))
			}
		})
	}
}
