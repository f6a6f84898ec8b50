package metric

import (
	"math"

	"nines/analysis"
	"nines/analysis/internal/flaws"
	"nines/analysis/internal/redundancy"
	"nines/analysis/internal/speed"
	"nines/results"
)

// The metrics of the replicas that a fault set back.
const (
	FullRedundancy ID = "full_redundancy_ms"
	CatchUp        ID = "catch_up_ms"
	StateTransfers ID = "state_transfers"
	CatchUpP99     ID = "catch_up_latency_p99_ms"
)

func redundancyMetrics() []Metric {
	all := []Metric{
		{
			ID: FullRedundancy, Unit: Milliseconds, Label: "without full redundancy", Group: flaws.Duration,
			Definition: "time in which a replica that a fault set back could not acknowledge writes or was behind its leader; for a replacement, " +
				"from the removal of the node until its successor had caught up and was a full member",
			Episode: fullRedundancy,
		},
		{
			ID: CatchUp, Label: "catch up after healing", Unit: Milliseconds, Group: flaws.Duration,
			Definition: "the part of the time without full redundancy that came after the fault was healed; a fault that set no replica back has none",
			unaffected: func(e *Episode) bool { return e.Redundancy.Unaffected() },
			Episode:    ofRedundancy(catchUp),
		},
		{
			ID: StateTransfers, Unit: Count, Group: flaws.Record,
			Definition: "snapshots or full resynchronizations that the replicas received after one injection and before the load ended, including failed ones that the system reports",
			Episode:    ofRedundancy(stateTransfers),
		},
		{
			ID: CatchUpP99, Unit: Milliseconds, Group: flaws.P99, unaffected: caughtUpAtOnce,
			Definition: "99th percentile latency of the successful requests that were scheduled from healing until the last replica had caught up",
			Episode:    ofRedundancy(catchUpP99),
		},
	}
	for i := range all {
		all[i].Requires = Replicas
		all[i].Better = results.Less
		all[i].Missing = NotApplicable
	}
	return all
}

func ofRedundancy(read func(*redundancy.Episode) Sample) func(*Episode) Sample {
	return func(e *Episode) Sample {
		if e.Redundancy == nil {
			return None()
		}
		return read(e.Redundancy)
	}
}

// fullRedundancy prefers the steps of a replacement, because a position does not show whether a node votes yet.
func fullRedundancy(e *Episode) Sample {
	longest := None()
	for i := range e.Operations {
		if took := float64(e.Operations[i].Redundancy); !math.IsNaN(took) && !(took < longest.Estimate) {
			longest = Observed(took, e.Unfinished() != nil)
		}
	}
	if r := e.Redundancy; r != nil && !longest.Present() {
		return timeOutOfSync(r, r.Lacking, r.Unknown, r.Error)
	}
	return longest
}

func catchUp(r *redundancy.Episode) Sample {
	return timeOutOfSync(r, r.AfterHealing, r.UnknownAfterHealing, r.Resolution)
}

func timeOutOfSync(r *redundancy.Episode, ms, unknown, within analysis.MS) Sample {
	x := Observed(ms, r.Censored)
	if !x.Present() {
		return None()
	}
	if unknown > 0 { // the time is at least what was seen, and at most all that was not
		x.Censored = true
		x.Upper += float64(unknown)
	}
	if ms <= r.Resolution && !x.Censored { // the first reading already found the replicas in sync
		x = Of(0)
		x.Floor = float64(r.Resolution)
	}
	x.Resolution = float64(r.Resolution)
	x.Value = x.Widened(float64(within), float64(within))
	return x
}

func stateTransfers(r *redundancy.Episode) Sample {
	if r.Transfers == nil {
		return None()
	}
	return Of(*r.Transfers)
}

func catchUpP99(r *redundancy.Episode) Sample {
	const q = 0.99
	x := Latency(r.Latency, q)
	x.Weak = x.Present() && !speed.Supported(q, int(r.Latency.N))
	return x
}

func caughtUpAtOnce(e *Episode) bool {
	r := e.Redundancy
	return r.Unaffected() || r != nil && !r.Censored && r.AfterHealing+r.UnknownAfterHealing <= r.Tolerance
}

// GoodDuringCatchUp is like [FaultSuccessRatio], for the requests behind [CatchUpP99]. Only tables have it.
func GoodDuringCatchUp() Metric {
	m := FaultSuccessRatio.Metric()
	m.Definition = "fraction of the requests scheduled during the catch-up that succeeded within the deadline"
	m.Missing = NotApplicable
	m.Episode = ofRedundancy(func(r *redundancy.Episode) Sample {
		if r.Requests == nil || r.Requests.Due == 0 {
			return None()
		}
		return share(r.Requests.Good, r.Requests.Due)
	})
	return m.Summarized()
}
