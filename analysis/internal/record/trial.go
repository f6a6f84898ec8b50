// Package record holds what a trial recorded, indexed for the analysis: its faults and leaders ([Trial]), and the
// requests of its workload ([Load]). It reads those from files, and keeps only a sample of a long trial. It computes
// no metric.
//
// The other packages of the analysis must read the operations through [Ops], because Samples is empty for a long watch.
package record

import (
	"slices"
	"time"

	"nines/bench"
	"nines/results"
	"nines/results/measure/nodestate"
	"nines/results/measure/shard"
)

// A Trial is an [Input] with its faults and leaders in order.
type Trial struct {
	Input
	End    time.Duration // length of the measured period
	Spans  []Span        // injected faults, sorted by start; excludes n/a
	LeadIn LeadIn
	// Leaders has one entry for each shard of Facts.Shards, or one for all nodes of a system that is not sharded. It
	// is empty if each node is a shard.
	Leaders []*Leadership
	// States says in which state each node and link was at each moment.
	States *nodestate.Timeline

	stops []stop
}

// New indexes the faults and events of an input. It leaves the caller's data as it is.
func New(in Input) *Trial {
	in = markReadOnly(in)
	in.Faults = voidLateInjections(in.Faults, in.Facts.Duration)
	in.Faults = countFailedOperations(in.Faults)
	in.Events = mergeLateTerms(in.Events, in.Facts.Shards)
	t := &Trial{
		Input:  in,
		End:    in.Facts.Duration,
		Spans:  spans(in.Faults, in.Facts.Duration),
		LeadIn: in.leadIn(),
	}
	t.Leaders = t.leaderships()
	t.States = t.newTimeline()
	t.stops = t.blameStops()
	return t
}

// IsSmall reports whether the trial has so few operations that its analysis may spend memory to save time.
func (t *Trial) IsSmall() bool {
	const most = 600_000 // about 50 MB
	_, long := t.File()
	return !long && len(t.Samples) <= most
}

// SeveralClocks reports whether load agents took part, each with a clock of its own.
func (t *Trial) SeveralClocks() bool { return len(t.Facts.Agents) > 0 }

// Kind says what recorded the trial, and what follows from that.
func (t *Trial) Kind() results.TrialKind { return results.KindOf(&t.Facts) }

// wasAway reports whether the prober was suspended or had no network at that time.
func wasAway(f *results.Facts, at time.Duration) bool {
	return slices.ContainsFunc(f.Away, func(a results.Away) bool { return a.From <= at && at < a.To })
}

// ClientFailed reports whether the trial ended because its client failed, as when a driver hangs. Failed
// requests then say nothing about the system, so the trial has no downtime, availability or recovery
// metrics.
func (t *Trial) ClientFailed() bool {
	return t.Facts.FailureKind == results.ClientFailed || t.Facts.FailureKind == results.Unsupported
}

// ClosedLoop is the value of Facts.Arrivals for a closed loop.
const ClosedLoop = "closed"

// FinalReadsMayLag reports whether a write that a final read did not find may still exist on another node.
func (t *Trial) FinalReadsMayLag() bool {
	return t.Facts.MayLag && !t.Facts.Guarantees.Linearizable()
}

// IsProbe reports whether the operation measures outages.
func (t *Trial) IsProbe(s *bench.Sample) bool {
	return s.Class == t.Facts.ProbeClass()
}

// ThroughApplication reports whether an operation was a request to the user's application. The probes, and the final
// reads of their keys, go to the nodes.
func ThroughApplication(f *results.Facts, s *bench.Sample) bool {
	return f.Application != nil && s.Class != bench.Probe && s.Key < shard.ProbeKey(0)
}

// UsesTraffic reports whether a trial's outages are derived from its workload.
func UsesTraffic(f *results.Facts) bool {
	kind := results.KindOf(f)
	return kind.OutagesFromWorkload() && kind.HasTimes()
}

// BeliefSamples copies the samples that begin and end the contenders' beliefs. It is nil unless the trial is an election.
func (t *Trial) BeliefSamples() (all []bench.Sample) {
	if !t.Kind().ElectsHolder() {
		return nil
	}
	for s := range t.Each {
		if bench.RecordsBelief(s) {
			all = append(all, *s)
		}
	}
	return all
}

// IsRequest reports whether s was scheduled as a request, unlike what consumers and contenders do on their own.
func IsRequest(s *bench.Sample) bool { return s.Class != bench.Delivery && s.Class != bench.Contender }

// FoundValue reports whether s is a read or a compare-and-swap that returned the value of its key.
func FoundValue(s *bench.Sample) bool {
	return s.Outcome == bench.OK && (s.Kind == bench.Read || s.Kind == bench.CAS) && !bench.IsMismatch(s)
}

// MayHaveWritten reports whether s is a write or a compare-and-swap that took effect, or may have.
func MayHaveWritten(s *bench.Sample) bool {
	switch s.Outcome {
	case bench.OK:
		return s.Kind == bench.Write || s.Kind == bench.CAS && s.Result == s.Expect
	case bench.Unknown:
		return s.Kind == bench.Write || s.Kind == bench.CAS
	}
	return false
}

// AnsweredBy returns the name of the node that answered an operation.
func (t *Trial) AnsweredBy(s *bench.Sample) string { return t.NodeName(t.Facts.Wire.NodeOf(s)) }

// NodeName returns the name of the node in a sample.
func (t *Trial) NodeName(n uint16) string {
	if t.Facts.Routed {
		return routed
	}
	return bench.NodeName(t.Facts.Nodes, n)
}
