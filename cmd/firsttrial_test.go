package cmd

import (
	"testing"
	"testing/synctest"

	"nines/bench"
	"nines/bench/run/assembly"
	"nines/bench/trial"
	"nines/cmd/internal/run"
	"nines/results"
)

// firstTrial creates the results directory for the flags, and begins the first trial.
func firstTrial(t *testing.T, c *run.Command) (*assembly.Spec, *results.Trial) {
	t.Helper()
	s := effective(t, c)
	run, _, err := createRun(c, s)
	if err != nil {
		t.Fatal(err)
	}
	p := assembly.Plan(s)[0]
	x, err := assembly.Specify(p)
	if err != nil {
		t.Fatal(err)
	}
	files, err := run.Begin(p.Name, p.Label, p.Repeat)
	if err != nil {
		t.Fatal(err)
	}
	return x, files
}

// inBubble runs a trial in virtual time, in this process.
func inBubble(t *testing.T, cfg trial.Config) (r trial.Result) {
	t.Helper()
	cfg.Pacer, cfg.CPU, cfg.Usage = bench.Sleeping, nil, nil
	var err error
	synctest.Test(t, func(t *testing.T) { r, err = trial.Run(t.Context(), cfg) })
	if err != nil {
		t.Fatal(err)
	}
	return r
}
