package verdict

import (
	"fmt"

	"nines/analysis/internal/watches"
	"nines/bench"
	"nines/internal/humanize"
	"nines/results"
)

// The anomalies of a watch.
const (
	AnomalyReorderedEvent = "reordered event"
	AnomalyRepeatedEvent  = "repeated event"
	AnomalyMissedEvent    = "missed event"
	AnomalyUnwrittenEvent = "unwritten event"
)

// An eventGuarantee is one guarantee of watches, in the words of its check.
type eventGuarantee struct {
	name, anomaly string
	breaches      []watches.Breach
	holds         string                       // continues "N events of M watchers"
	explain       func(*watches.Breach) string // continues "the watcher on NODE got EVENT"
}

// eventCheckers returns one checker for each guarantee of watches. A server that loses writes reuses their revisions,
// so all of them depend on its durability.
func (t *trial) eventCheckers() (all []checker) {
	h := t.events
	ordered, complete := "were in the order of their revisions", "lacked no change, other than by a reported compaction"
	if t.Facts.Guarantees.Watches == results.LatestValue {
		ordered, complete = "never went back to an earlier value of a key", "lacked no key's latest value"
	}
	for _, g := range []eventGuarantee{
		{"events-ordered", AnomalyReorderedEvent, h.Reordered, ordered, t.explainReordered},
		{"events-unique", AnomalyRepeatedEvent, h.Repeated, "had no repetition", t.explainRepeated},
		{"events-complete", AnomalyMissedEvent, h.Missed, complete, t.explainMissed},
		{"events-written", AnomalyUnwrittenEvent, h.Unwritten, "had all been written", t.explainUnwritten},
	} {
		all = append(all, checker{g.name, func(registers) Check { return t.checkEvents(&g) }, t.lossWaiver()})
	}
	return all
}

func (t *trial) checkEvents(g *eventGuarantee) Check {
	h, level := t.events, t.Facts.Guarantees.Watches
	events := 0
	for _, w := range h.Watchers {
		events += w.Events
	}
	c := Check{Name: g.name, Verdict: VerdictOK}
	c.Why = fmt.Sprintf("%s of %s %s", humanize.Count(events, "event"), humanize.Count(len(h.Watchers), "watcher"), g.holds)
	var unfinished *watches.Watcher
	var silently bool
	if g.anomaly == AnomalyMissedEvent && h.Unreadable == nil {
		unfinished, silently = h.Unfinished()
	}
	switch {
	case h.Unreadable != nil:
		c.Verdict, c.Why = VerdictUnknown, "the history could not be read: "+h.Unreadable.Error()
	case level == results.UncheckedWatches:
		c.Verdict, c.Why = VerdictNA, "not claimed: --watches is none"
	case level == results.LatestValue && g.anomaly == AnomalyRepeatedEvent:
		c.Verdict, c.Why = VerdictNA, "not claimed: its watchers read the current value, which they may have read before"
	case len(g.breaches) > 0:
		t.addBreach(&c, g)
	case silently:
		c.Verdict = VerdictUnknown
		c.Why = fmt.Sprintf("the watcher on %s had no error at the end, but still lacked the last writes, whose events may be late or lost", t.NodeName(unfinished.Node))
	case events == 0:
		c.Verdict, c.Why = VerdictNA, "no event was delivered, so there was nothing to check"
	case unfinished != nil:
		c.Why += fmt.Sprintf(", up to the error after which the watcher on %s never resumed", t.NodeName(unfinished.Node))
	}
	return c
}

// addBreach describes the first breach of a guarantee.
func (t *trial) addBreach(c *Check, g *eventGuarantee) {
	b := &g.breaches[0]
	c.Verdict, c.Anomaly = VerdictIllegal, g.anomaly
	c.Why = fmt.Sprintf("at %s, the watcher on %s got %s, %s (%s in total)", t.formatInstant(b.Event.Done), t.NodeName(b.Event.Node),
		t.describeChange(b.Event.Revision(), b.Event.Key, b.Event.Result), g.explain(b), humanize.Count(len(g.breaches), g.anomaly))
	shown := *t
	shown.Samples = []bench.Sample{b.Other, b.Event}
	if b.Other.Kind == 0 {
		shown.Samples = shown.Samples[1:]
	}
	shown.addWitnesses(c, registers{ops: shown.Samples}, []int{0, 1}[:len(shown.Samples)])
}

func (t *trial) describeChange(revision bench.Revision, key, value uint64) string {
	return fmt.Sprintf("revision %d (%s = %s)", revision, t.names().Place(key), t.names().Value(value))
}

// describeWatch describes a sample of a watcher that can be a witness.
func (t *trial) describeWatch(s *bench.Sample) string {
	if s.Kind == bench.Watch {
		return fmt.Sprintf("watch the changes after revision %d", s.Through())
	}
	return "event of " + t.describeChange(s.Revision(), s.Key, s.Result)
}

func (t *trial) explainReordered(b *watches.Breach) string {
	return fmt.Sprintf("although it had had revision %d since %s", b.Revision, t.formatInstant(b.Other.Done))
}

func (t *trial) explainRepeated(b *watches.Breach) string {
	return "which it had already received at " + t.formatInstant(b.Other.Done)
}

func (t *trial) explainMissed(b *watches.Breach) string {
	return "but had missed " + t.describeChange(b.Revision, b.Other.Key, b.Other.Arg)
}

func (t *trial) explainUnwritten(b *watches.Breach) string {
	switch write := &b.Other; {
	case write.Kind == 0:
		return "whose write had been rejected or never sent"
	case write.Key != b.Event.Key:
		return "but that value was written to " + t.names().Place(write.Key)
	case write.Sent > b.Event.Done:
		return "which was written only afterwards"
	}
	return fmt.Sprintf("but that write has revision %d", b.Revision)
}
