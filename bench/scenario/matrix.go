package scenario

import (
	"fmt"
	"slices"
	"strings"

	yaml "go.yaml.in/yaml/v4"

	"nines/internal/tree"
)

// An Axis is a scenario field that a matrix varies, with its values.
type Axis struct {
	Path   string   // the field's path, in the syntax of [Set]
	Values []string // the field's values, each as YAML text
	// Tied is set if the axis varies together with the previous one. Both then have the same number of
	// values, which are paired by index.
	Tied bool
}

// Name returns the last part of the path, such as rate for load.rate.
func (a Axis) Name() string { return a.Path[strings.LastIndex(a.Path, ".")+1:] }

// A Cell is the scenario for one combination of axis values. A scenario without a matrix is its own
// single cell.
type Cell struct {
	Values    []string // one per axis
	*Scenario          // the cell's own scenario, which has no matrix
}

// maxCells limits the number of combinations.
const maxCells = 10_000

// matrix is the codec for a mapping from paths to lists of values.
func matrix(axes *[]Axis) codec {
	return codec{
		read: func(d *decoder, path string, n *yaml.Node) {
			if n.Kind != yaml.MappingNode {
				d.failf(path, "found a %s: want a mapping such as {nodes: [3, 5], load.rate: [1000, 4000]}", kindName(n))
				return
			}
			for i := 0; i+1 < len(n.Content); i += 2 {
				key, values := tree.Resolve(n.Content[i]), tree.Resolve(n.Content[i+1])
				if key.Value == together {
					*axes = append(*axes, d.together(key, values)...)
				} else if a, ok := d.axis(key, values); ok {
					*axes = append(*axes, a)
				}
			}
			d.checkAxes(*axes)
			d.anchorConfigFiles(*axes)
		},
		write: func() *yaml.Node {
			if len(*axes) == 0 {
				return nil
			}
			return writeMatrix(*axes)
		},
	}.describedAs("mapping", keywords{"type": []string{"object", "null"}})
}

// checkAxes reports duplicate axes and too many combinations.
func (d *decoder) checkAxes(axes []Axis) {
	cells := 1
	for i, a := range axes {
		if slices.ContainsFunc(axes[:i], func(b Axis) bool { return b.Path == a.Path }) {
			d.failf(join("matrix", a.Path), "is varied twice: list it once, either alone or under together")
		}
		if a.Tied {
			continue
		}
		if cells *= len(a.Values); cells > maxCells {
			d.failf("matrix", "more than %d combinations", maxCells)
			return
		}
	}
}

// maxTrials limits the trials of a run, all of which are listed in its manifest.
const maxTrials = 100_000

func (d *decoder) checkTrials(s *Scenario) {
	if !d.ok("repeat") || d.anyBad("matrix") {
		return
	}
	trials := s.Repeat * len(s.Systems)
	for _, g := range Groups(s.Matrix) {
		trials *= len(g[0].Values)
	}
	if trials > maxTrials {
		d.failf("repeat", "the run would have %d trials, but the limit is %d: want fewer repeats, systems or matrix values", trials, maxTrials)
	}
}

// axis reads one entry of a matrix: a field's path and the list of its values.
func (d *decoder) axis(key, list *yaml.Node) (Axis, bool) {
	a := Axis{Path: key.Value}
	at := join("matrix", a.Path)
	d.at[at] = key
	switch {
	case !d.mayVary(at, a.Path):
		return a, false
	case list.Kind != yaml.SequenceNode || len(list.Content) == 0:
		d.failf(at, "found a %s: want a list of values such as [3, 5]", kindName(list))
		return a, false
	}
	for _, n := range list.Content {
		text, err := inline(tree.Resolve(n))
		if err != nil {
			d.failf(at, "%w", err)
			return a, false
		}
		if slices.Contains(a.Values, text) {
			d.failf(at, "%s is listed twice", text)
			return a, false
		}
		a.Values = append(a.Values, text)
	}
	return a, true
}

// mayVary reports whether a matrix may vary the field. If not, it records an error at the path at.
func (d *decoder) mayVary(at, field string) bool {
	steps, err := splitPath(field)
	switch {
	case err != nil:
		d.failf(at, "%w", err)
	case field == "application" || field == "application.dir": // a cell could not tell where a relative directory starts
		d.failf(at, "cannot vary between the cells of a matrix: want a field such as application.command or application.env.NAME")
	case isFixed(steps):
		d.failf(at, "cannot vary between the cells of a matrix: want a field such as nodes or load.rate")
	default:
		return true
	}
	return false
}

func isFixed(steps []string) bool {
	isSetting := steps[0] == "systems" && len(steps) > 1
	namesFixed := func(f field) bool { return f.fixed && f.name == steps[0] }
	return !isSetting && slices.ContainsFunc(schema(new(Scenario), &Catalog{}).fields, namesFixed)
}

// matrixHint returns the end of the error for a list in place of one value, or "" if a matrix would not help.
func matrixHint(path string, n *yaml.Node) string {
	steps, err := splitPath(path)
	if err != nil || isFixed(steps) || n.Kind != yaml.SequenceNode || len(n.Content) < 2 {
		return ""
	}
	return fmt.Sprintf("; to compare several values, use matrix: {%q: [...]}", path)
}

// dropOverriddenAxes removes the axes whose field an override sets, because the user then wants that one
// value. An override of the matrix itself takes precedence over earlier overrides.
func (d *decoder) dropOverriddenAxes(axes []Axis, sets []Set) (left []Axis) {
	for i, s := range sets {
		if s.Path == "matrix" || strings.HasPrefix(s.Path, "matrix.") {
			return d.dropOverriddenAxes(axes, sets[i+1:])
		}
	}
	for _, g := range Groups(axes) {
		i := slices.IndexFunc(sets, func(s Set) bool {
			return slices.ContainsFunc(g, func(a Axis) bool { return s.overrides(a.Path) })
		})
		switch {
		case i < 0:
			left = append(left, g...)
		case len(g) > 1:
			d.failf(sets[i].Path, "the matrix varies it together with other fields: remove the matrix with --set matrix=, or set your own")
		}
	}
	return left
}

// overrides reports whether the override sets the field. Setting a fault also sets all of its fields.
func (s Set) overrides(path string) bool {
	rest, within := strings.CutPrefix(path, s.Path)
	return within && (rest == "" || strings.HasPrefix(s.Path, "faults") && (rest[0] == '.' || rest[0] == '['))
}

// expandMatrix creates the cells of an otherwise valid scenario. A cell whose faults no system supports
// is not an error, unless that is true of every cell.
func (s *Scenario) expandMatrix(from origin, cat Catalog, sets []Set) Errors {
	values := [][]string{nil}
	for _, g := range Groups(s.Matrix) {
		var next [][]string
		for _, v := range values {
			for i := range g[0].Values {
				next = append(next, append(slices.Clone(v), row(g, i)...))
			}
		}
		values = next
	}
	from.axes, from.variesT = len(s.Matrix), s.variesTiming()
	var errs, unsupported Errors
	worth := false // whether some cell has no faults, or a fault that a system supports
	for _, v := range values {
		own := append(slices.Clone(sets), Set{Path: "matrix"})
		for i, a := range s.Matrix {
			own = append(own, Set{a.Path, v[i]})
		}
		c, lacks, err := parse(from, cat, own)
		errs, unsupported = s.add(errs, err, v), s.add(unsupported, lacks, v)
		if err == nil {
			s.takeDerived(c)
			s.cells = append(s.cells, Cell{v, c})
			worth = worth || lacks == nil
		}
	}
	if errs == nil && !worth {
		return unsupported
	}
	return errs
}

// takeDerived moves the paths that a cell has derived to the whole scenario. Its recorded text must not state them,
// because that cell would then get the value of the others.
func (s *Scenario) takeDerived(cell *Scenario) {
	for _, path := range cell.derived {
		// An axis may have cleared a value that the file gives. It clears it again when the record is read.
		isVaried := slices.ContainsFunc(s.Matrix, func(a Axis) bool { return a.Path == path || strings.HasPrefix(path, a.Path+".") })
		if !isVaried && !slices.Contains(s.derived, path) {
			s.derived = append(s.derived, path)
		}
	}
	cell.derived = nil
}

// add appends a cell's errors, skipping duplicates.
func (s *Scenario) add(to, errs Errors, values []string) Errors {
	for _, e := range errs {
		e = s.inCell(e, values)
		if !slices.ContainsFunc(to, func(o *Error) bool { return *o == *e }) {
			to = append(to, e)
		}
	}
	return to
}

// inCell attributes an error to a matrix axis or, if it is about another field, to its cell.
func (s *Scenario) inCell(e *Error, values []string) *Error {
	for _, a := range s.Matrix {
		if e.Set == a.Path {
			return &Error{File: e.File, Text: fmt.Sprintf("matrix: %s: %s", a.Path, e.Text)}
		}
	}
	e.Text += fmt.Sprintf(" (in the cell %s of the matrix)", s.describe(values))
	return e
}

func (s *Scenario) describe(values []string) string {
	parts := make([]string, len(values))
	for i, v := range values {
		parts[i] = s.Matrix[i].Path + "=" + v
	}
	return strings.Join(parts, " ")
}
