package downtime

import (
	"slices"
	"time"

	"nines/analysis/internal/number"
	"nines/analysis/internal/record"
	"nines/bench"
	"nines/results"
	"nines/results/measure/faultexpr"
)

// An Operation is planned maintenance within an [Episode], such as a rolling restart. Its cost is the sum over
// its steps.
type Operation struct {
	Fault  string          `json:"fault"`
	Nodes  []string        `json:"nodes"` // the nodes that it was meant to cover
	Status OperationStatus `json:"status"`
	// StoppedAt is the number, from 1, of the step in which it or its measurement stopped, or 0 if it finished.
	StoppedAt int    `json:"stopped_at,omitempty"`
	Reason    string `json:"reason,omitempty"` // why it stopped; further lines may quote a node's log

	Duration number.MS `json:"duration_ms"`
	// Redundancy is the time until the cluster had all its members again. It is NaN unless a node was replaced.
	Redundancy number.MS `json:"full_redundancy_ms"`
	Changes    *int      `json:"leader_changes"` // nil without leader events
	OperationCost

	Steps []OperationStep `json:"steps"`
}

// An OperationStatus says whether an [Operation] finished.
type OperationStatus string

// The statuses. The results of an operation that has any but the first are lower bounds.
const (
	OperationFinished   OperationStatus = "finished"
	OperationFailed     OperationStatus = "failed"     // the system did not do its part, as when a node exits
	OperationExpired    OperationStatus = "expired"    // the fault's time ran out
	OperationAborted    OperationStatus = "aborted"    // nines could not act
	OperationUnmeasured OperationStatus = "unmeasured" // it ran past the measured period
)

// An OperationStep is one action of an [Operation].
type OperationStep struct {
	Action    string    `json:"action"`
	Nodes     []string  `json:"nodes"`
	Leader    bool      `json:"leader,omitempty"` // one of the nodes was a leader when the step began
	Detail    string    `json:"detail,omitempty"`
	Triggered string    `json:"triggered,omitempty"` // the fault that was injected when the step began
	Start     number.MS `json:"start_ms"`            // since the base instant
	Duration  number.MS `json:"duration_ms"`
	OperationCost
}

// An OperationCost is the part of an episode's downtime and failed requests that is charged to some steps.
type OperationCost struct {
	Downtime number.MS `json:"write_downtime_ms"` // of the episode's worst shard; NaN without probes
	// OtherShards is the highest write downtime of any other shard.
	OtherShards    number.MS `json:"other_shards_ms,omitempty"`
	FailedRequests int       `json:"failed_requests"`
}

// Unfinished returns the episode's operation that did not finish, or nil. It prefers one that failed.
func (e *Episode) Unfinished() (found *Operation) {
	for i := range e.Operations {
		switch o := &e.Operations[i]; {
		case o.Status == OperationFailed:
			return o
		case o.Status != OperationFinished && found == nil:
			found = o
		}
	}
	return found
}

// Partial reports whether the episode covers only part of an operation, because that did not finish, or because
// the next fault began first. Its downtime and its counts are then lower bounds.
func (e *Episode) Partial() bool {
	outlasts := func(o Operation) bool { return len(o.Steps) > 0 && o.Steps[0].Start+o.Duration > e.Until }
	return e.Unfinished() != nil || slices.ContainsFunc(e.Operations, outlasts)
}

// operations returns the operations of a fault, without their costs.
func (t *trial) operations(f *bench.Interval) (all []Operation) {
	for i := range f.Operations {
		if len(f.Operations[i].Steps) > 0 {
			all = append(all, t.operation(f, &f.Operations[i]))
		}
	}
	return all
}

func (t *trial) operation(f *bench.Interval, op *bench.Operation) Operation {
	steps := op.Steps
	from, to := steps[0].Start, steps[len(steps)-1].End
	unknown := OperationCost{Downtime: number.NaN()}
	o := Operation{
		Fault:         op.Fault,
		Nodes:         op.Nodes,
		Reason:        op.Unfinished,
		Duration:      number.Millis(to - from),
		Redundancy:    untilFullRedundancy(op),
		Changes:       t.LeaderChanges(from, t.nextOperation(f, from)),
		OperationCost: unknown,
	}
	o.Status, o.StoppedAt = t.statusOf(f, op)
	for i, s := range steps {
		step := OperationStep{
			Action:        s.Action,
			Nodes:         s.Nodes,
			Leader:        t.includesLeader(s.Nodes, s.Start),
			Detail:        s.Detail,
			Start:         number.Millis(s.Start),
			Duration:      number.Millis(s.End - s.Start),
			OperationCost: unknown,
		}
		if fault := op.Triggered; fault != nil && fault.Step == i {
			step.Triggered = fault.Fault
		}
		o.Steps = append(o.Steps, step)
	}
	return o
}

// statusOf returns an operation's status, and the number of the step at which it stopped.
func (t *trial) statusOf(f *bench.Interval, o *bench.Operation) (status OperationStatus, step int) {
	late := slices.IndexFunc(o.Steps, func(s bench.OperationStep) bool { return s.End > t.End })
	switch {
	case record.SystemFailed(f, o):
		return OperationFailed, len(o.Steps)
	case o.Expired:
		return OperationExpired, len(o.Steps)
	case o.Unfinished != "":
		return OperationAborted, len(o.Steps)
	case late >= 0:
		return OperationUnmeasured, late + 1
	}
	return OperationFinished, 0
}

// nextOperation returns when the first later operation of a fault began, or else the end of its episode.
func (t *trial) nextOperation(f *bench.Interval, after time.Duration) time.Duration {
	next := t.End
	if i := slices.IndexFunc(t.Spans, func(s record.Span) bool { return s.Start == f.Start }); i >= 0 {
		next = t.Spans[i].Limit
	}
	for _, o := range f.Operations {
		if len(o.Steps) > 0 && o.Steps[0].Start > after {
			next = min(next, o.Steps[0].Start)
		}
	}
	return next
}

func (t *trial) includesLeader(nodes []string, at time.Duration) bool {
	return slices.ContainsFunc(t.Leaders, func(l *record.Leadership) bool { return slices.Contains(nodes, l.LeaderAt(at).Node) })
}

// untilFullRedundancy returns the time from the first change of the membership until the last step has ended, and
// a node that a triggered fault disabled is back. It is NaN if the operation replaced no node.
func untilFullRedundancy(o *bench.Operation) number.MS {
	first := slices.IndexFunc(o.Steps, func(s bench.OperationStep) bool {
		return s.Action == results.StepRemove || s.Action == results.StepJoin
	})
	if first < 0 {
		return number.NaN()
	}
	end := o.Steps[len(o.Steps)-1].End
	disables := func(c bench.FaultClass) bool { return c.Disables }
	if f := o.Triggered; f != nil && faultexpr.HasClass(f.Fault, disables) {
		end = max(end, f.End)
	}
	return number.Millis(end - o.Steps[first].Start)
}
