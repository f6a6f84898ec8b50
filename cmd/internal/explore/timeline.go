package explore

import (
	"fmt"
	"io"
	"slices"
	"strings"

	"nines/bench"
	"nines/bench/explore"
	"nines/internal/humanize"
	"nines/results"
	"nines/results/measure/faultexpr"
)

// printFaults lists the steps of a plan. A long sequence is a timeline of what its trial recorded.
func printFaults(w io.Writer, indent string, planned []explore.Fault, injected []bench.Interval) {
	for step, fault := range planned {
		at := slices.IndexFunc(injected, func(v bench.Interval) bool { return v.Step == step && len(v.Stages) > 0 })
		if at < 0 {
			fmt.Fprintf(w, "%s- %v\n", indent, fault)
			continue
		}
		v := &injected[at]
		fmt.Fprintf(w, "%s- %s:\n", indent, faultexpr.ShortName(v.Fault))
		for i, stage := range faultexpr.Stages(v.Fault) {
			when, what := "not run", stage.String()
			if i < len(v.Stages) {
				when, what = v.Stages[i].When(), v.Stages[i].Describe(stage)
			}
			margin := fmt.Sprintf("%s%9s  ", indent, when)
			lines := humanize.Wrap(what, width-len(margin))
			fmt.Fprintln(w, margin+strings.Join(lines, "\n"+strings.Repeat(" ", len(margin))))
		}
	}
}

// injectedIn returns the faults of the trial in a finding's results directory, or nil if it cannot be read.
func injectedIn(dir string) []bench.Interval {
	run, err := results.Open(dir)
	if err != nil || len(run.TrialDirs()) == 0 {
		return nil
	}
	trial, err := results.ReadTrial(run.TrialDirs()[0])
	if err != nil {
		return nil
	}
	return trial.Faults
}
