package threshold

import (
	"cmp"
	"fmt"
	"math"
	"slices"
	"strings"
	"time"

	"nines/analysis"
	"nines/analysis/internal/metric"
	"nines/bench"
	"nines/results"
	"nines/results/measure/outage"
	"nines/results/measure/shard"
)

// probeRate returns the probes per second of a trial, summed over all nodes.
func probeRate(f *results.Facts) float64 { return float64(len(f.Nodes)) / f.Probe.Seconds() }

// lowestBound returns the lowest bound that can hold for a sample with the given floor.
//
// Under a rate limit, that is the floor which the whole rate would give. A floor is at least two periods of the
// probes, and they get more than half of the rate. So an outage of that length still meets a probe, and the pause that
// it causes is in the sample's upper bound.
func lowestBound(floor float64, f *results.Facts) float64 {
	if f.RateLimit == 0 {
		return floor
	}
	atWholeRate := toMicroseconds(floor * probeRate(f) / f.RateLimit)
	return min(floor, max(atWholeRate, milliseconds(f.MinOutage)))
}

// toMicroseconds removes the error of a period that was rounded to nanoseconds.
func toMicroseconds(ms float64) float64 { return math.Round(1000*ms) / 1000 }

func (s *sample) lowestBound() float64 { return lowestBound(s.Floor, &s.trial.Facts) }

// floorIsLatency reports whether the sample's floor is a pause that the probes saw, and that was too short to count.
func (s *sample) floorIsLatency() bool {
	t := s.trial
	streams := []*analysis.Outages{&t.Gaps, metric.OutagesOfKind(t, bench.Read), metric.OutagesOfKind(t, bench.Write)}
	wasSeen := slices.ContainsFunc(streams, func(o *analysis.Outages) bool { return float64(o.NoiseFloor) == s.Floor })
	return wasSeen && 0 < s.Floor && s.Floor < milliseconds(min(outage.ShortSilence, t.Facts.Deadline))
}

// checkResolution returns an error for a watch if the bound is shorter than the outages that the watch
// can detect.
func (c *Threshold) checkResolution(trials []PlannedTrial) error {
	m := &c.Left.Metric
	oneKind := m.Stream.HasOneKind()
	isLength := m.Statistic == metric.TotalLength || m.Statistic == metric.LongestLength
	setsMaximum := c.constant() && c.Op.upper() && c.Amount > 0
	if !setsMaximum || !isLength || m.Stream.BothKinds() != metric.AllProbes {
		return nil
	}
	for i := range trials {
		f := &trials[i].Facts
		if !results.KindOf(f).HasFixedMinOutage() {
			continue
		}
		schedule := shard.Schedule(f)
		cadence := schedule.Cluster()
		if oneKind && !trials[i].ReadOnly {
			cadence = schedule.Kind()
		}
		if shortest := lowestBound(milliseconds(outage.RuleOfWatch(cadence, f.MinOutage).Shortest()), f); c.Amount < shortest {
			return fmt.Errorf("this watch does not detect outages shorter than %s: raise the bound to %v, or use %s",
				c.show(shortest), time.Duration(math.Ceil(shortest))*time.Millisecond, c.finerFlags(f, cadence))
		}
	}
	return nil
}

// finerFlags returns the flags with which a watch can judge the bound.
func (c *Threshold) finerFlags(f *results.Facts, cadence outage.Cadence) string {
	var flags []string
	floor := milliseconds(outage.RuleOfWatch(cadence, 0).Shortest())
	needed := toMicroseconds(floor*probeRate(f)) / c.Amount
	if needed > cmp.Or(f.RateLimit, probeRate(f)) {
		flags = append(flags, fmt.Sprintf("--rate %.0f", math.Ceil(needed)))
	}
	if c.Amount < milliseconds(f.MinOutage) {
		flags = append(flags, fmt.Sprintf("--least %vms", c.Amount))
	}
	return strings.Join(flags, " ")
}

func milliseconds(d time.Duration) float64 { return float64(d) / float64(time.Millisecond) }
