package compare

import (
	"context"

	"nines/cmd/internal/cmdline"
	"nines/cmd/internal/console"
	"nines/cmd/internal/exit"
	"nines/cmd/internal/figure"
	"nines/cmd/internal/thresholdreport"
)

// Command is nines compare, with its flags.
type Command struct {
	Dirs       []string `arg:"" name:"dir" predictor:"directory" help:"Results directories. Of two, the first is the baseline."`
	SideBySide bool     `group:"Comparison:" help:"Show two runs side by side even if they have a system in common."`
	By         string   `enum:",system" default:"" placeholder:"system" group:"Comparison:" help:"Compare the systems of one run with each other."`
	Against    string   `placeholder:"SYSTEM" group:"Comparison:" help:"With --by system: the baseline system. Default: the first that supported every fault."`
	Metric     []string `placeholder:"NAME" group:"Comparison:" help:"Metrics to compare (see: nines list metrics), or all. Default: those of the summary, and a few others."`
	cmdline.ThresholdFlags
	JSON     bool   `xor:"print" group:"Output:" help:"Print the comparison as JSON instead of the summary."`
	Out      string `placeholder:"FILE" group:"Output:" help:"Write the HTML page to this file, or Markdown if its name ends in .md. Default for runs side by side: a new comparison.html."`
	Markdown bool   `xor:"print" group:"Output:" help:"Print the summary as Markdown, for a pull request."`
	Tables   bool   `xor:"print" group:"Output:" help:"Print all metrics before the summary."`
	figure.Flags
}

// Help returns the details for nines compare --help.
func (*Command) Help() string {
	return "For two runs of the same system, shows how each metric changed and whether the change is statistically significant. Thresholds " +
		"apply to the second run, with the first as their baseline. More runs, or two with different systems, are shown side by side on " +
		"one page, and the exit code is then that of nines report for the worst of them. See docs/comparing.md." +
		cmdline.Examples(
			"nines compare OLD NEW --threshold 'latency_p99 < baseline + 10%'",
			"nines compare OLD NEW --markdown",
			"nines compare results/defaults results/ttl20 results/ttl5",
			"nines compare results/quickstart-20260101-120000 --by system",
		) +
		cmdline.ExitCodes(cmdline.Codes{
			exit.Breached:    "A breached threshold. Side by side: a consistency violation.",
			exit.Invalid:     "Nothing to compare, or an inconclusive threshold. Side by side: an invalid trial or an incomplete run.",
			exit.Interrupted: cmdline.Interrupted,
		})
}

// Run implements the command.
func (c *Command) Run(ctx context.Context, t console.Terminal) error {
	o := thresholdreport.Options{Command: "nines compare", Thresholds: c.Threshold, JUnit: c.JUnit, Lenient: true, AcceptPartialView: c.AcceptPartialView}
	return thresholdreport.RunInterruptible(ctx, t.Err, o, func(checks *thresholdreport.Checks) error {
		return c.run(ctx, t, checks)
	})
}
