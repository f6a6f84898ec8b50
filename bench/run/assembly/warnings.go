package assembly

import (
	"fmt"
	"slices"
	"strings"

	"nines/bench/run/setup"
	"nines/bench/scenario"
	"nines/internal/humanize"
)

// Warnings returns a line for each field of a valid scenario that cannot mean what it says: the run ends
// before it takes effect, nothing in the run uses it, or its unit is probably wrong. It looks only at the
// values, so a recorded scenario gets the same warnings as its file. The notes of a built-in scenario come first.
func Warnings(s *scenario.Scenario) []string {
	return slices.Concat(s.Notes, warningsAbout(s).lines(len(s.Cells())))
}

// IdleFields implements [scenario.Catalog].Idle. [Warnings] reports those that the parser accepts.
func IdleFields(s *scenario.Scenario) (fields []scenario.IdleField) {
	for _, w := range warningsAbout(s) {
		if w.idle == len(s.Cells()) {
			fields = append(fields, scenario.IdleField{Path: w.field, Text: w.text})
		}
	}
	return fields
}

func warningsAbout(s *scenario.Scenario) (all warnings) {
	if HostOf(s.Host, "").Simulated { // each control has its own load and faults
		return nil
	}
	all.unusedFields(s)
	all.idleSystems(s)
	all.fixedSizes(s)
	all.idleUpgrades(s)
	all.equalCells(s)
	for _, c := range s.Cells() {
		all.load(c.Scenario)
		if !setup.IgnoresPolicy(c.Scenario) {
			all.policy(c.Scenario)
			all.retries(c.Scenario)
			all.rejections(c.Scenario)
		}
		all.settings(c.Scenario)
		all.faults(c.Scenario)
		all.fractions(c.Scenario)
		all.quota("cpu.limit", c.CPU.Limit)
	}
	return all
}

// A warning says what is wrong with a field, and what would be right.
type warning struct {
	field, text string
	cells       int // the number of matrix cells in which the field has a problem; 0 if it concerns the whole run
	idle        int // the number of matrix cells in which it has no effect at all
}

type warnings []warning

// inRun adds a warning about the scenario as a whole.
func (w *warnings) inRun(field, format string, args ...any) {
	*w = append(*w, warning{field: field, text: fmt.Sprintf(format, args...)})
}

// idleInRun is inRun for a field that has no effect on any trial of s.
func (w *warnings) idleInRun(s *scenario.Scenario, field, format string, args ...any) {
	w.inRun(field, format, args...)
	(*w)[len(*w)-1].idle = len(s.Cells())
}

// inCell adds a warning about one cell, and returns it. The first cell with a problem in a field stands for the others.
func (w *warnings) inCell(field, format string, args ...any) *warning {
	at := slices.IndexFunc(*w, func(o warning) bool { return o.field == field })
	if at < 0 {
		at = len(*w)
		w.inRun(field, format, args...)
	}
	(*w)[at].cells++
	return &(*w)[at]
}

// idleInCell is inCell for a field that has no effect in the cell.
func (w *warnings) idleInCell(field, format string, args ...any) {
	w.inCell(field, format, args...).idle++
}

func (w warnings) lines(cells int) (lines []string) {
	for _, x := range w {
		where := "scenario field " + x.field
		if x.cells > 0 && x.cells < cells {
			where += fmt.Sprintf(", in %d of %d matrix cells", x.cells, cells)
		}
		lines = append(lines, where+": "+x.text)
	}
	return lines
}

// idleSystems warns of the systems that run in no cell.
func (w *warnings) idleSystems(s *scenario.Scenario) {
	running := map[string]bool{}
	for _, c := range s.Cells() {
		for i, y := range c.Systems {
			path := fmt.Sprintf("systems[%d].nodes", i)
			running[path] = running[path] || y.Sizes == nil || slices.Contains(y.Sizes, c.Nodes)
		}
	}
	for i, y := range s.Systems {
		if path := fmt.Sprintf("systems[%d].nodes", i); !running[path] {
			w.idleInRun(s, path, "%s never runs, because it is limited to the cluster sizes %v: want one of them in nodes or in the matrix", y.Label, y.Sizes)
		}
	}
}

// fixedSizes warns of the systems whose size is not that of their matrix cell, unless the scenario lists their cells.
func (w *warnings) fixedSizes(s *scenario.Scenario) {
	if !slices.ContainsFunc(s.Matrix, func(a scenario.Axis) bool { return a.Path == "nodes" }) {
		return
	}
	for _, c := range s.Cells() {
		for i, y := range c.Systems {
			if size := NodesOf(c.Scenario, y); y.Sizes == nil && size != c.Nodes {
				w.inCell(fmt.Sprintf("systems[%d]", i), "%s always has %s, whatever the label of its cell says: give it nodes: %d, and list that size in the matrix",
					y.Label, humanize.Count(size, "node"), size)
			}
		}
	}
}

// equalCells warns of the first two cells that differ only in spelling, such as 1s and 1000ms.
func (w *warnings) equalCells(s *scenario.Scenario) {
	if len(s.Matrix) == 0 {
		return
	}
	seen := map[string][]string{}
	for _, c := range s.Cells() {
		text, err := c.YAML()
		if err != nil { // the run reports this when it records the scenario
			return
		}
		if first, ok := seen[string(text)]; ok {
			w.inRun("matrix", "two cells are the same scenario (%s): want different values, or repeat for more trials", differences(s.Matrix, first, c.Values))
			return
		}
		seen[string(text)] = c.Values
	}
}

// differences lists the axes in which two cells are written differently.
func differences(axes []scenario.Axis, first, second []string) string {
	var parts []string
	for i, a := range axes {
		if first[i] != second[i] {
			parts = append(parts, a.Path+" "+humanize.All([]string{first[i], second[i]}))
		}
	}
	return strings.Join(parts, "; ")
}
