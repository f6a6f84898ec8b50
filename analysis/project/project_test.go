package project

import (
	"encoding/json"
	"math"
	"math/rand/v2"
	"strings"
	"testing"

	"nines/testbed/support/golden"
)

// The simulated years have the moments that the formulas give, both for classes summed fault by fault
// and for one that uses the normal approximation.
func TestSimulationAgrees(t *testing.T) {
	s := System{Name: "x", Episodes: append(append(outages("rare", 0, 10, 300), outages("usual", 1, 2, 3, 9)...), outages("often", 0.001, 0.02)...)}
	p := simulatedYear(t, s, yearly("rare", 0.2), yearly("usual", 6), yearly("often", 5000))
	near(t, "mean", p.Mid.Years.Mean, float64(p.Mid.Expected), 0.02)
	near(t, "sd", p.Mid.Years.SD, float64(p.Mid.SD), 0.03)
	q := simulatedYear(t, System{Name: "x", Episodes: outages("rare", 0, 10, 300)}, yearly("rare", 0.9))
	near(t, "no outage", q.Mid.Years.None, float64(q.Mid.NoOutage), 0.02) // exp(-0.9·2/3) = 0.549
	near(t, "no outage by hand", q.Mid.NoOutage, math.Exp(-0.6), 1e-12)
}

// Outages of 1000 s occur twice per year, and the SLO allows 3153.6 s, so up to three. The Poisson
// probability of that is e⁻²(1+2+2+4/3) = 0.857123.
func TestMeetsSLO(t *testing.T) {
	p := simulatedYear(t, System{Name: "x", Episodes: outages("a", 1000, 1000)}, yearly("a", 2))
	want := math.Exp(-2) * (1 + 2 + 2 + 4.0/3)
	if got := float64(p.Mid.Years.Meets); math.Abs(got-want) > 4*float64(p.Mid.Years.Error) || p.Mid.Years.Error <= 0 {
		t.Errorf("%v ± %v, want %v", got, p.Mid.Years.Error, want)
	}
	near(t, "median", p.Mid.Years.Median, 2000, overlapTolerance) // P(N ≤ 1) = 0.406, P(N ≤ 2) = 0.677
	near(t, "p95", p.Mid.Years.P95, 5000, overlapTolerance)       // P(N ≤ 4) = 0.947, P(N ≤ 5) = 0.983
}

func TestSeed(t *testing.T) {
	s := System{Name: "x", Episodes: outages("a", 1, 7)}
	table := Table{Name: "t", Entries: []Entry{yearly("a", 2)}}
	run := func(seed uint64) Years {
		p, err := Project(s, table, Options{SLO: 0.99, Years: 1000, Seed: seed})
		if err != nil {
			t.Fatal(err)
		}
		return p.Mid.Years
	}
	if run(1) != run(1) {
		t.Error("the same seed gave other years")
	}
	if run(1) == run(2) {
		t.Error("another seed gave the same years")
	}
}

// Even a single episode gives a range, and advice on what to measure next.
func TestOneEpisode(t *testing.T) {
	messages := golden.Open(t)
	p := year(t, System{Name: "x", Episodes: append(outages("a", 3), outages("b", 1, 2)...)}, yearly("a", 2), yearly("b", 1))
	near(t, "E", p.Mid.Expected, 7.5, overlapTolerance)
	if !(p.Mid.Lo < 7.5 && p.Mid.Hi > 50) || p.Decides != "a" {
		t.Errorf("from %v to %v, which %s decides", p.Mid.Lo, p.Mid.Hi, p.Decides)
	}
	if p.Next[0].Class != "a" {
		t.Errorf("advice: %v", p.Next)
	}
	golden.Values(t, p.Next[0].What, "100")
	messages.Check(t, "advice", golden.Words(p.Next[0].What))
}

func TestNoEpisodes(t *testing.T) {
	messages := golden.Open(t)
	_, err := Project(System{Name: "x"}, Table{Name: "t", Entries: []Entry{yearly("a", 2)}}, Options{SLO: 0.9, Years: 1})
	messages.Error(t, "error", err)
}

// None of 12 faults caused an outage, so at most 1-0.05^(1/12) = 0.220926 of such faults do. At 3 per
// year of 100 s each, that is up to 66.28 s.
func TestNoOutage(t *testing.T) {
	e := yearly("a", 3)
	e.Repair = Constant(100)
	p := year(t, System{Name: "x", Episodes: outages("a", make([]float64, 12)...)}, e)
	if p.Mid.Expected != 0 || p.Mid.Availability != 1 || !math.IsInf(float64(p.Mid.Nines), 1) || p.Mid.NoOutage != 1 {
		t.Errorf("%+v", p.Mid)
	}
	near(t, "share", *p.Classes[0].Share95, 0.220926, 1e-4)
	near(t, "at most", *p.Classes[0].AtMost, 66.2778, 1e-4)
	near(t, "at most, two-sided", p.Ruled, 300*(1-math.Pow(0.025, 1.0/12)), 0.05)
	text, err := json.Marshal(p)
	if err != nil || !strings.Contains(string(text), `"nines":"inf"`) {
		t.Errorf("%v: %s", err, text)
	}
}

// None of 12 faults at the leader and 12 at a follower caused an outage, so overlapping crashes are all
// of E: 301/1030301 of the year, as in TestOverlap. The upper bound adds that up to 0.220926 of the 2
// leader and 4 follower crashes per year cause an outage of 1/200 year.
func TestNoOutageButOverlap(t *testing.T) {
	e := Entry{Name: "crash", Rate: Range{2, 2, 2}, PerNode: true, Leader: []string{"kill(leader)"}, Follower: []string{"kill(follower)"},
		NodeDown: true, Repair: Constant(Year / 200)}
	none := make([]float64, 12)
	s := System{Name: "x", Nodes: 3, Quorum: true, Episodes: append(outages("kill(leader)", none...), outages("kill(follower)", none...)...)}
	p := year(t, s, e)
	overlap := 301.0 / 1030301 * Year
	near(t, "E", p.Mid.Expected, overlap, 1e-9)
	if most := overlap + 0.2646*(2+4)*Year/200; !(float64(p.Ruled) < most && float64(p.Ruled) > 0.7*most) {
		t.Errorf("at most %v, less than %v, as both classes are hardly at their worst together", p.Ruled, most)
	}
	near(t, "at worst", p.Worst, float64(p.Ruled), 1e-12)
	if !p.Quiet() {
		t.Error("an outage was seen")
	}
	s.Episodes[0].Outage = 1
	if q := year(t, s, e); q.Quiet() || !math.IsNaN(float64(q.Ruled)) || q.Worst != q.Mid.Hi {
		t.Errorf("with an outage of 1 s: at most %v, at worst %v of %v", q.Ruled, q.Worst, q.Mid.Expected)
	}
}

func TestUnmeasured(t *testing.T) {
	b, c := yearly("b", 4), yearly("c", 1)
	b.Repair = Constant(600)
	p := year(t, System{Name: "x", Episodes: append(outages("a", 1, 2), outages("z", 5, 7)...)}, yearly("a", 2), b, c)
	if len(p.Unmeasured) != 2 || p.Unmeasured[0].Class != "c" || !math.IsNaN(float64(p.Unmeasured[0].AtWorst)) {
		t.Fatalf("unmeasured: %+v", p.Unmeasured) // an unknown cost sorts first
	}
	near(t, "b at worst", p.Unmeasured[1].AtWorst, 2400, overlapTolerance)
	if !math.IsNaN(float64(p.Worst)) {
		t.Errorf("with all at its worst: %v", p.Worst)
	}
	if len(p.Unrated) != 1 || p.Unrated[0].Fault != "z" || p.Unrated[0].Mean != 6 || p.Unrated[0].Episodes != 2 {
		t.Errorf("unrated: %+v", p.Unrated)
	}
	near(t, "E is without them", p.Mid.Expected, 3, overlapTolerance)
	q := year(t, System{Name: "x", NA: []string{"b"}, Episodes: outages("a", 1, 2)}, yearly("a", 2), b) // a fault that cannot be injected still happens
	near(t, "with b at its worst", q.Worst, float64(q.Mid.Hi)+2400, overlapTolerance)
	if q.To != q.Worst || q.Decides != "b" {
		t.Errorf("up to %v, which %s decides", q.To, q.Decides)
	}
	if len(q.NA) != 1 || q.NA[0] != "b" {
		t.Errorf("not injected: %v", q.NA)
	}
}

// Advice is sorted by how much it could lower the upper bound: first the unmeasured class, then the one
// with the fewest episodes for its possible cost.
func TestAdvice(t *testing.T) {
	a, b, c := yearly("a", 10), yearly("b", 2), yearly("c", 10)
	a.Repair, b.Repair, c.Repair = Constant(100), Constant(100), Constant(1000)
	episodes := append(repeat(10, [2]float64{60, 1}), repeat(10, [2]float64{60, 1})...)
	for i := range episodes {
		episodes[i].Fault = []string{"a", "b"}[i%2]
	}
	p := year(t, System{Name: "x", Episodes: episodes}, a, b, c)
	if len(p.Next) != 3 || p.Next[0].Class != "c" || p.Next[0].Aim != Hidden || p.Next[1].Class != "a" || p.Next[2].Class != "b" {
		t.Fatalf("%+v", p.Next)
	}
	// With 110 episodes instead of 10, the upper bound of class a falls from 0.3085 of its repair time
	// to about 0.033.
	if less := float64(p.Next[1].Less); less < 200 || less > 308 {
		t.Errorf("100 more episodes of a take %v s off its upper end", less)
	}
}

func TestOptions(t *testing.T) {
	for _, o := range []Options{{SLO: 0, Years: 1}, {SLO: 1, Years: 1}, {SLO: math.NaN(), Years: 1}, {SLO: 0.9, Years: 0}, {SLO: 0.9, Years: maxYears + 1}} {
		if _, err := Project(System{Name: "x", Episodes: outages("a", 1)}, Table{Entries: []Entry{yearly("a", 1)}}, o); err == nil {
			t.Errorf("%+v was taken", o)
		}
	}
}

// BenchmarkProject projects 1,000 episodes in ten classes, and simulates 100,000 years at each of the
// three rate levels.
func BenchmarkProject(b *testing.B) {
	rng := rand.New(rand.NewPCG(1, 1))
	s := System{Name: "x", Nodes: 5, Quorum: true}
	var table Table
	for i := range 10 {
		e := yearly(string(rune('a'+i)), 0)
		e.Rate, e.Repair = Range{1, 2, 5}, Lognormal{5, 1}
		table.Entries = append(table.Entries, e)
		for range 100 {
			s.Episodes = append(s.Episodes, Episode{Fault: e.Name, Duration: 2 + rng.Float64(), Outage: rng.ExpFloat64()})
		}
	}
	for b.Loop() {
		if _, err := Project(s, table, Options{SLO: 0.9999, Years: 100_000, Seed: 1}); err != nil {
			b.Fatal(err)
		}
	}
}
