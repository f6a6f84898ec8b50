package plot

import (
	"fmt"
	"slices"

	"gonum.org/v1/plot/vg/draw"

	"nines/analysis"
	"nines/analysis/internal/metric"
	"nines/analysis/internal/view"
)

// A System holds the trials of one system under test, in their original order.
type System struct {
	Name   string
	Index  int // position among the run's systems, which determines the glyph
	Trials []*analysis.Summary

	hue    int  // palette index, shared by all matrix cells of the same system
	merged Mark // the most severe mark of the matrix cells that were merged into the system
	judged bool // merged is the mark of the values that are drawn, and overrides those of the trials
}

// BaseName returns a trial's system label without the values that a matrix added.
func BaseName(t *analysis.Summary) string { return view.BaseName(&t.Facts) }

// hueOf returns the position of a trial's system among the run's systems, by first appearance.
func hueOf(all []analysis.Summary, t *analysis.Summary) int {
	var bases []string
	for i := range all {
		if name := BaseName(&all[i]); !slices.Contains(bases, name) {
			bases = append(bases, name)
		}
	}
	if at := slices.Index(bases, BaseName(t)); at >= 0 {
		return at
	}
	return len(bases)
}

// TintOf returns the [System.Tint] of a trial's system within a run.
func TintOf(all []analysis.Summary, t *analysis.Summary) string {
	return System{hue: hueOf(all, t)}.Tint()
}

// Systems groups summaries by system, in order of first appearance. Each matrix cell is a separate
// system.
func Systems(all []analysis.Summary) []System {
	return grouped(all, func(s *analysis.Summary) string { return s.Facts.System })
}

// WholeSystems is like [Systems], but merges the matrix cells that differ only in their faults or fault
// lengths.
func WholeSystems(all []analysis.Summary) []System {
	return grouped(all, func(s *analysis.Summary) string {
		return analysis.LabelWithout(&s.Facts, analysis.ScheduleAxes(&s.Facts)...)
	})
}

func grouped(all []analysis.Summary, by func(*analysis.Summary) string) []System {
	var systems []System
	at, hues := map[string]int{}, map[string]int{}
	for i := range all {
		base := BaseName(&all[i])
		if _, ok := hues[base]; !ok {
			hues[base] = len(hues)
		}
		name := by(&all[i])
		j, ok := at[name]
		if !ok {
			j = len(systems)
			at[name] = j
			systems = append(systems, System{Name: name, Index: j, hue: hues[base]})
		}
		systems[j].Trials = append(systems[j].Trials, &all[i])
	}
	return systems
}

// Tint returns the name of the CSS custom property for the system's colour. When there are more systems
// than colours, a second property holds a pattern that distinguishes them; see [CSS].
func (s System) Tint() string {
	return fmt.Sprintf("s%d", s.hue%(len(palette)*(1+len(stripePatterns)))+1)
}

func (s System) tint() tint { return palette[s.hue%len(palette)] }
func (s System) glyph() draw.GlyphDrawer {
	return systemGlyph{glyphs[(s.Index+s.Index/len(palette))%len(glyphs)], s.Index >= len(glyphs)}
}

// model returns the system as the tables see it. Charts take their values from it.
func (s System) model() *view.System { return view.NewSystem(s.Name, s.Trials) }

// behind returns the system with only the trials that the tables use for a metric, and with the mark of that value.
func (s System) behind(id metric.ID) System {
	trials, status := s.model().Behind(id.Metric())
	s.Trials = trials
	return s.marked(status)
}

// marked returns the system with the mark of a value, instead of the mark of its trials.
func (s System) marked(status view.Status) System {
	s.judged = true
	s.merged = markOf(status)
	return s
}

// Trusted returns the trials whose results can be relied on, or all trials if there are none.
func (s System) Trusted() []*analysis.Summary {
	var ok []*analysis.Summary
	for _, t := range s.Trials {
		if MarkOf(t).Trusted() {
			ok = append(ok, t)
		}
	}
	if len(ok) == 0 {
		return s.Trials
	}
	return ok
}

// Typical returns the trial whose longest full outage is the median of those that the tables use, or the lower of
// the two middle ones. Ties, as between trials without probes, are broken by p99 response time.
func (s System) Typical() *analysis.Summary { return s.model().Typical() }

// A Mark is a footnote symbol that flags a problem with a trial's results.
type Mark string

// The marks are printed after a name or a value. [Mark.Note] explains them.
const (
	MarkNone       Mark = ""
	MarkInvalid    Mark = "†"
	MarkIllegal    Mark = "‡"
	MarkUnverified Mark = "§"
)

// MarkOf returns the most severe mark that applies to a trial.
func MarkOf(s *analysis.Summary) Mark { return markOf(view.StatusOf(s)) }

func markOf(s view.Status) Mark {
	return map[view.Status]Mark{view.Unverified: MarkUnverified, view.Invalid: MarkInvalid, view.Violated: MarkIllegal}[s]
}

// Trusted reports whether a result that is flagged with this mark can still be relied on.
func (m Mark) Trusted() bool { return m == MarkNone || m == MarkUnverified }

// Word returns a one-word name for the mark.
func (m Mark) Word() string {
	switch m {
	case MarkInvalid:
		return "invalid"
	case MarkIllegal:
		return "violation"
	case MarkUnverified:
		return "inconclusive"
	}
	return ""
}

// Note returns the footnote text that explains the mark.
func (m Mark) Note() string {
	switch m {
	case MarkInvalid:
		return "Unreliable: a flaw in the measurement could have changed this value"
	case MarkIllegal:
		return "The trial had a consistency violation, so do not compare its performance"
	case MarkUnverified:
		return "The trial's consistency checks were inconclusive"
	}
	return ""
}

// Mark returns the most severe mark among the trials that [System.Trusted] returns. A curve over
// matrix cells has the most severe mark of its points.
func (s System) Mark() Mark {
	if s.judged {
		return s.merged
	}
	worst := s.merged
	for _, t := range s.Trusted() {
		worst = Worse(worst, MarkOf(t))
	}
	return worst
}

// marksBySeverity lists the marks from the least severe to the most.
var marksBySeverity = []Mark{MarkNone, MarkUnverified, MarkInvalid, MarkIllegal}

// Worse returns the more severe of two marks.
func Worse(a, b Mark) Mark {
	if slices.Index(marksBySeverity, b) > slices.Index(marksBySeverity, a) {
		return b
	}
	return a
}

// label returns the system's name, followed by its mark's word if it has one.
func (s System) label() string { return sanitize(s.Name) + s.Mark().suffix() }

// suffix returns the mark's word in parentheses, for appending to a label.
func (m Mark) suffix() string {
	if m == MarkNone {
		return ""
	}
	return " (" + m.Word() + ")"
}
