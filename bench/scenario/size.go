package scenario

import (
	"errors"
	"fmt"
	"slices"
	"strings"
)

// sizing says which size the systems have whose own default size differs from that of a scenario. It matters only if
// Scenario.Nodes is the default, because any other value must have been stated.
type sizing int

const (
	sameSize   sizing = iota // there is no such system, or Nodes is not the default
	ownSize                  // nobody has stated a size
	statedSize               // the user has stated one
)

// SizeOf returns the cluster size of a system in this scenario. It is an implementation detail of nines.
func (s *Scenario) SizeOf(e *SystemEntry) int {
	existing := slices.ContainsFunc(s.Systems, func(y System) bool { return y.Settings["endpoints"] != "" })
	stated := s.sizing == statedSize || s.Nodes != defaultNodes
	if e.Nodes == 0 || e.Resizable && (existing || stated) {
		return s.Nodes
	}
	return e.Nodes
}

// completeSizes decides the scenario's sizing.
//
// Recorded scenarios of earlier releases have the field nodes whether it was stated or not. So a stated size is
// recorded in the nodes of each system concerned.
func (d *decoder) completeSizes(s *Scenario) {
	var concerned []*System
	for i := range s.Systems {
		y := &s.Systems[i]
		if e := d.cat.system(y.Name); e != nil && e.Resizable && s.SizeOf(e) != s.Nodes && y.takesPart(s.Nodes) {
			concerned = append(concerned, y)
		}
	}
	if concerned == nil {
		return
	}
	s.sizing = ownSize
	cellsDecide := slices.ContainsFunc(s.Matrix, func(a Axis) bool { return a.Path == "nodes" })
	inSystem := slices.ContainsFunc(concerned, func(y *System) bool { return y.Sizes != nil })
	if cellsDecide || !d.stated("nodes") && !inSystem {
		return
	}
	// Only a record may keep a size that its command line or the label of a cell contradicts.
	if d.ownSizes && (d.checked || !d.wasSet("nodes")) {
		for _, y := range concerned {
			s.Notes = append(s.Notes, fmt.Sprintf("%s runs on its default of %d nodes, and not on %d", y.Label, d.cat.system(y.Name).Nodes, s.Nodes))
		}
		return
	}
	s.sizing = statedSize
	for _, y := range concerned {
		if y.Sizes == nil {
			y.Sizes = []int{s.Nodes}
		}
	}
}

// parseAll parses a scenario with all its cells. Many files state the default size only because they were copied from
// a built-in or recorded scenario. If a system cannot have that size, such a file runs with a note.
func parseAll(from origin, cat Catalog, sets []Set) (*Scenario, error) {
	s, err := parseCells(from, cat, sets)
	if err == nil || from.builtin {
		return s, err
	}
	from.ownSizes = true
	s, stillInvalid := parseCells(from, cat, sets)
	if stillInvalid != nil {
		return nil, err
	}
	s.Notes = append(s.Notes, fmt.Sprintf("scenario field nodes: %d does not work, so remove it or set another size: %s", s.Nodes, firstProblem(err)))
	return s, nil
}

// firstProblem describes the first error without its position, and without the path of a system.
func firstProblem(err error) string {
	e, ok := errors.AsType[*Error](err)
	switch {
	case !ok:
		return err.Error()
	case e.Set != "":
		return e.Error()
	}
	if path, problem, ok := strings.Cut(e.Text, ": "); ok && strings.HasPrefix(path, "systems[") {
		return problem
	}
	return e.Text
}
