package faultrecord

import (
	"slices"

	"nines/bench"
	"nines/results/measure/faultexpr"
)

// A derivation reads the text of a fault beside the lists of its record, which are in the order of that text.
type derivation struct {
	record     *bench.Interval
	calls      int               // in the whole fault
	targets    []bench.Target    // those of the calls that are yet to be read; nil once they do not fit the text
	operations []bench.Operation // likewise
	parts      []bench.FaultPart
}

// derive returns the parts of an injection that has no record of them.
func derive(v *bench.Interval) []bench.FaultPart {
	fault := faultexpr.Resolve(v.Fault, v.Picked)
	d := derivation{record: v, calls: len(faultexpr.Calls(fault)), targets: v.Targets, operations: v.Operations}
	frame := bench.FaultPart{From: v.Start, To: v.HealFrom, End: v.End}
	if frame.To < frame.From { // healing has not begun
		frame.To = bench.Never
	}
	if frame.End < frame.To {
		frame.End = bench.Never
	}
	// An injection that failed may have done any part of its work.
	frame.Approximate = v.Error != "" && len(v.Nodes) == 0
	d.read(fault, frame)
	if _, foreign := fault.(faultexpr.Opaque); foreign && len(d.parts) == 0 {
		frame.Nodes = v.Nodes
		d.parts = append(d.parts, frame)
	}
	d.addUnexplainedStops(frame)
	return d.parts
}

// read adds the parts of an expression. frame has their times and their origin.
func (d *derivation) read(e faultexpr.Expr, frame bench.FaultPart) {
	switch e := e.(type) {
	case faultexpr.Call:
		d.readCall(e, frame)
	case faultexpr.At:
		d.read(e.Fault, frame)
	case faultexpr.Together:
		d.readTogether(e, frame)
	case faultexpr.Sequence:
		d.readSequence(e, frame)
	case faultexpr.Choice, faultexpr.Opaque: // it is not known which of the calls were injected
		frame.Approximate, d.targets = true, nil
		for _, c := range faultexpr.Calls(e) {
			d.readCall(c, frame)
		}
	}
}

func (d *derivation) readTogether(terms faultexpr.Together, frame bench.FaultPart) {
	var operation *bench.Operation // the record of the previous term
	for _, term := range terms {
		if trigger, ok := term.(faultexpr.At); ok {
			d.readTrigger(trigger, operation, frame)
			continue
		}
		operation = d.operationOf(term)
		d.read(term, frame)
	}
}

// readSequence bounds each stage by the starts of its neighbors, which only the record of a long sequence has.
func (d *derivation) readSequence(stages faultexpr.Sequence, frame bench.FaultPart) {
	starts := d.record.Stages
	frame.Approximate = true
	for i, stage := range stages {
		own := frame
		if i > 0 && i <= len(starts) {
			own.From = starts[i-1].Start
		}
		if i+1 < len(starts) {
			own.To, own.End = starts[i+1].Start, starts[i+1].Start
		}
		d.read(stage.Fault, own)
	}
}

// readTrigger adds the fault that a step of an operation triggered. Its targets are not recorded.
func (d *derivation) readTrigger(trigger faultexpr.At, o *bench.Operation, frame bench.FaultPart) {
	if o != nil && o.Triggered == nil && d.record.Error == "" { // the operation did not get as far as that step
		return
	}
	calls := faultexpr.Calls(trigger)
	nodes := d.record.Nodes
	frame.Origin, frame.Approximate = bench.OriginTriggered, true
	if o != nil && o.Triggered != nil {
		t := o.Triggered
		nodes, frame.Approximate = t.Nodes, len(calls) > 1
		frame.From, frame.To, frame.End = t.Start, t.End, t.End
	}
	for _, c := range calls {
		d.add(partOf(c, nodes, frame))
	}
}

// operationOf returns the next recorded operation if it belongs to a call, or else nil.
func (d *derivation) operationOf(e faultexpr.Expr) *bench.Operation {
	if len(d.operations) == 0 {
		return nil
	}
	next := &d.operations[0]
	if faultexpr.Terms(faultexpr.Parse(next.Fault))[0].String() != e.String() {
		return nil
	}
	return next
}

func (d *derivation) readCall(c faultexpr.Call, frame bench.FaultPart) {
	nodes, known := d.nodesOf(c)
	p := partOf(c, nodes, frame)
	if o := d.operationOf(c); o != nil {
		d.operations = d.operations[1:]
		d.parts = append(d.parts, OfOperation(p, o)...)
		return
	}
	// Only the record knows that a node was really stopped, and not just called so by another tool.
	unconfirmed := p.Effect == bench.EffectStopped && len(without(nodes, d.record.Down)) > 0
	p.Approximate = p.Approximate || !known || unconfirmed
	d.add(p)
}

func partOf(c faultexpr.Call, nodes []string, frame bench.FaultPart) bench.FaultPart {
	frame.Kind, frame.Graceful, frame.Effect, frame.Nodes = c.InjectedKind(), c.Graceful(), c.Effect(), nodes
	if c.HitsHolder() {
		frame.Nodes, frame.ContenderEffect = nil, bench.EffectOnHolder(frame.Kind)
	}
	return frame
}

func (d *derivation) add(p bench.FaultPart) {
	if p.Approximate {
		p = p.Approximated()
	}
	d.parts = append(d.parts, p)
}

// nodesOf returns the nodes of the next call. If they are not known, it returns those of the whole fault.
func (d *derivation) nodesOf(c faultexpr.Call) (nodes []string, known bool) {
	if c.HitsHolder() {
		return nil, true
	}
	all := d.record.Nodes
	if d.calls == 1 {
		return union(nil, all), true
	}
	if nodes, ok := d.takeTargets(c); ok {
		// A system may act on another node than the selected one, as when it chooses its next leader itself.
		if len(nodes) > 0 && len(without(nodes, all)) == 0 && c.Kind != bench.KindTransferLeader {
			return nodes, true
		}
		return all, false
	}
	for _, t := range c.Targets {
		if !t.ListsNodes() {
			return all, false
		}
		nodes = union(nodes, t.Members())
	}
	impliesOthers := bench.FaultSignatureOf(c.Kind).Implied > 0
	if len(nodes) == 0 || impliesOthers || len(without(nodes, all)) > 0 {
		return all, false
	}
	return nodes, true
}

// takeTargets returns the nodes of the recorded targets that belong to the next call.
func (d *derivation) takeTargets(c faultexpr.Call) (nodes []string, ok bool) {
	written := slices.DeleteFunc(slices.Clone(c.Targets), faultexpr.Target.IsClients)
	n := len(written) + bench.FaultSignatureOf(c.Kind).Implied
	if n > len(d.targets) {
		d.targets = nil
		return nil, false
	}
	for _, t := range d.targets[:n] {
		nodes = union(nodes, t.Nodes)
	}
	d.targets = d.targets[n:]
	return nodes, true
}

// addUnexplainedStops adds the nodes that the record has as down, and that no part is known to have stopped.
func (d *derivation) addUnexplainedStops(frame bench.FaultPart) {
	nodes := d.record.Down
	for _, p := range d.parts {
		if p.Effect == bench.EffectStopped {
			nodes = without(nodes, p.Nodes)
		}
	}
	if len(nodes) > 0 {
		frame.Nodes, frame.Effect, frame.Approximate = nodes, bench.EffectStopped, false
		d.parts = append(d.parts, frame)
	}
}

func without(nodes, others []string) []string {
	return slices.DeleteFunc(slices.Clone(nodes), func(n string) bool { return slices.Contains(others, n) })
}
