// Package worsetest generates trials that a test can make worse. Its own test checks that worse is never better.
package worsetest

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"time"

	"nines/analysis"
	"nines/bench"
	"nines/results"
)

// A Behavior describes one generated trial. Its fault is injected in the middle.
type Behavior struct {
	Repeat          int
	Latency, Outage time.Duration
	Failing         float64       // fraction of the workload's requests that fail
	Delay           time.Duration // added to every response
	Unobserved      time.Duration // how long nines sends no probe, from the start of the fault
	Lost            int
	Unread          bool
	Invalid         bool
	Verdict         analysis.Verdict
	Interrupted     bool
}

// TrialLength is the measured period of a [Behavior].
const TrialLength = 6 * time.Second

const faultAt = TrialLength / 2

// history simulates the requests of one class, which alternate between reads and writes.
func (b Behavior) history(class bench.Class, period time.Duration) (all []bench.Sample) {
	r := rand.New(rand.NewPCG(uint64(b.Repeat), uint64(class)))
	for due := time.Duration(0); due < TrialLength; due += period {
		id := uint64(class)<<32 + uint64(len(all)+1)
		s := bench.Sample{Due: due, Sent: due, Session: id, Key: id, Kind: bench.Read, Outcome: bench.OK, Class: class}
		if id%2 == 1 {
			s.Kind, s.Arg = bench.Write, id
		}
		if class == bench.Probe && due >= faultAt && due < faultAt+b.Unobserved {
			s.Sent = faultAt + b.Unobserved
		}
		s.Done = s.Sent + b.Delay + time.Duration(float64(b.Latency)*(1+r.Float64()))
		if fails := r.Float64() < b.Failing && class == bench.Main; fails || s.Sent >= faultAt && s.Sent < faultAt+b.Outage {
			s.Outcome = bench.Unknown
		}
		all = append(all, s)
	}
	return all
}

// Summary derives speed and downtime from a history, and takes the rest as given.
func (b Behavior) Summary() analysis.Summary {
	const probePeriod, loadPeriod = 20 * time.Millisecond, 10 * time.Millisecond
	in := analysis.Input{
		Facts: results.Facts{
			Trial: fmt.Sprint("s-", b.Repeat), System: "s", Repeat: b.Repeat, Nodes: []string{"n1"}, Arrivals: "constant", Rate: 100,
			Duration: TrialLength, Deadline: time.Second, Abandon: time.Second, Probe: probePeriod,
			Guarantees: results.Guarantees{Reads: "none", Survives: results.DurableNever},
		},
		Samples: slices.Concat(b.history(bench.Main, loadPeriod), b.history(bench.Probe, probePeriod)),
		Faults: []bench.Interval{{
			Fault: "kill(n1)", Down: []string{"n1"}, Evidence: "killed",
			Start: faultAt, Injected: faultAt, HealFrom: faultAt + time.Second, End: faultAt + time.Second,
		}},
	}
	s := analysis.Analyze(in, analysis.Options{})
	s.Valid, s.Gates, s.Verdict = !b.Invalid, nil, b.Verdict
	if b.Invalid {
		s.Gates = []analysis.Gate{{Name: "a check that affects every metric"}}
	}
	s.Writes = &analysis.Writes{Acknowledged: 1000, Lost: b.Lost}
	if b.Unread {
		s.Writes.Lost, s.Writes.Unread = 0, b.Lost+1
	}
	s.Episodes[0].Writes = s.Writes
	if b.Interrupted {
		s.Facts.Interrupted = &results.Interrupted{Planned: 2 * TrialLength}
	}
	return s
}
