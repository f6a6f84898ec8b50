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

func TestNextRounds(t *testing.T) {
	type trials = []analysis.Summary
	busy, waiting := closedLoop(3, results.NodeCPU{Busy: time.Second}), closedLoop(9, results.NodeCPU{Busy: time.Second / 2})
	unsafe, short, impatient := busy, busy, waiting
	unsafe.Verdict, short.Response.P50, impatient.Facts.Abandon = analysis.VerdictIllegal, 600, 300*time.Millisecond
	behind := func(nodes int) trials {
		s := closedLoop(nodes, results.NodeCPU{})
		s.Facts.Rate = 5000
		return trials{s}
	}
	same := Round{Nodes: 3, Growth: 1, Duration: time.Second}
	more := []Round{same, {Nodes: 9, Growth: 4, Warmup: 800 * time.Millisecond, Duration: 2 * time.Second}}
	for name, c := range map[string]struct {
		capacity, nodeLoad trials
		want               []Round
	}{
		"a saturated CPU":            {trials{busy}, nil, nil},
		"a saturated bandwidth":      {trials{closedLoop(9, results.NodeCPU{Sending: time.Second})}, nil, nil},
		"one size that waits":        {trials{busy, waiting}, nil, more},
		"that size is overloaded":    {trials{busy, waiting}, behind(9), nil},
		"another is overloaded":      {trials{busy, waiting}, behind(3), more},
		"a violation":                {trials{waiting, unsafe}, nil, nil},
		"clients that would give up": {trials{impatient}, nil, nil},
		"few waves":                  {trials{short}, nil, []Round{{Nodes: 3, Growth: 1, Warmup: 1200 * time.Millisecond, Duration: 3 * time.Second}}},
	} {
		if got := NextRounds(c.capacity, c.nodeLoad); !slices.Equal(got, c.want) {
			t.Errorf("%s: got %+v, want %+v", name, got, c.want)
		}
	}
}

func TestCollapsed(t *testing.T) {
	earlier := []analysis.Summary{closedLoop(3, results.NodeCPU{}), closedLoop(9, results.NodeCPU{})}
	later, rounds := slices.Clone(earlier), []Round{{Nodes: 3, Growth: 1}, {Nodes: 9, Growth: 4}}
	later[0].Throughput = 500 // only its trial was longer
	for throughput, want := range map[float64]bool{4000: false, 950: false, 500: true} {
		if later[1].Throughput = throughput; Collapsed(earlier, later, rounds) != want {
			t.Errorf("from 1000 to %v: want %v", throughput, want)
		}
	}
	if later[0].Verdict, later[1].Throughput = analysis.VerdictIllegal, 500; Collapsed(earlier, later, rounds) {
		t.Error("a round with a violation was given up")
	}
}
