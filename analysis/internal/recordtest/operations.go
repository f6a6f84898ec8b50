package recordtest

import (
	"time"

	"nines/analysis/internal/record"
	"nines/bench"
	"nines/results"
)

// Step returns a step of an operation. Its times are in seconds.
func Step(action, node string, from, to float64) bench.OperationStep {
	return bench.OperationStep{Action: action, Nodes: []string{node}, Start: Seconds(from), End: Seconds(to)}
}

// Restarts returns a rolling restart that takes 3 s for each node: 0.5 s to stop it, 0.1 s to start it, and the
// rest until it is ready.
func Restarts(from float64, nodes ...string) bench.Operation {
	o := bench.Operation{Fault: "restart(rolling, graceful)", Nodes: nodes}
	for i, node := range nodes {
		at := from + 3*float64(i)
		o.Steps = append(o.Steps,
			Step(results.StepStop, node, at, at+0.5),
			Step(results.StepStart, node, at+0.5, at+0.6),
			Step(results.StepReady, node, at+0.6, at+3))
	}
	return o
}

// Maintained returns a trial of 20 s with a fault from 2 s to 18 s that consists of the operations. It has the three
// nodes of [Probed], of which n1 leads. All requests are refused during the outages, and the workload has one
// every 10 ms.
func Maintained(outages []record.Period, operations ...bench.Operation) record.Input {
	in := Probed(3, 20*time.Second, msec)
	in.Samples = append(in.Samples, Writes(bench.Main, 0, 5*msec, 10*msec, 0, in.Facts.Duration, msec)...)
	for i := range in.Samples {
		if s := &in.Samples[i]; within(outages, s.Due) {
			s.Outcome = bench.Rejected
		}
	}
	in.Facts.Guarantees.Reads = "unchecked" // saves the time of the linearizability check
	in.Events = Elected(-time.Second, "n1", 1, "n2", "n3")
	Maintain(&in, operations...)
	return in
}

// Maintain adds a fault from 2 s to 18 s that consists of the operations.
func Maintain(in *record.Input, operations ...bench.Operation) {
	in.Faults = append(in.Faults, bench.Interval{
		Fault: operations[0].Fault, Nodes: operations[0].Nodes, Evidence: "it ran", Operations: operations,
		Start: Seconds(2), Injected: Seconds(2.5), HealFrom: Seconds(18), End: Seconds(18),
	})
}
