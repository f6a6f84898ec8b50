package section

import (
	"fmt"
	"math"
	"strings"
	"testing"
	"testing/synctest"

	"nines/analysis"
	"nines/analysis/internal/metric"
	"nines/analysis/internal/sweep"
	"nines/bench"
	"nines/bench/run/protocols"
	runsetup "nines/bench/run/setup"
	"nines/bench/scenario"
	"nines/bench/trial"
	"nines/results"
	"nines/testbed/support/golden"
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

// crashesAndElections counts the leader crashes and the unnecessary elections at one election timeout.
func crashesAndElections(p sweep.Point) (crashes, unnecessary int) {
	perHour := p.Values[1]
	return p.Values[0].N, int(math.Round(perHour.Estimate * perHour.Base))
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
		for _, p := range sweep.Find(r.Run, sweep.Timeouts).Series[0].Points {
			if crashes, unnecessary := crashesAndElections(p); crashes != want.crashes || unnecessary != want.unnecessary {
				t.Errorf("%s at %s: got %d and %d, want %+v", fault, p.Label, crashes, unnecessary, want)
			}
		}
	}
}

func TestTimeoutIsAdvisedOnlyIfAShorterOneFailed(t *testing.T) {
	messages := golden.Open(t)
	for _, c := range []struct {
		name, steps string
		want        sweep.Stability
	}{
		{"no stall", "", sweep.NeverUnstable},
		{"stall of a follower", "{at: 6s, for: 30ms, fault: isolate(follower)}", sweep.NeverUnstable},
		{"short stall", "{at: 6s, for: 30ms, fault: isolate(leader)}", sweep.NeverUnstable},
		{"stall between the timeouts", "{at: 6s, for: 400ms, fault: isolate(leader)}", sweep.StableFromPoint},
		{"long stall", "{at: 6s, for: 4s, fault: isolate(leader)}", sweep.NeverStable},
		{"long delay", `{at: 6s, for: 4s, fault: "delay(leader, 3s)"}`, sweep.NeverStable},
	} {
		r := afterCrash(t, c.steps)
		if got, _ := sweep.Find(r.Run, sweep.Timeouts).Series[0].Stability(); got != c.want {
			t.Errorf("%s: got result %d, want %d", c.name, got, c.want)
		}
		messages.Check(t, c.name, timeoutAdvice(r)[0].Text)
	}
}

func TestTimeInDoubtIsThatOfTheVariedStep(t *testing.T) {
	for _, fault := range []string{"at(voted, kill(coordinator))", "delay(n2, 5ms) + host-down(n1)", "delay(n1, 5ms)", "isolate(n1)"} {
		r := simulate(t, fmt.Sprintf(`systems: [2pc]
duration: 10s
workload: {name: bank}
matrix: {"faults[0].for": [1s, 2s]}
faults: [{at: 1s, for: 1s, fault: %q}, {at: 6s, for: 1s, fault: isolate(n2)}]
`, fault))
		for _, p := range sweep.Find(r.Run, sweep.InDoubt).Series[0].Points {
			if n := p.Values[0].N; n != 1 {
				t.Errorf("%s for %s: %d injections, want only that of the step whose length varies", fault, p.Label, n)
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
	r := afterCrash(t, "{at: 6s, for: 3s, fault: isolate(leader)}, {at: 11s, for: 1s, fault: crash(follower)}")
	series := sweep.Find(r.Run, sweep.Timeouts).Series
	if len(series) != 1 {
		t.Fatalf("got %d series, want 1", len(series))
	}
	for _, p := range series[0].Points {
		if crashes, unnecessary := crashesAndElections(p); crashes != 1 || unnecessary != 1 {
			t.Errorf("at %s: %d leader crashes and %d unnecessary elections, want one of each", p.Label, crashes, unnecessary)
		}
	}
}

func TestCellsAtOnePositionStayApart(t *testing.T) {
	r := simulate(t, `systems: [raft]
duration: 6s
faults: [{at: 1s, for: 3s, fault: crash(leader)}]
matrix: {timing: [{heartbeat: 10ms, election: 300ms}, {heartbeat: 60ms, election: 300ms}]}
`)
	if columns := sweepAnswers(r)[0].Columns; len(columns) != 3 {
		t.Errorf("got the columns %+v, want the system and one for each heartbeat", columns)
	}
}

// With local reads, a leader crash causes no full outage.
func TestTimeoutsShowWriteDowntimeIfReadsGoOn(t *testing.T) {
	r := simulate(t, "systems: [{system: raft, reads: local}]\nduration: 6s\nfaults: [{at: 1s, for: 3s, fault: crash(leader)}]\n"+twoTimeouts)
	w := sweep.Find(r.Run, sweep.Timeouts)
	if id, v := w.Measures[0].ID, w.Series[0].Points[1].Values[0]; id != metric.WriteDowntime || v.Estimate < 500 {
		t.Errorf("got %s of %v ms, want a write downtime of about one election timeout", id, v.Estimate)
	}
}
