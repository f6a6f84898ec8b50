package scenario

import (
	"slices"
	"strings"
)

// An IdleField is a field that has no effect on any trial.
type IdleField struct {
	Path string
	Text string // why it has no effect, and what would be right
}

// checkIdle refuses the idle fields whose values the user has chosen for this run. That leaves out a file's value which
// only the overrides make idle, as when they select one of its systems, and the regression tests that a search writes.
func (d *decoder) checkIdle(from origin) {
	s := from.whole
	if d.cat.Idle == nil || s.Regression != (Regression{}) {
		return
	}
	for _, f := range d.cat.Idle(s) {
		at := f.Path
		for _, a := range s.Matrix {
			if strings.HasPrefix(a.Path+".", f.Path+".") || strings.HasPrefix(f.Path, a.Path+".") {
				at = join("matrix", a.Path)
			}
		}
		if d.wasSet(at) || d.stated(at) && !worksInFile(from, d.cat, f.Path) {
			d.failf(at, "%s", f.Text)
		}
	}
}

// worksInFile reports whether a scenario is valid without overrides, and a field is not idle in it.
func worksInFile(from origin, cat Catalog, path string) bool {
	idle := cat.Idle
	from.whole, cat.Idle = nil, nil
	s, err := parseAll(from, cat, nil)
	return err == nil && !slices.ContainsFunc(idle(s), func(f IdleField) bool { return f.Path == path })
}
