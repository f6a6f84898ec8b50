// Package unfinished defines how the requests count that have no result, because nines had no connection for them or
// canceled them. The live output of a watch and the analysis both use it.
//
// This package is an implementation detail of nines.
package unfinished

import (
	"cmp"
	"slices"
	"time"

	"nines/bench"
	"nines/results/measure/outage"
)

// Is reports whether a request to an existing cluster has no result. If the load is only probes, it has no schedule
// that must be kept, so a dropped one has none either.
func Is(s *bench.Sample, onlyProbes bool) bool {
	return s.Reason() == bench.ReasonCanceled || onlyProbes && s.Outcome == bench.Dropped
}

// ProbeOutcome returns what a probe of an existing cluster shows about it.
func ProbeOutcome(s *bench.Sample) outage.Outcome {
	switch {
	case s.Sent == bench.Never:
		return outage.Unsent
	case s.Outcome == bench.OK:
		return outage.Succeeded
	case s.Reason() == bench.ReasonCanceled:
		return outage.Canceled
	}
	return outage.Failed
}

// A Class says how a request without a result counts. The values are stored in files.
type Class string

// The classes.
const (
	Overdue  Class = "overdue"  // an error: its outage outlasted its timeout or the trial
	Inferred Class = "inferred" // in the estimate of the errors, but not in its lower bound
	Excused  Class = "excused"  // due in an outage: it lowers the success ratio, but is no error
	Omitted  Class = "omitted"  // left out of all counts
)

// Classes returns all classes.
func Classes() []Class { return []Class{Overdue, Inferred, Excused, Omitted} }

// A Request is a request of the workload, and how it counts.
type Request struct {
	Due      time.Duration `json:"due_ns"`
	Session  uint64        `json:"session"`
	Class    Class         `json:"class"`
	Doubtful bool          `json:"doubtful,omitempty"` // it is excused or omitted, but in the upper bound of the errors
}

// Requests are sorted by due time and session: see [Requests.Sort].
type Requests []Request

func byDueTime(a, b Request) int {
	return cmp.Or(cmp.Compare(a.Due, b.Due), cmp.Compare(a.Session, b.Session))
}

// Sort establishes the order that Find needs.
func (all Requests) Sort() { slices.SortStableFunc(all, byDueTime) }

// Find returns the entry of a sample, or the zero value if it has none.
func (all Requests) Find(s *bench.Sample) Request {
	i, found := slices.BinarySearchFunc(all, Request{Due: s.Due, Session: s.Session}, byDueTime)
	if !found || s.Class != bench.Main {
		return Request{}
	}
	return all[i]
}
