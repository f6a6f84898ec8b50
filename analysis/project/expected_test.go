package project

import (
	"math"
	"math/rand/v2"
	"slices"
	"strconv"
	"testing"

	"nines/analysis/stats"
	"nines/internal/testenv"
)

// injected returns n episodes of 120 s, each with the same outage.
func injected(fault string, n int, outage float64) []Episode {
	return slices.Repeat([]Episode{{Fault: fault, Duration: 120, Outage: outage}}, n)
}

// slowRepairs projects two crashes and one isolation a year, whose repairs take two hours.
func slowRepairs(t *testing.T, episodes ...[]Episode) *Projection {
	t.Helper()
	crash, isolation := yearly("crash", 2), yearly("isolate", 1)
	crash.Faults = append(crash.Faults, "kill")
	crash.Repair = Constant(7200)
	isolation.Repair = Constant(7200)
	return projectYears(t, 1, System{Name: "x", Episodes: slices.Concat(episodes...)}, []Entry{crash, isolation})
}

func TestCompare(t *testing.T) {
	crashes := func(n int, outage float64) []Episode { return injected("crash", n, outage) }
	with := func(more []Episode) []Episode { return slices.Concat(crashes(20, 1), more) }
	for name, c := range map[string]struct {
		first, second []Episode
		less          bool
		unlike        int
	}{
		"a faster failover":                {first: crashes(100, 0.1), second: crashes(100, 25), less: true},
		"four injections":                  {first: crashes(4, 0.1), second: crashes(4, 25), less: true},
		"three injections":                 {first: crashes(3, 0.1), second: crashes(3, 25)},
		"one injection":                    {first: crashes(1, 0.1), second: crashes(100, 25)},
		"more injections of the same":      {first: crashes(7, 0.1), second: crashes(100, 0.1)},
		"no outages":                       {first: crashes(10, 0), second: crashes(100, 0)},
		"outages in only one":              {first: crashes(10, 0), second: crashes(10, 1), less: true},
		"a rare outage":                    {first: crashes(20, 1), second: with(crashes(1, 50))},
		"no failover":                      {first: crashes(6, 1), second: crashes(6, 120), less: true},
		"no failover in either":            {first: crashes(20, 120), second: crashes(20, 121)},
		"no durations":                     {first: outages("crash", 1, 1, 1, 1, 1), second: outages("crash", 9, 9, 9, 9, 9), less: true},
		"a fault without a rate":           {first: with(injected("pause", 5, 9)), second: crashes(20, 25), less: true},
		"an unfinished outage":             {first: append(crashes(2000, 1), Episode{Fault: "crash", Duration: 120, Outage: 130, Censored: true}), second: crashes(100, 100)},
		"a cheap fault only in the faster": {first: with(injected("isolate", 20, 1)), second: crashes(20, 25), less: true, unlike: 1},
		"a dear fault only in the faster":  {first: with(injected("isolate", 20, 90)), second: crashes(20, 25), unlike: 1},
		"a fault only in the slower":       {first: crashes(20, 0.1), second: with(injected("isolate", 20, 1)), unlike: 1},
		"other faults of the same class":   {first: crashes(20, 1), second: injected("kill", 20, 25), unlike: 1},
		"nothing in common":                {first: crashes(20, 1), second: injected("isolate", 20, 25), unlike: 2},
	} {
		p, q := slowRepairs(t, c.first), slowRepairs(t, c.second)
		if d := Compare(p, q); d.Less != c.less || len(d.Unlike) != c.unlike {
			t.Errorf("%s: %+v", name, d)
		}
		if Rank([]*Projection{p, q}); (p.LessThan != nil) != c.less || q.LessThan != nil {
			t.Errorf("%s: the first beats %q, and the second %q", name, p.LessThan, q.LessThan)
		}
	}
}

func TestExpectedInterval(t *testing.T) {
	short := slices.Repeat([]Episode{{Fault: "crash", Duration: 3, Outage: 3}}, 10)
	for name, c := range map[string]struct {
		episodes      []Episode
		lo, value, hi float64
		extrapolated  bool
	}{
		"no outage":   {episodes: injected("crash", 10, 0)},
		"failovers":   {injected("crash", 10, 8), 16, 16, 16, false},
		"no failover": {injected("crash", 10, 120), 240, 14_400, 14_400, true},
	} {
		p := slowRepairs(t, c.episodes)
		near(t, name, p.Expected.Lo, c.lo, 1e-3)
		near(t, name, p.Expected.Value, c.value, 1e-3)
		near(t, name, p.Expected.Hi, c.hi, 1e-3)
		if p.Expected.Extrapolated != c.extrapolated || p.SLOResult != SLOInconclusive {
			t.Errorf("%s: %+v, and the SLO is %s", name, p.Expected, p.SLOResult)
		}
	}
	near(t, "long faults show how short ones end", slowRepairs(t, short, injected("crash", 10, 8)).Expected.Hi, 16, 1e-3)
	if p := slowRepairs(t, injected("crash", 2, 8)); p.Expected.Hi != p.Mid.Hi {
		t.Errorf("two episodes give %+v", p.Expected)
	}
}

// An outage is known only to within the probe period, however often it was measured.
func TestProbePeriodIsNoDifference(t *testing.T) {
	of := func(outage, resolution float64) *Projection {
		return year(t, System{Episodes: injected("kill(leader)", 50, outage), Resolution: resolution}, sixKills())
	}
	if d := Compare(of(1, 0.01), of(1.08, 0.1)); d.Less {
		t.Errorf("%+v", d)
	}
}

func TestOverlapHidesNoDifference(t *testing.T) {
	e := Entry{Name: "crash", Faults: []string{"crash"}, Rate: Range{2, 6, 18}, NodeDown: true, Repair: Constant(86_400)}
	fast := year(t, System{Nodes: 3, Quorum: true, Episodes: injected("crash", 10, 1)}, e)
	slow := year(t, System{Nodes: 3, Quorum: true, Episodes: injected("crash", 10, 2)}, e)
	d := Compare(fast, slow)
	near(t, "saved", d.Saved.Value, 6, 1e-3)
	near(t, "single faults", fast.Expected.Single.Value, 6, 1e-3)
	near(t, "total", fast.Expected.Value, float64(fast.Expected.Overlap)+6, 1e-5)
	if !d.Less || fast.Expected.Overlap < 1000 {
		t.Errorf("%+v with %+v", d, fast.Expected)
	}
}

// With few injections too, the interval covers the true mean, a copy ties, and a copy that is 5 s slower loses.
func TestGeneratedFailovers(t *testing.T) {
	campaigns := testenv.Seeds(5, 100)
	for name, c := range map[string]struct {
		mean float64
		draw func(*rand.Rand) float64
	}{
		"uniform":     {1.5, func(r *rand.Rand) float64 { return 1 + r.Float64() }},
		"exponential": {0.5, func(r *rand.Rand) float64 { return r.ExpFloat64() / 2 }},
		"split votes": {1.65, func(r *rand.Rand) float64 { return 1 + r.Float64() + 1.5*math.Floor(r.Float64()+0.1) }},
	} {
		for _, n := range []int{3, 6, 40} {
			rng := rand.New(rand.NewPCG(uint64(n), 3))
			campaign := func(handicap float64) *Projection {
				episodes := injected("crash", n, handicap)
				for i := range episodes {
					episodes[i].Outage += c.draw(rng)
				}
				return slowRepairs(t, episodes)
			}
			var covered, tied, won int
			previous, slower := campaign(0), campaign(5)
			for range campaigns {
				p := campaign(0)
				if truth := Figure(2 * c.mean); p.Expected.Lo <= truth && truth <= p.Expected.Hi {
					covered++
				}
				if !Compare(p, previous).Less && !Compare(previous, p).Less {
					tied++
				}
				if n == 3 || Compare(p, slower).Less {
					won++
				}
				previous = p
			}
			t.Logf("%s, %d injections: of %d, %d covered, %d tied and %d won", name, n, campaigns, covered, tied, won)
			if stats.Proportion(min(covered, tied, won), campaigns, 0.99).Hi < Level {
				t.Errorf("%s, %d injections: too few", name, n)
			}
		}
	}
}

// Short faults take their recurring outages from the long ones, so they are no further evidence of those.
func TestShortFaultsDoNotNarrowRecurrence(t *testing.T) {
	var episodes []Episode
	for _, again := range []float64{10, 20, 30, 40} {
		episodes = append(episodes, Episode{Fault: "crash", Duration: 1000, Outage: 1 + again, Later: again, Again: again})
	}
	e := slowRepairs(t, episodes, injected("crash", 100, 1)).Expected
	if e.Hi < 1.5*e.Value || e.Lo > 0.5*e.Value {
		t.Errorf("%+v", e)
	}
}

func TestManyCopiesHaveTheSameYear(t *testing.T) {
	testenv.Slow(t)
	campaigns := testenv.Seeds(6, 30)
	for _, copies := range []int{4, 12} {
		ranked := 0
		for seed := range campaigns {
			rng := rand.New(rand.NewPCG(uint64(seed), 4))
			var all []*Projection
			for system, handicap := range append(make([]float64, copies), 1) {
				episodes := injected("crash", 24, 1+handicap)
				for i := range episodes {
					episodes[i].Outage += rng.Float64()
				}
				all = append(all, slowRepairs(t, episodes))
				all[system].System = strconv.Itoa(system)
			}
			Rank(all)
			if slices.ContainsFunc(all, func(p *Projection) bool { return len(p.LessThan) > 1 }) {
				ranked++
			}
			if slices.ContainsFunc(all[:copies], func(p *Projection) bool { return !slices.Contains(p.LessThan, all[copies].System) }) {
				t.Errorf("seed %d: the handicap does not lose to all %d copies", seed, copies)
			}
		}
		t.Logf("%d copies are ranked in %d of %d campaigns", copies, ranked, campaigns)
		if stats.Proportion(ranked, campaigns, 0.99).Lo > 1-Level {
			t.Errorf("%d copies: too often", copies)
		}
	}
}
