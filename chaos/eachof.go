package chaos

import (
	"context"
)

const eachOfName = "each-of"

// An eachOf is two or more faults that a step cycles through, one per injection. See [Expand].
type eachOf []Fault

// nth returns the fault for the n-th injection of a step. Every fault occurs once before any repeats.
// The order within each round depends on the seed and is the same for every system.
func (e eachOf) nth(seed, step, n uint64) Fault {
	round := n / uint64(len(e))
	order := stream(mix(seed+2), step, round).Perm(len(e))
	return e[order[n%uint64(len(e))]]
}

// faultOf returns the fault for the n-th injection of a step.
func (s Step) faultOf(seed uint64, step, n int) Fault {
	if e, ok := s.Fault.(eachOf); ok {
		return e.nth(seed, uint64(step), uint64(n))
	}
	return s.Fault
}

func (e eachOf) String() string { return formatCall(eachOfName, e) }

// Needs returns the union of the faults' requirements. An injection of a fault that the cluster does not
// support is n/a.
func (e eachOf) Needs() Caps { return oneOf(e).Needs() }

// Inject injects one of the faults at random, as one-of does, because there is no cycle outside a
// schedule.
func (e eachOf) Inject(ctx context.Context, t Target) (Injected, error) {
	return oneOf(e).Inject(ctx, t)
}

// formatCall formats name(fault, fault, …).
func formatCall(name string, faults []Fault) string {
	return name + "(" + joinTexts(faults, ", ") + ")"
}
