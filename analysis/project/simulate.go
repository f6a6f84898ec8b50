package project

import (
	"math"
	"math/rand/v2"
	"slices"

	"gonum.org/v1/gonum/stat"
	"gonum.org/v1/gonum/stat/distuv"

	"nines/analysis/stats"
)

// manyFaults is the number of faults of one class in a year above which their sum is drawn from a normal
// approximation. This bounds the time to simulate a year.
const manyFaults = 200

// years simulates the years of one scenario, and also the best and worst cases that the episodes allow.
func years(terms []term, s Scenario, o Options) Years {
	models := func(of func(t *term) costModel) (out []costModel) {
		for i := range terms {
			out = append(out, of(&terms[i]))
		}
		return out
	}
	at := func(l costModel, t *term) costModel { l.rate = t.byScenario[s].rate; return l }
	y, _ := simulate(models(func(t *term) costModel { return t.byScenario[s] }), s, o)
	o.Years = max(1, o.Years/5) // a fifth of the years is enough for two digits of a probability
	_, worst := simulate(models(func(t *term) costModel { return at(t.worst, t) }), s, o)
	_, ceiling := simulate(models(func(t *term) costModel { return at(t.ceiling, t) }), s, o)
	_, best := simulate(models(func(t *term) costModel { return at(t.best, t) }), s, o)
	// Sampling noise must not put the central estimate outside the range from worst to best case.
	y.AtWorst, y.AtBest = min(y.Meets, worst, ceiling), max(y.Meets, best)
	return y
}

// simulate draws years of the compound Poisson process.
func simulate(models []costModel, s Scenario, o Options) (y Years, meets Figure) {
	rng := source(o, s)
	down, none := make([]float64, o.Years), 0
	quiet := make([]bool, o.Years)
	for i := range quiet {
		quiet[i] = true
	}
	for i := range models {
		if l := &models[i]; l.rate > 0 {
			l.add(down, quiet, rng)
		}
	}
	budget, met := (1-o.SLO)*Year, 0
	for i, d := range down {
		if d <= budget {
			met++
		}
		if quiet[i] {
			none++
		}
	}
	n := float64(o.Years)
	mean, sd := stat.PopMeanStdDev(down, nil)
	slices.Sort(down)
	share := float64(met) / n
	return Years{
		N: o.Years, Mean: Figure(mean), SD: Figure(sd),
		Median: Figure(stats.Quantile(down, 0.5)), P95: Figure(stats.Quantile(down, 0.95)), P99: Figure(stats.Quantile(down, 0.99)),
		Meets: Figure(share), Error: Figure(math.Sqrt(share * (1 - share) / n)), None: Figure(float64(none) / n),
	}, Figure(share)
}

// add draws this class's downtime for every year.
func (l *costModel) add(down []float64, quiet []bool, rng *rand.Rand) {
	faults := distuv.Poisson{Lambda: l.rate, Src: rng}
	sd := math.Sqrt(max(0, l.square-l.mean*l.mean))
	for i := range down {
		n := faults.Rand()
		if n > manyFaults {
			down[i] = float64(union(Figure(down[i]), distinct(max(0, n*l.mean+math.Sqrt(n)*sd*rng.NormFloat64()))))
			quiet[i] = quiet[i] && l.pOutage == 0
			continue
		}
		for range int(n) {
			if d := l.draw(rng); d > 0 {
				down[i] = float64(union(Figure(down[i]), Figure(d)))
				quiet[i] = false
			}
		}
	}
}
