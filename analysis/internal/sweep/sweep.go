// Package sweep is the model of metrics against a matrix axis, which one table and one chart show. A new use is an
// entry in kinds.go.
package sweep

import (
	"cmp"
	"slices"
	"strings"

	"nines/analysis"
	"nines/analysis/internal/metric"
	"nines/analysis/internal/view"
	"nines/internal/humanize"
)

// An ID names a kind of sweep, and the file of its chart.
type ID string

// A Kind declares which axis a sweep follows, and what it shows.
type Kind struct {
	ID         ID
	Axis       string // in words
	Measures   []Measure
	Note       string // what a reader needs besides the definitions of the metrics
	Resolution string // in words, if the values do not carry it

	// A page states the first measure at the Hardest position, if there is one. Headline is the format of that sentence's
	// subject, with the position and the condition as its arguments.
	Hardest  End
	Headline string

	settings []string // the names that the axis can have in a matrix
	// position places a matrix cell on the axis. ok is false if the cell is not part of the sweep.
	position func(cell *view.System) (at Position, ok bool)
	// injections selects those of a cell that measures of injections cover. By default, they cover all.
	injections func(cell *view.System, series []*view.System) view.Injections
	// byPolicy makes each load policy a series of its own, and not a condition.
	byPolicy bool
	// informs, if set, rejects a sweep that has nothing to show.
	informs func(*Sweep) bool
}

// An End is the lowest or the highest position of an axis.
type End int

// The ends.
const (
	NoEnd End = iota
	Lowest
	Highest
)

// A Position is a value of the axis.
type Position struct {
	X     float64
	Upper float64 // the end of a range that starts at X, or 0
	Label string
}

func (p Position) compare(q Position) int {
	return cmp.Or(cmp.Compare(p.X, q.X), cmp.Compare(p.Upper, q.Upper))
}

// A Sweep is the results of a run along one axis.
type Sweep struct {
	Kind
	Series    []Series   // by condition, and then in the order of the run
	Positions []Position // those of all series, ascending
}

// A Series is the matrix cells that differ only on the axis.
type Series struct {
	Name      string
	Condition string  // the values of the other axes, as a label has them: links=lan,rate=500
	Points    []Point // by ascending position
}

// A Point is one matrix cell.
type Point struct {
	Position
	Cell       *view.System
	Injections view.Injections
	Values     []view.Value // one for each measure
}

// Of returns the sweeps of a run.
func Of(run *view.Run) (all []*Sweep) {
	for _, k := range kinds(run) {
		if w := k.build(run); w != nil {
			all = append(all, w)
		}
	}
	return all
}

// Find returns one sweep of a run, or nil if the run does not have it.
func Find(run *view.Run, id ID) *Sweep {
	all := kinds(run)
	return all[slices.IndexFunc(all, func(k Kind) bool { return k.ID == id })].build(run)
}

// Leading returns the metrics with which the sweeps of a run lead its summary. The run may be a part of one, with a
// single cell of a sweep.
func Leading(run *view.Run) (all []metric.Metric) {
	for _, k := range kinds(run) {
		for _, m := range k.Measures {
			if m.Shown&InSummary != 0 && slices.ContainsFunc(run.Cells, k.includes) {
				all = append(all, m.Metric)
			}
		}
	}
	return all
}

func (k Kind) includes(cell *view.System) bool {
	if view.Setting(cell.Facts(), k.settings...) == "" {
		return false
	}
	_, ok := k.position(cell)
	return ok
}

func (k Kind) build(run *view.Run) *Sweep {
	var labels []string
	members := map[string][]*view.System{}
	for _, cell := range run.Cells {
		if k.includes(cell) {
			label := analysis.LabelWithout(cell.Facts(), k.settings...)
			if members[label] == nil {
				labels = append(labels, label)
			}
			members[label] = append(members[label], cell)
		}
	}
	if !slices.ContainsFunc(labels, func(label string) bool { return len(members[label]) > 1 }) {
		return nil
	}
	w := &Sweep{Kind: k}
	for _, label := range labels {
		w.add(k.series(run, members[label]))
	}
	conditions := w.Conditions()
	slices.SortStableFunc(w.Series, func(a, b Series) int {
		return slices.Index(conditions, a.Condition) - slices.Index(conditions, b.Condition)
	})
	slices.SortStableFunc(w.Positions, Position.compare)
	if k.informs != nil && !k.informs(w) {
		return nil
	}
	return w
}

func (w *Sweep) add(s Series) {
	w.Series = append(w.Series, s)
	for _, p := range s.Points {
		if !slices.Contains(w.Positions, p.Position) {
			w.Positions = append(w.Positions, p.Position)
		}
	}
}

func (k Kind) series(run *view.Run, cells []*view.System) Series {
	first := cells[0]
	s := Series{Name: first.Base()}
	own := k.settings
	if k.byPolicy && view.Setting(first.Facts(), policySetting) != "" {
		s.Name, own = policyName(run, first), append(slices.Clone(own), policySetting)
	}
	s.Condition = settingsIn(analysis.LabelWithout(first.Facts(), own...), first)
	uses := map[string]int{}
	for _, cell := range cells {
		p := Point{Cell: cell, Injections: allInjections(cell)}
		p.Position, _ = k.position(cell)
		if k.injections != nil {
			p.Injections = k.injections(cell, cells)
		}
		for _, m := range k.Measures {
			p.Values = append(p.Values, m.read(p))
		}
		s.Points = append(s.Points, p)
		uses[p.Label]++
	}
	for i, p := range s.Points {
		if uses[p.Label] > 1 { // such as one election timeout with two heartbeats
			s.Points[i].Label += " (" + settingsIn(p.Cell.Name, p.Cell) + ")"
		}
	}
	slices.SortStableFunc(s.Points, func(a, b Point) int { return a.compare(b.Position) })
	return s
}

// settingsIn returns the part of a cell's label that follows the name of its system.
func settingsIn(label string, cell *view.System) string {
	return strings.TrimPrefix(strings.TrimPrefix(label, cell.Base()), ",")
}

func allInjections(cell *view.System) view.Injections {
	return cell.Select(func(*analysis.Episode) bool { return true })
}

const policySetting = "policy"

// policyName names a cell's load policy by the words that not all policies of the run have. It starts with the name
// of the system if the run has several.
func policyName(run *view.Run, cell *view.System) string {
	words := func(s *view.System) []string {
		return strings.FieldsFunc(s.Facts().Policy, func(r rune) bool { return strings.ContainsRune(" +(),", r) })
	}
	isCommon := func(word string) bool {
		return !slices.ContainsFunc(run.Cells, func(other *view.System) bool { return !slices.Contains(words(other), word) })
	}
	name := cmp.Or(strings.Join(slices.DeleteFunc(words(cell), isCommon), " "), cell.Facts().Policy)
	if len(view.Group(run.Trials, view.BaseName)) > 1 {
		return cell.Base() + " " + name
	}
	return name
}

// Conditions lists those of the series, in their order.
func (w *Sweep) Conditions() (all []string) {
	for _, s := range w.Series {
		if !slices.Contains(all, s.Condition) {
			all = append(all, s.Condition)
		}
	}
	return all
}

// Answers reports whether the run was made for the sweep. Otherwise the sweep has only a chart.
func (w *Sweep) Answers() bool {
	return slices.ContainsFunc(w.Measures, func(m Measure) bool { return m.Shown&InSummary != 0 })
}

// Title names the metrics that the chart shows, and the axis.
func (w *Sweep) Title() string {
	var labels []string
	for _, m := range w.Measures {
		if m.Shown&InChart != 0 && !slices.Contains(labels, m.Label) {
			labels = append(labels, m.Label)
		}
	}
	return w.By(humanize.All(labels))
}

// By completes a title with the axis.
func (w *Sweep) By(subject string) string { return humanize.Capitalized(subject) + ", by " + w.Axis }

// Label is the name of the series with its condition.
func (s Series) Label() string { return Qualify(s.Name, s.Condition) }

// Qualify appends a qualifier to a name, unless it is empty.
func Qualify(name, qualifier string) string {
	if qualifier == "" {
		return name
	}
	return name + ", " + qualifier
}

// A Measure is a metric as a sweep shows it.
type Measure struct {
	metric.Metric
	Scope        string // what sets it apart from the metric's usual value, such as "in London"
	Shown        Place
	OfInjections bool // its samples are injections, and not trials
	Logarithmic  bool // its axis is logarithmic, and has room for failed requests

	read func(Point) view.Value
}

// A Place is a bit set of where a measure is shown, besides the full table.
type Place int

// The places.
const (
	InSummary Place = 1 << iota
	InChart
)

// Heading is the name of the metric, with its scope.
func (m Measure) Heading() string { return strings.TrimSpace(m.Label + " " + m.Scope) }

func ofTrials(m metric.Metric, shown Place) Measure {
	return Measure{Metric: m, Shown: shown, read: func(p Point) view.Value { return p.Cell.Value(m) }}
}

func ofInjections(id metric.ID, shown Place) Measure {
	m := id.Metric()
	return Measure{Metric: m, Shown: shown, OfInjections: true, read: func(p Point) view.Value { return p.Injections.Value(m) }}
}

func (m Measure) within(scope string) Measure {
	m.Scope = scope
	return m
}

// adjusted returns a measure whose values pass through a function.
func (m Measure) adjusted(adjust func(Point, view.Value) view.Value) Measure {
	read := m.read
	m.read = func(p Point) view.Value { return adjust(p, read(p)) }
	return m
}

// largest returns the measure of the largest sample.
func (m Measure) largest(shown Place) Measure {
	m.Shown = shown
	return m.within("at worst").adjusted(func(_ Point, v view.Value) view.Value { return v.Max() })
}
