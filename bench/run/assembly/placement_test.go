package assembly

import (
	"fmt"
	"math"
	"slices"
	"strings"
	"testing"

	"nines/adapters/link"
	"nines/analysis"
	"nines/bench"
	"nines/bench/scenario"
	"nines/bench/trial"
	"nines/internal/testenv"
)

const lightWrites = "duration: 2s\nload: {arrivals: constant, rate: 30, deadline: 1s}\nworkload: {keys: 3, reads: 0}\n"

func summaryOf(t *testing.T, system, fields string) analysis.Summary {
	t.Helper()
	r := record(t, system, lightWrites+fields)
	return analysis.Analyze(analysis.Input{Facts: r.Facts, Samples: r.samples, Faults: r.Faults, Events: r.Events}, analysis.Options{})
}

func TestEveryProtocolStartsWithTheChosenLeader(t *testing.T) {
	for _, system := range []string{"etcdraft", "hashiraft", "raft", "paxos", "omnipaxos"} {
		for seed := range testenv.SeedRange(3, 15) {
			nodes := 3 + 2*(seed%2)
			leader := seed % nodes
			s := summaryOf(t, system, fmt.Sprintf("seed: %d\nnodes: %d\nleader: n%d", seed, nodes, leader+1))
			if spans := s.Roles[leader].Spans; len(spans) != 1 || spans[0].Role != analysis.RoleLeads || s.SuccessRatio != 1 {
				t.Errorf("%s, seed %d: %+v, roles %v, success ratio %v", system, seed, s.Facts.Placement, spans, s.SuccessRatio)
			}
		}
	}
}

func TestLatencyDoesNotDependOnTheNumbersOfNodes(t *testing.T) {
	roundTrips := [3][3]int{{0, 4, 40}, {4, 0, 30}, {40, 30, 0}}
	const central = 1
	for _, systems := range []string{"etcdraft, omnipaxos", "omnipaxos, etcdraft", "paxos"} {
		for _, sites := range [][]int{{0, 1, 2}, {1, 2, 0}, {2, 0, 1}} {
			links := "links:\n"
			for _, site := range sites {
				row := roundTrips[site]
				links += fmt.Sprintf("  - [%dms, %dms, %dms]\n", row[sites[0]], row[sites[1]], row[sites[2]])
			}
			s := summaryOf(t, systems, links)
			for node, site := range sites {
				want := float64(roundTrips[site][central] + roundTrips[central][0]) // to the leader, and on to its neighbour
				if got := float64(s.ByRegion[node].Steady.P50); !(math.Abs(got-want) < 2) {
					t.Errorf("%s, sites %v: p50 of %v ms at site %d, want %v", s.Facts.System, sites, got, site, want)
				}
			}
		}
	}
}

func TestRegionsDivideTheBaseline(t *testing.T) {
	s := summaryOf(t, "raft", "nodes: 4\nlinks: 3-region\nfaults: [{at: 1s, for: 500ms, fault: kill(leader)}]")
	rest := s.Steady.Response.N
	for _, r := range s.ByRegion {
		rest -= r.Steady.N
	}
	if len(s.ByRegion) != 3 || rest != 0 {
		t.Errorf("%d regions leave %d of %d requests", len(s.ByRegion), rest, s.Steady.Response.N)
	}
}

func TestPlacementIsNoFailover(t *testing.T) {
	for _, e := range record(t, "omnipaxos", lightWrites+"leader: n1").Events {
		if e.Kind == bench.EventLeader && e.Node != "n1" {
			t.Errorf("an earlier leader is recorded: %+v", e)
		}
	}
}

func TestALeaderThatCannotBePlacedIsRecorded(t *testing.T) {
	x := specOf(t, "omnipaxos", lightWrites+"leader: n1")
	x.Ready.OwnTiming = true // so no election can be forced
	if p := recordSpec(t, x).Facts.Placement; p.Leader != "n1" || p.Failure == "" {
		t.Errorf("placement %+v, want a failure", p)
	}
}

func TestPlacement(t *testing.T) {
	for text, want := range map[string]string{
		"systems: [raft]": "<nil>",
		"systems: [raft]\nnodes: 2\nlinks: [[0s, 9ms], [9ms, 0s]]":          "<nil>",
		"systems: [raft]\nleader: n3":                                       "&{[] n3  false}",
		"systems: [raft]\nlinks: 3-region":                                  "&{[Dallas Washington London] n2  false}",
		"systems: [raft]\nlinks: 3-region\nleader: elected":                 "&{[Dallas Washington London]   false}",
		"systems: [raft]\nlinks: 3-region\nregression: {safety_only: true}": "&{[Dallas Washington London]   false}",
		"systems: [2pc]\nlinks: 3-region":                                   "&{[Dallas Washington London]   false}",
		"systems: [single]\nlinks: 3-region":                                "<nil>",
		"systems: [{system: etcd, endpoints: '127.0.0.1:1,127.0.0.1:2,127.0.0.1:3'}]\nhost: endpoints\nlinks: 3-region\nleader: n1": "<nil>",
	} {
		s, err := scenario.Parse("s.yaml", []byte(text), sharedCatalog())
		if err != nil {
			t.Fatal(err)
		}
		x, err := Specify(List(s)[0])
		if err != nil {
			t.Fatal(err)
		}
		if got := fmt.Sprint(x.Facts().Placement); got != want {
			t.Errorf("%q: placement %s, want %s", text, got, want)
		}
	}
	for _, leader := range []string{"n0", "n4", "London"} {
		if _, err := scenario.Parse("s.yaml", []byte("systems: [raft]\nleader: "+leader), sharedCatalog()); err == nil {
			t.Errorf("leader %s is accepted", leader)
		}
	}
}

func TestThreeRegionDescribesItsRoundTrips(t *testing.T) {
	file, text, _ := scenario.Open("3-region")
	s, err := scenario.Parse(file, text, sharedCatalog())
	if err != nil {
		t.Fatal(err)
	}
	profile, _ := link.ParseProfile(s.Links.Profile)
	d, _ := profile.Delays(s.Nodes)
	trips := []int64{(2 * d[0][1]).Milliseconds(), (2 * d[0][2]).Milliseconds(), (2 * d[1][2]).Milliseconds()}
	slices.Sort(trips)
	if want := fmt.Sprintf("%d, %d and %d ms", trips[0], trips[1], trips[2]); !strings.Contains(s.Description, want) {
		t.Errorf("%q lacks %s", s.Description, want)
	}
}

func TestLeadersOfShardsAreSpreadByDefault(t *testing.T) {
	s := summaryOf(t, classicCommits, "nodes: 12\nlinks: 3-region")
	var regions []string
	for node, r := range s.Roles {
		if r.Spans[0].Role == analysis.RoleLeads {
			regions = append(regions, s.Facts.Placement.Regions[node])
		}
	}
	unreplicated := specOf(t, "2pc", "nodes: 4\nlinks: 3-region").Facts().Placement.Regions
	if !slices.Equal(regions, unreplicated) {
		t.Errorf("the leaders are in %v, and unreplicated shards in %v", regions, unreplicated)
	}
}

func TestEveryEpisodeMeetsThePlacedLeader(t *testing.T) {
	const fields = "links: [[0s, 4ms, 9ms], [4ms, 0s, 6ms], [9ms, 6ms, 0s]]\nleader: n3\nload: {rate: 20, deadline: 1s}\n" +
		"workload: {keys: 3}\nfaults: [{at: 3s, for: 5s, fault: %s, episodes: 4}]"
	for _, system := range []string{"etcdraft", "omnipaxos"} { // with and without leadership transfer
		for fault, wantParts := range map[string]int{"crash(leader)": 4, "stall(follower)": 1} {
			var leaders []string
			seeds := map[uint64]bool{}
			x := specOf(t, system, fmt.Sprintf(fields, fault))
			for more := true; more; {
				r := recordWith(t, x, func(cfg *trial.Config) { cfg.Continued = true })
				for _, f := range r.Faults {
					leaders = append(leaders, f.Leaders...)
				}
				in := analysis.Input{Facts: r.Facts, Samples: r.samples, Faults: r.Faults, Events: r.Events}
				if s := analysis.Analyze(in, analysis.Options{}); !s.Valid {
					t.Errorf("%s: %s is invalid", fault, r.Facts.Trial)
				}
				world, _ := x.World("")
				seeds[world.Seed] = true
				x.Trial, more = x.Rest(&r.Facts)
			}
			if got := strings.Join(leaders, " "); got != "n3 n3 n3 n3" || len(seeds) != wantParts {
				t.Errorf("%s, %s: leaders %s, on clusters with %d seeds", system, fault, got, len(seeds))
			}
		}
	}
}

func TestImplementationIsRecorded(t *testing.T) {
	for system, want := range map[string]string{
		"etcdraft":                           "{library [async=false] false []}",
		"{system: etcdraft, async: false}":   "{library [] false []}",
		"paxos":                              "{reference [] false []}",
		"percolator":                         "{reference [] false [no leases]}",
		"{system: percolator, reads: lease}": "{reference [] false []}",
	} {
		if got := fmt.Sprint(specOf(t, system, "").Facts().Implementation); got != want {
			t.Errorf("%s: %s, want %s", system, got, want)
		}
	}
}
