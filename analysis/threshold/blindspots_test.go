package threshold

import (
	"testing"
	"time"

	"nines/analysis"
	"nines/analysis/internal/metric"
	"nines/results"
)

func TestMixesCosts(t *testing.T) {
	separate := &analysis.Summary{Facts: results.Facts{Probe: time.Second, WorkloadCost: new(results.WorkloadCost)}}
	probed := &analysis.Summary{Facts: results.Facts{Probe: time.Second}}
	faulted := &analysis.Summary{Episodes: make([]analysis.Episode, 1)}
	for i, c := range []struct {
		id   metric.ID
		a, b *analysis.Summary
		want bool
	}{
		{metric.MessagesPerOp, separate, probed, true},
		{metric.CPUPerOp, faulted, separate, true},
		{metric.MessagesPerOp, separate, new(analysis.Summary), false},
		{metric.MessagesPerOp, probed, probed, false},
		{metric.ServerMemory, separate, probed, false},
	} {
		if got := MixesCosts(c.id.Metric(), []*analysis.Summary{c.a, c.b}); got != c.want {
			t.Errorf("case %d: %v", i, got)
		}
	}
}
