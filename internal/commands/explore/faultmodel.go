package explore

import (
	"errors"
	"fmt"
	"slices"

	"nines/bench"
	"nines/chaos"
	"nines/internal/base/faultkind"
	"nines/internal/run/assembly"
	"nines/results"
)

// An omission is kinds of fault that the system supports, but that are outside its fault model.
type omission struct {
	kinds []string
	why   string
}

// chooseKinds selects the kinds of fault to inject.
func (s *Space) chooseKinds(x *assembly.Spec, host *assembly.Host) error {
	o, g := &s.options, x.Facts().Guarantees
	var known, supported []string
	for _, k := range chaos.Kinds() {
		if t := templateOf(k.Name); t != nil {
			known = append(known, k.Name)
			if x.Adapter.Caps.Lacks(k.Needs) == 0 && host.Supports(&k) && s.applies(t) {
				supported = append(supported, k.Name)
			}
		}
	}
	for _, name := range slices.Concat(o.Only, o.Include, o.Exclude) {
		switch {
		case !slices.Contains(known, name):
			return bench.UnknownName("kind of fault for a search", name, known)
		case !slices.Contains(supported, name) && !slices.Contains(o.Exclude, name):
			return fmt.Errorf("%s does not support the fault %s here; see: nines list faults %s", s.Label, name, name)
		}
	}
	for _, name := range supported {
		why := outsideModel(templateOf(name), g, x.Ready.Synchronous, o.Volatile)
		switch {
		case slices.Contains(o.Exclude, name):
		case slices.Contains(o.Only, name), slices.Contains(o.Include, name), o.Only == nil && why == "":
			s.Kinds = append(s.Kinds, name)
		case o.Only == nil:
			s.omit(name, why)
		}
	}
	if !slices.ContainsFunc(s.Kinds, func(name string) bool { return templateOf(name).Role&faultkind.Modifier == 0 }) {
		return errors.New("no kind of fault is left to inject: include one, or exclude fewer")
	}
	return nil
}

// applies reports whether the system's clusters have what a kind of fault acts on.
func (s *Space) applies(t *template) bool {
	switch {
	case t.name == failpoint && len(s.points) == 0:
		return false
	case t.name == readsOnly && s.shards != nil: // the key decides which node gets a write
		return false
	}
	return slices.Max(s.sizes) >= t.MinNodes
}

func (s *Space) omit(kind, why string) {
	i := slices.IndexFunc(s.omitted, func(o omission) bool { return o.why == why })
	if i < 0 {
		i, s.omitted = len(s.omitted), append(s.omitted, omission{why: why})
	}
	s.omitted[i].kinds = append(s.omitted[i].kinds, kind)
}

// outsideModel says why a system need not tolerate a kind of fault, or returns "".
func outsideModel(t *template, g results.Guarantees, synchronous, volatile bool) string {
	survives := g.Survives
	if survives == "" { // an in-process system
		survives = results.DurableOnPowerLoss
	}
	switch {
	case t.needs == results.DurableOnCorruption:
		return "files are corrupted only on request"
	case t.needs != "" && (volatile || !survives.Covers(results.DurableOnCrash)), t.Role&faultkind.Fsync != 0 && volatile:
		return "its nodes are not known to keep their state on disk"
	case t.needs != "" && !survives.Covers(t.needs):
		return "its settings do not guarantee that writes survive a power loss"
	case synchronous && t.Role&(faultkind.Process|faultkind.Modifier) == 0:
		return "it assumes that a node which does not respond in time has crashed"
	case g.Reads == "lease" && t.Role&faultkind.Clock != 0:
		return "its leases assume accurate clocks"
	}
	return ""
}
