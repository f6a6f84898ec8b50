package analysis

import (
	"cmp"
	"errors"
	"fmt"
	"iter"
	"slices"
	"sort"
	"time"

	"nines/analysis/internal/delivery"
	"nines/bench"
	"nines/internal/base/humanize"
	"nines/results"
)

// In the workload messages, a write is a publish, and a read is a probe of delivery. Downtime, and the
// attribution of losses to faults, therefore need no code of their own.

// The anomalies of a broker.
const (
	AnomalyLostMessage       = "lost message"
	AnomalyUnexpectedMessage = "unexpected message"
)

// Messages describes the deliveries of a trial or an episode. [Writes] counts the confirmed and the lost
// messages.
type Messages struct {
	Duplicated int `json:"duplicated"` // deliveries of a message that had been delivered before
	Reordered  int `json:"reordered"`  // messages that a consumer received after a later one of the same publisher
	Unexpected int `json:"unexpected"` // deliveries of a message that was rejected or never published
	// EndToEnd is the time from when a publish was due until the first delivery. It is nil in an episode, and if
	// no consumer ran during the load.
	EndToEnd *Quantiles `json:"end_to_end,omitempty"`
	// Backlog is the time from the end of an episode's delivery outage, or from the start of its fault if there
	// was none, until the last earlier message was delivered. A trial has the longest of its episodes.
	Backlog MS `json:"backlog_ms"`
}

// messageHistory is the comparison of a trial's publishes with its deliveries.
type messageHistory struct {
	delivery.Result
	unreadable error           // the samples could not be read again
	lostAfter  map[uint64]bool // the lost messages that were confirmed after the start of the fault that lost them
	fates      []fate          // of the missing messages
}

// messageSamples returns all samples, with the deliveries in order. A long trial is read from its file, whose
// error is stored in failure.
func (t *trial) messageSamples(failure *error) iter.Seq[*bench.Sample] {
	if t.Thinned != nil {
		return func(yield func(*bench.Sample) bool) {
			stopped := errors.New("stopped")
			err := results.EachSamples(t.Thinned.record, func(group []bench.Sample) error {
				for i := range group {
					if !yield(&group[i]) {
						return stopped
					}
				}
				return nil
			})
			if !errors.Is(err, stopped) {
				*failure = cmp.Or(*failure, err)
			}
		}
	}
	all := make([]*bench.Sample, len(t.Samples))
	for i := range t.Samples {
		all[i] = &t.Samples[i]
	}
	slices.SortStableFunc(all, func(a, b *bench.Sample) int { return cmp.Compare(a.Done, b.Done) })
	return slices.Values(all)
}

// compareMessages returns nil for other workloads.
func (t *trial) compareMessages() *messageHistory {
	if !t.kind().UsesBroker() {
		return nil
	}
	h := &messageHistory{lostAfter: make(map[uint64]bool)}
	h.Result = delivery.Check(t.messageSamples(&h.unreadable))
	slices.SortFunc(h.Missing, func(a, b bench.Sample) int { return cmp.Compare(a.Sent, b.Sent) })
	drained := t.whyNotDrained() == ""
	for i := range h.Missing {
		s := &h.Missing[i]
		f := fate{acknowledged: s.Done, end: unread, write: s}
		if drained {
			f.end, f.lostTo = missing, t.faultThatLost(s)
		}
		if f.lostTo != nil && s.Done >= f.lostTo.Start {
			h.lostAfter[s.Arg] = true
		}
		h.fates = append(h.fates, f)
	}
	return h
}

// whyNotDrained says why a missing message may still be in the broker, or returns "".
func (t *trial) whyNotDrained() string {
	m := t.Facts.Messages
	switch down := slices.IndexFunc(t.Facts.Statuses, func(s results.Final) bool { return !s.Up }); {
	case m == nil:
		return "the queue was not drained"
	case !m.Drained:
		return "the drain did not complete: " + cmp.Or(m.DrainError, "it was interrupted")
	case down >= 0:
		return t.Facts.Statuses[down].Node + " was still down, and may hold them"
	}
	return ""
}

// messagesIn is [trial.writesIn] for messages.
func (t *trial) messagesIn(from, until time.Duration) *Writes {
	w := t.countFates(slices.Values(t.messages.fates), from, until)
	for a := range t.messages.Arrivals {
		if a.Confirmed && a.Due >= from && a.Due < until {
			w.Acknowledged++
		}
	}
	return w
}

func (t *trial) messageCheckers() []checker {
	of := func(name string, check func(*Check)) func(registers) Check {
		return func(registers) Check {
			c := Check{Name: name, Verdict: VerdictOK}
			if err := t.messages.unreadable; err != nil {
				c.Verdict, c.Why = VerdictUnknown, "the history could not be read: "+err.Error()
			} else {
				check(&c)
			}
			return c
		}
	}
	damage := ""
	if u := t.messages.Unexpected; len(u) > 0 {
		damage = t.integrityWaiver(&u[0])
	}
	return []checker{{"durable", of("durable", t.checkNoMessageLost), t.lossWaiver()}, {"integrity", of("integrity", t.checkNoMessageInvented), damage}}
}

func (t *trial) checkNoMessageLost(c *Check) {
	h := t.messages
	lacking := fmt.Sprintf("%d of %s", len(h.Missing), humanize.Count(h.Confirmed, "confirmed message"))
	switch why := t.whyNotDrained(); {
	case h.Confirmed == 0:
		c.Verdict, c.Why = VerdictNA, "no message was confirmed, so none could be lost"
	case len(h.Missing) == 0:
		c.Why = "all " + humanize.Count(h.Confirmed, "confirmed message") + " were delivered"
	case why != "":
		c.Verdict, c.Why = VerdictUnknown, lacking+" had not been delivered, but "+why
	default:
		first := h.Missing[0]
		c.Verdict, c.Anomaly, c.Lost = VerdictIllegal, AnomalyLostMessage, len(h.Missing)
		c.Why = fmt.Sprintf("%s never arrived, although the broker was delivering new ones at the end; the first is %016x, which %s confirmed at %s s",
			lacking, first.Arg, t.node(first.Node), bench.Seconds(first.Done))
		t.addMessageWitness(c, first, fmt.Sprintf("publish %016x, which was confirmed and never delivered", first.Arg))
		if f := h.fates[0].lostTo; f != nil {
			c.Fault = t.faultDetail(f)
		}
	}
}

func (t *trial) checkNoMessageInvented(c *Check) {
	switch h := t.messages; {
	case len(h.Unexpected) > 0 && t.Facts.Messages == nil:
		c.Verdict, c.Why = VerdictUnknown, "the history ends early, and may lack the publishes of some delivered messages"
	case len(h.Unexpected) > 0:
		first := h.Unexpected[0]
		what := fmt.Sprintf("%016x, which had been rejected or never published", first.Result)
		if first.Result == bench.CorruptValue {
			what = "a message with damaged content"
		}
		c.Verdict, c.Anomaly = VerdictIllegal, AnomalyUnexpectedMessage
		c.Why = fmt.Sprintf("at %s s, %s delivered %s (%s in total)", bench.Seconds(first.Done), t.node(first.Node), what, humanize.Count(len(h.Unexpected), AnomalyUnexpectedMessage))
		t.addMessageWitness(c, first, "receive "+what)
	case h.Delivered == 0:
		c.Verdict, c.Why = VerdictNA, "no message was delivered, so there was nothing to check"
	default:
		c.Why = "all " + humanize.Count(h.Delivered, "delivered message") + " had been published"
	}
}

func (t *trial) addMessageWitness(c *Check, s bench.Sample, what string) {
	shown := *t
	shown.Samples = []bench.Sample{s}
	c.Witness = []Witness{shown.witness(0)}
	c.Witness[0].What = what
	shown.addContext(c, []int{0})
}

// addMessages describes the deliveries of the trial and of each episode.
func (t *trial) addMessages(s *Summary, p probeOutages) {
	h := t.messages
	consumed := t.Facts.Messages != nil && t.Facts.Messages.Consumed
	all := &Messages{Duplicated: len(h.Duplicated), Reordered: len(h.Reordered), Unexpected: len(h.Unexpected), Backlog: MS(nan)}
	s.Messages = all
	faults := t.faults[:sort.Search(len(t.faults), func(k int) bool { return t.faults[k].Start >= t.end })]
	// episodeAt returns the latest fault before a time. The first also gets what precedes it.
	episodeAt := func(at time.Duration) int {
		return max(0, sort.Search(len(faults), func(k int) bool { return faults[k].Start > at })-1)
	}
	episodes, resumed := make([]Messages, len(faults)), make([]time.Duration, len(faults))
	for k, f := range faults {
		s.Episodes[f.index].Messages = &episodes[k]
		if resumed[k] = deliveryResumed(p, f); !consumed || resumed[k] == bench.Never {
			episodes[k].Backlog = MS(nan)
		}
	}
	if len(faults) > 0 {
		for _, at := range h.Duplicated {
			episodes[episodeAt(at)].Duplicated++
		}
		for _, at := range h.Reordered {
			episodes[episodeAt(at)].Reordered++
		}
		for i := range h.Unexpected {
			episodes[episodeAt(h.Unexpected[i].Done)].Unexpected++
		}
	}
	if !consumed {
		return
	}
	latencies := make([]time.Duration, 0, h.Delivered)
	for a := range h.Arrivals {
		if a.Due >= 0 && a.Due < t.end {
			latencies = append(latencies, a.Latency)
		}
		if k, at := episodeAt(a.Due+beforeFault), a.Due+a.Latency; len(faults) > 0 && a.Due < resumed[k] && at > resumed[k] {
			episodes[k].Backlog = max(episodes[k].Backlog, ms(at-resumed[k]))
		}
	}
	q := quantiles(latencies)
	q.Curve, all.EndToEnd = nil, &q
	for i := range episodes {
		if b := episodes[i].Backlog; b >= 0 && !(all.Backlog > b) {
			all.Backlog = b
		}
	}
}

// deliveryResumed returns the end of the last delivery outage in a fault's episode, or the fault's start if
// there was none. It is [bench.Never] if that outage did not end.
func deliveryResumed(p probeOutages, f span) time.Duration {
	at, stream := f.Start, worstOf(p.reads)
	for _, o := range stream.gaps.List {
		if end := (o.Start + o.Length).duration(); end > f.Start && o.Start.duration() < f.limit {
			if at = end; o.Censored {
				return bench.Never
			}
		}
	}
	return at
}
