package assembly

import (
	"fmt"
	"os"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"nines/bench"
	"nines/bench/scenario"
	"nines/results"
)

// The causes that docs/protocols.md gives: whether a system settles under a lasting fault, and the settings that decide
// it. hashiraft does not repeat exactly, so it has only cases in which no election can help.
func TestWhyProtocolsDiffer(t *testing.T) {
	const (
		syncEtcd    = "{system: etcdraft, async: false}"
		preVote     = "{system: raft, prevote: true}"
		checkQuorum = "{system: raft, prevote: true, checkquorum: true}"
	)
	for _, tc := range []struct {
		fault               string
		nodes               int
		settle, keepFailing []string
	}{
		{"stall(leader)", 3, []string{syncEtcd, "raft", "paxos", "omnipaxos"}, []string{"etcdraft", "hashiraft"}},
		// Nobody responds before a majority has fsynced.
		{"stall(majority)", 3, nil, []string{syncEtcd, "raft", "paxos", "omnipaxos"}},
		{"slow-sync(leader, 40ms)", 3, []string{"raft", "paxos", "omnipaxos"}, []string{syncEtcd, "etcdraft", "hashiraft"}},
		{"delay(leader, 40ms)", 3, []string{"paxos-classic"}, []string{"etcdraft", "raft", "paxos", "omnipaxos"}},
		{"one-way(rest -> leader)", 3, []string{checkQuorum}, []string{"raft", preVote}},
		{"one-way(rest -> follower)", 3, []string{preVote}, []string{"raft"}},
		{"quorum-loss(follower)", 5, []string{checkQuorum, "omnipaxos"}, []string{preVote}},
		{"constrained(follower, 0.5T)", 5, []string{"paxos", "omnipaxos"}, []string{"etcdraft", checkQuorum}},
	} {
		for _, system := range slices.Concat(tc.settle, tc.keepFailing) {
			t.Run(tc.fault+" "+system, func(t *testing.T) {
				r := record(t, system, fmt.Sprintf("nodes: %d\nduration: 4s\nload: {arrivals: constant, rate: 50}\n"+
					"workload: {name: ycsb-a, keys: 10, reads: 0}\nfaults: [{at: 500ms, for: 3s, fault: %q}]", tc.nodes, tc.fault))
				gap := longestWithoutFastWrite(r.samples, 1500*time.Millisecond, 3400*time.Millisecond)
				if settled, want := gap < 150*time.Millisecond, slices.Contains(tc.settle, system); settled != want {
					t.Errorf("no fast write for %v: settled is %t, want %t", gap, settled, want)
				}
			})
		}
	}
}

// longestWithoutFastWrite returns the longest part of a period in which no write was due that succeeded within 20 ms.
func longestWithoutFastWrite(samples bench.History, from, to time.Duration) (longest time.Duration) {
	times := []time.Duration{from, to}
	for _, s := range samples {
		if s.Kind == bench.Write && s.Outcome == bench.OK && s.Due > from && s.Due < to && s.Done-s.Due < 20*time.Millisecond {
			times = append(times, s.Due)
		}
	}
	slices.Sort(times)
	for i, next := range times[1:] {
		longest = max(longest, next-times[i])
	}
	return longest
}

func TestSyncWritesRepeatExactly(t *testing.T) {
	recordRepeatedly(t, 2, "{system: etcdraft, async: false}", "duration: 3s\nload: {rate: 50}\nfaults: [{at: 500ms, for: 2s, fault: stall(leader)}]")
}

func TestTCPLinksRepeat(t *testing.T) {
	recordRepeatedly(t, 2, "etcdraft", "transport: tcp\nduration: 4s\nload: {rate: 50}\nfaults: [{at: 500ms, for: 1s, fault: 'loss(all, 30%)'}]")
}

func TestPipelineDepthIsChecked(t *testing.T) {
	for depth, valid := range map[string]bool{"0": false, "1": true, "256": true, "257": false, "deep": false} {
		if _, err := parseWithDefaults("{system: hashiraft, pipeline: " + depth + "}"); (err == nil) != valid {
			t.Errorf("a depth of %s: error %v, want valid %t", depth, err, valid)
		}
	}
}

// parseWithDefaults parses a scenario that only names a system.
func parseWithDefaults(system string) (*scenario.Scenario, error) {
	return scenario.Parse("defaults.yaml", []byte("systems: ["+system+"]"), sharedCatalog())
}

func TestDeparturesAreDocumented(t *testing.T) {
	page, err := os.ReadFile("../../../docs/protocols.md")
	if err != nil {
		t.Fatal(err)
	}
	_, section, _ := strings.Cut(string(page), "\n## Departures from the libraries' defaults\n")
	section, _, _ = strings.Cut(section, "\n## ")
	for _, system := range []string{"etcdraft", "hashiraft"} {
		var documented []results.Departure
		row := regexp.MustCompile("(?m)^\\| `" + system + "` \\| `(\\w+)` \\| (\\S+) \\| (\\S+) \\|")
		for _, cells := range row.FindAllStringSubmatch(section, -1) {
			documented = append(documented, results.Departure{Option: cells[1], Value: cells[2], Default: cells[3]})
		}
		s, err := parseWithDefaults(system)
		if err != nil {
			t.Fatal(err)
		}
		x, err := Specify(List(s)[0])
		if err != nil {
			t.Fatal(err)
		}
		if got := x.Facts().Departures; len(got) == 0 || !slices.Equal(got, documented) {
			t.Errorf("%s departs in\n%v, but the page lists\n%v", system, got, documented)
		}
	}
}

func TestDeparturesFollowTheScenario(t *testing.T) {
	got := specOf(t, "{system: hashiraft, leader-lease: 150ms, pipeline: 16}", "batch: {max_entries: 8}").Facts().Departures
	for _, want := range []results.Departure{
		{Option: "LeaderLeaseTimeout", Value: "150ms", Default: "500ms"},
		{Option: "ElectionTimeout", Value: "200ms", Default: "1s"},
		{Option: "MaxRPCsInFlight", Value: "16", Default: "2"},
		{Option: "MaxAppendEntries", Value: "8", Default: "64"},
	} {
		if !slices.Contains(got, want) {
			t.Errorf("%v lacks %v", got, want)
		}
	}
}

func TestLeaderLeaseMustFitTheElectionTimeout(t *testing.T) {
	for lease, valid := range map[string]bool{"1ms": false, "1s": true, "2s": false} {
		if _, err := parseWithDefaults("{system: hashiraft, leader-lease: " + lease + "}"); (err == nil) != valid {
			t.Errorf("a lease of %s: error %v, want valid %t", lease, err, valid)
		}
	}
}
