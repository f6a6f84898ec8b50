package scenario

import (
	"fmt"
	"slices"
	"time"

	"nines/chaos"
)

// parseScaled parses a scenario whose fault schedule is scaled down to a length, if it would not fit otherwise.
// The overrides apply after that. A length of 0 scales nothing.
func parseScaled(from origin, cat Catalog, sets []Set, length time.Duration) (*Scenario, error) {
	unscaled, err := parseAll(from, cat, sets)
	if length <= 0 {
		return unscaled, err
	}
	own, invalid := parseAll(from, cat, nil)
	if invalid != nil || !own.isScalable() {
		return unscaled, err
	}
	endsLate := slices.ContainsFunc(own.Faults, func(f chaos.Step) bool { return f.At+f.For > length })
	// A fault that waits for a failpoint needs more time, unless the overrides have made it fit.
	mayEndLate := err != nil && slices.ContainsFunc(own.Faults, func(f chaos.Step) bool { return f.Problems(length) != nil })
	if !endsLate && !mayEndLate {
		return unscaled, err
	}
	return parseAll(from, cat, append(own.scaledFaults(length), sets...))
}

// isScalable reports whether the scenario has neither a matrix nor repeated faults.
func (s *Scenario) isScalable() bool {
	repeats := slices.ContainsFunc(s.Faults, func(f chaos.Step) bool { return f.Every > 0 || f.Episodes > 0 })
	return !repeats && len(s.Matrix) == 0
}

// scaledFaults returns the overrides that scale the fault schedule to a length.
func (s *Scenario) scaledFaults(length time.Duration) (sets []Set) {
	scale := func(step int, field string, value time.Duration) {
		scaled := time.Duration(float64(value) * float64(length) / float64(s.Duration)).Round(time.Millisecond)
		sets = append(sets, Set{fmt.Sprintf("faults[%d].%s", step, field), scaled.String()})
	}
	for i, f := range s.Faults {
		scale(i, "at", f.At)
		scale(i, "for", f.For)
	}
	return sets
}
