package metric

import (
	"testing"
	"time"

	"nines/analysis"
	"nines/analysis/internal/bounded"
	"nines/analysis/internal/downtime"
	"nines/results"
)

// probed returns the outages of probes that detect those of 125 ms or more.
func probed(list ...analysis.Outage) analysis.Outages {
	o := analysis.Outages{Measured: true, Threshold: 125, List: list}
	for _, g := range list {
		o.Total += g.Length
	}
	return o
}

// lasting returns a trial whose probes are writes. At 8 s, the fractions in these tests have no rounding error.
func lasting(duration time.Duration, gaps analysis.Outages) *analysis.Summary {
	return &analysis.Summary{Facts: results.Facts{Duration: duration}, Gaps: gaps, ByKind: []analysis.KindOut{{Kind: "write", Gaps: gaps}}}
}

func TestAvailabilityHasTheBoundsOfItsDowntime(t *testing.T) {
	for name, c := range map[string]struct {
		gaps                   analysis.Outages
		estimate, lower, upper float64
		atMost                 bool
	}{
		"an outage of uncertain length": {
			gaps:     probed(analysis.Outage{Start: 1000, Length: 2000, Lower: 1000, Upper: 4000}),
			estimate: 0.75, lower: 0.5, upper: 0.875,
		},
		"no outage above the detection threshold": {
			gaps:     probed(),
			estimate: 1, lower: 1 - 125.0/8000, upper: 1,
		},
		"an outage that did not end": {
			gaps:     probed(analysis.Outage{Start: 6000, Length: 2000, Censored: true}),
			estimate: 0.75, lower: 0, upper: 0.75, atMost: true,
		},
		"an upper bound beyond the trial": {
			gaps:     probed(analysis.Outage{Length: 8000, Lower: 7000, Upper: 9000}),
			estimate: 0, lower: 0, upper: 0.125,
		},
	} {
		want := Sample{Estimate: c.estimate, Lower: c.lower, Upper: c.upper, Base: 8000, AtMost: c.atMost}
		for _, id := range []ID{Availability, WriteAvailability} {
			if got := id.Metric().Trial(lasting(8*time.Second, c.gaps)); got != want {
				t.Errorf("%s, %s:\n got %+v\nwant %+v", name, id, got, want)
			}
		}
	}
}

func TestAvailabilityKeepsWhatItsDowntimeLeavesOpen(t *testing.T) {
	trial := lasting(8*time.Second, probed())
	for name, c := range map[string]struct {
		downtime Sample
		lower    float64
		unprobed bool
	}{
		"unobserved time beyond the floor": {Sample{Upper: 2000, Floor: 125}, 0.75, false},
		"a downtime below the floor":       {Sample{Value: bounded.Exact(125), Floor: 2000}, 1 - 125.0/8000, false},
		"a shard that was not probed":      {Sample{Value: bounded.Observed(0, true), Unprobed: true}, 0, true},
	} {
		if got := c.downtime.AsAvailability(trial); got.Lower != c.lower || got.Unprobed != c.unprobed {
			t.Errorf("%s: %+v, want a lower bound of %v and Unprobed %t", name, got, c.lower, c.unprobed)
		}
	}
}

func TestAvailabilityNeedsProbesAndAPeriod(t *testing.T) {
	for name, trial := range map[string]*analysis.Summary{
		"no probes":          lasting(8*time.Second, downtime.NotProbed().Gaps),
		"no measured period": lasting(0, probed(analysis.Outage{Length: 2000})),
	} {
		if got := Availability.Metric().Trial(trial); got.Present() || got.Base != 0 {
			t.Errorf("%s: %+v, want no value", name, got)
		}
	}
}
