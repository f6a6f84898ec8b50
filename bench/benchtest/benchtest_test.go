package benchtest

import (
	"errors"
	"math"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"nines/adapters/replica"
	"nines/analysis"
	"nines/docs/example/mirror"
	"nines/internal/test/golden"
	"nines/internal/test/messagetest"
)

func TestPlan(t *testing.T) {
	cases, err := plan(`
systems: [raft, {system: paxos, label: mine}]
time: virtual
repeat: 3
matrix:
  workload.name: [ycsb-a]
  faults[0].fault: [kill(leader), "loss(leader, 20%)"]
faults: [{at: 2s, for: 3s, fault: kill(leader)}]
`, "seed=7; mine: timing.election=2s; 2pc:nodes=4; load={rate: 10};", nil)
	if err != nil {
		t.Fatal(err)
	}
	var got []string
	for _, c := range cases {
		s := c.first.Scenario
		if s.Seed != 7 || s.Load.Rate != 10 {
			t.Errorf("%s: seed %d, rate %v", c.name, s.Seed, s.Load.Rate)
		}
		got = append(got, c.name+" "+s.Timing.Election.String())
	}
	want := []string{
		"system=raft/workload=ycsb-a/fault=kill(leader) 1s",
		"system=raft/workload=ycsb-a/fault=loss(leader,20%) 1s",
		"system=mine/workload=ycsb-a/fault=kill(leader) 2s",
		"system=mine/workload=ycsb-a/fault=loss(leader,20%) 2s",
	}
	if !slices.Equal(got, want) {
		t.Errorf("got  %q\nwant %q", got, want)
	}
}

func TestPlanErrors(t *testing.T) {
	messages := golden.Open(t)
	mine := System{Name: "mine", Open: mirror.Open}
	for name, c := range map[string]struct {
		scenario, overrides string
		own                 []System
		mentions            string
	}{
		"unknown system":            {scenario: "systems: [mine]", mentions: "scenario:1:11"},
		"real server":               {scenario: "systems: [etcd]"},
		"load agents":               {scenario: "{systems: [null], load: {agents: 2}}"},
		"override of a typo":        {scenario: "systems: [raft]", overrides: "rafft:nodes=5", mentions: "NINES_SET rafft"},
		"override without a value":  {scenario: "systems: [raft]", overrides: "nodes", mentions: "NINES_SET"},
		"invalid override":          {scenario: "systems: [raft]", overrides: "raft:timing.election=soon", mentions: "timing.election"},
		"name of a built-in system": {scenario: "systems: [raft]", own: []System{{Name: "raft", Open: mirror.Open}}},
		"one name twice":            {scenario: "systems: [mine]", own: []System{mine, mine}},
		"no Open":                   {scenario: "systems: [mine]", own: []System{{Name: "mine"}}, mentions: "Open"},
	} {
		_, err := plan(c.scenario, c.overrides, c.own)
		messagetest.Error(t, messages, name, err, c.mentions)
	}
}

const shortTrial = "time: virtual, warmup: 0s, duration: 2s, load: {rate: 200}, workload: {keys: 5}"

func TestOnlyFailedTrialsAreKept(t *testing.T) {
	messages := golden.Open(t)
	for system, fails := range map[string]bool{"paxos": false, "broken-reads": true} {
		t.Run(system, func(t *testing.T) {
			tmp := t.TempDir()
			t.Setenv("TMPDIR", tmp)
			cases, err := plan("{systems: ["+system+"], "+shortTrial+"}", "", nil)
			if err != nil {
				t.Fatal(err)
			}
			_, err = cases[0].runNext(t.Context())
			kept, _ := filepath.Glob(filepath.Join(tmp, "*"))
			if !fails {
				if err != nil || len(kept) > 0 {
					t.Errorf("error %v, kept %v", err, kept)
				}
				return
			}
			if err == nil || len(kept) != 1 || !strings.Contains(err.Error(), kept[0]) {
				t.Fatalf("error %v, kept %v; want an error that names the directory", err, kept)
			}
			messagetest.Values(t, err.Error(), "linearizable illegal")
			headline, _, _ := strings.Cut(err.Error(), "illegal") // the witness follows
			messages.Check(t, system, headline+"illegal")
		})
	}
}

// reported keeps the metrics of a benchmark.
type reported struct {
	*testing.T
	values map[string]float64
}

func (r reported) ReportMetric(value float64, unit string) { r.values[unit] = value }

func TestCensoredDowntimeIsNotANumberToImproveOn(t *testing.T) {
	downtime := func(length string) float64 {
		cases, err := plan("{systems: [single], nodes: 1, faults: [{at: 1s, for: "+length+", fault: kill(n1)}], "+shortTrial+"}", "", nil)
		if err != nil {
			t.Fatal(err)
		}
		s, err := cases[0].runNext(t.Context())
		if err != nil {
			t.Fatal(err)
		}
		got := reported{T: t, values: map[string]float64{}}
		report(got, cases[0].metrics(), []analysis.Summary{s})
		return got.values["write-downtime-sec"]
	}
	if recovered, censored := downtime("500ms"), downtime("1s"); !(recovered > 0.4 && recovered < 0.7) || !math.IsInf(censored, 1) {
		t.Errorf("got %v s for an outage of 0.5 s, and %v s for one that lasts until the end", recovered, censored)
	}
}

// failLaterVar makes BenchmarkOwnSystem fail in its second trial.
const failLaterVar = "NINES_TEST_FAIL_LATER"

func BenchmarkOwnSystem(b *testing.B) {
	opened := 0
	Run(b, "{systems: [mine], nodes: 2, "+shortTrial+"}", System{Name: "mine", Open: func(env replica.Env) (replica.Replica, error) {
		if opened++; opened > 2 && os.Getenv(failLaterVar) != "" {
			return nil, errors.New("the node is broken")
		}
		return mirror.Open(env)
	}})
}

// Run must propagate a sub-benchmark's failure in a later repetition of -count, or go test would exit
// with status 0.
func TestFailureInLaterRepetition(t *testing.T) {
	cmd := exec.CommandContext(t.Context(), os.Args[0], "-test.run=^$", "-test.bench=OwnSystem", "-test.benchtime=1x", "-test.count=2")
	cmd.Env = append(os.Environ(), failLaterVar+"=1", "TMPDIR="+t.TempDir())
	out, err := cmd.CombinedOutput()
	if err == nil {
		t.Error("the benchmark passed")
	}
	for _, want := range []string{"p99-sec\n", "seed 2", "the node is broken"} {
		if !strings.Contains(string(out), want) {
			t.Errorf("no %q in:\n%s", want, out)
		}
	}
}
