package availability

import (
	"math"
	"math/rand/v2"
	"testing"
	"time"

	"nines/analysis/internal/record"
	"nines/analysis/internal/recordtest"
	"nines/bench"
)

func TestUserUptime(t *testing.T) {
	for _, c := range []struct {
		name   string
		asks   []request
		cutoff time.Duration
		want   float64
	}{
		{"nobody", nil, 0, math.NaN()},
		{"one operation a user", []request{{1, 0, true}, {2, 10, false}}, 0, math.NaN()},
		{"up", []request{{1, 0, true}, {1, 10, true}}, 0, 1},
		{"down", []request{{1, 0, false}, {1, 10, true}}, 0, 0},
		{"the first outcome counts", []request{{1, 0, true}, {1, 10, false}}, 0, 1},
		// The user is up for 10 ms and down for 30 ms. The last operation starts no stretch.
		{"a quarter", []request{{1, 0, true}, {1, 10, false}, {1, 40, false}}, 0, 0.25},
		// User 1 is up for 20 ms, and user 2 is down for 60 ms.
		{"users apart", []request{{1, 0, true}, {2, 0, false}, {1, 20, true}, {2, 60, true}}, 0, 0.25},
		{"of two at one instant", []request{{1, 0, true}, {1, 0, false}, {1, 10, true}}, 0, 0},
		// The 500 ms stretch counts as inactivity. Without a cutoff, the result would be 10/510.
		{"cutoff", []request{{1, 0, true}, {1, 10, false}, {1, 510, true}}, 100 * msec, 1},
		{"a stretch as long as the cutoff counts", []request{{1, 0, true}, {1, 100, false}, {1, 150, true}}, 100 * msec, 2.0 / 3},
		{"all inactive", []request{{1, 0, true}, {1, 500, true}}, 100 * msec, math.NaN()},
	} {
		t.Run(c.name, func(t *testing.T) {
			got := uptimeOf(requestsTrial(c.asks...), c.cutoff)
			if got != c.want && !(math.IsNaN(got) && math.IsNaN(c.want)) {
				t.Errorf("user-uptime %v, want %v", got, c.want)
			}
		})
	}
}

// By default, the longest 1% of the stretches is inactivity. There are 198 stretches of 1 ms that are
// up, and two of 300 ms that are down. The p99 is the 198th of 200 values, so both long ones are cut
// off. A third raises the p99 to 300 ms, and all count.
func TestUserUptimeCutoff(t *testing.T) {
	history := func(long int) record.Input {
		var asks []request
		for i := range 199 {
			asks = append(asks, request{1, i, true})
		}
		for user := range uint32(long) {
			asks = append(asks, request{2 + user, 0, false}, request{2 + user, 300, true})
		}
		return requestsTrial(asks...)
	}
	if got := uptimeOf(history(2), 0); got != 1 {
		t.Errorf("two long stretches in 200: %v, want 1", got)
	}
	if got, want := uptimeOf(history(3), 0), 198.0/(198+900); math.Abs(got-want) > 1e-12 {
		t.Errorf("three long stretches in 201: %v, want %v", got, want)
	}
}

// A 350 ms period has operations due at 0, 50 (answered late) and 250 ms. Bins 0 and 2 have requests,
// bins 1 and 3 have none, and bin 3 is only 50 ms long.
func TestIntervalAvailability(t *testing.T) {
	in := requestsTrial(request{1, 0, true}, request{1, 50, false}, request{1, 250, true})
	in.Facts.Duration = 350 * msec
	in.Samples[1].Done = 300 * msec // the response misses its deadline, but arrives within the measured period
	for target, want := range map[float64]float64{0.99: 0.5, 0.5: 1, 0.51: 0.5} {
		in.Facts.SLOBin, in.Facts.SLOTarget = 100*msec, target
		if got := intervalsUp(in); got != want {
			t.Errorf("interval availability at %v: %v, want %v: bins without demand do not count", target, got, want)
		}
	}
	in.Facts.SLOBin, in.Facts.SLOTarget = 300*msec, 0.6 // all three operations fall in one bin, and two of them are good
	if got := intervalsUp(in); got != 1 {
		t.Errorf("interval availability in one bin: %v, want 1", got)
	}
	in.Samples = nil
	if got := intervalsUp(in); !math.IsNaN(got) {
		t.Errorf("interval availability without demand: %v, want none", got)
	}
}

// Each of 10,000 operations fails independently with probability 0.05. The standard error of the success
// ratio is √(0.05×0.95/10000) = 0.0022, so a 95% interval extends about 0.0043 to each side. The test
// allows that half-width to be off by 50%.
func TestSuccessInterval(t *testing.T) {
	in := recordtest.SettlingTrial(func(time.Duration) time.Duration { return msec })
	r := rand.New(rand.NewPCG(5, 6))
	for i := range in.Samples {
		if r.Float64() < 0.05 {
			in.Samples[i].Outcome = bench.Unknown
		}
	}
	got, by := newTrial(in).successInterval()
	if half := (got.Hi - got.Lo) / 2; by == "" || half < 0.0043/2 || half > 0.0043*1.5 || got.Lo > 0.95 || got.Hi < 0.95 {
		t.Errorf("%+v by %q", got, by)
	}
	// A single outage of one second gives a much wider interval.
	for i := range in.Samples {
		in.Samples[i].Outcome = bench.OK
		if due := in.Samples[i].Due; due >= 5*time.Second && due < 6*time.Second {
			in.Samples[i].Outcome = bench.Unknown
		}
	}
	wide, by := newTrial(in).successInterval()
	if wide.Mean != 0.9 || by != "" && (wide.Hi-wide.Lo < 0.05 || wide.Lo < 0 || wide.Hi > 1) {
		t.Errorf("%+v by %q", wide, by)
	}
	for i := range in.Samples {
		in.Samples[i].Outcome = bench.Unknown
	}
	if all, _ := newTrial(in).successInterval(); all.Mean != 0 || !(all.Hi > 0) {
		t.Errorf("all failed: %+v", all)
	}
	// Ten good operations are consistent with a failure rate of one in four.
	few, _ := newTrial(recordtest.Offered(recordtest.Every(time.Second, 0, 10*time.Second))).successInterval()
	if few.Mean != 1 || math.Abs(few.Lo-0.6915) > 1e-3 || few.Hi != 1 {
		t.Errorf("ten of ten: %+v, want from 0.6915 on", few)
	}
	if none, by := newTrial(record.Input{Facts: recordtest.Facts(time.Second)}).successInterval(); !math.IsNaN(none.Mean) || by != "" {
		t.Errorf("of nothing: %+v by %q", none, by)
	}
}

func uptimeOf(in record.Input, cutoff time.Duration) float64 {
	tr := newTrial(in)
	return userUptime(tr.stretches(tr.Requests, cutoff), 0)
}

func intervalsUp(in record.Input) float64 {
	tr := newTrial(in)
	return tr.intervalAvailability(tr.Requests)
}
