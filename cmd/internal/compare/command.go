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
	A       string   `arg:"" predictor:"directory" help:"Results directory of the baseline run."`
	B       string   `arg:"" optional:"" predictor:"directory" help:"Results directory of the run to compare with the baseline."`
	By      string   `enum:",system" default:"" placeholder:"system" group:"Comparison:" help:"Compare the systems of one run with each other."`
	Against string   `placeholder:"SYSTEM" group:"Comparison:" help:"With --by system: the baseline system. Default: the first that supported every fault."`
	Metric  []string `placeholder:"NAME" group:"Comparison:" help:"Metrics to compare (see: nines list metrics), or all. Default: those of the summary, and a few others."`
	cmdline.ThresholdFlags
	JSON     bool   `xor:"print" group:"Output:" help:"Print the comparison as JSON instead of the summary."`
	Out      string `placeholder:"FILE" group:"Output:" help:"Also write an HTML page with the differences in setup and both runs side by side. A name that ends in .md gets the Markdown summary instead."`
	Markdown bool   `xor:"print" group:"Output:" help:"Print the summary as Markdown, for a pull request."`
	Tables   bool   `xor:"print" group:"Output:" help:"Print all metrics before the summary."`
	figure.Flags
}

// Help returns the details for nines compare --help.
func (*Command) Help() string {
	return "Shows how each metric changed and whether the change is statistically significant. Thresholds apply to the second run, with " +
		"the first as their baseline. See docs/comparing.md for the method." +
		cmdline.Examples(
			"nines compare OLD NEW --threshold 'latency_p99 < baseline + 10%'",
			"nines compare OLD NEW --markdown",
			"nines compare results/quickstart-20260101-120000 --by system",
		) +
		cmdline.ExitCodes(cmdline.Codes{
			exit.Breached:    "A breached threshold.",
			exit.Invalid:     "Nothing to compare, or an inconclusive threshold.",
			exit.Interrupted: cmdline.Interrupted,
		})
}

// Run implements the command.
func (c *Command) Run(ctx context.Context, t console.Terminal) error {
	o := thresholdreport.Options{Command: "nines compare", Thresholds: c.Threshold, JUnit: c.JUnit, Lenient: true, AcceptPartialView: c.AcceptPartialView}
	return thresholdreport.RunInterruptible(ctx, t.Err, o, func(checks *thresholdreport.Checks) error {
		r := Request{
			A: c.A, B: c.B, By: c.By, Against: c.Against, Metric: c.Metric,
			JSON: c.JSON, Markdown: c.Markdown, Tables: c.Tables, Out: c.Out, Checks: checks, Figure: c.Flags,
		}
		return r.Run(ctx, t)
	})
}
