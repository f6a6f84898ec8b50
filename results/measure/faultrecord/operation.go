package faultrecord

import (
	"slices"

	"nines/bench"
	"nines/results"
)

// OfOperation divides the part that stands for a whole restart or replacement into the absences of its nodes. An
// operation that took no node away remains one part, without an effect.
func OfOperation(whole bench.FaultPart, o *bench.Operation) (parts []bench.FaultPart) {
	completed := o.Steps
	if o.Unfinished != "" && len(completed) > 0 {
		completed = completed[:len(completed)-1]
	}
	var taken []string
	for i, s := range o.Steps {
		for _, node := range s.Nodes {
			if !takesAway(s) || slices.Contains(taken, node) {
				continue
			}
			taken = append(taken, node)
			p := absence(whole, node, s, o.Steps, completed)
			if abandoned := i == len(completed); abandoned { // the node may have kept running
				p = p.Approximated()
			}
			parts = append(parts, p)
		}
	}
	if parts == nil {
		whole.Nodes, whole.Effect = o.Nodes, bench.EffectUnharmed
		return []bench.FaultPart{whole}
	}
	return parts
}

// takesAway reports whether a step can begin a node's absence. A join does if it replaces the node in one change.
func takesAway(s bench.OperationStep) bool {
	return s.Action == results.StepStop || s.Action == results.StepRemove || s.Action == results.StepJoin
}

// absence returns the part that begins with a step. A restarted node is back when it has caught up, or else when the
// fault has been healed. An empty node is back only when it has caught up and is a full member.
func absence(whole bench.FaultPart, node string, first bench.OperationStep, begun, completed []bench.OperationStep) bench.FaultPart {
	p := whole
	p.Nodes, p.Effect, p.From, p.Approximate = []string{node}, bench.EffectStopped, first.Start, false
	last := results.StepCatchUp
	if first.Action == results.StepRemove {
		last = results.StepPromote
	}
	if first.Action != results.StepStop {
		p.To, p.End = bench.Never, bench.Never
	}
	if s := stepOf(begun, results.StepStart, node); s != nil {
		p.To = s.Start
	}
	if s := stepOf(completed, results.StepJoin, node); s != nil {
		p.To = s.End
	}
	if s := stepOf(completed, last, node); s != nil {
		p.End = s.End
	}
	p.To = max(p.From, p.To) // a step may begin while the fault is being healed
	p.End = max(p.To, p.End)
	return p
}

// stepOf returns the last step with an action on a node, or nil.
func stepOf(steps []bench.OperationStep, action, node string) *bench.OperationStep {
	for i, s := range slices.Backward(steps) {
		if s.Action == action && slices.Contains(s.Nodes, node) {
			return &steps[i]
		}
	}
	return nil
}
