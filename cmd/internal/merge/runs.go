package merge

import (
	"context"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"nines/analysis"
	"nines/analysis/claims"
	"nines/analysis/report"
	"nines/cmd/internal/console"
	"nines/cmd/internal/exit"
	"nines/cmd/internal/resultdir"
	"nines/cmd/internal/runner"
	"nines/cmd/internal/sliceset"
	"nines/cmd/internal/thresholdreport"
	"nines/results"
)

// mergeRuns merges and reports the slices of a run or of a series, and returns the exit status of the results.
//
// It trusts the manifest of a slice only for which trials the slice was given. It does not repeat the assignment, so it
// merges any division of the trials.
func mergeRuns(ctx context.Context, t console.Terminal, r sliceset.Request) error {
	subdirs, err := subdirsOf(r.Set)
	if err != nil {
		return err
	}
	runs, err := prepare(r, subdirs)
	if err != nil {
		return err
	}
	for _, run := range runs {
		if err := run.chooseTrials(ctx, r.Checks); err != nil {
			return exit.BadInput(err)
		}
	}
	out, err := r.OpenOut(ctx, r.Out)
	if err != nil {
		return err
	}
	defer out.Close()
	var merged []*results.Run
	for i, run := range runs {
		written, err := run.write(ctx, filepath.Join(out.Dir, subdirs[i]), r.Checks.Flags(i))
		if err != nil {
			return err
		}
		merged = append(merged, written)
	}
	defer r.Advise(t.Err, recordsOf(r.Count, merged))
	if r.Kind == sliceset.Series {
		return reportSeries(ctx, t, r, out.Dir, merged)
	}
	return reportRun(ctx, t, r, merged[0])
}

// subdirsOf returns where each input has its runs.
func subdirsOf(set *sliceset.Set) (subdirs []string, err error) {
	if set.Kind == sliceset.Run {
		return []string{"."}, nil
	}
	err = set.Require("scenarios", func(in sliceset.Input) ([]sliceset.Property, error) {
		head, err := results.OpenSeries(in.Dir)
		subdirs = head.Runs
		if at := slices.IndexFunc(subdirs, func(name string) bool { return results.TrialName(name) != name }); at >= 0 {
			return nil, fmt.Errorf("%s lists the run %q, which is not a subdirectory", in.Dir, subdirs[at])
		}
		return []sliceset.Property{{Name: "the list of scenarios", Value: strings.Join(subdirs, " ")}}, err
	})
	return subdirs, err
}

// prepare reads the runs and checks the thresholds, before anything is written.
func prepare(r sliceset.Request, subdirs []string) (runs []*slicedRun, err error) {
	var plans []thresholdreport.Plan
	for _, subdir := range subdirs {
		run, err := read(r.Set, subdir, r.Outside)
		if err != nil {
			return nil, err
		}
		plan := thresholdreport.PlanOf(run.scenario)
		for _, s := range run.inputs {
			plan.Begun = append(plan.Begun, s.run)
		}
		if r.Kind == sliceset.Series {
			plan.Name = subdir
		}
		runs, plans = append(runs, run), append(plans, plan)
	}
	return runs, r.Checks.Prepare(plans...)
}

// evaluate opens a merged run, and records the outcomes of its thresholds.
func evaluate(ctx context.Context, checks *thresholdreport.Checks, merged *results.Run) (*results.Run, []analysis.Summary, error) {
	run, err := resultdir.Open(ctx, merged.Dir())
	if err != nil {
		return nil, nil, err
	}
	checks.Evaluate(run.Dir(), run.Summaries)
	checks.Doubt(run.Run)
	checks.Record(run.Dir(), true)
	return run.Run, run.Summaries, nil
}

func reportRun(ctx context.Context, t console.Terminal, r sliceset.Request, run *results.Run) error {
	run, all, err := evaluate(ctx, r.Checks, run)
	if err != nil {
		return err
	}
	if len(all) == 0 {
		resultdir.WarnIfIncomplete(t.Err, run)
		return exit.OfRun(run, nil)
	}
	years, err := resultdir.WriteReport(run, all, report.Other{})
	if err != nil {
		return err
	}
	if err := resultdir.Print(t.Out, r.Output, run, all, years); err != nil {
		return err
	}
	return exit.OfRun(run, all, r.Checks.Asked(run.Dir())...)
}

func reportSeries(ctx context.Context, t console.Terminal, r sliceset.Request, dir string, runs []*results.Run) error {
	if err := writeSeries(r, dir); err != nil {
		return err
	}
	series, err := runner.OpenSeries(dir, nil)
	if err != nil {
		return err
	}
	for _, run := range runs {
		run, all, err := evaluate(ctx, r.Checks, run)
		if err != nil {
			return err
		}
		if err := series.AddReport(run, all); err != nil {
			return err
		}
	}
	if len(series.Parts) == 0 {
		return series.Status()
	}
	return series.Conclude(r.Output, t, nil, series.Status())
}

// writeSeries writes the list of the runs, and the claims that they test.
func writeSeries(r sliceset.Request, dir string) error {
	from := r.Inputs[0].Dir
	head, err := results.OpenSeries(from)
	if err != nil {
		return exit.BadInput(err)
	}
	head.Slice, head.Command = results.Slice{}, r.Command(results.Slice{})
	if err := results.WriteJSON(filepath.Join(dir, results.SeriesFile), &head); err != nil {
		return err
	}
	for _, name := range []string{results.ClaimsFile, results.ClaimsTables, results.TablesFile} {
		if err := os.RemoveAll(filepath.Join(dir, name)); err != nil {
			return err
		}
	}
	var tested claims.Report
	switch err := results.ReadJSON(filepath.Join(from, results.ClaimsFile), "nines claims", &tested); {
	case errors.Is(err, fs.ErrNotExist):
		return nil
	case err != nil:
		return err
	}
	tested.AcceptPartialView = tested.AcceptPartialView || r.Checks != nil && r.Checks.AcceptPartialView
	return results.WriteJSON(filepath.Join(dir, results.ClaimsFile), &tested)
}

// recordsOf says of each slice whether it is complete in all the merged runs.
func recordsOf(count int, runs []*results.Run) []results.SliceRecord {
	records := results.AllSlices(count, nil)
	for i := range records {
		records[i].Complete = true
	}
	for _, run := range runs {
		for i, s := range run.Manifest().Merged {
			records[i].Complete = records[i].Complete && s.ToComplete == nil
		}
	}
	return records
}
