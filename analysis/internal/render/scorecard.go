package render

import (
	"nines/analysis/internal/section"
	"nines/analysis/plot"
)

// ScorecardPage renders scorecard.html.
func ScorecardPage(s section.Summary, charts []plot.Chart, command string) ([]byte, error) {
	p := &struct {
		document
		Tables               []htmlTable
		Figures              []figure
		Warnings, Conditions []section.Message
		Command              string
	}{Warnings: s.Warnings, Conditions: s.Context, Command: command}
	p.Tables = p.tables(s.Tables...)
	p.Figures = p.figures(charts)
	return p.execute("scorecard.html", p)
}
