package plot

import (
	"fmt"
	"slices"

	"nines/analysis"
	"nines/analysis/episodes"
	"nines/internal/humanize"
)

// A FaultClass is a class of faults with a display name.
type FaultClass struct {
	episodes.Class
	Name string // has only the detail needed to distinguish the classes of a run
}

// Classes returns the fault classes of a set, in order. A name includes the fault's length or the load
// only if that distinguishes it from another class, and always indicates virtual time.
func Classes(set episodes.Set) []FaultClass {
	var out []FaultClass
	for _, g := range set.Groups {
		c := g.Class()
		if !slices.ContainsFunc(out, func(f FaultClass) bool { return f.Class == c }) {
			out = append(out, FaultClass{Class: c})
		}
	}
	for i := range out {
		c := &out[i]
		short := episodes.Class{Fault: sanitize(c.Fault), Virtual: c.Virtual}
		for _, o := range out {
			if o.Fault == c.Fault && o.For != c.For {
				short.For = c.For
			}
			if o.Fault == c.Fault && o.Load() != c.Load() {
				short.Rate, short.OfKnee = c.Rate, c.OfKnee
			}
		}
		c.Name = short.String()
	}
	return out
}

// GroupSystem returns the System under which a group of episodes is drawn, with the trials that the
// episodes come from. If the given trials include none of those, as for a group from another run, the
// system's index determines its colour.
func GroupSystem(all []analysis.Summary, set episodes.Set, g *episodes.Group) System {
	names := groupNames(all, set)
	s := System{Name: groupName(set, g), Index: slices.Index(names, groupName(set, g))}
	type trial struct{ name, label string }
	observed := map[trial]bool{}
	for i := range g.Observations {
		observed[trial{g.Observations[i].Trial, g.Observations[i].Label}] = true
	}
	for i := range all {
		if t := &all[i]; observed[trial{t.Facts.Trial, t.Facts.System}] {
			s.Trials = append(s.Trials, t)
		}
	}
	if s.hue = s.Index; len(s.Trials) > 0 {
		s.hue = hueOf(all, s.Trials[0])
	}
	return s
}

// groupName returns the system's name, with its cluster size if the set has several sizes.
func groupName(set episodes.Set, g *episodes.Group) string {
	for _, o := range set.Groups {
		if o.System == g.System && o.Nodes != g.Nodes {
			return fmt.Sprintf("%s, %s", sanitize(g.System), humanize.Count(g.Nodes, "node"))
		}
	}
	return sanitize(g.System)
}

// groupNames returns the names of the groups, in the order of the run's systems.
func groupNames(all []analysis.Summary, set episodes.Set) []string {
	var names []string
	for _, s := range Systems(all) {
		found := false
		for i := range set.Groups {
			g := &set.Groups[i]
			if len(g.Observations) > 0 && g.Observations[0].Label == s.Name {
				found = true
				if name := groupName(set, g); !slices.Contains(names, name) {
					names = append(names, name)
				}
			}
		}
		if !found { // a system without episodes still occupies its index
			names = append(names, sanitize(s.Name))
		}
	}
	return names
}
