package record

import (
	"cmp"
	"slices"
	"sort"
	"time"

	"nines/bench"
)

// A Span is one injected fault, with missing times filled in.
type Span struct {
	bench.Interval
	Index int           // in Input.Faults
	Limit time.Duration // start of the next fault, or the end of the measured period
}

// spans returns the injected faults. A fault that was not healed lasts until the end. Imported histories
// mark that with [bench.Never].
func spans(faults []bench.Interval, end time.Duration) []Span {
	var out []Span
	for i, f := range faults {
		if f.NA != "" {
			continue
		}
		if f.HealFrom < f.Start || f.HealFrom == bench.Never {
			f.HealFrom = max(f.Start, end)
		}
		if f.End < f.HealFrom || f.End == bench.Never {
			f.End = max(f.HealFrom, end)
		}
		out = append(out, Span{Interval: f, Index: i, Limit: end})
	}
	slices.SortStableFunc(out, func(a, b Span) int { return cmp.Compare(a.Start, b.Start) })
	for i := range out {
		for _, later := range out[i+1:] {
			if later.Start > out[i].Start {
				out[i].Limit = min(later.Begins(), end)
				break
			}
		}
	}
	return out
}

// HealthyUntil returns the start of the first fault, or the end of the measured period if there was
// none.
func (t *Trial) HealthyUntil() time.Duration {
	if len(t.Spans) == 0 {
		return t.End
	}
	return min(max(0, t.Spans[0].Begins()), t.End)
}

// Begins returns the start of the fault or, if other faults prepared the cluster for it, the start of
// the first of those.
func (f Span) Begins() time.Duration {
	if f.Staged > 0 {
		return f.Staged
	}
	return f.Start
}

// Overlapped reports whether another fault was active when f started.
func (t *Trial) Overlapped(f Span) bool {
	return slices.ContainsFunc(t.Spans, func(o Span) bool { return o.Index != f.Index && o.Start <= f.Start && o.End > f.Start })
}

// ManyFaults is the largest number of faults that are reported individually.
const ManyFaults = 20

// LatestFault returns the last fault that began before an operation ended, or nil.
func (t *Trial) LatestFault(s *bench.Sample) (latest *Span) {
	for i := range t.Spans {
		if f := &t.Spans[i]; f.Start <= s.Sent || s.Outcome == bench.OK && f.Start <= s.Done {
			latest = f
		}
	}
	return latest
}

// MeasuredSpans returns the faults that started before the end of the measured period. They are a prefix of Spans.
func (t *Trial) MeasuredSpans() []Span {
	n := sort.Search(len(t.Spans), func(k int) bool { return t.Spans[k].Start >= t.End })
	return t.Spans[:n]
}

// InterruptedDuring reports whether the user ended the trial before a fault had shown its full effect.
func (t *Trial) InterruptedDuring(f Span) bool {
	return t.Facts.Interrupted != nil && f.HealFrom >= t.End
}

// InjectedTooLate reports whether a scheduled fault began only after the measured period. That can happen because
// an injection waits for a leader, and for the healing of earlier faults.
func InjectedTooLate(f *bench.Interval, end time.Duration) bool {
	scheduled := f.For > 0 // unlike an annotation
	return scheduled && f.Start >= end
}

// voidLateInjections returns the faults, with those that no request or probe could meet marked as ineffective.
func voidLateInjections(faults []bench.Interval, end time.Duration) []bench.Interval {
	faults = slices.Clone(faults)
	for i := range faults {
		if InjectedTooLate(&faults[i], end) {
			faults[i].Evidence = ""
		}
	}
	return faults
}
