package gotest

import (
	"math"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"nines/analysis"
	"nines/bench/run/protocols"
	"nines/testbed/support/golden"
)

func plan(text, overrides string) ([]*benchCase, error) {
	return Suite{Systems: protocols.All(), Scenario: text}.plan(overrides)
}

func runFirst(t *testing.T, cases []*benchCase) (analysis.Summary, error) {
	crashes, err := watchForCrash("")
	if err != nil {
		t.Fatal(err)
	}
	defer crashes.close()
	return cases[0].runNext(t.Context(), crashes, "")
}

func TestPlan(t *testing.T) {
	cases, err := plan(`
systems: [raft, {system: paxos, label: mine}]
time: virtual
repeat: 3
matrix:
  workload.name: [ycsb-a]
  faults[0].fault: [kill(leader), "loss(leader, 20%)"]
faults: [{at: 2s, for: 3s, fault: kill(leader)}]
`, "seed=7; mine: timing.election=2s; 2pc:nodes=4; etcd:nodes=5; load={rate: 10};")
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

// benchstat reads a number at the end of a name as GOMAXPROCS, which package testing omits if it is 1.
func TestNumberedLabels(t *testing.T) {
	for _, c := range []struct{ name, cpus, want string }{
		{"system=kv-2", "1", "system=kv_2"},
		{"system=kv-2", "4, 1", "system=kv_2"},
		{"system=kv/case=step-2", "1", "system=kv/case=step_2"},
		{"system=kv-2/nodes=3", "1", "system=kv-2/nodes=3"},
		{"system=kv-2", "16", "system=kv-2"},
	} {
		if got := subBenchmarkName(c.name, c.cpus); got != c.want {
			t.Errorf("%s with -cpu %s: %s, want %s", c.name, c.cpus, got, c.want)
		}
	}
}

func TestPlanErrors(t *testing.T) {
	messages := golden.Open(t)
	for name, c := range map[string]struct {
		scenario, overrides string
		mentions            string
	}{
		"unknown system":           {scenario: "systems: [mine]", mentions: "scenario:1:11"},
		"real server":              {scenario: "systems: [etcd]"},
		"load agents":              {scenario: "{systems: [null], load: {agents: 2}}"},
		"override of a typo":       {scenario: "systems: [raft]", overrides: "rafft:nodes=5", mentions: "NINES_SET rafft"},
		"override without a value": {scenario: "systems: [raft]", overrides: "nodes", mentions: "NINES_SET"},
		"invalid override":         {scenario: "systems: [raft]", overrides: "raft:timing.election=soon", mentions: "timing.election"},
	} {
		_, err := plan(c.scenario, c.overrides)
		golden.Error(t, messages, name, err, c.mentions)
	}
}

const shortTrial = "time: virtual, warmup: 0s, duration: 2s, load: {rate: 200}, workload: {keys: 5}"

func TestOnlyFailedTrialsAreKept(t *testing.T) {
	messages := golden.Open(t)
	for system, fails := range map[string]bool{"paxos": false, "broken-reads": true} {
		t.Run(system, func(t *testing.T) {
			tmp := t.TempDir()
			t.Setenv("TMPDIR", tmp)
			cases, err := plan("{systems: ["+system+"], "+shortTrial+"}", "")
			if err != nil {
				t.Fatal(err)
			}
			_, err = runFirst(t, cases)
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
			golden.Values(t, err.Error(), "linearizable illegal")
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
		cases, err := plan("{systems: [single], nodes: 1, faults: [{at: 1s, for: "+length+", fault: kill(n1)}], "+shortTrial+"}", "")
		if err != nil {
			t.Fatal(err)
		}
		s, err := runFirst(t, cases)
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
