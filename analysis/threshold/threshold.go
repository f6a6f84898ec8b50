// Package threshold checks results against conditions such as "write_downtime < 5s" or
// "latency_p99 < baseline + 10%". docs/thresholds.md has the grammar and what it means.
//
// This package is an implementation detail of nines. Its API remains compatible.
package threshold

import (
	"fmt"
	"strings"
	"time"

	"nines/analysis"
	"nines/analysis/internal/criterion"
	"nines/results"
)

// A Threshold is a condition that results must meet. Only the Parse functions make a usable one.
type Threshold struct {
	text      string
	criterion criterion.Criterion
}

// Parse reads a threshold. It refuses one that is ambiguous, can never hold, or always holds.
func Parse(text string) (Threshold, error) {
	c, err := criterion.Parse(text, criterion.Threshold)
	return checked(text, c, err)
}

// ParseFailOn reads the argument of --fail-on, whose bound applies to the median. If outages is not
// nil, it also reads the forms that only a watch has, such as "longest gap 5s", which apply to what
// that function returns.
func ParseFailOn(text string, outages func(*analysis.Summary) (count int, longest, total time.Duration)) (Threshold, error) {
	c, err := criterion.Parse(text, criterion.Limit)
	if outages != nil && !criterion.HasOperator(text) {
		c, err = criterion.ParseWatch(text, outages)
	}
	return checked(text, c, err)
}

func checked(text string, c criterion.Criterion, err error) (Threshold, error) {
	if err == nil {
		err = c.CheckBound()
	}
	if err != nil {
		return Threshold{}, fmt.Errorf("%q: %w", text, err)
	}
	return Threshold{strings.Join(strings.Fields(text), " "), c}, nil
}

// String is the threshold as it was written.
func (t Threshold) String() string { return t.text }

// UsesBaseline reports whether the threshold compares with a baseline run.
func (t Threshold) UsesBaseline() bool { return t.criterion.Baseline }

// Pools reports whether the threshold applies to a median or a comparison, so that further trials could undo a breach.
func (t Threshold) Pools() bool { return !t.criterion.EverySample() }

// Inverse returns the threshold that was probably meant by one that states the bad case,
// such as "gap_max > 500ms". For any other threshold it returns "".
func (t Threshold) Inverse() string { return t.criterion.Inverse() }

// Warnings returns the likely mistakes in a threshold or, if failOn is set, in any form of --fail-on. They
// are those that its syntax accepts. Each continues a sentence that starts with the condition. trials may be nil.
func Warnings(text string, failOn bool, trials []PlannedTrial) []string {
	return criterion.Warnings(text, failOn, convert(trials))
}

// A PlannedTrial is what is known about a trial before it runs.
// If its Facts have an Adapter, they must also have Host, Virtual, Guarantees, Shards, Route and Txns.
type PlannedTrial struct {
	Facts      results.Facts // System, Variant, Duration, Probe, Once, Object, and Rate if it is constant
	Faults     []string      // as written in the schedule
	Injections int           // upper bound on the number of injections
	Marks      bool          // faults are named while the trial runs, as in a watch
	ReadOnly   bool          // the trial's probes only read
	NoReads    bool          // the workload has no reads outside transactions
	NoWrites   bool          // the workload has no writes outside transactions
}

// ErrNoMatch is wrapped by the error of [Threshold.Check] if the threshold selects a system, a fault
// or a matrix value that no trial has.
var ErrNoMatch = criterion.ErrNoMatch

// Check returns an error if the planned trials cannot pass the threshold.
func (t Threshold) Check(trials []PlannedTrial) error {
	return t.wrap(t.criterion.Check(convert(trials)))
}

// CheckBaseline returns an error if a baseline lacks what the planned trials are to be compared with.
func (t Threshold) CheckBaseline(trials []PlannedTrial, baseline []analysis.Summary) error {
	return t.wrap(t.criterion.CheckBaseline(convert(trials), criterion.Pointers(baseline)))
}

func (t Threshold) wrap(err error) error {
	if err != nil {
		return fmt.Errorf("%q: %w", t.text, err)
	}
	return nil
}

func convert(trials []PlannedTrial) (all []criterion.PlannedTrial) {
	for _, p := range trials {
		all = append(all, criterion.PlannedTrial(p))
	}
	return all
}

// A Result is how one system, or one pair of systems, did against a threshold.
type Result struct {
	Subject string // the system, with its matrix values and perhaps a fault
	Status  Status
	Detail  string // the measured value, or why there is none; its wording may change
	Safety  bool   // the metric measures wrong results, such as lost writes, and not speed or availability
}

// Status is the outcome of a threshold.
type Status int

// The possible values of [Status]. An inconclusive threshold does not count as passed.
const (
	Inconclusive = Status(criterion.Inconclusive)
	Pass         = Status(criterion.Pass)
	Fail         = Status(criterion.Fail)
)

// Evaluate returns at least one result. The baseline may be nil unless the threshold uses it.
func (t Threshold) Evaluate(trials, baseline []analysis.Summary) (all []Result) {
	for _, r := range t.criterion.Evaluate(criterion.Pointers(trials), criterion.Pointers(baseline)) {
		all = append(all, Result{r.Subject, Status(r.Status), r.Detail, t.criterion.Left.Metric.Safety})
	}
	return all
}
