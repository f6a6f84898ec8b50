package report

import (
	"fmt"
	"io"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"nines/analysis"
	"nines/analysis/calibration"
	"nines/analysis/claims"
	"nines/analysis/compare"
	"nines/analysis/internal/render"
	"nines/analysis/internal/section"
	"nines/analysis/internal/view"
	"nines/analysis/project"
	"nines/analysis/saturation"
	"nines/results"
)

func writeMarkdown(path string, m *render.Markdown) error {
	data, err := m.Bytes()
	if err != nil {
		return err
	}
	return results.WriteBytes(path, data)
}

// EndingComparison prints the summary of a comparison.
func EndingComparison(w io.Writer, c *compare.Comparison, judged []compare.Judgement, v View) error {
	return v.print(w, section.ComparisonSummary(c, judged))
}

// Comparison prints the tables of a comparison for a terminal of the given width in characters.
func Comparison(w io.Writer, c *compare.Comparison, judged []compare.Judgement, width int) error {
	var method []section.Message
	for _, line := range section.ComparisonMethod(c) {
		method = append(method, section.Message{Text: line})
	}
	return render.Terminal{Width: width}.Tables(w, section.ComparisonTables(c, judged), method...)
}

// ComparisonMarkdown is the summary of a comparison as Markdown, short enough for a pull request.
func ComparisonMarkdown(c *compare.Comparison, judged []compare.Judgement) ([]byte, error) {
	return render.ComparisonMarkdown(section.ComparisonSummary(c, judged), section.CountedPasses(judged))
}

// ComparisonPage is a comparison as an HTML page. For a comparison of the systems of one run, b is
// the zero value.
func ComparisonPage(c *compare.Comparison, judged []compare.Judgement, a, b compare.Run) ([]byte, error) {
	return render.ComparisonPage(c, judged, a, b)
}

// SideBySideTitle is the title of a [SideBySide].
const SideBySideTitle = "Runs side by side"

// SideBySide is the report of separate runs, which is that of one run with all their trials.
type SideBySide struct{ report *section.Report }

// NewSideBySide prepares the report.
func NewSideBySide(runs []compare.Run) SideBySide {
	members, all := compare.Together(runs)
	r := section.NewReport(results.Manifest{Name: SideBySideTitle}, all)
	r.Runs = members
	return SideBySide{r}
}

// Ending prints the summary.
func (s SideBySide) Ending(w io.Writer, v View) error { return v.print(w, s.report.Summary()) }

// Tables prints the main tables for a terminal of the given width.
func (s SideBySide) Tables(w io.Writer, width int) error {
	return Terminal(w, s.report.Summaries, Beside{}, width)
}

// Markdown returns the summary and the tables.
func (s SideBySide) Markdown() ([]byte, error) { return render.RunMarkdown(s.report) }

// Page returns the HTML page.
func (s SideBySide) Page() ([]byte, error) { return render.RunPage(s.report, "") }

// EndingKnees prints the summary of a saturation search.
func EndingKnees(w io.Writer, r saturation.Report, summaries []analysis.Summary, v View) error {
	return v.print(w, section.SearchSummary(r, view.Of(summaries)))
}

// TerminalKnees prints the tables of a saturation search for a terminal of the given width.
func TerminalKnees(w io.Writer, r saturation.Report, summaries []analysis.Summary, width int) error {
	return render.Terminal{Width: width}.Tables(w, section.SearchTables(r, view.Of(summaries)))
}

// EndingCalibration prints the summary of a calibration.
func EndingCalibration(w io.Writer, r *calibration.Report, v View) error {
	return v.print(w, section.CalibrationSummary(r))
}

// Calibration prints the tables of a calibration for a terminal of the given width.
func Calibration(w io.Writer, r *calibration.Report, width int) error {
	return render.Terminal{Width: width}.Tables(w, section.CalibrationTables(r))
}

// WriteCalibration atomically writes calibration.md and calibration.json in dir.
func WriteCalibration(dir string, r *calibration.Report) error {
	m := render.NewMarkdown("Calibration")
	var made strings.Builder
	fmt.Fprintf(&made, "Made %s in %s, seed %d, by nines %s.", r.Started.UTC().Format(section.Timestamp), r.Took.Round(time.Second), r.Seed, section.Version(r.Versions))
	for _, f := range section.Machine(r.Machine) {
		fmt.Fprintf(&made, " %s: %s.", f.Name, f.Value)
	}
	s := section.CalibrationSummary(r)
	m.Messages(append(append(s.Headline, s.Warnings...), section.Message{Text: made.String()})...)
	m.Parts(section.Part{Tables: section.CalibrationTables(r)})
	if err := writeMarkdown(filepath.Join(dir, results.CalibrationTables), m); err != nil {
		return err
	}
	return results.WriteJSON(filepath.Join(dir, results.CalibrationFile), r)
}

// EndingClaims prints each claim with the verdicts on its statements and the deciding evidence.
func EndingClaims(w io.Writer, r *claims.Report, v View) error {
	return v.print(w, section.ClaimsSummary(r))
}

// WriteClaims writes claims.json and claims.md in the directory of the runs that tested the claims.
func WriteClaims(dir string, r *claims.Report) error {
	m := render.NewMarkdown("Claims")
	m.Messages(section.ClaimsSummary(r).Headline...)
	m.Parts(section.Part{Tables: section.ClaimTables(r)})
	if err := writeMarkdown(filepath.Join(dir, results.ClaimsTables), m); err != nil {
		return err
	}
	return results.WriteJSON(filepath.Join(dir, results.ClaimsFile), r)
}

// A Part is one of several runs that were made together.
type Part struct {
	Run       string             `json:"run"` // its directory, which is named after the scenario
	Summaries []analysis.Summary `json:"trials"`
	Warnings  []string           `json:"warnings,omitempty"` // that it comes from unequal machines
	Gaps      []results.Gap      `json:"-"`
}

func seriesSummary(parts []Part) section.Summary {
	var runs []section.NamedRun
	for _, p := range parts {
		runs = append(runs, section.NamedRun{Name: p.Run, Summaries: p.Summaries})
	}
	s := section.SeriesSummary(runs)
	s.Warnings = append(s.Warnings, warningsOf(parts)...)
	return s
}

// warningsOf states a warning once if every run has it, and otherwise names its run.
func warningsOf(parts []Part) []section.Message {
	var lines []string
	for _, p := range parts {
		for _, line := range p.Warnings {
			if slices.ContainsFunc(parts, func(other Part) bool { return !slices.Contains(other.Warnings, line) }) {
				line = "in " + p.Run + ", " + line
			}
			if !slices.Contains(lines, line) {
				lines = append(lines, line)
			}
		}
	}
	return section.RunWarnings(lines)
}

// EndingSeries prints one summary for several runs.
func EndingSeries(w io.Writer, parts []Part, v View) error { return v.print(w, seriesSummary(parts)) }

// WriteSeries writes tables.md in the directory of several runs: the outcome of each fault for each
// system, what was measured, and the published results. incomplete says what the runs lack, if anything.
func WriteSeries(dir, name, incomplete string, parts []Part) error {
	var all []results.Threshold
	for _, p := range parts {
		ofRun, err := readThresholds(filepath.Join(dir, p.Run), p.Gaps)
		if err != nil {
			return err
		}
		for _, t := range ofRun {
			t.Subject = p.Run + ": " + t.Subject
			all = append(all, t)
		}
	}
	verdict, thresholds := section.Summary{}.WithThresholds(all)
	m := render.NewMarkdown(name)
	m.Messages(slices.Concat(section.Incomplete(incomplete), warningsOf(parts), verdict.Headline)...)
	m.Parts(section.Part{Tables: append(thresholds, seriesSummary(parts).Tables...)})
	for _, p := range parts {
		m.Link(p.Run, p.Run, results.TablesFile)
	}
	return writeMarkdown(filepath.Join(dir, results.TablesFile), m)
}

// ProjectionFile is the name of the page that [WriteProjection] writes.
const ProjectionFile = "projection.html"

// ProjectionEnding prints the summary of a projection: the nines of each system, the largest
// contribution to its downtime, and what to measure next.
func ProjectionEnding(w io.Writer, ps []*project.Projection, v View) error {
	return v.print(w, section.ProjectionSummary(ps))
}

// ProjectionTerminal prints the tables of a projection for a terminal of the given width.
func ProjectionTerminal(w io.Writer, ps []*project.Projection, width int) error {
	parts := section.ProjectionParts(ps)
	return render.Terminal{Width: width}.Tables(w, tablesOf(parts[:len(parts)-1]), section.ProjectionHeadlines(ps)...) // the last part, the sources, is omitted
}

// ProjectionMarkdown writes the tables of a projection, and the sources of its rates, as Markdown.
func ProjectionMarkdown(w io.Writer, ps []*project.Projection) error {
	m := render.NewMarkdown("Projected availability per year")
	m.Messages(section.ProjectionMessages(ps)...)
	m.Parts(section.Part{Tables: tablesOf(section.ProjectionParts(ps))})
	data, err := m.Bytes()
	if err == nil {
		_, err = w.Write(data)
	}
	if err != nil {
		return fmt.Errorf("write the projection: %w", err)
	}
	return nil
}

// WriteProjection atomically writes projection.html in dir, and returns its path.
func WriteProjection(dir string, ps []*project.Projection) (string, error) {
	page, err := render.ProjectionPage(ps)
	if err != nil {
		return "", fmt.Errorf("make the page of the projection: %w", err)
	}
	path := filepath.Join(dir, ProjectionFile)
	return path, results.WriteBytes(path, page)
}
