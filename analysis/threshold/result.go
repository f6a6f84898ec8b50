package threshold

import (
	"fmt"

	"nines/results"
)

// A Result is how one system, or one pair of systems, did against a threshold.
type Result struct {
	Threshold string // as it was written
	Subject   string // the system, with its matrix values and perhaps a fault
	Status    Status
	Certain   bool   // the whole confidence interval supports the status
	Detail    string // the measured value, or why there is none; its wording may change
	// Proved is 1 or -1 if a comparison was decided by a proven increase or decrease, where no change would have
	// given the opposite status. Otherwise it is 0.
	Proved float64

	Untested     bool // the system had no such fault, or nothing to be compared with
	Safety       bool // the metric measures wrong results, such as lost writes, and not speed or availability
	Pooled       bool // see [Threshold.Pools]
	UsesBaseline bool
}

// Status is the outcome of an evaluation.
type Status int

// The statuses. Inconclusive is not a pass.
const (
	Inconclusive Status = iota
	Pass
	Fail
)

func statusOf(holds bool) Status {
	if holds {
		return Pass
	}
	return Fail
}

func inconclusive(format string, args ...any) Result {
	return Result{Detail: fmt.Sprintf(format, args...)}
}

// named adds to some results what they need to know of their threshold.
func (c *Threshold) named(all []Result) []Result {
	for i := range all {
		r := &all[i]
		r.Threshold, r.Safety = c.text, c.Left.Metric.Safety
		r.Pooled, r.UsesBaseline = c.Pools(), c.Baseline
	}
	return all
}

// withhold makes a result inconclusive.
func (r *Result) withhold(why string) {
	r.Status, r.Certain = Inconclusive, false
	r.Proved = 0
	r.Detail += "; " + why
}

// Doubt allows for trials that are missing. No threshold passes without them, and one fails only if they could not
// undo the breach.
func (r *Result) Doubt(why string) {
	if r.Status == Pass || r.Status == Fail && r.Pooled {
		r.withhold(why)
	}
}

// Record returns the result as a results directory has it.
func (r *Result) Record() results.Threshold {
	return results.Threshold{Threshold: r.Threshold, Subject: r.Subject, Passed: r.Status == Pass, Failed: r.Status == Fail, Detail: r.Detail}
}

// ResultOf is the inverse of [Result.Record]. A recorded breach is final, whatever trials are lost later.
func ResultOf(t results.Threshold) Result {
	r := Result{Threshold: t.Threshold, Subject: t.Subject, Detail: t.Detail}
	if t.Passed || t.Failed {
		r.Status = statusOf(t.Passed)
	}
	return r
}
