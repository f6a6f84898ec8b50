package speed

import (
	"testing"
	"time"

	"nines/analysis/internal/number"
	"nines/analysis/internal/record"
	"nines/analysis/internal/recordtest"
	"nines/bench"
)

// A 350 ms period has operations due at 0, 50 (answered late) and 250 ms. Bins 0 and 2 have requests,
// bins 1 and 3 have none, and bin 3 is only 50 ms long.
func TestTimeline(t *testing.T) {
	read := func(due, done time.Duration) bench.Sample {
		return bench.Sample{Due: due, Sent: due, Done: done, Class: bench.Main, Kind: bench.Read, Outcome: bench.OK}
	}
	bins := newTrial(record.Input{Facts: recordtest.Facts(350 * msec), Samples: []bench.Sample{
		read(0, msec),
		read(50*msec, 300*msec), // the response misses its deadline, but arrives within the measured period
		read(250*msec, 251*msec),
	}}).timeline()
	none := number.NaN()
	want := []Bin{
		{Due: 2, Good: 1, Done: 1, P50: 1, P99: 250, Max: 250},
		{P50: none, P99: none, Max: none},
		{Due: 1, Good: 1, Done: 1, P50: 1, P99: 1, Max: 1},
		{Done: 1, P50: none, P99: none, Max: none},
	}
	if len(bins) != len(want) {
		t.Fatalf("%d bins, want %d", len(bins), len(want))
	}
	for i, b := range bins {
		w := want[i]
		if b.Due != w.Due || b.Good != w.Good || b.Done != w.Done || !recordtest.Same(b.P50, w.P50) || !recordtest.Same(b.P99, w.P99) || !recordtest.Same(b.Max, w.Max) {
			t.Errorf("bin %d: %+v, want %+v", i, b, w)
		}
	}
}
