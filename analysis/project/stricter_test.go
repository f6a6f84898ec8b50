package project

import (
	"slices"
	"strings"
	"testing"

	"nines/analysis"
	"nines/bench"
	"nines/results/measure/nodestate"
	"nines/results/measure/quorum"
)

func nodeCrash() Entry {
	return Entry{
		Name: "crash", Rate: Range{12, 12, 12}, PerNode: true, NodeDown: true, Repair: Constant(2 * 3600),
		Leader: []string{"crash(leader)"}, Follower: []string{"crash(follower)"},
	}
}

func contradictions(p *Projection) []string {
	return slices.DeleteFunc(slices.Clone(p.Warnings), func(w string) bool { return !strings.Contains(w, "contradict the quorum") })
}

// The records are those of a system that survives any one crash.
func TestContradictedQuorumIsNamedAndFollowed(t *testing.T) {
	rows, _, err := ReadCSV("o.csv", strings.NewReader("class,outage_s,duration_s\n"+strings.Repeat("crash(leader),11,120\ncrash(follower),0,120\n", 4)))
	if err != nil {
		t.Fatal(err)
	}
	imported := func(nodes int) []System { return []System{{Nodes: nodes, Quorum: true, Episodes: rows}} }
	run := systemsOf(slices.Repeat([]analysis.Summary{
		injection{fault: "crash(leader)", length: 120, reads: 11, writes: 11}.stopping("leader", "n1"),
		injection{fault: "crash(follower)", length: 120}.stopping("follower", "n2"),
	}, 4)...)
	for _, c := range []struct {
		rule    string
		systems []System
		fatal   float64 // the number of nodes whose crash leaves no quorum
	}{
		{"majority", append(imported(3), run...), 0},
		{"all", append(imported(3), run...), 3},
		{"2/3", append(imported(3), run...), 3},
		{"3/2", append(imported(3), run...), 1},
		{"all of 3", imported(3), 3},
		{"majority", imported(2), 2},
		{"4/2", imported(5), 0},
		{"3/5", imported(5), 5},
		{"4/6", imported(6), 6},
	} {
		for _, s := range c.systems {
			s.Rule = ruleOf(t, c.rule)
			p := year(t, s, nodeCrash())
			if named := len(contradictions(p)) > 0; named != (c.fatal > 0) {
				t.Errorf("%s of %d nodes: warnings: %q", c.rule, s.Nodes, p.Warnings)
			}
			if c.fatal > 0 {
				near(t, c.rule, p.Expected.Value, c.fatal*12*2*3600, 0.02)
			}
		}
	}
}

func TestReadsWithoutQuorumContradictNothing(t *testing.T) {
	crash := injection{fault: "crash(leader)", length: 120, writes: 120}.stopping("leader", "n1")
	s := Collect([]Run{{Summaries: []analysis.Summary{crash}}}, SLOOutage)[0]
	s.Rule = new(quorum.All())
	p := year(t, s, nodeCrash())
	if reads, writes := p.Kinds[0], p.Kinds[1]; reads.Expected > writes.Expected/10 || len(contradictions(p)) > 0 {
		t.Errorf("%+v, with the warnings %q", p.Kinds, p.Warnings)
	}
}

func TestUnreplicatedShardsHaveNoOverlap(t *testing.T) {
	trial := injection{fault: "crash(leader)", length: 120, reads: 120, writes: 120}.stopping("leader", "n1")
	trial.Facts.Guarantees.Partitioned = true
	trial.Episodes[0].Effect = nodestate.RemainderOf(&trial.Facts, &bench.Interval{Down: []string{"n1"}})
	for _, s := range systemsOf(trial) {
		if p := year(t, s, nodeCrash()); p.Expected.Overlap != 0 || len(contradictions(p)) > 0 {
			t.Errorf("%+v, with the warnings %q", p.Expected, p.Warnings)
		}
	}
}

func TestRecoveryRefutesOnlyTheSameLoss(t *testing.T) {
	rows, _, err := ReadCSV("o.csv", strings.NewReader("class,outage_s,duration_s,nodes_down\n"+strings.Repeat("zone,8,8,2\nzone,20,600,1\n", 20)))
	if err != nil {
		t.Fatal(err)
	}
	p := year(t, System{Nodes: 3, Rule: new(quorum.All()), Episodes: rows}, zoneFailure(Constant(4*3600)))
	near(t, "downtime", p.Expected.Value, 3605, 1e-3)
	if len(contradictions(p)) != 1 {
		t.Errorf("warnings: %q", p.Warnings)
	}
}
