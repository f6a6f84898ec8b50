package section

import (
	"fmt"
	"slices"
	"strconv"
	"strings"

	"nines/analysis"
	"nines/analysis/internal/view"
	"nines/internal/humanize"
	"nines/results"
	"nines/results/measure/faultexpr"
)

func failedConsistency(r *Report) Table {
	t := newTable("Consistency checks that did not pass", 1, nameColumn("trial"), nameColumn("check"), nameColumn("result").defined(Consistency.Term()), proseColumn("details"))
	for _, s := range r.All.Trials {
		for _, c := range s.Checks {
			if c.Verdict != analysis.VerdictOK && c.Verdict != analysis.VerdictNA && s.Facts.Expect == "" { // controls have their own table
				t.add(trialCell(s), text(propertyName(c.Name, s.Facts.Guarantees)), verdictCell(c.Verdict), text(explanation(&c)))
			}
		}
	}
	return t
}

func explanation(c *analysis.Check) string {
	if c.Under == "" {
		return c.Finding()
	}
	return c.Finding() + ". When: " + c.Under
}

func validityTable(title string) Table {
	return newTable(title, 1, nameColumn("trial"), nameColumn("check").defined(Validity.Term()), proseColumn("observed"), proseColumn("remedy"))
}

func failedValidity(r *Report) Table {
	t := validityTable("Validity checks that failed")
	for _, s := range r.All.Trials {
		if s.Facts.Failure != "" {
			t.add(trialCell(s), text("ended early"), text(s.Facts.Failure), text("see nodes/ and any stacks.txt in the trial's directory"))
		}
		for _, g := range s.Gates {
			if !g.Pass && g.Name != analysis.GateCorrect { // GateCorrect only repeats a consistency check
				t.add(trialCell(s), text(results.CheckFlaw(g.Name)), text(g.Saw), text(g.Do))
			}
		}
	}
	return t
}

func validityWarnings(r *Report) Table {
	t := validityTable("Validity checks that passed with a warning")
	for _, s := range r.All.Trials {
		for _, g := range s.Gates {
			if g.Warn {
				t.add(trialCell(s), text(results.CheckFlaw(g.Name)), text(g.Saw), text(g.Do))
			}
		}
	}
	return t
}

// repeats merges identical rows of several trials, and lists their repeat numbers.
type repeats struct {
	rows    [][3]Cell
	numbers map[[3]Cell][]string
	has     map[numberedRow]bool
}

type numberedRow struct {
	row    [3]Cell
	number string
}

// add numbers a part as its directory does: 1.2 is the second part of the first repeat.
func (m *repeats) add(f *results.Facts, row [3]Cell) {
	if m.numbers == nil {
		m.numbers = map[[3]Cell][]string{}
		m.has = map[numberedRow]bool{}
	}
	if m.numbers[row] == nil {
		m.rows = append(m.rows, row)
	}
	number := results.PartName(strconv.Itoa(f.Repeat), results.PartNumber(f))
	if entry := (numberedRow{row, number}); !m.has[entry] {
		m.has[entry] = true
		m.numbers[row] = append(m.numbers[row], number)
	}
}

func (m *repeats) table(title string, term Term) Table {
	t := newTable(title, 1, nameColumn("check").defined(term), proseColumn("repeats"), nameColumn("result"), proseColumn("details"))
	for _, row := range m.rows {
		t.add(row[0], text(strings.Join(m.numbers[row], ", ")), row[1], row[2])
	}
	return t
}

func consistencyChecks(s *view.System) Table {
	var all repeats
	for _, t := range s.Trials {
		for _, c := range t.Checks {
			all.add(&t.Facts, [3]Cell{text(propertyName(c.Name, t.Facts.Guarantees)), checkResult(&c), text(c.Why)})
		}
	}
	return all.table("Consistency checks", Consistency.Term())
}

// checkResult is the verdict of a check, or what it observed if the property was not guaranteed.
func checkResult(c *analysis.Check) Cell {
	switch c.Observed {
	case analysis.VerdictOK:
		return text("held, not guaranteed")
	case analysis.VerdictIllegal:
		return Cell{Text: "anomaly, not guaranteed", Severity: view.Warning}
	}
	return verdictCell(c.Verdict)
}

func validityChecks(s *view.System) Table {
	var all repeats
	for _, t := range s.Trials {
		for _, g := range t.Gates {
			result := text("passed")
			switch {
			case !g.Pass:
				result = Cell{Text: "failed", Severity: view.Failure}
			case g.Warn:
				result = Cell{Text: "warning", Severity: view.Warning}
			}
			all.add(&t.Facts, [3]Cell{text(faultexpr.ShortLabel(g.Name)), result, text(g.Saw)})
		}
	}
	return all.table("Validity checks", Validity.Term())
}

// controls lists the negative controls: systems with planted bugs that the checkers must catch.
func controls(r *Report) Table {
	t := newTable("Negative controls", 1, nameColumn("control"), proseColumn("planted bug"), nameColumn("expected"), nameColumn("result").defined(Consistency.Term()), proseColumn("caught by"), proseColumn("details"))
	for _, s := range r.Run.Trials {
		if s.Facts.Expect == "" {
			continue
		}
		planted, details := s.Facts.Planted, ""
		if planted == "" {
			planted = "none: the correct system, with the same schedule and seed"
		}
		for _, c := range slices.Backward(s.Checks) {
			if c.Verdict == analysis.VerdictIllegal && (details == "" || len(c.Witness) > 0) {
				details = explanation(&c)
			}
		}
		t.add(text(s.Facts.System), text(planted), expectedCell(s), controlResult(s), text(strings.Join(ChecksWith(s, analysis.VerdictIllegal), ", ")), text(details))
	}
	t.note("Controls run in a deterministic simulation, so the same seed gives the same history on every machine. They do not measure speed.")
	return t
}

func asExpected(s *analysis.Summary) bool { return s.Valid && string(s.Verdict) == s.Facts.Expect }

func expectedCell(s *analysis.Summary) Cell {
	return text(verdictCell(analysis.Verdict(s.Facts.Expect)).Text)
}

func controlResult(s *analysis.Summary) Cell {
	c := text(verdictCell(s.Verdict).Text)
	if !asExpected(s) {
		c.Text, c.Severity = c.Text+" (unexpected)", view.Failure
	}
	return c
}

// controlsSummary says whether the checkers can be trusted.
func controlsSummary(r *Report) (s Summary) {
	t := newTable("", 1, nameColumn("control"), nameColumn("expected"), nameColumn("result"))
	var missed, accused, ended []string
	planted := 0
	for _, trial := range r.Run.Trials {
		buggy := trial.Facts.Expect == string(analysis.VerdictIllegal)
		if buggy {
			planted++
		}
		switch {
		case asExpected(trial):
			continue
		case trial.Facts.Failure != "":
			ended = append(ended, TrialName(trial))
		case buggy:
			missed = append(missed, TrialName(trial))
		default:
			accused = append(accused, TrialName(trial))
		}
		t.add(text(trial.Facts.System), expectedCell(trial), controlResult(trial))
	}
	fail := func(label, format string, trials []string) {
		if len(trials) > 0 {
			s.Headline = append(s.Headline, Message{Severity: view.Failure, Label: label, Text: fmt.Sprintf(format, humanize.All(trials))})
		}
	}
	fail("Missed", "the checkers did not find the planted bug in %s.", missed)
	fail("False alarm", "the checkers did not pass %s, which had no planted bug.", accused)
	fail("Ended early", "%s did not finish.", ended)
	if s.Tables = nonEmpty(t); len(s.Headline) == 0 {
		s.Headline = []Message{{Severity: view.Good, Label: "The checkers are calibrated", Text: fmt.Sprintf("they found a violation in all %d systems with a planted bug, and passed all %d correct systems under the same schedule.", planted, len(r.Run.Trials)-planted)}}
	}
	return s
}
