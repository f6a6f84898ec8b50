package project

import (
	"cmp"
	"slices"

	"nines/analysis/internal/record"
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
			if name == "" && e.effect != nil {
				injected := cmp.Or(e.effect.Picked, e.Fault)
				name = cmp.Or(inRates(injected), inRates(record.Retarget(injected, e.effect.Roles)))
			}
			e.Fault = cmp.Or(name, e.Fault)
		}
	}
}

// ratedSpelling returns a spelling of the fault that a class matches, or "".
func ratedSpelling(classes []Class, fault string) string {
	if rated(classes, fault) {
		return fault
	}
	for _, c := range classes {
		for _, pattern := range c.Faults {
			switch normal := record.Normalize(fault, pattern); {
			case normal == record.Normalize(pattern, pattern):
				return pattern
			case matches(pattern, normal) && record.SameKinds(pattern, normal): // a * must not swallow a further fault
				return normal
			}
		}
	}
	return ""
}
