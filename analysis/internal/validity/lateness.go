package validity

import (
	"math"
	"slices"
	"time"

	"nines/analysis/internal/downtime"
	"nines/analysis/internal/flaws"
	"nines/analysis/internal/number"
	"nines/analysis/internal/record"
	"nines/analysis/internal/speed"
	"nines/bench"
)

// pacerPrecision is the send lag that the load generator has on an idle machine. It is part of every
// response time, and says nothing about noise.
const pacerPrecision = number.MS(0.25)

// lateness estimates the errors that a stalled load generator causes. Every request records how late
// it was sent, so the send lag also measures the stalls that the garbage collector, other processes
// and the hypervisor cause, in the period in which they happened.
type lateness struct {
	*trial
	measured *Measured
	cache    map[*metricPeriod][]flaws.Impact
}

func (t *trial) lateness(s *Measured) *lateness {
	return &lateness{trial: t, measured: s, cache: map[*metricPeriod][]flaws.Impact{}}
}

// all returns every impact of stalls on a period. It is the scope of a check that found stalls.
func (l *lateness) all(p *metricPeriod) []flaws.Impact {
	if _, ok := l.cache[p]; !ok {
		l.cache[p] = slices.Concat(l.workload(p), l.outages(p))
	}
	return l.cache[p]
}

func (l *lateness) probesDue(p *metricPeriod) record.Ops {
	return l.Probes.DueIn(0, l.End).DueIn(p.from, p.to)
}

// lag is the send lag in a period. A closed loop has no schedule to be late for, so there the probes
// measure the stalls.
func (l *lateness) lag(p *metricPeriod) speed.Quantiles {
	if l.Facts.Arrivals == record.ClosedLoop {
		return speed.QuantilesOf(speed.Lags(l.probesDue(p)))
	}
	return speed.QuantilesOf(speed.Lags(p.load))
}

// workload returns the impact of stalls on the metrics of the workload's requests.
func (l *lateness) workload(p *metricPeriod) []flaws.Impact {
	lag := l.lag(p)
	if lag.N == 0 || lag.Max > flaws.Tolerance*p.length() { // the lag is unknown, or so large that the load differed from the scenario's
		return flaws.Unbounded(flaws.WorkloadGroups()...)
	}
	var failedLate, missedByLag float64
	for s := range p.load.All {
		switch {
		case s.Outcome == bench.Dropped:
		case s.Outcome != bench.OK:
			if s.Lag() > LagBound(l.Facts.Deadline) {
				failedLate++
			}
		case !s.Good(l.Facts.Deadline) && number.Millis(s.Response()-l.Facts.Deadline) <= lag.Max:
			missedByLag++
		}
	}
	counts, failed, notGood := l.outcomes(p.load)
	out := slices.Concat(
		latencyImpacts(lag, pacerPrecision),
		flaws.ByFraction(number.Ratio(failedLate+missedByLag, float64(counts.Good)), flaws.Throughput),
		flaws.ByFraction(number.Ratio(failedLate, failed), flaws.Errors),
		flaws.ByFraction(number.Ratio(failedLate+missedByLag, notGood), flaws.SLO, flaws.Recovery),
		flaws.Unbounded(flaws.Cost)) // bursts change how requests are batched
	if l.Facts.Arrivals == record.ClosedLoop { // sessions send nothing during a stall
		stalls := slices.DeleteFunc(speed.Lags(l.probesDue(p)), func(d time.Duration) bool { return number.Millis(d) <= pacerPrecision })
		out = append(out, flaws.ByFraction(float64(len(stalls))/float64(lag.N), flaws.Throughput)...)
	}
	return out
}

// latencyImpacts uses each percentile of the send lag as the error of the same percentile of latency.
func latencyImpacts(lag speed.Quantiles, ignore number.MS) (out []flaws.Impact) {
	for i, size := range []number.MS{lag.P50, lag.P90, lag.P99, lag.Max} {
		if math.IsNaN(float64(size)) { // too few requests for the percentile
			size = lag.Max
		}
		if size > ignore {
			out = append(out, flaws.ByTime(size, flaws.LatencyGroups()[i])...)
		}
	}
	return out
}

// outages is the impact on the metrics of outages. A stall can move each end of an outage by its own
// length, or be the whole outage. Lag of up to one probe period is within the stated resolution.
func (l *lateness) outages(p *metricPeriod) []flaws.Impact {
	s := l.measured
	streams := []*downtime.Outages{&s.Gaps, &s.SLO}
	for i := range s.OtherOutages {
		streams = append(streams, &s.OtherOutages[i])
	}
	if s.Application != nil {
		streams = append(streams, s.Application)
	}
	shift := func(lag number.MS) number.MS {
		if lag > number.Millis(l.Facts.Probe) {
			return 2 * lag
		}
		return 0
	}
	var total number.MS
	spurious := 0.0
	for _, stream := range streams {
		var sum number.MS
		for _, o := range stream.List {
			if o.Start >= number.Millis(p.to) || o.Start+o.Length <= number.Millis(p.from) {
				continue
			}
			if stream == s.Application { // application outages are measured from the workload, not from probes
				o.Lag = worstLag(l.DueIn(number.Duration(o.Start), number.Duration(o.Start+o.Length)))
			}
			sum += min(o.Length, shift(o.Lag))
			if stream == &s.Gaps && o.Length-shift(o.Lag) < stream.Threshold && shift(o.Lag) > 0 {
				spurious++
			}
		}
		total = max(total, sum)
	}
	var hidden, longestHidden number.MS // the gaps that lag left uncounted. A watch has them in the bounds of its outages.
	for _, o := range s.Gaps.Uncounted {
		if !l.Kind().HasFixedMinOutage() && o.Start < number.Millis(p.to) && o.Start+o.Length > number.Millis(p.from) {
			length := min(o.Length, shift(o.Lag))
			hidden, longestHidden = hidden+length, max(longestHidden, length)
		}
	}
	stalled := l.probesDue(p)
	if stalled.Len() == 0 {
		stalled = p.load
	}
	return slices.Concat(
		flaws.ByTime(total, flaws.Downtime), flaws.Hiding(flaws.ByTime(hidden, flaws.Downtime)),
		flaws.ByTime(shift(worstLag(stalled)), flaws.Duration), flaws.Hiding(flaws.ByTime(longestHidden, flaws.Duration)),
		flaws.ByFraction(number.Ratio(spurious, float64(s.Gaps.Count)), flaws.OutageCount))
}

func worstLag(ops record.Ops) number.MS { return number.Millis(ops.MaxLag()) }
