package main

import (
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"slices"

	"nines/analysis"
	"nines/analysis/plot"
	reports "nines/analysis/report"
	"nines/results"
)

// heatMapFile has the real servers under the faults of two parts.
const heatMapFile = publishedDir + "/server-faults.svg"

// drawHeatMap draws [heatMapFile] again if it shows one of the changed parts.
func drawHeatMap(root string, changed ...string) error {
	shown := []string{failoverPart, degradedPart}
	if !slices.ContainsFunc(changed, func(part string) bool { return slices.Contains(shown, part) }) {
		return nil
	}
	var all []analysis.Summary
	for _, name := range shown {
		dir, err := sourceOf(name, root)
		if err != nil {
			return fmt.Errorf("%s was not drawn: %w", heatMapFile, err)
		}
		_, summaries, err := recordedSummaries(dir)
		if err != nil {
			return err
		}
		all = append(all, summaries...)
	}
	charts := reports.Charts(results.Manifest{}, all)
	i := slices.IndexFunc(charts, func(c plot.Chart) bool { return c.Name == "fault-table" })
	if i < 0 {
		return errors.New("the runs of the real servers have no table of faults")
	}
	return writeChart(filepath.Join(root, heatMapFile), charts[i])
}

// sourceOf returns the directory from which a part was published, whichever revision measured it.
func sourceOf(part, root string) (string, error) {
	names, _ := fs.Glob(os.DirFS(root), workDir+"/*/"+part+"-*") // the pattern is valid
	for _, name := range names {
		dir := filepath.Join(root, name)
		if _, err := publishedCopy(dir, results.ManifestFile, root); err == nil {
			return dir, nil
		}
	}
	return "", fmt.Errorf("%s lacks the published run of %s: run make reference PARTS=%[2]s", workDir, part)
}
