package scorecard

import (
	"strings"
	"testing"
	"time"

	"nines/analysis/scorecard"
	"nines/bench/scenario"
	"nines/internal/redact"
)

func TestScorecardPlans(t *testing.T) {
	c := Command{
		Systems: []string{"paxos", "2pc", "etcd", "paxos"}, MaxRate: new(5000.0), Secrets: new(redact.Secrets),
		Set: []string{"nodes=5", "duration=4s", "load.rate=7", "systems[3].label=other"},
	}
	plans, err := c.Plans()
	if err != nil {
		t.Fatal(err)
	}
	for i, want := range []struct {
		label  string
		commit bool
		time   scenario.Time
	}{{"paxos", false, scenario.Virtual}, {"2pc", true, scenario.Virtual}, {"etcd", false, scenario.Real}, {"other", false, scenario.Virtual}} {
		p := plans[i]
		half, err := p.Speed.HalfLoad(3000)
		if err != nil {
			t.Fatal(err)
		}
		faults, search, load := p.Runs[0].Plan.Scenario, p.Speed.Search.Scenario, half.Scenario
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

func TestFaultsRunOverTCP(t *testing.T) {
	for set, want := range map[string]string{"links=3-region": "tcp", "transport=messages": "messages"} {
		c := Command{Systems: []string{"paxos", "2pc"}, Quick: true, Set: []string{set}, Secrets: new(redact.Secrets)}
		plans, err := c.Plans()
		if err != nil {
			t.Fatal(err)
		}
		for _, p := range plans {
			for _, step := range p.Runs {
				if got := step.Plan.Scenario.Transport; len(step.Plan.Scenario.Faults) > 0 && got != want {
					t.Errorf("--set %s: %s/%s has the transport %q, want %q", set, p.System, step.Name, got, want)
				}
			}
		}
	}
}

// Only the steps in real time can have real files.
func TestScorecardWithRealFiles(t *testing.T) {
	c := Command{Systems: []string{"paxos"}, MaxRate: new(5000.0), Set: []string{"disk={kind: files}"}, Secrets: new(redact.Secrets)}
	plans, err := c.Plans()
	if err != nil {
		t.Fatal(err)
	}
	if search, faults := plans[0].Speed.Search.Scenario.Disk.Kind, plans[0].Runs[0].Plan.Scenario.Disk.Kind; search != "files" || faults != "memory" {
		t.Errorf("the search has the disk %s, and the faults have %s", search, faults)
	}
}

// Making the plans contacts nothing.
func TestScorecardRefusesExistingClusters(t *testing.T) {
	c := Command{
		Systems: []string{"etcd"}, MaxRate: new(5000.0), Secrets: new(redact.Secrets),
		Set: []string{"nodes=1", "host=endpoints", "systems[0].endpoints=127.0.0.1:1"},
	}
	if _, err := c.Plans(); err == nil || !strings.Contains(err.Error(), "existing clusters") {
		t.Errorf("got %v, want a refusal", err)
	}
}

func TestScorecardSteps(t *testing.T) {
	const (
		underLoad = "throttle hot-key-faults "
		fixed     = "idle low-rate reads regions "
		speed     = "node-load capacity explore saturate"
		quick     = "faults " + fixed + "hot-key few-accounts" // of a commit protocol
	)
	for _, c := range []struct {
		name    string
		cmd     Command
		want    map[string]string // the steps of some systems
		omitted string
	}{
		{"default", Command{}, map[string]string{
			"paxos":         "faults more-faults " + underLoad + fixed + "region-reads conflicts hot-key all-nodes " + speed,
			"paxos-classic": "faults " + underLoad + fixed + "region-reads conflicts hot-key all-nodes " + speed,
			"2pc-raft":      "faults " + fixed + "region-reads hot-key few-accounts " + speed,
			"2pc-raft-par":  "faults " + fixed + "region-reads hot-key few-accounts " + speed,
		}, "paxos-classic/more-faults"},
		{"quick", Command{Quick: true}, map[string]string{"paxos": "faults more-faults " + underLoad + fixed + "conflicts hot-key", "2pc-raft": quick}, ""},
		{"quick in real time", Command{Quick: true, Set: []string{"time=real"}}, map[string]string{"paxos": "faults more-faults", "2pc": "faults"}, ""},
		{"own faults", Command{Quick: true, Systems: []string{"raft"}, Set: []string{"faults=[{at: 2s, for: 10s, fault: isolate(n3)}]"}},
			map[string]string{"raft": "faults more-faults " + fixed + "conflicts hot-key"}, ""},
		{"five nodes", Command{Quick: true, Set: []string{"nodes=5"}}, map[string]string{"2pc": quick, "2pc-raft": ""}, "Skipping 2pc-raft"},
		{"links for three nodes", Command{Quick: true, Systems: []string{"raft"}, Set: []string{"links=[[0s, 2ms, 4ms], [2ms, 0s, 2ms], [4ms, 2ms, 0s]]"}},
			map[string]string{"raft": "faults " + underLoad + fixed + "conflicts hot-key"}, "raft/more-faults"},
		{"a server", Command{Systems: []string{"etcd"}}, map[string]string{"etcd": "faults more-faults low-rate reads regions region-reads explore saturate"}, ""},
		{"a server, quick", Command{Quick: true, Systems: []string{"etcd"}}, map[string]string{"etcd": "faults more-faults"}, ""},
	} {
		t.Run(c.name, func(t *testing.T) {
			c.cmd.Secrets = new(redact.Secrets)
			plans, err := c.cmd.Plans()
			if err != nil {
				t.Fatal(err)
			}
			steps := map[string][]string{}
			for _, p := range plans {
				for _, run := range p.Runs {
					steps[p.System] = append(steps[p.System], run.Name)
				}
				if p.Speed != nil {
					steps[p.System] = append(steps[p.System], scorecard.SearchStep)
				}
			}
			for system, want := range c.want {
				if got := strings.Join(steps[system], " "); got != want {
					t.Errorf("%s has the steps %q, want %q", system, got, want)
				}
			}
			if said := strings.Join(c.cmd.omitted, "\n"); !strings.Contains(said, c.omitted) {
				t.Errorf("got %q, want a message about %s", said, c.omitted)
			}
		})
	}
}

func TestScorecardUsesTheStorageOfEtcd(t *testing.T) {
	c := Command{
		Systems: []string{"etcdraft", "etcdraft"}, Quick: true, Secrets: new(redact.Secrets),
		Set: []string{"systems[1].label=async", "systems[1].async=true"},
	}
	plans, err := c.Plans()
	if err != nil {
		t.Fatal(err)
	}
	for i, want := range []string{"false", "true"} {
		if got := plans[i].Runs[0].Plan.Scenario.Systems[0].Settings["async"]; got != want {
			t.Errorf("%s has async: %q, want %s", plans[i].System, got, want)
		}
	}
}

func TestScorecardFollowsTimeoutAndDisk(t *testing.T) {
	c := Command{Systems: []string{"paxos"}, Set: []string{"timing.election=5s", "disk.sync=10ms"}, Secrets: new(redact.Secrets)}
	plans, err := c.Plans()
	if err != nil {
		t.Fatal(err)
	}
	for _, run := range plans[0].Runs {
		s := run.Plan.Scenario
		if len(s.Faults) > 0 && s.Faults[0].For != 50*time.Second {
			t.Errorf("%s: faults of %v, want ten election timeouts", run.Name, s.Faults[0].For)
		}
		if len(s.Faults) == 0 && run.exploration == nil && s.Disk.Sync != 10*time.Millisecond {
			t.Errorf("%s: fsyncs of %v", run.Name, s.Disk.Sync)
		}
	}
}

func TestScorecardAcceptsLongHold(t *testing.T) {
	for _, election := range []string{"1s", "2s"} {
		sets := []string{"faults[0].hold=25s", "timing.election=" + election}
		c := Command{Systems: []string{"paxos", "2pc"}, Quick: true, Set: sets, Secrets: new(redact.Secrets)}
		if _, err := c.Plans(); err != nil {
			t.Errorf("%v: %v", sets, err)
		}
	}
}
