package scorecard

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"maps"
	"os"
	"slices"
	"strings"

	"nines/analysis"
	"nines/analysis/report"
	"nines/analysis/scorecard"
	"nines/cmd/internal/console"
	"nines/cmd/internal/exit"
	"nines/cmd/internal/runner"
	"nines/cmd/internal/sliceset"
	"nines/internal/humanize"
	"nines/results"
)

// runSlice runs the steps of the slice c.Slice. If an earlier attempt at it is in o.Out, it continues that one.
func runSlice(ctx context.Context, t console.Terminal, o runner.Options, plans []systemPlan, c *scorecard.Card, groups []*group) error {
	c.Command = c.Slice.Command(c.Command)
	c.Slices = []results.SliceRecord{{Slice: c.Slice}}
	r := newScoreRun(t, o, c)
	lock, err := r.openSlice(ctx, o.Out)
	if err != nil {
		return err
	}
	defer lock.Close()
	if r.card.Slices[0].Complete {
		return runner.FinishedSliceError(r.dir, c.Slice)
	}
	r.card.Slices[0].Begin(results.ThisMachine(r.dir))
	if err := r.writeCard(); err != nil {
		return err
	}
	if plans, err = r.remaining(ctx, plans, groups); err != nil {
		return err
	}
	r.measure(ctx, plans)
	r.card.Slices[0].Complete = r.failed == nil && ctx.Err() == nil
	r.failed = errors.Join(r.failed, r.writeCard())
	return r.conclude(ctx, t, o.Output)
}

// openSlice creates or reopens the directory of a slice, and locks it.
func (r *scoreRun) openSlice(ctx context.Context, dir string) (lock *os.File, err error) {
	if dir == "" || !IsDir(dir) {
		r.card.Slices[0].Begin(results.ThisMachine(cmp.Or(dir, "results")))
		if r.dir, err = createDir(dir, r.card); err != nil {
			return nil, err
		}
		return runner.LockDir(ctx, r.dir, 0, nil)
	}
	show := console.NewDisplay(r.terminal.Err, r.output.Quiet)
	defer show.Close()
	if lock, err = sliceset.LockAgain(ctx, dir, show); err != nil {
		return nil, err
	}
	earlier, err := scorecard.Read(dir)
	if err == nil {
		err = checkSameSlice(dir, earlier, r.card)
	}
	if err != nil {
		return nil, errors.Join(exit.BadInput(err), lock.Close())
	}
	r.dir, r.card = dir, earlier
	show.Line("continuing slice %s", earlier.Slice)
	return lock, nil
}

func checkSameSlice(dir string, earlier, now *scorecard.Card) error {
	if earlier.Slice != now.Slice {
		return fmt.Errorf("%s holds a scorecard that is not slice %s: choose a new directory", dir, now.Slice)
	}
	was := append(sliceset.Build(earlier.Versions), properties(earlier)...)
	is := append(sliceset.Build(results.BuildVersions()), properties(now)...)
	if differences := sliceset.Differences(was, is); differences != "" {
		differences += sliceset.DescribeCommands(earlier.Command, now.Command)
		return fmt.Errorf("%s holds slice %s of another scorecard (%s): choose a new directory", dir, now.Slice, differences)
	}
	return nil
}

// properties returns what all slices of a scorecard have in common, apart from their build.
func properties(c *scorecard.Card) []sliceset.Property {
	var all []sliceset.Property
	for _, limit := range []string{"--time-limit", "--max-rate"} { // no scenario has them
		if at := slices.Index(c.Command, limit); at >= 0 && at+1 < len(c.Command) {
			all = append(all, sliceset.Property{Name: limit, Value: c.Command[at+1]})
		}
	}
	for i, row := range c.Rows {
		var steps []sliceset.Property
		for _, name := range slices.Sorted(maps.Keys(row.Split)) {
			step := row.Split[name]
			where := fmt.Sprintf("%s of row %d in slice %d", name, i, step.Slice)
			steps = append(steps, sliceset.Property{Name: where, Value: step.Scenario, Relative: step.Relative})
		}
		all = append(all, sliceset.Digest("the digest of the scenarios of "+row.System, steps))
	}
	return all
}

// reportSlice lists the steps of a slice. It publishes no values, because a ranking of some systems would pass for one of all.
func reportSlice(t console.Terminal, o console.Mode, dir string, c *scorecard.Card) error {
	if err := report.Scorecard(io.Discard, dir, c, report.View{}); err != nil {
		return err
	}
	var b strings.Builder
	if c.Incomplete != "" && c.Slices[0].Complete {
		fmt.Fprintf(&b, "Incomplete: %s\n", c.Incomplete)
	}
	for _, row := range c.Rows {
		if steps := describeOwnSteps(&row, c.Slice); steps != "" {
			fmt.Fprintf(&b, "%s: %s\n", row.System, steps)
		}
	}
	if b.Len() == 0 {
		b.WriteString("The scorecard has no step for this slice, but nines merge needs its directory.\n")
	}
	if !c.Slices[0].Complete {
		fmt.Fprintf(&b, "It did not finish. To continue, run: %s\n", humanize.ShellWords(append(slices.Clone(c.Command), "--out", dir)...))
	}
	var err error
	if o.JSON {
		err = writeJSON(t.Out, dir, c)
	} else if !o.Quiet {
		_, err = fmt.Fprintf(t.Out, "Slice %s of a scorecard, in %s\n%sFor the tables, combine all slices with nines merge.\n", c.Slice, dir, &b)
	}
	return cmp.Or(err, exitStatus(c))
}

func describeOwnSteps(row *scorecard.Row, slice results.Slice) string {
	var steps []string
	for _, name := range row.Planned {
		switch {
		case row.Split[name].Slice != slice.Index:
		case row.LacksResults(name):
			steps = append(steps, name+" (no results)")
		default:
			steps = append(steps, name)
		}
	}
	text := strings.Join(steps, ", ")
	switch {
	case row.Verdict == analysis.VerdictIllegal && row.Expected:
		return text + "; a consistency violation, as expected of its protocol"
	case row.Verdict == analysis.VerdictIllegal:
		return text + "; a consistency violation"
	case row.Verdict == analysis.VerdictUnknown:
		return text + "; an inconclusive consistency check"
	}
	return text
}
