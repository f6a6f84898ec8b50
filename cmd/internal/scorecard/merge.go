package scorecard

import (
	"context"
	"errors"
	"fmt"
	"io/fs"
	"maps"
	"os"
	"path/filepath"
	"slices"

	"nines/analysis"
	"nines/analysis/scorecard"
	"nines/cmd/internal/attempt"
	"nines/cmd/internal/console"
	"nines/cmd/internal/exit"
	"nines/cmd/internal/explore"
	"nines/cmd/internal/sliceset"
	"nines/results"
)

// Merge merges the slices of a scorecard into the directory of an ordinary one, and reports it.
func Merge(ctx context.Context, t console.Terminal, r sliceset.Request) error {
	cards, err := readSlices(r.Set)
	if err != nil {
		return err
	}
	sources, err := chooseSteps(ctx, r.Set, cards)
	if err != nil {
		return exit.BadInput(err)
	}
	out, err := r.OpenOut(ctx, r.Out)
	if err != nil {
		return err
	}
	defer out.Close()
	merged := mergeCards(r.Set, cards, sources)
	for i, row := range merged.Rows {
		if err := copySteps(ctx, sources, i, row.System, filepath.Join(out.Dir, row.System)); err != nil {
			return err
		}
	}
	if err := writeCardAndRates(out.Dir, merged); err != nil {
		return err
	}
	r.Advise(t.Err, merged.Slices)
	err = Report(ctx, t, r.Output, out.Dir)
	if errors.Is(err, errNoStep) && results.SliceGaps(merged.Slices) != nil {
		fmt.Fprintln(t.Err, "warning:", err)
		return exit.Status(exit.Invalid)
	}
	return err
}

// readSlices returns the card of each slice by its directory, if all belong to one scorecard.
func readSlices(set *sliceset.Set) (map[string]*scorecard.Card, error) {
	cards := make(map[string]*scorecard.Card)
	err := set.Require("builds of nines", func(in sliceset.Input) ([]sliceset.Property, error) {
		c, err := scorecard.Read(in.Dir)
		if err != nil {
			return nil, err
		}
		cards[in.Dir] = c
		return sliceset.Build(c.Versions), nil
	})
	if err != nil {
		return nil, err
	}
	return cards, set.Require("scorecards", func(in sliceset.Input) ([]sliceset.Property, error) { return properties(cards[in.Dir]), nil })
}

// chooseSteps returns the attempt that supplies each step, unless its slice is missing.
func chooseSteps(ctx context.Context, set *sliceset.Set, cards map[string]*scorecard.Card) (map[stepID]sliceset.Input, error) {
	sources := make(map[stepID]sliceset.Input)
	for _, slice := range set.Present() {
		pieces := piecesOf(set.Attempts(slice), cards)
		for _, name := range slices.Sorted(maps.Keys(pieces)) {
			in, err := set.Choose(slice, name, func(in sliceset.Input) (attempt.Outcome, error) {
				return outcomeOf(ctx, in.Dir, cards[in.Dir], pieces[name])
			})
			if err != nil {
				return nil, err
			}
			for _, step := range pieces[name] {
				sources[step] = in
			}
		}
	}
	return sources, nil
}

// piecesOf divides the steps of a slice into those that must come from the same attempt, by a name for the user.
func piecesOf(attempts []sliceset.Input, cards map[string]*scorecard.Card) map[string][]stepID {
	pieces := make(map[string][]stepID)
	for i, row := range cards[attempts[0].Dir].Rows {
		isStuck := slices.ContainsFunc(attempts, func(in sliceset.Input) bool { return cards[in.Dir].Rows[i].Stuck != "" })
		for _, step := range allSteps() {
			if row.Split[step].Slice != attempts[0].Slice.Index {
				continue
			}
			name := row.System + "/" + step
			if step == scorecard.SearchStep || step == scorecard.LoadStep { // the systems were interleaved on one machine
				name = "the comparison of speed"
			} else if isStuck { // a row has one clock
				name = row.System
			}
			pieces[name] = append(pieces[name], stepID{i, step})
		}
	}
	return pieces
}

// outcomeOf returns what the attempt in dir has shown in some steps.
func outcomeOf(ctx context.Context, dir string, c *scorecard.Card, steps []stepID) (attempt.Outcome, error) {
	var all []analysis.Summary
	var status error
	var search *scorecard.Exploration
	finished := true
	for _, step := range steps {
		row := &c.Rows[step.plan]
		if step.name == scorecard.ExploreStep {
			var err error
			if search, err = explore.Result(filepath.Join(dir, row.System, step.name)); err != nil {
				return attempt.Outcome{}, err
			}
			finished = finished && (search != nil && search.Ended || !row.Plans(step.name))
			continue
		}
		run, trials, err := openStep(ctx, filepath.Join(dir, row.System, step.name))
		switch {
		case err != nil:
			return attempt.Outcome{}, err
		case run != nil:
			if m := run.Manifest(); m.Damage() != nil {
				return attempt.Outcome{}, fmt.Errorf("in %s/%s, %w", row.System, step.name, m.Damage())
			}
			all, status = append(all, trials...), exit.Worse(status, exit.OfRun(run, trials))
			if run.Manifest().Search == nil && slices.ContainsFunc(trials, func(s analysis.Summary) bool { return !s.Valid }) {
				status = exit.Worse(status, exit.Status(exit.Invalid)) // a scorecard asks for speed and downtime alike
			}
			finished = finished && run.Manifest().Ended != nil
		case slices.Contains(row.Planned, step.name):
			finished = false
		}
	}
	return withSearch(attempt.Of(all, finished, status, attempt.Breaches{}), search), nil
}

// withSearch adds a search for bugs to an outcome. An attempt with any finding is preferred, so that none is lost.
func withSearch(o attempt.Outcome, e *scorecard.Exploration) attempt.Outcome {
	if e == nil {
		return o
	}
	state := attempt.Valid
	if !e.Ended {
		state = attempt.Unfinished
	} else if !e.Conclusive {
		state = attempt.Invalid
	}
	if o.Trials == 0 || state < o.State {
		o.State = state
	}
	o.Trials += e.Trials
	o.Violation = o.Violation || e.Findings != nil
	return o
}

// mergeCards returns the card as it is before a report.
func mergeCards(set *sliceset.Set, cards map[string]*scorecard.Card, sources map[stepID]sliceset.Input) *scorecard.Card {
	merged := *cards[set.Inputs[0].Dir]
	merged.Rows = slices.Clone(merged.Rows)
	merged.Slice, merged.Command = results.Slice{}, set.Command(results.Slice{})
	used := make(map[string]bool) // by directory
	for step, in := range sources {
		used[in.Dir] = true
		if step.name == scorecard.FaultStep { // its attempt has all the steps that can be stuck
			row := &cards[in.Dir].Rows[step.plan]
			merged.Rows[step.plan].Stuck, merged.Rows[step.plan].Planned = row.Stuck, row.Planned
		}
	}
	var present []results.SliceRecord
	for _, slice := range set.Present() {
		record, all := results.SliceRecord{Slice: slice}, set.Attempts(slice)
		for i, in := range all {
			c := cards[in.Dir]
			if c.Started.Before(merged.Started) {
				merged.Started = c.Started
			}
			if used[in.Dir] || i == len(all)-1 && record.IsMissing() { // an empty slice supplies nothing
				record.Machines = append(record.Machines, c.Slices[0].Machines...)
			}
		}
		record.Complete = set.Finished(slice, func(in sliceset.Input) bool { return cards[in.Dir].Slices[0].Complete })
		present = append(present, record)
	}
	merged.Slices = results.AllSlices(set.Count, present)
	return &merged
}

// copySteps copies each step of the system in row i from its source, in place of what an earlier merge has left in dir.
func copySteps(ctx context.Context, sources map[stepID]sliceset.Input, i int, system, dir string) error {
	inputs := map[string]sliceset.Input{scorecard.StuckStep: sources[stepID{i, scorecard.FaultStep}]}
	for _, name := range allSteps() {
		inputs[name] = sources[stepID{i, name}]
	}
	for name, in := range inputs {
		if err := os.RemoveAll(filepath.Join(dir, name)); err != nil {
			return err
		}
		from := filepath.Join(system, name)
		if _, err := os.Lstat(filepath.Join(in.Dir, from)); in.Dir == "" || errors.Is(err, fs.ErrNotExist) {
			continue
		}
		if err := sliceset.Copy(ctx, in.Dir, from, filepath.Join(dir, name)); err != nil {
			return err
		}
	}
	return nil
}
