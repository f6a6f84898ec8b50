package explore

import (
	"fmt"
	"slices"
	"strings"
	"time"

	"nines/analysis"
	"nines/bench"
	"nines/chaos"
	"nines/results"
)

// judgeOperations adds the symptoms of the operations that did not finish, and takes away those that the operations
// explain. steps is the result of [byStep].
func (o *Outcome) judgeOperations(in, steps *analysis.Input, timeout time.Duration) {
	for i := range in.Faults {
		f := &in.Faults[i]
		for j := range f.Operations {
			if op := &f.Operations[j]; op.Unfinished != "" && len(op.Steps) > 0 {
				o.judgeUnfinished(steps, f, op, timeout)
			}
		}
	}
}

func (o *Outcome) judgeUnfinished(steps *analysis.Input, f *bench.Interval, op *bench.Operation, timeout time.Duration) {
	last := op.Steps[len(op.Steps)-1]
	reason, _, _ := strings.Cut(op.Unfinished, "\n")
	why := fmt.Sprintf("%s stopped at step %d (%s %s): %s", op.Fault, len(op.Steps), last.Action, strings.Join(last.Nodes, " "), reason)
	// If nines gives up a change of membership, it leaves a node outside the cluster.
	outside := slices.Contains([]string{results.StepRemove, results.StepJoin, results.StepPromote}, last.Action)
	until := last.End
	if until >= f.HealFrom { // healing waits for the nodes too
		until = f.End
	}
	// A step that failed must have been undisturbed throughout, or for the timeout. One whose time ran out needs the
	// timeout, and if its node runs, the checks at the end of the trial decide instead.
	calm := calmBefore(steps, op, until)
	stuck := until-max(calm, last.Start) >= timeout
	failed := stuck && outside || !op.Expired && (stuck || calm <= last.Start)
	switch {
	case last.Action == results.StepSwitchover && until < f.HealFrom: // it stopped no node, like a failed transfer-leader
	case failed && f.Error == "" && !explainedByExit(steps, op):
		o.Symptoms = slices.Insert(o.Symptoms, 0, notHealed(why))
	case outside:
		o.drop(isLackOfProgress)
		o.inconclusive("a replacement did not finish, which may have left a node outside the cluster: " + why)
	}
}

func isUnfinished(f bench.Interval) bool {
	return slices.ContainsFunc(f.Operations, func(o bench.Operation) bool { return o.Unfinished != "" })
}

// calmBefore returns when the last fault ended that began before a time, apart from the operation itself.
func calmBefore(steps *analysis.Input, op *bench.Operation, at time.Duration) (since time.Duration) {
	for _, f := range steps.Faults {
		own := len(f.Operations) > 0 && &f.Operations[0] == op
		if !own && len(f.Nodes) > 0 && f.Start <= at {
			since = max(since, f.End)
		}
	}
	return since
}

// explainedByExit reports whether a node exited after an operation began, which [exit] judges, or whether a node of
// its last step had a disk fault, after which it may refuse to run.
func explainedByExit(steps *analysis.Input, op *bench.Operation) bool {
	last := op.Steps[len(op.Steps)-1]
	exited := func(e bench.Event) bool { return e.Kind == bench.EventFailed && e.At >= op.Steps[0].Start }
	damaged := func(f bench.Interval) bool {
		hit := slices.ContainsFunc(last.Nodes, func(n string) bool { return slices.Contains(f.Nodes, n) })
		return hit && f.Start <= last.End && rolesOf(&f)&chaos.RoleDisk != 0
	}
	return slices.ContainsFunc(steps.Events, exited) || slices.ContainsFunc(steps.Faults, damaged)
}

// excuseLostQuorum reclassifies what a system need not prevent if an operation and other faults together take
// away the quorum. After a restart, the data is still there, so the system must keep it and must recover.
func (o *Outcome) excuseLostQuorum(in, steps *analysis.Input) {
	if len(o.Symptoms) == 0 {
		return
	}
	disrupted := disruptionsOf(steps)
	for i := range in.Faults {
		f := &in.Faults[i]
		for j := range f.Operations {
			for _, a := range absences(f, &f.Operations[j]) {
				if disrupted.mayLackQuorum(a) {
					o.excuse(a)
				}
			}
		}
	}
}

func (o *Outcome) excuse(a absence) {
	for i := range o.Symptoms {
		switch s := &o.Symptoms[i]; {
		case s.Class == Allowed, s.Kind == crashKind, s.Kind == protocolKind:
		case a.wiped:
			s.allow(fmt.Sprintf("no quorum was available while %s was being replaced by an empty node", a.node))
		case s.Class == Threshold && !s.wrongResults:
			s.allow(fmt.Sprintf("no quorum was available during the maintenance of %s", a.node))
		}
	}
}

func (s *Symptom) allow(why string) { s.Class, s.Kind, s.Allowed = Allowed, "allowed-"+s.Kind, why }
