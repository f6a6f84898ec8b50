// Package verdict answers whether a system was still correct. It runs the consistency checkers that apply to a
// history, waives those of properties that the system does not guarantee, and explains each violation.
//
// With synchronous Patroni, a failover can undo a visible commit whose client gave up waiting. An isolation anomaly is
// therefore only an observation if the history is correct without the read-only transactions that saw such a commit.
package verdict

import (
	"slices"
	"time"

	"nines/analysis/internal/loss"
	"nines/analysis/internal/record"
	"nines/bench"
)

// Result is the outcome of the checks of one trial.
type Result struct {
	Verdict Verdict // the worst of Checks
	Checks  []Check
	Lost    []loss.Write // the acknowledged writes that the history shows to be lost
	Stale   *Stale
	Checked int // how many operations of a long trial were checked
}

// A trial holds its own copy of the record, because a check may replace the samples or the guarantees in a copy.
type trial struct {
	record.Trial
	messages    *loss.MessageHistory // nil unless the workload is messages
	events      *loss.EventHistory   // nil unless the workload is watchers
	causeOfLoss func(write *bench.Sample) *record.Span
	firstWrites map[record.LeaderTerm]time.Duration // see firstWritesOfLeaders
	beliefs     []bench.Sample                      // see [record.Trial.BeliefSamples]
	parts       *parts                              // all operations of a long trial; nil if Samples has them
}

func newTrial(recorded *loss.Fates) *trial {
	t := &trial{Trial: *recorded.Trial, messages: recorded.Messages, events: recorded.WatchEvents, causeOfLoss: recorded.Cause}
	t.beliefs = t.BeliefSamples()
	if t.events != nil || t.beliefs != nil || t.Kind().HasApplication() {
		t.Samples = slices.DeleteFunc(slices.Clone(t.Samples), func(s bench.Sample) bool { return !t.isOnKeys(&s) })
		for i := range t.Samples {
			if s := &t.Samples[i]; record.ThroughApplication(&t.Facts, s) {
				s.Node = bench.NoNode // a final read names the node of its session, but the application chooses
			}
		}
	}
	t.firstWrites = t.firstWritesOfLeaders()
	return t.withClockErrors()
}

// isOnKeys reports whether the checks of keys need a sample. They need none of the watchers, whose markers follow the
// final reads, none of the contenders' beliefs, and no request to an application that carried no key and value.
func (t *trial) isOnKeys(s *bench.Sample) bool {
	if record.ThroughApplication(&t.Facts, s) {
		return t.Facts.Application.Keyed
	}
	return s.Class != bench.Delivery && !bench.RecordsBelief(s)
}

// Of checks a trial.
func Of(recorded *loss.Fates) Result {
	t := newTrial(recorded)
	if file, long := t.File(); long {
		t.parts = newParts(file.Path, file.Operations, file.PartSize)
		t.parts.agents = t.Facts.Agents
		t.parts.isOnKeys = t.isOnKeys
		defer t.parts.close()
	}
	scratch := *t // the checks of a long trial replace its samples with a witness
	r := Result{Checks: scratch.checks()}
	r.Checked = t.checked()
	r.Lost = t.losses(r.Checks)
	r.Verdict = worst(r.Checks)
	r.Stale = t.stale()
	return r
}

// Checks returns only the checks of [Of], without the search for lost writes. The trial must not be thinned.
func Checks(recorded *loss.Fates) []Check {
	return newTrial(recorded).checks()
}

// checked returns how many operations of a long trial the checks have examined.
func (t *trial) checked() int {
	switch {
	case t.Thinned == nil:
		return 0
	case t.messages != nil && t.messages.Unreadable == nil:
		return int(t.Thinned.Operations)
	}
	return t.parts.checked + t.parts.others
}
