package project

import (
	"slices"

	"nines/analysis/internal/bounded"
	"nines/analysis/stats"
)

// A classDraws holds the downtime that one fault class costs one system, in the form needed to compare
// systems.
type classDraws struct {
	name   string
	rates  [3]float64
	means  [3]float64 // mean cost of a fault, for a computed class
	lo, hi []float64  // Monte Carlo draws of the lower and upper bound of a fault's mean cost, for a measured class

	faults     []string
	confidence *confidence
}

func drawsOf(terms []term) (out []classDraws) {
	for i := range terms {
		t := &terms[i]
		c := classDraws{name: t.class.Name, lo: t.lo, hi: t.hi, faults: t.faults, confidence: t.confidence}
		for s := range t.byScenario {
			c.rates[s], c.means[s] = t.byScenario[s].rate, t.byScenario[s].mean
		}
		out = append(out, c)
	}
	return out
}

// add adds the class's yearly downtime in scenario s and draw k to a sum. A nil class does not apply to the
// system, and adds nothing.
func (c *classDraws) add(sum *bounded.Value, s, k int) {
	if c == nil {
		return
	}
	lo, hi := c.means[s], c.means[s]
	if c.lo != nil {
		lo, hi = c.lo[k], c.hi[k]
	}
	sum.Lower += c.rates[s] * lo
	sum.Upper += c.rates[s] * hi
}

// drawsOfClass returns the named class, or nil.
func (p *Projection) drawsOfClass(name string) *classDraws {
	at := slices.IndexFunc(p.draws, func(c classDraws) bool { return c.name == name })
	if at < 0 {
		return nil
	}
	return &p.draws[at]
}

// costs pairs each class of p with the same class of q, or with nil if it does not apply to q. Classes
// that were not measured for q are omitted, and then all is false.
func (p *Projection) costs(q *Projection) (out [][2]*classDraws, all bool) {
	all = true
	for i := range p.draws {
		c := &p.draws[i]
		other := q.drawsOfClass(c.name)
		if other == nil && c.lo != nil && c.rates[High] > 0 {
			all = false
			continue
		}
		out = append(out, [2]*classDraws{c, other})
	}
	return out, all
}

// Longer returns the 95% range of how many more seconds per year q is down than p, at mid rates and over
// the classes measured for both. Both systems see the same faults, and their episodes are independent.
// ok means that they can be ranked: the range is on the same side of 0 at low, mid and high rates, no
// class was measured for only one of them, and the range of the better one covers all of its outages.
func Longer(p, q *Projection) (i stats.Interval, ok bool) {
	pairs, ok := p.costs(q)
	others, also := q.costs(p)
	for _, o := range others {
		if o[1] == nil { // a class that both systems have is already in pairs
			pairs = append(pairs, [2]*classDraws{nil, o[0]})
		}
	}
	ok = ok && also
	if !slices.ContainsFunc(pairs, func(c [2]*classDraws) bool { return c[0] != nil && c[1] != nil && c[0].lo != nil }) {
		return stats.Interval{Lo: nan, Hi: nan, Level: Level}, false
	}
	sign := 0
	for s := range 3 {
		here := longer(pairs, s, Level)
		if Scenario(s) == Mid {
			i = here
		}
		side := 0
		switch {
		case here.Lo > 0 && !p.open:
			side = 1
		case here.Hi < 0 && !q.open:
			side = -1
		}
		ok = ok && side != 0 && (sign == 0 || side == sign)
		sign = side
	}
	return i, ok
}

// longer returns the range of the second system's yearly downtime minus the first's, in scenario s.
// Each pair holds one fault class of both systems.
func longer(pairs [][2]*classDraws, s int, level float64) stats.Interval {
	lo, hi := make([]float64, numDraws), make([]float64, numDraws)
	for k := range lo {
		var first, second bounded.Value
		for _, c := range pairs {
			c[0].add(&first, s, k)
			c[1].add(&second, s, k)
		}
		lo[k] = float64(distinct(second.Lower) - distinct(first.Upper))
		hi[k] = float64(distinct(second.Upper) - distinct(first.Lower))
	}
	return stats.Interval{Lo: quantile(lo, (1-level)/2), Hi: quantile(hi, (1+level)/2), Level: level}
}
