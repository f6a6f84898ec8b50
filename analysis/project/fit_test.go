package project

import (
	"math"
	"testing"

	"nines/analysis/stats"
	"nines/testbed/support/golden"
)

// withDurations returns episodes of kill(leader) from pairs of duration and outage.
func withDurations(pairs ...[2]float64) []Episode {
	var out []Episode
	for _, p := range pairs {
		out = append(out, Episode{Fault: "kill(leader)", Duration: p[0], Outage: p[1]})
	}
	return out
}

// repeat returns n episodes for each pair of fault duration and outage length.
func repeat(n int, pairs ...[2]float64) []Episode {
	var out []Episode
	for range n {
		out = append(out, withDurations(pairs...)...)
	}
	return out
}

// An outage that ended by itself costs its length, and one that lasted until healing costs the repair.
// If only the shorter faults lasted until healing, the outage was a slow failover.
func TestKinds(t *testing.T) {
	messages := golden.Open(t)
	for name, c := range map[string]struct {
		episodes []Episode
		bound    Bound
		until    float64
		values   string
	}{
		"all ended":       {withDurations([2]float64{2, 1.1}, [2]float64{6, 1.2}), FailoverBound, 0, "2 1.2"},
		"all lasted":      {withDurations([2]float64{2, 2.1}, [2]float64{6, 6}), RepairBound, 1, "2 6"},
		"one of four":     {withDurations([2]float64{2, 1}, [2]float64{2, 2.1}, [2]float64{2, 0.9}, [2]float64{2, 1.2}), EitherBound, 0.25, "3 4"},
		"a slow failover": {withDurations([2]float64{3, 3.1}, [2]float64{6, 6.1}, [2]float64{600, 8}, [2]float64{600, 9}), FailoverBound, 0, "9 2 6"},
		"not known":       {outages("kill(leader)", 1, 2), FailoverBound, 0, ""},
		"no outage":       {withDurations([2]float64{2, 0}), FailoverBound, 0, ""},
	} {
		f := NewFit(c.episodes)
		if f.Bound != c.bound || math.Abs(f.B-c.until) > 1e-12 || f.Presumed != (name == "not known") {
			t.Errorf("%s: %s, %v until the repair: %s", name, f.Bound, f.B, f.Why)
		}
		golden.Check(t, messages, name, f.Why, c.values)
	}
}

// A 1 s partition causes 0.55 s of outage until a new leader is elected, and 0.4 s for another election
// at healing. Together they exceed 90% of the fault, but both ended by themselves, whereas a single 0.95
// s outage lasted until healing. A censored outage at healing says nothing about the earlier one; a
// censored outage at injection may have lasted for the whole fault.
func TestTwoFailoversAreNotRepairBound(t *testing.T) {
	for _, c := range []struct {
		name string
		e    Episode
		want Bound
	}{
		{"two failovers", Episode{Duration: 1, Outage: 0.95, Later: 0.4}, FailoverBound},
		{"one outage", Episode{Duration: 1, Outage: 0.95}, RepairBound},
		{"one outage and a failover", Episode{Duration: 1, Outage: 1.4, Later: 0.4}, RepairBound},
		{"on healing, not seen to end", Episode{Duration: 1, Outage: 3.55, Later: 3, Censored: true}, FailoverBound},
		{"on injection, not seen to end", Episode{Duration: 5, Outage: 2, Censored: true}, RepairBound},
	} {
		f := NewFit([]Episode{c.e, c.e})
		if f.Bound != c.want {
			t.Errorf("%s: %s (%s), want %s", c.name, f.Bound, f.Why, c.want)
		}
	}
}

// Of 4 faults, one caused an outage until half a second after healing, and the others cost 1, 1 and 2 s.
// With an exponential repair of mean 100 s, which rarely comes before a failover,
//
//	mean d = (1 + 1 + 2 + 100.5)/4, less what repairs under 2 s save, which is exactly
//	         E[min(R, t)] = 100·(1 - exp(-t/100)) instead of t
func TestUntilRepair(t *testing.T) {
	e := yearly("kill(leader)", 3)
	e.Repair = Exponential(100)
	p := simulatedYear(t, System{Name: "x", Episodes: withDurations([2]float64{5, 1}, [2]float64{5, 1}, [2]float64{5, 2}, [2]float64{5, 5.5})}, e)
	upTo := func(t float64) float64 { return 100 * (1 - math.Exp(-t/100)) }
	want := 3 * (2*upTo(1) + upTo(2) + 100.5) / 4
	near(t, "E", p.Mid.Expected, want, overlapTolerance)
	near(t, "simulated mean", p.Mid.Years.Mean, want, 0.03)
	near(t, "simulated sd", p.Mid.Years.SD, float64(p.Mid.SD), 0.03)
	near(t, "no outage", p.Mid.NoOutage, math.Exp(-3), 1e-12)
}

// Of 24 faults of 600 s, 5 caused an outage until healing and the others none. The fraction has the
// Clopper-Pearson interval 0.0713 to 0.4215, and such an outage lasts from 600 s to the repair of 1000 s.
func TestRangeCoversRepairBoundFraction(t *testing.T) {
	e := yearly("kill(leader)", 1)
	e.Repair = Constant(1000)
	p := year(t, System{Name: "x", Episodes: append(repeat(5, [2]float64{600, 600}), repeat(19, [2]float64{600, 0})...)}, e)
	exact := stats.Proportion(5, 24, Level)
	c := p.Classes[0]
	near(t, "least share", c.UntilLo, exact.Lo, 0.08)
	near(t, "greatest share", c.UntilHi, exact.Hi, 0.05)
	near(t, "least", p.Mid.Lo, 600*exact.Lo, 0.08)
	near(t, "most", p.Mid.Hi, 1000*exact.Hi, 0.05)
	near(t, "E", p.Mid.Expected, 1000*5.0/24, overlapTolerance)
}

// Five of 24 leader isolations caused an outage until healing, after 3 or 6 s. With a median repair of 2
// h, that is about 21 minutes per year. Such short faults cannot be extrapolated to hours, so the range
// starts at the observed outages.
func TestTwentyFourEpisodes(t *testing.T) {
	messages := golden.Open(t)
	repair, err := LognormalOfMedian(7200, 21_600)
	if err != nil {
		t.Fatal(err)
	}
	e := yearly("kill(leader)", 0.67)
	e.Repair = repair
	episodes := append(repeat(8, [2]float64{3, 1.2}, [2]float64{6, 1.5}), withDurations([2]float64{3, 1.1}, [2]float64{6, 1.4}, [2]float64{6, 1.3})...)
	episodes = append(episodes, withDurations([2]float64{3, 3.1}, [2]float64{3, 3}, [2]float64{6, 6.1}, [2]float64{6, 6}, [2]float64{6, 6.2})...)
	p := simulatedYear(t, System{Name: "x", Episodes: episodes}, e)
	near(t, "E", p.Mid.Expected, 21*60, 0.02)
	if !(p.From < 5 && p.To > 30*60 && p.To < 60*60) {
		t.Errorf("from %v s to %v s a year", p.From, p.To)
	}
	if y := p.Mid.Years; y.AtWorst > 0.9 || y.AtBest < 0.999 {
		t.Errorf("it meets 99.99 %% in %v to %v of the years", y.AtWorst, y.AtBest)
	}
	messages.Check(t, "advice", golden.Words(p.Next[0].What))
}

// An outage that lasted through faults of 600 s is at least that long, unless the repair comes first.
// At worst it is as long as the repair, or as it was measured.
func TestCensoredOutagesAreNotExtrapolated(t *testing.T) {
	for repair, least := range map[float64]float64{300: 300, 900: 600, 7200: 600} {
		e := yearly("kill(leader)", 1)
		e.Repair = Constant(repair)
		p := year(t, System{Name: "x", Episodes: repeat(400, [2]float64{600, 600})}, e)
		near(t, "least", p.Mid.Lo, least, 0.01)
		near(t, "most", p.Mid.Hi, max(600, repair), 0.01)
	}
}

// Partitions of 3 and 6 s caused outages until healing, but 600 s partitions caused only 8 s of outage.
// The short ones must not be extrapolated to a repair of half an hour.
func TestLongFaultsDecide(t *testing.T) {
	e := yearly("kill(leader)", 1)
	e.Repair = Constant(1800)
	p := year(t, System{Name: "x", Episodes: append(repeat(6, [2]float64{3, 3}, [2]float64{6, 6}), repeat(400, [2]float64{600, 8})...)}, e)
	near(t, "E", p.Mid.Expected, 8, overlapTolerance)
	if p.Mid.Lo < 7 || p.Mid.Hi > 30 {
		t.Errorf("from %v to %v", p.Mid.Lo, p.Mid.Hi)
	}
}

// A 60 s fault with a 1 s initial outage and 6 s of recurring ones costs 0.1 s for each additional
// second.
func TestRecurringOutages(t *testing.T) {
	e := yearly("kill(leader)", 1)
	e.Repair = Constant(360)
	all := repeat(10, [2]float64{60, 7})
	for i := range all {
		all[i].Later, all[i].Again = 6, 6
	}
	p := year(t, System{Name: "x", Episodes: all}, e)
	near(t, "E", p.Mid.Expected, 7+300*0.1, overlapTolerance)
}

// One of many 10 s outages that happens to span the healing of a 600 s fault did not last for the whole
// fault. An outage that began late and was ended by healing is censored.
func TestFlappingAtHealing(t *testing.T) {
	for _, c := range []struct {
		lasted, outage, again, until float64
	}{{600, 10, 80, 0}, {5, 3, 0, 1}, {600, 590, 0, 1}, {20, 8, 0, 1}} {
		if f := NewFit([]Episode{{Duration: c.lasted, Outage: c.outage + c.again, Later: c.again, Again: c.again, Ended: ByHealing}}); f.B != c.until {
			t.Errorf("%v s of %v: a share of %v lasts until the repair", c.outage, c.lasted, f.B)
		}
	}
}

// Without a repair time, faults are assumed to last as long as the longest injected one, and at worst
// ten times as long. A note says so.
func TestNoRepairGiven(t *testing.T) {
	p := year(t, System{Name: "x", Episodes: repeat(200, [2]float64{4, 4})}, yearly("kill(leader)", 1))
	near(t, "E", p.Mid.Expected, 4, overlapTolerance)
	near(t, "most", p.Mid.Hi, 40, 1e-2)
	if c := p.Classes[0]; c.Bound != RepairBound || c.Note != noRepair {
		t.Errorf("%+v", c)
	}
}

// Without fault durations, outages of 1 and 2 s may each have lasted until the repair.
func TestUnknownDurations(t *testing.T) {
	messages := golden.Open(t)
	e := yearly("a", 2)
	e.Repair = Constant(600)
	p := year(t, System{Name: "x", Episodes: outages("a", 1, 2)}, e)
	near(t, "E", p.Mid.Expected, 3, overlapTolerance)
	near(t, "most", p.Mid.Hi, 1200, 0.02)
	messages.Check(t, "advice", golden.Words(p.Next[0].What))
}

// The outages are 1, 2 (censored) and 3. The Kaplan-Meier estimate is S = 2/3 from 1 and 0 from 3, where
// the only one at risk ends. The mean is 1/3·1 + 2/3·3 = 7/3, above the observed mean of 2, and E[d²]
// = 1/3·1 + 2/3·9 = 19/3.
func TestCensored(t *testing.T) {
	all := outages("a", 1, 2, 3)
	all[1].Censored = true
	p := year(t, System{Name: "x", Episodes: all}, yearly("a", 1))
	near(t, "E", p.Mid.Expected, 7.0/3, overlapTolerance)
	near(t, "sd", p.Mid.SD, math.Sqrt(19.0/3), overlapTolerance)
	if !p.LowerBound || p.Classes[0].Censored != 1 {
		t.Error("it is not said that one had not ended")
	}
}

// A system that is still down 10 s after a 5 s fault was healed may need a further repair.
func TestNoRecoveryAfterHealing(t *testing.T) {
	e := yearly("kill(leader)", 1)
	e.Repair = Constant(1000)
	all := repeat(100, [2]float64{600, 610})
	for i := range all {
		all[i].Censored = true
	}
	p := year(t, System{Name: "x", Episodes: all}, e)
	near(t, "most", p.Mid.Hi, 2000, 0.01)
}
