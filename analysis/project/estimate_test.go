package project

import (
	"math"
	"testing"

	"nines/testbed/support/golden"
)

// slowFailover projects 20 faults of the given length on a system that fails over in 25 to 40 s. With 6
// faults per year, its true downtime is 195 s.
func slowFailover(t *testing.T, length float64) *Projection {
	t.Helper()
	e := yearly("kill(leader)", 6)
	e.Repair = Constant(180)
	var episodes []Episode
	for i := range 20 {
		outage := 25 + 0.75*(float64(i)+0.5)
		if outage > length {
			outage = length + 1
		}
		episodes = append(episodes, withDurations([2]float64{length, outage})...)
	}
	return year(t, System{Name: "x", Episodes: episodes}, e)
}

func TestFaultsShorterThanFailover(t *testing.T) {
	messages := golden.Open(t)
	for _, length := range []float64{20, 30} {
		p := slowFailover(t, length)
		if p.From > 195 || p.From < 90 || p.To < 700 {
			t.Errorf("faults of %v s: the range is %v to %v s", length, p.From, p.To)
		}
		if !p.Undetermined || !p.Classes[0].Undetermined || !math.IsNaN(float64(p.Estimate)) {
			t.Errorf("faults of %v s: the estimate is %v s", length, p.Estimate)
		}
		if len(p.Next) != 1 {
			t.Fatalf("faults of %v s: advice %+v", length, p.Next)
		}
		golden.Values(t, p.Next[0].What, "kill(leader) 3")
		messages.Check(t, "advice", golden.Words(p.Next[0].What))
	}
}

// Failovers that end just before healing are not censored.
func TestFaultsLongerThanFailover(t *testing.T) {
	for _, length := range []float64{40, 80} {
		p := slowFailover(t, length)
		near(t, "estimate", p.Estimate, 195, overlapTolerance)
		if p.Classes[0].Lasted != 0 || p.Next[0].Aim != Tighter {
			t.Errorf("faults of %v s: %d outages are censored, advice %+v", length, p.Classes[0].Lasted, p.Next)
		}
	}
}

// Outages of 28 s in faults of 30 s may have begun late, if no failover took nearly as long.
func TestLateOutagesAreCensored(t *testing.T) {
	if f := NewFit(repeat(5, [2]float64{30, 28}, [2]float64{30, 1})); f.Lasted != 5 {
		t.Errorf("%d of 10 outages are censored, want 5", f.Lasted)
	}
}

func TestEstimateNeedsSupport(t *testing.T) {
	kill, unmeasured := yearly("kill(leader)", 4), yearly("isolate(leader)", 1)
	kill.Repair, unmeasured.Repair = Constant(300), Constant(3600)
	unrecovered := repeat(5, [2]float64{600, 610})
	unrecovered[0].Censored = true
	for name, c := range map[string]struct {
		episodes []Episode
		entries  []Entry
		want     bool
	}{
		"failovers":                     {repeat(5, [2]float64{600, 1}), []Entry{kill}, true},
		"faults as long as the repair":  {repeat(5, [2]float64{300, 301}), []Entry{kill}, true},
		"two episodes":                  {repeat(2, [2]float64{600, 1}), []Entry{kill}, false},
		"no outage":                     {repeat(5, [2]float64{600, 0}), []Entry{kill}, false},
		"unknown fault durations":       {outages("kill(leader)", 1, 2, 3), []Entry{kill}, false},
		"an unmeasured class":           {repeat(5, [2]float64{600, 1}), []Entry{kill, unmeasured}, false},
		"censored, with no repair time": {repeat(5, [2]float64{20, 21}), []Entry{yearly("kill(leader)", 4)}, false},
		"no recovery after healing":     {unrecovered, []Entry{kill}, false},
	} {
		if p := year(t, System{Name: "x", Episodes: c.episodes}, c.entries...); (p.Estimate > 0) != c.want {
			t.Errorf("%s: the estimate is %v s", name, p.Estimate)
		}
	}
}

// 6000 outages of 90 minutes add up to 375 days, but cover only 365·(1 - exp(-375/365)) = 234.4 days.
func TestOverlappingOutagesCountOnce(t *testing.T) {
	const day = 86400
	e := yearly("kill(leader)", 6000)
	e.Repair = Constant(5400)
	p := simulatedYear(t, System{Name: "x", Episodes: repeat(12, [2]float64{600, 600})}, e)
	for what, got := range map[string]Figure{"upper end": p.To, "class": p.Classes[0].To, "simulated years": p.Mid.Years.Mean} {
		near(t, what, got, 234.4*day, 0.001)
	}
	p = simulatedYear(t, System{Name: "x", Episodes: repeat(12, [2]float64{5400, 5400})}, e)
	if len(p.Next) != 0 {
		t.Errorf("more episodes cannot lower the upper bound, but the advice is %+v", p.Next)
	}
	// Overlaps also count once for a few long outages, which are simulated one by one.
	e = yearly("kill(leader)", 4)
	e.Repair = Constant(Year / 4)
	p = simulatedYear(t, System{Name: "x", Episodes: repeat(12, [2]float64{Year / 4, Year / 4})}, e)
	near(t, "expected", p.Mid.Expected, Year*(1-1/math.E), 1e-9)
	near(t, "simulated years", p.Mid.Years.Mean, Year*(1-1/math.E), 0.01)
}

// The projected downtime ranges from about 4 s to 5 minutes per year. The three SLOs allow more than
// that, an amount within the range, and less.
func TestSLOResult(t *testing.T) {
	e := yearly("kill(leader)", 4)
	e.Repair = Constant(300)
	for slo, want := range map[float64]SLOResult{0.999: SLOMet, 0.999999: SLOInconclusive, 0.9999999999: SLOMissed} {
		p, err := Project(System{Name: "x", Episodes: repeat(12, [2]float64{600, 1.4})}, Table{Entries: []Entry{e}}, Options{SLO: slo, Years: 1})
		if err != nil || p.SLOResult != want {
			t.Errorf("SLO %v: %+v, %v, want %s", slo, p, err, want)
		}
	}
}
