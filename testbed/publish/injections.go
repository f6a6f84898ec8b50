package main

import (
	"encoding/json"
	"fmt"
	"io/fs"
	"math"
	"path/filepath"
	"slices"
	"strings"

	"nines/analysis"
	pages "nines/analysis/report"
	"nines/bench"
	"nines/results"
)

// injectionsFile has the result of every injection of a run, which no report lists.
const injectionsFile = "injections.json"

// injections are those of one fault into one system.
type injections struct {
	System    string    `json:"system"`
	Fault     string    `json:"fault"`
	Outages   []float64 `json:"write_slo_outage_ms"`
	Elections int       `json:"with_new_leader"` // those after which another node led
}

// writeInjections collects the injections of a run or a series, from the trials whose outages are valid.
func writeInjections(dir string) error {
	var all []injections
	err := filepath.WalkDir(dir, func(name string, e fs.DirEntry, err error) error {
		switch {
		case err != nil:
			return err
		case e.Name() == results.FirstAttemptDir:
			return fs.SkipDir
		case e.Name() != results.TrialSummaryFile:
			return nil
		}
		var trial analysis.Summary
		if err := readJSON(name, &trial); err != nil || slices.Contains(pages.InvalidMetrics(&trial), "write_slo_outage_ms") {
			return err
		}
		all = addInjections(all, &trial)
		return nil
	})
	if err != nil {
		return err
	}
	var lines []string
	for _, in := range all {
		line, err := json.Marshal(in)
		if err != nil {
			return fmt.Errorf("%s under %s: %w", in.System, in.Fault, err)
		}
		lines = append(lines, string(line))
	}
	return writeFile(filepath.Join(dir, injectionsFile), []byte("[\n"+strings.Join(lines, ",\n")+"\n]\n"))
}

func addInjections(all []injections, trial *analysis.Summary) []injections {
	system, _, _ := strings.Cut(trial.Facts.System, ",") // the values of the matrix follow
	for _, e := range trial.Episodes {
		if e.NA != "" || e.Error != "" {
			continue
		}
		i := indexOfInjections(all, system, e.Fault)
		if i < 0 {
			i = len(all)
			all = append(all, injections{System: system, Fault: e.Fault})
		}
		for _, k := range e.ByKind {
			if k.Kind == bench.Write.String() {
				all[i].Outages = append(all[i].Outages, math.Round(float64(k.OutSLO.Total)))
			}
		}
		if n := e.Outcome.NewLeaders; n != nil && *n > 0 {
			all[i].Elections++
		}
	}
	return all
}

func indexOfInjections(all []injections, system, fault string) int {
	return slices.IndexFunc(all, func(in injections) bool { return in.System == system && in.Fault == fault })
}
