package worsetest

import (
	"fmt"
	"math/rand/v2"
	"strings"
	"testing"

	"nines/analysis/project"
	"nines/results/measure/quorum"
)

// anyRecords returns failovers, outages until healing and faults without an outage, some of unknown duration.
func anyRecords(t *testing.T, rng *rand.Rand, nodes int) []project.Episode {
	var rows strings.Builder
	rows.WriteString("class,outage_s,duration_s,nodes_down\n")
	stopped := map[string]int{"zone": rng.IntN(nodes + 1)}
	for _, fault := range []string{"zone", "crash(leader)", "crash(follower)"}[:1+rng.IntN(3)] {
		kinds := 1 + rng.IntN(3)
		for range 1 + rng.IntN(6) {
			length := []float64{8, 120}[rng.IntN(2)]
			outage := []float64{length, 0, length * rng.Float64() / 2}[rng.IntN(kinds)]
			duration := fmt.Sprint(length)
			if rng.IntN(8) == 0 {
				duration = ""
			}
			fmt.Fprintf(&rows, "%s,%.6f,%s,%d\n", fault, outage, duration, stopped[fault])
		}
	}
	all, _, err := project.ReadCSV("outages.csv", strings.NewReader(rows.String()))
	if err != nil {
		t.Fatal(err)
	}
	return all
}

// stricterQuorum raises the votes to elect or to serve, one at a time.
func stricterQuorum(t *testing.T, seed uint64, _ *tally) {
	rng := rand.New(rand.NewPCG(seed, 6))
	s := project.System{Nodes: 2 + rng.IntN(5)}
	s.Episodes = anyRecords(t, rng, s.Nodes)
	crash := project.Entry{
		Name: "crash", Rate: fixed(12), PerNode: true, NodeDown: true, Repair: project.Constant(2 * 3600),
		Leader: []string{"crash(leader)"}, Follower: []string{"crash(follower)"},
	}
	zone := project.Entry{Name: "zone", Rate: fixed(0.5), Faults: []string{"zone"}, Repair: project.Constant(4 * 3600)}
	var before *project.Projection
	for elect, serve := 1, 1; max(elect, serve) <= s.Nodes; {
		s.Rule = new(quorum.Rule)
		if err := s.Rule.UnmarshalText(fmt.Appendf(nil, "%d/%d", elect, serve)); err != nil {
			t.Fatal(err)
		}
		p := projected(t, s, crash, zone)
		if before != nil {
			for name, pair := range map[string][2]project.Figure{
				"expected downtime": {before.Expected.Value, p.Expected.Value},
				"best case":         {before.From, p.From},
				"worst case":        {before.To, p.To},
			} {
				if pair[1] < pair[0]*(1-1e-9) {
					t.Errorf("%s of %d nodes lowers the %s from %v to %v s", s.Rule, s.Nodes, name, pair[0], pair[1])
				}
			}
		}
		before = p
		if rng.IntN(2) == 0 {
			elect++
		} else {
			serve++
		}
	}
}
