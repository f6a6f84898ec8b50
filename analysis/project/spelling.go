package project

import (
	"cmp"
	"slices"

	"nines/results/measure/faultexpr"
)

// respell renames each fault that no class matches as it is written, if a class matches what it did. So
// crash(n2) counts as crash(leader) in the episodes in which n2 was the leader.
func (s *System) respell(classes []Class) {
	known := map[string]string{}
	inRates := func(fault string) string {
		if _, ok := known[fault]; !ok {
			known[fault] = ratedSpelling(classes, fault)
		}
		return known[fault]
	}
	for _, episodes := range []*[]Episode{&s.Episodes, &s.Reads, &s.Writes, &s.excluded} {
		*episodes = slices.Clone(*episodes) // they are the caller's
		for i := range *episodes {
			e := &(*episodes)[i]
			name := inRates(e.Fault)
			if name == "" {
				injected, byRole := e.otherSpellings()
				name = cmp.Or(inRates(injected), inRates(byRole))
			}
			e.Fault = cmp.Or(name, e.Fault)
		}
	}
}

// otherSpellings returns what was injected, without annotations and choices, and the same with the roles that its
// targets stood for.
func (e *Episode) otherSpellings() (injected, byRole string) {
	var picked string
	var roles map[string]string
	if e.effect != nil {
		picked, roles = e.effect.Picked, e.effect.Roles
	}
	injected = faultexpr.Unannotated(faultexpr.Resolve(e.Fault, picked)).String()
	return injected, faultexpr.Retarget(injected, roles)
}

// ratedSpelling returns a spelling of the fault that a class matches, or "".
func ratedSpelling(classes []Class, fault string) string {
	if rated(classes, fault) {
		return fault
	}
	for _, c := range classes {
		for _, pattern := range c.Faults {
			switch normal := faultexpr.Normalize(fault, pattern); {
			case normal == faultexpr.Normalize(pattern, pattern):
				return pattern
			case matchesFault(pattern, normal) && faultexpr.SameKinds(pattern, normal): // a * must not swallow a further fault
				return normal
			}
		}
	}
	return ""
}
