package metric

import (
	"slices"

	"nines/analysis"
	"nines/analysis/internal/record"
	"nines/results"
)

// Summary lists the metrics that a summary leads with, in its order. A given run shows some of them.
func Summary() []ID {
	return []ID{
		Throughput, ErrorRate, LatencyP50, LatencyP99,
		BaselineThroughput, BaselineErrorRate, BaselineP50, BaselineP99,
		WriteAvailability, PublishAvailability, Availability, SuccessRatio,
		WriteDowntime, ApplicationDowntime, AddedDowntime, PublishDowntime, DeliveryDowntime, TotalDowntime,
		FaultSuccessRatio, FaultP99, FaultErrorRate, ErrorTime, Failovers, LostWrites, LostMessages,
		Commits, AbortRate, EndToEndP50, EndToEndP99, NeedlessHandovers, HolderOverlap,
		SilentlyBehind,
	}
}

// AlwaysCompared lists the metrics that a comparison tests by default, whatever the summary shows.
func AlwaysCompared() []ID {
	return []ID{Throughput, ResponseP50, ResponseP99, SuccessRatio, SLOOutage, CPUPerOp}
}

// Rank orders the metrics of the [Summary] as it does, and before all others.
func (id ID) Rank() int { return slices.Index(append(Summary(), id), id) }

// Benchmarked returns the metrics that bench.txt has, besides those that declare a unit for it.
func Benchmarked() []Metric {
	return Table(0).Metrics(
		Commits, AbortRate, TxnErrorRate,
		ErrorRate, LatencyP50, LatencyP95, LatencyP99, LatencyMax,
		BaselineThroughput, BaselineErrorRate, BaselineP50, BaselineP99, BaselineMax,
		WriteAvailability, PublishAvailability, Availability,
		WriteDowntime, ReadDowntime, ApplicationDowntime, AddedDowntime, PublishDowntime, DeliveryDowntime, PartialOutage,
		FaultSuccessRatio, FaultP99, FaultErrorRate, LostWrites, LostMessages, EndToEndP50, EndToEndP99,
		DuplicatedMessages, ReorderedMessages, UnexpectedMessages, BacklogTime,
		NewLeader, FirstWrite, ConnectDowntime, FailedRequests, OperationDuration, FullRedundancy,
		"read_latency_p50_ms", "read_latency_p99_ms", "write_latency_p50_ms", "write_latency_p99_ms",
		ModeledUtilization, Handovers, NeedlessHandovers, HolderOverlap,
		SilentlyBehind, MissedEvents, CatchUp, StateTransfers, CatchUpP99, ErrorTime, Failovers,
	)
}

// GoUnits are a metric's units in go test -bench, for scenarios without faults and with them. A benchmark does not
// report the metric if its unit is empty.
type GoUnits struct{ NoFaults, Faults string }

func (m Metric) benchmarked(units GoUnits) Metric {
	m.GoBench = units
	return m
}

// Summarized returns the metric as it is shown to those who did not ask for it by name. If it needs an open loop, a
// closed loop has no value, because it sends few requests during an outage. Nor has a log that omits its failures.
func (m Metric) Summarized() Metric {
	return m.unless(func(s *analysis.Summary) bool {
		closed := s.Facts.Arrivals == record.ClosedLoop && !results.KindOf(&s.Facts).IsImported()
		return m.NeedsOpenLoop && (closed || s.Facts.OmitsFailures())
	})
}

// ForThresholds returns the metric as a bound applies to it. If the periods that it describes certainly did not
// occur, a table has no value, but no request was affected.
func (m Metric) ForThresholds() Metric {
	if read := m.Episode; m.unaffected != nil {
		m.Episode = func(e *Episode) Sample {
			if m.unaffected(e) {
				return Of(0)
			}
			return read(e)
		}
	}
	if m.During == "" {
		return m
	}
	length := m.During.Metric()
	m.Trial = zeroWithout(m.Trial, length.Trial)
	m.Episode = zeroWithout(m.Episode, length.Episode)
	return m
}

func zeroWithout[T any](read, length func(T) Sample) func(T) Sample {
	return func(in T) Sample {
		if length(in).Upper == 0 {
			return Of(0)
		}
		return read(in)
	}
}
