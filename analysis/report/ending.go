package report

import (
	"fmt"
	"io"
	"slices"
	"strings"
	"unicode"
	"unicode/utf8"

	"nines/analysis"
	"nines/analysis/episodes"
	"nines/analysis/plot"
	"nines/analysis/stats"
	"nines/internal/say"
	"nines/results"
)

// Ending writes the last screen of a run: of each system the response before the faults, for
// how long each fault stopped it, and whether its history was correct; and what is to be
// doubted. The rest is in the tables of [Terminal] and [Write].
func Ending(w io.Writer, summaries []analysis.Summary, v View) error {
	s := ending(summaries)
	return s.write(w, v)
}

func ending(summaries []analysis.Summary) screen {
	switch {
	case len(summaries) == 0:
		return screen{Says: headline(summaries)}
	case calibrates(summaries):
		return screen{Says: believed(summaries), Tables: []table{checkers(summaries)}}
	}
	s := screen{Says: append([]string{stands(summaries)}, interrupted(summaries, 2)...), Tables: asked(summaries), Doubts: objections(summaries)}
	if explores(summaries) {
		s.Says = append([]string{agreement(summaries)}, s.Says...)
		s.Tables = append(s.Tables, disagreement(summaries))
	}
	if len(s.Tables) == 0 {
		rows, faults := totalsOf(plot.WholeSystems(summaries)), ordeals(summaries)
		behind := applications(rows, faults)
		var phases table
		if len(rows) == 1 { // else they are in the tables
			phases = rows[0].failover(faults)
		}
		lost := lostShort(rows, faults)
		if len(phases.Rows) > 0 && len(lost.Rows) > 0 { // there is room for one of them
			s.Says, lost = append(s.Says, rows[0].lostIn(faults)), table{}
		}
		if len(phases.Rows) > 0 || len(lost.Rows) > 0 { // it has them all
			faults = nil
		}
		c := contestOf(rows, faults)
		s.Tables = []table{c.table(), lost, phases, behind}
		ended := func(s analysis.Summary) bool { return s.Facts.Failure == "" }
		if f := &summaries[0].Facts; f.Elsewhere == nil && f.Host != results.Endpoints && slices.ContainsFunc(summaries, ended) { // else nobody here can repeat it, or would
			s.Doubts = append(s.Doubts, c.doubts()...)
		}
	}
	if t := reported(summaries); len(t.Rows) > 0 {
		t.drop(len(t.Columns) - 1) // the source is in the tables
		s.Tables = append(s.Tables, t)
	}
	if modelled(summaries) {
		s.Doubts = append(s.Doubts, virtualDoubt)
	}
	s.Doubts = append(s.Doubts, clocks(summaries)...)
	return s
}

const virtualDoubt = "Virtual time: processors are not charged for."

// stands says in a line whether the histories were correct, and the trials valid.
func stands(summaries []analysis.Summary) string {
	illegal, unknown, promised, invalid := 0, 0, 0, 0
	for i := range summaries {
		s := &summaries[i]
		switch s.Verdict {
		case analysis.VerdictIllegal:
			illegal++
		case analysis.VerdictUnknown:
			unknown++
		case analysis.VerdictOK:
			promised++
		}
		if s.Facts.Failure != "" || len(reasons(s)) > 0 {
			invalid++
		}
	}
	var out []string
	for _, x := range []struct {
		n    int
		says string
	}{{illegal, "INCORRECT"}, {unknown, "not verified"}, {invalid, "not valid"}} {
		if x.n > 0 {
			out = append(out, fmt.Sprintf("%d %s", x.n, x.says))
		}
	}
	switch {
	case len(out) > 0:
		return fmt.Sprintf("Of %s: %s.", say.Count(len(summaries), "trial"), strings.Join(out, ", "))
	case promised == 0:
		return say.Count(len(summaries), "trial") + ": every figure valid; no guarantee to check."
	}
	return say.Count(len(summaries), "trial") + ": every history correct, every figure valid."
}

// interrupted says which trials are shorter than was asked for, and names so many of the faults
// that each did not have.
func interrupted(summaries []analysis.Summary, most int) (out []string) {
	for i := range summaries {
		if text := analysis.Interrupted(&summaries[i].Facts, most); text != "" {
			out = append(out, sentence(oneLine(text)))
		}
	}
	return out
}

// objection says what there is against the trials of some systems, if there are any.
func (c *cast) objection(says, advice string) []string {
	if len(c.systems) == 0 {
		return nil
	}
	return []string{strings.TrimSpace(says + c.String() + " " + sentence(advice))}
}

// notInjected says which faults no system could suffer, and why: the reason of most of them.
func notInjected(summaries []analysis.Summary) []string {
	suffered := make(map[string]bool)
	for _, s := range summaries {
		for _, e := range s.Episodes {
			suffered[e.Fault] = suffered[e.Fault] || e.NA == ""
		}
	}
	faults, most := make(map[string][]string), "" // by the reason
	for _, s := range summaries {
		for _, e := range s.Episodes {
			if !suffered[e.Fault] && !slices.Contains(faults[e.NA], e.Fault) {
				faults[e.NA] = append(faults[e.NA], e.Fault)
			}
			if len(faults[e.NA]) > len(faults[most]) {
				most = e.NA
			}
		}
	}
	switch all := faults[most]; len(all) {
	case 0:
		return nil
	case 1:
		return []string{oneLine(all[0] + " n/a: " + most)}
	default:
		return []string{oneLine(fmt.Sprintf("%s and %d more n/a: %s", all[0], len(all)-1, most))}
	}
}

// reasons are the gates that a trial failed, other than that its history was wrong.
func reasons(s *analysis.Summary) (out []analysis.Gate) {
	for _, g := range s.Gates {
		if !g.Pass && g.Name != analysis.GateCorrect {
			out = append(out, g)
		}
	}
	return out
}

// objections are what is to be said against some trials, the most serious first.
func objections(summaries []analysis.Summary) (out []string) {
	var illegal, ended, unknown, invalid, warned cast
	advice := ""
	for i := range summaries {
		s := &summaries[i]
		if s.Verdict == analysis.VerdictIllegal {
			illegal.add(s, checksOf(s, s.Verdict)...)
		}
		if s.Facts.Failure != "" { // all else follows from it
			why := oneLine(s.Facts.Failure)
			ended.add(s, why[max(strings.Index(why, "panic: "), 0):])
			continue
		}
		if s.Verdict == analysis.VerdictUnknown {
			unknown.add(s, checksOf(s, s.Verdict)...)
		}
		for _, g := range reasons(s) {
			invalid.add(s, oneLine(g.Name))
			if advice == "" {
				advice = oneLine(g.Do)
			}
		}
		for _, g := range s.Gates {
			if g.Warn && g.Name != analysis.GateIndependent && g.Name != analysis.GateInterrupted { // which is said first
				warned.add(s, oneLine(g.Name))
			}
		}
	}
	for _, x := range []struct {
		says   string
		of     cast
		advice string
	}{
		{"INCORRECT, VOID (‡): ", illegal, ""},
		{"ENDED EARLY (†): ", ended, ""},
		{"NOT VERIFIED (§): ", unknown, ""},
		{"NOT VALID (†): ", invalid, advice},
	} {
		out = append(out, x.of.objection(x.says, x.advice)...)
	}
	out = append(out, notInjected(summaries)...)
	return append(out, warned.objection("Warned: ", "")...)
}

// A cast is of whom something is said, and what.
type cast struct{ systems, what []string }

func (c *cast) add(s *analysis.Summary, what ...string) {
	for _, w := range what {
		if !slices.Contains(c.what, w) {
			c.what = append(c.what, w)
		}
	}
	if name := oneLine(s.Facts.System); !slices.Contains(c.systems, name) {
		c.systems = append(c.systems, name)
	}
}

func (c *cast) String() string { return few(c.systems) + ": " + few(c.what) + "." }

// few lists the first two.
func few(names []string) string { return say.Some(names, 2) }

// sentence makes one of advice.
func sentence(s string) string {
	if s == "" {
		return ""
	}
	first, size := utf8.DecodeRuneInString(s)
	return string(unicode.ToUpper(first)) + strings.TrimSuffix(s[size:], ".") + "."
}

// doubts are what is to be said of the figures as a whole.
func (c *contest) doubts() (out []string) {
	fewest, enough := 0, stats.SampleSizeFor(0.5, episodes.Level)
	all := slices.Clone(c.out)
	for _, f := range c.calm {
		all = append(all, f.of)
	}
	for _, m := range slices.Concat(all...) {
		if m.few > 0 && m.few < enough && (fewest == 0 || m.few < fewest) {
			fewest = m.few
		}
	}
	switch {
	case fewest == 1 && len(c.systems) > 1:
		out = append(out, "One trial each: a difference may be chance (--repeat 10).")
	case fewest == 1:
		out = append(out, "One trial: how much it varies is not known (--repeat 10).")
	case fewest > 1:
		out = append(out, fmt.Sprintf("%d trials each: too few for an interval (--repeat 10).", fewest))
	}
	return out
}
