package project

import (
	"math"
	"math/rand/v2"
	"testing"

	"nines/results/measure/quorum"
)

// The overlap matches hand-computed values. Each of three nodes fails twice per year of uptime, and a
// repair takes 1/200 of a year, so λm = 0.01 and u = 0.01/1.01 = 1/101. The quorum is lost when a node
// fails while exactly one of the other two is down.
//
//	share  = 3·u²·(1-u) + u³ = (3·100 + 1)/101³ = 301/1030301
//	losses = 3·w·2·u·(1-u) = 6·(2/1.01)·100/10201, where w = 2/1.01
func TestOverlap(t *testing.T) {
	o := overlapOf(quorum.Majority().For(3), 2, Year/200)
	near(t, "share", Figure(o.Share), 301.0/1030301, 1e-12)
	near(t, "losses", Figure(o.Losses), 12/1.01*100/10201, 1e-12)
	// A loss ends when the first of two is repaired, which is after m/2 if repairs are exponential; a
	// third failure meanwhile makes it a little longer.
	if d := o.Share * Year / o.Losses / (Year / 200); d < 0.5 || d > 0.51 {
		t.Errorf("a loss lasts %v repairs", d)
	}
	if z := overlapOf(quorum.Majority().For(5), 0, 100); z.Share != 0 || z.Losses != 0 {
		t.Errorf("nodes that never fail: %+v", z)
	}
}

// TestOverlapSimulated compares the formula with a simulation of node failures, for several repair time
// distributions.
func TestOverlapSimulated(t *testing.T) {
	lognormal, err := LognormalOfMedian(Year/200, Year/40)
	if err != nil {
		t.Fatal(err)
	}
	for _, c := range []struct {
		n int
		r Repair
	}{{3, Exponential(Year / 100)}, {3, Constant(Year / 100)}, {3, lognormal}, {4, Exponential(Year / 50)}, {5, lognormal}} {
		const rate, years = 4.0, 60_000
		share, losses := play(c.n, rate, c.r, years)
		o := overlapOf(quorum.Majority().For(c.n), rate, c.r.Mean())
		near(t, c.r.String()+": share of time", Figure(share), o.Share, 0.06)
		near(t, c.r.String()+": losses a year", Figure(losses), o.Losses, 0.06)
	}
}

// play simulates the fraction of time without a majority, and the quorum losses per year.
func play(n int, rate float64, r Repair, years float64) (share, losses float64) {
	rng := rand.New(rand.NewPCG(uint64(n), 3))
	next := make([]float64, n) // when each node next fails or is repaired
	down := make([]bool, n)
	for i := range next {
		next[i] = rng.ExpFloat64() * Year / rate
	}
	now, end, dead, k := 0.0, years*Year, 0, (n+1)/2
	for now < end {
		i := 0
		for j := range next {
			if next[j] < next[i] {
				i = j
			}
		}
		if dead >= k {
			share += math.Min(next[i], end) - now
		}
		now = next[i]
		down[i] = !down[i]
		if down[i] {
			if dead++; dead == k {
				losses++
			}
			next[i] = now + r.Draw(rng)
		} else {
			dead--
			next[i] = now + rng.ExpFloat64()*Year/rate
		}
	}
	return share / end, losses / years
}

// Overlapping crashes count only for a quorum system.
func TestOverlapIsAClass(t *testing.T) {
	crash := Entry{Name: "crash", Rate: Range{1, 2, 4}, PerNode: true, Leader: []string{"kill(leader)"}, Follower: []string{"kill(follower)"},
		NodeDown: true, Repair: Exponential(Year / 200)}
	s := System{Name: "x", Nodes: 3, Quorum: true, Episodes: outages("kill(leader)", 0, 0)}
	p := simulatedYear(t, s, crash)
	near(t, "E", p.Mid.Expected, 301.0/1030301*Year, 1e-9)
	near(t, "simulated", p.Mid.Years.Mean, 301.0/1030301*Year, 0.1)
	near(t, "simulated sd", p.Mid.Years.SD, float64(p.Mid.SD), 0.1)
	if p.Low.Expected >= p.Mid.Expected || p.Mid.Expected >= p.High.Expected {
		t.Errorf("low %v, mid %v, high %v", p.Low.Expected, p.Mid.Expected, p.High.Expected)
	}
	s.Quorum = false
	if p := simulatedYear(t, s, crash); p.Mid.Expected != 0 {
		t.Errorf("without a quorum, E = %v", p.Mid.Expected)
	}
	s.Nodes = 2
	s.Quorum = true
	if p := simulatedYear(t, s, crash); p.Mid.Expected < Year/100 || len(p.Warnings) != 1 {
		t.Errorf("a majority of two survives no crash, but E = %v, with the warnings %q", p.Mid.Expected, p.Warnings)
	}
}
