package record

import (
	"testing"
	"time"

	"nines/bench"
)

// Spans are in order of time, leave out unsupported faults, and last to the end if they were never healed.
func TestSpans(t *testing.T) {
	const end = 100
	got := spans([]bench.Interval{
		{Start: 60, HealFrom: bench.Never, End: bench.Never},
		{Start: 20, NA: "not supported"},
		{Start: 10, HealFrom: 30, End: 35},
		{Start: 80, Staged: 70},
	}, end)
	want := []struct {
		index                int
		healFrom, end, limit time.Duration
	}{{2, 30, 35, 60}, {0, end, end, 70}, {3, end, end, end}}
	if len(got) != len(want) {
		t.Fatalf("%d spans, want %d", len(got), len(want))
	}
	for i, w := range want {
		if f := got[i]; f.Index != w.index || f.HealFrom != w.healFrom || f.End != w.end || f.Limit != w.limit {
			t.Errorf("span %d is %+v, want %+v", i, f, w)
		}
	}
}
