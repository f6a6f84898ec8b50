package runner

import (
	"runtime"
	"slices"
	"testing"
	"time"

	"nines/bench/run/assembly"
	"nines/bench/scenario"
	"nines/results"
	"nines/testbed/support/clitest"
)

// trialsOfSlices returns the trials of each slice, in the order in which they run.
func trialsOfSlices(s *scenario.Scenario, count int) (all [][]assembly.Trial) {
	for index := 1; index <= count; index++ {
		all = append(all, PendingOf(Split([]Plan{{Scenario: s}}, results.Slice{Index: index, Count: count})...)[0].Trials)
	}
	return all
}

func namesOf(trials []assembly.Trial) (names []string) {
	for _, p := range trials {
		names = append(names, p.Name)
	}
	return names
}

const twoCells = "systems: [raft, paxos, etcdraft]\nrepeat: 3\nmatrix: {nodes: [3, 5]}\n"

func TestSystemsThatAreComparedBySpeedShareASlice(t *testing.T) {
	s := clitest.Scenario(t, twoCells)
	whole := namesOf(assembly.Plan(s))
	for count := 1; count <= 7; count++ {
		var all []string
		for _, trials := range trialsOfSlices(s, count) {
			names := namesOf(trials)
			all = append(all, names...)
			if !slices.IsSortedFunc(names, func(a, b string) int { return slices.Index(whole, a) - slices.Index(whole, b) }) {
				t.Errorf("%d slices: %v is not in the order of %v", count, names, whole)
			}
			systems := map[[2]int]int{}
			for _, p := range trials {
				systems[[2]int{p.Scenario.Nodes, p.Repeat}]++
			}
			for group, n := range systems {
				if n != len(s.Systems) {
					t.Errorf("%d slices: one has %d systems with %d nodes in repeat %d", count, n, group[0], group[1])
				}
			}
		}
		if !slices.Equal(slices.Sorted(slices.Values(all)), slices.Sorted(slices.Values(whole))) {
			t.Errorf("%d slices have the trials %v", count, all)
		}
	}
}

func TestRepeatsOfACellGoToDifferentSlices(t *testing.T) {
	for i, trials := range trialsOfSlices(clitest.Scenario(t, "systems: [raft, paxos]\nrepeat: 2\nmatrix: {nodes: [3, 5]}"), 2) {
		if !slices.ContainsFunc(trials, func(p assembly.Trial) bool { return p.Scenario.Nodes != trials[0].Scenario.Nodes }) {
			t.Errorf("slice %d has only one cell: %v", i+1, namesOf(trials))
		}
	}
}

func TestTrialsInVirtualTimeAreSpreadFreely(t *testing.T) {
	for i, trials := range trialsOfSlices(clitest.Scenario(t, twoCells+"time: virtual"), 18) {
		if len(trials) != 1 {
			t.Errorf("slice %d has %v", i+1, namesOf(trials))
		}
	}
}

func TestSplitDoesNotDependOnTheMachine(t *testing.T) {
	s := failoverTable(t)
	want := namesOf(trialsOfSlices(s, 5)[1])
	t.Setenv("PATH", "")
	defer runtime.GOMAXPROCS(runtime.GOMAXPROCS(64))
	if got := namesOf(trialsOfSlices(s, 5)[1]); !slices.Equal(got, want) {
		t.Errorf("slice 2/5 has %v, and had %v", got, want)
	}
}

func failoverTable(t testing.TB) *scenario.Scenario {
	file, text, err := scenario.Open("failover-table")
	if err != nil {
		t.Fatal(err)
	}
	s, err := scenario.Parse(file, text, assembly.Catalog())
	if err != nil {
		t.Fatal(err)
	}
	return s
}

// longestOfSix returns the estimate of the longest of six slices, as a fraction of the whole run.
func longestOfSix(s *scenario.Scenario) float64 {
	var longest time.Duration
	for _, trials := range trialsOfSlices(s, 6) {
		longest = max(longest, Estimate(Pending{Trials: trials}).Usual)
	}
	return longest.Seconds() / Estimate(Pending{Trials: assembly.Plan(s)}).Usual.Seconds()
}

func TestSixSlicesOfTheFailoverTable(t *testing.T) {
	if longest := longestOfSix(failoverTable(t)); longest > 0.2 {
		t.Errorf("the longest slice has %.3f of the run, want at most a fifth", longest)
	}
}

func BenchmarkSixSlicesOfTheFailoverTable(b *testing.B) {
	s := failoverTable(b)
	for b.Loop() {
		b.ReportMetric(longestOfSix(s), "longest/whole")
	}
}

func TestSlicesOfASeriesAreBalancedTogether(t *testing.T) {
	s := clitest.Scenario(t, "systems: [raft, paxos]")
	for index := 1; index <= 2; index++ {
		runs := PendingOf(Split([]Plan{{Scenario: s}, {Scenario: s}}, results.Slice{Index: index, Count: 2})...)
		if n := len(runs[0].Trials) + len(runs[1].Trials); n != 2 {
			t.Errorf("slice %d has %d trials", index, n)
		}
	}
}

func TestSliceMovesToAnotherMachineOnlyBetweenGroups(t *testing.T) {
	s := clitest.Scenario(t, "systems: [raft, paxos]\nrepeat: 4")
	plan := Split([]Plan{{Scenario: s}}, results.Slice{Index: 1, Count: 2})[0]
	trials := PendingOf(plan)[0].Trials
	other := results.Machine{CPU: "Z80", Cores: 1}
	for complete, mayMove := range []bool{true, false, true, false} {
		run, _, err := plan.Share.Create(t.TempDir(), s, nil, nil, nil)
		if err != nil {
			t.Fatal(err)
		}
		clitest.FinishAll(t, run, trials[:complete])
		if _, err := resumableScenario(run, other); (err == nil) != mayMove {
			t.Errorf("after %d trials: %v", complete, err)
		}
		if !mayMove {
			continue
		}
		if err := run.ResumeOn(other); err != nil {
			t.Fatal(err)
		}
		clitest.FinishAll(t, run, trials[complete:complete+1])
		if got := clitest.TrialFacts(t, run.Dir(), trials[complete].Name).Machine; got.CPU != other.CPU {
			t.Errorf("a trial after the move records %+v", got)
		}
	}
}

func TestSliceOfASeriesRecordsTheCommandOfTheSeries(t *testing.T) {
	s := clitest.Scenario(t, "systems: [raft, paxos]")
	c := Request{
		Command: []string{"nines", "run", "a", "b"},
		Plans:   []Plan{{Scenario: s, Command: []string{"nines", "run", "a"}}, {Scenario: s, Command: []string{"nines", "run", "b"}}},

		Slice: results.Slice{Index: 2, Count: 3}}
	if err := c.divide(); err != nil {
		t.Fatal(err)
	}
	for _, p := range c.Plans {
		if want := []string{"nines", "run", "a", "b", "--slice", "2/3"}; !slices.Equal(p.Command, want) {
			t.Errorf("got %q, want %q", p.Command, want)
		}
	}
}
