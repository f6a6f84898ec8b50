package section

import (
	"fmt"
	"strings"
	"testing"
	"testing/synctest"

	"nines/analysis"
	"nines/analysis/internal/view"
	"nines/analysis/plot"
	"nines/bench"
	"nines/bench/scenario"
	"nines/bench/trial"
	"nines/internal/run/protocols"
	runsetup "nines/internal/run/setup"
	"nines/internal/test/golden"
	"nines/results"
)

const twoTimeouts = "matrix: {timing: [{heartbeat: 10ms, election: 100ms}, {heartbeat: 60ms, election: 600ms}]}\n"

type txnLog []bench.TxnRecord

func (l *txnLog) RecordTxn(r bench.TxnRecord) error {
	*l = append(*l, r)
	return nil
}

// simulate runs a scenario under a light load in virtual time. The edits change each trial's record before the analysis.
func simulate(t *testing.T, fields string, edits ...func(*analysis.Input)) *Report {
	t.Helper()
	const common = "name: test\ntime: virtual\nwarmup: 200ms\nload: {rate: 20}\nprobes: {rate: 20}\n"
	if !strings.Contains(fields, "workload:") {
		fields += "workload: {keys: 10}\n"
	}
	s, err := scenario.Parse("test.yaml", []byte(common+fields), protocols.All().Catalog())
	if err != nil {
		t.Fatal(err)
	}
	var all []analysis.Summary
	for _, planned := range runsetup.List(s) {
		in := simulateTrial(t, planned)
		for _, edit := range edits {
			edit(&in)
		}
		all = append(all, analysis.Analyze(in, analysis.Options{}))
	}
	return NewReport(results.Manifest{}, all)
}

func simulateTrial(t *testing.T, planned runsetup.Trial) analysis.Input {
	t.Helper()
	spec, err := protocols.All().Specify(planned)
	if err != nil {
		t.Fatal(err)
	}
	cfg, logs, err := spec.Config(t.TempDir())
	if err != nil {
		t.Fatal(err)
	}
	defer logs.Close()
	var samples bench.History
	var txns txnLog
	cfg.Recorder = &samples
	cfg.Txns = &txns
	cfg.Pacer = bench.Sleeping
	cfg.CPU = nil
	cfg.Usage = nil
	var r trial.Result
	synctest.Test(t, func(t *testing.T) { r, err = trial.Run(t.Context(), cfg) })
	if err != nil {
		t.Fatal(err)
	}
	return analysis.Input{Facts: r.Facts, Samples: samples, Txns: txns, Faults: r.Faults, Events: r.Events}
}

// afterCrash sweeps the election timeout over a leader crash and some more steps.
func afterCrash(t *testing.T, steps string) *Report {
	t.Helper()
	return simulate(t, "systems: [raft]\nduration: 14s\nfaults: [{at: 1s, for: 3s, fault: crash(leader)}, "+steps+"]\n"+twoTimeouts)
}

func TestElectionsGoByWhatTheFaultDid(t *testing.T) {
	for fault, want := range map[string]struct{ crashes, unnecessary int }{
		"crash(leader) + delay(follower, 1ms)":  {2, 0},
		"delay(follower, 1ms) + crash(leader)":  {2, 0},
		"host-down(leader)":                     {2, 0},
		"stop(leader)":                          {2, 0},
		"io-error(leader)":                      {2, 0},
		"restart(rolling, graceful)":            {2, 0},
		"one-of(kill(leader), crash(leader))":   {2, 0},
		"crash(follower)":                       {1, 0},
		"transfer-leader(follower)":             {1, 0},
		`mark("crash(leader)")`:                 {1, 0},
		"isolate(leader)":                       {1, 1},
		"isolate(leader) for 3s, crash(leader)": {2, 1},
	} {
		r := afterCrash(t, fmt.Sprintf("{at: 6s, for: 6s, fault: %q}", fault))
		for _, p := range plot.TimeoutCurves(r.Summaries)[0].Points {
			if len(p.Out) != want.crashes || p.Needless != want.unnecessary {
				t.Errorf("%s: got %+v, want %+v", fault, p, want)
			}
		}
	}
}

func TestTimeoutIsAdvisedOnlyIfAShorterOneFailed(t *testing.T) {
	messages := golden.Open(t)
	for _, c := range []struct {
		name, steps string
		want        view.Stability
	}{
		{"no stall", "", view.NeverUnstable},
		{"stall of a follower", "{at: 6s, for: 30ms, fault: isolate(follower)}", view.NeverUnstable},
		{"short stall", "{at: 6s, for: 30ms, fault: isolate(leader)}", view.NeverUnstable},
		{"stall between the timeouts", "{at: 6s, for: 400ms, fault: isolate(leader)}", view.StableFromPoint},
		{"long stall", "{at: 6s, for: 4s, fault: isolate(leader)}", view.NeverStable},
		{"long delay", `{at: 6s, for: 4s, fault: "delay(leader, 3s)"}`, view.NeverStable},
	} {
		r := afterCrash(t, c.steps)
		if got, _ := r.Run.TimeoutSweeps()[0].Stability(); got != c.want {
			t.Errorf("%s: got result %d, want %d", c.name, got, c.want)
		}
		messages.Check(t, c.name, timeoutAdvice(r)[0].Text)
		chart, _ := plot.Timeouts(r.Summaries)
		if strings.Contains(chart.Alt, "stable") != (c.want == view.StableFromPoint) {
			t.Errorf("%s: the chart says %s", c.name, chart.Alt)
		}
	}
}

func TestCoordinatorIsCalledDownOnlyIfItStopped(t *testing.T) {
	for fault, down := range map[string]bool{
		"at(voted, kill(coordinator))":   true,
		"delay(n2, 5ms) + host-down(n1)": true,
		"delay(n1, 5ms)":                 false,
		"isolate(n1)":                    false,
	} {
		r := simulate(t, fmt.Sprintf(`systems: [2pc]
duration: 10s
workload: {name: bank}
matrix: {"faults[0].for": [1s, 2s]}
faults: [{at: 1s, for: 1s, fault: %q}, {at: 6s, for: 1s, fault: isolate(n2)}]
`, fault))
		chart, _ := plot.Doubt(r.Summaries)
		for _, title := range []string{blocking(r).Title, blockingAnswer(r)[1].Title, chart.Title} {
			if strings.Contains(title, "down") != down {
				t.Errorf("%s: the title is %q", fault, title)
			}
		}
		for _, p := range plot.DoubtCurves(r.Summaries)[0].Points {
			if len(p.Longest) != 1 || len(p.Locks) != 1 {
				t.Errorf("%s: got %+v, want only the step whose length varies", fault, p)
			}
		}
	}
}

func TestOnlyStoppedNodesRestart(t *testing.T) {
	r := afterCrash(t, "{at: 6s, for: 4s, fault: isolate(leader)}")
	if v := r.Run.Cells[1].RestartTime(); v.N != 1 {
		t.Errorf("%d restarts, want 1", v.N)
	}
}

func TestTimeoutsCountOnlyCrashesOfTheLeader(t *testing.T) {
	all := afterCrash(t, "{at: 6s, for: 3s, fault: isolate(leader)}, {at: 11s, for: 1s, fault: crash(follower)}").Summaries
	curves := plot.TimeoutCurves(all)
	if len(curves) != 1 {
		t.Fatalf("got %d curves, want 1", len(curves))
	}
	for _, p := range curves[0].Points {
		if len(p.Out) != 1 || p.Needless != 1 {
			t.Errorf("got %+v, want one leader crash and one unnecessary election", p)
		}
	}
}
