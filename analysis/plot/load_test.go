package plot_test

import (
	"math"
	"testing"
	"time"

	"nines/analysis"
	"nines/analysis/plot"
	"nines/internal/test/golden"
	"nines/results"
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
	c, ok := plot.Load(all)
	if !ok {
		t.Fatal("there is no chart")
	}
	wantValues(t, c.Alt, "a,nodes=3", "200", "2 ms", "3 ms", "1k", "2 ms", "6 ms", "b,nodes=3", "200", "5 ms")
	golden.Open(t).Check(t, "alt", c.Alt)
	if _, err := c.SVG(plot.Page); err != nil {
		t.Error(err)
	}
	// Latency can be zero in virtual time.
	instant, _ := plot.Load([]analysis.Summary{cell("n,rate=1", "1", 1, 0, 0), cell("n,rate=2", "2", 2, 0, 0)})
	if _, err := instant.SVG(plot.Page); err != nil {
		t.Error(err)
	}
	if _, ok := plot.Load(all[2:3]); ok {
		t.Error("a chart of one point")
	}
	if _, ok := plot.Load([]analysis.Summary{{Facts: results.Facts{System: "a", Rate: 5}}}); ok {
		t.Error("a chart where the load does not vary")
	}
}
