package project

import (
	"math"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"

	"nines/analysis"
	"nines/analysis/internal/flaws"
	"nines/bench"
	"nines/internal/testenv"
	"nines/results/measure/nodestate"
	"nines/results/measure/quorum"
)

func ruleOf(t *testing.T, text string) *quorum.Rule {
	t.Helper()
	var r quorum.Rule
	if err := r.UnmarshalText([]byte(text)); err != nil {
		t.Fatal(err)
	}
	return &r
}

// stopping returns a trial of three nodes, led by n1, in which the fault stopped the nodes of a target.
func (j injection) stopping(target string, nodes ...string) analysis.Summary {
	s := j.summary()
	s.Facts.Guarantees.Design.Quorum = quorum.Majority()
	v := bench.Interval{Nodes: nodes, Down: nodes, Leaders: []string{"n1"}, Targets: []bench.Target{{Name: target, Nodes: nodes}}}
	e := &s.Episodes[0]
	e.Effect = nodestate.RemainderOf(&s.Facts, &v)
	s.Gaps.Measured = true
	e.For = e.HealFrom
	e.Inject.Gap = e.Inject.SLO
	return s
}

func systemsOf(trials ...analysis.Summary) []System {
	return Collect([]Run{{Summaries: trials}}, SLOOutage)
}

func zoneFailure(repair Repair) Entry {
	return Entry{Name: "zone", Rate: Range{0.5, 0.5, 0.5}, Faults: []string{"zone"}, Repair: repair}
}

func TestOverlapFollowsTheRule(t *testing.T) {
	const u = 0.01 // the fraction of time for which a node is down
	crash := Entry{Name: "crash", Faults: []string{"crash"}, Rate: Range{1, 1, 1}, PerNode: true, NodeDown: true, Repair: Constant(Year / 99)}
	for _, c := range []struct {
		rule  string
		nodes int
		want  float64
	}{
		{"", 2, u * u},
		{"1", 3, u * u * u},
		{"majority of 3", 7, 3*u*u - 2*u*u*u},
		{"2/4", 5, 1 - math.Pow(1-u, 5) - 5*u*math.Pow(1-u, 4)},
		{"all", 1, 0},
		{"all", 3, 3*u*u - 2*u*u*u},
		{"all/1", 2, u * u},
	} {
		p := year(t, System{Nodes: c.nodes, Quorum: true, Rule: ruleOf(t, c.rule), Episodes: outages("crash", 0, 0)}, crash)
		near(t, c.rule, p.Expected.Overlap, c.want*Year, 1e-6)
		if warned := len(p.Warnings) > 0; warned != (c.rule == "" || c.rule == "all") {
			t.Errorf("%q: warnings: %q", c.rule, p.Warnings)
		}
	}
}

// The simulation asks the rule after each failure and repair. Time is in mean repair times.
func TestOverlapOfFlexibleQuorums(t *testing.T) {
	const load = 0.1
	nodes := strings.Fields("n1 n2 n3 n4 n5")
	for _, text := range []string{"4/2", "majority/1", "majority/1 of 3", "3"} {
		r := ruleOf(t, text)
		rng := rand.New(rand.NewPCG(1, 4))
		up := slices.Clone(nodes)
		leader := "n1"
		served := true
		var down, losses float64
		const steps = 1_000_000
		for range steps {
			node := nodes[rng.IntN(len(nodes))]
			if i := slices.Index(up, node); i < 0 {
				up = append(up, node)
			} else if rng.Float64() < load {
				up = slices.Delete(up, i, i+1)
			}
			if !slices.Contains(up, leader) {
				leader = ""
			}
			serves := r.Serves(nodes, up, leader != "")
			switch {
			case serves && leader == "":
				leader = slices.Min(up)
			case !serves && served:
				losses++
			}
			if served = serves; !serves {
				down++
			}
		}
		o := overlapOf(r.For(len(nodes)), load, Year)
		near(t, text+": share", Figure(down/steps), o.Share, 0.08)
		near(t, text+": losses", Figure(losses/steps*float64(len(nodes))), o.Losses, 0.08)
	}
}

// Neither the number of injections nor their length matters.
func TestLostQuorumLastsUntilRepair(t *testing.T) {
	for seed := range testenv.SeedRange(4, 50) {
		rng := rand.New(rand.NewPCG(seed, 5))
		length := 1 + 100*rng.Float64()
		repair := []Repair{Constant(4 * 3600), Exponential(4 * 3600)}[rng.IntN(2)]
		one := injection{fault: "zone", length: length, reads: length, writes: length}.stopping("{n1, n2}", "n1", "n2")
		for _, s := range systemsOf(slices.Repeat([]analysis.Summary{one}, 1+rng.IntN(8))...) {
			p := year(t, s, zoneFailure(repair))
			for _, bound := range []Figure{p.From, p.Expected.Lo, p.Expected.Value, p.Expected.Hi, p.To} {
				near(t, "downtime", bound, 2*3600, 1e-3)
			}
			if p.Expected.Extrapolated || len(p.Next) > 0 {
				t.Errorf("seed %d: %+v, with the advice %v", seed, p.Expected, p.Next)
			}
			if p := year(t, s, zoneFailure(nil)); !p.Expected.AtLeast || p.SLOResult == SLOMet {
				t.Errorf("seed %d: without a repair time: %+v, and the SLO is %s", seed, p.Expected, p.SLOResult)
			}
		}
	}
}

func TestImportedQuorumLosses(t *testing.T) {
	for name, c := range map[string]struct {
		rule, rows string
		nodeDown   bool
		value      float64
		certain    bool
	}{
		"a majority":        {"majority", "zone,8,8,2\n", false, 7200, true},
		"no duration":       {"majority", "zone,8,,2\n", false, 7200, true},
		"half of the time":  {"majority", "zone,8,8,2\nzone,20,600,1\n", false, 3605, true},
		"from the rates":    {"all", "zone,8,8,\n", true, 7200, true},
		"a minority":        {"majority", "zone,8,8,1\n", false, 7200, false},
		"a standby is left": {"1", "zone,8,8,2\n", false, 7200, false},
		"an unknown rule":   {"", "zone,8,8,2\n", false, 7200, false},
		"a refuted rule":    {"majority", "zone,8,8,2\nzone,20,600,2\n", false, 10, false},
		"no outage":         {"majority", "zone,0,8,2\n", false, 0, false},
	} {
		rows, _, err := ReadCSV("o.csv", strings.NewReader("class,outage_s,duration_s,nodes_down\n"+strings.Repeat(c.rows, 20)))
		if err != nil {
			t.Fatal(err)
		}
		zone := zoneFailure(Constant(4 * 3600))
		zone.NodeDown = c.nodeDown
		p := year(t, System{Nodes: 3, Quorum: true, Rule: ruleOf(t, c.rule), Episodes: rows}, zone)
		near(t, name, p.Expected.Value, c.value, 1e-3)
		if certain := p.From > 1800; certain != c.certain {
			t.Errorf("%s: the best case is %v s", name, p.From)
		}
	}
}

func TestTooFewNodes(t *testing.T) {
	for _, s := range []System{
		{Nodes: 3, Rule: ruleOf(t, "4"), Episodes: outages("zone", 1)},
		{Nodes: 3, Episodes: []Episode{{Fault: "zone", stopped: 4}}},
	} {
		if _, err := Project(s, Table{Entries: []Entry{zoneFailure(nil)}}, Options{SLO: 0.99, Years: 1}); err == nil {
			t.Errorf("%+v is projected", s)
		}
	}
}

func TestEquivalentSpellingsProjectAlike(t *testing.T) {
	crash := Entry{
		Name: "crash", Rate: Range{3, 3, 3}, Repair: Constant(600),
		Leader: []string{"host-down(leader) + kill(leader)"}, Follower: []string{"slow-sync(follower, *) + crash(follower)"},
	}
	project := func(leader, follower string, swapped bool) (out []Expectation) {
		var trials []analysis.Summary
		add := func(outage float64, target, node string, calls ...string) {
			if swapped {
				slices.Reverse(calls)
			}
			fault := strings.ReplaceAll(strings.Join(calls, " + "), "T", target)
			trials = append(trials, injection{fault: fault, length: 60, reads: outage, writes: outage}.stopping(target, node))
		}
		for _, outage := range []float64{1, 2, 3} {
			add(10*outage, leader, "n1", "host-down(T)", "kill(T)")
			add(outage, follower, "n2", "slow-sync(T, 5ms)", "crash(T)")
		}
		for _, s := range systemsOf(trials...) {
			out = append(out, year(t, s, crash).Expected)
		}
		return out
	}
	want := project("leader", "follower", false)
	near(t, "downtime", want[0].Value, 20+2*2, 1e-3)
	for _, targets := range [][2]string{{"leader", "follower"}, {"n1", "n2"}, {"any", "any"}, {"with-leader(1)", "without-leader(1)"}} {
		if got := project(targets[0], targets[1], true); !slices.Equal(got, want) {
			t.Errorf("%v: got %+v, want %+v", targets, got, want)
		}
	}
}

func TestFlawExcludesOnlyWhatItAffects(t *testing.T) {
	s := injection{fault: "zone", length: 60, reads: 2, writes: 2, invalid: true}.summary()
	s.Gates = []analysis.Gate{{Name: "flaw", Scoped: true}}
	later := s.Episodes[0]
	later.Start = 100_000
	later.HealFrom += later.Start
	downtime := SLOOutage.metric().Metric().Group
	later.Impacts = []flaws.Impact{{Checks: []string{"flaw"}, Metrics: downtime}}
	s.Episodes[0].Impacts = []flaws.Impact{{Checks: []string{"flaw"}, Metrics: flaws.LatencyGroups()[0]}}
	s.Episodes = append(s.Episodes, later)
	for _, system := range systemsOf(s) {
		if len(system.Episodes) != 1 || len(system.LeftOut) != 1 {
			t.Errorf("used %+v, and left out %q", system.Episodes, system.LeftOut)
		}
	}
}

// An annotation, a choice and another name for the same nodes change neither the class of a fault nor its projection.
func TestDecoratedFaultsProjectAlike(t *testing.T) {
	for seed := range testenv.SeedRange(20, 400) {
		rng := rand.New(rand.NewPCG(seed, 6))
		kind := []string{"crash", "kill", "pause"}[rng.IntN(3)]
		outage := 1 + 10*rng.Float64()
		entry := Entry{Name: "node", Rate: Range{3, 3, 3}, Repair: Constant(600), Faults: []string{kind + "(leader)"}}
		project := func(target, fault, picked string) (out []Expectation) {
			s := injection{fault: fault, length: 60, reads: outage, writes: outage}.stopping(target, "n1")
			s.Episodes[0].Effect.Picked = picked
			for _, system := range systemsOf(s, s, s) {
				out = append(out, year(t, system, entry).Expected)
			}
			return out
		}
		want := project("leader", kind+"(leader)", "")
		near(t, "downtime", want[0].Value, 3*outage, 1e-3)

		target := []string{"leader", "leader(s1)", "random(1)", "n1"}[rng.IntN(4)]
		fault, picked := kind+"("+target+")", ""
		fault = []string{fault, fault + ` + mark("drill")`, `mark("stop(all), 1") + ` + fault}[rng.IntN(3)]
		if rng.IntN(2) == 0 {
			fault, picked = "one-of(delay(all, 1ms), "+fault+")", fault
		}
		if got := project(target, fault, picked); !slices.Equal(got, want) {
			t.Errorf("seed %d: %s: got %+v, want %+v", seed, fault, got, want)
		}
	}
}
