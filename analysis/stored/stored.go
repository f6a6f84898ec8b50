// Package stored opens the results of a run. Every command reads them through [Open], so all measure a recording by the
// rules of this build, and agree on what it lacks.
//
// The records of the trials are the format, and package results migrates them. A summary.json is only a cache.
//
// This package is an implementation detail of nines.
package stored

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"strings"

	"nines/analysis"
	"nines/results"
)

// A Run is a results directory, with the summaries of its intact trials. Its manifest has the others as Gaps.
type Run struct {
	*results.Run
	Summaries []analysis.Summary // in the order of the manifest

	latency map[string][]byte // by trial, the latency logs that could not be saved
}

// Open verifies the records of the run in dir, and summarizes its trials. It saves the summaries that it had to compute,
// unless the directory cannot be written. A trial that is missing or damaged is a gap, and no error.
func Open(ctx context.Context, dir string) (*Run, error) { return open(ctx, dir, false) }

// Read is like [Open], but saves nothing.
func Read(ctx context.Context, dir string) (*Run, error) { return open(ctx, dir, true) }

func open(ctx context.Context, dir string, readOnly bool) (*Run, error) {
	run, err := results.Open(dir)
	if err != nil {
		return nil, err
	}
	dirs := run.TrialDirs()
	summaries, errs := summarizeAll(ctx, dirs, readOnly)
	if ctx.Err() != nil {
		return nil, ctx.Err()
	}
	r := &Run{Run: run, Summaries: summaries[:0], latency: map[string][]byte{}}
	damage := map[string]string{}
	for i, dir := range dirs {
		name, err := filepath.Base(dir), errs[i]
		if unsaved, ok := errors.AsType[*analysis.UnsavedError](err); ok {
			r.latency[name], err = unsaved.Latency, nil
		}
		switch {
		case err != nil:
			damage[name] = strings.NewReplacer(dir+": ", "", dir+string(filepath.Separator), "").Replace(err.Error())
		case summaries[i].Facts.Trial != name:
			damage[name] = "its directory holds the trial " + summaries[i].Facts.Trial
		default:
			r.Summaries = append(r.Summaries, summaries[i])
		}
	}
	findGaps(run, r.Summaries, damage)
	return r, nil
}

// FindGaps is what [Open] leaves to do for a command that has just recorded a run, and so has its summaries.
func FindGaps(run *results.Run, summaries []analysis.Summary) { findGaps(run, summaries, nil) }

// findGaps defines a complete run: it has a summary of each trial that it planned, and of each further part of those.
func findGaps(run *results.Run, summaries []analysis.Summary, damage map[string]string) {
	m := run.Manifest()
	accounted := map[string]bool{}
	for i := range summaries {
		accounted[summaries[i].Facts.Trial] = true
	}
	var gaps []results.Gap
	for _, e := range m.Trials {
		if accounted[e.Trial] {
			continue
		}
		accounted[e.Trial] = true
		gap := results.Gap{Trial: e.Trial, Damage: damage[e.Trial]}
		if _, err := os.Stat(trialDir(run, e.Trial)); err != nil && (e.State == results.Done || e.State == results.Failed) {
			gap.Damage = "its directory is missing"
		}
		gaps = append(gaps, gap)
	}
	// A further part enters the manifest only when it begins. A run that has ended has begun all that it could.
	for i := range summaries {
		f := &summaries[i].Facts
		next := results.PartName(results.TrialOfPart(f), results.PartNumber(f)+1)
		if m.Ended == nil && !results.IsLastPart(f) && f.Interrupted == nil && !accounted[next] {
			gaps = append(gaps, results.Gap{Trial: next})
		}
	}
	run.SetGaps(gaps)
}

func trialDir(run *results.Run, name string) string {
	return filepath.Join(run.Path(results.TrialsDir), name)
}

// NeedTrials returns an error if the run has no intact trial. verb says what the command does with them.
func (r *Run) NeedTrials(verb string) error {
	m := r.Manifest()
	switch {
	case len(r.Summaries) > 0:
		return nil
	case m.Damage() != nil:
		return fmt.Errorf("%s has no intact trial to %s: %w", r.Dir(), verb, m.Damage())
	}
	return fmt.Errorf("%s has no complete trial: there is nothing to %s", r.Dir(), verb)
}

// Responses returns the response times of the trial with one of the run's summaries.
func (r *Run) Responses(s *analysis.Summary) (*results.Responses, error) {
	if log, ok := r.latency[s.Facts.Trial]; ok {
		return results.DecodeResponses(results.LatencyFile, bytes.NewReader(log), s.Counts.Due)
	}
	return results.ReadResponses(trialDir(r.Run, s.Facts.Trial), s.Counts.Due)
}
