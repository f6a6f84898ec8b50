package plot_test

import (
	"math"
	"testing"
	"time"

	"nines/analysis"
	"nines/analysis/plot"
	"nines/results"
	"nines/testbed/support/golden"
)

// cell returns a trial of a matrix over the offered load, with the given latencies before the first
// fault.
func cell(system, rate string, ops, p50, p99 float64) analysis.Summary {
	before := analysis.Quantiles{N: 1000, P50: analysis.MS(p50), P99: analysis.MS(p99)}
	if math.IsInf(p99, 1) {
		before.Successful = &analysis.Quantiles{N: 900, P50: before.P50, P99: 77}
	}
	return analysis.Summary{
		Valid: true, Verdict: analysis.VerdictOK,
		Facts: results.Facts{
			System: system, Rate: ops, Abandon: 10 * time.Second,
			Variant: []results.Variable{{Name: "nodes", Value: "3"}, {Name: "rate", Value: rate}},
		},
		Episodes: []analysis.Episode{{Fault: "kill(leader)"}},
		Steady:   analysis.Steady{Response: before},
		Response: analysis.Quantiles{N: 2000, P50: 88, P99: 88},
	}
}

func TestLoad(t *testing.T) {
	all := []analysis.Summary{
		cell("a,nodes=3,rate=1e3", "1e3", 1000, 1, 4),
		cell("a,nodes=3,rate=200", "200", 200, 2, 3),
		cell("b,nodes=3,rate=200", "200", 200, 5, math.Inf(1)),
		cell("a,nodes=3,rate=1e3", "1e3", 1000, 3, 8), // a second trial of the first cell
	}
	charts := plot.Sweeps(all)
	if len(charts) != 1 {
		t.Fatalf("%d charts, want 1", len(charts))
	}
	c := charts[0]
	wantValues(t, c.Alt, "2 ms at 200/s, 2 ms at 1000/s", "5 ms at 200/s", "3 ms at 200/s, 6 ms at 1000/s", "failed at 200/s")
	golden.Open(t).Check(t, "alt", c.Alt)
	if _, err := c.SVG(plot.Page); err != nil {
		t.Error(err)
	}
	// Latency can be zero in virtual time.
	instant := plot.Sweeps([]analysis.Summary{cell("n,rate=1", "1", 1, 0, 0), cell("n,rate=2", "2", 2, 0, 0)})[0]
	if _, err := instant.SVG(plot.Page); err != nil {
		t.Error(err)
	}
	if plot.Sweeps(all[2:3]) != nil {
		t.Error("a chart of one point")
	}
	if plot.Sweeps([]analysis.Summary{{Facts: results.Facts{System: "a", Rate: 5}}}) != nil {
		t.Error("a chart where the load does not vary")
	}
}
