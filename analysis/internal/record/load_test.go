package record

import (
	"slices"
	"testing"
	"time"

	"nines/bench"
	"nines/results"
)

func TestTimelineBinFollowsTheData(t *testing.T) {
	const day = 24 * time.Hour
	for _, c := range []struct {
		period     time.Duration
		operations int64
		want       time.Duration
	}{{time.Hour, 2, TimelineBin}, {2 * time.Hour, 2, time.Second}, {24 * time.Hour, 1e6, TimelineBin}, {6 * day, 1e9, time.Second}, {6 * day, 2, 100 * time.Second}} {
		if got := timelineBinOf(c.period, c.operations); got != c.want {
			t.Errorf("%d operations in %v: bins of %v, want %v", c.operations, c.period, got, c.want)
		}
	}
}

// The requests are those that were due in the measured period, however the samples are ordered.
func TestLoad(t *testing.T) {
	op := func(due, done time.Duration, o bench.Outcome) bench.Sample {
		return bench.Sample{Due: due, Sent: due, Done: done, Outcome: o, Class: bench.Main}
	}
	load := NewLoad(New(Input{Facts: results.Facts{Duration: 100, Deadline: 10}, Samples: []bench.Sample{
		op(99, 101, bench.OK),
		op(100, 102, bench.OK), // due after the end
		op(20, 31, bench.OK),   // misses the deadline
		op(-5, 1, bench.OK),    // due in the warm-up
		op(30, 32, bench.Rejected),
		op(10, 20, bench.OK),
		{Due: 50, Sent: 50, Done: 51, Outcome: bench.OK, Class: bench.Probe},
	}}))
	for name, c := range map[string]struct {
		times Times
		want  []time.Duration
	}{
		"due":    {load.Due, []time.Duration{10, 20, 30, 99}},
		"served": {load.Served, []time.Duration{10, 99}},
		"done":   {load.Done, []time.Duration{1, 20, 31, 101, 102}},
		"good":   {load.Good, []time.Duration{1, 20, 101, 102}},
	} {
		var got []time.Duration
		for at := time.Duration(-10); at < 110; at++ {
			got = append(got, slices.Repeat([]time.Duration{at}, c.times.Count(at, at+1))...)
		}
		if !slices.Equal(got, c.want) {
			t.Errorf("%s: %v, want %v", name, got, c.want)
		}
	}
	if got, want := load.Counts(), (Counts{Due: 4, OK: 3, Good: 2, Rejected: 1}); got != want {
		t.Errorf("counts %+v, want %+v", got, want)
	}
}
