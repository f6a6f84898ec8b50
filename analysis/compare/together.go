package compare

import (
	"cmp"
	"maps"
	"path/filepath"
	"slices"
	"strings"

	"nines/analysis"
	"nines/analysis/internal/view"
	"nines/internal/humanize"
	"nines/results"
)

// A Member is one of several runs that are shown side by side.
type Member struct {
	Run
	Name     string
	Differs  map[string]string // its conditions that some other run does not share
	Unranked []string          // the names of those that keep it from being ranked against that run
	Labels   []string          // those of its systems that do not have its name
	Peers    []string          // the runs that it is ranked with, including itself
}

// These scenario fields and sections do not keep runs from being ranked. Every other does, and so does a new one.
var (
	tunedFields    = []string{"nodes", "timing", "batch", "load.policy", "load.forward", "application"} // what users compare
	lengthFields   = []string{"duration", "warmup"}                                                     // no total is ranked
	unlistedFields = []string{"settle", "restart_invalid", "reported", "regression", "case"}            // they change no measurement
)

func within(fields []string, name string) bool {
	return slices.ContainsFunc(fields, func(f string) bool { return strings.HasPrefix(name+".", f+".") })
}

// Together returns the trials of separate runs as if they were those of one. A label that several runs have gets the
// name of its run, so that their trials are never pooled.
func Together(runs []Run) (members []Member, all []analysis.Summary) {
	hasLabel := map[string]int{}
	for i, name := range runNames(runs) {
		members = append(members, Member{Run: runs[i], Name: name, Differs: map[string]string{}})
		own := runs[i].Summaries()
		for _, s := range view.Group(view.Of(own).Trials, view.BaseName) {
			hasLabel[s.Name]++
		}
		all = append(all, own...)
	}
	faultsAffectSpeed := !view.Of(all).HasBaseline()
	next := all
	for i := range members {
		m := &members[i]
		tuned := m.compareWith(members, faultsAffectSpeed)
		for j := range m.Trials {
			s := &next[j]
			s.Source = analysis.Source{Dir: s.Dir(m.Dir), Peers: humanize.All(m.Peers), Tuned: tuned}
			s.Facts.Trial = m.Name + "/" + s.Facts.Trial
			if label := view.BaseName(&s.Facts); hasLabel[label] > 1 {
				s.Facts.System = m.Name + "/" + s.Facts.System
			} else if !slices.Contains(m.Labels, label) {
				m.Labels = append(m.Labels, label)
			}
		}
		next = next[len(m.Trials):]
	}
	return members, all
}

// compareWith sets what differs from the other members, and returns the values of the tuned fields that differ.
func (m *Member) compareWith(members []Member, faultsAffectSpeed bool) (tuned map[string]string) {
	tuned = map[string]string{}
	for _, other := range members {
		all := differences(m.conditions(&other.Run), other.conditions(&m.Run))
		if at := slices.IndexFunc(all, func(d difference) bool { return d.name == "kind" }); at >= 0 {
			all = all[at : at+1] // nearly everything else differs between a run, a watch and an import
		}
		ranked := true
		for _, d := range all {
			switch value := cmp.Or(strings.Join(d.a, ", "), "none"); {
			case within(unlistedFields, d.name):
			case within([]string{"machine", "application"}, d.name) && (d.a == nil || d.b == nil): // the time or the target differs
			case within(tunedFields, d.name):
				tuned[d.name] = value
			case within(lengthFields, d.name), d.name == "faults" && !faultsAffectSpeed: // each fault is ranked by itself
				m.Differs[d.name] = value
			default:
				m.Differs[d.name], m.Unranked, ranked = value, append(m.Unranked, d.name), false
			}
		}
		if ranked {
			m.Peers = append(m.Peers, other.Name)
		}
	}
	return tuned
}

// conditions returns the values that the trials of a run had for each condition, in the terms that another run has too.
func (r *Run) conditions(other *Run) (all settingList) {
	values := map[string][]string{}
	for i := range r.Trials {
		t := &r.Trials[i]
		f := &t.Summary.Facts
		kind := string(cmp.Or(f.Kind, results.RunKind))
		if t.Settings == nil && results.KindOf(f).HasScenario() {
			kind += " with an unknown scenario"
		}
		target := "the system"
		if f.Application != nil {
			target = "an application"
		}
		own := append(conditions(t, &other.Trials[0]), setting{"kind", []string{kind}}, setting{"target", []string{target}})
		if !f.Virtual && !results.KindOf(f).IsImported() { // other results do not depend on the machine
			own = append(own, setting{"machine", []string{cmp.Or(f.Machine, r.Manifest.Machine).Kind()}})
		}
		for _, s := range own {
			for _, v := range s.values {
				if !slices.Contains(values[s.name], v) && v != emptyList {
					values[s.name] = append(values[s.name], v)
				}
			}
		}
	}
	for _, name := range slices.Sorted(maps.Keys(values)) {
		all = append(all, setting{name, values[name]})
	}
	return all
}

// runNames returns the names of the directories if they tell the runs apart and fit in a label, and otherwise letters.
// A name that nines chose ends in a timestamp, and does not fit.
func runNames(runs []Run) (names []string) {
	for _, r := range runs {
		names = append(names, filepath.Base(r.Dir))
	}
	unfit := func(name string) bool { return !results.ValidLabel(name) || len(name) > len("-20060102-150405") }
	if slices.ContainsFunc(names, unfit) || len(slices.Compact(slices.Sorted(slices.Values(names)))) < len(names) {
		for i := range names {
			names[i] = strings.Repeat(string(rune('A'+i%26)), 1+i/26)
		}
	}
	return names
}
