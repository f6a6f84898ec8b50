package runner

import (
	"context"
	"testing"
	"testing/synctest"
	"time"

	"nines/bench/run/assembly"
	"nines/bench/run/usage"
	"nines/cmd/internal/console"
	"nines/testbed/support/clitest"
)

// The dispatcher runs trials that take as long as expected, on an idle machine.
func TestEstimateAgreesWithTheDispatcher(t *testing.T) {
	const cpus = 2
	const scenario = "{name: x, systems: [raft], repeat: 16, duration: 100s, load: {rate: 10}, faults: [{at: 1s, for: 1s, fault: crash(leader)}]}"
	todo := assembly.Plan(clitest.Scenario(t, scenario))
	for _, c := range []struct {
		jobs  Jobs
		limit int
	}{{0, 1}, {AutoJobsUnderFaults, 16}, {AutoJobsUnderFaults, 5}} {
		synctest.Test(t, func(t *testing.T) {
			d := dispatcher{
				jobs: c.jobs, cpus: cpus, limit: c.limit,
				meter:   func(time.Time) usage.MachineLoad { return usage.MachineLoad{Available: 1e12} },
				begin:   func(context.Context, *job) error { return nil },
				execute: func(_ context.Context, j *job) { time.Sleep(assembly.Usual.Duration(j.Trial)) },
				end:     func(*job) error { return nil },
			}
			for _, p := range todo {
				stage := console.NewDisplay(nil, true).Begin(console.Position{}, p)
				stage.Update(console.TrialStatus{Phase: "measuring"})
				d.todo = append(d.todo, &job{Trial: p, shared: c.jobs.shares(p), stage: stage})
			}
			began := time.Now()
			if err := d.run(t.Context()); err != nil {
				t.Fatal(err)
			}
			took, estimate := time.Since(began), c.jobs.durationOn(assembly.Usual, cpus, c.limit, todo)
			if (took - estimate).Abs() > took/20 {
				t.Errorf("%+v: estimated %v, and it took %v", c, estimate, took)
			}
		})
	}
}

// The times were measured: that of servers on a busy machine, and the CPU time of trials in virtual time.
func TestEstimateCoversMeasuredRuns(t *testing.T) {
	const episodes = "load: {rate: 20}, probes: {rate: 5}, faults: [{at: 2s, for: 60s, hold: 2s, fault: crash(n1), episodes: 2}]}"
	for text, took := range map[string]time.Duration{
		"{systems: [etcd], " + episodes:                                             32 * time.Second,
		"{systems: [galera], " + episodes:                                           76 * time.Second,
		"{systems: [hashiraft], time: virtual, duration: 100s, load: {rate: 2000}}": 10 * time.Second,
		"{systems: [etcdraft], time: virtual, duration: 5s, load: {rate: 100}}":     300 * time.Millisecond,
	} {
		e := Estimate(Pending{Trials: assembly.Plan(clitest.Scenario(t, text)), Jobs: 1})
		if took < e.Least || took > e.Most || !e.IsRange() {
			t.Errorf("%s took %v, want a range that includes it: %v to %v", text, took, e.Least, e.Most)
		}
	}
	fixed := assembly.Plan(clitest.Scenario(t, "{systems: [etcdraft], duration: 30s, warmup: 5s}"))
	if got := Estimate(Pending{Trials: fixed}).String(); got != "about 39s" {
		t.Errorf("a trial of a fixed length takes %s", got)
	}
}
