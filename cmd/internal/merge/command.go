// Package merge implements nines merge, which finds slices and passes them to the command that made them.
package merge

import (
	"context"
	"errors"
	"fmt"

	"nines/bench/run/assembly"
	"nines/cmd/internal/cmdline"
	"nines/cmd/internal/console"
	"nines/cmd/internal/exit"
	"nines/cmd/internal/explore"
	"nines/cmd/internal/scorecard"
	"nines/cmd/internal/sliceset"
	"nines/cmd/internal/thresholdreport"
)

// Command is nines merge, with its flags.
type Command struct {
	Dirs []string `arg:"" name:"dir" predictor:"file" help:"Results directories of slices, or directories or zip archives that contain them at any depth."`
	Flags
}

// Flags are the flags that nines k8s merge has too.
type Flags struct {
	cmdline.ThresholdFlags
	cmdline.BaselineFlag
	Out string `predictor:"directory" placeholder:"DIR" group:"Output:" help:"Directory for the merged results. It must be new or empty, or hold an earlier merge of these slices. Default: results/merged-TIME."`
	cmdline.Output
}

// CheckOptions returns the flags that concern thresholds.
func (c *Flags) CheckOptions() thresholdreport.Options {
	return thresholdreport.Options{
		Command: "nines merge", Thresholds: c.Threshold, Baseline: c.Baseline,
		JUnit: c.JUnit, Out: c.Out, Quiet: c.Quiet, AcceptPartialView: c.AcceptPartialView,
	}
}

// Help returns the details for nines merge --help.
func (*Command) Help() string {
	return "Merges the results that nines run, scorecard or explore recorded with --slice I/N into one ordinary results directory, " +
		"and reports it as that command would. The slices must have the same build, scenario and N. They are not changed.\n\n" +
		"If a slice is missing or incomplete, merge reports the rest and prints the command that completes it. Then merge again.\n\n" +
		"Give it all attempts at a slice. A later one supplies what an earlier one lacks or has invalid, but never replaces " +
		"a violation, a breached threshold or a lost write." +
		cmdline.Examples(
			"nines merge slice-1 slice-2 slice-3 --out merged",
			"nines merge artifacts --out merged --threshold 'write_downtime < 5s' --junit junit.xml",
		) +
		ExitCodes()
}

// ExitCodes returns the help text on the exit codes of a merge.
func ExitCodes() string {
	return cmdline.ExitCodes(cmdline.Codes{
		exit.Violation:   "A consistency violation, a breached threshold or a finding, even if a slice is missing.",
		exit.Usage:       "Invalid input, slices that do not belong together, or the output cannot be written.",
		exit.Invalid:     "A missing or incomplete slice, a flaw that affects what was asked, or an inconclusive verdict or threshold.",
		exit.Interrupted: cmdline.Interrupted,
	})
}

// Run implements the command.
func (c *Command) Run(ctx context.Context, t console.Terminal, outside assembly.Outside) error {
	set, notFound := sliceset.Find(ctx, c.Dirs)
	if notFound == nil {
		defer set.Close()
	}
	if notFound == nil && c.JUnit != "" {
		if err := set.CheckOutside(c.JUnit); err != nil {
			return exit.BadInput(fmt.Errorf("--junit: %w", err))
		}
	}
	return thresholdreport.RunInterruptible(ctx, t.Err, c.CheckOptions(), func(checks *thresholdreport.Checks) error {
		if notFound != nil { // returned here, so that the JUnit file has it
			return notFound
		}
		if err := c.checkThresholds(set.Kind); err != nil {
			return exit.BadInput(err)
		}
		return set.Explain(merge(ctx, t, sliceset.Request{Set: set, Out: c.Out, Output: c.Output.Mode(), Checks: checks, Outside: outside}))
	})
}

// checkThresholds refuses the flags that would have no effect on this kind of slices.
func (c *Command) checkThresholds(kind sliceset.Kind) error {
	given := c.Threshold != nil || c.Baseline != ""
	switch {
	case given && kind == sliceset.Search:
		return errors.New("a search applies its thresholds to each trial, so merge takes none: give --threshold to every slice of nines explore")
	case (given || c.JUnit != "") && kind == sliceset.Scorecard:
		return errors.New("a scorecard has no thresholds: remove --threshold, --baseline and --junit")
	}
	return nil
}

func merge(ctx context.Context, t console.Terminal, r sliceset.Request) error {
	switch r.Kind {
	case sliceset.Scorecard:
		return scorecard.Merge(ctx, t, r)
	case sliceset.Search:
		return explore.Merge(ctx, t, r)
	case sliceset.Run, sliceset.Series:
		return mergeRuns(ctx, t, r)
	default:
		return fmt.Errorf("no command merges directories that have a %s", r.Kind)
	}
}
