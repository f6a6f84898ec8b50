// Package report turns the summaries of trials into something to read: the summary that a command
// prints last ([Ending]), full tables for a terminal ([Terminal]), and tables.md, charts/ and
// report.html in the results directory ([Write]). It does the same for comparisons, saturation
// searches, projections, calibrations and claims.
//
// Systems appear in the order of the summaries, so pass them in the order of the scenario. Values
// from trials that cannot be relied on carry a mark, which a note explains. The
// HTML page is one file that needs no network and can be read without scripts.
//
// Wording and layout may change between versions. Programs should read summary.csv and the JSON
// files.
//
// This package is an implementation detail of nines.
package report

import (
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"slices"
	"sync"

	"nines/analysis"
	"nines/analysis/episodes"
	"nines/analysis/internal/render"
	"nines/analysis/internal/section"
	"nines/analysis/project"
	"nines/analysis/threshold"
	"nines/results"
)

// A View describes the terminal on which a summary is printed, and where the full results are.
type View struct {
	Width int // in characters; 0 if it is not known
	// TableWidth is the width that the first table may take to keep each row on one line, if that exceeds Width.
	TableWidth int
	Colour     bool
	Rest       []Place
	// Command repeats the run. The summary shows it beside a consistency violation.
	Command []string
	// Verbose adds the evidence for each warning, and the definitions of the columns.
	Verbose bool
	// Warnings are about the run as a whole: see [results.Manifest.Warnings].
	Warnings []string
	// Incomplete is [results.Manifest.Incomplete], with which the summary begins.
	Incomplete string
}

// A Place names a file or a command that provides more detail.
type Place struct{ Name, Path string }

func (v View) print(w io.Writer, s section.Summary) error {
	s.Warnings = append(s.Warnings, section.RunWarnings(v.Warnings)...)
	s.Headline = append(section.Incomplete(v.Incomplete), s.Headline...)
	var links []render.Link
	for _, p := range v.Rest {
		links = append(links, render.Link(p))
	}
	return render.Terminal{Width: v.Width, TableWidth: v.TableWidth, Colour: v.Colour, Verbose: v.Verbose}.Summary(w, s, links)
}

// Beside holds the optional inputs of a report: yearly projections, and another run to compare with.
type Beside struct {
	Years   []*project.Projection // projections for the run's systems, with the built-in fault rates
	Against Other                 // the run with which real-time and virtual-time downtime are compared

	NoChartFiles bool // [Write] omits charts/, which takes most of its time; the page keeps its charts
}

// Other is another run. The zero value means that there is none.
type Other struct {
	Run string // the name of its directory
	Set episodes.Set
}

func (b Beside) report(m results.Manifest, summaries []analysis.Summary) *section.Report {
	r := section.NewReport(m, summaries)
	r.Years, r.OtherRun, r.Other = b.Years, b.Against.Run, b.Against.Set
	return r
}

// Ending prints the summary of a run: any violation, each system's downtime under each fault, its
// latency and error rate, the consistency checks that it passed, what was measured, and any warnings.
func Ending(w io.Writer, summaries []analysis.Summary, v View) error {
	return v.print(w, section.NewReport(results.Manifest{Command: v.Command}, summaries).Summary())
}

// Terminal prints the main tables of a run for a terminal of the given width in characters. The
// columns of a table that is too wide continue below it.
func Terminal(w io.Writer, summaries []analysis.Summary, b Beside, width int) error {
	r := b.report(results.Manifest{}, summaries)
	return render.Terminal{Width: width}.Tables(w, tablesOf(r.Parts(section.Terminal)), r.YearMessages()...)
}

// Histograms prints the latency histogram of each system, for a terminal of the given width in characters. For a
// saturation search, they are of the trials at the knees.
func Histograms(w io.Writer, m results.Manifest, summaries []analysis.Summary, width int) error {
	terminal := render.Terminal{Width: width}
	if tables := section.NewReport(m, summaries).Histograms(); len(tables) > 0 {
		return terminal.Tables(w, tables)
	}
	return terminal.Tables(w, nil, section.Message{Text: "There is no latency histogram: it needs timed requests, from trials that did not share the machine."})
}

func tablesOf(parts []section.Part) (tables []section.Table) {
	for _, p := range parts {
		tables = append(tables, p.Tables...)
	}
	return tables
}

// Agreement prints downtime in real time beside downtime in virtual time, where the set has both.
// It says so if the set does not.
func Agreement(w io.Writer, set episodes.Set, width int) error {
	if t := section.RealAgainstVirtual(set); len(t.Rows) > 0 {
		return render.Terminal{Width: width}.Tables(w, []section.Table{t})
	}
	return render.Terminal{Width: width}.Tables(w, nil, section.Message{Text: "No fault was injected in both real and virtual time with the same length, system and number of nodes."})
}

// Write writes episodes.json, tables.md, charts/ and report.html in the results directory dir. Each file
// is written atomically.
func Write(dir string, m results.Manifest, summaries []analysis.Summary, b Beside) error {
	var (
		r       = b.report(m, summaries)
		page    sync.WaitGroup // the page draws charts too, so it is made in parallel
		html    []byte
		pageErr error
	)
	var err error
	if r.Thresholds, err = readThresholds(dir, m.Gaps); err != nil {
		return err
	}
	page.Go(func() { html, pageErr = render.RunPage(r, dir) })
	tables, err := render.RunMarkdown(r)
	if err == nil {
		set := r.Episodes()
		set.Incomplete = m.Incomplete()
		err = errors.Join(results.WriteBytes(filepath.Join(dir, results.TablesFile), tables), set.Write(filepath.Join(dir, results.EpisodesFile)))
	}
	if !b.NoChartFiles {
		err = errors.Join(err, writeCharts(dir, chartFiles(r)))
	}
	if page.Wait(); pageErr != nil {
		err = errors.Join(err, fmt.Errorf("make the page: %w", pageErr))
	}
	if err != nil {
		return err
	}
	return results.WriteBytes(filepath.Join(dir, results.ReportFile), html)
}

// readThresholds reads the recorded outcomes of a run's thresholds, if it had any. If the run has gaps, the evidence for
// a pass is gone, whatever was recorded.
func readThresholds(dir string, gaps []results.Gap) ([]results.Threshold, error) {
	var all results.Thresholds
	err := results.ReadJSON(filepath.Join(dir, results.ThresholdsFile), "list of thresholds", &all)
	if errors.Is(err, os.ErrNotExist) {
		return nil, nil
	}
	for i := range all.Results {
		if r := threshold.ResultOf(all.Results[i]); gaps != nil {
			r.Doubt("the run is incomplete")
			all.Results[i] = r.Record()
		}
	}
	return all.Results, err
}

// A Live is the page of a run in progress: the results so far, the latest trials, and the running
// one. Make a new one whenever a trial ends.
type Live struct{ live render.Live }

// NewLive makes the page for the trials that are done.
func NewLive(m results.Manifest, done []analysis.Summary) (*Live, error) {
	m.Search = nil // a search in progress has no knees yet, so all its trials are shown
	return &Live{*render.NewLive(section.NewReport(m, slices.Clone(done)))}, nil
}

// Page renders the page with the running trial, which may be nil, and a status line.
func (l *Live) Page(now *analysis.Summary, says string) ([]byte, error) {
	return l.live.Page(now, says)
}
