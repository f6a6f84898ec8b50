package view

import (
	"slices"

	"nines/analysis"
	"nines/results"
)

// A Sweep has the matrix cells of one system that differ only in one setting.
type Sweep struct {
	Name  string    // the system's label without that setting
	Cells []*System // in the order of the run
}

// sweeps groups the included cells by their label without some axes.
func (r *Run) sweeps(include func(*System) bool, axes ...string) (all []Sweep) {
	for _, s := range r.Cells {
		if !include(s) {
			continue
		}
		name := analysis.LabelWithout(s.Facts(), axes...)
		at := slices.IndexFunc(all, func(w Sweep) bool { return w.Name == name })
		if at < 0 {
			at = len(all)
			all = append(all, Sweep{Name: name})
		}
		all[at].Cells = append(all[at].Cells, s)
	}
	return all
}

// Trials returns the trials of all cells.
func (w Sweep) Trials() (all []*analysis.Summary) {
	for _, s := range w.Cells {
		all = append(all, s.Trials...)
	}
	return all
}

// Setting returns a trial's value on the first of some matrix axes that it has, or "".
func Setting(f *results.Facts, axes ...string) string {
	for _, v := range f.Variant {
		if slices.Contains(axes, v.Name) {
			return v.Value
		}
	}
	return ""
}
