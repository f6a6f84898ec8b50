package section

import (
	"cmp"
	"fmt"
	"math"
	"path/filepath"
	"slices"
	"strconv"
	"strings"

	"nines/analysis"
	"nines/analysis/internal/verdict"
	"nines/bench"
	"nines/internal/humanize"
	"nines/results"
)

// A Violation is a failed consistency check with the operations that prove it. If the check has a waiver,
// it is only an observed anomaly.
type Violation struct {
	Title string
	// Context is what a bug report needs besides the operations, such as the version and the command.
	Context []string
	*analysis.Check

	commandNote string // the line of Context that has the command
}

// maxViolations bounds how many a report explains: a broken system often fails in every repeat.
const maxViolations = 12

// Violations lists the violations that have witnesses, preferring the first of each trial. The note
// says how many were left out, and is empty if none was.
func (r *Report) Violations() (all []Violation, note string) {
	type found struct {
		Violation
		trial, nth int
	}
	var list []found
	for i, s := range r.All.Trials {
		nth := 0
		for k := range s.Checks {
			if c := &s.Checks[k]; c.Verdict == analysis.VerdictIllegal && len(c.Witness) > 0 {
				list = append(list, found{r.violation(s, c), i, nth})
				nth++
			}
		}
	}
	if left := len(list) - maxViolations; left > 0 {
		slices.SortStableFunc(list, func(a, b found) int { return cmp.Compare(a.nth, b.nth) })
		list, note = list[:maxViolations], fmt.Sprintf("The summary.json of each trial explains %s.", humanize.Count(left, "further violation"))
		slices.SortStableFunc(list, func(a, b found) int { return cmp.Compare(a.trial, b.trial) })
	}
	for _, f := range list {
		all = append(all, f.Violation)
	}
	for _, s := range byBase(r.All) { // one example of each anomaly that is allowed
		var shown []string
		for _, t := range s.Trials {
			for k := range t.Checks {
				if c := &t.Checks[k]; c.Observed == analysis.VerdictIllegal && len(c.Witness) > 0 && !slices.Contains(shown, c.Name) && len(all) < maxViolations {
					all, shown = append(all, r.violation(t, c)), append(shown, c.Name)
				}
			}
		}
	}
	return all, note
}

func (r *Report) violation(s *analysis.Summary, c *analysis.Check) Violation {
	f, property := &s.Facts, propertyName(c.Name, s.Facts.Guarantees)
	v := Violation{Title: TrialName(s) + " failed the " + property + " check", Check: c}
	if c.Waiver != "" {
		v.Title = TrialName(s) + " does not guarantee " + property + " here, and did not provide it"
	}
	if slices.ContainsFunc(c.Witness, func(w verdict.Witness) bool { return w.Node == verdict.ViaApplication }) {
		v.Title += " through its application"
	}
	if c.Anomaly != "" {
		v.Title += ": " + c.Anomaly
	}
	add := func(label, value string) {
		if value != "" {
			v.Context = append(v.Context, label+": "+value)
		}
	}
	add("Not a violation", c.Waiver)
	add("Closest fault", c.Fault)
	add("Leader", c.Leaders)
	if results.KindOf(f).IsImported() || f.Expect != "" {
		return v
	}
	add("System", f.Adapter+", "+strings.Join(append([]string{humanize.Count(len(f.Nodes), "node")}, settings(f)...), ", "))
	switch g := f.Guarantees; {
	case c.Waiver != "", c.Name == "integrity": // no guarantee is involved
	case g.Declared != results.Declared{}:
		add("Guarantees", "as declared in the scenario")
	default:
		add("Guarantees", g.Source)
	}
	if f.Guarantees.Source != "" && results.KindOf(f).StartedCluster() {
		add("Configuration and logs", "config/ and nodes/ in "+filepath.ToSlash(s.Dir("")))
	}
	if len(r.Manifest.Command) > 0 {
		add("Repeat with", r.Manifest.CommandLine())
		v.commandNote = v.Context[len(v.Context)-1]
	}
	return v
}

// firstViolations explains one violation of each of the first few systems that had any, in tables that
// fit the summary. A lost write is preferred, because it also explains stale reads.
func (r *Report) firstViolations() (tables []Table) {
	const mostSystems, mostOperations = 2, 6
	for _, s := range byBase(r.All) {
		var first *Violation
		for _, t := range s.Trials {
			for k := range t.Checks {
				c := &t.Checks[k]
				if c.Verdict == analysis.VerdictIllegal && len(c.Witness) > 0 && !results.KindOf(&t.Facts).IsImported() && (first == nil || c.Name == "durable" && first.Name != c.Name) {
					first = new(r.violation(t, c))
				}
			}
		}
		if first == nil || len(tables) == mostSystems {
			continue
		}
		t := newTable(first.Title, 1, nameColumn("sent (s)"), nameColumn("done (s)"), proseColumn("node"), proseColumn("operation"))
		for _, w := range first.Witness {
			what, done := w.What, "never"
			if w.Name != "" {
				what = w.Name + ": " + what
			}
			if w.Class == bench.Final.String() {
				what = "final read: " + what
			}
			if !math.IsInf(float64(w.Done), 0) {
				done = fmt.Sprintf("%.4f", w.Done/1000)
			}
			t.add(text(fmt.Sprintf("%.4f", w.Sent/1000)), text(done), text(nodeWithRole(&w)), text(what))
		}
		if all := len(t.Rows); all > mostOperations { // the last operation is the one that cannot be explained
			t.Rows = t.Rows[all-mostOperations:]
			t.note(fmt.Sprintf("These are the last %d of %d rows; the full tables have all of them.", mostOperations, all))
		}
		t.Notes = append(t.Notes, first.Context...)
		t.CommandNote = first.commandNote
		tables = append(tables, t)
	}
	return tables
}

func nodeWithRole(w *verdict.Witness) string {
	if w.Role == "" {
		return w.Node
	}
	return w.Node + " (" + w.Role + ")"
}

// Operations has a row for each witness: its name, what it did, and then its circumstances.
func (v Violation) Operations() Table {
	t := newTable(v.Title, 1, nameColumn("operation"), proseColumn("what it did and returned"), proseColumn("time"), nameColumn("outcome"), nameColumn("node"), nameColumn("session"), proseColumn("fault"))
	for i := range v.Witness {
		w := &v.Witness[i]
		name := cmp.Or(w.Name, strconv.Itoa(i+1))
		if w.Class != "main" {
			name += " (" + w.Class + ")"
		}
		// Show microseconds, because the order of operations may depend on them.
		when, session := fmt.Sprintf("sent at %.6f s", w.Sent/1000), strconv.FormatUint(w.Session, 10)
		if done := float64(w.Done); !math.IsInf(done, 0) && !math.IsNaN(done) {
			when += fmt.Sprintf(", done at %.6f s", done/1000)
		}
		if w.When != "" { // times as written in the analysed file
			when, session = w.When, w.Who
		}
		if w.Class == verdict.Participant {
			session = ""
		}
		t.add(text(name), text(w.What), text(when), text(w.Outcome), text(nodeWithRole(w)), text(session), text(w.Under))
	}
	t.note(withFullStop(explanation(v.Check)))
	t.Notes = append(t.Notes, v.Context...)
	t.CommandNote = v.commandNote
	return t
}

// Cycle says why each operation must precede another, if the dependencies form a cycle.
func (v Violation) Cycle() (steps []string) {
	p := v.Picture
	if p == nil || len(p.Edges) < 2 {
		return nil
	}
	reasons := map[string]string{"ww": ", which wrote later", "wr": ", which saw its write", "rw": ", whose write it did not see", "process": ", which the same session sent later"}
	for _, e := range p.Edges {
		step := p.Nodes[e.From].Name + " before " + p.Nodes[e.To].Name + reasons[e.Kind]
		if why := cmp.Or(e.Why, e.Label); why != "" {
			step += ": " + why
		}
		steps = append(steps, step)
	}
	return steps
}

func violationTables(r *Report) (tables []Table) {
	all, note := r.Violations()
	for _, v := range all {
		tables = append(tables, v.Operations())
	}
	if note != "" {
		tables[len(tables)-1].note(note)
	}
	return tables
}
