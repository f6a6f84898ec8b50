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
