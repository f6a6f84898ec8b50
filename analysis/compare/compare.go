package compare

import (
	"cmp"
	"errors"
	"fmt"
	"slices"
	"strings"

	"nines/analysis"
	"nines/analysis/internal/bounded"
	"nines/analysis/internal/metric"
	"nines/analysis/internal/validity"
	"nines/analysis/internal/view"
	"nines/analysis/stats"
	"nines/internal/suggest"
	"nines/results"
)

// ErrNoPair means that two runs have nothing in common that [Chosen.Runs] could compare.
var ErrNoPair = errors.New("no system is in both runs")

// Runs compares run b with the baseline run a, system by system and, in a matrix, cell by cell. Systems
// that only one run has are listed in Unmatched. Trials that cannot serve as evidence are excluded and
// listed in LeftOut; see [analysis.Summary.NoEvidence].
func (m Chosen) Runs(a, b Run) (Comparison, error) {
	c := Comparison{A: a.Dir, B: b.Dir, chosen: m}
	if a.Dir == b.Dir {
		return c, fmt.Errorf("both runs are %s: want two, or one with --by system", a.Dir)
	}
	ours, theirs := a.groups(), b.groups()
	if isOneImport(ours) && isOneImport(theirs) && ours[0].name != theirs[0].name { // imports are named after their files, so pair them despite different names
		ours[0].name += " → " + theirs[0].name
		theirs[0].name = ours[0].name
	}
	for _, g := range ours {
		at := slices.IndexFunc(theirs, func(h group) bool { return h.name == g.name && h.cell == g.cell })
		if at < 0 {
			c.Unmatched = append(c.Unmatched, g.unmatchedText(a.Dir))
			continue
		}
		c.pair(g.name, c.side("A", g), c.side("B", theirs[at]))
		theirs = slices.Delete(theirs, at, at+1)
	}
	for _, g := range theirs {
		c.Unmatched = append(c.Unmatched, g.unmatchedText(b.Dir))
	}
	if len(c.Pairs) == 0 {
		return c, fmt.Errorf("%w: %s", ErrNoPair, strings.Join(c.Unmatched, "; "))
	}
	for _, d := range environmentDifferences(&a.Manifest, &b.Manifest) {
		c.Notes = append(c.Notes, c.describe(d, ";"))
	}
	c.noteRun(&a, "A")
	c.noteRun(&b, "B")
	c.finish()
	return c, nil
}

// isOneImport reports whether a run is one history that was recorded elsewhere.
func isOneImport(groups []group) bool {
	return len(groups) == 1 && results.KindOf(&groups[0].trials[0].Summary.Facts).IsImported()
}

// BySystem compares each system of one run with the system labelled against, separately in each matrix
// cell. If against is empty, the baseline is the first system that experienced every fault that the
// others did.
func (m Chosen) BySystem(r Run, against string) (Comparison, error) {
	c := Comparison{A: cmp.Or(against, "the first system"), B: "another", chosen: m}
	var cells []string
	byCell := map[string][]group{}
	for _, g := range r.groups() {
		if byCell[g.cell] == nil {
			cells = append(cells, g.cell)
		}
		byCell[g.cell] = append(byCell[g.cell], g)
	}
	for _, cell := range cells {
		base := 0
		if against != "" {
			base = slices.IndexFunc(byCell[cell], func(g group) bool { return g.is(against) })
		}
		if base < 0 {
			return c, unknownSystem(against, byCell[cell])
		}
		var sides []Side
		for _, g := range byCell[cell] {
			sides = append(sides, c.side("", g))
		}
		if against == "" {
			base = defaultBaseline(sides)
		}
		for i, s := range sides {
			if i != base {
				c.pair(s.Name+" against "+sides[base].Name, sides[base], s)
			}
		}
	}
	if len(c.Pairs) == 0 {
		return c, fmt.Errorf("%s has one system only, %s: there is nothing to compare it with", r.Dir, r.Trials[0].Summary.Facts.System)
	}
	c.noteRun(&r, "this run")
	c.finish()
	return c, nil
}

// defaultBaseline returns the index of the first side that has trials and missed no fault that another
// side experienced, or 0 if there is none.
func defaultBaseline(sides []Side) int {
	at := slices.IndexFunc(sides, func(s Side) bool {
		return s.Trials > 0 && !slices.ContainsFunc(sides, func(o Side) bool { return len(analysis.Spared(s.Summaries(), o.Summaries())) > 0 })
	})
	return max(at, 0)
}

func unknownSystem(name string, groups []group) error {
	var names []string
	for _, g := range groups {
		names = append(names, g.name)
	}
	return suggest.Unknown("system", name, names)
}

// side collects the usable trials of a group, and records the others in c.LeftOut.
func (c *Comparison) side(of string, g group) Side {
	s := Side{Name: g.name}
	for _, parts := range results.GroupParts(g.trials, func(t *Trial) *results.Facts { return &t.Summary.Facts }) {
		var whole view.Trial
		for _, t := range parts {
			whole = append(whole, &t.Summary)
		}
		if whole[0].Facts.Expect == "" { // a negative control is not a trial of the system
			s.all = append(s.all, whole...)
		}
		if why := whyLeftOut(whole); why != "" {
			c.LeftOut = append(c.LeftOut, LeftOut{Side: of, Trial: whole.Name(), Why: why})
			continue
		}
		for _, part := range whole {
			c.noteLimits(of, g.name, part)
		}
		s.trials = append(s.trials, parts...)
		s.Trials++
	}
	return s
}

// whyLeftOut is [analysis.Summary.NoEvidence] for a whole trial.
func whyLeftOut(trial view.Trial) string {
	if why := trial.Worst().NoEvidence(); why != "" || trial.Complete() {
		return why
	}
	return "some of its parts are missing"
}

// noteLimits says what the values of a trial leave out.
func (c *Comparison) noteLimits(side, system string, t *analysis.Summary) {
	if t.Facts.Shared != nil {
		c.note("", "Response times leave out the trials that shared the machine (--jobs).")
	}
	if validity.FoundOmission(t.Gates) {
		c.note("", "Fewer requests were sent while the service stalled, so percentiles and ratios understate that time (coordinated omission).")
	}
	if why := t.Facts.PartialView; why != "" {
		c.note("", "The probes of %s did not cover every shard (%s), so its downtime and availability may be worse than shown.", side, why)
	}
	if o := view.UnfinishedOperation(t); o != nil {
		c.note("", "In %s, %s did not finish, so the results may be worse than shown.", strings.TrimSpace(side+" "+system), o.Fault)
	}
}

// pair compares two sides, and appends the result to c.Pairs.
func (c *Comparison) pair(name string, a, b Side) {
	p := Pair{Name: name, A: a, B: b}
	if a.Trials > 0 && b.Trials > 0 {
		for _, d := range settingDifferences(a.trials[0], b.trials[0]) {
			c.note(name, "%s", c.describe(d, ","))
		}
		if p.Spared = describeMissedFaults(&a, &b); p.Spared != "" {
			c.note(name, "not compared, because %s.", p.Spared)
		}
		sets := c.chosen.setsFor(&a, &b)
		for _, m := range Metrics() {
			if r, ok := c.row(&m, &a, &b, sets[m.Name]); ok {
				if p.Spared != "" {
					r.clearComparison()
				} else if view.LeadersDiffer(a.Summaries(), b.Summaries(), metric.ID(m.Name).Metric()) {
					r.clearComparison()
					c.note(name, "The leaders were in different locations, so the metrics that depend on their location are not compared.")
				}
				p.Rows = append(p.Rows, r)
			}
		}
	}
	for _, s := range []Side{a, b} {
		if s.Trials == 0 {
			c.note(name, "nothing to compare, because %s has no valid trial.", s.Name)
		}
	}
	if a.isModeled() || b.isModeled() {
		c.note(name, "CPU time is modeled, so the results show what a pattern of messages costs, and not how fast the code is.")
	}
	c.Pairs = append(c.Pairs, p)
}

// isModeled reports whether a trial of the side had a model of CPU time.
func (s *Side) isModeled() bool {
	return slices.ContainsFunc(s.Summaries(), func(t *analysis.Summary) bool { return t.Facts.CPUModel != nil })
}

// describeMissedFaults names a side that did not experience faults that the other side did. It returns
// "" if both experienced the same faults.
func describeMissedFaults(a, b *Side) string {
	x, y := a.Summaries(), b.Summaries()
	for _, s := range []struct {
		name   string
		faults []string
	}{{a.Name, analysis.Spared(x, y)}, {b.Name, analysis.Spared(y, x)}} {
		if len(s.faults) > 0 {
			return s.name + " did not experience " + strings.Join(s.faults, ", ")
		}
	}
	return ""
}

// allShared reports whether every trial of the side shared the machine with others.
func (s *Side) allShared() bool {
	return !slices.ContainsFunc(s.Summaries(), func(t *analysis.Summary) bool { return t.Facts.Shared == nil })
}

// Summaries returns the summaries of the trials that are included in the comparison, with one for each of their parts.
func (s *Side) Summaries() (out []*analysis.Summary) {
	for _, t := range s.trials {
		out = append(out, &t.Summary)
	}
	return out
}

// finish counts the rows, and tests those that are chosen.
func (c *Comparison) finish() {
	c.formatNotes()
	for _, p := range c.Pairs {
		for _, r := range p.Rows {
			c.Rows++
			if r.sets&summarySet != 0 && r.varies {
				c.Varying++
			}
			if r.testedIn(summarySet) {
				c.Tests++
			}
		}
	}
	c.test(summarySet)
	if c.chosen.hasDefaults() { // otherwise the sets are equal
		c.test(wholeTrialSet)
	}
}

// test adjusts the p-values for all tests of a set in all pairs, and classifies each tested row.
func (c *Comparison) test(set testSet) {
	var rows [][]*Row // the tested rows of each pair
	var families []stats.Family
	for i := range c.Pairs {
		p := &c.Pairs[i]
		var tested []*Row
		family := stats.Family{N: p.A.Trials}
		for j := range p.Rows {
			if r := &p.Rows[j]; r.testedIn(set) {
				tested = append(tested, r)
				family.Figures = append(family.Figures, slices.Concat(p.A.trialValues(r.metric), p.B.trialValues(r.metric)))
			}
		}
		rows, families = append(rows, tested), append(families, family)
	}
	for i, ps := range bounded.AdjustedP(families) {
		for j, p := range ps {
			rows[i][j].conclude(p)
		}
	}
}

// TrialsFor returns the minimum number of trials per side for a change to have a confidence interval,
// and for a difference to be significant among the given number of independent tests.
func TrialsFor(tests int) (interval, difference int) {
	return stats.ShiftSizeFor(Level), bounded.SamplesFor(tests)
}
