package analysis_test

import (
	"fmt"
	"time"

	"nines/analysis"
	"nines/bench"
	"nines/results"
)

// recording returns ten seconds of reads from a node that refuses them from 4 s to 6 s. A real program gets its
// samples from [bench.Run].
func recording() analysis.Input {
	const period, down, up = 10 * time.Millisecond, 4 * time.Second, 6 * time.Second
	in := analysis.Input{
		Facts: results.Facts{
			Nodes: []string{"n1"}, Rate: 100, Duration: 10 * time.Second, Deadline: time.Second, Probe: period,
			Guarantees: results.Guarantees{Reads: "linearizable"},
		},
		Faults: []bench.Interval{
			{Fault: "crash(n1)", Start: down, Injected: down, HealFrom: up, End: up, Evidence: "n1 exited"},
		},
	}
	for at := time.Duration(0); at < in.Facts.Duration; at += period {
		for _, class := range []bench.Class{bench.Main, bench.Probe} { // the load, and the probes that time outages
			s := bench.Sample{Class: class, Kind: bench.Read, Due: at, Sent: at, Done: at + time.Millisecond, Outcome: bench.OK}
			if at >= down && at < up {
				s.Outcome = bench.Rejected
			}
			in.Samples = append(in.Samples, s)
		}
	}
	return in
}

func ExampleAnalyze() {
	s := analysis.Analyze(recording(), analysis.Options{})
	fmt.Printf("%d of %d requests succeeded\n", s.Counts.OK, s.Counts.Due)
	fmt.Printf("p99: %v ms, or %v ms without the failures\n", s.Response.P99, s.Response.Successful.P99)
	fmt.Printf("%d outage of %v ms ± %v ms\n", s.Gaps.Count, s.Gaps.Max, s.Gaps.Resolution)
	for _, e := range s.Episodes {
		fmt.Printf("%s at %v ms: down for %v ms\n", e.Fault, e.Start, e.Out.Total)
	}
	fmt.Printf("%s: %s\n", s.Checks[0].Name, s.Checks[0].Verdict)
	// Output:
	// 800 of 1000 requests succeeded
	// p99: +Inf ms, or 1 ms without the failures
	// 1 outage of 2000 ms ± 10 ms
	// crash(n1) at 4000 ms: down for 2000 ms
	// linearizable: ok
}
