package project

import (
	"errors"
	"fmt"
	"math"
	"math/rand/v2"
	"slices"

	"nines/internal/humanize"

	"gonum.org/v1/gonum/stat/distuv"
)

// Repair is the distribution of a fault's duration in seconds: the time until the node or link is back.
type Repair interface {
	Mean() float64
	// Above returns the partial moments beyond t: P(R > t), E[R; R > t] and E[R²; R > t].
	Above(t float64) (p, mean, square float64)
	Draw(r *rand.Rand) float64
	String() string
}

// Constant is a fixed repair time.
type Constant float64

// Mean implements [Repair].
func (c Constant) Mean() float64 { return float64(c) }

// Above implements [Repair].
func (c Constant) Above(t float64) (p, mean, square float64) {
	if float64(c) <= t {
		return 0, 0, 0
	}
	return 1, float64(c), float64(c * c)
}

// Draw implements [Repair].
func (c Constant) Draw(*rand.Rand) float64 { return float64(c) }

// String implements [Repair].
func (c Constant) String() string { return Duration(float64(c)) }

// Exponential is an exponentially distributed repair time with this mean.
type Exponential float64

// Mean implements [Repair].
func (e Exponential) Mean() float64 { return float64(e) }

// Above implements [Repair].
func (e Exponential) Above(t float64) (p, mean, square float64) {
	t = max(0, t)
	m := float64(e)
	p = math.Exp(-t / m)
	return p, p * (t + m), p * (t*t + 2*t*m + 2*m*m)
}

// Draw implements [Repair].
func (e Exponential) Draw(r *rand.Rand) float64 { return r.ExpFloat64() * float64(e) }

// String implements [Repair].
func (e Exponential) String() string { return "exponential, mean " + Duration(float64(e)) }

// Lognormal is a lognormally distributed repair time, as observed for machines by Schroeder and Gibson
// (A large-scale study of failures in high-performance computing systems, DSN 2006).
type Lognormal struct{ Mu, Sigma float64 } // mean and standard deviation of ln(seconds)

// z95 is the 95th percentile of the standard normal distribution.
const z95 = 1.6448536269514722

// LognormalOfMedian returns the distribution with the given median and 95th percentile.
func LognormalOfMedian(median, p95 float64) (Lognormal, error) {
	if !(median > 0 && p95 >= median) {
		return Lognormal{}, errors.New("want a median above 0 and a p95 that is at least the median")
	}
	return Lognormal{math.Log(median), math.Log(p95/median) / z95}, nil
}

// LognormalOfMean returns the distribution with the given mean m and 95th percentile. It takes the
// smaller root σ of ln(p95/m) = z σ - σ²/2. The right side is at most z²/2, so no lognormal
// distribution has a p95 above 3.86 times its mean.
func LognormalOfMean(mean, p95 float64) (Lognormal, error) {
	ratio := math.Log(p95 / mean)
	root := z95*z95 - 2*ratio
	if !(mean > 0 && ratio >= 0 && root >= 0) {
		return Lognormal{}, errors.New("want a mean above 0 and a p95 from 1 to 3.86 times the mean")
	}
	sigma := z95 - math.Sqrt(root)
	return Lognormal{math.Log(mean) - sigma*sigma/2, sigma}, nil
}

// Mean implements [Repair].
func (l Lognormal) Mean() float64 { return math.Exp(l.Mu + l.Sigma*l.Sigma/2) }

// Above implements [Repair]. R weighted by its k-th power is lognormal again, with kσ² added to μ.
func (l Lognormal) Above(t float64) (p, mean, square float64) {
	above := func(k float64) float64 {
		mu := l.Mu + k*l.Sigma*l.Sigma
		whole := math.Exp(k*l.Mu + k*k*l.Sigma*l.Sigma/2)
		switch {
		case t <= 0:
			return whole
		case l.Sigma == 0: // without variance, the repair time is a constant
			return whole * positive(l.Mu-math.Log(t))
		}
		return whole * distuv.UnitNormal.CDF((mu-math.Log(t))/l.Sigma)
	}
	return above(0), above(1), above(2)
}

// Draw implements [Repair].
func (l Lognormal) Draw(r *rand.Rand) float64 { return math.Exp(l.Mu + l.Sigma*r.NormFloat64()) }

// String implements [Repair].
func (l Lognormal) String() string {
	return fmt.Sprintf("lognormal, median %s, p95 %s", Duration(math.Exp(l.Mu)), Duration(math.Exp(l.Mu+z95*l.Sigma)))
}

// Empirical is a repair time drawn uniformly from these values.
type Empirical []float64

// Mean implements [Repair].
func (e Empirical) Mean() (m float64) {
	for _, v := range e {
		m += v / float64(len(e))
	}
	return m
}

// Above implements [Repair].
func (e Empirical) Above(t float64) (p, mean, square float64) {
	for _, v := range e {
		_, m, s := Constant(v).Above(t)
		p += positive(v-t) / float64(len(e))
		mean += m / float64(len(e))
		square += s / float64(len(e))
	}
	return p, mean, square
}

// Draw implements [Repair].
func (e Empirical) Draw(r *rand.Rand) float64 { return e[r.IntN(len(e))] }

// String implements [Repair].
func (e Empirical) String() string {
	return fmt.Sprintf("one of %d values, from %s to %s", len(e), Duration(slices.Min(e)), Duration(slices.Max(e)))
}

// Duration formats seconds in a suitable unit, with at most three significant digits: 850 ms, 4.2 s, 15
// min, 2.5 h, 3.5 d.
func Duration(s float64) string {
	if math.IsNaN(s) {
		return "—"
	}
	if s == 0 {
		return "0"
	}
	units := []struct {
		from, size float64
		name       string
	}{{86400 * 2, 86400, "d"}, {5400, 3600, "h"}, {90, 60, "min"}, {0.9995, 1, "s"}, {0.0009995, 1e-3, "ms"}, {0, 1e-6, "µs"}}
	for _, u := range units {
		if s >= u.from {
			return Digits(s/u.size) + " " + u.name
		}
	}
	return Digits(s) + " s"
}

// Digits formats x with at most three significant digits: 0.0123, 4.2, 1230.
func Digits(x float64) string { return humanize.Digits(x) }

func positive(v float64) float64 {
	if v > 0 {
		return 1
	}
	return 0
}
