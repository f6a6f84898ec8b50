package trialproc

import (
	"context"
	"syscall"
	"testing"
	"time"

	"nines/bench"
	"nines/bench/run/assembly"
	"nines/cmd/internal/resultdir/resultdirtest"
	"nines/testbed/support/clitest"
)

// TestFaultUnsupported checks the detection of unsupported faults, for which no further part is run.
func TestFaultUnsupported(t *testing.T) {
	if faultUnsupported(nil) || faultUnsupported([]bench.Interval{{}}) || !faultUnsupported([]bench.Interval{{NA: "no disk"}}) {
		t.Error("a fault that cannot be injected is not told from one that can")
	}
}

// TestDiscard checks that the parent removes what a child could not clean up.
func TestDiscard(t *testing.T) {
	s := clitest.Scenario(t, "{systems: [null], warmup: 0s, duration: 1s, load: {rate: 100}, workload: {keys: 10}}")
	run, undo := resultdirtest.NewRun(t, s)
	dir := run.Dir()
	p := assembly.Plan(s)[0]
	if _, err := run.Begin(p.Name, p.System.Label, p.Repeat); err != nil {
		t.Fatal(err)
	}
	if undo() {
		t.Error("the directory was removed although something is in it")
	}
	if err := Discard(dir, p); err != nil {
		t.Error(err)
	}
	if got := clitest.TrialStates(t, dir); got != "null-1 planned" {
		t.Errorf("trials: %s", got)
	}
	clitest.WantNoLeftovers(t, dir)
	if !undo() || clitest.Exists(dir) {
		t.Error("the directory was left behind although nothing is in it")
	}
}

// TestDiskErrors checks that ENOSPC from an injected fault does not stop the run as a full disk would.
func TestDiskErrors(t *testing.T) {
	if diskFull(t.TempDir()) {
		t.Skip("the temporary directory's disk is really full")
	}
	ctx, cancel := context.WithCancelCause(t.Context())
	defer cancel(nil)
	n := 0
	begin := func(_ context.Context, report func(time.Time, bench.Event)) (bench.Cluster, error) {
		report(time.Time{}, bench.Event{Kind: bench.EventFailed, Detail: "append: no space left on device"})
		return nil, syscall.ENOSPC
	}
	_, err := stopOnDiskFull(begin, t.TempDir(), cancel)(ctx, func(time.Time, bench.Event) { n++ })
	if ctx.Err() != nil || n != 1 || err != syscall.ENOSPC {
		t.Errorf("%v: ended: %v; %d events passed on", err, context.Cause(ctx), n)
	}
}
