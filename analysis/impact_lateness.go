package analysis

import (
	"math"
	"slices"
	"sync"
	"time"

	"nines/bench"
	"nines/internal/base/radixsort"
)

// pacerPrecision is the send lag that the load generator has on an idle machine. It is part of every
// response time, and says nothing about noise.
const pacerPrecision = MS(0.25)

// lateness estimates the errors that a stalled load generator causes. Every request records how late
// it was sent, so the send lag also measures the stalls that the garbage collector, other processes
// and the hypervisor cause, in the period in which they happened.
type lateness struct {
	*trial
	summary *Summary
	probes  func() []*bench.Sample // returns the probes, sorted by due time
	cache   map[*metricPeriod][]Impact
}

func (t *trial) lateness(s *Summary) *lateness {
	return &lateness{trial: t, summary: s, cache: map[*metricPeriod][]Impact{}, probes: sync.OnceValue(func() []*bench.Sample {
		probes := t.probesIn(0, t.end)
		radixsort.By(probes, func(s *bench.Sample) time.Duration { return s.Due })
		return probes
	})}
}

// all returns every impact of stalls on a period. It is the scope of a check that found stalls.
func (l *lateness) all(p *metricPeriod) []Impact {
	if _, ok := l.cache[p]; !ok {
		l.cache[p] = slices.Concat(l.workload(p), l.outages(p))
	}
	return l.cache[p]
}

func (l *lateness) probesDue(p *metricPeriod) []*bench.Sample {
	probes := l.probes()
	at := func(t time.Duration) int {
		i, _ := slices.BinarySearchFunc(probes, t, func(s *bench.Sample, t time.Duration) int { return int(min(1, max(-1, s.Due-t))) })
		return i
	}
	return probes[at(p.from):at(max(p.from, p.to))]
}

// lag is the send lag in a period. A closed loop has no schedule to be late for, so there the probes
// measure the stalls.
func (l *lateness) lag(p *metricPeriod) Quantiles {
	if l.Facts.Arrivals == closedLoop {
		return quantiles(lags(l.probesDue(p)))
	}
	return quantiles(lags(p.load))
}

// workload returns the impact of stalls on the metrics of the workload's requests.
func (l *lateness) workload(p *metricPeriod) []Impact {
	lag := l.lag(p)
	if lag.N == 0 || lag.Max > impactTolerance*p.length() { // the lag is unknown, or so large that the load differed from the scenario's
		return unbounded(workloadGroups()...)
	}
	var failedLate, missedByLag float64
	for _, s := range p.load {
		switch {
		case s.Outcome == bench.Dropped:
		case s.Outcome != bench.OK:
			if s.Sent-s.Due > LagBound(l.Facts.Deadline) {
				failedLate++
			}
		case !s.Good(l.Facts.Deadline) && ms(s.Response()-l.Facts.Deadline) <= lag.Max:
			missedByLag++
		}
	}
	counts, failed, notGood := l.outcomes(p.load)
	out := slices.Concat(
		latencyImpacts(lag, pacerPrecision),
		byFraction(ratio(failedLate+missedByLag, float64(counts.Good)), groupThroughput),
		byFraction(ratio(failedLate, failed), groupErrors),
		byFraction(ratio(failedLate+missedByLag, notGood), groupSLO, groupRecovery),
		unbounded(groupCost)) // bursts change how requests are batched
	if l.Facts.Arrivals == closedLoop { // sessions send nothing during a stall
		stalls := slices.DeleteFunc(lags(l.probesDue(p)), func(d time.Duration) bool { return ms(d) <= pacerPrecision })
		out = append(out, byFraction(float64(len(stalls))/float64(lag.N), groupThroughput)...)
	}
	return out
}

// latencyImpacts uses each percentile of the send lag as the error of the same percentile of latency.
func latencyImpacts(lag Quantiles, ignore MS) (out []Impact) {
	for i, size := range []MS{lag.P50, lag.P90, lag.P99, lag.Max} {
		if math.IsNaN(float64(size)) { // too few requests for the percentile
			size = lag.Max
		}
		if size > ignore {
			out = append(out, byTime(size, latencyGroups()[i])...)
		}
	}
	return out
}

// outages is the impact on the metrics of outages. A stall can move each end of an outage by its own
// length, or be the whole outage. Lag of up to one probe period is within the stated resolution.
func (l *lateness) outages(p *metricPeriod) []Impact {
	s := l.summary
	streams := []*Outages{&s.Gaps, &s.SLO}
	for i := range s.ByKind {
		streams = append(streams, &s.ByKind[i].Gaps, &s.ByKind[i].SLO)
	}
	for i := range s.ByNode {
		streams = append(streams, &s.ByNode[i].Gaps)
	}
	if s.Application != nil {
		streams = append(streams, s.Application)
	}
	shift := func(lag MS) MS {
		if lag > ms(l.Facts.Probe) {
			return 2 * lag
		}
		return 0
	}
	var total MS
	spurious := 0.0
	for _, stream := range streams {
		var sum MS
		for _, o := range stream.List {
			if o.Start >= ms(p.to) || o.Start+o.Length <= ms(p.from) {
				continue
			}
			if stream == s.Application { // application outages are measured from the workload, not from probes
				o.Lag = worstLag(l.dueIn(o.Start.duration(), (o.Start + o.Length).duration()))
			}
			sum += min(o.Length, shift(o.Lag))
			if stream == &s.Gaps && o.Length-shift(o.Lag) < stream.Threshold && shift(o.Lag) > 0 {
				spurious++
			}
		}
		total = max(total, sum)
	}
	var hidden, longestHidden MS // the gaps that lag left uncounted. A watch has them in the bounds of its outages.
	for _, o := range s.Gaps.Uncounted {
		if !l.kind().HasFixedMinOutage() && o.Start < ms(p.to) && o.Start+o.Length > ms(p.from) {
			length := min(o.Length, shift(o.Lag))
			hidden, longestHidden = hidden+length, max(longestHidden, length)
		}
	}
	stalled := l.probesDue(p)
	if len(stalled) == 0 {
		stalled = p.load
	}
	return slices.Concat(
		byTime(total, groupDowntime), hiding(byTime(hidden, groupDowntime)),
		byTime(shift(worstLag(stalled)), groupDuration), hiding(byTime(longestHidden, groupDuration)),
		byFraction(ratio(spurious, float64(s.Gaps.Count)), groupOutageCount))
}

func worstLag(ops []*bench.Sample) MS { return ms(slices.Max(append(lags(ops), 0))) }
