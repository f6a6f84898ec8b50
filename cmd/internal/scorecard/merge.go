package scorecard

import (
	"context"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"slices"

	"nines/cmd/internal/console"
	"nines/cmd/internal/exit"
	"nines/cmd/internal/sliceset"
	"nines/internal/base/slicing"
	"nines/internal/comparison/scorecard"
	"nines/internal/measurement/slicerecord"
)

// Merge merges the slices of a scorecard into the directory of an ordinary one, and reports it.
func Merge(ctx context.Context, t console.Terminal, r sliceset.Request) error {
	cards, err := readSlices(r.Set)
	if err != nil {
		return err
	}
	out, err := r.OpenOut(ctx, r.Out)
	if err != nil {
		return err
	}
	defer out.Close()
	merged := mergeCards(r.Set, cards)
	for _, row := range merged.Rows {
		if err := copySteps(r.Set, &row, filepath.Join(out.Dir, row.System)); err != nil {
			return err
		}
	}
	if err := writeCardAndRates(out.Dir, merged); err != nil {
		return err
	}
	r.Advise(t.Err, merged.Slices)
	err = Report(ctx, t, r.Output, out.Dir)
	if errors.Is(err, errNoStep) && slicerecord.Gaps(merged.Slices) != nil {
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

// mergeCards returns the card as it is before a report.
func mergeCards(set *sliceset.Set, cards map[string]*scorecard.Card) *scorecard.Card {
	merged := *cards[set.Inputs[0].Dir]
	merged.Rows = slices.Clone(merged.Rows)
	merged.Slice, merged.Command = slicing.Slice{}, set.Command(slicing.Slice{})
	var present []slicerecord.Record
	for _, in := range set.Inputs {
		c := cards[in.Dir]
		present = append(present, c.Slices[0])
		if c.Started.Before(merged.Started) {
			merged.Started = c.Started
		}
		for _, row := range c.Rows {
			if i := merged.RowOf(row.System); row.Stuck != "" {
				merged.Rows[i].Stuck = row.Stuck
				merged.Rows[i].Planned = row.Planned
			}
		}
	}
	merged.Slices = slicerecord.All(set.Count, present)
	return &merged
}

// copySteps copies each step of a system from its slice, in place of what an earlier merge has left in dir.
func copySteps(set *sliceset.Set, row *scorecard.Row, dir string) error {
	owners := map[string]int{scorecard.StuckStep: row.Split[scorecard.FaultStep].Slice}
	for name := range row.Steps.ByName() {
		owners[name] = row.Split[name].Slice
	}
	for name, owner := range owners {
		if err := os.RemoveAll(filepath.Join(dir, name)); err != nil {
			return err
		}
		at := slices.IndexFunc(set.Inputs, func(in sliceset.Input) bool { return in.Slice.Index == owner })
		if at < 0 {
			continue
		}
		from := filepath.Join(row.System, name)
		if _, err := os.Lstat(filepath.Join(set.Inputs[at].Dir, from)); errors.Is(err, fs.ErrNotExist) {
			continue
		}
		if err := sliceset.Copy(set.Inputs[at].Dir, from, filepath.Join(dir, name)); err != nil {
			return err
		}
	}
	return nil
}
