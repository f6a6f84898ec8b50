package trialproc

import (
	"context"
	"io"
	"strings"
	"testing"
	"time"

	"nines/bench"
	"nines/bench/run/assembly"
	"nines/bench/run/setup"
	"nines/bench/trial"
	"nines/testbed/support/clitest"
	"nines/testbed/support/golden"
)

// TestKilledAgent checks that a trial reports a killed agent, and keeps the recorded data.
func TestKilledAgent(t *testing.T) {
	t.Parallel()
	x, err := assembly.Specify(assembly.Plan(clitest.Scenario(t, "{systems: [null], duration: 20s, warmup: 100ms, load: {agents: 2, rate: 500}}"))[0])
	if err != nil {
		t.Fatal(err)
	}
	var hired []*agentProcess
	x.Hire = func(ctx context.Context) (io.ReadWriteCloser, error) {
		s, err := startAgent(ctx)
		if err == nil {
			hired = append(hired, s.(*agentProcess))
		}
		return s, err
	}
	cfg, logs, err := x.Config(t.TempDir())
	if err != nil {
		t.Fatal(err)
	}
	defer logs.Close()
	var got clitest.Samples
	cfg.Recorder = &got
	began := time.Now()
	cfg.Began = func(c bench.Cluster, base time.Time) {
		setup.TellBase(c, base)
		time.AfterFunc(time.Until(base)+500*time.Millisecond, func() { _ = hired[1].cmd.Process.Kill() })
	}
	r, err := trial.Run(t.Context(), cfg)
	if err != nil {
		t.Fatal(err)
	}
	if !strings.Contains(r.Facts.Failure, "signal: killed") || !r.Facts.Cut {
		t.Errorf("the failure is %q, cut: %t", r.Facts.Failure, r.Facts.Cut)
	}
	golden.Open(t).Check(t, "failure", r.Facts.Failure)
	by := map[uint8]int{}
	for _, s := range got.List {
		by[s.Agent]++
	}
	if took := time.Since(began); took > 15*time.Second || by[1] == 0 || by[2] == 0 {
		t.Errorf("it ended after %v; samples by agent: %v", took, by)
	}
}
