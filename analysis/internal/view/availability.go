package view

import (
	"nines/analysis"
	"nines/analysis/internal/metric"
)

// FractionOfTime is a total time, such as the write downtime, as a fraction of the measured period. It is
// pooled over the system's trials, so a rare outage does not vanish in a median. Its upper bound includes the
// time that was not observed.
func (s *System) FractionOfTime(total metric.Metric) Value {
	var all []Observation
	var floors, periods float64
	for _, t := range s.Trials {
		x := total.Trial(t)
		period := 1000 * t.Facts.Duration.Seconds()
		if !x.Present() || period <= 0 {
			continue
		}
		o := Observe(total, x, t, nil) // validity checks bound the error of the time, not of the fraction
		fraction := x.Map(func(ms float64) float64 { return min(1, ms/period) })
		o.Sample = metric.Sample{Value: fraction.CensoredIf(x.Censored), Base: period, Unprobed: x.Unprobed}
		all = append(all, o)
		floors += min(max(x.Floor, x.Upper), period)
		periods += period
	}
	v := aggregate(metric.Metric{Unit: metric.Ratio, Aggregate: metric.Pooled, Better: total.Better}, all)
	if v.Estimate == 0 {
		v.Floor = floors / periods
	}
	return v
}

// Completed returns how many requests succeeded, and how many were due, in the period whose speed the
// summary shows. Fewer succeed than are due if requests fail, or if the system falls behind.
func (r *Run) Completed(s *System) (done, due float64) {
	baseline := r.HasBaseline()
	for _, t := range s.Trials {
		for i, bin := range t.Timeline {
			start := analysis.MS(i) * t.BinMS
			if !baseline || t.Steady.From <= start && start+t.BinMS <= t.Steady.To {
				done += float64(bin.Done)
				due += float64(bin.Due)
			}
		}
	}
	return done, due
}
