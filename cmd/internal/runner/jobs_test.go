package runner

import (
	"context"
	"errors"
	"fmt"
	"math"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"nines/analysis"
	"nines/bench/run/assembly"
	"nines/bench/run/usage"
	"nines/cmd/internal/console"
	"nines/results"
	"nines/testbed/support/clitest"
	"nines/testbed/support/golden"
)

const crashes = "faults: [{at: 2s, for: 1s, fault: crash(leader)}]"

func TestJobsFlag(t *testing.T) {
	for text, want := range map[string]Jobs{"auto": AutoJobs, "1": 1, "12": 12, "0": 0, "-1": 0, "many": 0, "": 0} {
		var got Jobs
		if err := got.UnmarshalText([]byte(text)); got != want || (err == nil) != (want != 0) {
			t.Errorf("%q: %d, %v", text, got, err)
		}
		run, err := results.Create(filepath.Join(t.TempDir(), "run"), results.Manifest{Command: append([]string{"nines", "run"}, want.Flag()...)})
		if err != nil {
			t.Fatal(err)
		}
		if resumed, changed := Jobs(0).orAsStarted(run), Jobs(3).orAsStarted(run); resumed != want || changed != 3 {
			t.Errorf("%q: resumed with %d, and with --jobs 3 with %d", text, resumed, changed)
		}
	}
}

func TestOnlySandboxFaultTrialsShare(t *testing.T) {
	messages := golden.Open(t)
	for text, shared := range map[string]bool{
		"systems: [etcd], " + crashes: true,
		"systems: [etcd]":             false,
		"systems: [etcdraft]":         false,
		"systems: [etcd], load: {arrivals: closed, sessions: 2}, " + crashes: false,
		"systems: [etcd], host: ssh, hosts: [a, b, c], " + crashes:           false,
		"systems: [etcd], host: kubernetes":                                  false,
	} {
		todo := assembly.Plan(clitest.Scenario(t, "{repeat: 5, "+text+"}"))
		notes := Jobs(3).notes(todo, false)
		if limit := Jobs(3).Limit(todo, false); len(notes) != 1 || (limit == 3) != shared {
			t.Errorf("%s: %d at once, with the notes %q", text, limit, notes)
		}
		messages.Check(t, text, strings.Join(notes, "\n"))
		if Jobs(3).Limit(todo, true) != 1 || Jobs(0).Limit(todo, false) != 1 {
			t.Errorf("%s: trials share the machine with --live, or without --jobs", text)
		}
	}
}

func TestAdmission(t *testing.T) {
	type load = usage.MachineLoad
	const plenty = 1e15
	plan := assembly.Plan(clitest.Scenario(t, "{systems: [etcd, redis, nats], "+crashes+"}"))
	// jobsOf returns a job for each system name. A name that ends in "..." is still starting.
	jobsOf := func(names string) (all []*job) {
		for name := range strings.FieldsSeq(names) {
			name, starting := strings.CutSuffix(name, "...")
			p := plan[slices.IndexFunc(plan, func(p assembly.Trial) bool { return p.Label == name })]
			j := &job{Trial: p, stage: console.NewDisplay(nil, true).Begin(console.Position{}, p)}
			if !starting {
				j.stage.Update(console.TrialStatus{Phase: "measuring"})
			}
			all = append(all, j)
		}
		return all
	}
	for _, c := range []struct {
		name, running, next string
		load                load
		auto, fixed         bool
	}{
		{"spare capacity", "redis redis...", "redis", load{CPU: 0.4, CPUPressure: 0.2, IOPressure: 0.2, Available: plenty}, true, true},
		{"busy CPUs", "redis", "redis", load{CPU: 0.9, Available: plenty}, false, true},
		{"CPU pressure", "redis", "redis", load{CPUPressure: 0.8, Available: plenty}, false, true},
		{"I/O pressure", "redis", "redis", load{IOPressure: 0.8, Available: plenty}, false, true},
		{"one start per CPU", "redis... redis...", "redis", load{Available: plenty}, false, true},
		{"too little memory", "redis...", "redis", load{Available: 2e9}, false, false},
		{"an idle cluster keeps its reservation", "etcd", "etcd", load{Available: plenty}, false, true},
		{"a small system fits beside it", "etcd", "redis", load{Available: plenty}, true, true},
		{"an unknown system that is starting", "nats...", "nats", load{CPU: 0.2, Available: plenty}, false, true},
		{"an unknown system that has formed", "nats", "nats", load{CPU: 0.2, Available: plenty}, true, true},
	} {
		for jobs, want := range map[Jobs]bool{AutoJobs: c.auto, 4: c.fixed} {
			a := admission{jobs: jobs, cpus: 2}
			for name, cpu := range map[string]time.Duration{"etcd": 8 * time.Second, "redis": time.Second} {
				finished := jobsOf(name)[0]
				finished.summary.Facts = results.Facts{CPU: cpu, Duration: 10 * time.Second}
				a.record(finished)
			}
			if got := a.admits(jobsOf(c.next)[0], jobsOf(c.running), c.load); got != want {
				t.Errorf("%s, with %v: %t", c.name, jobs.Flag(), got)
			}
		}
	}
}

func TestBusyWaitingNodesShareTheCPUs(t *testing.T) {
	trial := assembly.Plan(clitest.Scenario(t, "{systems: [etcd], "+crashes+"}"))[0]
	for scripted, want := range map[bool]int{true: 4, false: 1} {
		rules := admission{jobs: AutoJobs, cpus: 2, demand: map[string]float64{"etcd": 1.9}}
		o := &OnDemand{limit: 16, scripted: scripted, typical: &job{Trial: trial}, admission: rules}
		for o.admits(&usage.MachineLoad{CPU: 1, Available: math.Inf(1)}) && len(o.running) < o.limit {
			o.enter(&job{Trial: trial, stage: console.NewDisplay(nil, true).Begin(console.Position{}, trial)})
		}
		if len(o.running) != want {
			t.Errorf("Maelstrom nodes: %t; %d trials run, want %d", scripted, len(o.running), want)
		}
	}
}

func TestSearchReservesTheMeanDemand(t *testing.T) {
	trial := assembly.Plan(clitest.Scenario(t, "{systems: [etcd], "+crashes+"}"))[0]
	for scripted, want := range map[bool]int{true: 10, false: 2} { // only one server starts on each CPU
		o := &OnDemand{limit: 16, scripted: scripted, typical: &job{Trial: trial}, admission: admission{jobs: AutoJobs, cpus: 2}}
		for _, length := range []time.Duration{11 * time.Second, time.Second} {
			finished := &job{Trial: trial}
			finished.summary.Facts = results.Facts{CPU: 900 * time.Millisecond, Duration: length}
			o.leave(finished)
		}
		for o.admits(&usage.MachineLoad{Available: math.Inf(1)}) && len(o.running) < o.limit {
			o.enter(&job{Trial: trial, stage: console.NewDisplay(nil, true).Begin(console.Position{}, trial)})
		}
		if len(o.running) != want {
			t.Errorf("Maelstrom nodes: %t; %d trials start, want %d", scripted, len(o.running), want)
		}
	}
}

func TestOneQuietIntervalAdmitsNoTrial(t *testing.T) {
	trial := assembly.Plan(clitest.Scenario(t, "{systems: [etcd], "+crashes+"}"))[0]
	o := &OnDemand{limit: 16, typical: &job{Trial: trial}, admission: admission{jobs: AutoJobs, cpus: 2}}
	o.enter(&job{Trial: trial, stage: console.NewDisplay(nil, true).Begin(console.Position{}, trial)})
	for range 30 {
		o.admits(&usage.MachineLoad{CPUPressure: 0.7, Available: math.Inf(1)})
	}
	quiet := &usage.MachineLoad{Available: math.Inf(1)}
	if first, second := o.admits(quiet), o.admits(quiet); first || !second {
		t.Errorf("admitted after one quiet interval: %t, after two: %t", first, second)
	}
}

// dispatch runs jobs of 11 s on a simulated clock, and returns the seconds at which they started. The CPUs
// are saturated until busyUntil. A job is given as 's' if it may share the machine, 'a' if it runs alone,
// and 'f' if it shares the machine and fails after 3 s.
func dispatch(t *testing.T, kinds string, limit int, busyUntil time.Duration) (starts string, took time.Duration, err error) {
	trial := assembly.Plan(clitest.Scenario(t, "{systems: [etcd], "+crashes+"}"))[0]
	synctest.Test(t, func(t *testing.T) {
		began, show := time.Now(), console.NewDisplay(nil, true)
		var at []float64
		d := dispatcher{
			jobs: AutoJobs, cpus: 2, limit: limit,
			meter: func(now time.Time) usage.MachineLoad {
				if now.Sub(began) < busyUntil {
					return usage.MachineLoad{CPU: 1, Available: math.Inf(1)}
				}
				return usage.MachineLoad{Available: math.Inf(1)}
			},
			begin: func(_ context.Context, j *job) error {
				at, j.stage = append(at, time.Since(began).Seconds()), show.Begin(console.Position{}, j.Trial)
				j.stage.Update(console.TrialStatus{Phase: "measuring"})
				return nil
			},
			execute: func(ctx context.Context, j *job) {
				lasts := 11 * time.Second
				if j.err != nil {
					lasts = 3 * time.Second
				}
				select {
				case <-time.After(lasts):
				case <-ctx.Done():
					j.err = ctx.Err()
				}
			},
			end: func(j *job) error { return j.err },
		}
		for _, kind := range kinds {
			d.todo = append(d.todo, &job{Trial: trial, shared: kind != 'a', err: map[rune]error{'f': errors.ErrUnsupported}[kind]})
		}
		err = d.run(t.Context())
		starts, took = fmt.Sprint(at), time.Since(began)
	})
	return starts, took, err
}

func TestDispatch(t *testing.T) {
	for _, c := range []struct {
		name, kinds string
		limit       int
		busyUntil   time.Duration
		want        string
	}{
		{"starts are staggered", "ssss", 8, 0, "[0 2 4 6]"},
		{"the limit holds", "ssss", 2, 0, "[0 2 12 14]"},
		{"a busy machine delays starts", "sss", 8, 7 * time.Second, "[0 8 10]"},
		{"one trial always runs", "sss", 8, time.Hour, "[0 11 22]"},
		{"a trial runs alone", "ssass", 8, 0, "[0 2 13 24 26]"},
	} {
		if got, _, err := dispatch(t, c.kinds, c.limit, c.busyUntil); got != c.want || err != nil {
			t.Errorf("%s: started at %s, want %s; %v", c.name, got, c.want, err)
		}
	}
	if got, took, err := dispatch(t, "sfsss", 8, 0); got != "[0 2 4]" || took != 5*time.Second || !errors.Is(err, errors.ErrUnsupported) {
		t.Errorf("after an error: started at %s, and ended after %v with %v", got, took, err)
	}
}

// TestContentionDoesNotCostASample checks that an invalid shared trial runs again, and then alone.
func TestContentionDoesNotCostASample(t *testing.T) {
	plan := assembly.Plan(clitest.Scenario(t, "{systems: [etcd], repeat: 2, "+crashes+"}"))
	run, err := results.Create(filepath.Join(t.TempDir(), "run"), results.Manifest{})
	if err != nil {
		t.Fatal(err)
	}
	c := &scheduler{LockedRun: &LockedRun{Run: run}, show: console.NewDisplay(nil, true), queue: dispatcher{admission: admission{jobs: 2}, limit: 2}}
	c.queue.todo = []*job{c.newJob(plan[0]), c.newJob(plan[1])}
	var attempts []string
	for len(c.queue.todo) > 0 {
		j := c.queue.todo[0]
		if err := c.begin(t.Context(), j); err != nil {
			t.Fatal(err)
		}
		c.queue.todo, attempts = c.queue.todo[1:], append(attempts, fmt.Sprint(j.Name, " ", j.shared))
		clitest.FinishAll(t, run, []assembly.Trial{j.Trial})
		j.summary.Facts = clitest.TrialFacts(t, run.Dir(), j.Name)
		j.summary.Gates = []analysis.Gate{{Name: analysis.GateLag, Pass: j.Repeat == 2}}
		if j.shared {
			j.summary.Facts.Shared = &results.Sharing{Peak: 1}
		}
		if err := c.end(j); err != nil {
			t.Fatal(err)
		}
	}
	if want := []string{"etcd-1 true", "etcd-1 true", "etcd-2 true", "etcd-1 false"}; !slices.Equal(attempts, want) {
		t.Errorf("attempts %q, want %q", attempts, want)
	}
	if got := clitest.TrialNames(c.all); got != "etcd-2 etcd-1" {
		t.Errorf("the results are %s", got)
	}
}

func TestInProcessTrialsShareOnlyOnRequestAndUnderFaults(t *testing.T) {
	plain := assembly.Plan(clitest.Scenario(t, "{systems: [raft]}"))[0]
	faulty := assembly.Plan(clitest.Scenario(t, "{systems: [raft], "+crashes+"}"))[0]
	if got := []bool{AutoJobsUnderFaults.shares(faulty), AutoJobsUnderFaults.shares(plain), AutoJobs.shares(faulty)}; !got[0] || got[1] || got[2] {
		t.Errorf("%v, want only the first to share", got)
	}
}
