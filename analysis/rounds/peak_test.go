package rounds

import (
	"fmt"
	"math"
	"math/rand/v2"
	"slices"
	"strconv"
	"testing"

	"nines/analysis"
	"nines/results"
)

// A curve is the true throughput of a system for each number of sessions.
type curve map[int]float64

func (c curve) peak() float64 { return max(c[512], c[4096]) }

// searchOf compares the systems a, b and so on in rounds with the given sessions. Each trial varies by up to 2%.
func searchOf(random *rand.Rand, sessions int, curves ...curve) *Comparison {
	var trials []analysis.Summary
	for i, c := range curves {
		measure := func(variable string, sessions, round int) {
			v := results.Variable{Name: variable, Value: strconv.Itoa(sessions)}
			t := trial(round, c[sessions]*(0.98+0.04*random.Float64()))
			t.Facts.System = string(rune('a'+i)) + "," + v.Name + "=" + v.Value
			t.Facts.Variant = []results.Variable{v}
			trials = append(trials, *t)
		}
		measure(SessionsVariable, 512, 1)
		measure(SessionsVariable, 4096, 1)
		for round := 1; round <= Usual; round++ {
			measure(Variable, sessions, round)
		}
	}
	return OfSearch(trials)
}

func TestSessionsDoNotDecideTheOrder(t *testing.T) {
	random := rand.New(rand.NewPCG(1, 0))
	anyCurve := func() curve {
		return curve{512: 1000 * math.Exp(random.Float64()), 4096: 1000 * math.Exp(random.Float64())}
	}
	for range 300 {
		a, b := anyCurve(), anyCurve()
		for _, sessions := range []int{512, 4096} {
			got := searchOf(random, sessions, a, b).Systems[1].Result
			peaks := b.peak() / a.peak()
			if got == Slower && peaks > 1.03 || got == Faster && peaks < 0.97 {
				t.Errorf("with %d sessions, %v is %s than %v", sessions, b, got, a)
			}
			clearlySlower := b.peak() < 0.9*a[sessions]
			clearlyFaster := a.peak() < 0.9*b[sessions]
			if clearlySlower && got != Slower || clearlyFaster && got != Faster {
				t.Errorf("with %d sessions, the result of %v against %v is %s", sessions, b, a, got)
			}
		}
	}
}

func TestTieAtPeak(t *testing.T) {
	random := rand.New(rand.NewPCG(1, 0))
	c := searchOf(random, 512, curve{512: 58, 4096: 40}, curve{512: 45, 4096: 69}, curve{512: 90, 4096: 80})
	a, b := c.Systems[0], c.Systems[1]
	if !slices.Equal(b.TiesAtPeak, []string{"a"}) || !slices.Equal(b.TiesWith, []string{"a"}) || !slices.Equal(b.SlowerThan, []string{"c"}) {
		t.Errorf("the system below its peak is %+v", b)
	}
	if a.TiesAtPeak != nil || !slices.Equal(a.TiesWith, []string{"b"}) {
		t.Errorf("the system at its peak is %+v", a)
	}
	if math.Abs(b.Ratio.Value-45.0/58) > 0.02 {
		t.Errorf("the ratio is %v, want that of the rounds", b.Ratio.Value)
	}
}

// A plannedSearch has trials of the systems a and b, whose true throughputs are known.
type plannedSearch struct {
	random *rand.Rand
	curves [2]curve
	trials []analysis.Summary
}

// measure adds a trial with 3% noise, on a machine of the given speed.
func (p *plannedSearch) measure(system int, variable string, sessions, repeat int, speed float64) {
	v := results.Variable{Name: variable, Value: strconv.Itoa(sessions)}
	t := trial(repeat, p.curves[system][sessions]*speed*(1+0.03*p.random.NormFloat64()))
	t.Facts.System = string(rune('a'+system)) + "," + v.Name + "=" + v.Value
	t.Facts.Variant = []results.Variable{v}
	p.trials = append(p.trials, *t)
}

// run finds the peaks, and then runs the rounds with 512 sessions at another speed.
func (p *plannedSearch) run(speed float64) {
	for system := range p.curves {
		p.measure(system, SessionsVariable, 512, 1, 1)
		p.measure(system, SessionsVariable, 4096, 1, 1)
	}
	for round := 1; round <= 20; round++ {
		for system := range p.curves {
			p.measure(system, Variable, 512, round, speed)
		}
	}
}

// forKnownResults calls search for a system b that is slower in the rounds, with and without a peak that makes up for
// it. At least 95% of the comparisons must be right.
func forKnownResults(t *testing.T, name string, search func(p *plannedSearch)) {
	t.Helper()
	const comparisons = 100
	for want, peak := range map[Result]float64{Slower: 850, Tie: 1100} {
		random := rand.New(rand.NewPCG(1, 2))
		wrong := 0
		for range comparisons {
			p := plannedSearch{random: random, curves: [2]curve{{512: 1000, 4096: 1000}, {512: 850, 4096: peak}}}
			search(&p)
			if OfSearch(p.trials).Systems[1].Result != want {
				wrong++
			}
		}
		if wrong > comparisons/20 {
			t.Errorf("%s: %d of %d results are not %s", name, wrong, comparisons, want)
		}
	}
}

func TestDriftAfterThePeaksChangesNoResult(t *testing.T) {
	for _, speed := range []float64{0.5, 0.8, 0.9, 1, 1.25, 2} {
		forKnownResults(t, fmt.Sprint("speed ", speed), func(p *plannedSearch) { p.run(speed) })
	}
}

func TestStallBeforeTheRoundsMakesNoPeak(t *testing.T) {
	for _, label := range []string{"a,sessions=512", "b,sessions=512"} {
		forKnownResults(t, label, func(p *plannedSearch) {
			p.run(1)
			p.distort(label, 1, 0.5)
		})
	}
}

func (p *plannedSearch) distort(label string, repeat int, factor float64) {
	for i := range p.trials {
		if t := &p.trials[i]; t.Facts.System == label && t.Facts.Repeat == repeat {
			t.Throughput *= factor
		}
	}
}

func TestNoSingleTrialDecidesATie(t *testing.T) {
	for _, odd := range []struct {
		label  string
		repeat int
		factor float64
	}{
		{"b,sessions=4096", 1, 1.5},
		{"b,peak-sessions=4096", 1, 1.5},
		{"b,peak-sessions=4096", 2, 0.5},
		{"b,peak-sessions=512", 1, 0.5},
		{"b,peak-sessions=512", 2, 1.5},
	} {
		forKnownResults(t, fmt.Sprint(odd), func(p *plannedSearch) {
			p.run(0.8)
			for repeat := 1; repeat <= PeakRepeats; repeat++ {
				p.measure(1, PeakVariable, 4096, repeat, 0.6)
				p.measure(1, PeakVariable, 512, repeat, 0.6)
			}
			p.distort(odd.label, odd.repeat, odd.factor)
		})
	}
}
