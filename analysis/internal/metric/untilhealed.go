package metric

import (
	"slices"

	"nines/analysis"
	"nines/analysis/internal/downtime"
	"nines/analysis/internal/number"
)

// UntilHealed is the [Sample].Doubt of a value that the healing of a fault cut short.
const UntilHealed = "until healed"

// overHealing returns a copy of the metric whose value is a lower bound if it was still growing when a fault was healed.
// It then tells how long the fault was, and not how long the system takes to recover. The exception is a planned
// outage: no system could have ended it, so there is no such time, and the value measures the recovery after healing.
func (m Metric) overHealing() Metric {
	growing := m.growingAtHealing()
	if growing == nil {
		return m
	}
	isCutShort := func(e *Episode) bool { return e.Persists && !e.PlannedOutage && growing(e) }
	if read := m.Episode; read != nil {
		m.Episode = func(e *Episode) Sample {
			x := read(e)
			if !isCutShort(e) {
				return x
			}
			if m.ID == NewLeader && !x.Present() { // leaving it out would flatter the median
				x = Of(e.Healed() - e.Start)
			}
			return x.untilHealed()
		}
	}
	if read := m.Trial; read != nil {
		m.Trial = func(s *analysis.Summary) Sample {
			for i := range s.Episodes {
				if e := (&Episode{Episode: &s.Episodes[i], Trial: s}); e.Effective() && isCutShort(e) {
					return read(s).untilHealed()
				}
			}
			return read(s)
		}
	}
	return m
}

// AsScheduled returns a copy of a metric of injections that takes every outage until healing for planned.
func (m Metric) AsScheduled() Metric {
	read := m.Episode
	m.Episode = func(e *Episode) Sample {
		planned := *e.Episode
		planned.PlannedOutage = true
		return read(&Episode{Episode: &planned, Trial: e.Trial, Unsettled: e.Unsettled})
	}
	return m
}

// untilHealed removes the upper bound of a time that had begun.
func (x Sample) untilHealed() Sample {
	if x.Estimate > 0 {
		x.Value, x.Doubt = x.CensoredIf(true), UntilHealed
	}
	return x
}

// growingAtHealing returns the test of whether what the metric times went on until healing. It is nil for the metrics
// that time no recovery from the injection. The downtime of a faulty node, for one, is the fault itself.
func (m Metric) growingAtHealing() func(*Episode) bool {
	switch m.ID {
	case FirstWrite:
		return func(e *Episode) bool { return e.Failover != nil && e.Start+e.Failover.Write.After >= e.Healed() }
	case NewLeader:
		return func(e *Episode) bool {
			elects := e.Outcome.Changes != nil && len(e.Nodes) > 0
			return elects && !(e.Start+e.Detect < e.Healed()) && WriteProbes.downUntilHealed(e)
		}
	case OutageBeforeHealing:
		return AllProbes.downUntilHealed
	case OtherNodesDowntime:
		return func(e *Episode) bool {
			return slices.ContainsFunc(e.Trial.ByNode, func(n downtime.NodeOut) bool {
				return !slices.Contains(e.Nodes, n.Node) && e.lastedUntilHealed(&n.Gaps, 0)
			})
		}
	case AddedDowntime:
		return func(e *Episode) bool { return RoutedRequests.downUntilHealed(e) && !WriteProbes.downUntilHealed(e) }
	case PartialOutage:
		return func(e *Episode) bool {
			return partialOutage(e.Trial, float64(e.Start), float64(min(e.Healed(), e.Until))).censored
		}
	case ErrorTime: // retries can save the last requests of an outage
		return func(e *Episode) bool { return e.Errors != nil && e.Errors.AtHealing || e.NeverRecovered() }
	case Recovery:
		return func(e *Episode) bool { return e.Start+e.Back95 > e.Healed()-e.Trial.BinMS }
	case InDoubtMax, InDoubtTotal, LockedKeys:
		return func(e *Episode) bool { return e.InDoubt.Max >= e.Healed()-e.Start }
	}
	if m.Statistic == TotalLength || m.Statistic == LongestLength {
		return m.Stream.downUntilHealed
	}
	return nil
}

// downUntilHealed reports whether an outage of the stream lasted until healing, on any shard.
func (st Stream) downUntilHealed(e *Episode) bool {
	return slices.ContainsFunc(Streams(e.Trial), func(s *analysis.Summary) bool {
		all := st.In(s)
		if st == AllProbesInSLO || st == WriteProbesInSLO { // these end at the due time of a probe, which precedes its response
			return e.lastedUntilHealed(all, all.Resolution)
		}
		return e.lastedUntilHealed(all, 0)
	})
}

func (e *Episode) lastedUntilHealed(all *analysis.Outages, margin analysis.MS) bool {
	return e.LastedUntil(e.Healed(), all.List, all.Threshold+all.Resolution+number.Millis(e.Trial.Facts.Deadline), margin)
}

// Healed returns when healing began, or the end of the trial if that came first.
func (e *Episode) Healed() analysis.MS {
	end := number.Millis(e.Trial.Facts.Duration)
	if e.HealFrom < e.Start { // it was not healed
		return end
	}
	return min(e.HealFrom, end)
}

// NeverRecovered reports whether reads or writes were down for as long as the fault lasted, planned or not.
func (e *Episode) NeverRecovered() bool {
	isDown := func(st Stream) bool { return st.downUntilHealed(e) }
	return e.Persists && slices.ContainsFunc([]Stream{AllProbes, ReadProbes, WriteProbes, RoutedRequests}, isDown)
}

// DownAtEnd reports whether the service was still down when the episode ended, although the fault had been healed.
func (e *Episode) DownAtEnd() bool {
	stillDown := e.Outcome.Censored || e.OutApplication != nil && e.OutApplication.Censored
	return stillDown && e.HadOutage() && e.Healed() < e.Until
}

// HadOutage reports whether reads, writes or the application were down in the episode.
func (e *Episode) HadOutage() bool {
	return e.Out.Count+e.OutReads.Count+e.OutWrites.Count > 0 || e.OutApplication != nil && e.OutApplication.Count > 0
}
