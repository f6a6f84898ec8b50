package validity

import (
	"fmt"
	"slices"

	"nines/analysis/internal/flaws"
	"nines/analysis/internal/record"
	"nines/bench"
	"nines/results/measure/faultexpr"
)

// Validity checks of the fault injections.

// effective reports whether an injection had an observable effect, and ended as planned.
func effective(f *bench.Interval) bool { return f.Error == "" && f.Evidence != "" }

// harmless reports whether an injection that was not effective left the cluster as it was. A fault
// that could not be healed may have stayed active during later episodes.
func harmless(f *bench.Interval) bool {
	return f.Error == "" || len(f.Nodes) == 0 && f.End <= f.Injected
}

// checkInjections adds a check for each injection or, if there are many, for each step of the
// schedule. An injection without effect voids its own episode. It fails the trial only if most
// injections of its step had no effect, because then the trial did not test that step.
func (t *trial) checkInjections(c *checklist) {
	steps := map[int][]int{} // indices into t.Faults
	var all []int
	for i, f := range t.Faults {
		if f.NA == "" {
			all, steps[f.Step] = append(all, i), append(steps[f.Step], i)
		}
	}
	for _, i := range all {
		f := &t.Faults[i]
		peers := steps[f.Step]
		if len(peers) == 1 && f.Picked != "" { // a single randomly picked fault is not representative of its step
			peers = all
		}
		switch step := steps[f.Step]; {
		case len(all) <= record.ManyFaults:
			c.add(t.injections(fmt.Sprintf("fault %d %s", i+1, f.Fault), []int{i}, peers))
		case i != step[0]:
		case slices.ContainsFunc(step, func(j int) bool { return t.Faults[j].Fault != f.Fault }):
			c.add(t.injections(fmt.Sprintf("faults of step %d", f.Step+1), step, peers))
		default:
			c.add(t.injections("fault "+f.Fault, step, peers))
		}
	}
}

func (t *trial) ineffective(injections []int) []int {
	return slices.DeleteFunc(slices.Clone(injections), func(i int) bool { return effective(&t.Faults[i]) })
}

// injections checks the injections in own, which belong to one step. An ineffective one fails the trial
// only if most injections in peers were ineffective, or if it may have stayed active.
func (t *trial) injections(name string, own, peers []int) (Gate, scope) {
	void := t.ineffective(own)
	saw := fmt.Sprintf("%d of %d injections took effect.", len(own)-len(void), len(own))
	if len(void) == 0 {
		if len(own) == 1 && t.Faults[own[0]].Stages == nil { // each stage has its own evidence
			saw = "The fault took effect: " + fullStop(t.Faults[own[0]].Evidence)
		}
		return gate(name, true, saw, ""), nil
	}
	unhealed := slices.IndexFunc(void, func(i int) bool { return !harmless(&t.Faults[i]) })
	example := void[max(0, unhealed)]
	f := &t.Faults[example]
	what := fmt.Sprintf("Injection %d, %s, had no observable effect.", example+1, faultexpr.ShortName(f.Fault))
	remedy := "Check the fault's target, or let it last longer."
	switch {
	case f.Error != "":
		what = fmt.Sprintf("Injection %d, %s, failed: %s", example+1, faultexpr.ShortName(f.Fault), fullStop(f.Error))
	case record.InjectedTooLate(f, t.End):
		what = fmt.Sprintf("Injection %d, %s, was delayed until the load had ended.", example+1, faultexpr.ShortName(f.Fault))
		remedy = "An injection waits for its target and for earlier faults, so increase the duration."
	case faultexpr.HasKind(f.Fault, "disk-full"):
		remedy = "disk-full fails only the writes that need more space, and a server may allocate its files ahead. " +
			"Write more data (load.rate, workload.value_size), let the fault last longer, or use io-error, which fails every write."
	}
	if len(own) > 1 {
		what = saw + " " + what
	}
	if unhealed >= 0 {
		return gate(name, false, what, "The fault may have stayed active. Fix the cause of the error, and repeat the trial."), nil
	}
	missing := float64(len(t.ineffective(peers))) / float64(len(peers))
	g := gate(name, false, what, "Injections without effect are left out of the results. "+remedy)
	if missing <= 0.5 {
		g = warned(g)
	}
	return g, func(p *metricPeriod) []flaws.Impact {
		switch {
		case p.kind == wholeTrial: // the trial had fewer effective faults than the scenario specifies
			return flaws.Hiding(flaws.ByFraction(missing, append(append(flaws.WorkloadGroups(), flaws.OutageGroups()...), flaws.Record)...))
		case p.kind == duringEpisode && slices.Contains(void, p.episode):
			return flaws.Unbounded(flaws.All)
		}
		return nil
	}
}
