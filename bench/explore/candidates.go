package explore

import (
	"slices"
	"time"

	"nines/chaos"
	"nines/results/measure/faultexpr"
)

// Each function here returns plans that are strictly smaller than the given one, the smallest first. They
// need not be valid.

// edited returns a copy of p after a change.
func edited(p Plan, change func(*Plan)) Plan {
	p = p.clone()
	change(&p)
	return p
}

// fewerFaults removes all faults, then each half, each quarter and so on (delta debugging). It then removes
// stages in the same way, repetitions, one of two simultaneous faults, and the fault that an operation triggers.
func fewerFaults(p Plan) (all []Plan) {
	for _, rest := range withoutParts(p.Faults) {
		all = append(all, edited(p, func(p *Plan) { p.Faults = rest }))
	}
	for i, f := range p.Faults {
		for _, rest := range withoutParts(f.Stages) {
			if len(rest) > 0 {
				all = append(all, edited(p, func(p *Plan) { p.Faults[i] = sequenceOf(f.At, rest) }))
			}
		}
		if f.Every > 0 {
			for at := f.At; at+f.end()-f.At <= p.Duration && at < f.At+4*f.Every; at += f.Every {
				all = append(all, edited(p, func(p *Plan) { p.Faults[i].At, p.Faults[i].Every = at, 0 }))
			}
		}
		for part := 0; part < len(f.Parts) && len(f.Parts) > 1; part++ {
			all = append(all, edited(p, func(p *Plan) { p.Faults[i].Parts = slices.Delete(slices.Clone(f.Parts), part, part+1) }))
		}
	}
	return all
}

// withoutParts returns a list without all items, without each half, without each quarter and so on.
func withoutParts[T any](items []T) (all [][]T) {
	n := len(items)
	for size := n; size > 0; size /= 2 {
		for from := (n - 1) / size * size; from >= 0; from -= size { // later faults are less often the cause
			all = append(all, slices.Delete(slices.Clone(items), from, min(n, from+size)))
		}
	}
	return all
}

// fewerOptions removes one option of an operation, or the position from its trigger, or leaves only the triggered fault.
// It keeps graceful, without
// which the nodes would lose power, and upgrade and rollback, because any graceful stop upgrades a node otherwise.
func fewerOptions(p Plan) (all []Plan) {
	for i, f := range p.Faults {
		if !f.isOperation() {
			continue
		}
		with := func(part int, text string) Plan {
			return edited(p, func(p *Plan) { p.Faults[i].Parts = slices.Replace(slices.Clone(f.Parts), part, part+1, text) })
		}
		operation, _ := faultexpr.Parse(f.Parts[0]).(faultexpr.Call)
		for j, arg := range operation.Args {
			if faultexpr.IsSetting(arg) || arg == "switchover" {
				simpler := operation
				simpler.Args = slices.Delete(slices.Clone(operation.Args), j, j+1)
				all = append(all, with(0, simpler.String()))
			}
		}
		trigger, ok := faultexpr.Parse(f.Parts[len(f.Parts)-1]).(faultexpr.At)
		if !ok {
			continue
		}
		all = append(all, edited(p, func(p *Plan) { p.Faults[i].Parts = []string{trigger.Fault.String()} }))
		if action, numbered := trigger.Step(); numbered {
			trigger.Point = action
			all = append(all, with(len(f.Parts)-1, trigger.String()))
		}
	}
	return all
}

// simplerSetup uses the smallest cluster, a constant load and default settings.
func (s *Space) simplerSetup(p Plan) (all []Plan) {
	if p.Nodes > s.sizes[0] {
		all = append(all, edited(p, func(p *Plan) { p.Nodes = s.sizes[0] }))
	}
	if len(p.Optional) > 1 {
		all = append(all, edited(p, func(p *Plan) { p.Optional = nil }))
	}
	for i := range p.Optional {
		all = append(all, edited(p, func(p *Plan) { p.Optional = slices.Delete(p.Optional, i, i+1) }))
	}
	if len(p.Phases) > 0 {
		all = append(all, edited(p, func(p *Plan) { p.Phases = nil }))
	}
	if p.Quiet > 0 {
		all = append(all, edited(p, func(p *Plan) { p.Quiet = 0 }))
	}
	return all
}

// shortest is the length below which trials and the time before their first fault are not cut.
const shortest = time.Second

// shorterTrial cuts the time after the last fault and before the first.
func shorterTrial(p Plan) (all []Plan) {
	needed := max(shortest, (p.lastEnd() + shortest - 1).Truncate(shortest))
	for _, d := range slices.Compact([]time.Duration{needed, max(needed, ((needed + p.Duration) / 2).Truncate(shortest))}) {
		if d < p.Duration {
			all = append(all, edited(p, func(p *Plan) { p.Duration = d }))
		}
	}
	first := p.Duration
	for _, f := range p.Faults {
		first = min(first, f.At)
	}
	if shift := first - shortest; len(p.Faults) > 0 && shift > 0 {
		all = append(all, edited(p, func(p *Plan) {
			for i := range p.Faults {
				p.Faults[i].At -= shift
			}
			for i := range p.Phases {
				p.Phases[i].At -= shift
			}
			p.Duration -= shift
			if p.Quiet > 0 {
				p.Quiet = max(time.Millisecond, p.Quiet-shift)
			}
		}))
	}
	return all
}

// divisors has a large step first, which saves trials.
var divisors = [...]int{8, 2}

// shorterFaults shortens each fault, except for operations and sequences, which need their time.
func shorterFaults(p Plan) (all []Plan) {
	const least = 100 * time.Millisecond
	for _, by := range divisors {
		for i, f := range p.Faults {
			if d := f.For / time.Duration(by); d >= least && !f.isOperation() && f.Stages == nil {
				all = append(all, edited(p, func(p *Plan) { p.Faults[i].For = chaos.RoundDuration(d) }))
			}
		}
	}
	return all
}

// lessLoad lowers the rates of the workload and the probes.
func lessLoad(p Plan) (all []Plan) {
	const least = 5 // requests per second; fewer make a history no easier to read
	for _, by := range divisors {
		if p.Rate/by >= least {
			all = append(all, edited(p, func(p *Plan) { p.Rate /= by }))
		}
	}
	if p.Probes >= 4 {
		all = append(all, edited(p, func(p *Plan) { p.Probes /= 2 }))
	}
	return all
}

// withFollowers names the node that each step's target follower stood for. Some faults need that word.
func (s *Space) withFollowers(p Plan, nodes map[int]string) Plan {
	return edited(p, func(p *Plan) {
		for step, node := range nodes {
			f := p.Faults[step]
			f.Parts = slices.Clone(f.Parts)
			f.Parts[0] = faultexpr.ReplaceFirst(f.Parts[0], "follower", faultexpr.Target(node))
			if f.Every == 0 && f.Stages == nil && s.valid(f, p) {
				p.Faults[step] = f
			}
		}
	})
}
