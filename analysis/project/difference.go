package project

import (
	"cmp"
	"math"
	"slices"

	"nines/analysis/internal/bounded"
)

// A Difference compares the expected yearly downtime of two systems.
type Difference struct {
	// Saved is how much less downtime the first system has than the second, over the classes that were measured
	// for both. It is NaN if there are none.
	Saved Estimate
	// Less means that the first system has significantly less downtime at low, mid and high rates. Every class that
	// was measured for the second must have been measured for it, and those measured for it alone count against it.
	Less bool
	// Unlike lists the classes that were measured for only one system, or with different faults.
	Unlike []string
}

// Compare compares two systems by their expected downtime.
// Systems in virtual time cannot be compared with those in real time.
func Compare(p, q *Projection) Difference { return compareAt(p, q, Level) }

func compareAt(p, q *Projection, level float64) Difference {
	d := Difference{Saved: Estimate{Figure(nan), Figure(nan), Figure(nan)}}
	if p.Modelled != q.Modelled {
		return d
	}
	var shared, own [][2]*classDraws
	measured, covered := false, true
	for _, pair := range pairClasses(p, q) {
		a, b := pair[0], pair[1]
		switch {
		case a.measured() && b.measured():
			measured = true
			if slices.Equal(a.faults, b.faults) {
				pair = [2]*classDraws{a.beside(b), b.beside(a).reversed()}
			} else { // the faults may explain a difference, unless it holds even in the worst case
				d.Unlike = append(d.Unlike, a.name)
			}
			shared = append(shared, pair)
		case a.measured():
			d.Unlike = append(d.Unlike, a.name)
			own = append(own, [2]*classDraws{a.beside(a), nil})
		case b.measured():
			d.Unlike = append(d.Unlike, b.name)
			covered = false
		default:
			shared = append(shared, pair)
		}
	}
	if !measured {
		return d
	}
	d.Saved = saved(shared, Mid, level)
	d.Less = covered && !p.Expected.AtLeast && d.Saved.Lo > 0
	for _, s := range []Scenario{Low, Mid, High} {
		d.Less = d.Less && saved(slices.Concat(shared, own), s, level).Lo > 0
	}
	return d
}

// Rank compares each projection with the others, and sets its LessThan. Unlike [Compare], it allows for the number of
// systems, so that equal ones all tie at the usual confidence.
func Rank(all []*Projection) {
	order := slices.Clone(all)
	slices.SortStableFunc(order, func(a, b *Projection) int { return cmp.Compare(a.Expected.Value, b.Expected.Value) })
	separable := bounded.StepDown(len(order), func(first, last int) bool { return unequal(order[first : last+1]) })
	for _, p := range all {
		p.LessThan = nil
		for _, q := range all {
			if p != q && Compare(p, q).Less && separable(slices.Index(order, p), slices.Index(order, q)) {
				p.LessThan = append(p.LessThan, q.System)
			}
		}
	}
}

// unequal reports whether any two of the systems differ, if all their pairs share the risk of an error.
func unequal(ascending []*Projection) bool {
	pairs := len(ascending) * (len(ascending) - 1) / 2
	for _, p := range ascending {
		for _, q := range slices.Backward(ascending) {
			if p != q && compareAt(p, q, 1-(1-Level)/float64(pairs)).Less {
				return true
			}
		}
	}
	return false
}

// pairClasses returns each class of either system, as both have it. A system that lacks the class has nil.
func pairClasses(p, q *Projection) (pairs [][2]*classDraws) {
	for i := range p.draws {
		pairs = append(pairs, [2]*classDraws{&p.draws[i], q.drawsOfClass(p.draws[i].name)})
	}
	for i := range q.draws {
		if p.drawsOfClass(q.draws[i].name) == nil {
			pairs = append(pairs, [2]*classDraws{nil, &q.draws[i]})
		}
	}
	return pairs
}

// measured reports whether the class has episodes, and its faults happen.
func (c *classDraws) measured() bool { return c != nil && c.lo != nil && c.rates[High] > 0 }

// beside returns the class with its confidence bounds in place of its best and worst case. They allow that its
// episodes missed any outage that the other system had, or else a rare outage would separate a system from its copy.
// If there are only two different costs, the comparison is then Fisher's exact test.
func (c *classDraws) beside(other *classDraws) *classDraws {
	if c.confidence == nil {
		return c
	}
	lo, hi := &c.confidence.lo, &c.confidence.hi
	cheapest, costliest := lo.extra, hi.extra
	if o := other.confidence; o != nil {
		cheapest = min(cheapest, o.hi.min)
		costliest = max(costliest, o.lo.max)
	}
	out := *c
	out.lo = lo.draws(cheapest)
	out.hi = hi.draws(costliest)
	return &out
}

// reversed returns the class with its draws in reverse order, which makes them independent of those of a system with
// the same name and seed.
func (c *classDraws) reversed() *classDraws {
	out := *c
	out.lo = slices.Clone(c.lo)
	out.hi = slices.Clone(c.hi)
	slices.Reverse(out.lo)
	slices.Reverse(out.hi)
	return &out
}

// saved returns the second system's yearly downtime minus the first's.
func saved(pairs [][2]*classDraws, s Scenario, level float64) Estimate {
	var sums [2]float64
	for _, pair := range pairs {
		for side, c := range pair {
			if c != nil {
				sums[side] += c.rates[s] * c.means[s]
			}
		}
	}
	value := wholeMicroseconds(float64(distinct(sums[1]) - distinct(sums[0])))
	i := longer(pairs, int(s), level)
	return Estimate{Value: value, Lo: min(value, wholeMicroseconds(i.Lo)), Hi: max(value, wholeMicroseconds(i.Hi))}
}

// wholeMicroseconds rounds seconds, so that an error of floating point is no difference.
func wholeMicroseconds(seconds float64) Figure { return Figure(math.Round(seconds*1e6) / 1e6) }
