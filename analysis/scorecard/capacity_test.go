package scorecard

import (
	"slices"
	"testing"
	"time"

	"nines/analysis"
	"nines/results"
)

// closedLoop is a trial of one second, with a latency of 100 ms.
func closedLoop(nodes int, busiest results.NodeCPU) analysis.Summary {
	model := &results.CPUModel{Period: time.Second, Nodes: []results.NodeCPU{{}, busiest}}
	s := analysis.Summary{Facts: results.Facts{Nodes: make([]string, nodes), CPUModel: model, Duration: time.Second, Abandon: 5 * time.Second}}
	s.Throughput, s.Response.P50 = 1000, 100
	return s
}

func TestNextRound(t *testing.T) {
	type trials = []analysis.Summary
	busy, waiting := closedLoop(3, results.NodeCPU{Busy: time.Second}), closedLoop(9, results.NodeCPU{Busy: time.Second / 2})
	unsafe, short, impatient := busy, busy, waiting
	unsafe.Verdict, short.Response.P50, impatient.Facts.Abandon = analysis.VerdictIllegal, 600, 300*time.Millisecond
	behind := func(nodes int) trials {
		s := closedLoop(nodes, results.NodeCPU{})
		s.Facts.Rate = 5000
		return trials{s}
	}
	more := Round{Growth: 4, Warmup: 800 * time.Millisecond, Duration: 2 * time.Second}
	for name, c := range map[string]struct {
		capacity, nodeLoad trials
		want               Round // zero for none
	}{
		"a saturated CPU":            {trials{busy}, nil, Round{}},
		"a saturated bandwidth":      {trials{closedLoop(9, results.NodeCPU{Sending: time.Second})}, nil, Round{}},
		"one size that waits":        {trials{busy, waiting}, nil, more},
		"that size is overloaded":    {trials{busy, waiting}, behind(9), Round{}},
		"another is overloaded":      {trials{busy, waiting}, behind(3), more},
		"a violation":                {trials{waiting, unsafe}, nil, Round{}},
		"clients that would give up": {trials{impatient}, nil, Round{}},
		"few waves":                  {trials{short}, nil, Round{Growth: 1, Warmup: 1200 * time.Millisecond, Duration: 3 * time.Second}},
	} {
		if got, isUseful := NextRound(c.capacity, c.nodeLoad); isUseful != (c.want != Round{}) || isUseful && got != c.want {
			t.Errorf("%s: got %+v, %v", name, got, isUseful)
		}
	}
}

func TestCollapsed(t *testing.T) {
	earlier := []analysis.Summary{closedLoop(3, results.NodeCPU{}), closedLoop(9, results.NodeCPU{})}
	later := slices.Clone(earlier)
	for throughput, want := range map[float64]bool{4000: false, 950: false, 500: true} {
		if later[1].Throughput = throughput; Collapsed(earlier, later) != want {
			t.Errorf("from 1000 to %v: want %v", throughput, want)
		}
	}
	if later[0].Verdict, later[1].Throughput = analysis.VerdictIllegal, 500; Collapsed(earlier, later) {
		t.Error("a round with a violation was given up")
	}
}
