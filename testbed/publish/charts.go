package main

import (
	"context"
	"fmt"
	"path/filepath"
	"time"

	"nines/analysis"
	"nines/analysis/plot"
	reports "nines/analysis/report"
	"nines/analysis/saturation"
	"nines/analysis/scorecard"
	"nines/analysis/stored"
	"nines/results"
)

// redraw draws the published charts of the run in dir again. It uses the summaries that the measured revision wrote, so
// the values stay those of the published tables.
func redraw(dir, root string) error {
	index, chartsOf := results.ManifestFile, runCharts
	if exists(filepath.Join(dir, scorecard.File)) {
		index, chartsOf = scorecard.File, scorecardCharts
	}
	target, err := publishedCopy(dir, index, root)
	if err != nil {
		return err
	}
	charts, err := chartsOf(dir)
	if err != nil {
		return err
	}
	for _, c := range charts {
		name := filepath.Join(target, results.ChartsDir, c.Name+".svg")
		if !exists(name) {
			continue
		}
		if err := writeChart(name, c); err != nil {
			return err
		}
	}
	return drawHeatMap(root, filepath.Base(target))
}

func writeChart(name string, c plot.Chart) error {
	data, err := c.SVG(plot.Page)
	if err != nil {
		return err
	}
	fmt.Println(name)
	return writeFile(name, data)
}

// publishedCopy returns the directory of the part whose index file has the same start as that of dir.
func publishedCopy(dir, index, root string) (string, error) {
	var run, published struct{ Started time.Time }
	if err := readJSON(filepath.Join(dir, index), &run); err != nil {
		return "", err
	}
	for _, p := range parts() {
		target := filepath.Join(root, publishedDir, p.name)
		if readJSON(filepath.Join(target, index), &published) == nil && published.Started.Equal(run.Started) {
			return target, nil
		}
	}
	return "", fmt.Errorf("no part was published from %s: name the directory that make reference printed", dir)
}

func runCharts(dir string) ([]plot.Chart, error) {
	m, all, err := recordedSummaries(dir)
	if err != nil {
		return nil, err
	}
	return reports.Charts(m, all), nil
}

func scorecardCharts(dir string) ([]plot.Chart, error) {
	c, err := scorecard.Read(dir)
	if err != nil {
		return nil, err
	}
	for i := range c.Rows {
		r := &c.Rows[i]
		for name, step := range r.Steps.ByName() {
			if !exists(filepath.Join(dir, r.System, name)) {
				continue
			}
			m, all, err := recordedSummaries(filepath.Join(dir, r.System, name))
			if err != nil {
				return nil, err
			}
			step.Trials = all
			if m.Search != nil {
				r.Steps.Found = saturation.Of(all, *m.Search).Systems[0]
			}
		}
	}
	return reports.ScorecardCharts(c), nil
}

func recordedSummaries(dir string) (m results.Manifest, all []analysis.Summary, err error) {
	run, err := stored.Open(context.Background(), dir)
	if err != nil {
		return m, nil, err
	}
	if m = run.Manifest(); m.Gaps != nil {
		return m, nil, fmt.Errorf("%s is incomplete: %s", dir, m.DescribeGaps())
	}
	return m, run.Summaries, nil
}
