package resultdir

import (
	"math"

	"nines/analysis"
	"nines/analysis/project"
	"nines/analysis/project/rates"
)

// projectYears projects the yearly downtime for the run's report, with the built-in fault rates. It
// includes only systems that had some fault at two durations, and enough episodes for a standard error.
func projectYears(dir string, all []analysis.Summary) ([]*project.Projection, error) {
	table, err := rates.Builtin()
	if err != nil {
		return nil, err
	}
	var out []*project.Projection
	for _, s := range project.Collect([]project.Run{{Dir: dir, Summaries: all}}, project.SLOOutage) {
		if !hasTwoFaultDurations(s.Episodes) {
			continue
		}
		// One simulated year is enough, because the mean downtime does not depend on the simulation.
		p, err := project.Project(s, table, project.Options{SLO: 0.9999, Years: 1, Seed: 1})
		if err == nil { // omit systems that lack the data; nines project explains why
			out = append(out, p)
		}
	}
	return out, nil
}

// hasTwoFaultDurations reports whether some fault was injected with two different durations.
func hasTwoFaultDurations(episodes []project.Episode) bool {
	type lengths struct{ least, most float64 }
	of := map[string]lengths{}
	for _, e := range episodes {
		l, ok := of[e.Fault]
		if !ok {
			l = lengths{math.Inf(1), 0}
		}
		l.least, l.most = min(l.least, e.Duration), max(l.most, e.Duration)
		if of[e.Fault] = l; l.most > 1.25*l.least { // a difference above 25% is not just timing jitter
			return true
		}
	}
	return false
}
