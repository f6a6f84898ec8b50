package render

import (
	"slices"

	"nines/analysis/internal/section"
	"nines/analysis/plot"
)

// ScorecardPage renders scorecard.html.
func ScorecardPage(s *section.Scorecard, charts []plot.Chart, command string) ([]byte, error) {
	p := &struct {
		document
		Failures, Remarks, Findings []section.Message
		BriefConditions, Conditions []section.Message
		Answers, Faults, Details    []htmlTable
		Figures                     []figure
		Command                     string
	}{
		Failures: s.Failures, Remarks: slices.Concat(s.Verdicts, s.Warnings), Findings: s.Findings,
		BriefConditions: s.BriefConditions, Conditions: s.Conditions, Command: command,
	}
	p.Answers = p.tables(slices.Concat(s.Choices, s.Overviews)...)
	p.Faults = p.tables(s.Faults...)
	p.Details = p.tables(s.Details...)
	p.Figures = p.figures(charts)
	return p.execute("scorecard.html", p)
}

// ScorecardMarkdown renders scorecard.md.
func ScorecardMarkdown(s *section.Scorecard, command string) *Markdown {
	m := NewMarkdown("Scorecard")
	m.Messages(s.Failures...)
	m.Parts(section.Part{Tables: slices.Concat(s.Choices, s.Overviews)})
	m.Messages(slices.Concat(s.Verdicts, s.Findings)...)
	m.Parts(section.Part{Tables: slices.Concat(s.Faults, s.Details)})
	m.Messages(s.Warnings...)
	m.Messages(s.Conditions...)
	m.Messages(section.Message{Label: "Command", Text: command})
	return m
}
