package loss

import (
	"cmp"
	"errors"
	"iter"
	"slices"
	"sort"
	"time"

	"nines/analysis/internal/number"
	"nines/analysis/internal/record"
	"nines/analysis/internal/speed"
	"nines/bench"
	"nines/results"
)

// Messages describes the deliveries of a trial or an episode. [Writes] counts the confirmed and the lost
// messages. For watchers, a message is a change, and each of them must receive it.
type Messages struct {
	Duplicated int `json:"duplicated"`       // deliveries of a message that had been delivered before
	Reordered  int `json:"reordered"`        // messages that a consumer received after a later one of the same publisher
	Unexpected int `json:"unexpected"`       // deliveries of a message that was rejected or never published
	Missed     int `json:"missed,omitempty"` // changes that a watcher was guaranteed to receive, and did not
	// EndToEnd is the time from when a publish was due until the first delivery. It is nil in an episode, and if
	// no consumer ran during the load.
	EndToEnd *speed.Quantiles `json:"end_to_end,omitempty"`
	// Backlog is the time from the end of an episode's delivery outage, or from the start of its fault if there
	// was none, until the last earlier message was delivered. A trial has the longest of its episodes.
	Backlog number.MS `json:"backlog_ms"`
}

// MessageHistory is the comparison of a trial's publishes with its deliveries.
type MessageHistory struct {
	deliveryResult
	Unreadable error           // the samples could not be read again
	NotDrained string          // why a missing message may still be in the broker, or empty
	lostAfter  map[uint64]bool // the lost messages that were confirmed after the start of the fault that lost them
	fates      []fate          // of the missing messages
}

// messageSamples returns all samples, with the deliveries in order. A long trial is read from its file, whose
// error is stored in failure.
func (t *Fates) messageSamples(failure *error) iter.Seq[*bench.Sample] {
	if file, long := t.File(); long {
		return func(yield func(*bench.Sample) bool) {
			stopped := errors.New("stopped")
			err := results.EachSamples(file.Path, func(group []bench.Sample) error {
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

// compareMessages sets Messages, unless the trial has another workload.
func (t *Fates) compareMessages() {
	if !t.Kind().UsesBroker() {
		return
	}
	h := &MessageHistory{lostAfter: make(map[uint64]bool)}
	t.Messages = h
	h.deliveryResult = checkDelivery(func(yield func(*bench.Sample) bool) {
		for s := range t.messageSamples(&h.Unreadable) {
			isWorkload := s.Class == bench.Main || s.Class == bench.Attempt
			if (!isWorkload || t.Facts.Application == nil) && !yield(s) { // an application publishes to its own queue, if at all
				return
			}
		}
	})
	slices.SortFunc(h.Missing, func(a, b bench.Sample) int { return cmp.Compare(a.Sent, b.Sent) })
	h.NotDrained = t.whyNotDrained()
	for i := range h.Missing {
		s := &h.Missing[i]
		f := fate{acknowledged: s.Done, end: unread, write: s}
		if h.NotDrained == "" {
			f.end, f.lostTo = missing, t.causeOf(s)
		}
		if f.lostAfterFault() {
			h.lostAfter[s.Arg] = true
		}
		h.fates = append(h.fates, f)
	}
}

// whyNotDrained says why a missing message may still be in the broker, or returns "".
func (t *Fates) whyNotDrained() string {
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

// messagesIn is [Fates.writesIn] for messages.
func (t *Fates) messagesIn(from, until time.Duration) *Writes {
	w := t.countFates(slices.Values(t.Messages.fates), from, until)
	for a := range t.Messages.Arrivals {
		if a.Confirmed && a.Due >= from && a.Due < until {
			w.Acknowledged++
		}
	}
	return w
}

// FirstCause returns the fault that lost the first missing message, or nil.
func (h *MessageHistory) FirstCause() *record.Span { return h.fates[0].lostTo.fault }

// Deliveries describes the deliveries of the whole trial, and of each fault in [record.Trial.MeasuredSpans].
// resumed returns the end of the last delivery outage in a fault's episode.
func (t *Fates) Deliveries(resumed func(record.Span) time.Duration) (all *Messages, byFault []Messages) {
	h := t.Messages
	all = &Messages{
		Duplicated: len(h.Duplicated),
		Reordered:  len(h.Reordered),
		Unexpected: len(h.Unexpected),
		Backlog:    number.NaN(),
	}
	byFault = t.anomaliesByFault()
	if t.Facts.Messages == nil || !t.Facts.Messages.Consumed {
		return all, byFault
	}
	all.EndToEnd = t.endToEnd()
	for k, backlog := range t.backlogs(resumed) {
		byFault[k].Backlog = backlog
		if backlog >= 0 && !(all.Backlog > backlog) { // either may be NaN
			all.Backlog = backlog
		}
	}
	return all, byFault
}

// episodeAt returns the index of the latest fault before a time. The first also gets what precedes it.
func episodeAt(faults []record.Span, at time.Duration) int {
	next := sort.Search(len(faults), func(k int) bool { return faults[k].Start > at })
	return max(0, next-1)
}

func (t *Fates) anomaliesByFault() []Messages {
	faults := t.MeasuredSpans()
	if len(faults) == 0 {
		return nil
	}
	byFault := slices.Repeat([]Messages{{Backlog: number.NaN()}}, len(faults))
	for _, at := range t.Messages.Duplicated {
		byFault[episodeAt(faults, at)].Duplicated++
	}
	for _, at := range t.Messages.Reordered {
		byFault[episodeAt(faults, at)].Reordered++
	}
	for i := range t.Messages.Unexpected {
		byFault[episodeAt(faults, t.Messages.Unexpected[i].Done)].Unexpected++
	}
	return byFault
}

func (t *Fates) endToEnd() *speed.Quantiles {
	latencies := make([]time.Duration, 0, t.Messages.Delivered)
	for a := range t.Messages.Arrivals {
		if a.Due >= t.LeadIn.End && a.Due < t.End {
			latencies = append(latencies, a.Latency)
		}
	}
	q := speed.QuantilesOf(latencies)
	q.Curve = nil
	return &q
}

// backlogs returns [Messages].Backlog for each fault. It is NaN if delivery never resumed.
func (t *Fates) backlogs(resumed func(record.Span) time.Duration) []number.MS {
	faults := t.MeasuredSpans()
	if len(faults) == 0 {
		return nil
	}
	backlogs := make([]number.MS, len(faults))
	since := make([]time.Duration, len(faults))
	for k, f := range faults {
		since[k] = resumed(f)
		if since[k] == bench.Never {
			backlogs[k] = number.NaN()
		}
	}
	for a := range t.Messages.Arrivals {
		k := episodeAt(faults, a.Due+beforeFault)
		delivered := a.Due + a.Latency
		if a.Due < since[k] && delivered > since[k] {
			backlogs[k] = max(backlogs[k], number.Millis(delivered-since[k]))
		}
	}
	return backlogs
}
