package scorecard

import (
	"testing"
	"time"

	"nines/analysis"
	"nines/results"
)

func TestNeedsMoreClients(t *testing.T) {
	closed := func(nodes int, busiest results.NodeCPU) analysis.Summary {
		model := &results.CPUModel{Period: time.Second, Nodes: []results.NodeCPU{{}, busiest}}
		return analysis.Summary{Facts: results.Facts{Nodes: make([]string, nodes), CPUModel: model}}
	}
	busy, waiting := closed(3, results.NodeCPU{Busy: time.Second}), closed(9, results.NodeCPU{Busy: time.Second / 2})
	unsafe := busy
	unsafe.Verdict = analysis.VerdictIllegal
	behind := func(nodes int) []analysis.Summary {
		s := closed(nodes, results.NodeCPU{})
		s.Facts.Rate, s.Throughput = 5000, 1000
		return []analysis.Summary{s}
	}
	for name, c := range map[string]struct {
		capacity, nodeLoad []analysis.Summary
		want               bool
	}{
		"a saturated CPU":         {[]analysis.Summary{busy}, nil, false},
		"a saturated bandwidth":   {[]analysis.Summary{closed(9, results.NodeCPU{Sending: time.Second})}, nil, false},
		"one size that waits":     {[]analysis.Summary{busy, waiting}, nil, true},
		"that size is overloaded": {[]analysis.Summary{busy, waiting}, behind(9), false},
		"another is overloaded":   {[]analysis.Summary{busy, waiting}, behind(3), true},
		"a violation":             {[]analysis.Summary{unsafe, waiting}, nil, false},
	} {
		if got := NeedsMoreClients(c.capacity, c.nodeLoad); got != c.want {
			t.Errorf("%s: got %v", name, got)
		}
	}
}
