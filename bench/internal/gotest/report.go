package gotest

import (
	"flag"
	"fmt"
	"io"
	"path/filepath"
	"testing"

	"nines/analysis"
	pages "nines/analysis/report"
	"nines/results"
)

// artifactDir returns the directory for the files that a test keeps, or "" without go test -artifacts.
func artifactDir(t testing.TB) string {
	if f := flag.Lookup("test.artifacts"); f == nil || f.Value.String() != "true" {
		return ""
	}
	return t.ArtifactDir()
}

// writeReport adds summary.csv, the tables, the charts and the page to a results directory that has one trial.
// It analyzes the trial if summary is nil.
func writeReport(dir string, summary *analysis.Summary) error {
	run, err := results.Open(dir)
	if err != nil {
		return err
	}
	if summary == nil {
		s, err := analysis.Trial(run.TrialDirs()[0], analysis.Options{})
		if err != nil {
			return err
		}
		summary = &s
	}
	all := []analysis.Summary{*summary}
	err = results.WriteFile(run.Path(results.SummaryFile), func(w io.Writer) error { return pages.SummaryCSV(w, all) })
	if err != nil {
		return err
	}
	return pages.Write(dir, run.Manifest(), all, pages.Beside{})
}

// reportLine calls [writeReport] for a failed trial, and returns the line that points to the report.
func reportLine(dir string, summary *analysis.Summary) string {
	if err := writeReport(dir, summary); err != nil {
		return fmt.Sprintf("The trial is in %s. Its report could not be written: %v", dir, err)
	}
	return "Report: " + filepath.Join(dir, results.ReportFile)
}
