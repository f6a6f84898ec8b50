package metric

import (
	"math"

	"nines/analysis"
)

// A partial outage is detected from the workload's timeline, not from the probes, because only the
// workload shows what fraction of real traffic a dead or hung node affects.
const (
	partialWindow = 20   // requests that are evaluated together
	maxDelayed    = 1000 // ms; requests that are older when an outage begins are not attributed to it
)

// PartialFloor is the shortest partial outage, in ms. A shorter one is indistinguishable from a scheduling hiccup.
const PartialFloor = 500

// PartialShare is the fraction of a window's requests that must have failed or missed the deadline.
const PartialShare = 0.1

// degradation summarizes the periods of a partial outage.
type degradation struct {
	measured           bool
	ms                 float64
	requests, affected uint32
	censored           bool
	lateIsServed       bool // the user has named no latency SLO
}

// affectedIn returns how many of a bin's requests count toward a partial outage.
func (d degradation) affectedIn(b analysis.Bin) uint32 {
	if d.lateIsServed {
		return b.Due - b.Good - b.Late
	}
	return b.Due - b.Good
}

func (d degradation) length() Sample {
	if !d.measured {
		return None()
	}
	return Observed(d.ms, d.censored)
}

func (d degradation) share() Sample {
	if d.requests == 0 {
		return None()
	}
	return share(d.affected, d.requests)
}

// partialOutage examines the requests that were scheduled between two times, in ms.
func partialOutage(s *analysis.Summary, from, to float64) degradation {
	width := float64(s.BinMS)
	if !(width > 0 && to > from) || s.Counts.Due == 0 {
		return degradation{}
	}
	first := int(math.Max(0, math.Floor(from/width)))
	end := int(math.Min(float64(len(s.Timeline)), math.Floor(to/width)))
	down := downBins(s, first, end)
	d := degradation{measured: true}
	if e := s.Facts.Elsewhere; e != nil && e.Log != nil {
		d.lateIsServed = e.Log.DefaultDeadline
	}
	period := -1 // the bin in which the current degraded period began
	finish := func(at int) {
		if period >= 0 {
			d.add(s.Timeline[period:at], width)
		}
		period = -1
	}
	start := first
	for i, requests, affected := first, uint32(0), uint32(0); i < end; i++ {
		requests, affected = requests+s.Timeline[i].Due, affected+d.affectedIn(s.Timeline[i])
		switch {
		case down[i-first]:
			finish(i)
		case requests < partialWindow:
			continue
		case float64(affected) < PartialShare*float64(requests):
			finish(start)
		case period < 0:
			period = start
		}
		start, requests, affected = i+1, 0, 0
	}
	d.censored = period >= 0
	finish(end)
	if d.ms < PartialFloor {
		return degradation{measured: true}
	}
	return d
}

// add records a degraded period, measured from its first affected request to its last.
func (d *degradation) add(bins []analysis.Bin, width float64) {
	for len(bins) > 0 && d.affectedIn(bins[0]) == 0 {
		bins = bins[1:]
	}
	for n := len(bins); n > 0 && d.affectedIn(bins[n-1]) == 0; n-- {
		bins = bins[:n-1]
	}
	d.ms += float64(len(bins)) * width
	for _, b := range bins {
		d.requests, d.affected = d.requests+b.Due, d.affected+d.affectedIn(b)
	}
}

// downBins marks the bins in [first, end) that another downtime metric already accounts for. An
// outage also delays the requests that were scheduled up to one deadline before it. It also marks the pauses
// in which nothing was sent.
func downBins(s *analysis.Summary, first, end int) []bool {
	down := make([]bool, max(0, end-first))
	outages := []*analysis.Outages{&s.Gaps}
	for i := range s.ByKind {
		outages = append(outages, &s.ByKind[i].Gaps)
	}
	for i := range s.ByShard {
		shard := &s.ByShard[i]
		outages = append(outages, &shard.Gaps, &shard.Reads, &shard.Writes)
	}
	if s.Application != nil {
		outages = append(outages, s.Application)
	}
	width, deadline := float64(s.BinMS), float64(s.Facts.Deadline.Milliseconds())
	var rounding float64 // the largest error in the timestamps of an imported log
	if e := s.Facts.Elsewhere; e != nil && e.Log != nil {
		rounding = float64(e.Log.Precision.Milliseconds()) / 2
	}
	var late analysis.Outages // requests that a watch itself delayed beyond the deadline
	for _, stall := range s.Facts.Stalls {
		if length := stall.To - stall.From; length > s.Facts.Deadline {
			late.List = append(late.List, analysis.Outage{Start: analysis.MS(stall.From.Milliseconds()), Length: analysis.MS(length.Milliseconds())})
		}
	}
	for _, list := range append(outages, &late) {
		for _, o := range list.List {
			from, to := float64(o.Start)-min(deadline, maxDelayed)-rounding, float64(o.Start+o.Length)+rounding
			for i := max(first, int(from/width)); i < end && float64(i)*width < to; i++ {
				down[i-first] = true
			}
		}
	}
	for _, o := range s.Gaps.Unobserved {
		for i := max(first, int(float64(o.Start)/width)); i < end && float64(i)*width < float64(o.Start+o.Length); i++ {
			down[i-first] = down[i-first] || s.Timeline[i].Due == 0
		}
	}
	return down
}
