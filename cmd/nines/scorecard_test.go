package main

import (
	"strings"
	"testing"
	"time"

	"nines/bench/scenario"
	"nines/internal/base/redact"
)

func TestScorecardPlans(t *testing.T) {
	c := scorecardCmd{
		Systems: []string{"paxos", "2pc", "etcd", "paxos"}, MaxRate: new(5000.0), secrets: new(redact.Secrets),
		Set: []string{"nodes=5", "duration=4s", "load.rate=7", "systems[3].label=other"},
	}
	plans, err := c.plans()
	if err != nil {
		t.Fatal(err)
	}
	for i, want := range []struct {
		label  string
		commit bool
		time   scenario.Time
	}{{"paxos", false, scenario.Virtual}, {"2pc", true, scenario.Virtual}, {"etcd", false, scenario.Real}, {"other", false, scenario.Virtual}} {
		p := plans[i]
		half, err := p.HalfLoad(3000)
		if err != nil {
			t.Fatal(err)
		}
		faults, search, load := p.Faults.Scenario, p.Search.Scenario, half.Scenario
		if p.System != want.label || p.Commit != want.commit || faults.Time != want.time {
			t.Errorf("%s: commit protocol %t, faults in %s time, want %+v", p.System, p.Commit, faults.Time, want)
		}
		if rate := load.For(load.Systems[0]).Load.Rate; rate != 1500 || faults.Load.Rate != 7 {
			t.Errorf("%s: %v op/s at half load, %v under faults", p.System, rate, faults.Load.Rate)
		}
		if search.Workload != load.Workload || load.Workload.Reads != 0 {
			t.Errorf("%s: want the same workload without reads, got %+v and %+v", p.System, search.Workload, load.Workload)
		}
		if faults.Nodes != 5 || search.Nodes != 5 || load.Duration != 4*time.Second || faults.Duration == 4*time.Second {
			t.Errorf("%s: --set reached the wrong steps", p.System)
		}
	}
}

// Only the steps in real time can have real files.
func TestScorecardWithRealFiles(t *testing.T) {
	c := scorecardCmd{Systems: []string{"paxos"}, MaxRate: new(5000.0), Set: []string{"disk={kind: files}"}, secrets: new(redact.Secrets)}
	plans, err := c.plans()
	if err != nil {
		t.Fatal(err)
	}
	if search, faults := plans[0].Search.Scenario.Disk.Kind, plans[0].Faults.Scenario.Disk.Kind; search != "files" || faults != "memory" {
		t.Errorf("the search has the disk %s, and the faults have %s", search, faults)
	}
}

// Making the plans contacts nothing.
func TestScorecardRefusesExistingClusters(t *testing.T) {
	c := scorecardCmd{
		Systems: []string{"etcd"}, MaxRate: new(5000.0), secrets: new(redact.Secrets),
		Set: []string{"nodes=1", "host=endpoints", "systems[0].endpoints=127.0.0.1:1"},
	}
	if _, err := c.plans(); err == nil || !strings.Contains(err.Error(), "existing clusters") {
		t.Errorf("got %v, want a refusal", err)
	}
}
