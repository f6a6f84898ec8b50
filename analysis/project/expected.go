package project

import (
	"math"
	"slices"

	"gonum.org/v1/gonum/stat"

	"nines/analysis/stats"
)

// An Estimate is a yearly downtime at mid rates, with the 95% confidence interval that the measurements give.
// Unlike the worst case, the interval does not allow for a kind of outage that no episode showed.
type Estimate struct {
	Value Figure `json:"value_s"`
	Lo    Figure `json:"lo_s"`
	Hi    Figure `json:"hi_s"`
}

// An Expectation is the expected yearly downtime from the classes that were measured, and its parts.
type Expectation struct {
	Estimate
	// Single is the part from one fault at a time, which is what the episodes measure.
	Single Estimate `json:"single_faults"`
	// Overlap is the part from overlapping crashes. It follows from the rates and the cluster's layout alone.
	Overlap Figure `json:"overlapping_crashes_s"`
	// Extrapolated means that much of the value comes from outages that lasted until their fault was healed, and
	// are assumed to last until the repair. The interval also covers that they were about to end.
	Extrapolated bool `json:"extrapolated"`
	// AtLeast means that Hi is no upper bound: an outage had not ended, or the service was down without a fault.
	AtLeast bool `json:"at_least"`
}

// A sampledMean holds draws of a fault's mean cost, from one bound of each episode's cost. It is a Bayesian
// bootstrap (Rubin 1981) with one more episode, which stands for what the sample missed.
type sampledMean struct {
	seen     []float64 // the part of each draw that the episodes make up
	weight   []float64 // the weight of the extra episode in each draw
	extra    float64   // the cost of the extra episode
	min, max float64   // of the episodes' costs
}

func newSampledMean(w weights, costs []float64, extra float64) sampledMean {
	return sampledMean{
		seen: w.means(costs, 0), weight: w.means(make([]float64, len(costs)), 1),
		extra: extra, min: slices.Min(costs), max: slices.Max(costs),
	}
}

// draws returns the draws of the mean if the extra episode has the given cost.
func (m *sampledMean) draws(extra float64) []float64 {
	out := make([]float64, numDraws)
	for k := range out {
		out[k] = m.seen[k] + m.weight[k]*extra
	}
	return out
}

// A confidence holds the lower and upper confidence bound of a fault's mean cost.
type confidence struct{ lo, hi sampledMean }

// newConfidence takes the least and the most that each episode costs, and the resolution of the outages. No fault
// costs more than limit.
func newConfidence(w weights, least, most []float64, resolution, limit float64) *confidence {
	least = shifted(least, -resolution)
	most = shifted(most, resolution)
	cheapest, _ := predicted(least)
	_, costliest := predicted(most)
	return &confidence{newSampledMean(w, least, max(0, cheapest)), newSampledMean(w, most, min(limit, costliest))}
}

// leastCosts is like [bestCase], but also allows for the error of a recurrence that comes from longer faults.
func leastCosts(obs []observation, r Repair) []float64 {
	obs = slices.Clone(obs)
	for i := range obs {
		obs[i].recurrence = max(0, obs[i].recurrence-obs[i].margin)
	}
	costs, _ := bestCase(obs, r)
	return costs
}

// shifted adds an error of measurement to the cost of each episode that had an outage.
func shifted(costs []float64, by float64) []float64 {
	out := make([]float64, len(costs))
	for i, cost := range costs {
		if cost > 0 {
			out[i] = max(0, cost+by)
		}
	}
	return out
}

// predicted returns Student's prediction interval for one more cost, widened to include all the costs.
func predicted(costs []float64) (lo, hi float64) {
	n := float64(len(costs))
	mean, sd := stat.MeanStdDev(costs, nil)
	half := stats.Student(n-1, Level) * sd * math.Sqrt(1+1/n)
	return min(mean-half, slices.Min(costs)), max(mean+half, slices.Max(costs))
}

// estimateOf returns the expected downtime from some classes. Its interval never exceeds the worst case.
func estimateOf(terms []term) Estimate {
	narrowed := slices.Clone(terms)
	for i := range narrowed {
		if c := narrowed[i].confidence; c != nil {
			narrowed[i].lo = c.lo.draws(c.lo.extra)
			narrowed[i].hi = c.hi.draws(c.hi.extra)
		}
	}
	o := outlook(narrowed, Mid)
	return Estimate{Value: o.Expected, Lo: o.Lo, Hi: min(o.Hi, outlook(terms, Mid).Hi)}
}

func (p *Projection) setExpected(terms []term) {
	var single []term
	var seen, extrapolated float64
	for i := range terms {
		t := &terms[i]
		if t.fit == nil {
			p.Expected.Overlap = distinct(t.byScenario[Mid].total())
			continue
		}
		single = append(single, *t)
		seen += t.best.total()
		extrapolated += t.byScenario[Mid].total() - t.best.total()
	}
	p.Expected.Estimate = estimateOf(terms)
	p.Expected.Single = estimateOf(single)
	p.Expected.Extrapolated = !negligible(extrapolated, seen)
}
